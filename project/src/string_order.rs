//! TLC's order of strings, which decides the value of a `CHOOSE` among strings or records.
//!
//! TLC numbers each text when it first meets it, as a name or as a string. It reads the values of the configuration,
//! then parses all modules, which meets their names, and then analyzes them, which meets their string literals.

use indexmap::IndexMap;
use lang::ast::Module;
use lang::config::{self, Config, Replacement, Value};
use lang::source::SourceMap;

/// The module that TLC adds to the `EXTENDS` of the root module, unless it is run with `-noGenerateSpecTE`.
const TRACE_MODULE: &str = "_TLCTrace";
const TRACE_LITERALS: &str = "console action";

/// For the standard modules of TLC: the name, the extended and the instantiated modules, and the names in the text.
/// Our own texts of these modules have other bound variables.
const STANDARD: [[&str; 4]; 8] = [
    ["Naturals", "", "", "Nat a b n"],
    ["Integers", "Naturals", "", "Int a"],
    ["Sequences", "", "Naturals", "Seq S Nat Len s n t i Append e Head Tail SubSeq m SelectSeq Test F"],
    ["FiniteSets", "", "Naturals Sequences", "IsFiniteSet S seq Seq s n Len Cardinality CS T x"],
    [
        "TLC",
        "",
        "Naturals Sequences FiniteSets",
        "Print out val PrintT Assert v JavaTime n Nat TLCGet i TLCSet d e x f g Permutations S w SortSeq s Op Perm \
         p Len j RandomElement Any ToString a b TLCEval",
    ],
    [
        "Bags",
        "",
        "Naturals",
        "IsABag B n Nat BagToSet SetToBag S e BagIn EmptyBag B1 B2 d Sum f DSum elt BagUnion SubBag RemoveFromDom \
         x y Combine BagSet i Biggest Range r s RSB BB BagOfAll F BagCardinality CopiesIn",
    ],
    [
        "TLCExt",
        "",
        "TLC Integers",
        "AssertEq a b AssertError err exp key str expression bool closure val var Int",
    ],
    [
        TRACE_MODULE,
        "",
        "TLC TLCExt Sequences Naturals",
        "val verbose state trace vars i counterexample actions e level dump pair v",
    ],
];

/// What TLC meets in one module.
#[derive(Default)]
struct Words {
    extended: Vec<String>,
    instantiated: Vec<String>,
    names: Vec<String>,
    literals: Vec<String>,
}

/// The texts that TLC meets before a search, in order. A text may recur.
pub(crate) fn string_order(
    sources: &SourceMap,
    root: &Module,
    library: &[Module],
    config: &Config,
) -> Vec<String> {
    let mut order = Vec::new();
    for binding in &config.bindings {
        binding.args.iter().for_each(|value| add_texts(value, &mut order));
        if let Replacement::Value(value) = &binding.to {
            add_texts(value, &mut order);
        }
    }

    let mut of_root = Words::of_module(sources, root);
    of_root.extended.push(TRACE_MODULE.to_owned());
    let root = &root.name.text;
    let mut parsed = IndexMap::from([(root.clone(), of_root)]);
    while let Some(name) = next_to_parse(&parsed, root) {
        let words = match library.iter().find(|module| module.name.text == name) {
            Some(module) if !module.standard => Some(Words::of_module(sources, module)),
            found => Words::of_standard(&name).or_else(|| found.map(|it| Words::of_module(sources, it))),
        };
        parsed.insert(name, words.unwrap_or_default());
    }

    order.extend(parsed.values().flat_map(|words| &words.names).cloned());
    add_literals(&mut parsed, root, &mut order);
    order
}

fn add_texts(value: &Value, order: &mut Vec<String>) {
    match value {
        Value::Str(text) | Value::Model(text) => order.push(text.clone()),
        Value::Set(items) => items.iter().for_each(|item| add_texts(item, order)),
        Value::Bool(_) | Value::Int(_) => {}
    }
}

/// The module that SANY parses next: an extended one if any is missing, and otherwise an instantiated one.
fn next_to_parse(parsed: &IndexMap<String, Words>, root: &str) -> Option<String> {
    let mut visited = IndexMap::new();
    let mut pending = vec![root];
    while let Some(name) = pending.pop() {
        if let Some(words) = parsed.get(name)
            && visited.insert(name, words).is_none()
        {
            pending.extend(words.extended.iter().chain(&words.instantiated).rev().map(String::as_str));
        }
    }

    let extended = visited.values().flat_map(|words| &words.extended);
    let instantiated = visited.values().flat_map(|words| &words.instantiated);
    extended.chain(instantiated).find(|name| !parsed.contains_key(*name)).cloned()
}

/// Adds the literals of a module after those of the modules that it refers to, and removes these modules.
fn add_literals(parsed: &mut IndexMap<String, Words>, name: &str, order: &mut Vec<String>) {
    let Some(words) = parsed.swap_remove(name) else { return };
    for other in words.extended.iter().chain(&words.instantiated) {
        add_literals(parsed, other, order);
    }
    order.extend(words.literals);
}

impl Words {
    fn of_module(sources: &SourceMap, module: &Module) -> Self {
        let extended: Vec<String> = module.extends.iter().map(|name| name.text.clone()).collect();
        let mut instantiated = module.referenced_modules();
        instantiated.retain(|name| !extended.contains(name));

        let span = module.span;
        let text = sources.files[span.file].text.get(span.start as usize..span.end as usize);
        let (literals, names): (Vec<String>, _) =
            config::words(span.file, text.unwrap_or_default()).partition(|word| word.starts_with('"'));
        let literals = literals.iter().map(|literal| literal.trim_matches('"').to_owned()).collect();
        Self { extended, instantiated, names, literals }
    }

    fn of_standard(name: &str) -> Option<Self> {
        let list = |text: &str| text.split_whitespace().map(str::to_owned).collect();
        let [_, extended, instantiated, names] = STANDARD.into_iter().find(|row| row[0] == name)?;
        let literals = list(if name == TRACE_MODULE { TRACE_LITERALS } else { "" });
        Some(Self {
            extended: list(extended),
            instantiated: list(instantiated),
            names: list(names),
            literals,
        })
    }
}
