//! Random modules: their declarations, imports and definitions.

use super::definition::{ROOT_VARIABLES, Unit};
use super::enabled::CAN_DEFINITION;
use super::generator::{Generator, Interface, OPERATOR_NAMES};
use super::scope::{Kind, Level, Param, Scope, Sort, Symbol};

/// The definitions of the library have names of their own, because every module imports them.
const LIBRARY_NAMES: [&str; 4] = ["LibA", "LibB", "LibC", "LibD"];

/// A module under construction.
#[derive(Clone)]
pub(super) struct Module {
    pub(super) interface: Interface,
    /// The text between the header and the footer.
    pub(super) lines: Vec<String>,
    pub(super) scope: Scope,
    /// The exported operators that it defines itself.
    pub(super) defined: Vec<Symbol>,
}

impl Module {
    fn new(name: &str, scope: Scope) -> Self {
        let interface = Interface { name: name.to_owned(), declared: Vec::new(), exported: Vec::new() };
        Self { interface, lines: Vec::new(), scope, defined: Vec::new() }
    }

    pub(super) fn text(&self) -> String {
        render_module(&self.interface.name, &self.lines)
    }

    fn declare(&mut self, name: &str, params: Vec<Param>, level: Level) {
        let keyword = if level == Level::State { "VARIABLE" } else { "CONSTANT" };
        self.lines.push(format!("{keyword} {name}{}", if params.is_empty() { "" } else { "(_)" }));
        if level == Level::State {
            self.scope.variables.push(name.to_owned());
        }

        let symbol =
            Symbol { is_global: true, ..Symbol::new(name, params, Kind::Declared, Sort::Int, level) };
        self.scope.add(symbol.clone());
        self.interface.declared.push(symbol);
    }

    fn add(&mut self, unit: Unit, is_local: bool) {
        self.lines.push(format!("{}{}", if is_local { "LOCAL " } else { "" }, unit.text));
        if !is_local {
            self.interface.exported.extend(unit.symbols.clone());
        }
        for symbol in unit.symbols {
            self.scope.add(symbol);
        }
    }
}

pub(super) fn render_module(name: &str, lines: &[String]) -> String {
    format!("---- MODULE {name} ----\n{}\n====\n", lines.join("\n"))
}

impl Generator {
    /// A module without constants and variables, which the modules with variables import.
    pub(super) fn library(&mut self, has_sequences: bool) -> Module {
        let mut module = Module::new("Library", Scope { has_sequences, ..Scope::new(true) });
        module.lines.push(format!("EXTENDS Integers{}", if has_sequences { ", SequencesExt" } else { "" }));
        module.lines.push(CAN_DEFINITION.to_owned());
        self.add_definitions(&mut module, 3, Level::Action, &LIBRARY_NAMES);
        module
    }

    /// A constant module.
    pub(super) fn constant_module(&mut self, name: &str) -> Module {
        let mut module = Module::new(name, Scope::new(true));
        module.lines.push("EXTENDS Integers".to_owned());
        self.declare_constants(&mut module);
        self.add_definitions(&mut module, 2, Level::Constant, &OPERATOR_NAMES);

        self.modules.push(module.interface.clone());
        module
    }

    /// A module with variables, which later modules instantiate.
    pub(super) fn variable_module(&mut self, name: &str, library: &Module) -> Module {
        let mut module = self.importing(name, library, true);
        let pool = self.random.pick(&[["m", "n", "u"], ["m", "n", "v"], ["x", "y", "m"]]);
        self.fill_variable_module(&mut module, &pool, 4);
        module
    }

    /// The module that declares the variables of the root.
    pub(super) fn base(&mut self, library: &Module) -> Module {
        let mut module = self.importing("Base", library, false);
        for name in ROOT_VARIABLES {
            module.declare(name, Vec::new(), Level::State);
        }
        self.declare_constants(&mut module);

        self.add_instances(&mut module);
        self.add_definitions(&mut module, 2, Level::Action, &OPERATOR_NAMES);
        module
    }

    /// The root module, without its probes.
    pub(super) fn root(&mut self, base: &Module, library: &Module) -> Module {
        let mut module = Module::new("Root", Scope { symbols: Vec::new(), ..base.scope.clone() });
        module.lines.push("EXTENDS Base, TLC".to_owned());
        module.scope.names.clear();
        for symbol in [&library.defined[..], &base.interface.declared, &base.interface.exported].concat() {
            module.scope.add(symbol);
        }

        if self.random.one_in(3) {
            let mut inner = Module::new("Inner", Scope { is_instantiated: true, ..module.scope.clone() });
            inner.scope.symbols.retain(|symbol| symbol.kind != Kind::Step);
            self.fill_variable_module(&mut inner, &["m", "n"], 3);
            module.lines.push(inner.text());
        }

        self.add_instances(&mut module);
        self.add_definitions(&mut module, 3, Level::Action, &OPERATOR_NAMES);
        module
    }

    /// The start of a module that imports the library.
    fn importing(&mut self, name: &str, library: &Module, is_instantiated: bool) -> Module {
        let has_sequences = library.scope.has_sequences;
        let mut module =
            Module::new(name, Scope { has_sequences, has_can: true, ..Scope::new(is_instantiated) });
        let imports = ["EXTENDS Library", "INSTANCE Library", "LOCAL INSTANCE Library"];
        let import = self.random.pick(&imports[..if is_instantiated { 3 } else { 2 }]);
        module.lines.push(import.to_owned());

        for symbol in &library.defined {
            module.scope.add(symbol.clone());
        }
        module
    }

    fn fill_variable_module(&mut self, module: &mut Module, variable_pool: &[&str], n_definitions: usize) {
        for _ in 0..=self.random.below(2) {
            let name = self.fresh_name(&mut module.scope, variable_pool);
            module.declare(&name, Vec::new(), Level::State);
        }
        self.declare_constants(module);

        self.add_instances(module);
        self.add_definitions(module, n_definitions, Level::Action, &OPERATOR_NAMES);
        self.modules.push(module.interface.clone());
    }

    fn declare_constants(&mut self, module: &mut Module) {
        let name = self.fresh_name(&mut module.scope, &["C", "D"]);
        module.declare(&name, Vec::new(), Level::Constant);

        if self.random.one_in(2) {
            let name = self.fresh_name(&mut module.scope, &["F", "G"]);
            module.declare(&name, vec![Param::Value(Sort::Int, Level::Action)], Level::Constant);
        }
    }

    /// Instantiates the latest module, and perhaps another.
    fn add_instances(&mut self, module: &mut Module) {
        let mut targets: Vec<Interface> = self.modules.last().cloned().into_iter().collect();
        if self.random.one_in(2) {
            targets.extend(self.random.try_pick(&self.modules));
        }

        for target in targets {
            self.cost = 0;
            let has_conflict = target.exported.iter().any(|it| module.scope.names.contains(it.name()));
            let unit = if !has_conflict && self.random.one_in(2) {
                self.instance(&module.scope, &target)
            } else {
                self.named_instance(&module.scope, &target)
            };
            module.add(unit, self.random.one_in(6));
        }
    }

    fn add_definitions(&mut self, module: &mut Module, count: usize, limit: Level, pool: &[&str]) {
        for index in 0..count {
            let unit = self.global_unit(&module.scope, limit, pool);
            let is_local = index + 1 < count && !unit.text.starts_with("RECURSIVE") && self.random.one_in(6);
            if !is_local {
                module.defined.extend(unit.symbols.clone());
            }
            module.add(unit, is_local);
        }
    }
}
