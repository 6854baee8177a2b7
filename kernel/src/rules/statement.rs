//! The normal form of a theorem: a conjunction of premises implies a conjunction of conclusions, each of the
//! form `P`, `[]P` or `[][A]_v`. Other temporal conjuncts, such as fairness and liveness, are kept apart.

use crate::Result;
use crate::binding::{bind, open, open_fresh, prime};
use crate::logic::{and, binary, implies, member, not, or, unary};
use crate::smt::instances;
use crate::term::{Level, Op, Term};

/// A goal is not split if that would give more cases than this.
const MAX_CASES: usize = 8;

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
    pub(crate) name: String,
    pub(crate) is_temporal: bool,
    pub(crate) premises: Vec<Part>,
    pub(crate) conclusions: Vec<Part>,
    /// The other temporal premises. The `conclusions` follow without them, and `liveness` with them.
    pub(crate) fairness: Vec<Term>,
    pub(crate) liveness: Vec<Term>,
    /// The whole theorem, its outer bound variables, and its premises as they are written.
    pub(crate) theorem: Option<Term>,
    pub(crate) variables: Vec<Term>,
    pub(crate) antecedents: Vec<Term>,
    /// Whether the whole theorem is known, without further premises.
    pub(crate) is_as_written: bool,
}

impl Statement {
    pub(crate) fn new(name: &str, theorem: &Term) -> Result<Self> {
        let (is_temporal, mut rest) = (theorem.level == Level::Temporal, theorem.clone());
        let mut this =
            Self { name: name.to_owned(), is_temporal, theorem: Some(rest.clone()), ..Self::default() };
        loop {
            let inner = rest.unlabeled().clone();
            let premise;
            (premise, rest) = match (&inner.op, &inner.args[..]) {
                (Op::Or, [unless, conclusion]) if unless.op == Op::Not => match not(unless).unlabeled() {
                    // `(\E x \in S : F) => G` is `\A x \in S : F => G`.
                    some if some.op == Op::Exists && some.level == Level::Temporal => {
                        this.fix_variable(some, |body| implies(&body, conclusion.clone()))
                    }
                    _ => (not(unless), conclusion.clone()),
                },
                (Op::Forall, _) if is_temporal => this.fix_variable(&inner, |body| body),
                _ => break,
            };
            this.premises.extend(conjuncts("premise", &premise));
            this.fairness.extend(inexact_conjuncts(&premise));
            this.antecedents.push(premise);
        }
        (this.conclusions, this.liveness) = (conjuncts(name, &rest), inexact_conjuncts(&rest));
        let mut all = this.premises.iter().chain(&this.conclusions);
        if is_temporal && all.any(|part| !part.is_always && part.formula.level == Level::Action) {
            return Err("an action is not under `[]`".to_owned());
        }
        Ok(this)
    }

    /// Makes the variable of a quantifier an outer one. Returns its bound, and what remains to be shown.
    fn fix_variable(&mut self, quantifier: &Term, rest: impl Fn(Term) -> Term) -> (Term, Term) {
        let (variable, body) = open_fresh(&quantifier.args[1]);
        self.variables.push(variable.clone());
        (member(&variable, &quantifier.args[0]), rest(body))
    }

    /// Strengthens each conclusion `[](P => []Q)` to `[](P => Q)` and `[][P => P']`, which induction can prove.
    pub(crate) fn require_stability(&mut self) {
        let (name, conclusions) = (&self.name, &mut self.conclusions);
        self.liveness.retain(|conclusion| {
            let mut splitter = Splitter::default();
            let is_safety = splitter.split(name, &with_stability(conclusion, false));
            conclusions.extend(splitter.parts.into_iter().filter(|_| is_safety));
            !is_safety
        });
    }

    /// Drops the bounds of the outer variables, if no other premise mentions them. The conclusions must then be
    /// proved without these bounds, and can be used for any values.
    pub(crate) fn drop_unused_bounds(&mut self) {
        let is_bound =
            |part: &Part| part.formula.op == Op::In && self.variables.contains(&part.formula.args[0]);
        let others: Vec<Part> = self.premises.iter().filter(|it| !is_bound(it)).cloned().collect();
        if !others.iter().flat_map(|it| it.formula.subterms()).any(|it| self.variables.contains(&it)) {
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
        let (premises, conclusions) = (all(&self.premises), all(&self.conclusions));
        Self { name: format!("{}'", self.name), premises, conclusions, ..self.clone() }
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

/// The parts that a formula implies. They are equivalent to it unless it has [`inexact_conjuncts`].
pub(crate) fn conjuncts(name: &str, formula: &Term) -> Vec<Part> {
    let mut splitter = Splitter::default();
    splitter.split(name, formula);
    splitter.parts
}

/// The same, also split after a negated premise such as `p # q`.
pub(crate) fn clauses(name: &str, formula: &Term) -> Vec<Part> {
    let mut splitter = Splitter { splits_after_atoms: true, ..Splitter::default() };
    splitter.split(name, formula);
    splitter.parts
}

pub(super) fn top_conjuncts(formula: &Term) -> Vec<Term> {
    let inner = formula.unlabeled();
    if inner.op == Op::And {
        inner.args.iter().flat_map(top_conjuncts).collect()
    } else {
        vec![inner.clone()]
    }
}

/// A formula that implies this one. Only positive positions are rewritten.
fn with_stability(formula: &Term, is_always: bool) -> Term {
    let formula = formula.unlabeled();
    match (&formula.op, &formula.args[..]) {
        _ if formula.level < Level::Temporal => formula.clone(),
        (Op::And, items) => and(items.iter().map(|item| with_stability(item, is_always))),
        (Op::Always, [inner]) => unary(Op::Always, &with_stability(inner, true)),
        (Op::Forall, [domain, body]) => {
            let (variable, body) = open_fresh(body);
            binary(Op::Forall, domain, &bind(&variable, &with_stability(&body, is_always)))
        }
        (Op::Or, [unless, inner]) if is_always && unless.level == Level::State => {
            let lasting = top_conjuncts(inner).into_iter().map(|it| match &it.args[..] {
                [predicate] if it.op == Op::Always && predicate.level <= Level::State => predicate.clone(),
                _ => it,
            });
            let (lasting, premise) = (and(lasting), not(unless));
            if lasting.level > Level::State {
                return formula.clone();
            }
            and([implies(&premise, lasting), implies(&premise, prime(&premise))])
        }
        _ => formula.clone(),
    }
}

/// The conjuncts of a formula that say more than their parts.
fn inexact_conjuncts(formula: &Term) -> Vec<Term> {
    top_conjuncts(formula).into_iter().filter(|it| !Splitter::default().split("", it)).collect()
}

/// Splits a goal into formulas whose conjunction is equivalent to it: its conjuncts, with `\A x \in S \cup T`
/// split into one case for `S` and one for `T`.
pub(crate) fn cases(goal: &Term) -> Vec<Term> {
    let mut splitter = Splitter { splits_bounds: true, ..Splitter::default() };
    let is_split = splitter.split("", goal) && splitter.parts.len() <= MAX_CASES;
    if is_split { splitter.parts.into_iter().map(|part| part.formula).collect() } else { vec![goal.clone()] }
}

/// Collects the conjuncts of formulas.
#[derive(Default)]
struct Splitter {
    /// Whether a quantifier over a constructed set, such as a union, is split too.
    splits_bounds: bool,
    splits_after_atoms: bool,
    parts: Vec<Part>,
}

impl Splitter {
    /// Adds the conjuncts of a formula: `[]`, `\A` and `=>` distribute over conjunction. Returns whether none
    /// was dropped.
    fn split(&mut self, name: &str, formula: &Term) -> bool {
        let first = self.parts.len();
        match (&formula.op, &formula.args[..]) {
            (Op::Label(label), [inner]) => self.split(label, inner),
            (Op::And, items) => {
                (1..).zip(items).filter(|(at, item)| !self.split(&format!("{name}.{at}"), item)).count() == 0
            }
            (Op::Always, [inner]) => {
                let is_exact = self.split(name, inner);
                self.parts[first..].iter_mut().for_each(|part| part.is_always = true);
                is_exact
            }
            (Op::Forall, [domain, body]) => {
                if self.splits_bounds
                    && let Some(instances) = instances(domain, &|x| open(body, x))
                {
                    return self.split(name, &instances);
                }
                let (variable, body) = open_fresh(body);
                let is_exact = self.split(name, &body);
                self.wrap(first, domain, |part| binary(Op::Forall, domain, &bind(&variable, part)))
                    && is_exact
            }
            (Op::Or, [unless, inner])
                if unless.op == Op::Not
                    || inner.level == Level::Temporal
                    || (self.splits_after_atoms && matches!(unless.op, Op::Equal | Op::In)) =>
            {
                let is_exact = self.split(name, inner);
                self.wrap(first, unless, |part| or([unless.clone(), part.clone()])) && is_exact
            }
            _ if formula.level == Level::Temporal => false,
            _ => {
                self.parts.push(Part { name: name.to_owned(), is_always: false, formula: formula.clone() });
                true
            }
        }
    }

    /// Wraps the parts from index `first` on in a quantifier or an implication, whose domain or premise is
    /// `condition`. That commutes with `[]` only if `condition` is constant; otherwise the parts are dropped.
    fn wrap(&mut self, first: usize, condition: &Term, wrap: impl Fn(&Term) -> Term) -> bool {
        let is_under_always = self.parts[first..].iter().any(|part| part.is_always);
        let commutes = condition.level <= if is_under_always { Level::Constant } else { Level::Action };
        self.parts.truncate(if commutes { usize::MAX } else { first });
        self.parts[first..].iter_mut().for_each(|part| part.formula = wrap(&part.formula));
        commutes
    }
}
