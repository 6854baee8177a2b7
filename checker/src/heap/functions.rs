//! Application, update and construction of functions in a heap. Records and tuples are functions.

use super::{Arena, Heap, Id, Kind, Tree};

impl Arena {
    /// The position of `function[key]` among the words of the function, and that value.
    #[expect(clippy::inline_always, reason = "it is most of the work of its callers")]
    #[inline(always)]
    pub(crate) fn lookup(&self, function: Id, key: Id) -> Option<(usize, Id)> {
        let (kind, words) = self.entry(function)?;
        let position = match kind {
            Kind::Sequence => key.0.wrapping_sub(Id::count(1).0) as usize,
            Kind::Function => 1 + self.position(self.flat_set(*words.first()?)?, key)?,
            Kind::Tree => return self.lookup_in_tree(function, key),
            Kind::Set | Kind::BigInt | Kind::Text | Kind::Symbolic => return None,
        };
        Some((position, *words.get(position)?))
    }

    /// The keys and values of a function; nothing for other values.
    pub(crate) fn pairs(&self, function: Id) -> Vec<(Id, Id)> {
        let (domain, values) = match (self.entry(function), self.tree(function)) {
            (Some((Kind::Function, words)), _) => (words[0], &words[1..]),
            (_, Some(Tree::Function { domain, values })) => {
                (domain, self.sequence(values).unwrap_or_default())
            }
            _ => {
                let values = self.sequence(function).unwrap_or_default();
                return (1..).map(Id::count).zip(values.iter().copied()).collect();
            }
        };
        self.set(domain).unwrap_or_default().iter().copied().zip(values.iter().copied()).collect()
    }

    /// Whether a set is `1..n`.
    #[inline]
    pub(crate) fn is_index_set(&self, set: Id) -> bool {
        // The elements are sorted and distinct, so the ends decide.
        self.set(set).is_some_and(|items| match items {
            [] => true,
            [first, ..] => *first == Id::count(1) && items[items.len() - 1] == Id::count(items.len()),
        })
    }

    /// Whether a value is a function with this domain.
    pub(crate) fn has_domain(&self, function: Id, domain: Id) -> bool {
        match self.entry(function) {
            Some((Kind::Function, words)) => words[0] == domain,
            _ if self.is_sequence(function) => {
                self.is_index_set(domain) && self.size(domain) == self.size(function)
            }
            _ => matches!(self.tree(function), Some(Tree::Function { domain: own, .. }) if own == domain),
        }
    }
}

impl Heap {
    /// Starts a function on a set. The caller pushes the values and passes the result to [`Heap::finish`].
    #[inline]
    pub(crate) fn begin_function(&mut self, domain: Id) -> (Kind, usize) {
        let mark = self.stack.len();
        if self.arena.is_index_set(domain) {
            return (Kind::Sequence, mark);
        }
        self.stack.push(domain);
        (Kind::Function, mark)
    }

    /// The function with this domain and these values.
    pub(crate) fn function_on(&mut self, domain: Id, values: impl Iterator<Item = Id>) -> Id {
        let (kind, mark) = self.begin_function(domain);
        self.stack.extend(values);
        self.finish(kind, mark)
    }

    /// The function with these pairs; of two with the same key, the first counts.
    pub(crate) fn function_of(&mut self, mut pairs: Vec<(Id, Id)>) -> Id {
        pairs.sort_by(|a, b| self.arena.compare(a.0, b.0));
        pairs.dedup_by_key(|pair| pair.0);
        let domain = self.intern(Kind::Set, pairs.iter().map(|pair| pair.0));
        self.function_on(domain, pairs.iter().map(|pair| pair.1))
    }

    /// The function with another value at a position that [`Arena::lookup`] returned.
    #[inline]
    pub(crate) fn replace(&mut self, function: Id, position: usize, value: Id) -> Id {
        let Some((kind, words)) = self.arena.entry(function) else { return function };
        if kind == Kind::Tree {
            return self.replace_in_tree(function, position, value);
        }
        let mark = self.stack.len();
        self.stack.extend_from_slice(words);
        self.stack[mark + position] = value;
        self.finish(kind, mark)
    }

    pub(crate) fn domain(&mut self, function: Id) -> Option<Id> {
        match self.arena.entry(function)? {
            (Kind::Function, words) => Some(words[0]),
            _ if self.arena.is_sequence(function) => {
                Some(self.intern(Kind::Set, (1..=self.arena.size(function)).map(Id::count)))
            }
            _ => match self.arena.tree(function)? {
                Tree::Function { domain, .. } => Some(domain),
                Tree::Set { .. } | Tree::Sequence { .. } => None,
            },
        }
    }
}
