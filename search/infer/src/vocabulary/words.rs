//! Turns the expressions collected by the flow analysis into words: drops those that the grammar generates
//! anyway, abstracts free variables into parameters, and removes duplicates.
//!
//! Invariant: a word is valid at the top level of the module, because `LET` definitions are inlined.
//!
//! A *word* is an expression of the module that inferred clauses may use, and a *phrase* is a word other than
//! a literal or a quantifier domain. A *window* is the interval between two counters. A *role* is a class of
//! values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are words")]

use std::collections::{BTreeMap, BTreeSet};

use eval::successors::Reads;
use indexmap::IndexMap;
use lang::print_typed::{expr as print, expr_naming};
use lang::sort::Sort;
use lang::typed::{Arithmetic, BuiltinSet, Expr, ExprKind as K, LocalId, Module, Quantifier, Symbol, Time};
use vcgen::expr::visit_reachable;
use vcgen::expr::{any, conjuncts, free_locals, is_in, map_children, quantifier};

use super::flow::{FlowFacts, MAX_PARTS, Occurrence};
use super::loops::{loop_of_guard, partial_results, prefix_bound, replace_bound};
use super::roles::{Part, Role};
use super::senders::counts_of_senders;
use super::sequences::{Projection, QUEUE, add_selection, concatenation};
use super::weaken::weaken_quorum_condition;
use super::windows::{generalize_lookup, window_of_guard};
use super::{RecordForm, Vocabulary, Word, WordId, WordKind};
use crate::expr::{fresh_for, is_literal, is_plain_name, is_scalar, local_expr, part_sorts, unfold_call};
use crate::protocol::is_type_constraint;

/// The maximum number of parameters of a word.
const MAX_PARAMS: usize = 4;
/// The number of expression nodes that cost as much as one state variable.
const PARTS_PER_COST: u32 = 10;
/// The same for a predicate without parameters, whose definitions are unfolded to a depth, and its largest cost.
const UNFOLDED_PARTS_PER_COST: u32 = 25;
const MAX_UNFOLDINGS: usize = 3;
const MAX_PREDICATE_COST: u32 = 5;

/// Builds the vocabulary, except for the bound variables of conjuncts.
pub(super) fn build_vocabulary(module: &mut Module, mut notes: FlowFacts, instances: &[&str]) -> Vocabulary {
    let occurrences = std::mem::take(&mut notes.occurrences);
    // All occurrences of a finite domain such as `1..N` share a role; those of `Nat` do not.
    let mut domains: BTreeMap<String, Role> = BTreeMap::new();
    for occurrence in occurrences.iter().filter(|occurrence| {
        occurrence.usage == WordKind::Domain && !mentions_infinite_set(module, &occurrence.expr)
    }) {
        notes.roles.unify(
            occurrence.role,
            *domains.entry(print(module, &occurrence.expr)).or_insert(occurrence.role),
        );
    }
    let (found, known) = Default::default();
    let mut words = VocabularyBuilder {
        reads: Reads::new(module),
        module,
        instances,
        facts: notes,
        vocabulary: found,
        known,
    };
    for usage in [WordKind::Literal, WordKind::Domain, WordKind::Phrase] {
        occurrences
            .iter()
            .filter(|occurrence| occurrence.usage == usage)
            .for_each(|occurrence| words.add_occurrence(occurrence));
    }
    words.add_windows(&occurrences);
    words.add_partial_results(&occurrences);
    words.add_prefix_conditions(&occurrences);
    words.add_concatenations(&occurrences);
    words.add_counts_of_senders();
    let all = words.vocabulary.words.clone();
    for word in &all {
        for body in weaken_quorum_condition(words.module, &mut words.facts, word, &all) {
            words.add(Word { body, cost: 1, kind: WordKind::PossibleQuorum, ..word.clone() });
        }
    }
    words.finish()
}

struct VocabularyBuilder<'m> {
    module: &'m mut Module,
    /// The named instances without parameters, whose definitions a conjunct can use.
    instances: &'m [&'m str],
    reads: Reads,
    facts: FlowFacts,
    vocabulary: Vocabulary,
    /// The words, keyed by text and roles.
    known: BTreeMap<(String, Vec<Role>), WordId>,
}

impl VocabularyBuilder<'_> {
    fn add_occurrence(&mut self, occurrence: &Occurrence) {
        let e = &occurrence.expr;
        match (occurrence.usage, &e.sort) {
            (WordKind::Literal, _) => self.add_generalized(e, occurrence),
            (WordKind::Domain, Sort::Set(of))
                if **of == Sort::Int && mentions_infinite_set(self.module, e) =>
            {
                let naturals = Expr::new(K::Builtin(BuiltinSet::Nat), e.sort.clone(), e.span);
                let is_whole = matches!(unfold_call(self.module, e).kind, K::Builtin(_));
                self.add_generalized(if is_whole { e } else { &naturals }, occurrence);
            }
            (WordKind::Domain, _) if is_small_set(self.module, e) => self.add_generalized(e, occurrence),
            (WordKind::Domain | WordKind::Window | WordKind::PossibleQuorum, _) => {}
            (WordKind::Phrase, _) => self.add_phrase(occurrence),
        }
    }

    /// Adds each window whose trailing counter is used in a lookup.
    fn add_windows(&mut self, occurrences: &[Occurrence]) {
        let phrases = || occurrences.iter().filter(|occurrence| occurrence.usage == WordKind::Phrase);
        for (counter, between) in phrases().filter_map(|guard| window_of_guard(&guard.expr)) {
            let of_counter = self.facts.variables[counter];
            for lookup in phrases() {
                let mut free = lookup.free.clone();
                let mut named = |like: &Expr| {
                    let param = self.param(like);
                    free.insert(param, of_counter);
                    local_expr(self.module, param)
                };
                let Some(anywhere) = generalize_lookup(&lookup.expr, counter, &mut named) else { continue };
                self.add_generalized(&anywhere, &Occurrence { free, ..lookup.clone() });
                let role = self.facts.roles.with_parts([(Part::Element, of_counter)]);
                self.add_generalized(
                    &between,
                    &Occurrence { usage: WordKind::Window, role, ..lookup.clone() },
                );
            }
        }
    }

    /// Adds the numbers and sets that the module computes from the bound of a loop, for its counter instead.
    fn add_partial_results(&mut self, occurrences: &[Occurrence]) {
        let phrases = || occurrences.iter().filter(|occurrence| occurrence.usage == WordKind::Phrase);
        let mut loops: Vec<_> = phrases().filter_map(|guard| loop_of_guard(&guard.expr)).collect();
        loops.retain(|(counter, _)| {
            let K::Variable(id, _) = counter.kind else { return false };
            let FlowFacts { roles, counters, variables, .. } = &self.facts;
            counters.iter().any(|role| roles.root(*role) == roles.root(variables[id]))
        });
        for result in phrases().filter(|it| matches!(it.expr.sort, Sort::Int | Sort::Set(_))) {
            if self.is_phrase(&result.expr) && !self.reads.of(&result.expr, Time::Now).is_empty() {
                for (counter, bound) in &loops {
                    for (partial, guard) in partial_results(&result.expr, counter, bound) {
                        if let Some(word) = self.generalize(&partial, result) {
                            self.add(Word {
                                guard: inline_local_operators(self.module, self.instances, &guard),
                                ..word
                            });
                        }
                    }
                }
            }
        }
    }

    /// For a condition on the numbers up to a variable, adds the same for any other bound. It must usually hold
    /// of each value that the variable may take next.
    fn add_prefix_conditions(&mut self, occurrences: &[Occurrence]) {
        for condition in occurrences.iter().filter(|it| it.usage == WordKind::Phrase) {
            let Some((id, bound)) = prefix_bound(&condition.expr) else { continue };
            let (param, mut free) = (self.param(bound), condition.free.clone());
            free.insert(param, self.facts.variables[id]);
            let general = replace_bound(&condition.expr, bound, &local_expr(self.module, param));
            self.add_generalized(&general, &Occurrence { free, ..condition.clone() });
        }
    }

    /// Adds a cheaper variant of each word that counts messages, which counts their senders.
    fn add_counts_of_senders(&mut self) {
        let mut processes = Vec::new();
        for (_, word) in self.vocabulary.words_of_kind(WordKind::Domain) {
            if let Sort::Set(of) = &word.body.sort {
                processes.push((**of).clone());
            }
        }
        for (id, word) in self.vocabulary.words.clone().iter_enumerated() {
            let variants = counts_of_senders(self.module, &word.body, &processes);
            let variants: Vec<Expr> = variants
                .iter()
                .filter_map(|it| inline_local_operators(self.module, self.instances, it))
                .collect();
            if word.kind == WordKind::Phrase && word.body.sort == Sort::Bool && !variants.is_empty() {
                self.vocabulary.words[id].cost += 1;
                for body in variants {
                    self.add(Word { body, ..word.clone() });
                }
            }
        }
    }

    /// Adds concatenation for each kind of item that occurs in sequences of several roles.
    fn add_concatenations(&mut self, occurrences: &[Occurrence]) {
        let sequences: BTreeSet<Role> =
            self.facts.sequences.iter().map(|it| self.facts.roles.root(*it)).collect();
        let mut by_item: BTreeMap<Role, BTreeMap<Role, &Expr>> = BTreeMap::new();
        for Occurrence { expr, role, .. } in occurrences {
            let role = self.facts.roles.root(*role);
            if sequences.contains(&role) && is_plain(expr) && !self.reads.of(expr, Time::Now).is_empty() {
                by_item.entry(self.facts.roles.part(role, Part::Result)).or_default().insert(role, expr);
            }
        }

        let all: Vec<(Role, Role, &Expr)> = (by_item.iter())
            .flat_map(|(item, by_role)| by_role.iter().map(|(role, like)| (*item, *role, *like)))
            .collect();
        for (item, by_role) in &by_item {
            let Some((role, like)) = by_role.iter().nth(1) else { continue };
            for n_parts in 2..by_role.len().clamp(3, MAX_PARAMS) {
                self.add_concatenation(*role, like, n_parts, None);
            }

            for (record, queue_role, queue) in &all {
                for field in self.projectable_fields((*record, queue), (*item, like)) {
                    let projection = Projection { sort: &queue.sort, field, selection: None };
                    for n_parts in 2..(by_role.len() + 1).min(MAX_PARAMS) {
                        self.add_concatenation(*role, like, n_parts, Some((projection, *queue_role, None)));
                    }

                    for (key, key_role) in self.key_fields((*record, queue), field) {
                        let selection = add_selection(self.module, &queue.sort, key, queue.span);
                        let keyed = (Projection { selection, ..projection }, *queue_role, Some(key_role));
                        self.add_concatenation(*role, like, 2, Some(keyed));
                    }
                }
            }
        }
    }

    /// The fields of the items of a queue that fit the items of a sequence. Each comes with the role of its items.
    fn projectable_fields(&mut self, queue: (Role, &Expr), sequence: (Role, &Expr)) -> Vec<usize> {
        let (Sort::Function(_, record), Sort::Function(_, item)) = (&queue.1.sort, &sequence.1.sort) else {
            return Vec::new();
        };
        let fields = part_sorts(self.module, record).into_iter().enumerate();
        let fits = |(at, sort): &(usize, Sort)| {
            *sort == **item && self.facts.roles.part(queue.0, Part::Field(*at)) == sequence.0
        };
        fields.filter(fits).map(|(at, _)| at).collect()
    }

    /// The other fields of the items of a queue that may tell its channels apart, each with its role.
    fn key_fields(&mut self, (record, queue): (Role, &Expr), projected: usize) -> Vec<(usize, Role)> {
        let Sort::Function(_, sort) = &queue.sort else { return Vec::new() };
        let fields = part_sorts(self.module, sort).into_iter().enumerate();
        let keys = fields.filter(|(at, sort)| *at != projected && is_scalar(sort));
        keys.map(|(at, _)| (at, self.facts.roles.part(record, Part::Field(at)))).collect()
    }

    /// Adds one concatenation. A projection comes with the roles of its queue and its key.
    fn add_concatenation(
        &mut self,
        role: Role,
        like: &Expr,
        n_parts: usize,
        queue: Option<(Projection<'_>, Role, Option<Role>)>,
    ) {
        let projected = queue.map(|(projection, ..)| projection);
        let Some((body, params)) = concatenation(self.module, &like.sort, n_parts, projected, like.span)
        else {
            return;
        };
        self.reads = Reads::new(self.module);

        let mut params: Vec<(LocalId, Role)> = params.into_iter().map(|param| (param, role)).collect();
        if let Some((_, of_queue, of_key)) = queue {
            params[QUEUE].1 = of_queue;
            if let Some(of_key) = of_key {
                params[n_parts + 1].1 = of_key;
            }
        }
        self.add(Word::phrase(body, params, role, 0));
    }

    /// Adds the predicate `x \in S` for each operand `S` of a union of constant sets, such as a type with a
    /// model value for "none".
    fn add_alternatives(&mut self, occurrence: &Occurrence) {
        let e = &occurrence.expr;
        let (K::Union(left, right), Sort::Set(of)) = (&e.kind, &e.sort) else { return };
        if !free_locals(e).is_empty() || !self.reads.of(e, Time::Now).is_empty() {
            return;
        }
        let role = self.facts.roles.part(occurrence.role, Part::Element);
        for set in [left, right] {
            let plain = set.as_conversion(&self.module.sorts).unwrap_or(set);
            let is_covered = matches!(plain.kind, K::Union(..) | K::SetEnum(_) | K::RecordSet(..));
            if let Some(set) =
                inline_local_operators(self.module, self.instances, set).filter(|_| !is_covered)
            {
                let param = self.module.locals.push(Symbol {
                    name: "x".to_owned(),
                    sort: (**of).clone(),
                    span: e.span,
                });
                let (body, params) = (is_in(&local_expr(self.module, param), &set), vec![(param, role)]);
                self.add(Word::phrase(body, params, role, 1));
            }
        }
    }

    fn add_phrase(&mut self, occurrence: &Occurrence) {
        let e = &occurrence.expr;
        self.add_alternatives(occurrence);
        if e.sort == Sort::Bool && !self.reads.of(e, Time::Now).is_empty() {
            // A condition on a quorum variable is quantified existentially over the quorums.
            let binders = self.facts.binders.iter().map(|(binder, _)| binder);
            let mut quorums = binders.filter(|binder| {
                occurrence.free.contains_key(&binder.local)
                    && matches!(self.module.locals[binder.local].sort, Sort::Set(_))
                    && binder
                        .domain
                        .as_ref()
                        .is_some_and(|set| free_locals(set).is_empty() && is_small_set(self.module, set))
            });
            if let Some(binder) = quorums.next().cloned() {
                self.add_generalized(&quantifier(Quantifier::Exists, vec![binder], e.clone()), occurrence);
                return;
            }
        }
        // A `LET` definition often only abbreviates a term that the grammar generates anyway.
        let is_abbreviation = inline_local_operators(self.module, self.instances, e)
            .is_some_and(|inlined| is_plain_atom(&inlined) && !self.is_phrase(&inlined));
        if !self.is_phrase(e) || is_abbreviation || self.is_neighbor_lookup(occurrence) {
            return;
        }
        if let K::Apply(..) | K::ConstantApply(..) = e.kind {
            let (mut roles, mut free) = (occurrence.parts.iter(), BTreeMap::new());
            let call = map_children(e, &mut |arg| {
                let param = self.param(arg);
                free.extend(roles.next().map(|role| (param, *role)));
                local_expr(self.module, param)
            });
            self.add_generalized(&call, &Occurrence { free, ..occurrence.clone() });
            let mut are_plain = true;
            e.for_each_child(&mut |arg| {
                are_plain &=
                    is_plain(arg) && !is_literal(arg) && !matches!(arg.kind, K::Tuple(_) | K::Record(..));
            });
            // A total such as `Sum(f, S)` costs too much when it is assembled from its arguments.
            let is_total = e.sort == Sort::Int && free_locals(e).is_empty();
            if are_plain && !is_total {
                return;
            }
        }
        self.add_generalized(e, occurrence);
    }

    /// Whether an argument is a literal, perhaps of a function whose arguments are of several kinds.
    fn is_literal_key(&self, key: &Expr) -> bool {
        is_literal(key.as_injection(&self.module.sorts).unwrap_or(key))
    }

    /// Whether an expression is `s[i + 1]` or the like, for a sequence and a bound variable. Clauses about
    /// neighbors pass for inductive on short sequences, but their proof needs an induction over the indices.
    fn is_neighbor_lookup(&self, occurrence: &Occurrence) -> bool {
        let (K::Index(_, key), [function, ..]) = (&occurrence.expr.kind, &occurrence.parts[..]) else {
            return false;
        };
        let FlowFacts { roles, sequences, .. } = &self.facts;
        matches!(&key.kind, K::Arithmetic(_, index, _) if matches!(index.kind, K::Local(_)))
            && sequences.iter().any(|role| roles.root(*role) == roles.root(*function))
    }

    /// Whether an expression is worth a word, because the grammar would not generate it anyway.
    fn is_phrase(&self, e: &Expr) -> bool {
        let reads_state = !self.reads.of(e, Time::Now).is_empty();
        let is_closed = free_locals(e).is_empty();
        if e.as_conversion(&self.module.sorts).is_some() {
            return false;
        }
        let is_enumerated = |set: &Expr| matches!(set.kind, K::SetEnum(_));
        match (&e.kind, &e.sort) {
            (K::Constant(_), _) => true,
            (K::Index(_, key), _) => {
                reads_state
                    && (self.is_literal_key(key)
                        || matches!(key.kind, K::Index(..) | K::Apply(..) | K::Len(_) | K::Arithmetic(..)))
            }
            (K::In(record, _), _) if matches!(record.kind, K::Record(..)) => reads_state,
            (K::SetEnum(items), Sort::Set(of)) => items.len() > 1 && is_scalar(of) && is_closed,
            (K::SetFilter(..), _)
                if mentions_infinite_set(self.module, e) && e.sort == Sort::Set(Sort::Int.into()) =>
            {
                false
            }
            (_, Sort::Set(_)) if !reads_state && is_closed => is_small_set(self.module, e),
            (K::Apply(_, args, _), Sort::Function(..)) => args.is_empty(),
            (K::Apply(..), Sort::Tuple(_) | Sort::Record(_)) => {
                !matches!(unfold_call(self.module, e).kind, K::Tuple(_) | K::Record(..))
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
                reads_state && !(is_closed && is_type_constraint(e)) && !(is_plain(a) && is_plain(b))
            }
            _ => false,
        }
    }

    fn add_generalized(&mut self, e: &Expr, occurrence: &Occurrence) {
        if let Some(word) = self.generalize(e, occurrence) {
            self.add(word);
        }
    }

    /// Makes a word of an expression, turning its free variables and their fields into parameters.
    fn generalize(&mut self, e: &Expr, occurrence: &Occurrence) -> Option<Word> {
        let e = inline_local_operators(self.module, self.instances, e)?;
        let free: BTreeMap<LocalId, Role> = free_locals(&e)
            .into_iter()
            .filter_map(|local| Some((local, *occurrence.free.get(&local)?)))
            .collect();
        let mut params = IndexMap::new();
        let body = self.with_params(&e, &free, &mut params);
        let is_costly = |part: &Expr| {
            let mut sets = part.binders().iter().filter_map(|binder| binder.domain.as_ref());
            matches!(part.kind, K::Temporal(..) | K::Always(_) | K::FunctionSet(..) | K::RecordSet(..))
                || sets.any(|set| matches!(&set.kind, K::Powerset(of) if !is_plain(of)))
        };
        if params.len() > MAX_PARAMS
            || any(&body, &mut { is_costly })
            || has_arbitrary_choice(self.module, &body)
        {
            return None;
        }
        let is_short = match &body.kind {
            K::Index(_, key) => self.is_literal_key(key),
            kind => matches!(
                kind,
                K::Apply(..) | K::ConstantApply(..) | K::Constant(_) | K::SetEnum(_) | K::Cardinality(_)
            ),
        };
        let cost = match occurrence.usage {
            // A large closed predicate is usually another property, which is as hard to prove as it is large.
            WordKind::Phrase if params.is_empty() && body.sort == Sort::Bool && is_short => (1
                + unfolded_size(self.module, &body, MAX_UNFOLDINGS) / UNFOLDED_PARTS_PER_COST)
                .min(MAX_PREDICATE_COST),
            WordKind::Phrase => (1 + body.n_nodes() / PARTS_PER_COST).max(1 + u32::from(!is_short)),
            WordKind::Literal | WordKind::Domain | WordKind::Window | WordKind::PossibleQuorum => 0,
        };
        let (params, role) = (params.into_values().collect(), self.facts.roles.root(occurrence.role));
        Some(Word { kind: occurrence.usage, ..Word::phrase(body, params, role, cost) })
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
                let roles = &mut self.facts.roles;
                let whole = roles.root(free[&local]);
                let role = field.map_or(whole, |at| roles.part(whole, Part::Field(at)));
                let (param, _) = *params.entry((local, field)).or_insert_with(|| (self.param(e), role));
                local_expr(self.module, param)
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
        self.known.entry(key).or_insert_with(|| self.vocabulary.words.push(Word { variables, ..word }));
    }

    fn key(&mut self, body: &Expr, params: &[(LocalId, Role)], role: Role) -> (String, Vec<Role>) {
        let result_role = match body.sort {
            Sort::Bool => None,
            Sort::Set(_) => Some(self.facts.roles.part(role, Part::Element)),
            _ => Some(role),
        };
        let named = |local: LocalId| match params.iter().position(|(param, _)| *param == local) {
            Some(position) => format!("#{position}"),
            None => self.module.locals[local].name.clone(),
        };
        (
            expr_naming(self.module, &named, body),
            params.iter().map(|(_, role)| *role).chain(result_role).collect(),
        )
    }

    fn record_form(&mut self, record: &Expr, role: Role) -> Option<RecordForm> {
        let K::Record(id, shape, items) = &record.kind else { return None };
        let mut fields = BTreeMap::new();
        for (at, item) in self.module.sorts.records[*id].shapes[*shape].clone().into_iter().zip(items) {
            let field_role = self.facts.roles.part(role, Part::Field(at));
            let key = self.key(item, &[], field_role);
            let word = self.known.get(&key).copied();
            fields.insert(at, word.filter(|word| self.vocabulary.words[*word].kind == WordKind::Literal));
        }
        Some(RecordForm { role: self.facts.roles.root(role), fields })
    }

    fn finish(mut self) -> Vocabulary {
        self.facts.measure_sources();
        let records = std::mem::take(&mut self.facts.records);
        let forms = records.iter().filter_map(|(record, role)| self.record_form(record, *role)).collect();
        let FlowFacts {
            roles,
            variables,
            binders,
            counters,
            sequences,
            partial,
            measured,
            function_domains,
            uses_cardinality: has_sizes,
            ..
        } = self.facts;
        let mut written: BTreeMap<Role, Vec<String>> = BTreeMap::new();
        for (binder, role) in binders {
            written.entry(roles.root(role)).or_default().push(self.module.locals[binder.local].name.clone());
        }
        let roots = |all: Vec<Role>| all.into_iter().map(|role| roles.root(role)).collect::<BTreeSet<_>>();
        let [counters, sequences, mut partial, measured] =
            [counters, sequences, partial, measured].map(roots);
        partial.retain(|role| {
            let built = function_domains.iter().filter(|(of, _)| roles.root(*of) == *role);
            let domains: BTreeSet<Option<String>> =
                built.map(|(_, domain)| domain.as_ref().map(|set| print(self.module, set))).collect();
            sequences.contains(role) || domains.len() != 1 || domains.contains(&None)
        });
        let variables = variables.iter().map(|role| roles.root(*role)).collect();
        Vocabulary {
            forms,
            roles,
            variables,
            counters,
            sequences,
            partial,
            measured,
            binder_names: written,
            uses_cardinality: has_sizes,
            ..self.vocabulary
        }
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

/// Whether an expression is plain, or compares plain ones.
fn is_plain_atom(e: &Expr) -> bool {
    match &e.kind {
        K::Equal(a, b) | K::Compare(_, a, b) | K::In(a, b) | K::SubsetEq(a, b) => is_plain(a) && is_plain(b),
        _ => is_plain(e),
    }
}

/// Whether an expression chooses a set or a fresh number that depends on a parameter. The evaluator's choice, often
/// the empty set or the least number, satisfies many formulas that do not follow from the specification.
fn has_arbitrary_choice(module: &Module, e: &Expr) -> bool {
    let mut is_found = false;
    visit_reachable(module, [e], |part| {
        is_found |= (matches!((&part.kind, &part.sort), (K::Choose(..), Sort::Set(_)))
            || !fresh_for(module, part).is_empty())
            && !free_locals(part).is_empty();
    });
    is_found
}

/// The number of nodes of an expression and of the definitions that it uses, up to a depth.
fn unfolded_size(module: &Module, e: &Expr, depth: usize) -> u32 {
    let mut size = e.n_nodes();
    any(e, &mut |part| {
        if let (K::Apply(id, ..), Some(depth)) = (&part.kind, depth.checked_sub(1)) {
            size = size.saturating_add(unfolded_size(module, &module.operators[*id].body, depth));
        }
        false
    });
    size
}

/// Whether an expression only selects the elements of a set that have given values in some fields.
fn is_lookup(e: &Expr) -> bool {
    let ([binder], K::Quantifier(_, _, body) | K::SetFilter(_, body)) = (e.binders(), &e.kind) else {
        return false;
    };
    let is_field = |side: &Expr| matches!(&side.kind, K::Field(of, _) if matches!(of.kind, K::Local(local) if local == binder.local));
    conjuncts(body)
        .iter()
        .all(|part| matches!(&part.kind, K::Equal(field, value) if is_field(field) && is_plain(value)))
}

/// Whether a set expression is built from an infinite set.
fn mentions_infinite_set(module: &Module, set: &Expr) -> bool {
    any(set, &mut |part| match &part.kind {
        K::Builtin(builtin) => *builtin != BuiltinSet::Boolean,
        K::SequenceSet(_) => true,
        K::Apply(id, args, _) if args.is_empty() && !module.operators[*id].recursive => {
            mentions_infinite_set(module, &module.operators[*id].body)
        }
        _ => false,
    })
}

/// Whether a set is small in a small instance: a constant, or a finite set of scalars or of sets of scalars
/// that is not a power set.
fn is_small_set(module: &Module, set: &Expr) -> bool {
    let Sort::Set(of) = &set.sort else { return false };
    match (&unfold_call(module, set).kind, &**of) {
        (K::Constant(_), _) => true,
        (K::Powerset(_), _) => false,
        (_, Sort::Set(inner)) => is_scalar(inner) && !mentions_infinite_set(module, set),
        (_, of) => is_scalar(of) && !mentions_infinite_set(module, set),
    }
}

/// Inlines the operators that cannot be called by name at the top level. Returns `None` if the result is too
/// large.
fn inline_local_operators(module: &Module, instances: &[&str], e: &Expr) -> Option<Expr> {
    let is_callable = |name: &str| match name.split_once('!') {
        Some((instance, name)) => instances.contains(&instance) && is_plain_name(name),
        None => is_plain_name(name),
    };
    if let K::Apply(id, ..) = &e.kind
        && !is_callable(&module.operators[*id].name)
    {
        let body = unfold_call(module, e);
        return (!body.same_node(e) && body.n_nodes() <= MAX_PARTS)
            .then(|| inline_local_operators(module, instances, &body))?;
    }
    if let K::Component(tuple, at) = &e.kind
        && let K::Tuple(items) = &tuple.kind
    {
        return inline_local_operators(module, instances, &items[*at]);
    }
    let mut is_whole = true;
    let found = map_children(e, &mut |child| {
        let inlined = is_whole.then(|| inline_local_operators(module, instances, child)).flatten();
        is_whole = inlined.is_some();
        inlined.unwrap_or_else(|| child.clone())
    });
    (is_whole && found.n_nodes() <= MAX_PARTS).then_some(found)
}
