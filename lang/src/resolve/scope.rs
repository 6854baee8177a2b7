//! The symbol table: module-level names in a map, and bound names on a stack.
//!
//! Invariant: a name has one meaning at any point, since TLA+ has no shadowing. Module-level names are only
//! ever added, so an expression that is resolved again later in the same scope gets the same meaning,
//! regardless of the declarations in between. A declaration may hide a standard name or a file, which is
//! restored for the text before its [`Place`].

use std::rc::Rc;
use std::sync::Arc;

use indexmap::IndexMap;

use super::bound::Bound;
use super::modules::Primitive;
use crate::ast;
use crate::near::near;
use crate::resolved::{DefId, Expr, LocalId, Unsupported};
use crate::source::Span;
use crate::typed::{ConstantId, VariableId};

/// The entity that a name refers to.
#[derive(Clone, Debug)]
pub(crate) enum Meaning {
    /// A bound variable or parameter.
    Local(LocalId),
    /// A name in a tuple pattern.
    Component { local: LocalId, index: usize, arity: usize },
    /// A declared constant.
    Constant { id: ConstantId, arity: usize },
    /// A state variable.
    Variable(VariableId),
    /// The expression substituted for a constant or variable of an instantiated module. Its address identifies it.
    Value(Rc<Expr>),
    /// A definition; `captured` are its leading arguments.
    Def { id: DefId, captured: Vec<Expr>, arity: usize },
    /// A higher-order definition, called a template, by its index; `values` are substituted for its free
    /// locals.
    Template { template: usize, arity: usize, values: Values },
    /// An operator that a standard module provides.
    Primitive { primitive: Primitive, name: Rc<str>, module: Rc<str>, arity: usize },
    /// A built-in operator, such as `\cup`, that is passed as an argument.
    Symbol { symbol: Rc<str>, arity: usize },
    /// An operator of which only the arity is known.
    Opaque { arity: usize },
    /// `V(x) == INSTANCE M`.
    Instance(Rc<Instance>),
    /// A pragma operator, which is meaningful only in `BY`; a `strategy` is one of the module `Strategies`.
    Pragma { strategy: bool },
    /// The name of a fact: an assumption or a theorem.
    Fact(usize),
    /// A construct that the prover does not support.
    Unsupported(Arc<Unsupported>),
    /// A name whose declaration had an error; its uses are not reported.
    Broken,
}

/// A substitution of expressions for locals.
pub(crate) type Values = IndexMap<LocalId, Expr>;

/// A named instance.
#[derive(Clone, Debug)]
pub(crate) struct Instance {
    /// The names that can follow its `!`.
    pub(crate) exports: IndexMap<String, Entry>,
    /// Its parameters, which the meanings in `exports` mention.
    pub(crate) params: Vec<LocalId>,
    /// For each parameter, whether its argument must be constant-level.
    pub(crate) rigid: Vec<bool>,
    /// Whether `exports` may be incomplete because a module is missing.
    pub(crate) open: bool,
}

impl Meaning {
    /// The number of arguments that it takes in an expression.
    pub(crate) fn arity(&self) -> usize {
        match self {
            Self::Constant { arity, .. }
            | Self::Def { arity, .. }
            | Self::Template { arity, .. }
            | Self::Primitive { arity, .. }
            | Self::Symbol { arity, .. }
            | Self::Opaque { arity } => *arity,
            Self::Instance(instance) => instance.params.len(),
            Self::Local(_)
            | Self::Component { .. }
            | Self::Variable(_)
            | Self::Value(_)
            | Self::Pragma { .. }
            | Self::Fact(_)
            | Self::Unsupported(_)
            | Self::Broken => 0,
        }
    }

    /// Whether it is given by a definition.
    pub(crate) fn is_defined(&self) -> bool {
        matches!(
            self,
            Self::Def { .. } | Self::Template { .. } | Self::Primitive { .. } | Self::Unsupported(_)
        )
    }

    /// Whether both refer to the same entity, for example imported through two modules.
    pub(crate) fn same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Constant { id: a, .. }, Self::Constant { id: b, .. }) => a == b,
            (Self::Variable(a), Self::Variable(b)) => a == b,
            // A substitute is imported twice if the instantiated module extends its declaration along two paths.
            (Self::Value(a), Self::Value(b)) => Rc::ptr_eq(a, b),
            (Self::Local(a), Self::Local(b)) => a == b,
            (Self::Component { local: a, index: i, .. }, Self::Component { local: b, index: j, .. }) => {
                (a, i) == (b, j)
            }
            (Self::Def { id: a, .. }, Self::Def { id: b, .. }) => a == b,
            (Self::Template { template: a, .. }, Self::Template { template: b, .. })
            | (Self::Opaque { arity: a }, Self::Opaque { arity: b })
            | (Self::Fact(a), Self::Fact(b)) => a == b,
            (Self::Primitive { name: a, module: m, .. }, Self::Primitive { name: b, module: n, .. }) => {
                (a, m) == (b, n)
            }
            (Self::Symbol { symbol: a, .. }, Self::Symbol { symbol: b, .. }) => a == b,
            (Self::Instance(a), Self::Instance(b)) => Rc::ptr_eq(a, b),
            (Self::Unsupported(a), Self::Unsupported(b)) => a == b,
            (Self::Pragma { .. }, Self::Pragma { .. }) | (Self::Broken, _) | (_, Self::Broken) => true,
            (
                Self::Local(_)
                | Self::Component { .. }
                | Self::Constant { .. }
                | Self::Variable(_)
                | Self::Value(_)
                | Self::Def { .. }
                | Self::Template { .. }
                | Self::Primitive { .. }
                | Self::Symbol { .. }
                | Self::Opaque { .. }
                | Self::Instance(_)
                | Self::Pragma { .. }
                | Self::Unsupported(_)
                | Self::Fact(_),
                _,
            ) => false,
        }
    }
}

/// A symbol table entry: a meaning with its location and visibility.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// The entity that the name refers to.
    pub(crate) meaning: Meaning,
    /// The declaration; `None` if no file declares it.
    pub(crate) span: Option<Span>,
    /// Whether it is invisible to modules that extend this one.
    pub(crate) local: bool,
    /// Whether it was imported from a standard module, in which case a user's declaration may shadow it.
    pub(crate) standard: bool,
}

/// A nested module.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NestedModule<'a> {
    /// Its syntax tree.
    pub(crate) module: &'a ast::Module,
    /// The id of the enclosing scope.
    pub(crate) scope: usize,
    /// How many of that scope's names were declared before it.
    pub(crate) visible: usize,
    /// The state of that scope before it.
    pub(crate) place: Place,
}

/// A point in the text of a module. Later declarations may hide what a name means there.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place {
    /// How many standard names have been replaced.
    n_replaced: usize,
    /// How many nested modules are known, which hide the files with their names.
    n_nested: usize,
}

/// How a module is being resolved.
#[derive(Clone, Debug)]
pub(crate) enum ResolutionRole {
    /// Directly; `facts` is true if its assumptions and theorems become facts.
    Direct { facts: bool },
    /// As an instance, with the substitution for its constants and variables, by name.
    Instance(Rc<IndexMap<String, Meaning>>),
}

/// The names visible at a point in a module.
#[derive(Clone, Debug)]
pub(crate) struct Scope<'a> {
    /// A unique id; a module has one scope for each time that it is resolved.
    pub(crate) id: usize,
    /// How the module is being resolved.
    pub(crate) role: ResolutionRole,
    /// The prefix of the full names of its definitions.
    pub(crate) prefix: String,
    /// Whether the module's variables are still variables; false in an instance that substitutes expressions
    /// for them.
    pub(crate) plain: bool,
    /// Whether it sees the substituted variables of an enclosing module, which its own instance does not mark.
    pub(crate) sees_other_substitution: bool,
    /// Whether names may be missing, because of a missing module or an unparsable declaration.
    pub(crate) open: bool,
    /// The number of leading names that belong to the enclosing module.
    around: usize,
    /// The scope id of each directly or indirectly extended module, keyed by the module's address.
    extended: Rc<IndexMap<usize, usize>>,
    module: Rc<IndexMap<String, Entry>>,
    /// The standard names that declarations have replaced, in order, with their earlier entries.
    replaced: Rc<Vec<(String, Entry)>>,
    inner: Rc<IndexMap<&'a str, NestedModule<'a>>>,
    bound: Bound,
}

impl<'a> Scope<'a> {
    /// A scope without names.
    pub(crate) fn new(id: usize, role: ResolutionRole, prefix: String) -> Self {
        Self {
            id,
            role,
            prefix,
            plain: true,
            sees_other_substitution: false,
            open: false,
            around: 0,
            extended: Rc::default(),
            module: Rc::default(),
            replaced: Rc::default(),
            inner: Rc::default(),
            bound: Bound::default(),
        }
    }

    /// Adds the names that precede a nested module in its enclosing scope `outer`, and the nested modules of that.
    pub(crate) fn surround(&mut self, outer: &Self, nested: &NestedModule<'_>) {
        let outer = outer.with_bound(Bound::default()).at(nested.place);
        let visible = nested.visible;
        self.module =
            Rc::new(outer.module.iter().take(visible).map(|(n, e)| (n.clone(), e.clone())).collect());
        self.around = visible;
        self.extended = Rc::clone(&outer.extended);
        self.inner = Rc::clone(&outer.inner);
        self.open |= outer.open;
        self.plain &= outer.plain;
        self.sees_other_substitution |= outer.sees_other_substitution;
    }

    /// The current point in the module.
    pub(crate) fn place(&self) -> Place {
        Place { n_replaced: self.replaced.len(), n_nested: self.inner.len() }
    }

    /// The same scope without the declarations that hide something after a point.
    pub(crate) fn at(mut self, place: Place) -> Self {
        if self.inner.len() > place.n_nested {
            Rc::make_mut(&mut self.inner).truncate(place.n_nested);
        }
        for (name, entry) in Rc::clone(&self.replaced).iter().skip(place.n_replaced).cloned() {
            Rc::make_mut(&mut self.module).insert(name, entry);
        }
        self
    }

    /// The same scope with other bound names.
    pub(crate) fn with_bound(&self, bound: Bound) -> Self {
        Self {
            role: self.role.clone(),
            prefix: self.prefix.clone(),
            module: Rc::clone(&self.module),
            replaced: Rc::clone(&self.replaced),
            inner: Rc::clone(&self.inner),
            extended: Rc::clone(&self.extended),
            bound,
            ..*self
        }
    }

    /// The bound names.
    pub(crate) fn bound(&self) -> &Bound {
        &self.bound
    }

    /// The number of module-level names.
    pub(crate) fn n_declared(&self) -> usize {
        self.module.len()
    }

    /// The meaning of `name`.
    pub(crate) fn get(&self, name: &str) -> Option<&Entry> {
        let bound = self.bound.iter().find(|(bound, _)| *bound == name).map(|(_, entry)| entry);
        bound.or_else(|| self.module.get(name))
    }

    /// Declares a module-level name; `Err` holds the span of a conflicting declaration.
    pub(crate) fn declare(&mut self, name: &str, entry: Entry) -> Result<(), Option<Span>> {
        let module = Rc::make_mut(&mut self.module);
        match module.get_mut(name) {
            Some(old) if !old.meaning.same(&entry.meaning) => match (old.standard, entry.standard) {
                (true, false) => {
                    Rc::make_mut(&mut self.replaced).push((name.to_owned(), std::mem::replace(old, entry)));
                }
                (false, true) => {}
                // A strategy has the name of the theorem that it applies.
                (true, true) if matches!(old.meaning, Meaning::Pragma { .. }) => *old = entry,
                (true, true) if matches!(entry.meaning, Meaning::Pragma { .. }) => {}
                (true, true) | (false, false) => return Err(old.span),
            },
            Some(old) => old.local &= entry.local,
            None => {
                module.insert(name.to_owned(), entry);
            }
        }
        Ok(())
    }

    /// Lets the next declaration of a module-level name hide it, as if it were a standard name.
    pub(crate) fn allow_hiding(&mut self, name: &str) {
        if let Some(entry) = Rc::make_mut(&mut self.module).get_mut(name) {
            entry.standard = true;
        }
    }

    /// Declares a nested module; `Err` holds another module with the same name.
    pub(crate) fn declare_inner(&mut self, inner: NestedModule<'a>) -> Result<(), &'a ast::Module> {
        let known = Rc::make_mut(&mut self.inner).entry(inner.module.name.text.as_str()).or_insert(inner);
        if std::ptr::eq(known.module, inner.module) { Ok(()) } else { Err(known.module) }
    }

    /// The nested module called `name`.
    pub(crate) fn inner(&self, name: &str) -> Option<NestedModule<'a>> {
        self.inner.get(name).copied()
    }

    /// Copies the set of extended modules from another scope.
    pub(crate) fn extend_like(&mut self, other: &Self) {
        self.extended = Rc::clone(&other.extended);
    }

    /// The scope id of `module`, if this scope extends it.
    pub(crate) fn extended(&self, module: &ast::Module) -> Option<usize> {
        self.extended.get(&address(module)).copied()
    }

    /// Records that this scope extends `module`, importing its nested modules and the modules that it
    /// extends. Returns the nested modules whose names clash.
    pub(crate) fn inherit(&mut self, module: &ast::Module, from: &Self) -> Vec<&'a ast::Module> {
        let extended = Rc::make_mut(&mut self.extended);
        for (address, scope) in from.extended.iter() {
            extended.entry(*address).or_insert(*scope);
        }
        extended.insert(address(module), from.id);
        from.inner.values().filter_map(|inner| self.declare_inner(*inner).err()).collect()
    }

    /// Binds a name until [`Scope::leave`]; `Err` holds the span of a declaration that it shadows.
    pub(crate) fn bind(&mut self, name: &str, meaning: Meaning, span: Span) -> Result<(), Option<Span>> {
        let before = self.get(name).filter(|entry| !entry.standard).map(|entry| entry.span);
        let entry = Entry { meaning, span: Some(span), local: true, standard: false };
        self.bound.push(name.to_owned(), entry);
        match before {
            Some(before) => Err(before),
            None => Ok(()),
        }
    }

    /// Replaces the placeholder of a forward-declared name by its definition.
    pub(crate) fn redeclare(&mut self, name: &str, meaning: Meaning, span: Span) {
        let replace = |entry: &mut Entry| {
            entry.meaning = meaning;
            entry.span = Some(span);
        };
        let depth = self.bound.iter().position(|(bound, _)| bound == name);
        if let Some(depth) = depth {
            self.bound.change(depth + 1, |bindings| replace(&mut bindings[depth].1));
        } else if let Some(entry) = Rc::make_mut(&mut self.module).get_mut(name) {
            replace(entry);
        }
    }

    /// Binds a name until [`Scope::leave`], shadowing any other meaning without an error.
    pub(crate) fn shadow(&mut self, name: &str, meaning: Meaning) {
        self.bound.push(name.to_owned(), Entry { meaning, span: None, local: true, standard: false });
    }

    /// Applies `change` to every module-level and bound entry.
    pub(crate) fn each_entry(&mut self, mut change: impl FnMut(&mut Entry)) {
        Rc::make_mut(&mut self.module).values_mut().for_each(&mut change);
        self.bound
            .change(self.bound.height(), |all| all.iter_mut().rev().for_each(|(_, entry)| change(entry)));
    }

    /// Returns the height of the stack of bound names, for [`Scope::leave`].
    pub(crate) fn enter(&self) -> usize {
        self.bound.height()
    }

    /// Removes the bindings made since `mark`.
    pub(crate) fn leave(&mut self, mark: usize) {
        self.bound.truncate(mark);
    }

    /// The module-level names, including `LOCAL` ones.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (&String, &Entry)> {
        self.module.iter()
    }

    /// The names visible to a module that extends this one.
    pub(crate) fn exports(&self) -> impl Iterator<Item = (&String, &Entry)> {
        self.module.iter().skip(self.around).filter(|(_, entry)| !entry.local)
    }

    /// The visible name most like `name`, if one is close.
    pub(crate) fn closest_name(&self, name: &str, accept: impl Fn(&Meaning) -> bool) -> Option<String> {
        let accepted =
            self.bound.iter().chain(self.module.iter()).filter(|(_, entry)| accept(&entry.meaning));
        near(name, accepted.map(|(candidate, _)| candidate)).cloned()
    }
}

/// The identity of a module; its name is not unique.
fn address(module: &ast::Module) -> usize {
    std::ptr::from_ref(module) as usize
}
