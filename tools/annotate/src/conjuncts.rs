//! Saves judged conjuncts in their module, as definitions at its end. The prover tries those as auxiliary invariants.

use engine::conjuncts::Judgment;

/// The text of the module with the new conjuncts that are not false; `None` if there are none.
pub fn with_new_conjuncts(judgment: &Judgment) -> Option<String> {
    let (run, new) = (&judgment.run, Some(judgment.new_definitions()).filter(|it| !it.is_empty())?);

    let module = run.problem.ast.span;
    let text = &run.problem.sources.files[module.file].text;
    let last_line = text[..module.end.saturating_sub(1) as usize].rfind('\n').map_or(0, |end| end + 1);
    let (before, after) = text.split_at(last_line);

    let gap = if before.ends_with("\n\n") { "" } else { "\n" };
    Some(format!("{before}{gap}{new}{after}"))
}
