//! Reduces a formula to one that implies it, by the typing rules of the constructors.

use indexmap::IndexSet;

use super::Simplifier;
use super::typing::{Bound, as_membership, start, variants};
use crate::binding::{bind, name_of, open, open_fresh};
use crate::logic::{
    and, arithmetic, at_most, binary, binder, domain, equal, implies, int, last_index, less, make, member,
    not, or, range, sequence, truth, unary,
};
use crate::smt::{instances, tuple_length};
use crate::term::{Level, Op, SetOp, Term};

impl Simplifier {
    /// A formula that implies this one.
    pub(super) fn sufficient(&mut self, formula: &Term) -> Term {
        if self.is_known(formula) {
            return truth(true);
        }
        self.remembered_term("sufficient", [formula, formula], formula.clone(), |this| {
            let formula = this.head(formula);
            match (&formula.op, &formula.args[..], as_membership(&formula)) {
                (Op::And, items, _) => {
                    and(items.iter().flat_map(|it| conjuncts(&this.sufficient(it))).collect::<IndexSet<_>>())
                }
                (Op::Or | Op::Forall | Op::Not, ..) if this.is_like_similar(&formula) => truth(true),
                (Op::Or, items, _) => this.junction(&Op::Or, items, Self::sufficient),
                (Op::Forall, [set, body], _) => this.for_all(set, body),
                (Op::Not, [inner], _) if matches!(inner.op, Op::And | Op::Or) => {
                    let (dual, items) =
                        (if inner.op == Op::And { Op::Or } else { Op::And }, inner.args.iter().map(not));
                    this.sufficient(&make(dual, items.collect()))
                }
                (Op::Not, [inner], _) if inner.op == Op::Exists => {
                    this.sufficient(&binder(Op::Forall, &inner.args[0], |x| not(&open(&inner.args[1], x))))
                }
                (Op::LessEqual | Op::Less, ..) if this.is_ordered(&formula) => truth(true),
                (.., Some((value, set))) => {
                    let set = if set.level == Level::Constant { set } else { this.simplified(&set) };
                    this.belongs(&value, &set)
                }
                _ => this.unless_known(&formula),
            }
        })
    }

    fn unless_known(&mut self, formula: &Term) -> Term {
        let formula = self.simplified(formula);
        let negated = formula.args.first().filter(|_| formula.op == Op::Not).and_then(as_membership);
        let is_true =
            self.is_known(&formula) || negated.is_some_and(|(value, set)| self.is_outside(&value, &set));
        if is_true { truth(true) } else { formula }
    }

    fn for_all(&mut self, set: &Term, body: &Term) -> Term {
        let set = self.simplified(set);
        let is_split = set.level > Level::Constant
            || matches!(set.op, Op::Set(SetOp::Empty | SetOp::Singleton | SetOp::Image));
        if let Some(instances) = instances(&set, &|x| open(body, x)).filter(|_| is_split) {
            return self.sufficient(&instances);
        }

        // The key of an update is a case of its own.
        let (key, x) = (self.updated_key(&set, body), Term::fresh(name_of(body)));
        let at_key =
            key.as_ref().map(|key| self.given(&member(key, &set), |it| it.instance(&set, body, key)));
        let is_other = and(key.map(|key| not(&equal(&x, &key))));
        let others =
            self.under(&member(&x, &set), |it| it.given(&is_other, |it| it.instance(&set, body, &x)));
        and(at_key
            .into_iter()
            .chain((others != truth(true)).then(|| binary(Op::Forall, &set, &bind(&x, &others)))))
    }

    /// A value with which the simplified body of a quantifier compares its variable in a conditional.
    fn updated_key(&mut self, set: &Term, body: &Term) -> Option<Term> {
        let ((x, instance), used) = (open_fresh(body), self.used.clone());
        let simplified = self.under(&member(&x, set), |it| it.simplified(&instance)).subterms();
        self.used = used;

        let tests = simplified.iter().filter(|it| it.op == Op::If).map(|it| &it.args[0]);
        let mut keys = tests.filter(|it| it.op == Op::Equal && it.args[0] == x).map(|it| &it.args[1]);
        keys.find(|it| it.n_loose == 0 && !it.subterms().contains(&x)).cloned()
    }

    /// A formula that implies the body of a quantifier for one value.
    fn instance(&mut self, set: &Term, body: &Term, value: &Term) -> Term {
        let similar = self.similar.clone().filter(|it| it.op == Op::Forall && it.args[0] == *set);
        match similar.filter(|it| self.is_known(it) && self.is_known(&member(value, set))) {
            Some(similar) => {
                self.like(&open(&similar.args[1], value), |it| it.sufficient(&open(body, value)))
            }
            None => self.sufficient(&open(body, value)),
        }
    }

    /// Whether a comparison is true because its right side is its left side, or that plus a number.
    fn is_ordered(&mut self, comparison: &Term) -> bool {
        let [low, high] = [0, 1].map(|at| self.simplified(&comparison.args[at]));
        let difference = match &high.args[..] {
            _ if high == low => int(0),
            [same, rest] if high.op == Op::Arithmetic("+") && *same == low => rest.clone(),
            _ => return false,
        };
        self.least(&low).is_some()
            && self.least(&difference) >= Some(Some(i128::from(comparison.op == Op::Less)))
    }

    fn is_like_similar(&mut self, formula: &Term) -> bool {
        self.similar.as_ref().is_some_and(|it| it.op == formula.op)
            && self.unless_known(formula) == truth(true)
    }

    /// A formula that implies `condition => P`, if `reduce` gives one that implies `P`.
    fn given(&mut self, condition: &Term, reduce: impl FnOnce(&mut Self) -> Term) -> Term {
        let condition = self.simplified(condition);
        if self.is_known(&condition) {
            reduce(self)
        } else if self.is_known(&not(&condition)) {
            truth(true)
        } else {
            implies(&condition, self.under(&condition, reduce))
        }
    }

    /// A formula that implies `P(IF c THEN a ELSE b)`, if `reduce` gives one that implies `P` of its argument.
    fn in_both_cases(&mut self, conditional: &Term, reduce: &dyn Fn(&mut Self, &Term) -> Term) -> Term {
        let args = &conditional.args;
        let condition = self.simplified(&args[0]);
        let [yes, no] =
            [(condition.clone(), &args[1]), (not(&condition), &args[2])].map(|(condition, value)| {
                let is_excluded = self.is_known(&not(&condition));
                if is_excluded {
                    IndexSet::new()
                } else {
                    conjuncts(&self.under(&condition, |it| reduce(it, value)))
                }
            });

        // What both cases need is stated once, so that a chain of conditional updates does not multiply it.
        let own = [implies(&condition, and(&yes - &no)), implies(&not(&condition), and(&no - &yes))];
        and((&yes & &no).into_iter().chain(own))
    }

    /// A formula that implies `value \in set`.
    pub(super) fn belongs(&mut self, value: &Term, set: &Term) -> Term {
        if self.is_known(&member(value, set)) {
            return truth(true);
        }
        self.remembered_term("belongs", [value, set], member(value, set), |this| {
            let (value, sets) = (this.head(value), variants(set));
            match (&value.op, &value.args[..]) {
                _ if sets.iter().any(|it| it.op == Op::Set(SetOp::Singleton) && it.args[0] == value) => {
                    truth(true)
                }
                (Op::If, _) => this.in_both_cases(&value, &|it, value| it.belongs(value, set)),
                (Op::Apply, [function, key]) if matches!(function.op, Op::Except | Op::Function) => {
                    let (is_inside, result) =
                        (this.in_domain(key, function), this.inside_domain(function, key));
                    and([is_inside, this.belongs(&result, set)])
                }
                (Op::Except | Op::Function | Op::Record(_) | Op::Set(_), _) => {
                    let ways: Vec<Term> = sets.iter().map(|it| this.constructed(&value, it)).collect();
                    or(ways)
                }
                _ => {
                    let value = this.simplified(&value);
                    this.by_bounds(&value, set).unwrap_or_else(|| this.constructed(&value, set))
                }
            }
        })
    }

    fn constructed(&mut self, value: &Term, set: &Term) -> Term {
        let (args, parts) = (&value.args, &set.args);
        let kind = if let Op::Set(kind) = &set.op { Some(kind) } else { None };
        let length = args.first().and_then(last_index);
        let each_value = |of: &Term| binder(Op::Forall, &args[0], |x| member(&open(&args[1], x), of));

        let premises: Vec<Term> = match (&value.op, kind, length) {
            (Op::Except, Some(SetOp::Functions | SetOp::Sequences), _) => {
                let keys = if let [keys, _] = &parts[..] { keys.clone() } else { domain(&args[0]) };
                vec![
                    member(&args[0], set),
                    implies(&member(&args[1], &keys), member(&args[2], &parts[parts.len() - 1])),
                ]
            }
            (Op::Except, Some(SetOp::Records(keys)), _) => {
                let fields = keys
                    .iter()
                    .zip(parts)
                    .map(|(key, it)| implies(&equal(&args[1], key), member(&args[2], it)));
                fields.chain([member(&args[0], set)]).collect()
            }
            (Op::Record(own), Some(SetOp::Records(keys)), _) => {
                args.iter().zip(parts).map(|(it, set)| member(it, set)).chain([truth(own == keys)]).collect()
            }
            (Op::Record(keys), Some(SetOp::Sequences), _) if tuple_length(keys).is_some() => {
                args.iter().map(|it| member(it, &parts[0])).collect()
            }
            (Op::Function, Some(SetOp::Functions), _) => {
                vec![equal(&args[0], &parts[0]), each_value(&parts[1])]
            }
            (Op::Function, Some(SetOp::Sequences), Some(length)) => {
                vec![member(length, &Term::leaf(Op::Set(SetOp::Int))), each_value(&parts[0])]
            }
            (Op::Function, Some(SetOp::Records(keys)), Some(length)) => {
                let items = keys.iter().zip(parts).map(|(key, it)| member(&open(&args[1], key), it));
                items.chain([or(tuple_length(keys).map(|it| equal(length, &it)))]).collect()
            }
            (Op::Set(_), Some(SetOp::Powerset), _) => {
                let is_member = |x: &Term| member(x, &parts[0]);
                vec![instances(value, &is_member).unwrap_or_else(|| binder(Op::Forall, value, is_member))]
            }
            (_, Some(SetOp::Filter), _) => vec![member(value, &parts[0]), open(&parts[1], value)],
            (_, Some(SetOp::Difference), _) => vec![member(value, &parts[0]), not(&member(value, &parts[1]))],
            _ => return member(&self.simplified(value), set),
        };
        self.sufficient(&and(premises))
    }

    fn by_bounds(&mut self, value: &Term, set: &Term) -> Option<Term> {
        let mut conditions = Vec::new();
        for Bound { condition, mut sets } in self.bounds(value) {
            sets.retain(|it| !self.is_within(it, set));
            let is_excluded =
                |it: &Term| (it.op == Op::Set(SetOp::Singleton)).then(|| not(&member(value, it)));
            let exclusions: Option<Vec<Term>> = sets.iter().map(is_excluded).collect();
            conditions.extend(exclusions.map(|it| and([condition, and(it)])));
        }

        let starts = variants(set).iter().filter_map(start).min();
        if conditions.contains(&truth(true)) || starts.is_some_and(|start| self.least(value) >= Some(start)) {
            return Some(truth(true));
        }
        // The solver is good at scalars, and may know other reasons.
        let is_compound = |it: &Term| {
            matches!(
                it.op,
                Op::Set(SetOp::Functions | SetOp::Records(_) | SetOp::Sequences | SetOp::Powerset)
            )
        };
        (!conditions.is_empty() && variants(set).iter().any(is_compound)).then(|| or(conditions))
    }

    /// A formula that implies `key \in DOMAIN function`.
    pub(super) fn in_domain(&mut self, key: &Term, function: &Term) -> Term {
        let stated = member(key, &domain(function));
        if self.is_known(&stated) {
            return truth(true);
        }
        self.remembered_term("domain", [key, function], stated.clone(), |this| {
            let function = this.head(function);
            match &function.op {
                Op::If => this.in_both_cases(&function, &|it, function| it.in_domain(key, function)),
                Op::Except => this.in_domain(key, &function.args[0]),
                Op::Function => this.sufficient(&member(key, &function.args[0])),
                Op::Record(keys) if keys.contains(key) => truth(true),
                _ => {
                    let function = this.simplified(&function);
                    let mut components = this
                        .bounds(&function)
                        .into_iter()
                        .filter_map(|it| this.component(&function, &it, key));
                    if components.any(|it| it.condition == truth(true)) { truth(true) } else { stated }
                }
            }
        })
    }

    /// A formula that implies that a key is in the domain of a value, if that is a sequence. It is `TRUE` for the keys
    /// that `Head`, `Tail` and `Append` use.
    pub(super) fn is_index(&mut self, key: &Term, items: &Term) -> Term {
        let (one, length) = (int(1), unary(Op::Len, items));
        let [longer, shorter] = ["+", "-"].map(|it| arithmetic(it, &length, &one));
        let up_to = |key: &Term, last: &Term| member(key, &range(&one, last));

        let mut reasons = vec![
            vec![up_to(key, &length)],
            vec![member(key, &domain(items))],
            vec![up_to(key, &longer), not(&equal(key, &longer))],
        ];
        if *key == one || *key == length {
            let is_empty = [equal(items, &sequence(&[])), equal(&length, &int(0))];
            reasons.extend(
                is_empty
                    .iter()
                    .map(not)
                    .chain([less(&int(0), &length), at_most(&one, &length)])
                    .map(|it| vec![it]),
            );
        }
        if key.op == Op::Arithmetic("+") && key.args[1] == one {
            reasons.push(vec![up_to(&key.args[0], &shorter)]);
        }
        if reasons.iter().any(|all| all.iter().all(|it| self.is_known(it))) {
            truth(true)
        } else {
            up_to(key, &length)
        }
    }
}

fn conjuncts(formula: &Term) -> IndexSet<Term> {
    if formula.op == Op::And { formula.args.iter().cloned().collect() } else { [formula.clone()].into() }
}
