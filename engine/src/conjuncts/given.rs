//! The conjuncts that `try` is given, with their helper definitions: adds them to a module, and writes the text that saves them.

use std::collections::BTreeSet;
use std::path::Path;

use infer::{SUM_NAME, sum_definition, used_names};
use lang::ast::{self, Statement, UnitKind};
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use problem::conjuncts::fragment::Item;
use problem::conjuncts::{PREFIX, SOURCE, definitions, saved_conjuncts};
use problem::source::Source;
use project::load::{LoadedModule, add_standard};
use sorted_prover::answers::Origin;

/// The standard modules that a conjunct may use although the module does not extend them.
const STANDARD: [&str; 3] = ["Integers", "FiniteSets", "Sequences"];

/// The saved conjuncts of a module, and what is added to it.
#[derive(Clone, Debug, Default)]
pub(super) struct Given {
    /// The saved conjuncts, and then the new ones.
    conjuncts: Vec<Conjunct>,
    /// The new definitions with their comments, each with its name if it has no parameters.
    definitions: Vec<(Option<String>, String)>,
    /// The standard modules that the additions need.
    imports: Vec<&'static str>,
    /// The definition of the operator with which inferred conjuncts write sums, or nothing.
    sum: String,
}

#[derive(Clone, Debug)]
struct Conjunct {
    name: String,
    origin: Origin,
    /// The comment above a new formula.
    comment: String,
    /// For a definition that is not judged unless it is given, the name under which it is saved.
    alias: Option<String>,
}

impl Conjunct {
    fn defined(name: &str) -> Self {
        Self { name: name.to_owned(), origin: Origin::Definition, comment: String::new(), alias: None }
    }

    fn new_text(&self) -> Option<&str> {
        if let Origin::New(text) = &self.origin { Some(text) } else { None }
    }
}

impl Given {
    /// Reads the [items](Item) of a file or a command line. One that the module has word for word is not added again.
    pub(super) fn new(loaded: &LoadedModule, texts: &[String]) -> Self {
        let items: Vec<Item<'_>> = texts.iter().map(|text| Item::new(text)).collect();
        let saved = saved_conjuncts(&loaded.root);
        let mut this =
            Self { conjuncts: saved.iter().map(|it| Conjunct::defined(it)).collect(), ..Self::default() };

        let mut defined: BTreeSet<&str> = definitions(&loaded.root).map(|name| name.text.as_str()).collect();
        defined.extend(items.iter().filter_map(|item| item.plain_name()));
        let config = loaded.configuration.iter().map(|it| &it.config);
        // The configuration would replace a new conjunct with a name that it binds.
        let is_bound = |name: &str| config.clone().flat_map(|it| &it.bindings).any(|it| it.name.text == name);
        let mut fresh = (1..=u32::MAX)
            .map(|number| format!("{PREFIX}{number}"))
            .filter(|it| !defined.contains(&**it) && !is_bound(it));

        let written: BTreeSet<String> =
            loaded.root.units.iter().map(|it| code(loaded.sources.text(it.span))).collect();
        for (position, item) in items.iter().enumerate() {
            let name = if item.head().is_some() {
                if !written.contains(&code(item.body)) {
                    let text = format!("{}{}\n", item.comment, item.body);
                    this.definitions.push((item.plain_name().map(str::to_owned), text));
                }
                // A definition that another item uses is a helper.
                let others = || items.iter().enumerate().filter(|(at, _)| *at != position);
                item.plain_name().filter(|name| others().all(|(_, it)| it.words().all(|word| word != *name)))
            } else if defined.contains(item.body) {
                Some(item.body)
            } else if saved.iter().any(|name| written.contains(&code(&format!("{name} == {}", item.body)))) {
                None
            } else {
                let (origin, comment) = (Origin::New(item.body.to_owned()), item.comment.to_owned());
                this.conjuncts.extend(fresh.next().map(|name| Conjunct {
                    name,
                    origin,
                    comment,
                    alias: None,
                }));
                None
            };
            if let Some(name) = name.filter(|name| this.names().all(|known| known != *name)) {
                this.conjuncts.push(Conjunct::defined(name));
            }
        }

        let is_property = |name: &str| config.clone().flat_map(|it| &it.invariants).any(|it| it.text == name);
        for conjunct in &mut this.conjuncts[saved.len()..] {
            let is_judged =
                problem::conjuncts::is_conjunct_name(&conjunct.name) || is_property(&conjunct.name);
            conjunct.alias = if is_judged { None } else { fresh.next() };
        }
        this
    }

    /// The names of the conjuncts.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.conjuncts.iter().map(|it| it.name.as_str())
    }

    /// Where the formula with this name comes from.
    pub(super) fn origin(&self, name: &str) -> Origin {
        self.conjuncts.iter().find(|it| it.name == name).map_or(Origin::Property, |it| it.origin.clone())
    }

    /// The text that adds the wanted conjuncts to the module for good; empty if none of them is new.
    pub(super) fn saving_text(&self, is_wanted: &dyn Fn(&str) -> bool) -> String {
        let is_left_out = |name: &String| !is_wanted(name) && self.names().any(|it| it == name);
        let is_used = |name: &String| {
            let others =
                self.definitions.iter().filter(|(own, _)| own.as_ref() != Some(name)).map(|(_, it)| &**it);
            let mut texts = others.chain(self.conjuncts.iter().filter_map(Conjunct::new_text));
            texts.any(|text| Item::new(text).words().any(|word| word == name))
        };
        let definitions = self
            .definitions
            .iter()
            .filter(|(name, _)| name.as_ref().is_none_or(|it| !is_left_out(it) || is_used(it)));

        let wanted = || self.conjuncts.iter().filter(|it| is_wanted(&it.name));
        let is_new_definition =
            |name: &str| self.definitions.iter().any(|(it, _)| it.as_deref() == Some(name));
        if wanted().all(|it| it.new_text().is_none() && it.alias.is_none() && !is_new_definition(&it.name)) {
            return String::new();
        }

        let mut text = self.prelude();
        text.extend(definitions.map(|(_, text)| text.as_str()));
        for conjunct in wanted() {
            text.extend(
                conjunct
                    .new_text()
                    .map(|formula| conjunct.comment.clone() + &definition(&conjunct.name, formula)),
            );
            text.extend(conjunct.alias.as_ref().map(|alias| definition(alias, &conjunct.name)));
        }
        text
    }

    fn prelude(&self) -> String {
        self.imports.iter().map(|name| format!("LOCAL INSTANCE {name}\n")).chain([self.sum.clone()]).collect()
    }

    /// The module with the additions and the fewest standard modules that they need, or else with its errors.
    pub(super) fn pose(&mut self, file: &Path, loaded: &LoadedModule) -> Problem {
        let mut texts: Vec<&str> = self.conjuncts.iter().filter_map(Conjunct::new_text).collect();
        texts.extend(self.definitions.iter().map(|(_, text)| text.as_str()));
        let (has_additions, call) = (!texts.is_empty(), format!("{SUM_NAME}("));
        let has_sum = texts.iter().any(|text| text.contains(&call))
            && !texts.iter().any(|text| Item::new(text).head().is_some_and(|head| head.starts_with(&call)));

        let module = has_sum.then(|| problem::pose(file, loaded.clone()).typed).flatten();
        let without_sum = module.filter(|it| !used_names(it).contains(SUM_NAME));
        self.sum = without_sum.map_or_default(|it| sum_definition(&it, SUM_NAME));

        let plain = problem::pose(file, self.added_to(loaded.clone()));
        let has_unknown_name =
            plain.diagnostics.iter().any(|it| matches!(it.code.0, "unknown-name" | "unknown-operator"));
        if !has_unknown_name || !has_additions {
            return plain;
        }
        for imports in import_choices().into_iter().skip(1) {
            self.imports = imports;
            let problem = problem::pose(file, self.added_to(loaded.clone()));
            if problem.typed.is_some() {
                return problem;
            }
        }
        self.imports.clear();
        plain
    }

    /// Adds the new definitions to a module, and a theorem for each conjunct and property.
    fn added_to(&self, mut loaded: LoadedModule) -> Source {
        let new = self.conjuncts.iter().filter_map(|it| Some((it.name.as_str(), it.new_text()?)));
        let mut text = self.prelude();
        text.extend(self.definitions.iter().map(|(_, text)| text.as_str()));
        text.extend(new.clone().map(|(name, formula)| definition(name, formula)));

        let parsed =
            lang::parse::parse_declarations(&mut loaded.sources, SOURCE, "Conjuncts", text.trim_suffix('\n'));
        let text = loaded.sources.files.iter().next_back().map_or_default(|it| it.text.to_string());
        if !parsed.has_errors() {
            let names: Vec<&str> = new.map(|(name, _)| name).collect();
            loaded.diagnostics.extend(extra_unit(&parsed.value, self.imports.len(), &names, &text));
        }
        loaded.diagnostics.extend(parsed.diagnostics);
        loaded.root.units.extend(parsed.value.units);
        for name in &self.imports {
            add_standard(name, &mut loaded.sources, &mut loaded.library);
        }

        let mut config = loaded.configuration.as_ref().map_or_default(|it| it.config.clone());
        if loaded.configuration.is_none() {
            config.specification = specification_of_theorems(&loaded.root);
        }
        let is_new = |name: &&ast::Name| {
            self.names().any(|it| it == name.text) && config.invariants.iter().all(|it| it.text != name.text)
        };
        let added: Vec<ast::Name> = definitions(&loaded.root).filter(is_new).cloned().collect();
        // The proof of a step may assume the earlier formulas after it, so a property may just follow from the conjuncts.
        config.invariants.splice(0..0, added);

        Source::with_config(loaded, &config)
    }
}

/// The definition of a formula. The lines of a list of conjuncts must stay aligned.
fn definition(name: &str, formula: &str) -> String {
    if formula.contains('\n') {
        format!("{name} ==\n  {}\n", formula.replace('\n', "\n  "))
    } else {
        format!("{name} == {formula}\n")
    }
}

/// The text of a declaration without its line comments and its layout.
fn code(text: &str) -> String {
    let lines = text.lines().map(|line| line.split_once("\\*").map_or(line, |(code, _)| code));
    Vec::from_iter(lines.flat_map(str::split_whitespace)).join(" ")
}

/// The sets of standard modules that may be imported for new conjuncts, the smallest first.
pub fn import_choices() -> Vec<Vec<&'static str>> {
    let mut subsets = vec![Vec::new()];
    for name in STANDARD {
        subsets.extend(subsets.clone().into_iter().map(|subset| [subset, vec![name]].concat()));
    }
    subsets.sort_by_key(Vec::len);
    subsets
}

/// An error if an item goes on after its formula or definition: with an `ASSUME` or the end of the module, for example.
/// `module` is the parse of `text`, which has some imports, then definitions, and last the conjuncts with these names.
fn extra_unit(module: &ast::Module, n_imports: usize, names: &[&str], text: &str) -> Option<Diagnostic> {
    let defines =
        |unit: &ast::Unit, name: &str| matches!(&unit.kind, UnitKind::Operator(it) if it.name.text == name);
    let is_helper = |unit: &&ast::Unit| {
        matches!(unit.kind, UnitKind::Operator(_) | UnitKind::Function(_) | UnitKind::Recursive(_))
            && !names.first().is_some_and(|first| defines(unit, first))
    };
    let units: Vec<&ast::Unit> = module.units.iter().skip(n_imports).skip_while(is_helper).collect();

    let n_expected = units.iter().zip(names).take_while(|(unit, name)| defines(unit, name)).count();
    let ends_early = n_expected < names.len() || (module.span.end as usize) < text.trim_end().len();
    let unit = units.get(n_expected).copied().or(module.units.last().filter(|_| ends_early))?;

    let message = "a conjunct must be a single formula or definition";
    let error = Diagnostic::error(Code("invalid-conjunct"), message, unit.span, "");
    Some(error.help("write assumptions into the module, and start each definition at the left margin"))
}

/// The `Spec` of the last theorem `Spec => P`.
fn specification_of_theorems(root: &ast::Module) -> Option<ast::Name> {
    root.units.iter().rev().find_map(|unit| {
        let UnitKind::Theorem(ast::Theorem { statement: Statement::Formula(formula), .. }) = &unit.kind
        else {
            return None;
        };
        let ast::ExprKind::Infix { operator, left, right } = &*formula.kind else { return None };
        let is_temporal =
            matches!(&*right.kind, ast::ExprKind::Prefix { operator, .. } if operator.text == "[]");
        let ast::ExprKind::Name(name) = &*left.kind else { return None };
        (operator.text == "=>" && is_temporal).then(|| name.clone())
    })
}
