//! Writes the action of a goal as the assumptions of a lemma, in the words of the source: `NEW p \in Proc, Send(p)`.

use std::collections::{BTreeMap, BTreeSet};

use lang::resolved::{DefId, Expr, ExprKind, Level, LocalId, Module};
use lang::source::{SourceMap, Span};
use lang::typed::Quantifier;

/// The assumptions for the branch with this name, such as `Send.2#3`, of the specification of a theorem.
///
/// They are about the innermost definition around the branch that only disjunctions and quantifiers separate from the
/// next-state action. So they may cover more than the branch.
pub(super) fn assumptions(
    module: &Module,
    sources: &SourceMap,
    theorem: &Expr,
    branch: &str,
) -> Option<Vec<String>> {
    let ExprKind::Implies(specification, _) = &theorem.kind else { return None };
    let action = module
        .reachable([specification])
        .into_iter()
        .find_map(|part| if let ExprKind::ActionBox(action, _) = &part.kind { Some(action) } else { None })?;

    let (name, number) = branch.split_once('#').unwrap_or((branch, "1"));
    let definition = name.split('.').next()?;
    let mut search = Search { module, sources, definition, found: Vec::new() };
    search.visit(action, &Scope::default());

    let position = number.parse::<usize>().ok()?.checked_sub(1)?;
    let whole = || vec![search.text(action, &Scope::default())];
    Some(search.found.get(position).or(search.found.first()).cloned().unwrap_or_else(whole))
}

/// The conjuncts of the specification of a theorem that are about its first state.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other temporal formula is about later states")]
pub(super) fn initial_predicates(
    module: &Module,
    sources: &SourceMap,
    theorem: &Expr,
) -> Option<Vec<String>> {
    let ExprKind::Implies(specification, _) = &theorem.kind else { return None };
    let search = Search { module, sources, definition: "", found: Vec::new() };
    let mut pending = vec![specification];
    let mut predicates = Vec::new();
    while let Some(part) = pending.pop() {
        match &part.kind {
            _ if part.level <= Level::State => predicates.push(search.text(part, &Scope::default())),
            ExprKind::And(conjuncts) => pending.extend(conjuncts.iter().rev()),
            ExprKind::Apply(id, args, _) if args.is_empty() => pending.push(&module.defs[*id].body),
            _ => {}
        }
    }
    (!predicates.is_empty()).then_some(predicates)
}

struct Search<'a> {
    module: &'a Module,
    sources: &'a SourceMap,
    /// The name of the definition that is looked for.
    definition: &'a str,
    /// The assumptions for each of its applications.
    found: Vec<Vec<String>>,
}

/// What the path from the next-state action to some part of it has declared.
#[derive(Clone, Default)]
struct Scope {
    /// `NEW x \in S` for each quantifier.
    declarations: Vec<String>,
    /// The text of each bound variable and parameter.
    values: BTreeMap<LocalId, String>,
}

impl Search<'_> {
    /// Records the applications of the definition below a part of the action. Returns whether it has one for which
    /// a definition around it must stand.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the search stops at any other construct")]
    fn visit(&mut self, part: &Expr, scope: &Scope) -> bool {
        match &part.kind {
            ExprKind::Or(disjuncts) => disjuncts.iter().filter(|it| self.visit(it, scope)).count() > 0,
            ExprKind::Quantifier(Quantifier::Exists, binders, body)
                if binders.iter().all(|it| it.arity.is_none()) =>
            {
                let mut inner = scope.clone();
                for binder in binders {
                    let name = self.unused_name(&self.module.locals[binder.local].text, &inner);
                    let bound = binder.domain.as_ref().map(|set| format!(r" \in {}", self.text(set, scope)));
                    inner.declarations.push(format!("NEW {name}{}", bound.unwrap_or_default()));
                    inner.values.insert(binder.local, name);
                }
                self.visit(body, &inner)
            }
            ExprKind::Apply(id, args, _) if self.module.defs[*id].owner.is_none() => {
                let def = &self.module.defs[*id];
                let mut inner = scope.clone();
                inner
                    .values
                    .extend(def.params.iter().copied().zip(args.iter().map(|it| self.operand(it, scope))));

                // The body of an instance's definition is in the words of another module.
                let is_needed = if def.name.contains('!') {
                    self.mentions(part)
                } else {
                    def.name == self.definition || self.visit(&def.body, &inner)
                };
                if is_needed {
                    self.found.push([&scope.declarations[..], &[self.text(part, scope)]].concat());
                }
                false
            }
            _ => self.mentions(part),
        }
    }

    fn mentions(&self, part: &Expr) -> bool {
        let is_it = |id: DefId| self.module.defs[id].name == self.definition;
        part.level == Level::Action
            && self
                .module
                .reachable([part])
                .into_iter()
                .any(|it| matches!(it.kind, ExprKind::Apply(id, ..) if is_it(id)))
    }

    /// A name, with underscores if the scope or the module has it. The kernel ignores those when it matches a lemma.
    fn unused_name(&self, wanted: &str, scope: &Scope) -> String {
        let Module { defs, constants, variables, .. } = self.module;
        let mut taken: BTreeSet<&str> = scope.values.values().map(String::as_str).collect();
        taken.extend(defs.iter().map(|it| it.name.as_str()));
        taken.extend(constants.iter().map(|it| it.name.text.as_str()));
        taken.extend(variables.iter().map(|it| it.text.as_str()));

        let mut name = wanted.to_owned();
        while taken.contains(name.as_str()) {
            name.push('_');
        }
        name
    }

    fn operand(&self, expr: &Expr, scope: &Scope) -> String {
        let text = self.text(expr, scope);
        let is_word = text.chars().all(|it| it.is_alphanumeric() || matches!(it, '_' | '"'));
        if is_word { text } else { format!("({text})") }
    }

    /// The source of an expression, with the text of the scope's values in place of their names. Text of several lines
    /// starts on a new one, in its old column, so that its lists stay aligned.
    fn text(&self, expr: &Expr, scope: &Scope) -> String {
        // This may be the source of an instantiated module, which has another name for the definition.
        if let ExprKind::Apply(id, args, _) = &expr.kind
            && args.is_empty()
            && self.module.defs[*id].owner.is_none()
        {
            return self.module.defs[*id].name.clone();
        }

        let mut replaced: BTreeMap<u32, (Span, &String)> = BTreeMap::new();
        let mut pending = vec![expr];
        while let Some(part) = pending.pop() {
            if let ExprKind::Local(id, _) = &part.kind
                && let Some(value) = scope.values.get(id)
                && self.sources.text(part.span) == self.module.locals[*id].text
            {
                replaced.insert(part.span.start, (part.span, value));
            }
            part.kind.for_each_child(|child| pending.push(child));
        }

        let mut text = self.sources.text(expr.span).to_owned();
        let is_inside = |span: &Span| {
            span.file == expr.span.file && expr.span.start <= span.start && span.end <= expr.span.end
        };
        for (span, value) in replaced.into_values().rev().filter(|(span, _)| is_inside(span)) {
            let start = (span.start - expr.span.start) as usize;
            text.replace_range(start..start + (span.end - span.start) as usize, value);
        }

        if !text.contains('\n') {
            return text;
        }
        let (_, column) = self.sources.line_col(expr.span);
        format!("(\n{}{text})", " ".repeat(column - 1))
    }
}
