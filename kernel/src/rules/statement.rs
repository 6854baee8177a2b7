//! The normal form of a theorem: a conjunction of premises implies a conjunction of conclusions, each of the
//! form `P`, `[]P` or `[][A]_v`. Other temporal conjuncts, such as fairness and liveness, are kept apart.

mod splitting;
mod stability;

pub(super) use self::splitting::top_conjuncts;
pub(crate) use self::splitting::{cases, clauses, conjuncts};
use self::splitting::{exact_conjuncts, inexact_conjuncts};
use crate::Result;
use crate::binding::{open_fresh, prime};
use crate::logic::{implies, member, not};
use crate::term::{Level, Op, Term};

/// A conjunct of the premises or of the conclusions.
#[derive(Clone, Debug)]
pub struct Part {
    /// The innermost definition around it, and its position there: `Inv.2`.
    pub(crate) name: String,
    /// Whether it is the operand of `[]`. If so and it is an action, it has the form `[A]_v`, so it allows
    /// stuttering.
    pub(crate) is_always: bool,
    /// A formula without temporal operators.
    pub(crate) formula: Term,
}

/// A theorem in normal form.
#[derive(Clone, Debug, Default)]
pub(crate) struct Statement {
    /// The name of the theorem.
    pub(crate) name: String,
    /// Whether it is about behaviors. Otherwise it holds in every state, or of every step.
    pub(crate) is_temporal: bool,
    /// The conjuncts of the premises that have the normal form, or follow from those that do not.
    pub(crate) premises: Vec<Part>,
    /// The same for the conclusions.
    pub(crate) conclusions: Vec<Part>,
    /// The other temporal premises. The `conclusions` follow without them, and `liveness` with them.
    pub(crate) fairness: Vec<Term>,
    /// The other temporal conclusions.
    pub(crate) liveness: Vec<Term>,
    /// The whole theorem.
    pub(crate) theorem: Option<Term>,
    /// A fresh constant for each of its outer bound variables.
    pub(crate) variables: Vec<Term>,
    /// Its premises as they are written.
    pub(crate) antecedents: Vec<Term>,
    /// Whether the whole theorem is known, without further premises.
    pub(crate) is_as_written: bool,
}

/// A formula as an implication.
struct Implication {
    premise: Term,
    conclusion: Term,
}

impl Statement {
    /// The normal form of a theorem. The two are equivalent, since a fresh constant stands for any value.
    pub(crate) fn new(name: &str, theorem: &Term) -> Result<Self> {
        let is_temporal = theorem.level == Level::Temporal;
        let mut this =
            Self { name: name.to_owned(), is_temporal, theorem: Some(theorem.clone()), ..Self::default() };

        let mut rest = theorem.clone();
        while let Some(Implication { premise, conclusion }) = this.take_premise(rest.unlabeled()) {
            this.premises.extend(conjuncts("premise", &premise));
            this.fairness.extend(inexact_conjuncts(&premise));
            this.antecedents.push(premise);
            rest = conclusion;
        }
        this.conclusions = conjuncts(name, &rest);
        this.liveness = inexact_conjuncts(&rest);

        // Such a part would be about the first step, which the rules have no place for.
        let is_bare_action = |part: &Part| !part.is_always && part.formula.level == Level::Action;
        if is_temporal && this.premises.iter().chain(&this.conclusions).any(is_bare_action) {
            return Err("an action is not under `[]`".to_owned());
        }
        Ok(this)
    }

    /// A formula without temporal operators as a statement that is not split into premises and conclusions.
    pub(crate) fn unconditional(name: &str, formula: Term) -> Self {
        let conclusion = Part { name: String::new(), is_always: false, formula };
        Self { name: name.to_owned(), conclusions: vec![conclusion], ..Self::default() }
    }

    /// Splits off the first premise of a formula, which may be the bound of an outer variable.
    fn take_premise(&mut self, formula: &Term) -> Option<Implication> {
        match (&formula.op, &formula.args[..]) {
            (Op::Or, [unless, conclusion]) if unless.op == Op::Not => {
                let premise = not(unless);
                let inner = premise.unlabeled();
                if inner.op != Op::Exists || inner.level != Level::Temporal {
                    return Some(Implication { premise, conclusion: conclusion.clone() });
                }
                // `(\E x \in S : F) => G` is `\A x \in S : F => G`.
                let Implication { premise, conclusion: body } = self.fix_variable(inner);
                Some(Implication { premise, conclusion: implies(&body, conclusion.clone()) })
            }
            (Op::Forall, _) if self.is_temporal => Some(self.fix_variable(formula)),
            _ => None,
        }
    }

    /// Makes the variable of a quantifier an outer one. The premise is its bound, and the conclusion the body.
    fn fix_variable(&mut self, quantifier: &Term) -> Implication {
        let (variable, body) = open_fresh(&quantifier.args[1]);
        self.variables.push(variable.clone());
        Implication { premise: member(&variable, &quantifier.args[0]), conclusion: body }
    }

    /// Replaces each conclusion about [stability] by the premises of its rule, which induction can prove.
    pub(crate) fn require_stability(&mut self) {
        for conclusion in std::mem::take(&mut self.liveness) {
            match exact_conjuncts(&self.name, &stability::strengthen(&conclusion)) {
                Some(parts) => self.conclusions.extend(parts),
                None => self.liveness.push(conclusion),
            }
        }
    }

    /// Drops the bounds of the outer variables, if no other premise mentions them. The conclusions must then be
    /// proved without these bounds, and can be used for any values.
    pub(crate) fn drop_unused_bounds(&mut self) {
        let is_bound =
            |part: &Part| part.formula.op == Op::In && self.variables.contains(&part.formula.args[0]);
        let others: Vec<Part> = self.premises.iter().filter(|part| !is_bound(part)).cloned().collect();
        if !others.iter().flat_map(|part| part.formula.subterms()).any(|term| self.variables.contains(&term))
        {
            self.premises = others;
        }
    }

    /// The highest TLA+ level of its premises and conclusions.
    pub(crate) fn level(&self) -> Level {
        let parts = self.premises.iter().chain(&self.conclusions);
        parts.map(|part| part.formula.level).max().unwrap_or(Level::Constant)
    }

    /// Primes a statement about one state.
    pub(crate) fn primed(&self) -> Self {
        let all = |parts: &[Part]| parts.iter().map(Part::primed).collect();
        Self {
            name: format!("{}'", self.name),
            premises: all(&self.premises),
            conclusions: all(&self.conclusions),
            ..self.clone()
        }
    }
}

impl Part {
    /// The innermost definition around it, and its position there.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Its formula, and whether that is the operand of `[]`.
    pub fn formula(&self) -> (&Term, bool) {
        (&self.formula, self.is_always)
    }

    /// The same part about the next state.
    pub(crate) fn primed(&self) -> Self {
        Self { name: format!("{}'", self.name), is_always: self.is_always, formula: prime(&self.formula) }
    }

    /// Whether it has the form `[]P`.
    pub(crate) fn is_invariant(&self) -> bool {
        self.is_always && self.formula.level <= Level::State
    }

    /// Whether it has the form `[][A]_v`.
    pub(crate) fn is_step(&self) -> bool {
        self.is_always && self.formula.level == Level::Action
    }
}
