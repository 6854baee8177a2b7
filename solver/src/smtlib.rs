//! Prints a stage of a verification condition as SMT-LIB 2.6 text, for any solver to check.
//!
//! Invariant: sorts and symbols are printed with a leading `$`, labels with `%`, quantifier names with `&`,
//! and variables as `?v0`. Thus no name collides with a word reserved by SMT-LIB or a solver, and distinct
//! names stay distinct.
//!
//! A *stage* is one solver call on a verification condition, with its own hypotheses and budget. Hypotheses
//! are ranked in *tiers*, the most relevant in tier 0, and a stage asserts those up to some tier.

use std::collections::BTreeSet;

use lang::ids::Id;
use vcgen::vc::{ArithOp, Quant, Stage, Term, VarId, Vc, VcSort};

use crate::depth::{thresholds, weight};

/// Prints the assertions of `stage`: the hypotheses up to its tier and the negated goal. `unsat` means
/// proved.
///
/// Non-standard settings, such as the stage's budget and tactics, appear in comments. A condition that
/// violates the invariants of [`Vc`] gives text that solvers reject, never text with a different meaning.
pub fn print(vc: &Vc, stage: &Stage) -> String {
    let mut sort_names = NameGenerator::new('$');
    let mut symbol_names = NameGenerator::new('$');
    let mut labels = NameGenerator::new('%');
    let mut printer = Printer {
        vc,
        stage,
        sorts: vc.sorts.iter().map(|name| sort_names.fresh(name)).collect(),
        symbols: vc.symbols.iter().map(|symbol| symbol_names.fresh(&symbol.name)).collect(),
        quants: NameGenerator::new('&'),
        scope: Vec::new(),
        n_vars: 0,
        out: String::new(),
    };
    printer.header();
    for hypothesis in vc.hypotheses.iter().filter(|hypothesis| stage.asserts(hypothesis)) {
        printer.out.push_str("(assert (! ");
        printer.term(&hypothesis.formula);
        printer.out.push_str(" :named ");
        printer.out.push_str(&labels.fresh(&hypothesis.label));
        printer.out.push_str("))\n");
    }
    if let Some(goal) = &vc.goal {
        printer.out.push_str("; the negated goal\n(assert (not ");
        printer.term(goal);
        printer.out.push_str("))\n");
    }
    printer.out.push_str("(check-sat)\n");
    printer.out
}

/// Generates distinct names that are valid in SMT-LIB.
struct NameGenerator {
    mark: char,
    taken: BTreeSet<String>,
}

impl NameGenerator {
    fn new(mark: char) -> Self {
        Self { mark, taken: BTreeSet::new() }
    }

    fn fresh(&mut self, name: &str) -> String {
        let mut text = String::from(self.mark);
        for character in name.chars() {
            if matches!(character, ' '..='~') && !matches!(character, '|' | '\\') {
                text.push(character);
            } else {
                text.extend(["{", &format!("{:x}", u32::from(character)), "}"]);
            }
        }
        let mut candidate = text.clone();
        let mut n_tries = 0;
        while !self.taken.insert(candidate.clone()) {
            n_tries += 1;
            candidate = format!("{text}~{n_tries}");
        }
        let is_simple = |c: char| c.is_ascii_alphanumeric() || "~!@$%^&*_-+=<>.?/".contains(c);
        if candidate.chars().all(is_simple) { candidate } else { format!("|{candidate}|") }
    }
}

struct Printer<'a> {
    vc: &'a Vc,
    stage: &'a Stage,
    sorts: Vec<String>,
    symbols: Vec<String>,
    quants: NameGenerator,
    /// Bound variables, innermost last, with the number in their printed names.
    scope: Vec<(VarId, usize)>,
    n_vars: usize,
    out: String,
}

impl Printer<'_> {
    fn header(&mut self) {
        let Self { vc, stage, .. } = *self;
        let Stage { tier, rlimit, mbqi, is_close, depth } = stage;
        let which = if *is_close { "close hypotheses" } else { "hypotheses" };
        let depth = depth
            .map(thresholds)
            .map(|[eager, lazy]| format!(" smt.qi.eager_threshold={eager} smt.qi.lazy_threshold={lazy}"));
        self.line(&format!(
            "; {which} up to tier {tier}; for Z3: auto_config=false smt.case_split=3 smt.mbqi={mbqi} rlimit={rlimit}{}",
            depth.unwrap_or_default()
        ));
        self.line("(set-info :smt-lib-version 2.6)");
        self.line("(set-logic ALL)");
        for index in 0..self.sorts.len() {
            let text = format!("(declare-sort {} 0)", self.sorts[index]);
            self.line(&text);
        }
        for (index, symbol) in vc.symbols.iter().enumerate() {
            let args: Vec<&str> = symbol.args.iter().map(|sort| self.sort(*sort)).collect();
            let result = self.sort(symbol.result);
            let text = format!("(declare-fun {} ({}) {result})", self.symbols[index], args.join(" "));
            self.line(&text);
        }
    }

    fn line(&mut self, text: &str) {
        self.out.push_str(text);
        self.out.push('\n');
    }

    fn sort(&self, sort: VcSort) -> &str {
        match sort {
            VcSort::Bool => "Bool",
            VcSort::Int => "Int",
            VcSort::Uninterpreted(id) => self.sorts.get(id.index()).map_or("<undeclared>", String::as_str),
        }
    }

    fn number(&mut self, number: i128) {
        if number < 0 {
            self.out.extend(["(- ", &number.unsigned_abs().to_string(), ")"]);
        } else {
            self.out.push_str(&number.to_string());
        }
    }

    fn list<'t>(&mut self, head: &str, terms: impl IntoIterator<Item = &'t Term>) {
        self.out.push('(');
        self.out.push_str(head);
        for term in terms {
            self.out.push(' ');
            self.term(term);
        }
        self.out.push(')');
    }

    /// Prints a conjunction or disjunction, omitting the connective for zero or one operands.
    fn junction(&mut self, head: &str, unit: &str, operands: &[Term]) {
        match operands {
            [] => self.out.push_str(unit),
            [operand] => self.term(operand),
            _ => self.list(head, operands),
        }
    }

    fn term(&mut self, term: &Term) {
        match term {
            Term::Bool(value) => self.out.push_str(if *value { "true" } else { "false" }),
            Term::Int(value) => self.number(*value),
            Term::Var(var) => {
                let number =
                    self.scope.iter().rev().find(|(bound, _)| bound == var).map(|(_, number)| number);
                let text = number.map_or("<unbound>".to_owned(), |number| format!("?v{number}"));
                self.out.push_str(&text);
            }
            Term::App(symbol, args) => {
                let name = self.symbols.get(symbol.index()).map_or("<undeclared>", String::as_str).to_owned();
                if args.is_empty() {
                    self.out.push_str(&name);
                } else {
                    self.list(&name, args);
                }
            }
            Term::Not(operand) => self.list("not", [&**operand]),
            Term::And(operands) => self.junction("and", "true", operands),
            Term::Or(operands) => self.junction("or", "false", operands),
            Term::Implies(left, right) => self.list("=>", [&**left, &**right]),
            Term::Eq(left, right) => self.list("=", [&**left, &**right]),
            Term::Distinct(terms) if terms.len() < 2 => self.out.push_str("true"),
            Term::Distinct(terms) => self.list("distinct", terms),
            Term::Ite(condition, then, otherwise) => self.list("ite", [&**condition, &**then, &**otherwise]),
            Term::Arith(op, left, right) => {
                let head = match op {
                    ArithOp::Add => "+",
                    ArithOp::Sub => "-",
                    ArithOp::Mul => "*",
                    ArithOp::Div => "div",
                    ArithOp::Mod => "mod",
                };
                self.list(head, [&**left, &**right]);
            }
            Term::Lt(left, right) => self.list("<", [&**left, &**right]),
            Term::Le(left, right) => self.list("<=", [&**left, &**right]),
            Term::Quant(quant) => self.quantifier(quant),
        }
    }

    fn quantifier(&mut self, quant: &Quant) {
        let n_outer = self.scope.len();
        let name = (!quant.name.is_empty()).then(|| self.quants.fresh(&quant.name));
        self.out.push_str(if quant.forall { "(forall (" } else { "(exists (" });
        for (index, (var, sort)) in quant.vars.iter().enumerate() {
            let text =
                format!("{}(?v{} {})", if index == 0 { "" } else { " " }, self.n_vars, self.sort(*sort));
            self.out.push_str(&text);
            self.scope.push((*var, self.n_vars));
            self.n_vars += 1;
        }
        self.out.push_str(") ");
        let annotated = !quant.triggers.is_empty() || name.is_some() || self.stage.depth.is_some();
        if annotated {
            self.out.push_str("(! ");
        }
        self.term(&quant.body);
        for trigger in &quant.triggers {
            self.out.push_str(" :pattern (");
            for (index, term) in trigger.iter().enumerate() {
                self.out.push_str(if index == 0 { "" } else { " " });
                self.term(term);
            }
            self.out.push(')');
        }
        if self.stage.depth.is_some() {
            self.out.extend([" :weight ", &weight(self.vc, self.stage, quant).to_string()]);
        }
        if let Some(name) = name {
            self.out.extend([" :qid ", &name]);
        }
        if annotated {
            self.out.push(')');
        }
        self.out.push(')');
        self.scope.truncate(n_outer);
    }
}
