//! Solves the constraints that the inference walk deferred: which version of a field is meant, whether `f[1]`
//! reads a function or a tuple, and whether `DOMAIN f` is applied to a function or a record.
//!
//! A field has one version for each sort that it has in the shapes (variants) of a record sort. An access
//! gets the only version, or the only one that fits the context; equal versions are merged. When this makes
//! no more progress, defaults apply: an unknown version takes the sort on which all known versions agree, a
//! constant that is only accessed by fields is a record with those fields, a value indexed by a number is a
//! function, and `<<a, b>>` is a tuple rather than a sequence.
//!
//! A record *class* is a record sort during unification. A *tag* is a literal in a field that distinguishes
//! shapes, as in `type |-> "1b"`. A *literal* sort is that of `<<a, b>>`, a tuple or a sequence.

use std::collections::BTreeMap;

use indexmap::{IndexMap, IndexSet};

use super::infer::{Deferred, Infer};
use super::unify::{ClassId, Node, Shape, SortVar, Store};
use crate::resolved::Name;
use crate::source::Span;

/// The result of an attempt to solve a deferred constraint.
enum Progress {
    Solved,
    Open,
}

/// The sort of the component at `index`, counted from 1.
fn component_sort(parts: &[SortVar], index: i128) -> Option<SortVar> {
    let index = index.checked_sub(1)?;
    usize::try_from(index).ok().and_then(|index| parts.get(index).copied())
}

impl Infer<'_> {
    /// Solves all deferred constraints, and records a unification failure if some remain.
    pub(crate) fn solve_constraints(&mut self) {
        self.solve_deferred();
        // A field that is only given `{}` and never read has no constraint, but gets the sort that it has
        // elsewhere.
        while !self.is_partial && self.adopt_agreed_versions(&self.rigid_sorts()) {}
        while !self.is_partial && self.join_placeholder() {}
        self.store.default_literals();
        self.store.join_same_records();
        self.reject_infinite_records();
    }

    fn solve_deferred(&mut self) {
        loop {
            let rigid = self.rigid_sorts();
            let deferred = std::mem::take(&mut self.deferred);
            let before = deferred.len();
            for constraint in deferred {
                match self.try_solve(&constraint, &rigid) {
                    Progress::Solved => {}
                    Progress::Open => self.deferred.push(constraint),
                }
            }
            if self.deferred.is_empty() {
                return;
            }
            let stuck = self.deferred.len() == before;
            let mut guess = || {
                !self.is_partial
                    && (self.join_same_versions()
                        || self.adopt_agreed_versions(&rigid)
                        || self.default_record()
                        || self.default_function()
                        || self.store.default_literals()
                        || self.join_compatible_versions(&rigid)
                        || self.default_empty()
                        || self.default_choose_outside(&rigid))
            };
            if stuck && !guess() {
                break;
            }
        }
        let is_field = |constraint: &Deferred| matches!(constraint, Deferred::Field { .. });
        if std::mem::take(&mut self.deferred).iter().any(is_field) {
            self.conflict();
        }
    }

    fn try_solve(&mut self, constraint: &Deferred, rigid: &IndexSet<SortVar>) -> Progress {
        match constraint {
            Deferred::Field { record, field, tags, result, .. } => match self.store.node(*record).clone() {
                Node::Free => Progress::Open,
                Node::Error => Progress::Solved,
                Node::Record(class) => {
                    let versions = self.versions(class, field, tags);
                    let fitting: Vec<SortVar> = versions
                        .iter()
                        .map(|(version, _)| *version)
                        .filter(|version| self.store.compatible(*version, *result, rigid))
                        .collect();
                    match (versions.as_slice(), fitting.as_slice()) {
                        ([], _) => Progress::Open,
                        ([(only, _)], _) | (_, [only]) => {
                            self.require(*result, *only);
                            Progress::Solved
                        }
                        ([(first, _), ..], []) => {
                            self.require(*result, *first);
                            Progress::Solved
                        }
                        (_, [first, rest @ ..]) => {
                            if !rest.iter().all(|version| self.store.same(*first, *version)) {
                                return Progress::Open;
                            }
                            self.require(*result, *first);
                            Progress::Solved
                        }
                    }
                }
                Node::Link(_)
                | Node::Bool
                | Node::Int
                | Node::Str
                | Node::Uninterpreted(_)
                | Node::Union
                | Node::Set(_)
                | Node::Function(..)
                | Node::Tuple(_)
                | Node::Literal(_) => {
                    self.conflict();
                    Progress::Solved
                }
            },
            Deferred::Empty { from } if *self.store.node(*from) == Node::Free => Progress::Open,
            Deferred::Empty { .. } => Progress::Solved,
            Deferred::ChooseOutside { chosen, elements } => {
                let is_open = |sort: SortVar| *self.store.node(sort) == Node::Free;
                if self.store.root(*chosen) == self.store.root(*elements) {
                    return Progress::Solved;
                }
                if is_open(*chosen) || is_open(*elements) {
                    return Progress::Open;
                }
                self.unify_if_same(*chosen, *elements, rigid);
                Progress::Solved
            }
            Deferred::Domain { function, result, why } => match self.store.node(*function).clone() {
                Node::Free => Progress::Open,
                Node::Error => Progress::Solved,
                Node::Record(_) => {
                    self.observed_records.push(*function);
                    let name = self.store.add(Node::Str, *why);
                    self.require(name, *result);
                    Progress::Solved
                }
                Node::Link(_)
                | Node::Bool
                | Node::Int
                | Node::Str
                | Node::Uninterpreted(_)
                | Node::Union
                | Node::Set(_)
                | Node::Function(..)
                | Node::Tuple(_)
                | Node::Literal(_) => {
                    let to = self.store.free(*why);
                    let expected = self.store.add(Node::Function(*result, to), *why);
                    self.require(expected, *function);
                    Progress::Solved
                }
            },
            Deferred::Index { function, index, result, at } => match self.store.node(*function).clone() {
                Node::Free => Progress::Open,
                Node::Error => Progress::Solved,
                // A component of a literal has the same sort whether the literal is a tuple or a sequence.
                Node::Literal(parts) if component_sort(&parts, *index).is_some() => {
                    if let Some(part) = component_sort(&parts, *index) {
                        self.require(*result, part);
                    }
                    Progress::Solved
                }
                Node::Tuple(parts) => {
                    if let Some(part) = component_sort(&parts, *index) {
                        self.require(*result, part);
                    } else {
                        self.conflict();
                    }
                    Progress::Solved
                }
                Node::Link(_)
                | Node::Bool
                | Node::Int
                | Node::Str
                | Node::Uninterpreted(_)
                | Node::Union
                | Node::Set(_)
                | Node::Function(..)
                | Node::Literal(_)
                | Node::Record(_) => {
                    let from = self.store.add(Node::Int, *at);
                    let expected = self.store.add(Node::Function(from, *result), *at);
                    self.require(expected, *function);
                    Progress::Solved
                }
            },
        }
    }

    /// The versions of a field in the shapes that match `tags`, or in all shapes if none matches.
    fn versions(&self, class: ClassId, field: &str, tags: &[(String, String)]) -> Vec<(SortVar, Span)> {
        let narrow = self.store.versions(class, field, tags);
        if narrow.is_empty() { self.store.versions(class, field, &[]) } else { narrow }
    }

    /// Unifies the versions of a field that have become equal.
    fn join_same_versions(&mut self) -> bool {
        let mut moved = false;
        for (class, name) in self.ambiguous_fields() {
            let versions = self.store.versions(class, &name, &[]);
            for (position, (version, _)) in versions.iter().enumerate() {
                let earlier =
                    versions[..position].iter().find(|(other, _)| self.store.same(*other, *version));
                if let Some((earlier, _)) = earlier {
                    moved |= self.store.key_of(*earlier) != self.store.key_of(*version)
                        && self.store.make_equal(*earlier, *version);
                }
            }
        }
        moved
    }

    /// The unknown sorts of constants, which defaults must not determine because the constants are arbitrary.
    /// The versions of an ambiguous field of a constant are exempt, since the defaults exist to choose among
    /// them.
    fn rigid_sorts(&self) -> IndexSet<SortVar> {
        let plain = self.constant_leaves(Store::leaves_outside_records);
        let mut rigid = self.constant_leaves(Store::leaves);
        if rigid.is_subset(&plain) {
            return rigid;
        }

        let mut versions: IndexSet<SortVar> = IndexSet::new();
        for (class, name) in self.ambiguous_fields() {
            for (version, _) in self.store.versions(class, &name, &[]) {
                self.store.leaves(version, &mut versions);
            }
        }
        rigid.retain(|leaf| plain.contains(leaf) || !versions.contains(leaf));
        rigid
    }

    /// The fields that have more than one sort in their record class.
    fn ambiguous_fields(&self) -> Vec<(ClassId, String)> {
        let mut found = Vec::new();
        // A shape has each field once, and most classes have one shape.
        for class in self.store.class_ids().filter(|class| self.store.shapes(*class).len() > 1) {
            let mut fields: IndexMap<&str, (SortVar, bool)> = IndexMap::new();
            for (name, sort) in self.store.shapes(class).iter().flat_map(|shape| &shape.fields) {
                let root = self.store.root(*sort);
                let (first, is_ambiguous) = fields.entry(name.text.as_str()).or_insert((root, false));
                *is_ambiguous |= *first != root;
            }
            let ambiguous = fields.into_iter().filter(|(_, (_, is_ambiguous))| *is_ambiguous);
            found.extend(ambiguous.map(|(name, _)| (class, name.to_owned())));
        }
        found
    }

    /// If all known versions of a field have the same sort, unifies the partly unknown versions with it.
    fn adopt_agreed_versions(&mut self, rigid: &IndexSet<SortVar>) -> bool {
        let mut moved = false;
        for (class, name) in self.ambiguous_fields() {
            let versions = self.store.versions(class, &name, &[]);
            let (open, known): (Vec<SortVar>, Vec<SortVar>) = versions
                .into_iter()
                .map(|(version, _)| version)
                .partition(|version| self.store.is_open(*version, rigid));
            let Some((first, rest)) = known.split_first() else { continue };
            if open.is_empty() || !rest.iter().all(|version| self.store.same(*first, *version)) {
                continue;
            }
            for version in open {
                if !self.store.compatible(*first, version, rigid) {
                    continue;
                }
                // Unify on a copy: record sorts may still clash in their fields.
                let mut attempt = self.store.clone();
                if attempt.make_equal(*first, version) {
                    self.store = attempt;
                    moved = true;
                }
            }
        }
        moved
    }

    /// Unifies the two versions of a field that holds a constant such as `Nil` in some shapes, and an element of a
    /// constant set in others, so that `r.owner = p` has a value in all. Both sorts stay uninterpreted.
    fn join_placeholder(&mut self) -> bool {
        let is_free = |sort: SortVar| *self.store.node(sort) == Node::Free;
        let sorts = || self.constants.iter().map(|(_, sort)| *sort);
        let element = |set: SortVar| {
            if let Node::Set(of) = self.store.node(set) { Some(self.store.root(*of)) } else { None }
        };
        let elements: IndexSet<SortVar> = sorts().filter_map(element).filter(|it| is_free(*it)).collect();
        let is_placeholder = |version: SortVar| {
            is_free(version)
                && !elements.contains(&version)
                && sorts().any(|sort| self.store.root(sort) == version)
        };
        let found = self.ambiguous_fields().into_iter().find_map(|(class, name)| {
            let versions = self.store.versions(class, &name, &[]).into_iter();
            let versions: IndexSet<SortVar> = versions.map(|(version, _)| self.store.root(version)).collect();
            let placeholder = versions.iter().copied().find(|it| is_placeholder(*it))?;
            let other = versions.iter().copied().find(|it| elements.contains(it))?;
            (versions.len() == 2).then_some((other, placeholder))
        });
        found.is_some_and(|(other, placeholder)| self.store.unify(other, placeholder).is_ok())
    }

    /// Unifies the compatible versions of a field, if nothing else selects one.
    fn join_compatible_versions(&mut self, rigid: &IndexSet<SortVar>) -> bool {
        let open = self.deferred.iter().filter_map(|constraint| match constraint {
            Deferred::Field { record, field, tags, .. } => {
                if let Node::Record(class) = self.store.node(*record) {
                    Some(self.versions(*class, field, tags))
                } else {
                    None
                }
            }
            Deferred::Index { .. }
            | Deferred::Domain { .. }
            | Deferred::Empty { .. }
            | Deferred::ChooseOutside { .. } => None,
        });
        let joined = open.filter(|versions| versions.len() > 1).find_map(|versions| {
            let (first, rest) = versions.split_first()?;
            let mut attempt = self.store.clone();
            let is_one = rest.iter().all(|(version, _)| {
                attempt.compatible(first.0, *version, rigid) && attempt.make_equal(first.0, *version)
            });
            is_one.then_some(attempt)
        });
        joined.map(|joined| self.store = joined).is_some()
    }

    /// Defaults a constant that is only accessed by fields to a record with those fields.
    fn default_record(&mut self) -> bool {
        let constants = self.constant_leaves(Store::leaves);
        let open: Vec<(SortVar, String, Span)> = self
            .deferred
            .iter()
            .filter_map(|constraint| match constraint {
                Deferred::Field { record, field, at, .. } if *self.store.node(*record) == Node::Free => {
                    Some((self.store.root(*record), field.clone(), *at))
                }
                Deferred::Field { .. }
                | Deferred::Index { .. }
                | Deferred::Domain { .. }
                | Deferred::Empty { .. }
                | Deferred::ChooseOutside { .. } => None,
            })
            .filter(|(record, _, _)| constants.contains(record))
            .collect();
        let Some((record, _, at)) = open.first() else { return false };
        let mut fields: Vec<(Name, SortVar)> = Vec::new();
        for (_, field, span) in open.iter().filter(|(other, _, _)| other == record) {
            if !fields.iter().any(|(known, _)| known.text == *field) {
                fields.push((Name { text: field.clone(), span: *span }, self.store.free(*span)));
            }
        }
        fields.sort_by(|(one, _), (other, _)| one.text.cmp(&other.text));
        let made = self.store.record(Shape { fields, tags: BTreeMap::new() }, *at);
        self.require(made, *record);
        true
    }

    /// Defaults a value of unknown sort that is indexed by a number, or passed to `DOMAIN`, to a function.
    fn default_function(&mut self) -> bool {
        let is_open = |infer: &Self, function: SortVar| *infer.store.node(function) == Node::Free;
        let open = self.deferred.iter().find_map(|constraint| match constraint {
            Deferred::Index { function, result, at, .. } if is_open(self, *function) => {
                Some((*function, None, Some(*result), *at))
            }
            Deferred::Domain { function, result, why } if is_open(self, *function) => {
                Some((*function, Some(*result), None, *why))
            }
            Deferred::Index { .. }
            | Deferred::Field { .. }
            | Deferred::Domain { .. }
            | Deferred::Empty { .. }
            | Deferred::ChooseOutside { .. } => None,
        });
        let Some((function, from, to, why)) = open else { return false };
        let from = from.unwrap_or_else(|| self.store.add(Node::Int, why));
        let to = to.unwrap_or_else(|| self.store.free(why));
        let expected = self.store.add(Node::Function(from, to), why);
        self.require(expected, function);
        true
    }

    /// Defaults `<<>>` to a sequence if its argument sort is unknown, unless that sort belongs to a constant.
    fn default_empty(&mut self) -> bool {
        let constants = self.constant_leaves(Store::leaves);
        let is_empty = |constraint: &Deferred| matches!(constraint, Deferred::Empty { .. });
        let Some(position) = self.deferred.iter().position(is_empty) else { return false };
        if let Deferred::Empty { from } = self.deferred.remove(position)
            && *self.store.node(from) == Node::Free
            && !constants.contains(&self.store.root(from))
        {
            self.store.set(from, Node::Int);
        }
        true
    }

    /// Defaults `CHOOSE v : v \notin S` to the element sort of `S`, if it is unconstrained and that sort can
    /// have a value outside `S`. This excludes numbers, strings and Booleans, which `S` may exhaust.
    fn default_choose_outside(&mut self, rigid: &IndexSet<SortVar>) -> bool {
        let is_beside = |constraint: &Deferred| matches!(constraint, Deferred::ChooseOutside { .. });
        let Some(position) = self.deferred.iter().position(is_beside) else { return false };
        if let Deferred::ChooseOutside { chosen, elements } = self.deferred.remove(position) {
            let has_more =
                matches!(self.store.node(elements), Node::Free | Node::Set(_) | Node::Uninterpreted(_));
            if has_more || *self.store.node(chosen) != Node::Free {
                self.unify_if_same(chosen, elements, rigid);
            }
        }
        true
    }

    fn unify_if_same(&mut self, a: SortVar, b: SortVar, rigid: &IndexSet<SortVar>) {
        if !self.store.compatible(a, b, rigid) {
            return;
        }
        // Unify on a copy: record sorts may still clash in their fields.
        let mut attempt = self.store.clone();
        if attempt.unify(a, b).is_ok() {
            self.store = attempt;
        }
    }
}
