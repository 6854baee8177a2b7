//! Builds the edit that adds an inferred invariant, and a theorem that states it, to a module.
//!
//! Invariant: existing text is never changed. The new text is inserted before the theorem that needs it.
//!
//! `Claim` in names means a property to prove.
#![allow(clippy::wildcard_enum_match_arm, reason = "only theorems and applications matter")]

use std::fmt::Write as _;
use std::ops::Range;

use engine::driver::Front;
use infer::{InvariantForm, Protocol, fresh_name, sum_definition, used_names};
use lang::ast::{Unit, UnitKind};
use lang::print_typed::expr as print;
use lang::source::Span;
use lang::typed::{Comparison, Expr, ExprKind, Fact, Module};
use vcgen::expr::visit_reachable;

/// The line width at which conjuncts are wrapped.
const WIDTH: usize = 78;

/// An insertion into a module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModuleEdit {
    /// The byte offset of the insertion in the module's file, with lines ending in `\n`.
    pub at: usize,
    /// The one-based number of the line before which the text is inserted.
    pub line: usize,
    /// The inserted text, as whole lines.
    pub text: String,
    /// The name of the invariant.
    pub invariant: String,
    /// The implicit assumption that the edit adds as an `ASSUME`, if any.
    pub assumed: Option<String>,
    /// The theorems to prove: the new inductive one, the module's own, and any added for external properties.
    pub theorems: Vec<String>,
    /// The byte range of each inferred conjunct in the edited text.
    conjunct_ranges: Vec<Range<usize>>,
}

impl ModuleEdit {
    /// The position of the inferred conjunct in which a span of the edited text begins.
    pub(crate) fn conjunct_at(&self, span: Span) -> Option<usize> {
        self.conjunct_ranges.iter().position(|range| range.contains(&(span.start as usize)))
    }

    /// The position of the conjunct that consists of a name in the id of an obligation. Such an obligation has the
    /// span of the definition.
    pub(crate) fn conjunct_named_in(&self, obligation: &str) -> Option<usize> {
        let text = |range: &Range<usize>| &self.text[range.start - self.at..range.end - self.at];
        self.conjunct_ranges.iter().position(|range| obligation.split('.').any(|name| name == text(range)))
    }

    /// Applies the insertion to the module's text.
    pub fn apply(&self, text: &str) -> String {
        let (before, after) = text.split_at(self.at);
        format!("{before}{}{after}", self.text)
    }
}

/// The inputs for building an edit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EditBuilder<'a> {
    pub(crate) front: &'a Front,
    pub(crate) module: &'a Module,
    pub(crate) protocol: &'a Protocol,
    /// The conjuncts of the type invariant that are not among the properties.
    pub(crate) typing: &'a [String],
    /// The name of the operator for sums, which the edit defines if a conjunct uses it.
    pub(crate) sum_name: &'a str,
    /// For each entry of `protocol.written`, whether it consists of type constraints only.
    pub(crate) is_typing: &'a [bool],
}

impl EditBuilder<'_> {
    /// Builds the edit that adds these conjuncts and imports the standard `modules` that they need.
    pub(crate) fn build(&self, conjuncts: &[String], form: InvariantForm, modules: &[&str]) -> ModuleEdit {
        let Self { module, protocol, .. } = self;
        let theorem_facts = protocol.theorems.iter().map(|position| &module.facts[*position]);
        let declared: Vec<(&Fact, &Unit)> =
            theorem_facts.filter_map(|fact| Some((fact, self.theorem_unit(fact)?))).collect();
        // Properties from a TLC configuration or the command line have no theorem in the text.
        let is_all = declared.len() == protocol.theorems.len();
        let first = declared.iter().map(|(_, unit)| unit.span.start).min();
        let at = self.insertion_offset(first.filter(|start| self.are_claims_defined_before(*start)));
        let mut taken = used_names(module);
        let invariant = fresh_name(&mut taken, "IndInv");
        let theorem = fresh_name(&mut taken, "Inductive");
        let claims = protocol.written.iter().zip(self.is_typing);
        let claims = claims.filter(|(_, is_typing)| match form {
            InvariantForm::WithClaims => true,
            InvariantForm::WithoutClaims => **is_typing,
            InvariantForm::Lemmas => false,
        });
        let proves_claims = form != InvariantForm::Lemmas;
        let claims: Vec<String> = claims.map(|(claim, _)| print(module, claim)).collect();
        // Leave a blank line before the insertion, and after it if a theorem follows.
        let gap = if self.text()[..at].ends_with("\n\n") { "" } else { "\n" };
        let assumed = protocol.implicit_assumption.as_ref().map(|assumption| print(module, assumption));
        let mut text = gap.to_owned();
        text.extend(modules.iter().map(|name| format!("LOCAL INSTANCE {name}\n\n")));
        text.extend(assumed.iter().map(|formula| format!("ASSUME {formula}\n\n")));
        if conjuncts.iter().any(|it| it.contains(&format!("{}(", self.sum_name))) {
            text.push_str(&sum_definition(module, self.sum_name));
        }
        let _ = writeln!(text, "{invariant} ==");
        let mut offsets = Vec::new();
        for part in self.typing.iter().chain(&claims).chain(conjuncts) {
            text.push_str("  /\\ ");
            let start = at + text.len();
            text.push_str(&wrap_conjunct(part));
            offsets.push(start..at + text.len());
            text.push('\n');
        }
        let offsets = offsets.split_off(offsets.len() - conjuncts.len());
        let spec = &protocol.name;
        let _ = writeln!(text, "\nTHEOREM {theorem} == {spec} => []{invariant}");
        let mut theorems = vec![theorem];
        if form == InvariantForm::WithoutClaims {
            for set in protocol.claims.iter().filter_map(|claim| singleton_bound(module, &claim.formula)) {
                let [name, x, y] = ["AtMostOne", "x", "y"].map(|name| fresh_name(&mut taken, name));
                let set = print(module, set);
                let _ = writeln!(text, "THEOREM {name} == {spec} => [](\\A {x}, {y} \\in {set} : {x} = {y})");
                theorems.push(name);
            }
        }
        theorems.extend(declared.iter().filter(|_| proves_claims).map(|(fact, _)| fact.name.clone()));
        if !is_all && form == InvariantForm::WithoutClaims && self.is_typing.contains(&false) {
            let name = fresh_name(&mut taken, "Claimed");
            let claims = protocol.written.iter().zip(self.is_typing).filter(|(_, is_typing)| !**is_typing);
            let claims: Vec<String> =
                claims.map(|(claim, _)| format!("({})", print(module, claim))).collect();
            let _ = writeln!(text, "THEOREM {name} == {spec} => []({})", claims.join(" /\\ "));
            theorems.push(name);
        }
        let is_declared = |span: Span| {
            let contains =
                |unit: Span| unit.file == span.file && (unit.start..unit.end).contains(&span.start);
            declared.iter().any(|(_, unit)| contains(unit.span))
        };
        for refinement in protocol
            .refinements
            .iter()
            .filter(|it| proves_claims && !is_all && !is_declared(it.conclusion.span))
        {
            let name = fresh_name(&mut taken, "Refines");
            let _ = writeln!(text, "THEOREM {name} == {spec} => {}", print(module, &refinement.conclusion));
            theorems.push(name);
        }
        if !declared.is_empty() {
            text.push('\n');
        }
        let before = &self.text()[..at];
        let line = before.matches('\n').count() + 1;
        ModuleEdit { at, line, text, invariant, assumed, theorems, conjunct_ranges: offsets }
    }

    fn text(&self) -> &str {
        &self.front.sources.files[self.front.ast.span.file].text
    }

    /// Whether all properties are defined before offset `start`. A predicate named by `--invariant` may be
    /// defined after a theorem.
    fn are_claims_defined_before(&self, start: u32) -> bool {
        let Self { front, module, protocol, .. } = self;
        let is_later = |node: &Expr| match &node.kind {
            ExprKind::Apply(operator, ..) => {
                let defined = module.operators[*operator].span;
                defined.file == front.ast.span.file && defined.start > start
            }
            _ => false,
        };
        let refined = protocol.refinements.iter().map(|refinement| &refinement.conclusion);
        !protocol.written.iter().chain(refined).any(|claim| vcgen::expr::any(claim, &mut { is_later }))
    }

    /// The declaration of a theorem, unless it comes from a TLC configuration or the command line.
    fn theorem_unit(&self, fact: &Fact) -> Option<&Unit> {
        let root = &self.front.ast;
        let is_it = |unit: &&Unit| match &unit.kind {
            UnitKind::Theorem(theorem) => match &theorem.name {
                Some(name) => name.text == fact.name,
                None => unit.span.start <= fact.span.start && fact.span.end <= unit.span.end,
            },
            _ => false,
        };
        root.units.iter().find(is_it).filter(|unit| unit.span.file == root.span.file)
    }

    /// The offset at which to insert: the start of the theorem's line or of the comment above it, or else of
    /// the module's last line.
    fn insertion_offset(&self, theorem: Option<u32>) -> usize {
        let text = self.text();
        let start = theorem.unwrap_or(self.front.ast.span.end.saturating_sub(1));
        let line_start = |at: usize| text[..at].rfind('\n').map_or(0, |end| end + 1);
        let mut at = line_start(start as usize);
        // Translating a PlusCal algorithm again would remove what stands before its last marker.
        let is_comment =
            |line: &str| line.trim_start().starts_with("\\*") && !line.contains("END TRANSLATION");
        while at > 0 && is_comment(&text[line_start(at - 1)..at]) {
            at = line_start(at - 1);
        }
        at
    }
}

/// The set in `Cardinality(S) =< 1`, if its definition has a quantifier. The solver then fails to reason about its
/// members and its size at once, but succeeds with the lemma that any two members are equal.
fn singleton_bound<'e>(module: &Module, claim: &'e Expr) -> Option<&'e Expr> {
    let ExprKind::Compare(Comparison::LessEqual, size, bound) = &claim.kind else { return None };
    let (ExprKind::Cardinality(set), ExprKind::Int(1)) = (&size.kind, &bound.kind) else { return None };
    let mut is_quantified = false;
    visit_reachable(module, [set], |part| is_quantified |= matches!(part.kind, ExprKind::Quantifier(..)));
    is_quantified.then_some(set)
}

/// Wraps a long conjunct, breaking after the quantifier, then after `=>`, `/\` or `\cup`.
fn wrap_conjunct(text: &str) -> String {
    let mut out = String::new();
    let mut indent = 5;
    let mut rest = text;
    while rest.chars().count() + indent > WIDTH {
        let after = |end: &str| rest.find(end).map(|at| at + end.len());
        let head = after(" : ").filter(|_| out.is_empty() && rest.starts_with("\\A "));
        let Some(cut) = head
            .or_else(|| after(" => "))
            .or_else(|| after(" /\\ "))
            .or_else(|| after(" \\cup "))
            .filter(|at| *at > 4)
        else {
            break;
        };
        out.push_str(rest[..cut].trim_end());
        indent = 7;
        let _ = write!(out, "\n{:indent$}", "");
        rest = &rest[cut..];
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_conjuncts_are_wrapped_after_connectives() {
        let short = "\\A p \\in Proc : pc[p] = \"cs\" => lock = p";
        assert_eq!(wrap_conjunct(short), short);
        let premise = "a_long_name_of_a_function[p] = \"a long string\"";
        let long = format!("\\A p \\in Proc : {premise} => {premise}");
        let lines = format!("\\A p \\in Proc :\n       {premise} =>\n       {premise}");
        assert_eq!(wrap_conjunct(&long), lines);
    }
}
