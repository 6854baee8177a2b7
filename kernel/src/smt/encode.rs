//! Encodes terms as first-order formulas.
//!
//! Membership in a constructed set and quantifiers over one are rewritten by [`super::definitions`]. A
//! constructor that remains becomes an uninterpreted symbol, with its definition as an axiom.

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};

use super::definitions::{axiom, instances, membership, open_all, strings};
use super::tree::{Smt, TRIGGER};
use crate::Result;
use crate::binding::open;
use crate::logic::{binder, implies, member, not, unary};
use crate::term::{Op, SetOp, Symbol, Term};

/// The limit on the size of one encoded formula.
const MAX_NODES: usize = 400_000;
/// The size from which a value may be shared.
const SHARED_SIZE: u32 = 10;

/// An encoded formula, with the terms that it replaces with symbols and that therefore need defining axioms.
#[derive(Debug)]
pub(crate) struct Encoded {
    pub(crate) formula: Smt,
    pub(super) named: IndexSet<Term>,
}

/// The settings of an [`crate::certificate::Attempt`] that choose among equivalent encodings.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(crate) struct Encoding {
    /// Whether an [`Op::Call`] is expanded, rather than encoded as a predicate symbol.
    pub(crate) unfolds: bool,
    pub(crate) has_laws: bool,
    pub(crate) has_finiteness: bool,
    /// Whether a large value is written once, and is a constant elsewhere.
    pub(crate) shares: bool,
    pub(crate) names_quantifiers: bool,
    pub(crate) keeps_sets: bool,
}

/// Encodes formulas, and caches the results.
#[derive(Default)]
pub(crate) struct Encoder {
    encoding: Encoding,
    formulas: IndexMap<(Term, bool), Result<Rc<Encoded>>>,
    axioms: IndexMap<Term, Term>,
    /// The symbol of each unexpanded predicate. Predicates whose bodies have the same encoding share one.
    predicates: IndexMap<Term, Term>,
    by_body: IndexMap<(Op, usize, Smt), Term>,
}

/// The state while one formula is encoded.
struct Walk<'a> {
    encoder: &'a mut Encoder,
    /// The number of quantifiers around the current term.
    depth: u32,
    /// Whether each inequality gets the extensionality axiom, as suits a negated goal.
    is_goal: bool,
    /// Whether the formula has triggers, which nothing may separate from their quantifiers.
    is_axiom: bool,
    named: IndexSet<Term>,
    n_nodes: usize,
}

impl Encoder {
    pub(crate) fn new(encoding: Encoding) -> Self {
        Self { encoding, ..Self::default() }
    }

    fn walk(&mut self) -> Walk<'_> {
        Walk { encoder: self, depth: 0, is_goal: false, is_axiom: false, named: IndexSet::new(), n_nodes: 0 }
    }

    /// Encodes a hypothesis, or the negation of a goal.
    pub(crate) fn encode(&mut self, term: &Term, is_goal: bool) -> Result<Rc<Encoded>> {
        if let Some(known) = self.formulas.get(&(term.clone(), is_goal)) {
            return known.clone();
        }
        let mut walk = Walk { is_goal, ..self.walk() };
        let encoded =
            walk.formula(term, !is_goal).map(|formula| Rc::new(Encoded { formula, named: walk.named }));
        self.formulas.insert((term.clone(), is_goal), encoded.clone());
        encoded
    }

    /// The defining axiom of a term in [`Encoded::named`].
    pub(super) fn axiom(&mut self, named: &Term) -> Term {
        self.axioms.entry(named.clone()).or_insert_with(|| axiom(named, self.encoding)).clone()
    }

    /// The predicate symbol for an [`Op::Call`], which is given without arguments.
    fn predicate(&mut self, call: &Term) -> Result<Term> {
        if !self.predicates.contains_key(call) {
            if call.subterms().iter().any(|it| matches!(it.op, Op::Symbol(Symbol::Level(_), _))) {
                return Err("a definition mentions a quantified variable".to_owned());
            }
            let (params, body) = open_all(&call.args[0], |_, position| variable(position));
            let depth = params.iter().fold(0, |depth, _| depth + 1);
            let mut walk = Walk { depth, is_axiom: true, ..self.walk() };
            let key = (call.op.clone(), params.len(), walk.formula(&body, true)?);
            let symbol = self.by_body.entry(key).or_insert_with(|| call.clone()).clone();
            self.predicates.insert(call.clone(), symbol);
        }
        Ok(self.predicates[call].clone())
    }
}

impl Walk<'_> {
    /// A formula equivalent to the term if `is_positive`, and to its negation otherwise.
    fn formula(&mut self, term: &Term, is_positive: bool) -> Result<Smt> {
        let (formula, mut parts) = (self.expanded(term, is_positive)?, Vec::new());
        let Encoding { names_quantifiers, keeps_sets, .. } = self.encoder.encoding;
        let equivalent = match term.op {
            _ if self.is_axiom => None,
            Op::Forall | Op::Exists if names_quantifiers => {
                self.shape(term, &mut parts).ok().map(|it| Smt::Symbol(it, parts.into()))
            }
            Op::In if keeps_sets && matches!(term.args[1].op, Op::Set(_)) => {
                self.values(&term.args).ok().map(|it| Smt::builtin("mem", it))
            }
            _ => None,
        };
        Ok(equivalent.into_iter().fold(formula, |all, it| Smt::junction(true, [it.signed(is_positive), all])))
    }

    fn expanded(&mut self, term: &Term, is_positive: bool) -> Result<Smt> {
        self.count()?;
        let args = &term.args;
        let atom = match &term.op {
            Op::And | Op::Or => {
                let items =
                    args.iter().map(|arg| self.formula(arg, is_positive)).collect::<Result<Vec<_>>>()?;
                return Ok(Smt::junction((term.op == Op::And) == is_positive, items));
            }
            Op::Not => return self.formula(&args[0], !is_positive),
            Op::Label(_) => return self.formula(&args[0], is_positive),
            Op::Trigger => {
                self.is_axiom = true;
                let mut parts = vec![self.formula(&args[0], is_positive)?];
                for trigger in &args[1..] {
                    parts.push(match trigger.op {
                        Op::Subset => Smt::builtin("isset", [self.value(&trigger.args[0])?]),
                        _ if trigger.is_formula() => self.formula(trigger, true)?,
                        _ => self.value(trigger)?,
                    });
                }
                return Ok(Smt::builtin(TRIGGER, parts));
            }
            Op::Forall => return self.forall(&args[0], &|x| open(&args[1], x), is_positive),
            Op::Exists => return self.forall(&args[0], &|x| not(&open(&args[1], x)), !is_positive),
            Op::Subset => return self.subset(&args[0], &args[1], is_positive),
            Op::Equal if !is_positive => return self.unequal(&args[0], &args[1]),
            Op::Equal => Smt::builtin("=", self.values(args)?),
            Op::In if self.is_shared_conditional(&args[1]) => Smt::builtin("mem", self.values(args)?),
            Op::In => match (membership(&args[0], &args[1], is_positive), &args[1].op) {
                (Some(definition), _) => return self.formula(&definition, is_positive),
                (None, Op::Set(SetOp::Nat)) => {
                    let x = self.value(&args[0])?;
                    let sign = Smt::builtin("<=", [Smt::Number(0), Smt::builtin("toint", [x.clone()])]);
                    let parts = [Smt::builtin("isint", [x]), sign].map(|it| it.signed(is_positive));
                    return Ok(Smt::junction(is_positive, parts));
                }
                (None, Op::Set(SetOp::Int)) => Smt::builtin("isint", [self.value(&args[0])?]),
                (None, Op::Set(SetOp::Strings)) => Smt::builtin("isstr", [self.value(&args[0])?]),
                (None, _) => Smt::builtin("mem", self.values(args)?),
            },
            Op::Less | Op::LessEqual => {
                // On values other than integers, the order is an uninterpreted relation.
                let mut guards = Vec::new();
                let numbers = [self.number(&args[0], &mut guards)?, self.number(&args[1], &mut guards)?];
                let order = Smt::builtin(if term.op == Op::Less { "<" } else { "<=" }, numbers);
                Smt::builtin("ite", [Smt::junction(true, guards), order, self.symbol(term)?])
            }
            Op::IsFunction => Smt::builtin("isfun", self.values(args)?),
            Op::IsFinite => self.symbol(term)?,
            Op::Call(_) if self.encoder.encoding.unfolds => {
                return self.formula(&open_all(&args[0], |_, at| args[at + 1].clone()).1, is_positive);
            }
            Op::Call(_) => {
                let predicate = self.encoder.predicate(&Term::new(term.op.clone(), vec![args[0].clone()]))?;
                self.named.insert(predicate.clone());
                Smt::Symbol(predicate, self.values(&args[1..])?.into())
            }
            _ => return Err("a temporal formula is nested in a way that no rule covers".to_owned()),
        };
        Ok(atom.signed(is_positive))
    }

    /// `\A x \in set : body(x)`, or its negation.
    fn forall(&mut self, set: &Term, body: &dyn Fn(&Term) -> Term, is_positive: bool) -> Result<Smt> {
        if let Some(instances) = instances(set, body).filter(|_| !self.is_shared_conditional(set)) {
            return self.formula(&instances, is_positive);
        }
        let (level, x) = (self.depth, variable(self.depth));
        self.depth += 1;
        let (guard, body) =
            (self.formula(&member(&x, set), !is_positive)?, self.formula(&body(&x), is_positive)?);
        self.depth -= 1;
        Ok(if is_positive {
            Smt::forall(level, &guard, &body)
        } else {
            Smt::quantified(Smt::Exists, &[level], Smt::junction(true, [guard, body]))
        })
    }

    /// `part \subseteq whole`, or its negation. The predicate `isset` is always true; it only provides a term
    /// for the triggers of quantifiers over sets.
    fn subset(&mut self, part: &Term, whole: &Term, is_positive: bool) -> Result<Smt> {
        let mut conjuncts = Vec::new();
        if !matches!(part.op, Op::Set(_)) {
            conjuncts.push(Smt::builtin("isset", [self.value(part)?]));
            self.named.insert(Term::leaf(Op::Set(SetOp::Empty)));
        }
        if part != whole || !is_positive {
            conjuncts.push(self.forall(part, &|x| member(x, whole), is_positive)?);
        }
        if self.encoder.encoding.has_finiteness
            && is_positive
            && part != whole
            && !matches!(whole.op, Op::Set(SetOp::Nat | SetOp::Int))
            && !(self.encoder.encoding.shares && whole.subterms().iter().any(|it| it.op == Op::Anything))
        {
            // This follows from the inclusion.
            let [whole, part] = [whole, part].map(|set| unary(Op::IsFinite, set));
            conjuncts.push(self.formula(&implies(&whole, part), true)?);
        }
        Ok(Smt::junction(true, conjuncts))
    }

    /// `left # right`. The forms differ only in how eagerly the solver applies extensionality.
    fn unequal(&mut self, left: &Term, right: &Term) -> Result<Smt> {
        let count = |test: fn(&Op) -> bool| [left, right].iter().filter(|side| test(&side.op)).count();
        let n_sets = count(|op| matches!(op, Op::Set(_)));
        let mut conjuncts = Vec::new();
        if n_sets < 2 {
            let sides = [self.value(left)?, self.value(right)?];
            let is_scalar =
                count(|op| matches!(op, Op::Bool(_) | Op::Int(_) | Op::Str(_) | Op::Arithmetic(_))) > 0;
            conjuncts.push(if is_scalar || n_sets > 0 {
                Smt::builtin("=", sides).signed(false)
            } else if self.is_goal || count(|op| matches!(op, Op::Function | Op::Except)) > 0 {
                Smt::builtin("differ", sides)
            } else {
                Smt::builtin("unequal", sides)
            });
        }
        if n_sets > 0 {
            let includes = |a: &Term, b: &Term| binder(Op::Forall, a, |x| member(x, b));
            let excess =
                [self.formula(&includes(left, right), false)?, self.formula(&includes(right, left), false)?];
            conjuncts.push(Smt::junction(false, excess));
        }
        Ok(Smt::junction(true, conjuncts))
    }

    /// An integer term that equals the value whenever all the `guards` that this adds are true.
    fn number(&mut self, term: &Term, guards: &mut Vec<Smt>) -> Result<Smt> {
        self.count()?;
        match term.op {
            Op::Int(value) => Ok(Smt::Number(value)),
            Op::Arithmetic(name @ ("+" | "-" | "*" | "div" | "mod")) if !self.is_left_to_axioms(term) => {
                let operands = [self.number(&term.args[0], guards)?, self.number(&term.args[1], guards)?];
                // TLA+ defines `\div` and `%` for positive divisors, where they agree with SMT-LIB.
                if name.len() > 1 {
                    guards.push(Smt::builtin("<", [Smt::Number(0), operands[1].clone()]));
                }
                Ok(Smt::builtin(name, operands))
            }
            _ => {
                let value = self.value(term)?;
                guards.push(Smt::builtin("isint", [value.clone()]));
                Ok(Smt::builtin("toint", [value]))
            }
        }
    }

    /// Whether a term is a remainder that would make arithmetic nonlinear, and that has axioms instead.
    fn is_left_to_axioms(&self, term: &Term) -> bool {
        self.encoder.encoding.has_laws && term.op == Op::Arithmetic("mod") && !term.args[1].is_literal()
    }

    /// Whether a set is left to its axiom, since each expansion would repeat a large condition.
    fn is_shared_conditional(&self, set: &Term) -> bool {
        self.encoder.encoding.shares && set.op == Op::If && set.args[0].size >= Some(2 * SHARED_SIZE)
    }

    fn values(&mut self, terms: &[Term]) -> Result<Vec<Smt>> {
        terms.iter().map(|term| self.value(term)).collect()
    }

    fn value(&mut self, term: &Term) -> Result<Smt> {
        let is_large = term.size >= Some(SHARED_SIZE) && !matches!(term.op, Op::Opaque | Op::Shared);
        if !(is_large && self.encoder.encoding.shares) {
            return self.spelled_out(term);
        }
        let constant = Term::new(Op::Shared, vec![term.clone()]);
        self.named.insert(constant.clone());
        Ok(Smt::Symbol(constant, [].into()))
    }

    fn spelled_out(&mut self, term: &Term) -> Result<Smt> {
        self.count()?;
        let name = match &term.op {
            Op::Symbol(Symbol::Level(level), _) => return Ok(Smt::Var(*level)),
            Op::Opaque => return self.value(&term.args[0]),
            Op::Shared => return self.spelled_out(&term.args[0]),
            Op::Bool(true) => "tt",
            Op::Bool(false) => "ff",
            Op::Apply => "app",
            Op::Domain => "dom",
            Op::Except => "except",
            Op::Int(_) | Op::Str(_) | Op::Variable(..) | Op::Symbol(..) | Op::Len | Op::Cardinality => {
                return self.symbol(term);
            }
            Op::If | Op::Choose | Op::Function | Op::Set(SetOp::Filter | SetOp::Image) => {
                // Terms that differ only in their closed subterms share a function symbol, which takes those
                // as arguments. Equal subterms then give equal values by congruence.
                let mut parts = Vec::new();
                let shape = self.shape(term, &mut parts)?;
                self.named.insert(term.clone());
                return Ok(Smt::Symbol(shape, parts.into()));
            }
            Op::Record(_) | Op::Arithmetic(_) | Op::Set(SetOp::Range) => {
                // One axiom serves all operands. Literal factors and divisors stay, to keep arithmetic
                // linear.
                let stays = |arg: &Term| matches!((&term.op, &arg.op), (Op::Arithmetic(_), Op::Int(_)));
                let general = term
                    .args
                    .iter()
                    .enumerate()
                    .map(|(at, arg)| if stays(arg) { arg.clone() } else { variable(at) });
                self.named.insert(Term::new(term.op.clone(), general.collect()));
                return self.symbol(term);
            }
            Op::Set(_) if self.encoder.encoding.shares && strings(term).is_some() => {
                self.named.insert(term.clone());
                return Ok(Smt::Symbol(term.clone(), [].into()));
            }
            Op::Set(_) => {
                self.named.insert(term.clone());
                return self.symbol(term);
            }
            _ => return Err("a formula is used as a value in a way that no rule covers".to_owned()),
        };
        Ok(Smt::builtin(name, self.values(&term.args)?))
    }

    /// The term's operator as an uninterpreted symbol, applied to the operands.
    fn symbol(&mut self, term: &Term) -> Result<Smt> {
        Ok(Smt::Symbol(Term::leaf(term.op.clone()), self.values(&term.args)?.into()))
    }

    /// Abstracts a term: replaces each maximal closed value inside it with a placeholder, and appends its
    /// encoding to `parts`.
    fn shape(&mut self, term: &Term, parts: &mut Vec<Smt>) -> Result<Term> {
        self.count()?;
        let mut args = Vec::new();
        for arg in term.args.iter().map(Term::unlabeled) {
            args.push(if arg.n_loose == 0 && arg.is_value() {
                parts.push(self.value(arg)?);
                Term::leaf(Op::Opaque)
            } else {
                self.shape(arg, parts)?
            });
        }
        Ok(Term::new(
            if matches!(term.op, Op::Bind(_)) { Op::Bind("".into()) } else { term.op.clone() },
            args,
        ))
    }

    fn count(&mut self) -> Result<()> {
        self.n_nodes += 1;
        if self.n_nodes > MAX_NODES { Err("the formula is too large to encode".to_owned()) } else { Ok(()) }
    }
}

/// The variable of the SMT quantifier at this depth.
fn variable(depth: impl TryInto<u32>) -> Term {
    Term::leaf(Op::Symbol(Symbol::Level(depth.try_into().unwrap_or(u32::MAX)), "x".into()))
}
