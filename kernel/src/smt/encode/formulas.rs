//! Encodes formulas. Each function returns a formula that is equivalent to its term if `is_positive`, and to
//! the negation of its term otherwise. The only exception is a [folded](Walk::folded) formula, which may be weaker.

use super::{SHARED_SIZE, Walk, variable};
use crate::Result;
use crate::binding::open;
use crate::logic::{and, binder, implies, member, not, unary};
use crate::smt::definitions::{called_body, instances, is_threshold, membership};
use crate::smt::folding::{Relation, by_parts};
use crate::smt::laws;
use crate::smt::offsets::shifted;
use crate::smt::quantifiers::{forall, quantified};
use crate::smt::tree::{Smt, TRIGGER};
use crate::term::{Level, Op, SetOp, Term};

impl Walk<'_> {
    /// Encodes a formula. If the encoding asks for it, an equivalent atom stands beside its expansion.
    pub(super) fn formula(&mut self, term: &Term, is_positive: bool) -> Result<Smt> {
        if term.op == Op::Exists
            && matches!(term.level, Level::State | Level::Action)
            && self.encoder.encoding.folds
            && !self.is_axiom
        {
            return self.folded(term, is_positive);
        }
        let expansion = self.expanded(term, is_positive)?;
        Ok(match self.equivalent_atom(term) {
            Some(atom) => Smt::and([atom.signed(is_positive), expansion]),
            None => expansion,
        })
    }

    /// An existential formula, or its negation, with the atom that names it. A goal whose formula a hypothesis states then
    /// needs no witness, and a hypothesis without witnesses makes no new terms.
    ///
    /// - Premises: the formula, or its negation.
    /// - Side conditions:
    ///   1. The atom of a stronger formula is only denied, and only where the formula is.
    ///   2. The formula has no temporal operator, which the caller must ensure.
    /// - Conclusion: the result.
    /// - Soundness: the symbol of a [shape](Self::shape) means the formula with that shape, so each conjunct follows from the
    ///   premise. A query is in negation normal form, so a weaker part only makes it weaker.
    fn folded(&mut self, term: &Term, is_positive: bool) -> Result<Smt> {
        if let Some(parts) = by_parts(&term.args[0], &term.args[1]) {
            return self.formula(&parts, is_positive);
        }
        let own = self.encoder.normal_forms.of(term, Relation::Equivalent);
        let mut conjuncts = vec![self.abstracted(&own)?.signed(is_positive)];
        // Side condition 1 is checked here.
        if !is_positive {
            let before = self.encoder.normal_forms.of(term, Relation::Stronger);
            if before != own {
                conjuncts.push(self.abstracted(&before)?.signed(false));
            }
        }
        let is_hidden = self.encoder.encoding.hides_witnesses && self.is_in_definition && !self.is_goal;
        if !(is_positive && is_hidden) {
            conjuncts.push(self.expanded(term, is_positive)?);
        }
        Ok(Smt::and(conjuncts))
    }

    /// The body of a call, or its negation.
    fn unfolded(&mut self, call: &Term, is_positive: bool) -> Result<Smt> {
        let outer = self.is_in_definition;
        self.is_in_definition = self.depth > 0;
        let body = self.formula(&called_body(call), is_positive);
        self.is_in_definition = outer;
        body
    }

    /// An atom that is equivalent to a quantified formula, or to a membership in a constructed set.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The set, and each closed value in the quantified formula, can be encoded as a value.
    /// - Conclusion: the atom is equivalent to the formula.
    /// - Soundness: `mem` means `\in`, and the symbol of a [shape](Self::shape) means the formula with that
    ///   shape.
    fn equivalent_atom(&mut self, term: &Term) -> Option<Smt> {
        if self.is_axiom {
            return None;
        }
        let encoding = self.encoder.encoding;
        // Side condition 1 fails with an error, and the expansion then stands alone.
        match term.op {
            Op::Forall | Op::Exists if encoding.names_quantifiers => self.abstracted(term).ok(),
            Op::In if encoding.keeps_sets && matches!(term.args[1].op, Op::Set(_)) => {
                self.values(&term.args).ok().map(|operands| Smt::builtin("mem", operands))
            }
            _ => None,
        }
    }

    /// Encodes a formula by its operator. Negations move inwards, by De Morgan's laws.
    fn expanded(&mut self, term: &Term, is_positive: bool) -> Result<Smt> {
        self.count()?;
        let args = &term.args;
        match &term.op {
            Op::And | Op::Or => {
                let items =
                    args.iter().map(|arg| self.formula(arg, is_positive)).collect::<Result<Vec<_>>>()?;
                Ok(Smt::junction((term.op == Op::And) == is_positive, items))
            }
            Op::Not => self.formula(&args[0], !is_positive),
            Op::Label(_) => self.formula(&args[0], is_positive),
            Op::Trigger => self.triggered(&args[0], &args[1..], is_positive),
            Op::Forall => self.forall(&args[0], &|x| open(&args[1], x), is_positive),
            Op::Exists if !is_positive && self.encoder.encoding.has_existence => {
                self.denied(&args[0], &args[1])
            }
            Op::Exists => self.forall(&args[0], &|x| not(&open(&args[1], x)), !is_positive),
            Op::Subset => self.subset(&args[0], &args[1], is_positive),
            Op::Equal if is_positive => Ok(Smt::builtin("=", self.values(args)?)),
            Op::Equal => self.unequal(&args[0], &args[1]),
            Op::In => self.member(&args[0], &args[1], is_positive),
            Op::Less | Op::LessEqual if self.encoder.encoding.hides_thresholds && is_threshold(term) => {
                Ok(self.threshold(term)?.signed(is_positive))
            }
            Op::Less | Op::LessEqual => Ok(self.comparison(term)?.signed(is_positive)),
            Op::IsFunction => Ok(Smt::builtin("isfun", self.values(args)?).signed(is_positive)),
            Op::IsFinite => Ok(self.symbol(term)?.signed(is_positive)),
            Op::Call(_) if self.encoder.encoding.unfolds => self.unfolded(term, is_positive),
            Op::Call(_) => Ok(self.call(term)?.signed(is_positive)),
            _ => Err("a temporal formula is nested in a way that no rule covers".to_owned()),
        }
    }

    /// The negation of `\E x \in set : body`, with the laws that may give a witness.
    ///
    /// - Premises: there is no witness.
    /// - Side conditions: none.
    /// - Conclusion: the result.
    /// - Soundness: [`laws::reason`] implies that there is one, and [`laws::extreme`] is true.
    fn denied(&mut self, set: &Term, body: &Term) -> Result<Smt> {
        let denial = self.forall(set, &|x| not(&open(body, x)), true)?;
        let added =
            laws::reason(set, body).map(|reason| not(&reason)).into_iter().chain(laws::extreme(set, body));
        // The laws have existential formulas of their own, whose laws would never end.
        self.encoder.encoding.has_existence = false;
        let added = self.formula(&and(added), true);
        self.encoder.encoding.has_existence = true;
        Ok(Smt::and([denial, added?]))
    }

    /// A formula with the terms of its trigger, which have no logical meaning.
    fn triggered(&mut self, formula: &Term, trigger: &[Term], is_positive: bool) -> Result<Smt> {
        self.is_axiom = true;
        let mut parts = vec![self.formula(formula, is_positive)?];
        for term in trigger {
            parts.push(match term.op {
                // The trigger `S \subseteq S` matches any set.
                Op::Subset => Smt::builtin("isset", [self.value(&term.args[0])?]),
                _ if term.is_formula() => self.formula(term, true)?,
                _ => self.value(term)?,
            });
        }
        Ok(Smt::builtin(TRIGGER, parts))
    }

    /// The call of an unexpanded predicate, as an application of its symbol.
    fn call(&mut self, call: &Term) -> Result<Smt> {
        let predicate = self.encoder.predicate(&Term::new(call.op.clone(), vec![call.args[0].clone()]))?;
        self.named.insert(predicate.clone());
        Ok(Smt::Symbol(predicate, self.values(&call.args[1..])?.into()))
    }

    /// `element \in set`, or its negation: by the definition of the set if it has one, and otherwise as an
    /// atom.
    fn member(&mut self, element: &Term, set: &Term, is_positive: bool) -> Result<Smt> {
        if !self.is_shared_conditional(set)
            && let Some(definition) = membership(element, set, is_positive)
        {
            return self.formula(&definition, is_positive);
        }

        let element = self.value(element)?;
        let atom = match set.op {
            Op::Set(SetOp::Nat) => {
                let sign = Smt::builtin("<=", [Smt::Number(0), Smt::builtin("toint", [element.clone()])]);
                let conjuncts = [Smt::builtin("isint", [element]), sign];
                return Ok(Smt::junction(is_positive, conjuncts.map(|atom| atom.signed(is_positive))));
            }
            Op::Set(SetOp::Int) => Smt::builtin("isint", [element]),
            Op::Set(SetOp::Strings) => Smt::builtin("isstr", [element]),
            _ => Smt::builtin("mem", [element, self.value(set)?]),
        };
        Ok(atom.signed(is_positive))
    }

    /// `a < b` or `a =< b`.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The order of the solver applies only where the guards of both [numbers](Self::number) are true.
    /// - Conclusion: the result is equivalent to the comparison.
    /// - Soundness: on integers the two orders agree. On other values, the order is an uninterpreted
    ///   relation.
    fn comparison(&mut self, term: &Term) -> Result<Smt> {
        let mut guards = Vec::new();
        let left = self.number(&term.args[0], &mut guards)?;
        let right = self.number(&term.args[1], &mut guards)?;
        let order = Smt::builtin(if term.op == Op::Less { "<" } else { "<=" }, [left, right]);
        // Side condition 1 is the condition of the `ite`.
        Ok(Smt::builtin("ite", [Smt::and(guards), order, self.symbol(term)?]))
    }

    /// A [threshold](is_threshold) as an uninterpreted predicate of its sets and other operands.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The symbol has all of the comparison that its operands do not have.
    /// - Conclusion: the symbol may be interpreted as the comparison.
    /// - Soundness: the comparison is a function of the operands, which the symbol determines.
    fn threshold(&mut self, comparison: &Term) -> Result<Smt> {
        let mut operands = Vec::new();
        // Side condition 1 holds by construction.
        let symbol = without_operands(comparison, &mut operands);
        Ok(Smt::Symbol(symbol, self.values(&operands)?.into()))
    }

    /// `\A x \in set : body(x)`, or its negation.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The variable differs from those of the quantifiers around it.
    ///   2. An instance is added only to the quantifier itself, and only if its value is in the set.
    /// - Conclusion: the formula is equivalent to `\A x : x \notin set \/ body(x)`.
    /// - Soundness: this is the definition of a bounded quantifier, which implies each of its instances.
    fn forall(&mut self, set: &Term, body: &dyn Fn(&Term) -> Term, is_positive: bool) -> Result<Smt> {
        if let Some(instances) = instances(set, body)
            && !self.is_shared_conditional(set)
        {
            return self.formula(&instances, is_positive);
        }

        // Side condition 1 holds because the variable is named by its depth.
        let level = self.depth;
        let x = variable(level);
        self.depth += 1;
        let guard = self.formula(&member(&x, set), !is_positive)?;
        let encoded = self.formula(&body(&x), is_positive)?;
        self.depth -= 1;
        if !is_positive {
            return Ok(quantified(Smt::Exists, &[level], Smt::and([guard, encoded])));
        }

        let universal = forall(level, &guard, &encoded);
        let universal = Smt::and([universal, self.shifted_copies(set, body)?]);
        let Some(last) = last_member(set).filter(|_| self.encoder.encoding.has_ends && !self.is_axiom) else {
            return Ok(universal);
        };
        // Side condition 2 is the premise of the instance.
        Ok(Smt::and([universal, self.formula(&implies(&member(&last, set), body(&last)), true)?]))
    }

    /// If the encoding asks for them, the [`shifted`] copies of a true quantifier.
    fn shifted_copies(&mut self, set: &Term, body: &dyn Fn(&Term) -> Term) -> Result<Smt> {
        let mut copies = Vec::new();
        if self.encoder.encoding.has_ends {
            // A copy may have offsets of its own, whose copies would never end.
            let formulas = shifted(set, body);
            let is_axiom = self.is_axiom;
            self.encoder.encoding.has_ends = false;
            copies.extend(formulas.iter().map(|formula| self.formula(formula, true)));
            self.encoder.encoding.has_ends = true;
            self.is_axiom = is_axiom;
        }
        Ok(Smt::and(copies.into_iter().collect::<Result<Vec<_>>>()?))
    }

    /// `part \subseteq whole`, or its negation.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The quantifier is left out only from a true inclusion of a set in itself.
    ///   2. The law of finiteness is added only to a true inclusion.
    /// - Conclusion: the inclusion is equivalent to `\A x \in part : x \in whole`, and implies that `part` is
    ///   finite if `whole` is.
    /// - Soundness: the first is its definition, and a subset of a finite set is finite. The predicate
    ///   `isset` is always true; it only provides a term for the triggers of quantifiers over sets.
    fn subset(&mut self, part: &Term, whole: &Term, is_positive: bool) -> Result<Smt> {
        let mut conjuncts = Vec::new();
        if !matches!(part.op, Op::Set(_)) {
            conjuncts.push(Smt::builtin("isset", [self.value(part)?]));
            self.named.insert(Term::leaf(Op::Set(SetOp::Empty)));
        }
        // Side condition 1 is checked here.
        if part != whole || !is_positive {
            conjuncts.push(self.forall(part, &|x| member(x, whole), is_positive)?);
        }
        // Side condition 2 is needed because the law is false of other pairs of sets.
        if is_positive && part != whole && self.states_finiteness_of(whole) {
            let law = implies(&unary(Op::IsFinite, whole), unary(Op::IsFinite, part));
            conjuncts.push(self.formula(&law, true)?);
        }
        Ok(Smt::and(conjuncts))
    }

    /// Whether an inclusion in this set gets the law of finiteness. An infinite set has no use for it, and a
    /// type that simplification has widened is not a value.
    fn states_finiteness_of(&self, set: &Term) -> bool {
        let encoding = self.encoder.encoding;
        encoding.has_finiteness
            && !matches!(set.op, Op::Set(SetOp::Nat | SetOp::Int))
            && !(encoding.shares && set.subterms().iter().any(|term| term.op == Op::Anything))
    }

    /// `left # right`. The forms differ only in how eagerly the solver applies extensionality.
    ///
    /// - Premises: none.
    /// - Side conditions: none.
    /// - Conclusion: `left # right` is equivalent to the claim that one has a member that the other lacks.
    /// - Soundness: every value is a set in TLA+, so the axiom of extensionality applies even if only one
    ///   side is built as a set. Both `differ` and `unequal` mean `#`.
    fn unequal(&mut self, left: &Term, right: &Term) -> Result<Smt> {
        let ops = [&left.op, &right.op];
        let n_sets = ops.iter().filter(|op| matches!(op, Op::Set(_))).count();
        let mut conjuncts = Vec::new();
        if n_sets < 2 {
            let sides = [self.value(left)?, self.value(right)?];
            let has_scalar =
                ops.iter().any(|op| matches!(op, Op::Bool(_) | Op::Int(_) | Op::Str(_) | Op::Arithmetic(_)));
            let has_function = ops.iter().any(|op| matches!(op, Op::Function | Op::Except));
            conjuncts.push(if has_scalar || n_sets > 0 {
                Smt::builtin("=", sides).signed(false)
            } else if self.is_goal || has_function {
                Smt::builtin("differ", sides)
            } else {
                Smt::builtin("unequal", sides)
            });
        }
        if n_sets > 0 {
            let left_has_more = self.formula(&inclusion(left, right), false)?;
            let right_has_more = self.formula(&inclusion(right, left), false)?;
            conjuncts.push(Smt::or([left_has_more, right_has_more]));
        }
        Ok(Smt::and(conjuncts))
    }

    /// Whether a set is left to its axiom, since each expansion would repeat a large condition.
    fn is_shared_conditional(&self, set: &Term) -> bool {
        self.encoder.encoding.shares && set.op == Op::If && set.args[0].size >= Some(2 * SHARED_SIZE)
    }
}

/// The last index, if a set may be the indices of a sequence. It is a guess, on which no result depends.
fn last_member(set: &Term) -> Option<Term> {
    match set.op {
        Op::Set(SetOp::Range) => Some(set.args[1].clone()),
        Op::Domain => Some(unary(Op::Len, &set.args[0])),
        _ => None,
    }
}

/// A comparison with a placeholder for each part other than arithmetic, numerals and sizes. Appends those to `operands`.
fn without_operands(term: &Term, operands: &mut Vec<Term>) -> Term {
    if matches!(term.op, Op::Less | Op::LessEqual | Op::Arithmetic(_) | Op::Int(_) | Op::Cardinality) {
        return Term::new(
            term.op.clone(),
            term.args.iter().map(|it| without_operands(it, operands)).collect(),
        );
    }
    operands.push(term.clone());
    Term::leaf(Op::Opaque)
}

/// `\A x \in part : x \in whole`
fn inclusion(part: &Term, whole: &Term) -> Term {
    binder(Op::Forall, part, |x| member(x, whole))
}
