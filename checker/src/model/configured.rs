//! The task that a TLC configuration describes.

use lang::ast::Name;
use lang::config::{self, Config};
use lang::diag::{Code, Diagnostic};
use lang::resolved::{Expr, ExprKind, Fact, Level, Module};
use lang::source::Span;
use lang::typed::FactKind;

use super::temporal::{Form, Part, split};
use super::{Behavior, Deadlock, Named, Task};
use crate::options::Settings;

impl Task {
    /// Reads a configuration against a module that was resolved with its bindings, for model checking.
    ///
    /// Without `SPECIFICATION`, `INIT` and `NEXT`, a module with variables is taken to mean `Spec`, or else
    /// `Init` and `Next`, if the configuration has something to check.
    pub fn configured(
        module: &mut Module,
        config: &Config,
        settings: &Settings,
    ) -> Result<Self, Vec<Diagnostic>> {
        let mut reader = Reader { module, errors: Vec::new(), fairness: Vec::new() };
        let mut task = Self {
            behavior: reader.behavior(config),
            invariants: reader.list(&config.invariants, Level::State, "an invariant"),
            constraints: reader.list(&config.constraints, Level::State, "a state constraint"),
            action_constraints: reader.list(
                &config.action_constraints,
                Level::Action,
                "an action constraint",
            ),
            postconditions: reader.list(&config.postconditions, Level::Constant, "a postcondition"),
            possible: reader.list(&config.possible, Level::Action, "a predicate under `_POSSIBLE`"),
            periodic: reader.list(config.periodic.as_slice(), Level::Constant, "a periodic formula").pop(),
            symmetry: config
                .symmetry
                .as_ref()
                .and_then(|name| reader.lookup(name, Level::Constant, "a symmetry")),
            view: config.view.as_ref().and_then(|name| reader.lookup(name, Level::State, "a view")),
            alias: config.alias.as_ref().and_then(|name| reader.lookup(name, Level::Action, "an alias")),
            deadlock: match config.check_deadlock {
                Some((true, span)) => Deadlock::Forbid(span),
                Some((false, _)) => Deadlock::Allow,
                None => Deadlock::Warn,
            },
            ..Self::default()
        };
        for Named { name, formula } in reader.list(&config.properties, Level::Temporal, "a property") {
            reader.errors.extend(task.add_property(reader.module, &name, &formula).err().map(|error| *error));
        }
        let Reader { module, mut errors, fairness } = reader;
        task.fairness = fairness;
        if config.specification.is_none() && config.next.is_some() && !task.liveness.is_empty() {
            task.unused_fairness = fair_specification(module);
        }
        for (id, constant) in module.constants.iter_enumerated() {
            // `NEW F(_)` in a theorem is a constant too, but not one of the module's names.
            let is_declared = module.declared_constants.contains(&id);
            if is_declared && !module.model_values.contains(&id) && !settings.constants.contains_key(&id) {
                let name = &constant.name.text;
                let error = invalid(
                    format!("the configuration gives the constant `{name}` no value"),
                    constant.name.span,
                );
                errors.push(
                    error.help(format!(
                        "add `CONSTANT {name} = ...` or `CONSTANT {name} <- Definition` to it"
                    )),
                );
            }
        }
        let assumed = module.facts.iter().filter(|fact| fact.kind == FactKind::Assumption);
        let assumed = assumed.filter(|fact| !settings.standard_files.contains(&fact.span.file));
        task.assumptions =
            assumed.map(|fact| Named { name: fact.name.clone(), formula: fact.statement.clone() }).collect();
        for binding in config.bindings.iter().filter(|binding| binding.module.is_none()) {
            let name = binding.name.text.clone();
            let formula = module.names.get(&name).filter(|value| value.level == Level::Constant);
            task.constants.extend(formula.map(|formula| Named { name, formula: formula.clone() }));
        }
        if errors.is_empty() { Ok(task) } else { Err(errors) }
    }

    /// For a module without a configured specification: takes that of its last theorem `Spec => P`, or else the
    /// default one, and adds the `P` of each theorem about it. If some theorems are `wanted`, the others do not count.
    /// An error is located at `at`.
    pub fn add_theorems(
        &mut self,
        module: &mut Module,
        wanted: &[String],
        at: Span,
    ) -> Result<(), Vec<Diagnostic>> {
        let mut theorems = module.facts.clone();
        theorems.retain(|fact| fact.root && fact.kind == FactKind::Theorem);
        let is_wanted = |fact: &Fact| wanted.contains(&fact.name) && implication(fact).is_some();
        if theorems.iter().any(is_wanted) {
            theorems.retain(is_wanted);
        }

        let main = theorems.iter().rev().find_map(|fact| Some((&fact.name, implication(fact)?.0)));
        let mut reader = Reader { module, errors: Vec::new(), fairness: Vec::new() };
        self.behavior = match main {
            Some((name, premise)) => {
                reader.temporal_formula(&Name { text: name.clone(), span: premise.span }, premise)
            }
            None => reader.default_behavior(&Config::default(), at),
        };
        let Reader { module, mut errors, fairness } = reader;
        self.fairness = fairness;

        let is_same = |a: &Expr, b: &Expr| match (&a.kind, &b.kind) {
            (ExprKind::Apply(left, args, _), ExprKind::Apply(right, ..)) => left == right && args.is_empty(),
            _ => a.span == b.span,
        };
        for fact in &theorems {
            match implication(fact).filter(|(premise, _)| main.is_some_and(|it| is_same(it.1, premise))) {
                Some((_, conclusion)) => {
                    errors.extend(self.add_property(module, &fact.name, conclusion).err().map(|it| *it));
                }
                None if wanted.is_empty() || is_wanted(fact) => {
                    self.skipped_theorems.push((fact.name.clone(), fact.span));
                }
                None => {}
            }
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    /// Adds the conjuncts of a temporal formula to the lists in which they belong.
    pub fn add_property(
        &mut self,
        module: &mut Module,
        name: &str,
        formula: &Expr,
    ) -> Result<(), Box<Diagnostic>> {
        for part in split(module, formula) {
            let list = match part.form {
                Form::Initial => &mut self.initial_properties,
                Form::Invariant => &mut self.invariants,
                Form::Box => &mut self.action_properties,
                Form::Liveness => &mut self.liveness,
                Form::BareAction => {
                    let error = invalid(
                        format!("the property `{name}` is an action, not a temporal formula"),
                        part.formula.span,
                    );
                    return Err(error.help("write `[][A]_vars` to say that every step satisfies `A`").into());
                }
            };
            list.push(Named { name: name.to_owned(), formula: part.formula });
        }
        Ok(())
    }
}

/// The two sides of a theorem `Spec => P`.
fn implication(fact: &Fact) -> Option<(&Expr, &Expr)> {
    let ExprKind::Implies(premise, conclusion) = &fact.statement.kind else { return None };
    (premise.level == Level::Temporal).then_some((premise, conclusion))
}

/// Looks up the names of a configuration in the module.
struct Reader<'m> {
    module: &'m mut Module,
    errors: Vec<Diagnostic>,
    /// The [`Task::fairness`] of the specification that was read.
    fairness: Vec<Expr>,
}

impl Reader<'_> {
    fn lookup(&mut self, name: &Name, highest: Level, role: &str) -> Option<Expr> {
        let Some(value) = self.module.names.get(&name.text) else {
            let known: Vec<String> = self.module.names.keys().cloned().collect();
            self.errors.push(config::unknown_name(name, "definition without parameters", &known));
            return None;
        };
        if value.level > highest {
            let found = match value.level {
                Level::Constant | Level::State => "it depends on variables",
                Level::Action => "it has primes",
                Level::Temporal => "it is a temporal formula",
            };
            let error = invalid(format!("`{}` cannot be {role}: {found}", name.text), name.span);
            self.errors.push(error.because(value.span, "defined here"));
            return None;
        }
        Some(value.clone())
    }

    fn list(&mut self, names: &[Name], highest: Level, role: &str) -> Vec<Named> {
        let resolve =
            |name: &Name| Some(Named { name: name.text.clone(), formula: self.lookup(name, highest, role)? });
        names.iter().filter_map(resolve).collect()
    }

    fn behavior(&mut self, config: &Config) -> Option<Behavior> {
        if let Some(name) = &config.specification {
            return self.specification(name);
        }
        let checked = [
            &config.invariants,
            &config.properties,
            &config.possible,
            &config.constraints,
            &config.action_constraints,
        ];
        let first = config.init.iter().chain(&config.next).chain(checked.into_iter().flatten()).next();
        let deadlock =
            config.check_deadlock.filter(|(is_checked, _)| *is_checked && !self.module.variables.is_empty());
        let span = first.map(|name| name.span).or(deadlock.map(|(_, span)| span))?;
        self.default_behavior(config, span)
    }

    fn default_behavior(&mut self, config: &Config, span: Span) -> Option<Behavior> {
        let default = |text: &str| Name { text: text.to_owned(), span };
        if config.init.is_none() && config.next.is_none() && self.module.names.contains_key("Spec") {
            return self.specification(&default("Spec"));
        }
        let init = self.lookup(
            config.init.as_ref().unwrap_or(&default("Init")),
            Level::State,
            "an initial predicate",
        );
        let next = self.lookup(
            config.next.as_ref().unwrap_or(&default("Next")),
            Level::Action,
            "a next-state action",
        );
        Some(Behavior { init: self.guessing(&init?), next: self.guessing(&next?) })
    }

    /// A part of a specification in which each `Guess` has all its outcomes.
    #[expect(clippy::wildcard_enum_match_arm, reason = "elsewhere a guess stays, and is an error")]
    fn guessing(&self, formula: &Expr) -> Expr {
        let kind = match &formula.kind {
            _ if self.module.guessing.is_empty() => return formula.clone(),
            ExprKind::Apply(id, args, time) => {
                ExprKind::Apply(*self.module.guessing.get(id).unwrap_or(id), args.clone(), *time)
            }
            ExprKind::And(_) | ExprKind::Always(_) => formula.kind.map_children(|it| self.guessing(it)),
            ExprKind::ActionBox(action, subscript) => {
                ExprKind::ActionBox(self.guessing(action), subscript.clone())
            }
            _ => return formula.clone(),
        };
        Expr::new(kind, formula.level, formula.span)
    }

    fn specification(&mut self, name: &Name) -> Option<Behavior> {
        let formula = self.lookup(name, Level::Temporal, "a specification")?;
        self.temporal_formula(name, &formula)
    }

    fn temporal_formula(&mut self, name: &Name, formula: &Expr) -> Option<Behavior> {
        let parts = split(self.module, &self.guessing(formula));
        let of_form = |form| parts.iter().filter(move |part| part.form == form);
        let init: Vec<Expr> = of_form(Form::Initial).map(|part| part.formula.clone()).collect();
        let next = next_state_conjuncts(&of_form(Form::Box).collect::<Vec<_>>());
        let stray = of_form(Form::Invariant).chain(of_form(Form::BareAction)).next();
        if init.is_empty() || next.is_empty() || stray.is_some() {
            let error = invalid(
                format!("`{}` does not have the form `Init /\\ [][Next]_vars /\\ Fairness`", name.text),
                name.span,
            );
            self.errors
                .push(error.because(stray.map_or(formula.span, |part| part.formula.span), "defined here"));
            return None;
        }
        self.fairness = of_form(Form::Liveness).map(|part| part.formula.clone()).collect();
        Some(Behavior { init: conjunction(init, Level::State), next: conjunction(next, Level::Action) })
    }
}

/// The conjuncts of the next-state action, for the conjuncts `[][A]_v` of a specification. Each of those allows stuttering,
/// so a step must also satisfy some `A`; otherwise no state would be a deadlock.
fn next_state_conjuncts(boxes: &[&Part]) -> Vec<Expr> {
    let actions = boxes.iter().filter_map(|part| part.action.clone());
    if boxes.len() <= 1 && boxes.iter().all(|part| !part.is_quantified) {
        return actions.collect();
    }
    // As a disjunction, it would generate a step once for each action that holds.
    let not = |formula: Expr| Expr::new(ExprKind::Not(formula.clone()), Level::Action, formula.span);
    let has_action = not(conjunction(actions.map(not).collect(), Level::Action));
    boxes.iter().map(|part| part.formula.clone()).chain([has_action]).collect()
}

/// The name of a specification of the module that has fairness conditions, with the first of them.
fn fair_specification(module: &mut Module) -> Option<Named> {
    let mut temporal = module.names.clone();
    temporal.retain(|_, formula| formula.level == Level::Temporal);

    temporal.into_iter().find_map(|(name, formula)| {
        let parts = split(module, &formula);
        let first = |form| parts.iter().find(|part| part.form == form);
        let fairness = first(Form::Initial).and(first(Form::Box)).and(first(Form::Liveness))?;
        Some(Named { name, formula: fairness.formula.clone() })
    })
}

fn conjunction(mut items: Vec<Expr>, level: Level) -> Expr {
    let span = items[0].span;
    if items.len() == 1 { items.remove(0) } else { Expr::new(ExprKind::And(items), level, span) }
}

fn invalid(message: String, span: Span) -> Diagnostic {
    Diagnostic::error(Code("invalid-configuration"), message, span, "")
}
