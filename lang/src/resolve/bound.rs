//! The stack of bound names. Each definition keeps the stack of its place, so the stacks share their entries.

use std::rc::Rc;

use super::scope::Entry;

/// Names bound inside a module, with their meanings. A copy takes constant time and space.
#[derive(Clone, Debug, Default)]
pub(crate) struct Bound {
    top: Option<Rc<Binding>>,
    height: usize,
}

#[derive(Debug)]
struct Binding {
    name: String,
    entry: Entry,
    below: Option<Rc<Self>>,
}

impl Bound {
    /// The number of bindings.
    pub(crate) fn height(&self) -> usize {
        self.height
    }

    /// The bindings, innermost first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&String, &Entry)> {
        std::iter::successors(self.top.as_deref(), |it| it.below.as_deref()).map(|it| (&it.name, &it.entry))
    }

    pub(crate) fn push(&mut self, name: String, entry: Entry) {
        self.top = Some(Rc::new(Binding { name, entry, below: self.top.take() }));
        self.height += 1;
    }

    /// Removes the innermost bindings, until at most `height` are left.
    pub(crate) fn truncate(&mut self, height: usize) {
        while self.height > height {
            self.top = self.top.take().and_then(|top| top.below.clone());
            self.height -= 1;
        }
    }

    /// Changes the entries of the innermost `n_bindings`, which it gets innermost first. Copies keep the old entries.
    pub(crate) fn change(&mut self, n_bindings: usize, change: impl FnOnce(&mut [(String, Entry)])) {
        let mut changed: Vec<(String, Entry)> =
            self.iter().take(n_bindings).map(|(name, entry)| (name.clone(), entry.clone())).collect();
        change(&mut changed);
        self.truncate(self.height - changed.len());
        for (name, entry) in changed.into_iter().rev() {
            self.push(name, entry);
        }
    }
}

impl Drop for Binding {
    /// Frees the bindings below in a loop, since recursion would overflow the stack of a long proof.
    fn drop(&mut self) {
        let mut below = self.below.take();
        while let Some(mut binding) = below.and_then(Rc::into_inner) {
            below = binding.below.take();
        }
    }
}
