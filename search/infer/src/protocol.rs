//! The input of inference: a specification, and the invariants and refinements that the module states about
//! it.
//!
//! `claim` in names means a property to prove.

use std::collections::{BTreeMap, BTreeSet};

use eval::search::{Predicate, conjuncts};
use eval::specification::{self, InvarianceClaim, SafetySpec};
use eval::successors::{Reads, formulas};
use lang::print_typed::expr as print;
use lang::sort::Sort;
use lang::typed::{
    Binder, Expr, ExprKind as K, Fact, FactKind, Module, Quantifier, Time, distinct_constants,
};
use vcgen::expr::{and, equal, free_locals, is_in, not, quantifier};

use crate::expr::unfold_call;

/// A specification with the properties to prove about it.
#[derive(Clone, Debug)]
pub struct Protocol {
    /// The initial predicate and the steps.
    pub safety_spec: SafetySpec,
    /// The initial predicate as one formula.
    pub init: Expr,
    /// The next-state action as one formula.
    pub next: Expr,
    /// The specification as the module names it, such as `Spec`.
    pub name: String,
    /// The indices, among the module's facts (assumptions and theorems), of the theorems that state the
    /// properties.
    pub theorems: Vec<usize>,
    /// The top-level conjuncts of the invariants, as written.
    pub written: Vec<Expr>,
    /// The invariants, unfolded and split until none is a conjunction.
    pub claims: Vec<Predicate>,
    /// For each refinement, its text and the formula that every step must satisfy: `[Next]_vars` of the
    /// abstract specification.
    pub step_claims: Vec<(String, Expr)>,
    /// Whether the step properties must also hold of stuttering steps.
    pub includes_stuttering: bool,
    /// For each invariance theorem, its index among the facts and the indices of its `claims`.
    pub claims_of_theorems: Vec<(usize, Vec<usize>)>,
    /// The same for each refinement and its `step_claims`.
    pub steps_of_theorems: Vec<(usize, Vec<usize>)>,
    /// The indices of the `claims` that no theorem states.
    pub(crate) unstated: BTreeSet<usize>,
    /// The module's state predicates without parameters.
    pub predicates: Vec<Expr>,
}

/// Formulas that an invariant should imply, although no theorem states them: the premises of the rules in
/// liveness proofs.
#[derive(Clone, Debug)]
pub struct Demand {
    /// The theorem whose specification they are about.
    pub theorem: usize,
    /// The formulas, each about a step or about the state before it.
    pub premises: Vec<Expr>,
    /// The theorems that the invariant must not rely on.
    pub unproved: BTreeSet<usize>,
}

/// The content of one theorem: a specification with its state and step properties.
struct TheoremClaims {
    safety_spec: SafetySpec,
    invariants: Vec<Expr>,
    refined: Vec<(String, Expr)>,
}

impl TheoremClaims {
    fn from_fact(module: &Module, fact: &Fact) -> Option<Self> {
        if fact.kind != FactKind::Theorem || premise(module, fact).is_none() {
            return None;
        }
        if let Some(InvarianceClaim { spec: safety_spec, invariants }) =
            specification::invariance_claim(module, fact)
        {
            return Some(Self { safety_spec, invariants, refined: Vec::new() });
        }
        let refinement = specification::refinement(module, fact)?;
        let name = print(module, &refinement.conclusion);
        let (binders, specification) = split_for_all(&refinement.conclusion);
        let steps = specification::parse_spec(module, &unfold_call(module, specification))?.next;
        let steps = steps.into_iter().map(|(action, subscript)| {
            let span = action.span;
            let step = Expr::new(K::ActionBox(action, subscript), Sort::Bool, span);
            (name.clone(), quantifier(Quantifier::Forall, binders.to_vec(), step))
        });
        let refined = steps.collect();
        let safety_spec = refinement.spec.clone();
        Some(Self { safety_spec, invariants: Vec::new(), refined })
    }
}

impl Protocol {
    /// The properties of the specification in the module's last theorem of the form `Spec => []P` or
    /// `Spec => M!Spec`. A theorem of an extended module counts if the module itself has none.
    pub fn of_module(module: &Module) -> Option<Self> {
        let (own, extended): (Vec<usize>, Vec<usize>) =
            (0..module.facts.len()).rev().partition(|position| module.facts[*position].root);
        own.into_iter()
            .chain(extended)
            .filter(|position| TheoremClaims::from_fact(module, &module.facts[*position]).is_some())
            .find_map(|position| Self::of_theorem(module, position, &BTreeSet::new()))
    }

    /// The properties of the specification in a theorem, without those of the `refuted` theorems.
    pub fn of_theorem(module: &Module, theorem: usize, refuted: &BTreeSet<usize>) -> Option<Self> {
        let fact = &module.facts[theorem];
        let stated = TheoremClaims::from_fact(module, fact).map(|claimed| claimed.safety_spec);
        let safety_spec =
            stated.or_else(|| specification::parse_spec(module, premise_formula(module, fact)?))?;
        let is_wanted = |position| !refuted.contains(&position);
        let mut protocol = protocol_of(module, safety_spec, premise(module, fact)?, &is_wanted);
        protocol.abandon(module, refuted);
        Some(protocol)
    }

    /// The premises of liveness proofs as step properties, with the invariants that these proofs may use.
    pub fn of_demand(module: &Module, demand: &Demand) -> Option<Self> {
        let fact = &module.facts[demand.theorem];
        let safety_spec = specification::parse_spec(module, premise_formula(module, fact)?)?;
        // The premises must also hold of stuttering steps.
        let steps = safety_spec.next.iter().cloned().map(|(action, subscript)| {
            let span = action.span;
            Expr::new(K::ActionBox(action, subscript), Sort::Bool, span)
        });
        let next = and(steps, fact.span);
        let is_known = |position: usize| {
            let is_invariant = specification::invariance_claim(module, &module.facts[position]).is_some();
            is_invariant && !demand.unproved.contains(&position)
        };
        let mut protocol = protocol_of(module, safety_spec, premise(module, fact)?, &is_known);
        protocol.abandon(module, &demand.unproved);
        let step_claims =
            demand.premises.iter().map(|premise| (fact.name.clone(), premise.clone())).collect();
        Some(Self { next, step_claims, includes_stuttering: true, ..protocol })
    }
}

/// Collects the properties of the specification called `name`, from the wanted theorems about it or about
/// one that differs only in fairness.
fn protocol_of(
    module: &Module,
    safety_spec: SafetySpec,
    name: String,
    is_wanted: &dyn Fn(usize) -> bool,
) -> Protocol {
    let (init, next) = formulas(module, &safety_spec);
    let mut found = Protocol {
        init,
        next,
        safety_spec,
        name,
        theorems: Vec::new(),

        written: Vec::new(),
        claims: Vec::new(),
        step_claims: Vec::new(),
        includes_stuttering: false,
        claims_of_theorems: Vec::new(),
        steps_of_theorems: Vec::new(),

        unstated: BTreeSet::new(),
        predicates: state_predicates(module),
    };
    let mut known = BTreeMap::new();
    let text_of = |spec: &SafetySpec| <[Expr; 2]>::from(formulas(module, spec)).map(|it| print(module, &it));
    for (position, fact) in module.facts.iter().enumerate() {
        let claimed = is_wanted(position).then(|| TheoremClaims::from_fact(module, fact)).flatten();
        let Some(claimed) = claimed.filter(|it| text_of(&it.safety_spec) == text_of(&found.safety_spec))
        else {
            continue;
        };
        found.theorems.push(position);
        let n_steps = found.step_claims.len();
        found.step_claims.extend(claimed.refined);
        found.steps_of_theorems.push((position, (n_steps..found.step_claims.len()).collect()));

        let mut own = Vec::new();
        for part in claimed.invariants.iter().flat_map(flatten_conjunction) {
            let range = known.entry(print(module, part)).or_insert_with(|| {
                let first = found.claims.len();
                found.written.push(part.clone());
                found.claims.extend(conjuncts(module, &fact.name, part));
                first..found.claims.len()
            });
            own.extend(range.clone());
        }
        found.claims_of_theorems.extend((!own.is_empty()).then_some((position, own)));
    }
    found
}

impl Protocol {
    /// Gives up on the predicates that include an invariant of these theorems. A type invariant with
    /// a bound such as `0..9` holds in all samples, and would otherwise be chosen as the type invariant again.
    fn abandon(&mut self, module: &Module, theorems: &BTreeSet<usize>) {
        let parts = |formula: &Expr| -> BTreeSet<String> {
            conjuncts(module, "abandoned", formula).iter().map(|it| print(module, &it.formula)).collect()
        };
        let claims =
            theorems.iter().filter_map(|it| specification::invariance_claim(module, &module.facts[*it]));
        for claim in claims {
            let stated: BTreeSet<String> = claim.invariants.iter().flat_map(parts).collect();
            self.predicates.retain(|predicate| !stated.is_subset(&parts(predicate)));
        }
    }

    /// Adds a state predicate that the proofs of some theorems need, or that may help them.
    pub fn add_lemma(&mut self, formula: Expr, theorems: &BTreeSet<usize>) {
        let claim = self.claims.len();
        self.claims.push(Predicate { name: format!("lemma {claim}"), formula, reads_state: true });
        self.unstated.insert(claim);
        self.claims_of_theorems.extend(theorems.iter().map(|theorem| (*theorem, vec![claim])));
    }

    /// The text of each property, for reports.
    pub fn claim_texts(&self, module: &Module) -> Vec<String> {
        let mut texts: Vec<String> = self.written.iter().map(|claim| print(module, claim)).collect();
        texts.extend(self.step_claims.iter().map(|(name, _)| name.clone()));
        texts.dedup();
        texts
    }

    /// The predicates without parameters that are neither properties nor the initial predicate.
    pub(crate) fn other_predicates(&self, module: &Module) -> Vec<Expr> {
        let stated: Vec<String> = self.written.iter().map(|predicate| print(module, predicate)).collect();
        let is_other = |predicate: &&Expr| {
            !stated.contains(&print(module, predicate)) && !self.is_initial(module, predicate)
        };
        self.predicates.iter().filter(is_other).cloned().collect()
    }

    /// Whether a predicate is the initial predicate, or one of its conjuncts.
    pub(crate) fn is_initial(&self, module: &Module, predicate: &Expr) -> bool {
        self.safety_spec.init.iter().any(|part| print(module, part) == print(module, predicate))
    }

    /// The theorems that state a claim.
    pub(crate) fn theorems_with(&self, claim: usize) -> Vec<usize> {
        self.claims_of_theorems
            .iter()
            .filter(|(_, own)| own.contains(&claim) && !self.unstated.contains(&claim))
            .map(|(fact, _)| *fact)
            .collect()
    }

    /// A property as a conjunct. Its name will not do if that is the name of `[]P`.
    pub(crate) fn conjunct_text(&self, module: &Module, claim: usize) -> String {
        let Predicate { name, formula, .. } = &self.claims[claim];
        let is_other = module.operators.iter().any(|it| it.name == *name && !it.body.same_node(formula));
        if is_other { print(module, formula) } else { self.claim_text(module, claim) }
    }

    /// The name of a property, or its formula if it has no name.
    pub fn claim_text(&self, module: &Module, claim: usize) -> String {
        let claim = &self.claims[claim];
        let is_named = module.operators.iter().any(|operator| operator.name == claim.name);
        if is_named { claim.name.clone() } else { print(module, &claim.formula) }
    }
}

/// That constants such as `None` are distinct from the values with which they are mixed, unless the module says so.
pub fn distinctness_assumption(module: &Module) -> Option<Expr> {
    let distinct = |pair| {
        let constant =
            |id| Expr::new(K::Constant(id), module.constants[id].sort.clone(), module.constants[id].span);
        let [one, other] = <[_; 2]>::from(pair).map(constant);
        not(&if one.sort == other.sort { equal(&one, &other) } else { is_in(&one, &other) })
    };
    let all: Vec<Expr> = distinct_constants(module).into_iter().map(distinct).collect();
    let span = all.first()?.span;
    Some(and(all, span))
}

/// A reference to each state predicate without parameters that the module defines.
fn state_predicates(module: &Module) -> Vec<Expr> {
    let reads = Reads::new(module);
    let predicates = module.operators.iter_enumerated().filter(|(_, operator)| {
        operator.params.is_empty()
            && operator.body.sort == Sort::Bool
            && !operator.name.contains(['.', '!'])
            && !reads.of(&operator.body, Time::Now).is_empty()
            && reads.of(&operator.body, Time::Next).is_empty()
            && !specification::is_temporal(module, &operator.body)
    });
    predicates
        .map(|(id, operator)| Expr::new(K::Apply(id, Vec::new(), Time::Now), Sort::Bool, operator.span))
        .collect()
}

/// Whether a formula is a type constraint: `x \in S` or `x \subseteq S` for a variable `x`.
pub fn is_type_constraint(formula: &Expr) -> bool {
    matches!(&formula.kind, K::In(element, _) | K::SubsetEq(element, _) if matches!(element.kind, K::Variable(..)))
}

/// The text of a theorem's premise (the left side of `=>`), unless it mentions bound variables.
fn premise(module: &Module, fact: &Fact) -> Option<String> {
    premise_formula(module, fact).map(|premise| print(module, premise))
}

fn premise_formula<'m>(module: &'m Module, fact: &'m Fact) -> Option<&'m Expr> {
    let mut statement = &fact.statement;
    while let K::Apply(operator, args, _) = &statement.kind
        && args.is_empty()
    {
        statement = &module.operators[*operator].body;
    }
    let K::Implies(premise, _) = &split_for_all(statement).1.kind else { return None };
    free_locals(premise).is_empty().then_some(premise)
}

/// Splits a formula into its outermost universal binders and its body.
fn split_for_all(formula: &Expr) -> (&[Binder], &Expr) {
    if let K::Quantifier(Quantifier::Forall, binders, body) = &formula.kind {
        (binders, body)
    } else {
        (&[], formula)
    }
}

fn flatten_conjunction(formula: &Expr) -> Vec<&Expr> {
    if let K::And(items) = &formula.kind {
        items.iter().flat_map(flatten_conjunction).collect()
    } else {
        vec![formula]
    }
}
