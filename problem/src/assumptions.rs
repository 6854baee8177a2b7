//! Assumptions that are read off the configured model: `Nil \notin Node`, `Boss \in Node`, `N >= 2`,
//! `Room = 2`.
//!
//! Candidates are generated from the sorts and the configured values of the *generalized* constants, which
//! are those that the proof leaves free. The *family* is the set of models that the proof covers.
//!
//! Sound: a candidate is assumed only if its text evaluates to `TRUE` on the configured model, so the family
//! still includes that model. The rules below therefore decide only how much is proved. Theorems depend on
//! these assumptions by name.

mod atoms;
mod conditions;
mod ground_facts;
mod witnesses;

use std::collections::BTreeSet;
use std::sync::Arc;

use instances::ConfiguredModel;
use instances::backend::Value;
use instances::coincidences::{self, Coincidence};
use instances::family::{has_model_value, strings_of};
use lang::print_typed;
use lang::resolve::is_built_in_name;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::build::{self, equal, is_in, not};
use lang::typed::walk::{self, visit_reachable};
use lang::typed::{
    Arithmetic, Binder, BuiltinSet, Comparison, Expr, ExprKind, Fact, FactKind, ImplicitAssumption,
    ImplicitAssumptionKind, Module, Proof, Quantifier, Symbol,
};
use verdict::wording::listed;

pub use self::ground_facts::add_ground_facts;
use crate::sizes::{Sizing, statements};

/// With more model values of one sort than this, a single assumption states that all are distinct.
const MAX_PAIRWISE: usize = 3;

/// How much an assumption narrows the family. A proof tries the weaker ones first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Strength {
    /// Model values are distinct, sets are not empty, numbers are natural.
    Basic,
    /// Membership, inclusion, finiteness of counted sets, intersecting quorums, the types of functions,
    /// positive numbers, the values of modes.
    Relations,
    /// Larger lower bounds, and the coincidences between numbers and sets that counterexamples need.
    Bounds,
    /// The configured values of numbers that determine no domain.
    Values,
    /// Parts of a goal, upper bounds on sizes, and other conditions under which a report only says "proved if".
    Conditions,
}

/// An assumption that may be true of the model.
struct Candidate {
    constant: String,
    text: String,
    formula: Expr,
    strength: Strength,
    /// For a coincidence of two configured values, the other constant.
    other: Option<String>,
}

/// A generalized constant that some assumption or theorem mentions.
struct GeneralizedConstant<'a> {
    name: String,
    expr: Expr,
    value: &'a Value,
    is_sizing: bool,
}

impl GeneralizedConstant<'_> {
    fn number(&self) -> Option<i64> {
        if let (Value::Int(number), Sort::Int) = (self.value, &self.expr.sort) { Some(*number) } else { None }
    }

    /// The sort of its elements, if it is a set.
    fn element_sort(&self) -> Option<&Sort> {
        if let (Value::Set(_), Sort::Set(element)) = (self.value, &self.expr.sort) {
            Some(element)
        } else {
            None
        }
    }

    fn is_model_value(&self) -> bool {
        matches!(self.value, Value::Model(_))
    }
}

/// The assumptions that exclude traces against a theorem.
#[derive(Clone, Debug)]
pub enum Exclusion {
    /// The theorem has a proof under these.
    Proved(Vec<String>),
    /// The search has found no proof under these.
    NotProved(Vec<String>),
}

impl Exclusion {
    /// What to do about a theorem that is violated without some assumptions.
    pub fn advice(&self) -> String {
        match self {
            Self::Proved(assumptions) => {
                format!("it is proved if {}; add that as an `ASSUME`", listed(assumptions))
            }
            Self::NotProved(assumptions) => format!(
                "assuming {} excludes a trace, but gave no proof; add that as an `ASSUME` to see what else is missing",
                listed(assumptions)
            ),
        }
    }
}

/// Adds to a module the assumptions up to `strength` that are true of the model and that it does not have
/// yet. Returns the texts of those, and of the ones that it has.
pub fn add_model_assumptions(
    module: &mut Module,
    model: &ConfiguredModel,
    strength: Strength,
) -> Vec<String> {
    let constants = generalized_constants(module, model);
    atoms::assume_distinct_tags(module, &constants);
    let mut generator = CandidateGenerator { module, span: model.span(), strength, candidates: Vec::new() };
    generator.generate(&constants);
    generator.witnesses(&constants);
    generator.conditions(&constants);
    for constant in &constants {
        generator.outside_variants(constant, &constants, model);
    }
    let proposed = generator.candidates;
    add_true_candidates(module, model, proposed, strength)
}

/// Adds the candidates that are true of the model, unless the module has them. Returns the texts of all true ones.
fn add_true_candidates(
    module: &mut Module,
    model: &ConfiguredModel,
    mut proposed: Vec<Candidate>,
    strength: Strength,
) -> Vec<String> {
    proposed.retain(|candidate| !has_misleading_text(module, &candidate.formula));
    let mut candidates = true_and_needed(module, model, proposed);
    let texts = candidates.iter().map(|it| it.text.clone()).collect();
    let stated = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let stated: Vec<Expr> = stated.flat_map(|fact| build::conjuncts(&fact.statement)).collect();
    let mut names: BTreeSet<String> = module.facts.iter().map(|fact| fact.name.clone()).collect();
    candidates.retain(|it| {
        names.insert(it.text.clone()) && !stated.iter().any(|known| is_alpha_equivalent(known, &it.formula))
    });
    let has_new = !candidates.is_empty();
    for candidate in candidates {
        add_assumption(module, candidate);
    }
    module.may_disable_actions |= !model.family().kept.is_empty() || (has_new && strength > Strength::Basic);
    texts
}

/// Whether a formula applies a definition that has the name of a built-in operator. The text of an implicit assumption
/// means the built-in operator by that name, also to the kernel.
fn has_misleading_text(module: &Module, formula: &Expr) -> bool {
    walk::any(
        formula,
        &mut |part| matches!(part.kind, ExprKind::Apply(id, ..) if is_built_in_name(&module.operators[id].name)),
    )
}

/// The candidates that are true of the model, without the coincidences that no counterexample needs.
fn true_and_needed(module: &Module, model: &ConfiguredModel, candidates: Vec<Candidate>) -> Vec<Candidate> {
    // The evaluation knows none of the module's definitions.
    let tested = |it: &Candidate| match it.strength {
        Strength::Conditions => print_typed::expr(module, &without_names(module, &it.formula)),
        Strength::Basic | Strength::Relations | Strength::Bounds | Strength::Values => it.text.clone(),
    };
    let texts: Vec<String> = candidates.iter().map(tested).collect();
    let truths = candidates.into_iter().zip(model.evaluate(&texts));
    let mut candidates: Vec<Candidate> =
        truths.filter(|(_, truth)| *truth == Some(true)).map(|it| it.0).collect();

    let coincidence = |it: &Candidate| {
        Some(Coincidence { text: it.text.clone(), constants: [it.constant.clone(), it.other.clone()?] })
    };
    let all: Vec<Coincidence> = candidates.iter().filter_map(coincidence).collect();
    let weaker = candidates.iter().filter(|it| it.strength < Strength::Bounds);
    let assumed: Vec<String> = weaker.map(|it| it.text.clone()).collect();
    let needed = coincidences::select_needed(model, &all, &assumed);
    candidates.retain(|it| it.other.is_none() || needed.contains(&it.text));
    candidates
}

/// A formula with the bodies of its definitions that have no parameters in place of their names.
fn without_names(module: &Module, formula: &Expr) -> Expr {
    if let ExprKind::Apply(operator, args, _) = &formula.kind
        && args.is_empty()
        && !module.operators[*operator].recursive
    {
        return without_names(module, &module.operators[*operator].body);
    }
    walk::map_children(formula, &mut |child| without_names(module, child))
}

fn add_assumption(module: &mut Module, Candidate { constant, text, formula, .. }: Candidate) {
    // The theorems that use it are known only after the proof.
    let facts = module.facts.iter().enumerate();
    let theorems =
        facts.filter(|(_, fact)| fact.kind == FactKind::Theorem && fact.root).map(|(idx, _)| idx).collect();
    module.facts.push(Fact {
        name: text.clone(),
        kind: FactKind::Assumption,
        span: formula.span,
        statement: formula,
        proof: Proof::None,
        rejection: None,
        root: false,
    });
    module.implicit_assumptions.push(ImplicitAssumption {
        name: constant,
        about: ImplicitAssumptionKind::Value,
        statement: text,
        theorems,
    });
}

/// The module without the model assumptions that `is_dropped` selects. These come after all facts that proofs
/// cite, so no index changes.
pub fn without_model_assumptions(module: &Module, is_dropped: impl Fn(&str) -> bool) -> Module {
    let mut module = module.clone();
    let all = std::mem::take(&mut module.implicit_assumptions).into_iter();
    let (dropped, kept): (Vec<_>, Vec<_>) =
        all.partition(|it| it.about == ImplicitAssumptionKind::Value && is_dropped(&it.statement));
    module.implicit_assumptions = kept;
    module.facts.retain(|fact| dropped.iter().all(|it| it.statement != fact.name));
    module
}

fn generalized_constants<'a>(module: &Module, model: &'a ConfiguredModel) -> Vec<GeneralizedConstant<'a>> {
    let mut mentioned = BTreeSet::new();
    visit_reachable(module, statements(module), |expr| {
        if let ExprKind::Constant(id) = expr.kind {
            mentioned.insert(id);
        }
    });
    let sizing = Sizing::of(module).constants;
    let constant = |id| {
        let Symbol { name, sort, span } = &module.constants[id];
        // Assumptions are evaluated by name.
        let is_unique = module.constants.iter().filter(|other| other.name == *name).count() == 1;
        let value = model.family().values.get(name).filter(|_| is_unique)?;
        let expr = Expr::new(ExprKind::Constant(id), sort.clone(), *span);
        Some(GeneralizedConstant { name: name.clone(), expr, value, is_sizing: sizing.contains(&id) })
    };
    mentioned.into_iter().filter_map(constant).collect()
}

/// Collects candidates, the weaker of two related ones first.
struct CandidateGenerator<'m> {
    module: &'m mut Module,
    span: Span,
    strength: Strength,
    candidates: Vec<Candidate>,
}

impl CandidateGenerator<'_> {
    fn generate(&mut self, constants: &[GeneralizedConstant<'_>]) {
        let (mut strings, mut counted_sorts) = (BTreeSet::new(), BTreeSet::new());
        visit_reachable(self.module, statements(self.module), |expr| {
            if let ExprKind::Str(text) = &expr.kind {
                strings.insert(Arc::clone(text));
            }
            if let ExprKind::Cardinality(set) = &expr.kind {
                // A set of messages is finite because the sets of their senders and receivers are.
                self.module.sorts.visit(&set.sort, &mut |part| {
                    counted_sorts.insert(Sort::Set(part.clone().into()));
                });
            }
        });
        let has_cardinality = !counted_sorts.is_empty();
        self.distinct_model_values(constants);
        for (idx, left) in constants.iter().enumerate() {
            self.differs_from_strings(left, &strings);
            self.number(left);
            self.set(left);
            if counted_sorts.contains(&left.expr.sort) {
                let finite = self.make(ExprKind::IsFinite(left.expr.clone()), Sort::Bool);
                self.propose(Strength::Relations, left, finite);
            }
            self.function(left, constants);
            for (other_idx, right) in constants.iter().enumerate() {
                if idx != other_idx {
                    self.relation(left, right, idx < other_idx);
                    self.inequality(left, right, has_cardinality);
                }
                if idx <= other_idx {
                    self.intersection(left, right);
                }
            }
        }
    }

    fn propose(&mut self, strength: Strength, about: &GeneralizedConstant<'_>, formula: Expr) {
        let text = print_typed::expr(self.module, &formula);
        self.propose_as(strength, about, text, formula);
    }

    /// Proposes a formula under an equivalent text that reads better than the printed one.
    fn propose_as(
        &mut self,
        strength: Strength,
        about: &GeneralizedConstant<'_>,
        text: String,
        formula: Expr,
    ) {
        if strength <= self.strength {
            self.candidates.push(Candidate {
                constant: about.name.clone(),
                text,
                formula,
                strength,
                other: None,
            });
        }
    }

    fn propose_coincidence(&mut self, [about, other]: [&GeneralizedConstant<'_>; 2], formula: Expr) {
        if Strength::Bounds <= self.strength {
            let (text, other) = (print_typed::expr(self.module, &formula), Some(other.name.clone()));
            let constant = about.name.clone();
            self.candidates.push(Candidate { constant, text, formula, strength: Strength::Bounds, other });
        }
    }

    fn distinct_model_values(&mut self, constants: &[GeneralizedConstant<'_>]) {
        let model_values = || constants.iter().filter(|constant| constant.is_model_value());
        let sorts: BTreeSet<&Sort> = model_values().map(|constant| &constant.expr.sort).collect();
        for sort in sorts {
            let mut group: Vec<&GeneralizedConstant<'_>> = Vec::new();
            for constant in model_values().filter(|constant| constant.expr.sort == *sort) {
                match group.iter().find(|known| known.value == constant.value) {
                    Some(same) => self.propose(Strength::Basic, same, equal(&same.expr, &constant.expr)),
                    None => group.push(constant),
                }
            }
            let pairs = group.iter().enumerate().flat_map(|(idx, left)| {
                group[idx + 1..].iter().map(move |right| (*left, not(&equal(&left.expr, &right.expr))))
            });
            if group.len() > MAX_PAIRWISE {
                let names: Vec<&str> = group.iter().map(|constant| constant.name.as_str()).collect();
                let text = format!("Cardinality({{{}}}) = {}", names.join(", "), names.len());
                let formula = build::and(pairs.map(|(_, differ)| differ), group[0].expr.span);
                self.propose_as(Strength::Basic, group[0], text, formula);
            } else {
                pairs.for_each(|(left, differ)| self.propose(Strength::Basic, left, differ));
            }
        }
    }

    /// Proposes that model values differ from all string literals of the module.
    fn differs_from_strings(&mut self, constant: &GeneralizedConstant<'_>, strings: &BTreeSet<Arc<str>>) {
        let strings = strings.iter().map(|text| self.make(ExprKind::Str(Arc::clone(text)), Sort::Str));
        let strings = self.enumeration(strings.collect(), &Sort::Str);
        if constant.expr.sort == Sort::Str {
            self.propose(Strength::Basic, constant, not(&is_in(&constant.expr, &strings)));
        } else if constant.element_sort() == Some(&Sort::Str) {
            self.propose(Strength::Basic, constant, self.disjoint(&constant.expr, &strings));
        }
    }

    fn number(&mut self, constant: &GeneralizedConstant<'_>) {
        let Some(value) = constant.number() else { return };
        let name = &constant.name;
        self.propose(Strength::Basic, constant, is_in(&constant.expr, &self.naturals()));
        for (strength, bound) in [(Strength::Relations, 1), (Strength::Bounds, 2), (Strength::Bounds, value)]
        {
            if bound != 0 {
                let formula = self.compare(Comparison::LessEqual, &self.int(bound), &constant.expr);
                self.propose_as(strength, constant, format!("{name} >= {bound}"), formula);
            }
        }
        if !constant.is_sizing {
            let strength = if self.is_mode(constant) { Strength::Relations } else { Strength::Values };
            self.propose(strength, constant, equal(&constant.expr, &self.int(value)));
        }
    }

    /// Whether the theorems only test a number for equality with numerals. Its other values select other algorithms.
    fn is_mode(&self, constant: &GeneralizedConstant<'_>) -> bool {
        let is_it = |expr: &Expr| is_alpha_equivalent(expr, &constant.expr);
        let is_numeral = |expr: &Expr| matches!(expr.kind, ExprKind::Int(_));
        let theorems = self.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem && fact.root);

        let mut n_uses = 0;
        let mut n_tests = 0;
        visit_reachable(self.module, theorems.map(|fact| &fact.statement), |expr| {
            n_uses += usize::from(matches!(expr.kind, ExprKind::Constant(_)) && is_it(expr));
            let is_test = if let ExprKind::Equal(left, right) = &expr.kind {
                (is_numeral(right) && is_it(left)) || (is_numeral(left) && is_it(right))
            } else if let ExprKind::In(element, set) = &expr.kind {
                matches!(&set.kind, ExprKind::SetEnum(items) if items.iter().all(is_numeral))
                    && is_it(element)
            } else {
                false
            };
            n_tests += usize::from(is_test);
        });
        n_tests > 0 && n_tests == n_uses
    }

    fn set(&mut self, constant: &GeneralizedConstant<'_>) {
        let (Some(element), Value::Set(items)) = (constant.element_sort(), constant.value) else { return };
        let set = &constant.expr;
        self.propose(Strength::Basic, constant, not(&equal(set, &self.enumeration(Vec::new(), element))));
        if *element == Sort::Int {
            self.propose(Strength::Relations, constant, self.subset(set, &self.naturals()));
            self.propose(Strength::Relations, constant, not(&is_in(&self.int(0), set)));
            if let Some(Value::Int(least)) = items.iter().min() {
                let (binder, greatest) = self.bind("k", element, set);
                let is_interval = equal(set, &self.range(*least, &greatest));
                self.propose(
                    Strength::Bounds,
                    constant,
                    build::quantifier(Quantifier::Exists, vec![binder], is_interval),
                );
            }
            if let (Some(range), false) = (self.enclosing_set(items.iter(), element), constant.is_sizing) {
                self.propose(Strength::Values, constant, self.subset(set, &range));
            }
            return;
        }

        let is_of_strings = *element == Sort::Str && strings_of(constant.value).is_some();
        if is_of_strings || (items.iter().all(has_model_value) && matches!(element, Sort::Uninterpreted(_))) {
            let (first, second) = (self.bind("e1", element, set), self.bind("e2", element, set));
            let differ = not(&equal(&first.1, &second.1));
            let formula = build::quantifier(Quantifier::Exists, vec![first.0, second.0], differ);
            self.propose(Strength::Bounds, constant, formula);
        }
    }

    /// The first of these constants that a formula depends on.
    fn first_constant<'c, 'a>(
        &self,
        formula: &Expr,
        constants: &'c [GeneralizedConstant<'a>],
    ) -> Option<&'c GeneralizedConstant<'a>> {
        let mut first = None;
        visit_reachable(self.module, [formula], |e| {
            first = first.or_else(|| constants.iter().find(|it| is_alpha_equivalent(&it.expr, e)));
        });
        first
    }

    /// Proposes types such as `Home \in [Client -> 1..2]`, for each set that may be the domain or the
    /// codomain.
    fn function(&mut self, constant: &GeneralizedConstant<'_>, constants: &[GeneralizedConstant<'_>]) {
        let (Value::Function(pairs), Sort::Function(from, to)) = (constant.value, &constant.expr.sort) else {
            return;
        };
        let sets = |sort: &Sort| -> Vec<Expr> {
            constants.iter().filter(|it| it.element_sort() == Some(sort)).map(|it| it.expr.clone()).collect()
        };
        let set_of = |sort: &Sort| Sort::Set(sort.clone().into());
        let mut domains = sets(from);
        if **from == Sort::Int {
            domains.extend(
                constants.iter().filter(|it| it.number().is_some()).map(|it| self.range(1, &it.expr)),
            );
        }
        let mut ranges = sets(to);
        if let Sort::Set(element) = &**to {
            ranges
                .extend(sets(element).into_iter().map(|set| self.make(ExprKind::Powerset(set), set_of(to))));
        }
        ranges.extend((**to == Sort::Int).then(|| self.naturals()));
        ranges.extend(self.enclosing_set(pairs.iter().map(|(_, value)| value), to));
        for domain in domains {
            let actual = self.make(ExprKind::Domain(constant.expr.clone()), set_of(from));
            self.propose(Strength::Relations, constant, equal(&actual, &domain));
            for range in &ranges {
                let functions = ExprKind::FunctionSet(domain.clone(), range.clone());
                let functions = self.make(functions, set_of(&constant.expr.sort));
                self.propose(Strength::Relations, constant, is_in(&constant.expr, &functions));
            }
        }
    }

    /// Proposes membership, inclusion and disjointness between `left` and the set `right`.
    fn relation(&mut self, left: &GeneralizedConstant<'_>, right: &GeneralizedConstant<'_>, is_first: bool) {
        let Some(element) = right.element_sort() else { return };
        let subsets =
            self.make(ExprKind::Powerset(right.expr.clone()), Sort::Set(right.expr.sort.clone().into()));
        if left.expr.sort == *element {
            let member = is_in(&left.expr, &right.expr);
            if left.number().is_some() {
                self.propose_coincidence([left, right], not(&member));
                self.propose_coincidence([left, right], member);
                self.propose_coincidence([right, left], self.subset(&right.expr, &self.range(1, &left.expr)));
                self.propose_coincidence([right, left], equal(&right.expr, &self.range(1, &left.expr)));
            } else {
                let strength = if left.is_model_value() { Strength::Basic } else { Strength::Bounds };
                self.propose(strength, left, not(&member));
                self.propose(strength.max(Strength::Relations), left, member);
            }
        } else if left.element_sort() == Some(element) {
            if is_first {
                self.propose(Strength::Basic, left, self.disjoint(&left.expr, &right.expr));
            }
            self.propose(Strength::Relations, left, self.subset(&left.expr, &right.expr));
        } else if left.is_model_value() && left.expr.sort == right.expr.sort {
            self.propose(Strength::Basic, left, not(&is_in(&left.expr, &subsets)));
        } else if left.element_sort() == Some(&right.expr.sort) {
            self.propose(Strength::Relations, left, self.subset(&left.expr, &subsets));
        }
    }

    /// Proposes that any two quorums intersect.
    fn intersection(&mut self, left: &GeneralizedConstant<'_>, right: &GeneralizedConstant<'_>) {
        let Some(quorum @ Sort::Set(_)) =
            left.element_sort().filter(|sort| right.element_sort() == Some(sort))
        else {
            return;
        };
        let (first, second) = (self.bind("Q1", quorum, &left.expr), self.bind("Q2", quorum, &right.expr));
        let meet = not(&self.disjoint(&first.1, &second.1));
        self.propose(Strength::Relations, left, build::for_all(&[first.0, second.0], meet));
    }

    /// Proposes comparisons of the number `left` with the number or cardinality `right`: `N > 3 * F`,
    /// majorities.
    fn inequality(
        &mut self,
        left: &GeneralizedConstant<'_>,
        right: &GeneralizedConstant<'_>,
        has_cardinality: bool,
    ) {
        if left.number().is_none() {
            return;
        }
        let is_set = has_cardinality && right.element_sort().is_some();
        let size = match (right.number(), is_set) {
            (Some(_), _) => right.expr.clone(),
            (None, true) => self.make(ExprKind::Cardinality(right.expr.clone()), Sort::Int),
            (None, false) => return,
        };
        let times = |factor| {
            self.make(
                ExprKind::Arithmetic(Arithmetic::Multiply, self.int(factor), left.expr.clone()),
                Sort::Int,
            )
        };
        let mut formulas = vec![self.compare(Comparison::LessEqual, &left.expr, &size)];
        formulas.extend(
            [left.expr.clone(), times(2), times(3)]
                .iter()
                .map(|it| self.compare(Comparison::Less, it, &size)),
        );
        // Together with a fixed value of `left`, an upper bound would limit the size of the model.
        if self.strength < Strength::Values || left.is_sizing || !(is_set || right.is_sizing) {
            formulas.push(self.compare(Comparison::Less, &size, &times(2)));
            formulas.extend(is_set.then(|| self.compare(Comparison::LessEqual, &size, &left.expr)));
        }
        for formula in formulas {
            let formula = if is_set { self.if_finite(&right.expr, formula) } else { formula };
            self.propose_coincidence([left, right], formula);
        }
    }

    /// The conjunction that a set is finite, and that a formula about its size holds.
    fn if_finite(&self, set: &Expr, formula: Expr) -> Expr {
        build::and([build::formula(ExprKind::IsFinite(set.clone()), self.span), formula], self.span)
    }

    /// The range of these numbers, or the set of these strings.
    fn enclosing_set<'v>(&self, values: impl Iterator<Item = &'v Value>, sort: &Sort) -> Option<Expr> {
        let (mut numbers, mut strings) = (BTreeSet::new(), BTreeSet::new());
        for value in values {
            match (value, sort) {
                (Value::Int(number), Sort::Int) => numbers.insert(*number),
                (Value::Str(text), Sort::Str) => strings.insert(text.as_str()),
                _ => return None,
            };
        }
        if let (Some(low), Some(high)) = (numbers.first(), numbers.last()) {
            return Some(self.range(*low, &self.int(*high)));
        }
        let strings = strings.into_iter().map(|text| self.make(ExprKind::Str(text.into()), Sort::Str));
        Some(self.enumeration(strings.collect(), sort))
    }

    /// `wanted`, extended until the module does not declare it.
    fn unused_name(&self, wanted: &str) -> String {
        let mut name = wanted.to_owned();
        let symbols =
            || self.module.constants.iter().chain(&self.module.variables).map(|symbol| &symbol.name);
        let operators = || self.module.operators.iter().map(|operator| &operator.name);
        while symbols().chain(operators()).any(|known| *known == name) {
            name.push('_');
        }
        name
    }

    /// A new bound variable that ranges over a set, with its binder.
    fn bind(&mut self, name: &str, sort: &Sort, domain: &Expr) -> (Binder, Expr) {
        let name = self.unused_name(name);
        let local = self.module.locals.push(Symbol { name, sort: sort.clone(), span: self.span });
        (Binder { local, domain: Some(domain.clone()) }, build::local(local, sort.clone(), self.span))
    }

    fn make(&self, kind: ExprKind, sort: Sort) -> Expr {
        Expr::new(kind, sort, self.span)
    }

    fn int(&self, number: i64) -> Expr {
        self.make(ExprKind::Int(number.into()), Sort::Int)
    }

    fn naturals(&self) -> Expr {
        self.make(ExprKind::Builtin(BuiltinSet::Nat), Sort::Set(Sort::Int.into()))
    }

    fn range(&self, low: i64, high: &Expr) -> Expr {
        self.make(ExprKind::Range(self.int(low), high.clone()), Sort::Set(Sort::Int.into()))
    }

    fn enumeration(&self, items: Vec<Expr>, element: &Sort) -> Expr {
        self.make(ExprKind::SetEnum(items), Sort::Set(element.clone().into()))
    }

    fn compare(&self, comparison: Comparison, left: &Expr, right: &Expr) -> Expr {
        build::formula(ExprKind::Compare(comparison, left.clone(), right.clone()), self.span)
    }

    fn subset(&self, left: &Expr, right: &Expr) -> Expr {
        build::formula(ExprKind::SubsetEq(left.clone(), right.clone()), self.span)
    }

    fn disjoint(&self, left: &Expr, right: &Expr) -> Expr {
        let common = self.make(ExprKind::Intersect(left.clone(), right.clone()), left.sort.clone());
        equal(&common, &self.make(ExprKind::SetEnum(Vec::new()), left.sort.clone()))
    }
}
