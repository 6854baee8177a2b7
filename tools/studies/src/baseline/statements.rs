//! Digests of what the theorems of a module say, so that a weaker theorem does not pass for the recorded one.
//!
//! A digest covers a formula with the definitions that it uses. It does not depend on the names of definitions and
//! bound variables, nor on the order of conjuncts and disjuncts. In a premise, it leaves out the initial predicate
//! and the actions, since a baseline is there to let the user edit those.
//!
//! Invariant: digests are stored, so the tag of an operator never changes.

use std::collections::{BTreeMap, BTreeSet};

use lang::resolve::{self, UnparsedNames};
use lang::resolved::{DefId, Expr, ExprKind as K, Level, LocalId, Module};
use lang::source::Span;
use lang::typed::{Arithmetic, BuiltinSet, Comparison, FactKind, Quantifier, Time};
use problem::Problem;
use project::load::is_standard_file;

/// The number of digits of a digest.
pub const DIGITS: usize = 16;

/// The digests that concern all theorems of a module.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Context {
    /// That of all its assumptions.
    pub assumptions: String,
    /// That of each constant definition that a theorem or an assumption uses, also through an action.
    pub definitions: BTreeMap<String, String>,
}

/// The digests of a module, and that of each theorem by its name.
pub fn digests(problem: &Problem) -> (Context, BTreeMap<String, String>) {
    let bindings = instances::bindings(problem.model.as_ref());
    let options = resolve::Options { bindings, ..resolve::Options::default() };
    let module =
        &resolve::resolve_with(&problem.ast, &problem.library, UnparsedNames::default(), &options).value;
    let is_users = |span: Span| !is_standard_file(&problem.library, span.file);

    let mut hasher = Hasher { module, definitions: BTreeMap::new(), bound: Vec::new() };
    for (id, def) in module.defs.iter_enumerated() {
        // A release may write a standard operator differently.
        let digest = if is_users(def.span) || module.reachable([&def.body]).any(|part| is_users(part.span)) {
            hasher.bound.clone_from(&def.params);
            hasher.formula(&def.body)
        } else {
            combine("standard", [def.name.rsplit('!').next().unwrap_or_default().to_owned()])
        };
        hasher.definitions.insert(id, digest);
    }
    hasher.bound.clear();

    let facts = || module.facts.iter().filter(|fact| is_users(fact.span));
    let (theorems, assumptions): (Vec<_>, Vec<_>) = facts().partition(|fact| fact.kind == FactKind::Theorem);
    let assumptions: BTreeSet<String> =
        assumptions.iter().map(|fact| hasher.formula(&fact.statement)).collect();
    let theorems =
        theorems.iter().map(|fact| (fact.name.clone(), hasher.statement(&fact.statement))).collect();

    let mut definitions = BTreeMap::new();
    for part in module.reachable(facts().map(|fact| &fact.statement)) {
        if let K::Apply(id, ..) = part.kind
            && let def = &module.defs[id]
            && def.owner.is_none()
            && def.body.level == Level::Constant
            && is_users(def.span)
        {
            definitions.insert(def.name.clone(), hasher.definitions[&id].clone());
        }
    }
    (Context { assumptions: combine("assumptions", assumptions), definitions }, theorems)
}

fn combine(tag: &str, parts: impl IntoIterator<Item = String>) -> String {
    let text = format!("{tag}({})", Vec::from_iter(parts).join(","));
    blake3::hash(text.as_bytes()).to_hex()[..DIGITS].to_owned()
}

struct Hasher<'m> {
    module: &'m Module,
    /// A definition uses only earlier ones and itself.
    definitions: BTreeMap<DefId, String>,
    /// The parameters and bound variables in scope.
    bound: Vec<LocalId>,
}

impl Hasher<'_> {
    fn formula(&mut self, formula: &Expr) -> String {
        self.node(formula, &mut Self::formula)
    }

    fn statement(&mut self, statement: &Expr) -> String {
        if let K::Implies(premise, conclusion) = &statement.kind {
            let premise = self.premise(premise, premise.level == Level::Temporal);
            combine("theorem", [premise, self.statement(conclusion)])
        } else if let K::Quantifier(Quantifier::Forall, ..) = statement.kind {
            self.node(statement, &mut Self::statement)
        } else {
            self.unfolded(statement, &mut Self::statement).unwrap_or_else(|| self.formula(statement))
        }
    }

    /// In a specification, a state predicate is a part of the initial predicate, or a subscript.
    fn premise(&mut self, premise: &Expr, is_specification: bool) -> String {
        let mut inner = |this: &mut Self, part: &Expr| this.premise(part, is_specification);
        match (premise.level, &premise.kind) {
            (Level::Constant, _) => self.formula(premise),
            (_, K::And(_)) => self.node(premise, &mut inner),
            (Level::State, _) if is_specification => "state".to_owned(),
            (Level::Action, _) => "action".to_owned(),
            (Level::State, _) => self.formula(premise),
            (Level::Temporal, K::Always(predicate)) if predicate.level == Level::State => {
                self.formula(premise)
            }
            (Level::Temporal, _) => {
                self.unfolded(premise, &mut inner).unwrap_or_else(|| self.node(premise, &mut inner))
            }
        }
    }

    /// If a formula applies a definition, the digest of its arguments and of its body, which `digest` computes.
    fn unfolded(
        &mut self,
        formula: &Expr,
        digest: &mut dyn FnMut(&mut Self, &Expr) -> String,
    ) -> Option<String> {
        let K::Apply(id, args, Time::Now) = &formula.kind else { return None };
        let def = Some(&self.module.defs[*id]).filter(|def| !def.recursive)?;
        let mut parts: Vec<String> = args.iter().map(|arg| self.formula(arg)).collect();

        let outer = std::mem::replace(&mut self.bound, def.params.clone());
        parts.push(digest(self, &def.body));
        self.bound = outer;
        Some(if args.is_empty() { parts.remove(0) } else { combine("unfolded", parts) })
    }

    /// The digest of an operator with its operands, each of which `digest` computes.
    fn node(&mut self, formula: &Expr, digest: &mut dyn FnMut(&mut Self, &Expr) -> String) -> String {
        let (tag, n_bound, mut parts) = (self.tag(formula), self.bound.len(), Vec::new());
        self.bound.extend(formula.kind.binders().iter().map(|binder| binder.local));
        formula.kind.for_each_child(|child| parts.push(digest(self, child)));
        self.bound.truncate(n_bound);

        if matches!(&formula.kind, K::Apply(_, args, Time::Now) if args.is_empty()) {
            return tag;
        }
        if matches!(formula.kind, K::And(_) | K::Or(_)) {
            parts = Vec::from_iter(BTreeSet::from_iter(parts));
        }
        let shape =
            |it: &lang::resolved::Binder| format!("{} {}", it.domain.is_some(), it.arity.unwrap_or(0));
        combine(&tag, formula.kind.binders().iter().map(shape).chain(parts))
    }

    /// What an expression has besides its operands.
    fn tag(&self, formula: &Expr) -> String {
        let at = |time: &Time| if *time == Time::Next { "'" } else { "" };
        let names = |fields: &[(lang::resolved::Name, Expr)]| {
            Vec::from_iter(fields.iter().map(|it| &*it.0.text)).join(" ")
        };
        let tag = match &formula.kind {
            K::Bool(truth) => return truth.to_string(),
            K::Int(number) => return number.to_string(),
            K::Str(text) => return format!("string {} {text}", text.len()),
            K::Local(local, time) => {
                return format!(
                    "bound {}{}",
                    self.bound.iter().rev().take_while(|it| *it != local).count(),
                    at(time)
                );
            }
            K::Constant(id, _) => return format!("constant {}", self.module.constants[*id].name.text),
            K::Variable(id, time) => {
                return format!("variable {}{}", self.module.variables[*id].text, at(time));
            }
            K::Apply(id, _, time) => {
                return format!("{}{}", self.definitions.get(id).map_or("self", |it| it), at(time));
            }
            K::RecordSet(fields) => return format!("records {}", names(fields)),
            K::Record(fields) => return format!("record {}", names(fields)),
            K::Field(_, name) => return format!("field {}", name.text),
            K::FieldUpdate(_, name, _) => return format!("update {}", name.text),
            K::Component(_, position, _) => return format!("component {position}"),
            K::Temporal(operator, _) => operator.symbol(),
            K::Error | K::Unsupported(_) => "unsupported",
            K::Builtin(BuiltinSet::Boolean) => "BOOLEAN",
            K::Builtin(BuiltinSet::Nat) => "Nat",
            K::Builtin(BuiltinSet::Int) => "Int",
            K::Builtin(BuiltinSet::String) => "STRING",
            K::Not(_) => "not",
            K::And(_) => "and",
            K::Or(_) => "or",
            K::Implies(..) => "implies",
            K::Iff(..) => "iff",
            K::Equal(..) => "equal",
            K::If(..) => "if",
            K::Quantifier(Quantifier::Forall, ..) => "all",
            K::Quantifier(Quantifier::Exists, ..) => "some",
            K::Choose(..) => "choose",
            K::In(..) => "in",
            K::SubsetEq(..) => "subset",
            K::SetEnum(_) => "set",
            K::SetFilter(..) => "filter",
            K::SetMap(..) => "map",
            K::Union(..) => "union",
            K::Intersect(..) => "intersect",
            K::Minus(..) => "without",
            K::Powerset(_) => "subsets",
            K::BigUnion(_) => "flatten",
            K::Range(..) => "range",
            K::FunctionSet(..) => "functions",
            K::Product(_) => "product",
            K::Tuple(_) => "tuple",
            K::Function(..) => "function",
            K::Index(..) => "index",
            K::Except(..) => "except",
            K::Domain(_) => "domain",
            K::IsFinite(_) => "finite",
            K::Cardinality(_) => "size",
            K::Len(_) => "length",
            K::SequenceSet(_) => "sequences",
            K::Arithmetic(Arithmetic::Add, ..) => "+",
            K::Arithmetic(Arithmetic::Subtract, ..) => "-",
            K::Arithmetic(Arithmetic::Multiply, ..) => "*",
            K::Arithmetic(Arithmetic::Divide, ..) => "/",
            K::Arithmetic(Arithmetic::Modulo, ..) => "%",
            K::Arithmetic(Arithmetic::Power, ..) => "^",
            K::Negate(_) => "negate",
            K::Compare(Comparison::Less, ..) => "<",
            K::Compare(Comparison::LessEqual, ..) => "<=",
            K::Unchanged(_) => "unchanged",
            K::ActionBox(..) => "box",
            K::Always(_) => "always",
        };
        tag.to_owned()
    }
}
