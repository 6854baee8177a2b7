//! Gives a leaf to the sorted prover, as the only theorem of a module with the user's assumptions.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms declare a variable")]

use sorted_prover::solving::Techniques;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use audit::run::Run;
use audit::statuses::ObligationVerdict;
use eval::instance::Constant as Meaning;
use eval::replay::Counterexample;
use eval::show::Names;
use indexmap::IndexSet;
use lang::diag::Severity;
use lang::ids::Id;
use lang::resolved::proofs::{ClaimId, LeafId, LeafKind};
use lang::resolved::{Binder, Constant, Expr, ExprKind, Fact, Level, LocalId, Module, Proof};
use lang::typed::{self, ConstantId, FactKind, Quantifier, Time};
use problem::Problem;
use resources::Resources;
use sorted_prover::solving::Solving;
use untyped_prover::written::{Checking, SecondOpinion};

use crate::driver;

/// The work for a counterexample, for a leaf with citations, and for one without a proof.
const REFUTATION_WORK: Duration = Duration::from_secs(2);
const CITED_WORK: Duration = Duration::from_secs(2);
const BARE_WORK: Duration = Duration::from_secs(12);

/// The sorted prover, with these settings, as the second opinion on written steps.
pub struct SortedOpinion<'a>(pub Solving<'a>);

impl SortedOpinion<'_> {
    /// The settings with which written proofs are checked.
    pub fn checking(&self) -> Checking<'_> {
        Checking { resources: self.0.resources, steps: self.0.steps, second_opinion: self }
    }
}

impl SecondOpinion for SortedOpinion<'_> {
    fn refute(
        &self,
        problem: &Problem,
        module: &Module,
        leaf: LeafId,
        resources: Resources<'_>,
    ) -> Option<Vec<String>> {
        refute(problem, module, leaf, &Solving { resources, ..self.0 })
    }

    fn prove(
        &self,
        problem: &Problem,
        module: &Module,
        leaf: LeafId,
        resources: Resources<'_>,
    ) -> Option<BTreeSet<ClaimId>> {
        prove(problem, module, leaf, &Solving { resources, ..self.0 })
    }
}

/// Values that satisfy all assumptions around a leaf, but not its goal.
fn refute(problem: &Problem, module: &Module, id: LeafId, solving: &Solving<'_>) -> Option<Vec<String>> {
    let formula = statement(module, id, &BTreeSet::new()).0;
    solving.search.filter(|_| formula.level < Level::Temporal)?;
    let mut module = without_proofs(module);
    let formula = with_constants(&mut module, &formula, &mut BTreeMap::new());

    let brief = Solving {
        rlimit: Some(1),
        techniques: solving.techniques - Techniques::DERIVATIONS - Techniques::RETRIES,
        search: Some(REFUTATION_WORK),
        resources: Resources { cache: None, ..solving.resources },
        ..*solving
    };
    let run = run(problem, module, formula, REFUTATION_WORK, &brief)?;
    run.proof.as_ref()?.verdicts.obligations.values().find_map(|verdict| match verdict {
        ObligationVerdict::Refuted(it) if it.refutes_theorem => {
            Some(values(run.problem.typed.as_ref()?, &it.counterexample))
        }
        _ => None,
    })
}

/// The claims from which the sorted prover proves a leaf, without an implicit assumption or a type premise.
fn prove(problem: &Problem, module: &Module, id: LeafId, solving: &Solving<'_>) -> Option<BTreeSet<ClaimId>> {
    solving.search.filter(|_| !module.proofs.leaves[id].citations.is_only && !solving.stop.is_set())?;
    let (claims, leaf) = (&module.proofs.claims, &module.proofs.leaves[id]);
    let is_premise = |it: &ClaimId| {
        let claim = &claims[*it];
        claim.operators.is_empty() && claim.formula.level.max(leaf.goal.level) < Level::Temporal
    };
    let (formula, mut used) =
        statement(module, id, &leaf.citations.claims.iter().copied().filter(is_premise).collect());

    let work = if leaf.kind == LeafKind::Bare { BARE_WORK } else { CITED_WORK };
    let run = run(problem, without_proofs(module), formula, work, solving).filter(audit::run::is_verified)?;
    let decomposition = run.decomposition.as_ref()?;

    used.extend(
        claims
            .ids()
            .filter(|it| claims[*it].is_global() && claims[*it].is_assumption())
            .chain(leaf.required.clone()),
    );
    decomposition.program.module.implicit_assumptions.is_empty().then_some(used)
}

fn without_proofs(module: &Module) -> Module {
    Module { proofs: lang::resolved::proofs::WrittenProofs::default(), ..module.clone() }
}

/// The goal of a leaf under the assumptions around it and some steps, for all values of its variables; and those claims.
fn statement(module: &Module, id: LeafId, steps: &BTreeSet<ClaimId>) -> (Expr, BTreeSet<ClaimId>) {
    let (proofs, leaf) = (&module.proofs, &module.proofs.leaves[id]);
    let claims: BTreeSet<ClaimId> = proofs
        .context(leaf.context)
        .filter(|it| proofs.claims[*it].is_assumption() || steps.contains(it))
        .collect();

    let (mut binders, mut premises) = (Vec::<Binder>::new(), Vec::new());
    for formula in claims.iter().map(|it| &proofs.claims[*it].formula) {
        if let ExprKind::In(member, set) = &formula.kind
            && let ExprKind::Local(local, Time::Now) = member.kind
        {
            declare_free(set, &mut Vec::new(), &mut binders);
            if binders.iter().all(|it| it.local != local) {
                binders.push(Binder { local, domain: Some(set.clone()), arity: None });
                continue;
            }
        }
        declare_free(formula, &mut Vec::new(), &mut binders);
        premises.push(formula.clone());
    }
    declare_free(&leaf.goal, &mut Vec::new(), &mut binders);

    let mut formula = leaf.goal.clone();
    if !premises.is_empty() {
        formula =
            joined(ExprKind::Implies(joined(ExprKind::And(premises), &formula), formula.clone()), &formula);
    }
    let close = |body: Expr, binder| {
        joined(ExprKind::Quantifier(Quantifier::Forall, vec![binder], body.clone()), &body)
    };
    (binders.into_iter().rev().fold(formula, close), claims)
}

/// An expression with the highest level of its operands, at the place of another.
fn joined(kind: ExprKind, place: &Expr) -> Expr {
    let mut level = Level::Constant;
    kind.for_each_child(|child| level = level.max(child.level));
    Expr::new(kind, level, place.span)
}

/// Adds a binder for each free variable that has none.
fn declare_free(expr: &Expr, bound: &mut Vec<LocalId>, binders: &mut Vec<Binder>) {
    if let ExprKind::Local(local, _) = expr.kind
        && !bound.contains(&local)
        && binders.iter().all(|it| it.local != local)
    {
        binders.push(Binder { local, domain: None, arity: None });
    }

    let n_outer = bound.len();
    bound.extend(expr.kind.binders().iter().map(|it| it.local));
    expr.kind.for_each_child(|child| declare_free(child, bound, binders));
    bound.truncate(n_outer);
}

/// Turns the outer universal variables into constants, whose values a counterexample has.
fn with_constants(module: &mut Module, formula: &Expr, values: &mut BTreeMap<LocalId, Expr>) -> Expr {
    let (mut premises, mut goal) = (Vec::new(), formula);
    loop {
        goal = match &goal.kind {
            ExprKind::Quantifier(Quantifier::Forall, binders, body)
                if binders.iter().all(|it| it.arity.is_none()) =>
            {
                for Binder { local, domain, .. } in binders {
                    let id =
                        module.constants.push(Constant { name: module.locals[*local].clone(), arity: 0 });
                    let constant = joined(ExprKind::Constant(id, Vec::new()), goal);
                    premises.extend(
                        domain
                            .iter()
                            .map(|set| joined(ExprKind::In(constant.clone(), replaced(set, values)), set)),
                    );
                    values.insert(*local, constant);
                }
                body
            }
            ExprKind::Implies(premise, conclusion) => {
                let premise = replaced(premise, values);
                premises.extend(if let ExprKind::And(all) = &premise.kind {
                    all.clone()
                } else {
                    vec![premise]
                });
                conclusion
            }
            _ if premises.is_empty() => return replaced(goal, values),
            _ => {
                return joined(
                    ExprKind::Implies(joined(ExprKind::And(premises), goal), replaced(goal, values)),
                    goal,
                );
            }
        };
    }
}

fn replaced(expr: &Expr, values: &BTreeMap<LocalId, Expr>) -> Expr {
    match &expr.kind {
        ExprKind::Local(local, _) if values.contains_key(local) => values[local].clone(),
        kind => Expr::new(kind.map_children(|child| replaced(child, values)), expr.level, expr.span),
    }
}

/// Proves a formula within some work, unless it has no sorts or may draw at random.
fn run(
    problem: &Problem,
    mut module: Module,
    statement: Expr,
    work: Duration,
    solving: &Solving<'_>,
) -> Option<Run> {
    let span = statement.span;
    module.facts.push(Fact {
        name: "Step".to_owned(),
        kind: FactKind::Theorem,
        statement,
        proof: Proof::None,
        root: true,
        span,
    });
    if solving.stop.is_set() || !keep_used_definitions(&mut module) {
        return None;
    }
    keep_used_constants(&mut module);
    let checked = lang::check::check_isolating_errors(&module).checked;
    for error in checked.diagnostics.iter().filter(|it| it.severity == Severity::Error) {
        tracing::debug!("a step has no sorts: {}", error.message);
    }
    let typed = Some(checked).filter(|it| !it.has_errors())?.value;

    // Only the text of the sources is needed, for messages.
    let mut own = Problem { typed: Some(typed), model: None, ..problem.afresh() };
    (own.ast.units, own.library, own.diagnostics) = Default::default();

    let quiet = Solving {
        techniques: (solving.techniques | Techniques::ASSUMPTIONS) - Techniques::KERNEL,
        allows_dead_actions: true,
        calls: None,
        steps: problem::written::StepOptions::default(),
        ..solving.unannounced().unwatched()
    };
    driver::prove_within(own, work, &quiet).ok()
}

/// Removes the constants that other theorems declare. Each would have a sort, whose sizes a search enumerates.
fn keep_used_constants(module: &mut Module) {
    fn renumbered(expr: &Expr, used: &mut IndexSet<ConstantId>) -> Expr {
        let mut kind = expr.kind.map_children(|child| renumbered(child, used));
        if let ExprKind::Constant(id, _) = &mut kind {
            *id = ConstantId::from_index(used.insert_full(*id).0);
        }
        Expr::new(kind, expr.level, expr.span)
    }

    // The first pass only collects them, so that they keep their order.
    let mut used = IndexSet::new();
    for formula in module.facts.iter().map(|it| &it.statement).chain(module.defs.iter().map(|it| &it.body)) {
        renumbered(formula, &mut used);
    }
    used.sort_unstable();

    for fact in &mut module.facts {
        fact.statement = renumbered(&fact.statement, &mut used);
    }
    for id in module.defs.ids() {
        module.defs[id].body = renumbered(&module.defs[id].body, &mut used);
    }

    // There are no model values and outlines without a configuration.
    let declared = module.declared_constants.iter().filter_map(|id| used.get_index_of(id));
    module.declared_constants = declared.map(ConstantId::from_index).collect();
    module.constants = used.iter().map(|id| module.constants[*id].clone()).collect();
}

/// Removes the bodies of the definitions that no fact depends on. Returns whether none of the others is random.
fn keep_used_definitions(module: &mut Module) -> bool {
    let (mut used, mut pending) =
        (BTreeSet::new(), module.facts.iter().map(|it| &it.statement).collect::<Vec<_>>());
    while let Some(expr) = pending.pop() {
        if let ExprKind::Apply(id, ..) = expr.kind
            && used.insert(id)
        {
            pending.push(&module.defs[id].body);
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }

    for id in module.defs.ids().filter(|id| !used.contains(id)) {
        module.defs[id].body = joined(ExprKind::Error, &module.defs[id].body);
    }
    used.iter().all(|id| module.defs[*id].builtin.is_none())
}

/// The values of the constants and variables that the theorem mentions.
fn values(
    module: &typed::Module,
    Counterexample { instance, before, after }: &Counterexample,
) -> Vec<String> {
    let (mut constants, mut variables) = (BTreeSet::new(), BTreeSet::new());
    let theorems = module.facts.iter().filter(|it| it.kind == FactKind::Theorem);
    typed::walk::visit_reachable(module, theorems.map(|it| &it.statement), |it| match it.kind {
        typed::ExprKind::Constant(id) => constants.extend([id]),
        typed::ExprKind::Variable(id, _) => variables.extend([id.index()]),
        _ => {}
    });

    let (names, mut lines) = (Names::new(module, instance), Vec::new());
    for ((id, constant), meaning) in module.constants.iter_enumerated().zip(&instance.constants) {
        if let (Meaning::Value(value), true) = (meaning, constants.contains(&id)) {
            lines.extend(
                Some(names.value(value))
                    .filter(|it| *it != constant.name)
                    .map(|it| format!("{} = {it}", constant.name)),
            );
        }
    }
    for (state, equals) in [(before, " = "), (after, "' = ")] {
        let all = state.iter().flat_map(|it| names.state(it)).enumerate();
        lines.extend(
            all.filter(|(at, _)| variables.contains(at)).map(|(_, line)| line.replacen(" = ", equals, 1)),
        );
    }
    lines
}
