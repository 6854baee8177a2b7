//! Saves judged conjuncts in their module, as definitions at its end. The prover tries those as auxiliary invariants.

use engine::conjuncts::{Judgment, definitions_text};
use sorted_prover::answers::Origin;

/// The text of the module with the new conjuncts that are not false; `None` if there are none.
pub fn with_new_conjuncts(Judgment { run, judged, prelude }: &Judgment) -> Option<String> {
    let new = judged.iter().filter(|it| !it.answer.is_false()).filter_map(|it| {
        if let Origin::New(text) = &it.origin { Some((it.name.as_str(), text.as_str())) } else { None }
    });
    new.clone().next()?;

    let module = run.problem.ast.span;
    let text = &run.problem.sources.files[module.file].text;
    let last_line = text[..module.end.saturating_sub(1) as usize].rfind('\n').map_or(0, |end| end + 1);
    let (before, after) = text.split_at(last_line);

    let gap = if before.ends_with("\n\n") { "" } else { "\n" };
    Some(format!("{before}{gap}{}{after}", definitions_text(new, prelude)))
}
