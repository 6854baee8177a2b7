//! Finds the declaration of each name in a module and in those that it uses, by the scopes of the syntax tree.
//!
//! The resolver skips what no proof or model needs, such as an operator with operator parameters that is never
//! applied. This pass visits all text, proofs included, and works on a module with errors.

mod expressions;
mod proofs;

use std::collections::BTreeMap;
use std::mem::{Discriminant, discriminant};
use std::rc::Rc;

use lang::ast::{ExprKind, Instance, Module, Name, Param, ProofStepKind, Unit, UnitKind};
use lang::source::Span;

/// An occurrence of a name, which may be its declaration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Use {
    pub(crate) at: Span,
    /// The name in the declaration.
    pub(crate) declared: Span,
}

/// A constant or a variable that an `INSTANCE` replaces by what has the same name there, without saying so.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ImpliedSubstitution {
    pub(crate) instance: Span,
    pub(crate) has_with: bool,
    /// The two declarations.
    pub(crate) parameter: Span,
    pub(crate) argument: Span,
}

/// An item in a description of the syntax tree that omits the layout, and the spelling of declared names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    Unit(Discriminant<UnitKind>),
    Step(Discriminant<ProofStepKind>),
    Expression(Discriminant<ExprKind>),
    /// The end of an expression, or of a proof.
    End,
    /// A name, by the number of its declaration.
    Name(usize),
    /// A literal, a field, or a name without a declaration.
    Text(String),
}

/// What a name refers to.
#[derive(Clone, Debug)]
struct Entry {
    declared: Span,
    number: usize,
    /// Whether it is a constant or a variable, which an instance replaces.
    is_parameter: bool,
    is_local: bool,
    is_standard: bool,
    /// For a named instance, the names of its module.
    instance: Option<Rc<Table>>,
}

/// The names at the top level of a module.
type Table = BTreeMap<String, Entry>;

/// The names of a root module and its library. The bodies of the standard modules are left out.
#[derive(Debug, Default)]
pub(crate) struct Index {
    pub(crate) uses: Vec<Use>,
    pub(crate) implied: Vec<ImpliedSubstitution>,
    pub(crate) shape: Vec<Shape>,
    /// For each module, its name in its header, and its names.
    modules: BTreeMap<String, (Span, Rc<Table>)>,
}

struct Indexer<'a> {
    index: Index,
    library: &'a [Module],
    n_declarations: usize,
    scope: Scope,
}

#[derive(Default)]
struct Scope {
    is_standard: bool,
    table: Table,
    /// The names of the enclosing modules, and those that are bound inside a declaration, innermost last.
    outer: Table,
    bound: Vec<(String, Entry)>,
    /// Whether a declaration belongs to `bound`.
    is_inside: bool,
}

impl Index {
    pub(crate) fn new(root: &Module, library: &[Module]) -> Self {
        let mut indexer =
            Indexer { index: Self::default(), library, n_declarations: 0, scope: Scope::default() };
        indexer.module(root, Table::new());
        indexer.index
    }

    /// The declaration of each part of a name such as `I!Op` at the top level of a module, unless one has none.
    pub(crate) fn declarations(&self, module: &str, path: &str) -> Option<Vec<Span>> {
        let mut table = Some(&self.modules.get(module)?.1);
        let part = |name: &str| {
            let entry = table?.get(name.trim())?;
            table = entry.instance.as_ref();
            Some(entry.declared)
        };
        path.split('!').map(part).collect()
    }

    /// The declarations at the top level of a module, by name.
    pub(crate) fn top_level(&self, module: &str) -> impl Iterator<Item = (&str, Span)> {
        let entries = self.modules.get(module).into_iter().flat_map(|(_, table)| table.iter());
        entries.map(|(name, entry)| (name.as_str(), entry.declared))
    }
}

impl Indexer<'_> {
    fn module(&mut self, module: &Module, outer: Table) {
        // A module that extends itself finds no names.
        self.index.modules.insert(module.name.text.clone(), (module.name.span, Rc::default()));
        let is_standard = module.standard || (self.scope.is_standard && !outer.is_empty());
        let before = std::mem::replace(&mut self.scope, Scope { is_standard, outer, ..Scope::default() });
        for name in &module.extends {
            let names = self.names_of(name);
            names.iter().filter(|(_, it)| !it.is_local).for_each(|(name, it)| self.insert(name, it.clone()));
        }
        self.units(&module.units);

        let table = std::mem::replace(&mut self.scope, before).table;
        self.index.modules.insert(module.name.text.clone(), (module.name.span, Rc::new(table)));
    }

    /// The names of a module that the text refers to.
    fn names_of(&mut self, name: &Name) -> Rc<Table> {
        if !self.index.modules.contains_key(&name.text)
            && let Some(module) = self.library.iter().find(|it| it.name.text == name.text)
        {
            self.module(module, Table::new());
        }
        let Some((declared, table)) = self.index.modules.get(&name.text).cloned() else {
            return Rc::default();
        };
        self.index.uses.push(Use { at: name.span, declared });
        table
    }

    fn lookup(&self, name: &str) -> Option<&Entry> {
        let Scope { table, outer, bound, .. } = &self.scope;
        bound
            .iter()
            .rfind(|it| it.0 == name)
            .map(|it| &it.1)
            .or_else(|| table.get(name))
            .or_else(|| outer.get(name))
    }

    /// Of two declarations with one name the first counts, unless it is that of a standard module.
    fn insert(&mut self, name: &str, entry: Entry) {
        if self.scope.is_inside {
            self.scope.bound.push((name.to_owned(), entry));
        } else if self
            .scope
            .table
            .get(name)
            .is_none_or(|it| it.is_standard || (it.is_local && !entry.is_local))
        {
            self.scope.table.insert(name.to_owned(), entry);
        }
    }

    fn new_entry(&mut self, name: &Name) -> Entry {
        self.n_declarations += 1;
        self.index.uses.push(Use { at: name.span, declared: name.span });
        let number = self.n_declarations;
        let is_standard = self.scope.is_standard;
        Entry {
            declared: name.span,
            number,
            is_parameter: false,
            is_local: false,
            is_standard,
            instance: None,
        }
    }

    /// Declares a name, unless `RECURSIVE` has done so.
    fn declare(&mut self, name: &Name, describe: impl FnOnce(&mut Entry)) {
        if self.lookup(&name.text).is_none_or(|it| it.declared != name.span) {
            let mut entry = self.new_entry(name);
            describe(&mut entry);
            self.insert(&name.text, entry);
        }
    }

    /// Declares names until the end of the enclosing [`Self::scoped`].
    fn bind<'n>(&mut self, names: impl IntoIterator<Item = &'n Name>) {
        for name in names {
            let entry = self.new_entry(name);
            self.scope.bound.push((name.text.clone(), entry));
        }
    }

    fn scoped<T>(&mut self, visit: impl FnOnce(&mut Self) -> T) -> T {
        let n_bound = self.scope.bound.len();
        let is_inside = std::mem::replace(&mut self.scope.is_inside, true);
        let result = visit(self);
        self.scope.bound.truncate(n_bound);
        self.scope.is_inside = is_inside;
        result
    }

    /// Records an occurrence of a name, given what it refers to.
    fn record(&mut self, name: &Name, entry: Option<&Entry>) {
        self.index.uses.extend(entry.map(|it| Use { at: name.span, declared: it.declared }));
        self.index
            .shape
            .push(entry.map_or_else(|| Shape::Text(name.text.clone()), |it| Shape::Name(it.number)));
    }

    fn refer(&mut self, name: &Name) {
        let entry = self.lookup(&name.text).cloned();
        self.record(name, entry.as_ref());
    }

    fn units(&mut self, units: &[Unit]) {
        for (position, unit) in units.iter().enumerate() {
            self.index.shape.push(Shape::Unit(discriminant(&unit.kind)));
            self.unit(unit, &units[position + 1..]);
        }
    }

    fn unit(&mut self, unit: &Unit, later: &[Unit]) {
        let as_written = |it: &mut Entry| it.is_local = unit.local;
        let as_parameter = |it: &mut Entry| it.is_parameter = true;
        match &unit.kind {
            UnitKind::Constants(constants) => {
                for constant in constants {
                    self.declare(&constant.name, as_parameter);
                }
            }
            UnitKind::Variables(names) => names.iter().for_each(|it| self.declare(it, as_parameter)),
            UnitKind::Assume(assume) => {
                self.expression(&assume.body);
                assume.name.iter().for_each(|it| self.declare(it, as_written));
            }
            UnitKind::Operator(def) => {
                self.scoped(|this| {
                    this.bind(def.params.iter().map(|it| &it.name));
                    this.expression(&def.body);
                });
                self.declare(&def.name, as_written);
            }
            UnitKind::Function(def) => {
                self.declare(&def.name, as_written);
                self.scoped(|this| this.binder(&def.bounds, &def.body));
            }
            UnitKind::Recursive(params) => params.iter().for_each(|it| self.declare_recursive(it, later)),
            UnitKind::Theorem(theorem) => self.theorem(theorem, unit.local),
            UnitKind::Instance(instance) => {
                for (name, entry) in
                    self.instance(instance).iter().filter(|(_, it)| !it.is_parameter && !it.is_local)
                {
                    self.insert(name, Entry { is_local: unit.local, ..entry.clone() });
                }
            }
            UnitKind::InstanceDef(def) => {
                let names = self.scoped(|this| {
                    this.bind(def.params.iter().map(|it| &it.name));
                    this.instance(&def.instance)
                });
                self.declare(&def.name, |it| (it.is_local, it.instance) = (unit.local, Some(names)));
            }
            UnitKind::Module(nested) => {
                let outer = self.scope.outer.clone().into_iter().chain(self.scope.table.clone()).collect();
                self.module(nested, outer);
            }
            UnitKind::Use(used) => self.citations(&used.citations),
        }
    }

    /// The later definition counts as the declaration, since that is where a reader wants to go.
    fn declare_recursive(&mut self, Param { name, .. }: &Param, later: &[Unit]) {
        let definition = later.iter().find_map(|unit| {
            let UnitKind::Operator(def) = &unit.kind else { return None };
            (def.name.text == name.text).then_some((&def.name, unit.local))
        });
        let (declared, is_local) = definition.unwrap_or((name, false));
        self.declare(declared, |it| it.is_local = is_local);
        self.refer(name);
    }

    /// Visits the substitutions, and returns the names of the module. It does so in the order of the parameters, so
    /// that the shape is the same if an implied substitution is written out.
    fn instance(&mut self, instance: &Instance) -> Rc<Table> {
        let names = self.names_of(&instance.module);
        let mut parameters: Vec<_> = names.iter().filter(|(_, it)| it.is_parameter).collect();
        parameters.sort_by_key(|(_, it)| it.number);

        for (name, parameter) in parameters {
            if let Some((written, value)) = instance.substitutions.iter().find(|it| it.0.text == *name) {
                self.index.uses.push(Use { at: written.span, declared: parameter.declared });
                self.expression(value);
            } else if let Some(&Entry { declared: argument, number, .. }) = self.lookup(name) {
                let has_with = !instance.substitutions.is_empty();
                let parameter = parameter.declared;
                self.index.implied.push(ImpliedSubstitution {
                    instance: instance.span,
                    has_with,
                    parameter,
                    argument,
                });
                self.index.shape.push(Shape::Name(number));
            }
        }
        for (_, value) in instance
            .substitutions
            .iter()
            .filter(|it| !names.get(&it.0.text).is_some_and(|it| it.is_parameter))
        {
            self.expression(value);
        }
        names
    }
}
