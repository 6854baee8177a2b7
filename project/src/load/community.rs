//! Gives a local copy of a community module the built-in operators, since TLC replaces those by name.
//!
//! Such a copy has placeholders, and definitions that take exponential time. Its other definitions are kept.
//! Invariant: only a model check uses this; a proof is about the user's text.

use lang::ast::{Module, Name, OperatorDef, Unit, UnitKind};
use lang::diag::Diagnostic;
use lang::parse::parse;
use lang::source::FileId;
use verdict::wording::listed;

use crate::load::built_in::add_built_in;
use crate::load::{LoadedModule, standard_module_note};

/// The community modules that have Java code or are used by one that has, with the operators that it replaces.
const OVERRIDDEN: [(&str, &str); 19] = [
    ("BagsExt", "FoldBag"),
    ("Bitwise", "And Not Or Xor shiftR"),
    ("CSV", "CSVRead CSVRecords CSVWrite CSVWriteRecord"),
    ("Combinatorics", "choose factorial"),
    ("DyadicRationals", "Reduce"),
    ("FiniteSetsExt", "FoldSet Quantify kSubset"),
    ("Folds", ""),
    ("Functions", "AntiFunction FoldFunction FoldFunctionOnSet IsInjective"),
    ("GraphViz", "DotDiGraph"),
    ("Graphs", "AreConnectedIn IsStronglyConnected SimplePath"),
    (
        "IOUtils",
        "Deserialize IODeserialize IOEnv IOEnvExec IOEnvExecTemplate IOExec IOExecTemplate IOSerialize \
         Serialize atoi",
    ),
    (
        "Json",
        "JsonDeserialize JsonSerialize ToJson ToJsonArray ToJsonObject ndJsonDeserialize ndJsonSerialize",
    ),
    ("Relation", ""),
    ("SVG", "NodeOfRingNetwork NodesOfDirectedMultiGraph PointOnLine SVGElemToString"),
    (
        "SequencesExt",
        "AllSubSeqs Contains FoldLeft FoldLeftDomain FoldRight FoldRightDomain FoldSeq IsPrefix \
         LongestCommonPrefix RemoveFirst RemoveFirstMatch ReplaceAllSubSeqs ReplaceFirstSubSeq SelectInSeq \
         SelectInSubSeq SelectLastInSeq SelectLastInSubSeq SetToSeq SetToSeqs Suffixes",
    ),
    ("Statistics", "ChiSquare"),
    ("TLCExt", "AssertError CounterExample TLCDefer TLCFP TLCGetOrDefault TLCModelValue ToTrace Trace"),
    ("UndirectedGraphs", "AreConnectedIn ConnectedComponents SimplePath"),
    ("VectorClocks", "CausalOrder"),
];

/// Whether a standard module is one of the community's.
pub(super) fn is_community_module(name: &str) -> bool {
    OVERRIDDEN.iter().any(|(module, _)| *module == name)
}

/// Replaces those operators in the user's modules, with a note. Returns the files of the new definitions.
pub fn use_built_in_operators(loaded: &mut LoadedModule) -> Vec<FileId> {
    let LoadedModule { sources, library, diagnostics, .. } = loaded;
    let mut files = Vec::new();
    for (name, operators) in OVERRIDDEN {
        let Some(local) = library.iter().position(|it| !it.standard && it.name.text == name) else {
            continue;
        };
        let built_in = add_built_in(name, sources, library);
        let signatures: Vec<_> = library[built_in]
            .units
            .iter()
            .filter(|it| !it.local)
            .filter_map(definition)
            .map(signature)
            .collect();
        let is_replaced = |def: &&OperatorDef| {
            operators.split(' ').any(|it| it == def.name.text) && signatures.contains(&signature(def))
        };

        let module = &mut library[local];
        let replaced: Vec<&OperatorDef> =
            module.units.iter().filter_map(definition).filter(is_replaced).collect();
        if replaced.is_empty() {
            continue;
        }
        let note = note(&module.name, &replaced);
        diagnostics.retain(|it| it.sort_key() != note.sort_key());
        diagnostics.push(note);

        let text = forwarding_module(name, &replaced);
        let file = sources.add(format!("built-in operators of {name}"), text.as_str());
        splice(module, parse(file, &text).value.units);
        files.push(file);
    }
    files
}

fn definition(unit: &Unit) -> Option<&OperatorDef> {
    if let UnitKind::Operator(def) = &unit.kind { Some(def) } else { None }
}

fn signature(def: &OperatorDef) -> (String, Vec<usize>) {
    (def.name.text.clone(), def.params.iter().map(|it| it.arity).collect())
}

/// An instance of the built-in module, and definitions that call its operators.
fn forwarding_module(name: &str, replaced: &[&OperatorDef]) -> String {
    let applied = |name: &str, args: Vec<String>| {
        if args.is_empty() { name.to_owned() } else { format!("{name}({})", args.join(", ")) }
    };
    let instance = format!("{name}{}", Module::BUILT_IN_SUFFIX);

    let mut lines = vec![format!("LOCAL {instance} == INSTANCE {instance}")];
    for OperatorDef { name, params, .. } in replaced {
        let declared =
            params.iter().map(|it| applied(&it.name.text, vec!["_".to_owned(); it.arity])).collect();
        let passed = params.iter().map(|it| it.name.text.clone()).collect();
        lines.push(format!(
            "{} == {instance}!{}",
            applied(&name.text, declared),
            applied(&name.text, passed)
        ));
    }
    format!("---- MODULE {name} ----\n{}\n====\n", lines.join("\n"))
}

/// Puts each definition in the place of that of the same name, and the instance first.
fn splice(module: &mut Module, units: Vec<Unit>) {
    for new in units {
        let is_same = |old: &&mut Unit| {
            definition(old).zip(definition(&new)).is_some_and(|(a, b)| a.name.text == b.name.text)
        };
        match module.units.iter_mut().find(is_same) {
            Some(old) => old.kind = new.kind,
            None => module.units.insert(0, new),
        }
    }
}

fn note(module: &Name, replaced: &[&OperatorDef]) -> Diagnostic {
    let names: Vec<String> = replaced.iter().map(|it| it.name.text.clone()).collect();
    let message =
        format!("as in TLC, built-in operators replace {} of this `{}`", listed(&names), module.text);
    standard_module_note(message, module.span, "rename the module to use its own definitions")
}
