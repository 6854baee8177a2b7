//! The normal form of a theorem: a conjunction of premises implies a conjunction of conclusions, each of the
//! form `P`, `[]P` or `[][A]_v`.

use crate::Result;
use crate::binding::{bind, open, open_fresh, prime};
use crate::logic::{binary, member, or};
use crate::smt::instances;
use crate::term::{Level, Op, Term};

/// A goal is not split if that would give more cases than this.
const MAX_CASES: usize = 8;

/// A conjunct of the premises or of the conclusions.
#[derive(Clone, Debug)]
pub(crate) struct Part {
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
    pub(crate) name: String,
    pub(crate) is_temporal: bool,
    pub(crate) premises: Vec<Part>,
    pub(crate) conclusions: Vec<Part>,
    /// Whether fairness or liveness was dropped from the premises, so that this is stronger than the theorem.
    pub(crate) is_strengthened: bool,
}

impl Statement {
    pub(crate) fn new(name: &str, theorem: &Term) -> Result<Self> {
        let is_temporal = theorem.level == Level::Temporal;
        let mut premises = Splitter::default();
        let mut rest = theorem.clone();
        loop {
            let inner = rest.unlabeled().clone();
            match (&inner.op, &inner.args[..]) {
                (Op::Or, [premise, conclusion]) if premise.op == Op::Not => {
                    premises.split("premise", &premise.args[0])?;
                    rest = conclusion.clone();
                }
                (Op::Forall, [domain, body]) if is_temporal => {
                    let (variable, body) = open_fresh(body);
                    premises.split("premise", &member(&variable, domain))?;
                    rest = body;
                }
                _ => break,
            }
        }
        let mut conclusions = Splitter::default();
        conclusions.split(name, &rest)?;
        if conclusions.has_liveness {
            return Err("the kernel has no rule for liveness or fairness".to_owned());
        }
        let mut all = premises.parts.iter().chain(&conclusions.parts);
        if is_temporal && all.any(|part| !part.is_always && part.formula.level == Level::Action) {
            return Err("an action is not under `[]`".to_owned());
        }
        let (name, is_strengthened) = (name.to_owned(), premises.has_liveness);
        Ok(Self {
            name,
            is_temporal,
            premises: premises.parts,
            conclusions: conclusions.parts,
            is_strengthened,
        })
    }

    /// The highest TLA+ level of its premises and conclusions.
    pub(crate) fn level(&self) -> Level {
        self.premises
            .iter()
            .chain(&self.conclusions)
            .map(|part| part.formula.level)
            .max()
            .unwrap_or(Level::Constant)
    }

    /// Primes a statement about one state.
    pub(crate) fn primed(&self) -> Self {
        let all = |parts: &[Part]| parts.iter().map(Part::primed).collect();
        let (premises, conclusions) = (all(&self.premises), all(&self.conclusions));
        Self { name: format!("{}'", self.name), premises, conclusions, ..self.clone() }
    }
}

impl Part {
    pub(crate) fn primed(&self) -> Self {
        Self { name: format!("{}'", self.name), is_always: self.is_always, formula: prime(&self.formula) }
    }

    pub(crate) fn is_invariant(&self) -> bool {
        self.is_always && self.formula.level <= Level::State
    }

    pub(crate) fn is_step(&self) -> bool {
        self.is_always && self.formula.level == Level::Action
    }
}

/// Splits a formula into conjuncts, dropping fairness and liveness.
pub(crate) fn conjuncts(name: &str, formula: &Term) -> Result<Vec<Part>> {
    let mut splitter = Splitter::default();
    splitter.split(name, formula)?;
    Ok(splitter.parts)
}

/// Splits a goal into formulas whose conjunction is equivalent to it: its conjuncts, with `\A x \in S \cup T`
/// split into one case for `S` and one for `T`.
pub(crate) fn cases(goal: &Term) -> Vec<Term> {
    let mut splitter = Splitter { splits_bounds: true, ..Splitter::default() };
    let is_split =
        splitter.split("", goal).is_ok() && !splitter.has_liveness && splitter.parts.len() <= MAX_CASES;
    if is_split { splitter.parts.into_iter().map(|part| part.formula).collect() } else { vec![goal.clone()] }
}

/// Collects the conjuncts of formulas.
#[derive(Default)]
struct Splitter {
    /// Whether a quantifier over a constructed set, such as a union, is split too.
    splits_bounds: bool,
    parts: Vec<Part>,
    has_liveness: bool,
}

impl Splitter {
    /// Adds the conjuncts of a formula: `[]`, `\A` and `=>` distribute over conjunction.
    fn split(&mut self, name: &str, formula: &Term) -> Result<()> {
        let first = self.parts.len();
        match (&formula.op, &formula.args[..]) {
            (Op::Label(label), [inner]) => self.split(label, inner)?,
            (Op::And, items) => {
                for (position, item) in items.iter().enumerate() {
                    self.split(&format!("{name}.{}", position + 1), item)?;
                }
            }
            (Op::Liveness, _) => self.has_liveness = true,
            (Op::Always, [inner]) => {
                self.split(name, inner)?;
                self.parts[first..].iter_mut().for_each(|part| part.is_always = true);
            }
            (Op::Forall, [domain, body]) => {
                if self.splits_bounds
                    && let Some(instances) = instances(domain, &|x| open(body, x))
                {
                    return self.split(name, &instances);
                }
                let (variable, body) = open_fresh(body);
                self.split(name, &body)?;
                self.wrap(first, domain, |part| binary(Op::Forall, domain, &bind(&variable, part)))?;
            }
            (Op::Or, [unless, inner]) if unless.op == Op::Not || inner.level == Level::Temporal => {
                self.split(name, inner)?;
                self.wrap(first, unless, |part| or([unless.clone(), part.clone()]))?;
            }
            _ if formula.level == Level::Temporal => {
                return Err("the kernel has no rule for this temporal formula".to_owned());
            }
            _ => self.parts.push(Part { name: name.to_owned(), is_always: false, formula: formula.clone() }),
        }
        Ok(())
    }

    /// Wraps the parts from index `first` on in a quantifier or an implication, whose domain or premise is
    /// `condition`. That commutes with `[]` only if `condition` is constant.
    fn wrap(&mut self, first: usize, condition: &Term, wrap: impl Fn(&Term) -> Term) -> Result<()> {
        let is_under_always = self.parts[first..].iter().any(|part| part.is_always);
        if condition.level == Level::Temporal || (is_under_always && condition.level > Level::Constant) {
            return Err("a temporal formula depends on a condition that is not constant".to_owned());
        }
        self.parts[first..].iter_mut().for_each(|part| part.formula = wrap(&part.formula));
        Ok(())
    }
}
