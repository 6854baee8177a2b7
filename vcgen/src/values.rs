//! Which parts of a formula must have a value of their sort, so that its truth in the many-sorted reading is its
//! truth in TLA+.
//!
//! In TLA+ `f[x]` is some value also where `x` is outside of the domain, and nobody knows which: no number, perhaps.
//! The many-sorted reading takes it for an unknown value *of its sort*. That is too much where the sort counts: in
//! `f[x] \in Int`, in sums and comparisons, where a truth value is expected. So decomposition asks here what has to
//! hold for such parts to have values, and proves it beside the formula (`decompose/values.rs`).
//!
//! A part is asked for only where its sort counts. Of elements of unknown sorts, and of sets of them, nothing is ever
//! concluded by sort; and an equation holds or does not, whatever its sides are. Where a conjunction, a disjunction or
//! an implication is decided by its other parts, a part need not have a value (Kleene, *Introduction to
//! Metamathematics*, 1952, § 64): what it needs is asked under the premise that they do not decide.

mod choices;
mod elsewhere;
mod placed;
mod recursion;
mod shapes;
mod steps;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::{
    Arithmetic, AssumedAbout, Binder, Comparison, ConstantId, Expr, ExprKind, Form, LocalId, OperatorId,
    Quantifier, Symbol, Time, VariableId,
};

use crate::alpha::{Alike, alike};
use crate::decompose::unfolding;
use crate::expr;
use crate::program::Program;
use crate::rewrite::Known;
pub(crate) use choices::{is_beside, sets_beside};
pub(crate) use elsewhere::cases;
pub(crate) use recursion::terminations;
pub(crate) use shapes::Shapes;

/// What has to hold for an expression to have a value of its sort, and the open variables that it needs.
type Needs = (Vec<Expr>, BTreeSet<VariableId>);

/// What is asked about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum About {
    /// Invariants, whose choices are taken to have witnesses.
    Claims,
    /// Steps that a specification has: a sum in an equation is a term like any other there, equal to itself whatever
    /// its operands are.
    Steps,
    /// What a step gives to variables, and the conclusion of a lemma: nothing is taken for granted.
    Whole,
    /// The same, but opaque predicates about states are taken for truth values.
    Surface,
    /// The premises of a lemma, where its conclusion is false, or whether it is or not.
    Premises { is_conclusion_open: bool },
}

/// Asks what has to hold for parts of formulas to have values.
pub(crate) struct Values<'p> {
    program: &'p Program,
    /// Variables that may have any value, whatever their sort.
    open: BTreeSet<VariableId>,
    about: About,
    /// The recursive operators whose bodies are asked about.
    inside: Vec<OperatorId>,
    /// The premises of the conclusion that is asked about.
    premises: RefCell<Vec<Expr>>,
    /// Choices that are taken to have witnesses.
    taken: RefCell<IndexSet<Alike>>,
    /// Constants of which only their use says what they are.
    unplaced: BTreeSet<ConstantId>,
    /// Whether what is chosen beside some sets is assumed to be of the kind of their members.
    has_kinds: bool,
    /// Names that range over these.
    of_unplaced: RefCell<BTreeSet<LocalId>>,
    /// Names without a set to range over, while nothing says where they lie.
    unbounded: RefCell<Vec<LocalId>>,
    /// Parameters of a step, which have values if the sets have that guards say they are in.
    params: RefCell<BTreeSet<LocalId>>,
    /// What the body of an operator needs, in terms of its parameters, and the open variables among that.
    needs: RefCell<BTreeMap<(OperatorId, bool), Needs>>,
    /// Open variables that were asked for.
    missing: RefCell<BTreeSet<VariableId>>,
}

/// Whether any value of TLA+ may be taken for one of a sort of records.
pub(crate) fn holds_anything(program: &Program, sort: &Sort) -> bool {
    matches!(sort, Sort::Record(id) if program.module.sorts.records[*id].holds_anything())
}

/// Whether nothing is concluded from a sort: every value of TLA+ is in it, as far as formulas can tell.
pub(crate) fn is_plain(sort: &Sort) -> bool {
    match sort {
        Sort::Uninterpreted(_) => true,
        Sort::Set(element) => is_plain(element),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => false,
    }
}

/// Whether sides of this sort are compared part by part, so that an equation says what they are made of.
fn is_structured(sort: &Sort) -> bool {
    matches!(sort, Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_))
}

impl<'p> Values<'p> {
    /// The same question for all formulas of a specification, some of whose variables are open.
    pub(crate) fn new(program: &'p Program, open: BTreeSet<VariableId>) -> Self {
        let module = &program.module;
        let assumed = |about| module.assumed_sorts.iter().filter(move |own| own.about == about);
        let is_unplaced =
            |constant: &Symbol| assumed(AssumedAbout::Constant).any(|own| own.name == constant.name);
        let unplaced =
            module.constants.iter_enumerated().filter(|(_, own)| is_unplaced(own)).map(|(id, _)| id);
        Self {
            unplaced: unplaced.collect(),
            has_kinds: assumed(AssumedAbout::Choice).next().is_some(),
            of_unplaced: RefCell::default(),
            program,
            open,
            about: About::Claims,
            inside: Vec::new(),

            premises: RefCell::default(),
            taken: RefCell::default(),
            unbounded: RefCell::default(),
            params: RefCell::default(),
            needs: RefCell::default(),
            missing: RefCell::default(),
        }
    }

    /// What has to hold for an expression to have a value of its sort, parts that count included; and the open
    /// variables that it needs.
    pub(crate) fn of(&self, expr: &Expr) -> Needs {
        let outer = self.missing.replace(BTreeSet::new());
        let mut needs = Vec::new();
        self.add(expr, true, &mut needs);
        (needs, self.missing.replace(outer))
    }

    /// The same for what is said of steps: that they are those of an action, which mostly says what variables become.
    pub(crate) fn of_steps(program: &'p Program, open: BTreeSet<VariableId>) -> Self {
        Self { about: About::Steps, ..Self::new(program, open) }
    }

    /// The same for what a step gives to variables, whose choices have to have witnesses: typing invariants rest on it.
    pub(crate) fn of_next(program: &'p Program) -> Self {
        Self { about: About::Whole, ..Self::new(program, BTreeSet::new()) }
    }

    /// The choices that were taken to have witnesses.
    pub(crate) fn taken(&self) -> Vec<Expr> {
        self.taken.borrow().iter().map(|own| own.0.clone()).collect()
    }

    /// What has to hold for a lemma to say in TLA+ what it says here: that its conclusion has values where its
    /// premises hold. What opaque predicates ask of states comes second: a lemma is there to be used in states of which
    /// invariants say more.
    pub(crate) fn of_lemma(program: &'p Program, formula: &Expr) -> (Vec<Expr>, Vec<Expr>) {
        let surface = Self::of_claim(program, About::Surface, formula);
        let mut inner = Self::of_claim(program, About::Whole, formula);
        inner.retain(|need| !surface.iter().any(|known| alike(known, need)));
        (surface, inner)
    }

    /// The same of its premises, where the conclusion is false: a premise that is false only by the sort of something
    /// without a value may be true in TLA+. With each comes what it needs wherever the premises before it hold.
    pub(crate) fn of_premises(program: &'p Program, formula: &Expr) -> Vec<(Expr, Expr)> {
        let of =
            |is_conclusion_open| Self::of_claim(program, About::Premises { is_conclusion_open }, formula);
        of(false).into_iter().zip(of(true)).collect()
    }

    fn of_claim(program: &'p Program, about: About, formula: &Expr) -> Vec<Expr> {
        let mut needs = Vec::new();
        Self { about, ..Self::new(program, BTreeSet::new()) }.add_claim(formula, &mut needs);
        needs
    }

    fn add_claim(&self, e: &Expr, out: &mut Vec<Expr>) {
        match &e.kind {
            ExprKind::And(items) => items.iter().for_each(|item| self.add_claim(item, out)),
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                for domain in binders.iter().filter_map(|binder| binder.domain.as_ref()) {
                    if !matches!(self.about, About::Premises { .. }) {
                        self.add_listed(domain, out);
                    }
                }
                self.for_all(binders, out, |own| self.add_claim(body, own));
            }
            ExprKind::Implies(premise, conclusion) => {
                if let About::Premises { is_conclusion_open } = self.about {
                    let mut of_premise = Vec::new();
                    self.add_premise(premise, &mut of_premise);
                    let where_false = expr::not(conclusion);
                    out.extend(of_premise.into_iter().map(|need| {
                        if is_conclusion_open { need } else { expr::implies(&where_false, &need) }
                    }));
                }
                let mut own = Vec::new();
                self.apart(|| {
                    self.place(premise, true);
                    self.premises.borrow_mut().push(premise.clone());
                    self.add_claim(conclusion, &mut own);
                    self.premises.borrow_mut().pop();
                });
                if !own.is_empty() {
                    let premise = self.told(premise);
                    out.extend(own.iter().map(|need| expr::implies(&premise, need)));
                }
            }
            ExprKind::Apply(operator, args, time) if !self.program.is_opaque(*operator) => {
                self.add_claim(&self.program.unfold(*operator, args, *time), out);
            }
            _ if matches!(self.about, About::Premises { .. }) => {}
            // Who says that two names stand for one text says nothing of its value.
            ExprKind::Equal(left, right) | ExprKind::Iff(left, right)
                if alike(&self.unfolded(left), &self.unfolded(right)) => {}
            // What repeats the definition of a predicate is no more at the surface than that definition is.
            ExprKind::Iff(..)
                if self.about == About::Surface
                    && unfolding(self.program, &Known::default(), e).is_some() => {}
            _ => self.add(e, true, out),
        }
    }

    /// What the elements of a set need to have values: the set itself, or what it lists.
    fn add_listed(&self, set: &Expr, out: &mut Vec<Expr>) {
        match &set.kind {
            ExprKind::SetEnum(items) => items.iter().for_each(|item| self.add(item, true, out)),
            ExprKind::SetMap(image, binders) => self.within(binders, image, true, out),
            ExprKind::Union(left, right) | ExprKind::If(_, left, right) => {
                self.add_listed(left, out);
                self.add_listed(right, out);
            }
            ExprKind::Minus(set, _) => self.add_listed(set, out),
            ExprKind::SetFilter(binder, _) => {
                if let Some(domain) = &binder.domain {
                    self.add_listed(domain, out);
                }
            }
            ExprKind::Apply(operator, args, time) if !self.program.is_opaque(*operator) => {
                self.add_listed(&self.program.unfold(*operator, args, *time), out);
            }
            _ if self.is_sure(set) => {}
            _ => self.add(set, true, out),
        }
    }

    /// Whether an expression is a value of its sort wherever it stands: a part of another one need not be.
    fn is_sure(&self, value: &Expr) -> bool {
        match &value.kind {
            ExprKind::Index(..)
            | ExprKind::Field(..)
            | ExprKind::Choose(..)
            | ExprKind::Len(_)
            | ExprKind::Cardinality(_) => false,
            ExprKind::If(_, left, right) | ExprKind::Arithmetic(_, left, right) => {
                self.is_sure(left) && self.is_sure(right)
            }
            ExprKind::Apply(operator, args, time) if !self.program.is_opaque(*operator) => {
                self.is_sure(&self.program.unfold(*operator, args, *time))
            }
            _ => !self.unbounded.borrow().iter().any(|own| expr::mentions_free(value, *own)),
        }
    }

    /// The same of the elements of a set.
    fn has_sure_elements(&self, set: &Expr) -> bool {
        match &set.kind {
            ExprKind::SetEnum(items) => items.iter().all(|item| self.is_sure(item)),
            ExprKind::SetMap(image, _) => self.is_sure(image),
            ExprKind::Union(left, right) | ExprKind::If(_, left, right) => {
                self.has_sure_elements(left) && self.has_sure_elements(right)
            }
            ExprKind::Minus(set, _) => self.has_sure_elements(set),
            ExprKind::SetFilter(binder, _) => {
                binder.domain.as_ref().is_none_or(|domain| self.has_sure_elements(domain))
            }
            ExprKind::Apply(operator, args, time) if !self.program.is_opaque(*operator) => {
                self.has_sure_elements(&self.program.unfold(*operator, args, *time))
            }
            _ => self.is_sure(set),
        }
    }

    /// A premise with what it tells of values: if `f[x] = 1` then `f[x]` is a number. Here that is said as `x` being in
    /// the domain, which is no use where the premise speaks of that domain itself.
    pub(crate) fn told(&self, premise: &Expr) -> Expr {
        let (mut applied, mut known) = (Vec::new(), Vec::new());
        expr::any(&self.unfolded(premise), &mut |node| {
            match &node.kind {
                ExprKind::Index(function, _) => applied.push(depth_of(function)),
                ExprKind::Domain(function) => known.push(depth_of(function)),
                ExprKind::In(element, set) => match set.kind {
                    ExprKind::FunctionSet(..) | ExprKind::SequenceSet(_) => known.push(depth_of(element)),
                    _ => {}
                },
                _ => {}
            }
            false
        });
        if applied.iter().any(|own| known.contains(own)) {
            premise.clone()
        } else {
            self.with_values(premise)
        }
    }

    /// A formula with the operators at its surface unfolded.
    fn unfolded(&self, formula: &Expr) -> Expr {
        match &formula.kind {
            ExprKind::Apply(operator, args, time) if !self.program.is_opaque(*operator) => {
                self.unfolded(&self.program.unfold(*operator, args, *time))
            }
            _ => expr::map_children(formula, &mut |child| self.unfolded(child)),
        }
    }

    /// What it means for the parts of a value that it is one.
    fn parts_of_value(&self, value: &Expr, into: &mut Vec<Expr>) {
        match &value.kind {
            ExprKind::Index(function, argument) => {
                into.push(is_in_domain(function, argument));
                self.parts_of_value(function, into);
            }
            ExprKind::Field(record, field) => {
                if let Sort::Record(id) = &record.sort
                    && !holds_anything(self.program, &record.sort)
                {
                    into.extend(shapes::has_field(self.program, record, *id, *field));
                }
                self.parts_of_value(record, into);
            }
            ExprKind::Len(sequence) => {
                into.push(expr::formula(ExprKind::IsSequence(sequence.clone()), value.span));
                self.parts_of_value(sequence, into);
            }
            ExprKind::Cardinality(set) => {
                into.push(expr::formula(ExprKind::IsFinite(set.clone()), value.span));
                self.parts_of_value(set, into);
            }
            _ => {}
        }
    }

    fn with_values(&self, formula: &Expr) -> Expr {
        let told = |side: &Expr| {
            let mut parts = Vec::new();
            self.parts_of_value(side, &mut parts);
            parts
        };
        let and_told =
            |parts: Vec<Expr>| expr::and(std::iter::once(formula.clone()).chain(parts), formula.span);
        match &formula.kind {
            ExprKind::And(items) => expr::and(items.iter().map(|item| self.with_values(item)), formula.span),
            ExprKind::Or(items) => expr::or(items.iter().map(|item| self.with_values(item)), formula.span),
            ExprKind::Implies(premise, conclusion) => {
                let conclusion = self.apart(|| {
                    self.place(premise, true);
                    self.with_values(conclusion)
                });
                expr::implies(premise, &conclusion)
            }
            ExprKind::Quantifier(quantifier, binders, body) => {
                // Not all that is in the set of such a name is known to be a value of its sort.
                let is_sure = |binder: &&Binder| {
                    binder.domain.as_ref().is_some_and(|domain| self.has_sure_elements(domain))
                };
                let unsure: Vec<LocalId> =
                    binders.iter().filter(|binder| !is_sure(binder)).map(|binder| binder.local).collect();
                let body = self.apart(|| {
                    self.unbounded.borrow_mut().extend(unsure);
                    self.with_values(body)
                });
                expr::quantifier(*quantifier, binders.clone(), body)
            }
            ExprKind::Apply(operator, args, time) if !self.program.is_opaque(*operator) => {
                self.with_values(&self.program.unfold(*operator, args, *time))
            }
            ExprKind::Equal(left, right) => {
                // Of two parts that may both have no value, the equation tells nothing.
                let of_left = self.is_sure(right).then(|| told(left));
                let of_right = self.is_sure(left).then(|| told(right));
                and_told([of_left, of_right].into_iter().flatten().flatten().collect())
            }
            ExprKind::In(element, set) if self.has_sure_elements(set) => and_told(told(element)),
            _ => formula.clone(),
        }
    }

    /// Adds what an expression needs; `whole` says that its own sort counts where it stands.
    fn add(&self, e: &Expr, whole: bool, out: &mut Vec<Expr>) {
        use ExprKind as K;
        // A formula is there to be true or false.
        let whole = (whole || e.sort == Sort::Bool) && !is_plain(&e.sort);
        match &e.kind {
            K::Local(id) => {
                if whole && self.unbounded.borrow().contains(id) {
                    out.push(expr::bool(false, e.span));
                }
            }
            K::Variable(id, _) => {
                if whole && self.open.contains(id) {
                    self.missing.borrow_mut().insert(*id);
                    out.push(expr::bool(false, e.span));
                }
            }
            K::Not(inner) | K::Negate(inner) => self.add(inner, true, out),
            K::And(items) => self.junction(items, true, out),
            // `p \/ ~p` is true whatever `p` is about.
            K::Or(items) if has_opposites(items) => {}
            K::Or(items) => self.junction(items, false, out),
            K::Implies(premise, conclusion) => {
                self.add(premise, true, out);
                self.under(premise, true, conclusion, true, out);
            }
            K::If(condition, then, otherwise) => {
                self.add(condition, true, out);
                self.under(condition, true, then, whole, out);
                self.under(condition, false, otherwise, whole, out);
            }
            K::Quantifier(_, binders, body) => self.binding(binders, body, true, out),
            K::Choose(binder, body) => self.choice(e, binder, body, whole, out),
            K::In(element, set) => self.membership(element, set, out),
            K::Equal(left, right) => self.equation(left, right, out),
            K::SubsetEq(left, right) => {
                self.add(left, true, out);
                self.add(right, false, out);
            }
            K::Iff(left, right) | K::Compare(_, left, right) | K::Range(left, right) => {
                self.add(left, true, out);
                self.add(right, true, out);
            }
            K::Arithmetic(op, left, right) => {
                let counts = whole || self.about != About::Steps;
                self.add(left, counts, out);
                self.add(right, counts, out);
                if whole {
                    out.extend(second_operand(*op, right));
                }
            }
            K::SetFilter(binder, body) => {
                self.add_domains(std::slice::from_ref(binder), whole, out);
                self.within(std::slice::from_ref(binder), body, true, out);
            }
            K::Function(binder, body) => {
                self.add_domains(std::slice::from_ref(binder), whole, out);
                self.within(std::slice::from_ref(binder), body, whole, out);
            }
            K::SetMap(image, binders) => self.binding(binders, image, whole, out),
            K::Field(record, field) => {
                self.add(record, whole, out);
                if whole && let Sort::Record(id) = &record.sort {
                    out.extend(shapes::has_field(self.program, record, *id, *field));
                }
            }
            K::Index(function, argument) => self.lookup(function, argument, whole, out),
            K::Except(function, argument, value) => self.update(function, argument, value, whole, out),
            K::Len(sequence) => {
                self.add(sequence, whole, out);
                if whole {
                    out.push(expr::formula(K::IsSequence(sequence.clone()), e.span));
                }
            }
            K::Cardinality(set) => {
                self.add(set, whole, out);
                if whole {
                    out.push(expr::formula(K::IsFinite(set.clone()), e.span));
                }
            }
            K::Apply(operator, ..) if self.program.is_recursive(*operator) => {
                self.add_call(e, None, whole, out);
            }
            K::Apply(operator, args, time) => {
                for arg in args {
                    self.add(arg, true, out);
                }

                let placed = if whole { self.where_placed(e) } else { Vec::new() };
                if !placed.is_empty() {
                    self.application(*operator, args, *time, false, out);
                }
                let mut own = Vec::new();
                self.application(*operator, args, *time, whole, &mut own);
                let elsewhere = expr::and(placed.iter().map(expr::not), e.span);
                out.extend(own.iter().map(|need| expr::implies(&elsewhere, need)));
            }
            K::ConstantApply(_, args) => args.iter().for_each(|arg| self.add(arg, true, out)),
            K::Union(..)
            | K::Intersect(..)
            | K::Minus(..)
            | K::Powerset(_)
            | K::BigUnion(_)
            | K::SetEnum(_)
            | K::RecordSet(..)
            | K::FunctionSet(..)
            | K::Product(_)
            | K::SequenceSet(_)
            | K::Record(..)
            | K::FieldUpdate(..)
            | K::Tuple(_)
            | K::Component(..)
            | K::Domain(_)
            | K::IsFinite(_)
            | K::Sequence(_)
            | K::IsSequence(_) => e.for_each_child(&mut |child| self.add(child, whole, out)),
            // What is said of a step, or of whole behaviours, is taken apart before anybody asks.
            K::Unchanged(_)
            | K::ActionBox(..)
            | K::Always(_)
            | K::Temporal(..)
            | K::Bool(_)
            | K::Int(_)
            | K::Str(_)
            | K::Builtin(_)
            | K::Constant(_) => {}
        }
    }

    /// `[f EXCEPT ![x] = e]` is `f` where `x` is outside of its domain, whatever `e` is: so `@` needs nothing more.
    fn update(&self, function: &Expr, argument: &Expr, value: &Expr, whole: bool, out: &mut Vec<Expr>) {
        self.add(function, whole, out);
        self.add(argument, whole, out);
        let mut own = Vec::new();
        self.add(value, whole, &mut own);
        let is_inside = is_in_domain(&self.updated(function), argument);
        out.extend(own.into_iter().filter(|need| !(whole && alike(need, &is_inside))));
    }

    /// `f[x]`
    fn lookup(&self, function: &Expr, argument: &Expr, whole: bool, out: &mut Vec<Expr>) {
        match function.kind {
            ExprKind::Apply(own, ..)
                if self.program.recursion(own).is_some_and(|known| known.is_function) =>
            {
                self.add_call(function, Some(argument), whole, out);
                // That its own calls lie in its domain is shown where its recursion is shown to end.
                if self.inside.contains(&own) {
                    return self.add(argument, true, out);
                }
            }
            _ => self.add(function, whole, out),
        }
        self.add(argument, whole, out);
        if whole {
            out.push(is_in_domain(&self.updated(function), argument));
        }
    }

    /// What each item of a conjunction or disjunction needs where the others do not decide.
    fn junction(&self, items: &[Expr], conjunction: bool, out: &mut Vec<Expr>) {
        let ask = |item: &Expr, own: &mut Vec<Expr>| self.add(item, true, own);
        let undecided = |item: &Expr| if conjunction { item.clone() } else { expr::not(item) };
        self.beside_others(items, conjunction, &ask, &undecided, out);
    }

    /// What each item needs, by `ask`, where the others have this truth value, which `said` says of one. Of later items only
    /// those help that need nothing themselves, so that no two wait for each other.
    fn beside_others(
        &self,
        items: &[Expr],
        value: bool,
        ask: &dyn Fn(&Expr, &mut Vec<Expr>),
        said: &dyn Fn(&Expr) -> Expr,
        out: &mut Vec<Expr>,
    ) {
        let mut needs: Vec<Vec<Expr>> = Vec::with_capacity(items.len());
        self.apart(|| {
            for item in items {
                let mut own = Vec::new();
                ask(item, &mut own);
                needs.push(own);
                self.place(item, value);
            }
        });
        for (position, own) in needs.iter().enumerate().filter(|(_, own)| !own.is_empty()) {
            let helps = |other: usize| other < position || (other > position && needs[other].is_empty());
            let others = items.iter().enumerate().filter(|(other, _)| helps(*other));
            let others: Vec<Expr> = others.map(|(_, item)| said(item)).collect();
            push_under(&others, own.clone(), out);
        }
    }

    /// What a part needs where a condition has this truth value.
    fn under(&self, condition: &Expr, value: bool, part: &Expr, whole: bool, out: &mut Vec<Expr>) {
        let mut own = Vec::new();
        self.apart(|| {
            self.place(condition, value);
            self.add(part, whole, &mut own);
        });
        let premise = if value { condition.clone() } else { expr::not(condition) };
        push_under(&expr::conjuncts(&premise), own, out);
    }

    /// Does something after which as much is known of where names lie as before.
    fn apart<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = self.unbounded.borrow().clone();
        let done = work();
        self.unbounded.replace(before);
        done
    }

    /// Notes which names lie in a set where a formula has this truth value.
    fn place(&self, formula: &Expr, value: bool) {
        if self.unbounded.borrow().is_empty() {
            return;
        }
        match (&formula.kind, value) {
            (ExprKind::Not(inner), _) => self.place(inner, !value),
            (ExprKind::And(items), true) | (ExprKind::Or(items), false) => {
                for item in items {
                    self.place(item, value);
                }
            }
            (ExprKind::Equal(left, right), true) => {
                for (side, other) in [(left, right), (right, left)] {
                    if let ExprKind::Local(id) = side.kind
                        && self.is_sure(other)
                    {
                        self.unbounded.borrow_mut().retain(|own| *own != id);
                    }
                }
            }
            (ExprKind::In(element, set) | ExprKind::SubsetEq(element, set), true) => {
                if let ExprKind::Local(id) = element.kind
                    && self.has_sure_elements(set)
                {
                    self.unbounded.borrow_mut().retain(|own| *own != id);
                }
            }
            _ => {}
        }
    }

    /// What the domains of binders need: what ranges over them has a value of its sort if they have.
    fn add_domains(&self, binders: &[Binder], whole: bool, out: &mut Vec<Expr>) {
        for domain in binders.iter().filter_map(|binder| binder.domain.as_ref()) {
            self.add(domain, whole, out);
        }
    }

    fn binding(&self, binders: &[Binder], body: &Expr, whole: bool, out: &mut Vec<Expr>) {
        self.add_domains(binders, true, out);
        self.within(binders, body, whole, out);
    }

    /// What a body needs for all values of the names that are bound.
    fn within(&self, binders: &[Binder], body: &Expr, whole: bool, out: &mut Vec<Expr>) {
        self.for_all(binders, out, |own| self.add(body, whole, own));
    }

    fn for_all(&self, binders: &[Binder], out: &mut Vec<Expr>, ask: impl FnOnce(&mut Vec<Expr>)) {
        let is_empty = |set: &Expr| matches!(&set.kind, ExprKind::SetEnum(items) if items.is_empty());
        if binders.iter().filter_map(|binder| binder.domain.as_ref()).any(is_empty) {
            return;
        }
        let from_unplaced =
            |binder: &&Binder| binder.domain.as_ref().is_some_and(|domain| self.is_unplaced(domain));
        let found: Vec<LocalId> = binders.iter().filter(from_unplaced).map(|binder| binder.local).collect();
        self.of_unplaced.borrow_mut().extend(found);
        let is_open =
            |binder: &&Binder| binder.domain.is_none() && !is_plain(&self.program.sort_of(binder.local));
        let mut own = Vec::new();
        self.apart(|| {
            self.unbounded.borrow_mut().extend(binders.iter().filter(is_open).map(|binder| binder.local));
            ask(&mut own);
        });
        for need in own {
            let free = expr::free_locals(&need);
            // `\A x \in S` tells that there is something to choose from `S`.
            let is_sought = |set: &Expr| {
                expr::any(
                    &need,
                    &mut |part| matches!(&part.kind, ExprKind::Quantifier(Quantifier::Exists, own, _) if own.iter().filter_map(|it| it.domain.as_ref()).any(|it| alike(it, set))),
                )
            };
            let is_used = |binder: &&Binder| {
                free.contains(&binder.local) || binder.domain.as_ref().is_some_and(is_sought)
            };
            let used: Vec<Binder> = binders.iter().filter(is_used).cloned().collect();
            out.push(expr::quantifier(Quantifier::Forall, used, need));
        }
    }

    /// `e \in {a, b}` are equations; what else a set holds is of its sort, and so must `e` be.
    fn membership(&self, element: &Expr, set: &Expr, out: &mut Vec<Expr>) {
        match &set.kind {
            ExprKind::SetEnum(items) => items.iter().for_each(|item| self.equation(element, item, out)),
            ExprKind::Union(left, right) => {
                self.membership(element, left, out);
                self.membership(element, right, out);
            }
            _ => {
                let is_param =
                    matches!(element.kind, ExprKind::Local(id) if self.params.borrow().contains(&id));
                self.add(element, true, out);
                self.add(set, is_param, out);
            }
        }
    }

    /// What is updated in the end, if the function is an update: both have one domain.
    fn updated(&self, function: &Expr) -> Expr {
        match &function.kind {
            ExprKind::Except(base, _, _) => self.updated(base),
            ExprKind::Apply(operator, args, time)
                if matches!(self.program.module.operators[*operator].body.kind, ExprKind::Except(..)) =>
            {
                self.updated(&self.program.unfold(*operator, args, *time))
            }
            _ => function.clone(),
        }
    }

    /// Whether something is a constant, or a part of one, that no assumption places.
    fn is_unplaced(&self, e: &Expr) -> bool {
        match &e.kind {
            ExprKind::Constant(id) => self.unplaced.contains(id),
            ExprKind::Local(id) => self.of_unplaced.borrow().contains(id),
            ExprKind::Index(of, _) | ExprKind::Field(of, _) | ExprKind::Component(of, _) => {
                self.is_unplaced(of)
            }
            _ => false,
        }
    }

    /// An equation holds or does not, whatever its sides are; but a bound name is a value of its sort, and what is
    /// compared part by part has these parts.
    fn equation(&self, left: &Expr, right: &Expr, out: &mut Vec<Expr>) {
        let is_name = |side: &Expr| matches!(side.kind, ExprKind::Local(_));
        let counts = is_structured(&left.sort) || left.sort == Sort::Bool;
        // Nobody says that there is no third component, or that it is a function at all. Records have further fields.
        let is_whole = !matches!(left.sort, Sort::Function(..) | Sort::Tuple(_));
        if !is_whole && (self.is_unplaced(left) || self.is_unplaced(right)) {
            out.push(expr::bool(false, left.span));
        }
        self.add(left, counts || is_name(right), out);
        self.add(right, counts || is_name(left), out);
    }

    fn application(&self, operator: OperatorId, args: &[Expr], time: Time, whole: bool, out: &mut Vec<Expr>) {
        let is_state_predicate = self.program.module.operators[operator].body.sort == Sort::Bool
            && !self.program.support(operator, Time::Now).is_empty();
        if self.about == About::Surface && is_state_predicate && self.program.is_opaque(operator) {
            return;
        }
        let (needs, missing) = self.of_operator(operator, whole);
        self.missing.borrow_mut().extend(missing);
        let params = self.program.module.operators[operator].params.iter().copied();
        let map: BTreeMap<LocalId, Expr> = params.zip(args.iter().cloned()).collect();
        for need in needs {
            let need = if time == Time::Next { expr::prime(self.program, &need) } else { need };
            out.push(expr::substitute(self.program, &need, &map));
        }
    }

    fn of_operator(&self, operator: OperatorId, whole: bool) -> Needs {
        if let Some(known) = self.needs.borrow().get(&(operator, whole)) {
            return known.clone();
        }
        let outer = (self.missing.replace(BTreeSet::new()), self.unbounded.replace(Vec::new()));
        let mut needs = Vec::new();
        let premises = self.premises.take();
        self.add(&self.program.module.operators[operator].body, whole, &mut needs);
        self.premises.replace(premises);
        self.unbounded.replace(outer.1);
        // What is needed twice is needed once: else it doubles with each definition that uses the one before twice.
        let distinct: IndexSet<Alike> = needs.into_iter().map(Alike).collect();
        let needs = distinct.into_iter().map(|need| need.0).collect();
        let found = (needs, self.missing.replace(outer.0));
        self.needs.borrow_mut().insert((operator, whole), found.clone());
        found
    }
}

/// Whether one of some formulas is the negation of another, which is true or false whatever its parts are.
fn has_opposites(items: &[Expr]) -> bool {
    let is_truth =
        |item: &Expr| matches!(item.kind, ExprKind::Equal(..) | ExprKind::In(..) | ExprKind::SubsetEq(..));
    let negated = |item: &Expr| match &item.kind {
        ExprKind::Not(inner) if is_truth(inner) => Some(inner.clone()),
        _ => None,
    };
    items.iter().filter_map(negated).any(|inner| items.iter().any(|item| alike(item, &inner)))
}

/// What is applied in the end, and to how many arguments before: `f[x][y]` is `f` and 2.
fn depth_of(function: &Expr) -> (Option<VariableId>, Option<ConstantId>, usize) {
    match &function.kind {
        ExprKind::Index(of, _) => {
            let (variable, constant, depth) = depth_of(of);
            (variable, constant, depth + 1)
        }
        ExprKind::Variable(id, _) => (Some(*id), None, 0),
        ExprKind::Constant(id) => (None, Some(*id), 0),
        _ => (None, None, 0),
    }
}

fn is_in_domain(function: &Expr, argument: &Expr) -> Expr {
    let domain = Sort::Set(argument.sort.clone().into());
    expr::is_in(argument, &Expr::new(ExprKind::Domain(function.clone()), domain, function.span))
}

/// Adds what is needed where premises hold. Those that quantify are left out, unless something has to exist: that asks
/// for more, and is easier to show.
fn push_under(premises: &[Expr], needs: Vec<Expr>, out: &mut Vec<Expr>) {
    for need in needs {
        let counts = |premise: &&Expr| need.has(Form::Binder) || !premise.has(Form::Binder);
        let premise = expr::and(premises.iter().filter(counts).cloned(), need.span);
        out.push(expr::implies(&premise, &need));
    }
}

/// What the second operand has to be, beside a number, for the operation to have a value.
fn second_operand(op: Arithmetic, operand: &Expr) -> Option<Expr> {
    let compare = |op| {
        let zero = Expr::new(ExprKind::Int(0), Sort::Int, operand.span);
        Some(expr::formula(ExprKind::Compare(op, zero, operand.clone()), operand.span))
    };
    match (op, &operand.kind) {
        (Arithmetic::Add | Arithmetic::Subtract | Arithmetic::Multiply, _) => None,
        (Arithmetic::Divide | Arithmetic::Modulo, ExprKind::Int(value)) if *value > 0 => None,
        (Arithmetic::Power, ExprKind::Int(value)) if *value >= 0 => None,
        (Arithmetic::Divide | Arithmetic::Modulo, _) => compare(Comparison::Less),
        (Arithmetic::Power, _) => compare(Comparison::LessEqual),
    }
}

/// Whether something is needed that nothing can give: a value of a sort that the expression need not be of.
pub(crate) fn is_impossible(needs: &[Expr]) -> bool {
    needs.iter().any(|need| {
        let mut inner = need;
        while let ExprKind::Quantifier(_, _, body) = &inner.kind {
            inner = body;
        }
        expr::is_bool(inner, false)
    })
}

/// Whether such a thing is needed where some premises hold.
pub(crate) fn may_be_impossible(need: &Expr) -> bool {
    match &need.kind {
        ExprKind::Quantifier(_, _, inner) | ExprKind::Implies(_, inner) => may_be_impossible(inner),
        _ => expr::is_bool(need, false),
    }
}
