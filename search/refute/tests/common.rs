//! Builds counterexample queries from the theorems of a module.
#![allow(dead_code, unreachable_pub, reason = "each test uses a part")]
#![allow(clippy::wildcard_enum_match_arm, reason = "few formulas are split")]

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use eval::specification;
use lang::ids::Id;
use lang::sort::Sort;
use lang::source::SourceMap;
use lang::typed::{Expr, ExprKind, FactKind, Module, Operator, OperatorId, Quantifier, Time};
use refute::CounterexampleQuery;

/// Reads a module and the standard modules that it extends.
pub fn module(name: &str, text: &str) -> Module {
    let mut sources = SourceMap::default();
    let file = sources.add(name, text);
    let mut parsed = lang::parse::parse_all(file, text);
    let mut library = parsed.value.split_off(1);
    let root = parsed.value.remove(0);
    let mut seen: BTreeSet<String> = library.iter().map(|module| module.name.text.clone()).collect();
    let mut wanted = root.referenced_modules();
    wanted.extend(library.iter().flat_map(lang::ast::Module::referenced_modules));
    while let Some(module) = wanted.pop() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let below = std::fs::read_dir(root.join("specs")).expect("specs").flatten().map(|entry| entry.path());
        let folders = ["stdlib", "specs"].into_iter().map(|folder| root.join(folder)).chain(below);
        let paths: Vec<PathBuf> = folders.map(|folder| folder.join(format!("{module}.pax"))).collect();
        if let (true, Some(path)) = (seen.insert(module.clone()), paths.iter().find(|path| path.is_file())) {
            let text = std::fs::read_to_string(path).expect("a module");
            let file = sources.add(module, text.as_str());
            let mut parsed = lang::parse::parse(file, &text).value;
            parsed.standard = path.starts_with(root.join("stdlib"));
            wanted.extend(parsed.referenced_modules());
            library.push(parsed);
        }
    }
    let resolved = lang::resolve::resolve(&root, &library, lang::resolve::UnparsedNames::default());
    let checked = lang::check::check_sorts(&resolved.value);
    let errors: Vec<_> =
        parsed.diagnostics.iter().chain(&resolved.diagnostics).chain(&checked.diagnostics).collect();
    assert!(!errors.iter().any(|d| d.severity == lang::diag::Severity::Error), "{name}: {errors:?}");
    checked.value
}

/// One conjunct of a goal: its name, such as `MsgInv2a.1`, and its formula.
pub type Leaf = (String, Expr);

/// The conjuncts of a formula, through operators, `\A` and `=>`.
pub fn leaves(module: &Module, name: &str, formula: &Expr, into: &mut Vec<Leaf>) {
    match &formula.kind {
        ExprKind::And(items) => {
            for (position, item) in items.iter().enumerate() {
                let name = if name.is_empty() {
                    (position + 1).to_string()
                } else {
                    format!("{name}.{}", position + 1)
                };
                leaves(module, &name, item, into);
            }
        }
        ExprKind::Apply(operator, args, Time::Now) if args.is_empty() => {
            let operator = &module.operators[*operator];
            leaves(module, &operator.name, &operator.body, into);
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let mut inner = Vec::new();
            leaves(module, name, body, &mut inner);
            for (name, leaf) in inner {
                let kind = ExprKind::Quantifier(Quantifier::Forall, binders.clone(), leaf);
                into.push((name, Expr::new(kind, Sort::Bool, formula.span)));
            }
        }
        ExprKind::Implies(premise, conclusion) => {
            let mut inner = Vec::new();
            leaves(module, name, conclusion, &mut inner);
            for (name, leaf) in inner {
                let kind = ExprKind::Implies(premise.clone(), leaf);
                into.push((name, Expr::new(kind, Sort::Bool, formula.span)));
            }
        }
        _ => into.push((name.to_owned(), formula.clone())),
    }
}

/// Primes a formula by defining a new operator for it and applying that in the next state.
fn primed(module: &mut Module, formula: &Expr) -> Expr {
    let id: OperatorId = module.operators.push(Operator {
        name: "Goal".to_owned(),
        definition: None,
        params: Vec::new(),
        body: formula.clone(),
        recursive: false,
        span: formula.span,
    });
    assert_eq!(id.index() + 1, module.operators.len());
    Expr::new(ExprKind::Apply(id, Vec::new(), Time::Next), Sort::Bool, formula.span)
}

/// A named query, with its module and formulas.
pub type Asked = (String, Module, Box<dyn Fn(&Module) -> CounterexampleQuery<'_>>);

/// The queries for all theorems and lemmas of a module, by name: `Invariance.step.MsgInv2a.1`,
/// `Invariance.init.AccInv.2`, `VotedOnce`.
pub fn questions(module: &Module) -> Vec<Asked> {
    let assumptions: Vec<Expr> = module
        .facts
        .iter()
        .filter(|fact| fact.kind != FactKind::Theorem && fact.root)
        .map(|fact| fact.statement.clone())
        .collect();
    let mut found: Vec<Asked> = Vec::new();
    let mut earlier: Vec<Expr> = Vec::new();
    for fact in module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem && fact.root) {
        let Some(claim) = specification::invariance_claim(module, fact) else {
            if !specification::is_temporal(module, &fact.statement) {
                let (assumptions, goal) = (assumptions.clone(), fact.statement.clone());
                found.push((
                    fact.name.clone(),
                    module.clone(),
                    Box::new(move |module| CounterexampleQuery {
                        module,
                        assumptions: assumptions.clone(),
                        before: Vec::new(),
                        step: None,
                        goal: goal.clone(),
                    }),
                ));
            }
            continue;
        };
        let mut goals = Vec::new();
        for invariant in &claim.invariants {
            leaves(module, "", invariant, &mut goals);
        }
        for (name, goal) in goals {
            let (init, at_first, assumed) = (claim.spec.init.clone(), goal.clone(), assumptions.clone());
            found.push((
                format!("{}.init.{name}", fact.name),
                module.clone(),
                Box::new(move |module| CounterexampleQuery {
                    module,
                    assumptions: assumed.clone(),
                    before: init.clone(),
                    step: None,
                    goal: at_first.clone(),
                }),
            ));
            let mut changed = module.clone();
            let after = primed(&mut changed, &goal);
            let (step, assumed) = (claim.spec.next[0].0.clone(), assumptions.clone());
            let before: Vec<Expr> = claim.invariants.iter().chain(&earlier).cloned().collect();
            found.push((
                format!("{}.step.{name}", fact.name),
                changed,
                Box::new(move |module| CounterexampleQuery {
                    module,
                    assumptions: assumed.clone(),
                    before: before.clone(),
                    step: Some(step.clone()),
                    goal: after.clone(),
                }),
            ));
            if !earlier.is_empty() {
                let (assumed, earlier) = (assumptions.clone(), earlier.clone());
                found.push((
                    format!("{}.implied.{name}", fact.name),
                    module.clone(),
                    Box::new(move |module| CounterexampleQuery {
                        module,
                        assumptions: assumed.clone(),
                        before: earlier.clone(),
                        step: None,
                        goal: goal.clone(),
                    }),
                ));
            }
        }
        earlier.extend(claim.invariants.iter().cloned());
    }
    found
}
