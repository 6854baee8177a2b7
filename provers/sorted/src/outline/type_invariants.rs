//! Expresses the inferred sorts (types) of variables as TLA+ type invariants. The prover's encoding has the
//! sorts built in; the untyped kernel must prove these formulas instead.

use lang::sort::Sort;
use lang::typed::Module;

/// Records can contain records of their own sort; nothing is stated below this depth.
const MAX_DEPTH: usize = 5;

/// One formula for each variable whose sort restricts its values.
pub fn type_invariants(module: &Module) -> Vec<String> {
    module
        .variables
        .iter()
        .filter_map(|variable| has_sort(module, &variable.name, &variable.sort, 0))
        .collect()
}

/// The formula that a value has a sort, unless every value has it. `depth` is the number of quantifiers around it.
pub(super) fn has_sort(module: &Module, value: &str, sort: &Sort, depth: usize) -> Option<String> {
    if depth > MAX_DEPTH || module.sorts.is_union(sort) {
        return None;
    }
    let inner = |value: &str, sort: &Sort| has_sort(module, value, sort, depth + 1);
    let all = |parts: Vec<Option<String>>| parts.into_iter().flatten().collect::<Vec<_>>().join(" /\\ ");
    let x = format!("x{depth}_");
    Some(match sort {
        // Strings and uninterpreted values are only compared, which needs no type.
        Sort::Str | Sort::Uninterpreted(_) => return None,
        Sort::Bool => format!("{value} \\in BOOLEAN"),
        Sort::Int => format!("{value} \\in Int"),
        Sort::Set(element) => format!("(\\A {x} \\in {value} : {})", inner(&x, element)?),
        Sort::Function(from, to) => {
            let points = all(vec![inner(&x, from), inner(&format!("{value}[{x}]"), to)]);
            let points = (!points.is_empty()).then(|| format!("(\\A {x} \\in DOMAIN {value} : {points})"));
            all(vec![Some(format!("{value} = [{x} \\in DOMAIN {value} |-> {value}[{x}]]")), points])
        }
        Sort::Tuple(parts) => {
            let names: Vec<String> = (1..=parts.len()).map(|at| format!("{value}[{at}]")).collect();
            let whole = Some(format!("{value} = <<{}>>", names.join(", ")));
            all([whole]
                .into_iter()
                .chain(names.iter().zip(parts.iter()).map(|(name, part)| inner(name, part)))
                .collect())
        }
        Sort::Record(id) => {
            let record = &module.sorts.records[*id];
            let shape = |shape: &Vec<usize>| {
                let fields = || shape.iter().filter_map(|field| record.fields.get(*field));
                let literal: Vec<String> =
                    fields().map(|it| format!("{0} |-> {value}.{0}", it.name)).collect();
                let whole = Some(format!("{value} = [{}]", literal.join(", ")));
                let sorts = fields().map(|it| inner(&format!("{value}.{}", it.name), &it.sort));
                format!("({})", all([whole].into_iter().chain(sorts).collect()))
            };
            format!("({})", record.shapes.iter().map(shape).collect::<Vec<_>>().join(" \\/ "))
        }
    })
}
