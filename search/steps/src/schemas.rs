//! Proposes meanings for the operators of a schema, such as the predicate of an induction, by second-order matching.
//!
//! Each part of the schema is compared with each part of the goal and of the other hypotheses. Differences outside the
//! operators are tolerated, and the meanings under which the most agrees come first.

use std::cmp::Reverse;

use indexmap::{IndexMap, IndexSet};
use kernel::proofs::Lambda;
use kernel::term::{Op, Symbol, Term};
use kernel::{make, open, open_fresh, substitute};
use lang::ids::Id;
use lang::resolved::Module;
use lang::typed::ConstantId;

/// The most parts of the goal and the hypotheses that are compared.
const MAX_PARTS: usize = 4_000;

/// The closed subterms of some formulas, with a fresh constant for each bound variable.
#[derive(Default)]
struct Parts {
    terms: IndexSet<Term>,
    variables: IndexSet<Term>,
}

/// The body of each operator, if it is known.
type Bodies = Vec<Option<Term>>;

struct Matcher<'a> {
    operators: &'a [ConstantId],
    params: Vec<Vec<Term>>,
    schema: Parts,
}

/// The state of comparing two terms.
#[derive(Default)]
struct Match {
    /// The values of the schema's variables.
    values: IndexMap<Term, Term>,
    /// Each application of an operator, by the position of that, with the term in its place.
    calls: Vec<(usize, Term, Term)>,
    /// The variables of the binders that both terms have.
    bound: Vec<Term>,
    score: i64,
}

/// The best instances, each with the variables for all whose values it holds. The goal is the first target.
pub(crate) fn instances(
    module: &Module,
    operators: &[ConstantId],
    schema: &Term,
    targets: &[&Term],
    n_wanted: usize,
) -> Vec<(Vec<Term>, Vec<Lambda>)> {
    let params = |id: &ConstantId| (0..module.constants[*id].arity).map(|_| Term::fresh("x")).collect();
    let matcher =
        Matcher { operators, params: operators.iter().map(params).collect(), schema: Parts::of(&[schema]) };
    let parts = Parts::of(targets);

    let mut scores = matcher.by_structure(&parts, targets[0]);
    if let [params] = &matcher.params[..] {
        for body in abstractions(params, &parts, targets[0]) {
            scores.entry(vec![Some(body)]).or_default();
        }
        for (bodies, score) in &mut scores {
            *score +=
                bodies.iter().flatten().map(|it| recurrence(it, params, &parts, targets[0])).sum::<i64>();
        }
    }
    scores.sort_by_cached_key(|_, score| Reverse(*score));

    let mut found = IndexSet::new();
    for bodies in scores.keys() {
        let body = |at: usize| bodies[at].clone().or_else(|| scores.keys().find_map(|it| it[at].clone()));
        found.extend((0..operators.len()).map(body).collect::<Option<Vec<Term>>>());
    }
    let instance = |bodies: Vec<Term>| {
        let free: IndexSet<Term> =
            bodies.iter().flat_map(Term::subterms).filter(|it| parts.variables.contains(it)).collect();
        (Vec::from_iter(free), matcher.params.iter().cloned().zip(bodies).collect())
    };
    found.into_iter().take(n_wanted).map(instance).collect()
}

impl Parts {
    fn of(formulas: &[&Term]) -> Self {
        let mut this = Self { terms: formulas.iter().copied().cloned().collect(), ..Self::default() };
        let mut next = 0;
        while let Some(term) = this.terms.get_index(next).cloned().filter(|_| next < MAX_PARTS) {
            for arg in &term.args {
                let (variable, part) = if matches!(arg.op, Op::Bind(_)) {
                    Some(open_fresh(arg)).unzip()
                } else {
                    (None, Some(arg.clone()))
                };
                this.variables.extend(variable);
                this.terms.extend(part);
            }
            next += 1;
        }
        this
    }
}

impl Matcher<'_> {
    /// The operator that a term applies, as a value or as a formula, with the application.
    fn call<'t>(&self, term: &'t Term) -> Option<(usize, &'t Term)> {
        let call =
            if term.op == Op::Equal && term.args[1].op == Op::Bool(true) { &term.args[0] } else { term };
        let Op::Symbol(Symbol::Constant(id), _) = call.op else { return None };
        Some((self.operators.iter().position(|it| it.index() == id)?, call))
    }

    /// The meanings that make a part of the schema resemble another term, with their scores.
    fn by_structure(&self, parts: &Parts, goal: &Term) -> IndexMap<Bodies, i64> {
        let is_pattern =
            |it: &&Term| self.call(it).is_none() && it.subterms().iter().any(|it| self.call(it).is_some());
        let mut scores: IndexMap<Bodies, i64> = IndexMap::new();
        for pattern in self.schema.terms.iter().filter(is_pattern) {
            for target in parts.terms.iter().filter(|it| it.op == pattern.op) {
                let mut found = Match::default();
                self.compare(pattern, target, &mut found);
                let bodies = self.solve(&mut found);
                if found.score > 0 && bodies.iter().any(Option::is_some) {
                    let best = scores.entry(bodies).or_default();
                    *best = (*best).max(found.score * if target == goal { 8 } else { 4 });
                }
            }
        }
        scores
    }

    fn compare(&self, pattern: &Term, target: &Term, found: &mut Match) {
        if let Some((operator, call)) = self.call(pattern) {
            self.locate_arguments(call, target, found);
            found.values.entry(pattern.clone()).or_insert_with(|| target.clone());
            found.calls.push((operator, call.clone(), target.clone()));
        } else if self.schema.variables.contains(pattern) && target.is_value() {
            found.score += if found.values.entry(pattern.clone()).or_insert_with(|| target.clone()) == target
            {
                1
            } else {
                -1
            };
        } else if matches!((&pattern.op, &target.op), (Op::Bind(_), Op::Bind(_))) {
            let (variable, body) = open_fresh(target);
            found.bound.push(variable.clone());
            self.compare(&open(pattern, &variable), &body, found);
        } else if pattern.op == target.op && pattern.args.len() == target.args.len() {
            found.score += 1;
            pattern.args.iter().zip(&target.args).for_each(|(a, b)| self.compare(a, b, found));
        } else {
            found.score -= 1;
        }
    }

    /// Finds the parts of the target that stand for those arguments of a call that have unknown parts themselves.
    fn locate_arguments(&self, call: &Term, target: &Term, found: &mut Match) {
        let is_unknown = |it: &Term| {
            self.call(it).is_some() || (self.schema.variables.contains(it) && !found.values.contains_key(it))
        };
        let is_nested = |it: &&Term| {
            !it.args.is_empty() && !found.values.contains_key(*it) && it.subterms().iter().any(is_unknown)
        };
        let (calls, others): (Vec<&Term>, Vec<&Term>) =
            call.args.iter().filter(is_nested).partition(|it| self.call(it).is_some());
        let parts = || target.subterms().into_iter().filter(|it| it.n_loose == 0 && it.is_value());

        let mut taken: Vec<Term> = Vec::new();
        for arg in others.into_iter().chain(calls) {
            let has_any = |it: &Term, wanted: &[Term]| it.subterms().iter().any(|it| wanted.contains(it));
            let score = |it: &Term| {
                let mut trial = Match::default();
                self.compare(arg, it, &mut trial);
                trial.score
            };
            let part = if self.call(arg).is_some() {
                parts().find(|it| has_any(it, &found.bound) && !has_any(it, &taken))
            } else {
                parts().filter(|it| it.op == arg.op).max_by_key(score)
            };
            let Some(part) = part else { continue };
            self.compare(arg, &part, found);
            found.values.insert(arg.clone(), part.clone());
            taken.push(part);
        }
    }

    /// Takes each body from the application with the simplest arguments, and scores the others against it.
    fn solve(&self, found: &mut Match) -> Bodies {
        let mut bodies: Bodies = vec![None; self.operators.len()];
        let n_bound = |call: &Term| call.subterms().iter().filter(|it| found.bound.contains(it)).count();
        found.calls.sort_by_key(|(_, call, _)| (n_bound(call) == 0, call.size));

        for (operator, call, target) in &found.calls {
            let args = call.args.iter().map(|it| substitute(it, &found.values));
            let params = &self.params[*operator];
            if let Some(body) = &bodies[*operator] {
                found.score += if substitute(body, &params.iter().cloned().zip(args).collect()) == *target {
                    8
                } else {
                    0
                };
                continue;
            }

            let body = substitute(target, &args.zip(params.iter().cloned()).collect());
            let parts = body.subterms();
            let is_closed = !parts.iter().any(|it| found.bound.contains(it)) && target.op != Op::Anything;
            // Where all arguments are bound, the body can only be the target, even if that uses none of them.
            let is_determined = call.args.iter().all(|it| found.bound.contains(it));
            let uses_params = params.iter().any(|it| parts.contains(it));
            bodies[*operator] = (is_closed && (uses_params || is_determined)).then_some(body);
        }
        bodies
    }
}

/// The goal and its conclusions with a parameter for one of their values, and each opaque term with parameters for some
/// arguments in a row.
fn abstractions(params: &[Term], parts: &Parts, goal: &Term) -> IndexSet<Term> {
    let mut bodies = IndexSet::new();
    for term in &parts.terms {
        let call =
            if term.op == Op::Equal && term.args[1].op == Op::Bool(true) { &term.args[0] } else { term };
        let is_predicate =
            parts.terms.contains(&make(Op::Equal, vec![term.clone(), make(Op::Bool(true), Vec::new())]));
        for start in (0..call.args.len()).filter(|it| it + params.len() <= call.args.len()) {
            if matches!(call.op, Op::Symbol(..)) && !is_predicate {
                let args = [&call.args[..start], params, &call.args[start + params.len()..]].concat();
                bodies
                    .insert(substitute(term, &IndexMap::from([(call.clone(), make(call.op.clone(), args))])));
            }
        }
    }

    let conclusions = std::iter::successors(Some(goal), |it| it.args.last().filter(|_| it.op == Op::Or));
    for conclusion in conclusions.filter(|_| params.len() == 1) {
        let values = conclusion
            .subterms()
            .into_iter()
            .filter(|it| it.n_loose == 0 && matches!(it.op, Op::Symbol(..) | Op::Variable(..)));
        bodies.extend(values.map(|it| substitute(conclusion, &IndexMap::from([(it, params[0].clone())]))));
    }
    bodies
}

/// A score for a body that occurs with several arguments, as the predicate of an induction does.
fn recurrence(body: &Term, params: &[Term], parts: &Parts, goal: &Term) -> i64 {
    let is_instance = |it: &Term| !params.contains(body) && matches(body, it, params, &mut IndexMap::new());
    let n_instances = parts.terms.iter().filter(|it| is_instance(it)).take(4).fold(0, |n, _| n + 1);
    4 * (n_instances - 1) + if is_instance(goal) && n_instances > 1 { 32 } else { 0 }
}

fn matches(pattern: &Term, term: &Term, params: &[Term], values: &mut IndexMap<Term, Term>) -> bool {
    if params.contains(pattern) {
        return term.n_loose == 0 && values.entry(pattern.clone()).or_insert_with(|| term.clone()) == term;
    }
    let mut operands = pattern.args.iter().zip(&term.args);
    pattern == term
        || (pattern.op == term.op
            && pattern.args.len() == term.args.len()
            && operands.all(|(a, b)| matches(a, b, params, values)))
}
