//! Turns the expressions collected by the flow analysis into words: drops those that the grammar generates
//! anyway, abstracts free variables into parameters, and removes duplicates.
//!
//! Invariant: a word is valid at the top level of the module, because `LET` definitions are inlined.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are words")]

use std::collections::{BTreeMap, BTreeSet};

use eval::successors::Reads;
use indexmap::IndexMap;
use lang::print_typed::{expr as print, expr_naming};
use lang::sort::Sort;
use lang::typed::{Arithmetic, BuiltinSet, Expr, ExprKind as K, LocalId, Module, Quantifier, Symbol, Time};
use vcgen::expr::{any, conjuncts, free_locals, map_children, quantifier};

use super::flow::{MAX_PARTS, Met, Notes};
use super::roles::{Part, Role};
use super::weaken::weakened;
use super::windows::{anywhere, window};
use super::{Form, Usage, Vocabulary, Word, WordId};
use crate::expr::{is_literal, is_plain_name, is_scalar, name, opened};
use crate::protocol::is_place;

/// The maximum number of parameters of a word.
const MAX_PARAMS: usize = 4;
/// The number of expression nodes that cost as much as one state variable.
const PARTS_PER_COST: u32 = 10;

/// Builds the vocabulary, except for the bound variables of conjuncts.
pub(super) fn of(module: &mut Module, mut notes: Notes) -> Vocabulary {
    let met = std::mem::take(&mut notes.met);
    // All occurrences of a finite domain such as `1..N` share a role; those of `Nat` do not.
    let mut domains: BTreeMap<String, Role> = BTreeMap::new();
    for own in met.iter().filter(|own| own.usage == Usage::Domain && !is_endless(module, &own.expr)) {
        notes.roles.unify(own.role, *domains.entry(print(module, &own.expr)).or_insert(own.role));
    }
    let (found, known) = Default::default();
    let mut words = Words { reads: Reads::new(module), module, notes, found, known };
    for usage in [Usage::Literal, Usage::Domain, Usage::Phrase] {
        met.iter().filter(|own| own.usage == usage).for_each(|own| words.take(own));
    }
    words.windows(&met);
    let all = words.found.words.clone();
    for word in &all {
        for body in weakened(words.module, &mut words.notes, word, &all) {
            words.add(Word { body, cost: 1, ..word.clone() });
        }
    }
    words.finish()
}

struct Words<'m> {
    module: &'m mut Module,
    reads: Reads,
    notes: Notes,
    found: Vocabulary,
    /// The words, keyed by text and roles.
    known: BTreeMap<(String, Vec<Role>), WordId>,
}

impl Words<'_> {
    fn take(&mut self, met: &Met) {
        let e = &met.expr;
        match (met.usage, &e.sort) {
            (Usage::Literal, _) => self.general(e, met),
            (Usage::Domain, Sort::Set(of)) if **of == Sort::Int && is_endless(self.module, e) => {
                let naturals = Expr::new(K::Builtin(BuiltinSet::Nat), e.sort.clone(), e.span);
                let is_whole = matches!(opened(self.module, e).kind, K::Builtin(_));
                self.general(if is_whole { e } else { &naturals }, met);
            }
            (Usage::Domain, _) if is_listed(self.module, e) => self.general(e, met),
            (Usage::Domain | Usage::Window, _) => {}
            (Usage::Phrase, _) => self.phrase(met),
        }
    }

    /// Adds each window whose trailing counter is used in a lookup.
    fn windows(&mut self, met: &[Met]) {
        let phrases = || met.iter().filter(|own| own.usage == Usage::Phrase);
        for (counter, between) in phrases().filter_map(|guard| window(&guard.expr)) {
            let of_counter = self.notes.variables[counter];
            for lookup in phrases() {
                let mut free = lookup.free.clone();
                let mut named = |like: &Expr| {
                    let param = self.param(like);
                    free.insert(param, of_counter);
                    name(self.module, param)
                };
                let Some(anywhere) = anywhere(&lookup.expr, counter, &mut named) else { continue };
                self.general(&anywhere, &Met { free, ..lookup.clone() });
                let role = self.notes.roles.made_of([(Part::Element, of_counter)]);
                self.general(&between, &Met { usage: Usage::Window, role, ..lookup.clone() });
            }
        }
    }

    fn phrase(&mut self, met: &Met) {
        let e = &met.expr;
        if e.sort == Sort::Bool && !self.reads.of(e, Time::Now).is_empty() {
            // A condition on a quorum variable is quantified existentially over the quorums.
            let binders = self.notes.binders.iter().map(|(binder, _)| binder);
            let mut quorums = binders.filter(|binder| {
                met.free.contains_key(&binder.local)
                    && matches!(self.module.locals[binder.local].sort, Sort::Set(_))
                    && binder
                        .domain
                        .as_ref()
                        .is_some_and(|set| free_locals(set).is_empty() && is_listed(self.module, set))
            });
            if let Some(binder) = quorums.next().cloned() {
                self.general(&quantifier(Quantifier::Exists, vec![binder], e.clone()), met);
                return;
            }
        }
        if !self.is_phrase(e) {
            return;
        }
        if let K::Apply(..) | K::ConstantApply(..) = e.kind {
            let (mut roles, mut free) = (met.parts.iter(), BTreeMap::new());
            let call = map_children(e, &mut |arg| {
                let param = self.param(arg);
                free.extend(roles.next().map(|role| (param, *role)));
                name(self.module, param)
            });
            self.general(&call, &Met { free, ..met.clone() });
            let mut are_plain = true;
            e.for_each_child(&mut |arg| {
                are_plain &=
                    is_plain(arg) && !is_literal(arg) && !matches!(arg.kind, K::Tuple(_) | K::Record(..));
            });
            if are_plain {
                return;
            }
        }
        self.general(e, met);
    }

    /// Whether an expression is worth a word, because the grammar would not generate it anyway.
    fn is_phrase(&self, e: &Expr) -> bool {
        let reads_state = !self.reads.of(e, Time::Now).is_empty();
        let is_closed = free_locals(e).is_empty();
        let is_enumerated = |set: &Expr| matches!(set.kind, K::SetEnum(_));
        match (&e.kind, &e.sort) {
            (K::Constant(_), _) => true,
            (K::Index(_, key), _) => {
                reads_state
                    && (is_literal(key)
                        || matches!(key.kind, K::Index(..) | K::Apply(..) | K::Len(_) | K::Arithmetic(..)))
            }
            (K::In(record, _), _) if matches!(record.kind, K::Record(..)) => reads_state,
            (K::SetEnum(items), Sort::Set(of)) => items.len() > 1 && is_scalar(of) && is_closed,
            (K::SetFilter(..), _) if is_endless(self.module, e) && e.sort == Sort::Set(Sort::Int.into()) => {
                false
            }
            (_, Sort::Set(_)) if !reads_state && is_closed => is_listed(self.module, e),
            (K::Apply(_, args, _), Sort::Function(..)) => args.is_empty(),
            (K::Apply(..), Sort::Tuple(_) | Sort::Record(_)) => {
                !matches!(opened(self.module, e).kind, K::Tuple(_) | K::Record(..))
                    || is_closed && !reads_state
            }
            (_, Sort::Function(..) | Sort::Tuple(_)) => false,
            (K::Apply(..) | K::ConstantApply(..) | K::Arithmetic(Arithmetic::Modulo, ..), _) => true,
            (K::Quantifier(Quantifier::Exists, ..) | K::SetFilter(..), _) if is_lookup(e) => false,
            (K::Quantifier(..), _) => reads_state,
            (K::Union(a, b) | K::Minus(a, b), _) => reads_state && !is_enumerated(a) && !is_enumerated(b),
            (K::SetFilter(..) | K::SetMap(..) | K::BigUnion(_) | K::Choose(..) | K::Cardinality(_), _) => {
                reads_state
            }
            (K::Arithmetic(_, a, b), _) => {
                is_closed && !reads_state || !matches!(b.kind, K::Int(_)) && is_plain(a) && is_plain(b)
            }
            (K::Equal(a, b) | K::Compare(_, a, b) | K::In(a, b) | K::SubsetEq(a, b), _) => {
                reads_state && !(is_closed && is_place(e)) && !(is_plain(a) && is_plain(b))
            }
            _ => false,
        }
    }

    /// Adds a word for an expression, turning its free variables and their fields into parameters.
    fn general(&mut self, e: &Expr, met: &Met) {
        let Some(e) = written_out(self.module, e) else { return };
        let free: BTreeMap<LocalId, Role> =
            free_locals(&e).into_iter().filter_map(|local| Some((local, *met.free.get(&local)?))).collect();
        let mut params = IndexMap::new();
        let body = self.with_params(&e, &free, &mut params);
        let is_costly = |part: &Expr| {
            let mut sets = part.binders().iter().filter_map(|binder| binder.domain.as_ref());
            matches!(part.kind, K::Temporal(..) | K::Always(_) | K::FunctionSet(..) | K::RecordSet(..))
                || sets.any(|set| matches!(&set.kind, K::Powerset(of) if !is_plain(of)))
        };
        if params.len() > MAX_PARAMS || any(&body, &mut { is_costly }) {
            return;
        }
        let is_short = match &body.kind {
            K::Index(_, key) => is_literal(key),
            kind => matches!(
                kind,
                K::Apply(..) | K::ConstantApply(..) | K::Constant(_) | K::SetEnum(_) | K::Cardinality(_)
            ),
        };
        let cost = match met.usage {
            Usage::Phrase => (1 + body.n_parts() / PARTS_PER_COST).max(1 + u32::from(!is_short)),
            Usage::Literal | Usage::Domain | Usage::Window => 0,
        };
        let (params, role) = (params.into_values().collect(), self.notes.roles.root(met.role));
        self.add(Word { body, params, role, usage: met.usage, variables: Vec::new(), cost });
    }

    fn with_params(
        &mut self,
        e: &Expr,
        free: &BTreeMap<LocalId, Role>,
        params: &mut IndexMap<(LocalId, Option<usize>), (LocalId, Role)>,
    ) -> Expr {
        let (whole, field) = match &e.kind {
            K::Field(whole, at) | K::Component(whole, at) => (whole, Some(*at)),
            _ => (e, None),
        };
        match whole.kind {
            K::Local(local) if free.contains_key(&local) => {
                let roles = &mut self.notes.roles;
                let whole = roles.root(free[&local]);
                let role = field.map_or(whole, |at| roles.part(whole, Part::Field(at)));
                let (param, _) = *params.entry((local, field)).or_insert_with(|| (self.param(e), role));
                name(self.module, param)
            }
            _ => map_children(e, &mut |child| self.with_params(child, free, params)),
        }
    }

    fn param(&mut self, like: &Expr) -> LocalId {
        self.module.locals.push(Symbol { name: "x".to_owned(), sort: like.sort.clone(), span: like.span })
    }

    fn add(&mut self, word: Word) {
        let key = self.key(&word.body, &word.params, word.role);
        let variables = self.reads.of(&word.body, Time::Now).into_iter().collect();
        self.known.entry(key).or_insert_with(|| self.found.words.push(Word { variables, ..word }));
    }

    fn key(&mut self, body: &Expr, params: &[(LocalId, Role)], role: Role) -> (String, Vec<Role>) {
        let own = match body.sort {
            Sort::Bool => None,
            Sort::Set(_) => Some(self.notes.roles.part(role, Part::Element)),
            _ => Some(role),
        };
        let named = |local: LocalId| match params.iter().position(|(param, _)| *param == local) {
            Some(position) => format!("#{position}"),
            None => self.module.locals[local].name.clone(),
        };
        (expr_naming(self.module, &named, body), params.iter().map(|(_, role)| *role).chain(own).collect())
    }

    fn form(&mut self, record: &Expr, role: Role) -> Option<Form> {
        let K::Record(id, shape, items) = &record.kind else { return None };
        let mut fields = BTreeMap::new();
        for (at, item) in self.module.sorts.records[*id].shapes[*shape].clone().into_iter().zip(items) {
            let own = self.notes.roles.part(role, Part::Field(at));
            let key = self.key(item, &[], own);
            let word = self.known.get(&key).copied();
            fields.insert(at, word.filter(|word| self.found.words[*word].usage == Usage::Literal));
        }
        Some(Form { role: self.notes.roles.root(role), fields })
    }

    fn finish(mut self) -> Vocabulary {
        let records = std::mem::take(&mut self.notes.records);
        let forms = records.iter().filter_map(|(record, role)| self.form(record, *role)).collect();
        let Notes { roles, variables, binders, counters, sequences, partial, has_sizes, .. } = self.notes;
        let mut written: BTreeMap<Role, Vec<String>> = BTreeMap::new();
        for (binder, role) in binders {
            written.entry(roles.root(role)).or_default().push(self.module.locals[binder.local].name.clone());
        }
        let roots = |all: Vec<Role>| all.into_iter().map(|role| roles.root(role)).collect::<BTreeSet<_>>();
        let [counters, sequences, partial] = [counters, sequences, partial].map(roots);
        let variables = variables.iter().map(|role| roles.root(*role)).collect();
        Vocabulary { forms, roles, variables, counters, sequences, partial, written, has_sizes, ..self.found }
    }
}

/// Whether an expression consists only of names, literals, accessors and constructors.
fn is_plain(e: &Expr) -> bool {
    !any(e, &mut |part| match &part.kind {
        K::Local(_)
        | K::Variable(..)
        | K::Constant(_)
        | K::Int(_)
        | K::Str(_)
        | K::Bool(_)
        | K::Negate(_)
        | K::Index(..)
        | K::Field(..)
        | K::Component(..)
        | K::Len(_)
        | K::Record(..)
        | K::Tuple(_) => false,
        K::Apply(_, items, _) | K::SetEnum(items) | K::Sequence(items) => !items.is_empty(),
        _ => true,
    })
}

/// Whether an expression only selects the elements of a set that have given values in some fields.
fn is_lookup(e: &Expr) -> bool {
    let ([binder], K::Quantifier(_, _, body) | K::SetFilter(_, body)) = (e.binders(), &e.kind) else {
        return false;
    };
    let is_field = |side: &Expr| matches!(&side.kind, K::Field(of, _) if matches!(of.kind, K::Local(own) if own == binder.local));
    conjuncts(body)
        .iter()
        .all(|part| matches!(&part.kind, K::Equal(field, value) if is_field(field) && is_plain(value)))
}

/// Whether a set expression is built from an infinite set.
fn is_endless(module: &Module, set: &Expr) -> bool {
    any(set, &mut |part| match &part.kind {
        K::Builtin(builtin) => *builtin != BuiltinSet::Boolean,
        K::SequenceSet(_) => true,
        K::Apply(id, args, _) if args.is_empty() && !module.operators[*id].recursive => {
            is_endless(module, &module.operators[*id].body)
        }
        _ => false,
    })
}

/// Whether a set is small in a small instance: a constant, or a finite set of scalars or of sets of scalars
/// that is not a power set.
fn is_listed(module: &Module, set: &Expr) -> bool {
    let Sort::Set(of) = &set.sort else { return false };
    match (&opened(module, set).kind, &**of) {
        (K::Constant(_), _) => true,
        (K::Powerset(_), _) => false,
        (_, Sort::Set(inner)) => is_scalar(inner) && !is_endless(module, set),
        (_, of) => is_scalar(of) && !is_endless(module, set),
    }
}

/// Inlines the operators that cannot be called by name at the top level. Returns `None` if the result is too
/// large.
fn written_out(module: &Module, e: &Expr) -> Option<Expr> {
    if let K::Apply(id, ..) = &e.kind
        && !is_plain_name(&module.operators[*id].name)
    {
        let body = opened(module, e);
        return (!body.same_node(e) && body.n_parts() <= MAX_PARTS).then(|| written_out(module, &body))?;
    }
    if let K::Component(tuple, at) = &e.kind
        && let K::Tuple(items) = &tuple.kind
    {
        return written_out(module, &items[*at]);
    }
    let mut is_whole = true;
    let found = map_children(e, &mut |child| {
        let own = is_whole.then(|| written_out(module, child)).flatten();
        is_whole = own.is_some();
        own.unwrap_or_else(|| child.clone())
    });
    (is_whole && found.n_parts() <= MAX_PARTS).then_some(found)
}
