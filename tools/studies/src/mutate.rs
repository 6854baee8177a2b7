//! Mutation analysis of a spec: checks whether its theorems are still proved after one change to an action,
//! an assumption or an invariant.
//!
//! ```text
//! ast ─reach→ roles ─operators→ candidates ─run→ well-formed mutants and their outcomes ─report→ text
//! ```
//!
//! Invariant: a mutant differs from the spec at one location and goes through the whole `prove` pipeline. It
//! survives only if every theorem of the module is proved.

pub mod operators;
pub mod reach;
pub mod record;
pub mod run;
mod text;

use lang::ast::{self, Expr, Statement, UnitKind};
use lang::source::{SourceMap, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A change to the spec at one location.
#[derive(Clone, Debug)]
pub struct Mutant {
    /// A name such as `Phase1b.2.at-least`: the definition, the path to the location, and the mutation
    /// operator. It is unique, and stable under edits elsewhere.
    pub name: String,
    /// The definition, assumption or theorem that is changed.
    pub definition: String,
    /// The role of that definition in the spec.
    pub role: Role,
    /// Whether the change weakens or strengthens the formula that has this role.
    pub effect: Effect,
    /// The source span of the changed expression.
    pub span: Span,
    /// The original expression, pretty-printed.
    pub before: String,
    /// The replacement, pretty-printed; `None` if the expression is deleted.
    pub after: Option<String>,
    site: MutationSite,
    replacement: Expr,
}

/// Where a mutant differs from the spec.
#[derive(Clone, Debug)]
struct MutationSite {
    /// The module, 0 for the root.
    module: usize,
    /// The index of the unit (top-level declaration) in the module.
    unit: usize,
    /// The operand indices that lead from the unit's formula to the changed expression.
    path: Vec<usize>,
}

/// The role of a mutated definition in the spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// An assumption or axiom.
    Assumption,
    /// The initial predicate.
    Initial,
    /// An action.
    Action,
    /// Shared by the system and its properties, or by two parts of the system.
    Common,
    /// The statement of a theorem that other theorems depend on, or that is proved by induction.
    Invariant,
    /// A lemma as a whole.
    Lemma,
    /// The statement of a final theorem, which follows from others and on which no theorem depends.
    Property,
}

impl Role {
    /// All roles, in the order of reports.
    pub const ALL: [Self; 7] = [
        Self::Assumption,
        Self::Initial,
        Self::Action,
        Self::Common,
        Self::Invariant,
        Self::Lemma,
        Self::Property,
    ];

    /// The name used in reports.
    pub fn word(self) -> &'static str {
        match self {
            Self::Assumption => "assumption",
            Self::Initial => "initial",
            Self::Action => "action",
            Self::Common => "common",
            Self::Invariant => "invariant",
            Self::Lemma => "lemma",
            Self::Property => "property",
        }
    }
}

/// The effect of a mutation on the assumption, initial predicate, action or statement that contains it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Effect {
    /// It holds wherever it held before.
    Weakens,
    /// It holds only where it held before.
    Strengthens,
    /// Neither is known.
    Changes,
}

impl Mutant {
    /// Whether the mutant's theorems follow from those of the spec, because it allows fewer behaviors or
    /// states a weaker property. Such a mutant should survive for any spec, so it does not count.
    pub fn is_implied(&self) -> bool {
        match self.role {
            Role::Assumption | Role::Initial | Role::Action => self.effect == Effect::Strengthens,
            Role::Property => self.effect == Effect::Weakens,
            Role::Common | Role::Invariant | Role::Lemma => false,
        }
    }

    /// Describes the change in one line. Long expressions are cut to the difference and a little context.
    pub fn describe_change(&self) -> String {
        match &self.after {
            Some(after) => {
                let [before, after] = text::abbreviate_difference(&self.before, after);
                format!("`{before}` -> `{after}`")
            }
            None => format!("without `{}`", text::truncate_line(&self.before)),
        }
    }

    /// The location, as `file:line:column`.
    pub fn location_text(&self, sources: &SourceMap) -> String {
        let (line, column) = sources.line_col(self.span);
        format!("{}:{line}:{column}", sources.files[self.span.file].name)
    }

    /// A string that distinguishes this change from all other changes to the same sources.
    fn identity(&self) -> String {
        let Span { file: _, start, end } = self.span;
        let MutationSite { module, unit, path } = &self.site;
        format!("{module} {unit} {path:?} {start} {end} {}", lang::print::expr(&self.replacement))
    }

    /// Whether the changed unit is in these modules, which may lack units at their end.
    pub fn is_within(&self, modules: &[&ast::Module]) -> bool {
        self.site.unit < modules[self.site.module].units.len()
    }

    /// Applies the change. Returns the index of the changed module (0 for the root) and the mutated module.
    pub fn apply(&self, modules: &[&ast::Module]) -> (usize, ast::Module) {
        let mut module = modules[self.site.module].clone();
        if let Some(formula) = formula_mut(&mut module.units[self.site.unit]) {
            let mut at = formula;
            for position in &self.site.path {
                at = at.children_mut().swap_remove(*position);
            }
            *at = self.replacement.clone();
        }
        (self.site.module, module)
    }
}

/// The formula of a unit that may be mutated.
fn formula_mut(unit: &mut ast::Unit) -> Option<&mut Expr> {
    match &mut unit.kind {
        UnitKind::Assume(assume) => Some(&mut assume.body),
        UnitKind::Operator(def) => Some(&mut def.body),
        UnitKind::Function(def) => Some(&mut def.body),
        UnitKind::Theorem(theorem) => match &mut theorem.statement {
            Statement::Formula(formula) => Some(formula),
            Statement::AssumeProve(_) => None,
        },
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Recursive(_)
        | UnitKind::Instance(_)
        | UnitKind::InstanceDef(_)
        | UnitKind::Module(_)
        | UnitKind::Use(_) => None,
    }
}
