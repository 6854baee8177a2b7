//! Encodes Booleans as strings in modules that mix them with other values, as in `{Nil, TRUE, FALSE}`.
//!
//! The sort of Booleans has two elements. If a declared set got that sort only because both are mixed with
//! `Nil`, theorems would be proved for just two servers. In such a module, `TRUE` in a value position becomes
//! `"TRUE"`, a formula in a value position becomes a conditional, and a value `v` in a formula position
//! becomes `v = "TRUE"`.
//!
//! This is sound because it renames two values consistently. A module that contains these strings or mentions
//! `STRING` is left unchanged.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::ids::{Id, IdVec};
use crate::resolved::{Def, DefId, Expr, ExprKind, Level, LocalId, Module};
use crate::sort::Sort;
use crate::typed::{self, BuiltinSet, ConstantId, ImplicitAssumptionKind};

/// The names of the constants that get a Boolean sort although they are never used as Booleans.
pub(super) fn accidental_booleans(module: &Module, typed: &typed::Module) -> Vec<String> {
    let is_assumed = |name: &str| {
        typed
            .implicit_assumptions
            .iter()
            .any(|assumption| assumption.about == ImplicitAssumptionKind::Constant && assumption.name == name)
    };
    let constants = typed.constants.iter_enumerated();
    let booleans =
        constants.filter(|(_, constant)| has_boolean_part(&constant.sort) && is_assumed(&constant.name));
    let booleans: Vec<ConstantId> = booleans.map(|(id, _)| id).collect();
    if booleans.is_empty() {
        return Vec::new();
    }
    let used = FormulaPositions::of(module).used;
    booleans.into_iter().filter(|id| !used.contains(id)).map(|id| typed.constants[id].name.clone()).collect()
}

/// Whether a sort is Boolean, or a set, function or tuple with a Boolean part.
fn has_boolean_part(sort: &Sort) -> bool {
    match sort {
        Sort::Bool => true,
        Sort::Set(element) => has_boolean_part(element),
        Sort::Function(from, to) => has_boolean_part(from) || has_boolean_part(to),
        Sort::Tuple(parts) => parts.iter().any(has_boolean_part),
        Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Record(_) => false,
    }
}

/// The module with Boolean values encoded as strings; `None` if it could already contain those strings.
pub(super) fn encode_as_strings(module: &Module) -> Option<Module> {
    let positions = FormulaPositions::of(module);
    if positions.has_strings {
        return None;
    }
    let mut defs: IdVec<DefId, Def> = IdVec::default();
    for (id, def) in module.defs.iter_enumerated() {
        defs.push(Def { body: positions.encode(&def.body, positions.is_formula[id.index()]), ..def.clone() });
    }
    let mut facts = module.facts.clone();
    for fact in &mut facts {
        fact.statement = positions.encode(&fact.statement, true);
        fact.steps = fact.steps.filter_map(&mut |step| Some(positions.encode(&step.formula, true)));
    }
    Some(Module { defs, facts, ..module.clone() })
}

/// The classification of a module's expressions into formulas and values.
#[derive(Default)]
struct FormulaPositions {
    /// For each definition, whether it is a formula.
    is_formula: Vec<bool>,
    /// The parameters that are used only as formulas.
    params: BTreeSet<LocalId>,
    /// For each definition, which arguments are formulas.
    args: Vec<Vec<bool>>,
    /// The constants that are used as Booleans, or whose values or elements are.
    used: BTreeSet<ConstantId>,
    /// Whether the module contains `"TRUE"`, `"FALSE"` or `STRING`.
    has_strings: bool,
}

impl FormulaPositions {
    fn of(module: &Module) -> Self {
        let mut positions = Self::default();
        for def in &module.defs {
            // A body mentions only earlier definitions and itself. A recursive call counts as a value at
            // first.
            let at = positions.is_formula.len();
            positions.is_formula.push(false);
            positions.args.push(vec![false; def.params.len()]);
            positions.is_formula[at] = positions.is_formula(&def.body);
            let mut uses = Uses::default();
            positions.record_uses(&def.body, positions.is_formula[at], &mut uses);
            let is_formula = |param: &LocalId| uses.formulas.contains(param) && !uses.values.contains(param);
            positions.args[at] = def.params.iter().map(is_formula).collect();
            positions.params.extend(def.params.iter().filter(|param| is_formula(param)));
        }
        for fact in &module.facts {
            positions.record_uses(&fact.statement, true, &mut Uses::default());
        }
        positions
    }

    /// Whether an expression is syntactically a formula.
    #[expect(clippy::wildcard_enum_match_arm, reason = "all other forms are values")]
    fn is_formula(&self, expr: &Expr) -> bool {
        use ExprKind as K;
        match &expr.kind {
            K::Error
            | K::Unsupported(_)
            | K::Bool(_)
            | K::Not(_)
            | K::And(_)
            | K::Or(_)
            | K::Implies(..)
            | K::Iff(..)
            | K::Equal(..)
            | K::Quantifier(..)
            | K::In(..)
            | K::SubsetEq(..)
            | K::IsFinite(_)
            | K::Compare(..)
            | K::Unchanged(_)
            | K::ActionBox(..)
            | K::Always(_)
            | K::Temporal(..) => true,
            K::If(_, then, otherwise) => self.is_formula(then) || self.is_formula(otherwise),
            K::Apply(def, _, _) => self.is_formula.get(def.index()).copied().unwrap_or_default(),
            K::Local(local, _) => self.params.contains(local),
            _ => false,
        }
    }

    /// For each operand in visiting order, whether it is in a formula position, given whether `expr` is in
    /// one.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the operands of all other forms are values")]
    fn operand_positions(&self, expr: &Expr, is_formula: bool) -> Vec<bool> {
        use ExprKind as K;
        let mut n_operands = 0;
        expr.kind.for_each_child(|_| n_operands += 1);
        let only_last = |last: bool| (1..=n_operands).map(|at| (at == n_operands) == last).collect();
        match &expr.kind {
            K::Not(_) | K::And(_) | K::Or(_) | K::Implies(..) | K::Iff(..) | K::Always(_) => {
                vec![true; n_operands]
            }
            K::Equal(left, right) => vec![self.is_formula(left) && self.is_formula(right); 2],
            K::If(..) => vec![true, is_formula, is_formula],
            K::Quantifier(..) | K::Choose(..) | K::SetFilter(..) => only_last(true),
            K::Temporal("<>" | "~>" | "ENABLED", _) => vec![true; n_operands],
            K::ActionBox(..) | K::Temporal(..) => only_last(false),
            K::Apply(def, _, _) => {
                let known = self.args.get(def.index()).cloned().unwrap_or_default();
                if known.len() == n_operands { known } else { vec![false; n_operands] }
            }
            _ => vec![false; n_operands],
        }
    }

    /// Records which symbols are used as formulas and which as values.
    fn record_uses(&mut self, expr: &Expr, is_formula: bool, uses: &mut Uses) {
        if let ExprKind::Local(local, _) = expr.kind {
            if is_formula { &mut uses.formulas } else { &mut uses.values }.insert(local);
        }
        if is_formula && !self.is_formula(expr) {
            match access_base(expr).map(|root| &root.kind) {
                Some(ExprKind::Constant(id, _)) => {
                    self.used.insert(*id);
                }
                Some(ExprKind::Local(local, _)) => {
                    uses.formulas.insert(*local);
                }
                _ => {}
            }
        }
        self.has_strings |= matches!(&expr.kind, ExprKind::Str(text) if [TRUE, FALSE].contains(&&**text))
            || matches!(expr.kind, ExprKind::Builtin(BuiltinSet::String));
        let mut wanted = self.operand_positions(expr, is_formula).into_iter();
        expr.kind.for_each_child(|child| self.record_uses(child, wanted.next().unwrap_or_default(), uses));
        for binder in expr.kind.binders().iter().filter(|binder| uses.formulas.contains(&binder.local)) {
            if let Some(ExprKind::Constant(id, _)) =
                binder.domain.as_ref().and_then(access_base).map(|root| &root.kind)
            {
                self.used.insert(*id);
            }
        }
    }

    fn encode(&self, expr: &Expr, is_formula: bool) -> Expr {
        let make = |kind| Expr::new(kind, expr.level, expr.span);
        let text = |value: bool| {
            let text: Arc<str> = Arc::from(if value { TRUE } else { FALSE });
            Expr::new(ExprKind::Str(text), Level::Constant, expr.span)
        };
        if let ExprKind::Error | ExprKind::Unsupported(_) = &expr.kind {
            return expr.clone();
        }
        if let (ExprKind::Bool(value), false) = (&expr.kind, is_formula) {
            return text(*value);
        }
        if let ExprKind::Builtin(BuiltinSet::Boolean) = &expr.kind {
            return make(ExprKind::SetEnum(vec![text(false), text(true)]));
        }
        let is_formula_syntax = self.is_formula(expr);
        let mut wanted = self.operand_positions(expr, is_formula_syntax).into_iter();
        let encoded =
            make(expr.kind.map_children(|child| self.encode(child, wanted.next().unwrap_or_default())));
        match (is_formula_syntax, is_formula) {
            (true, false) => make(ExprKind::If(encoded, text(true), text(false))),
            (false, true) => make(ExprKind::Equal(encoded, text(true))),
            (true, true) | (false, false) => encoded,
        }
    }
}

/// The bound variables that are used as formulas, and those that are used as values.
#[derive(Default)]
struct Uses {
    formulas: BTreeSet<LocalId>,
    values: BTreeSet<LocalId>,
}

const TRUE: &str = "TRUE";
const FALSE: &str = "FALSE";

/// The base of an access path: `f` in `f[x].a`.
#[expect(clippy::wildcard_enum_match_arm, reason = "few forms take a value from another")]
fn access_base(expr: &Expr) -> Option<&Expr> {
    match &expr.kind {
        ExprKind::Index(of, _) | ExprKind::Field(of, _) | ExprKind::Component(of, _, _) => access_base(of),
        ExprKind::Constant(..) | ExprKind::Local(..) => Some(expr),
        _ => None,
    }
}
