//! A recursive-descent parser for the P-syntax and the C-syntax of PlusCal.
//!
//! Invariant: an algorithm that the translator accepts gets the translator's tree. Some invalid algorithms
//! are accepted too (a semicolon is optional wherever it is not needed); reporting syntax errors is the
//! translator's job.

use super::expr::Expr;
use super::lexer::{Token, is_word_character};
use super::macros::Macro;
use super::tree::{AfterCall, Algorithm, Declaration, Kind, ProcessHeader, Routine, Statement};

/// The limit on nested statements and blocks; the translator fails at about 30 nested statements.
const MAX_DEPTH: usize = 100;

/// The limit on statements and tokens produced by macros.
const MACRO_BUDGET: usize = 200_000;

/// Parses the tokens after `--algorithm`, and ignores those after the end of the algorithm.
pub(super) fn parse(tokens: &[Token<'_>]) -> Option<Algorithm> {
    let mut parser = Parser {
        tokens,
        next_idx: 0,
        is_c_syntax: false,
        macros: Vec::new(),
        macro_budget: MACRO_BUDGET,
        depth: 0,
        routine: Routine::default(),
    };
    parser.parse_algorithm()
}

struct Parser<'a, 't> {
    tokens: &'a [Token<'t>],
    next_idx: usize,
    is_c_syntax: bool,
    macros: Vec<Macro<'t>>,
    macro_budget: usize,
    depth: usize,
    /// Collects the marked labels and the callees of the current body.
    routine: Routine,
}

impl<'t> Parser<'_, 't> {
    fn parse_algorithm(&mut self) -> Option<Algorithm> {
        let name = self.parse_name()?.to_owned();
        self.is_c_syntax = self.eat("{");
        let variables = self.parse_variables()?;
        let mut definitions = Expr::default();
        if self.eat("define") {
            self.expect_in_c("{")?;
            definitions = self.parse_tokens()?;
            self.parse_end("define")?;
        }
        while self.eat("macro") {
            let name = self.parse_name()?;
            let parameters = self.parse_list(Self::parse_name)?;
            let body = self.parse_routine("macro")?.body;
            self.macros.push(Macro { name, parameters, body });
        }
        let mut procedures = Vec::new();
        while self.eat("procedure") {
            let name = self.parse_name()?.to_owned();
            let parameters = self.parse_list(Self::parse_declaration)?;
            procedures.push(Routine { name, parameters, ..self.parse_routine("procedure")? });
        }
        let mut processes = Vec::new();
        loop {
            let fairness = self.eat("fair").then(|| if self.eat("+") { "sf" } else { "wf" });
            if !self.eat("process") {
                break;
            }
            self.expect_in_c("(")?;
            let Declaration { name, is_set, value: id } = self.parse_declaration()?;
            self.expect_in_c(")")?;
            let header = Some(ProcessHeader { fairness, is_set, id });
            processes.push(Routine { name, header, ..self.parse_routine("process")? });
        }
        if processes.is_empty() {
            let main = self.parse_routine("algorithm")?;
            // The translator attributes the calls and marked labels of the main body to the last procedure.
            if let Some(last) = procedures.last_mut() {
                let callees: Vec<_> =
                    main.callees.iter().filter(|name| !last.callees.contains(name)).cloned().collect();
                last.callees.extend(callees);
                last.minus_labels.extend_from_slice(&main.minus_labels);
                last.plus_labels.extend_from_slice(&main.plus_labels);
            }
            processes.push(main);
            self.expect_in_c("}")?;
        } else {
            self.parse_end("algorithm")?;
        }
        let end = self.tokens[self.next_idx - 1].start;
        Some(Algorithm { name, variables, definitions, procedures, processes, end })
    }

    /// Parses local variables and a body that ends with `end keyword`.
    fn parse_routine(&mut self, keyword: &str) -> Option<Routine> {
        let variables = self.parse_variables()?;
        self.expect(if self.is_c_syntax { "{" } else { "begin" })?;
        let body = self.parse_sequence()?;
        self.parse_end(keyword)?;
        Some(Routine { variables, body, ..std::mem::take(&mut self.routine) })
    }

    fn parse_variables(&mut self) -> Option<Vec<Declaration>> {
        let mut variables = Vec::new();
        if self.eat("variable") || self.eat("variables") {
            while !matches!(
                self.peek(0),
                "begin" | "{" | "define" | "macro" | "procedure" | "fair" | "process"
            ) {
                variables.push(self.parse_declaration()?);
                self.skip_separator();
            }
        }
        Some(variables)
    }

    fn parse_declaration(&mut self) -> Option<Declaration> {
        let name = self.parse_name()?.to_owned();
        let is_set = self.eat("\\in") || self.eat("∈");
        let value =
            if is_set || self.eat("=") { self.parse_expr()? } else { Expr::generate("defaultInitValue") };
        Some(Declaration { name, is_set, value })
    }

    fn parse_sequence(&mut self) -> Option<Vec<Statement>> {
        let mut statements = Vec::new();
        while !matches!(self.peek(0), "end" | "else" | "elsif" | "or" | "}") {
            statements.extend(self.nest(Self::parse_labeled)?);
        }
        Some(statements)
    }

    /// Parses a branch or a body: one statement or block in C-syntax, else a sequence.
    fn parse_body(&mut self) -> Option<Vec<Statement>> {
        if self.is_c_syntax { self.nest(Self::parse_labeled) } else { self.parse_sequence() }
    }

    /// Parses a statement, block or macro call, with its label.
    fn parse_labeled(&mut self) -> Option<Vec<Statement>> {
        let mut label = None;
        if self.peek(1) == ":" {
            label = Some(self.parse_name()?.to_owned());
            self.expect(":")?;
            if self.eat("+") {
                self.routine.plus_labels.extend(label.clone());
            } else if self.eat("-") {
                self.routine.minus_labels.extend(label.clone());
            }
        }
        let mut statements = if self.is_c_syntax && self.eat("{") {
            let block = self.parse_sequence()?;
            self.expect("}")?;
            block
        } else {
            self.parse_statement()?
        };
        self.eat(";");
        if let Some(first) = statements.first_mut().filter(|_| label.is_some()) {
            first.label = label;
        }
        Some(statements)
    }

    fn parse_statement(&mut self) -> Option<Vec<Statement>> {
        let simple = |kind, operands| Statement::new(kind, operands, Vec::new());
        let word = self.parse_name()?;
        let statement = match word {
            "if" => self.parse_if()?,
            "while" => {
                let condition = self.parse_condition("do")?;
                Statement::new(Kind::While, vec![condition], vec![self.parse_body()?])
            }
            "either" => {
                let mut branches = vec![self.parse_body()?];
                while self.eat("or") {
                    branches.push(self.parse_body()?);
                }
                Statement::new(Kind::Either, Vec::new(), branches)
            }
            "with" => {
                self.expect_in_c("(")?;
                self.parse_with()?
            }
            "await" | "when" => simple(Kind::Await, vec![self.parse_expr()?]),
            "print" => simple(Kind::Print, vec![self.parse_expr()?]),
            "assert" => simple(Kind::Assert, vec![self.parse_expr()?]),
            "skip" => simple(Kind::Skip, Vec::new()),
            "return" => simple(Kind::Return, Vec::new()),
            "goto" => simple(Kind::Goto(self.parse_name()?.to_owned()), Vec::new()),
            "call" => self.parse_call()?,
            _ if self.peek(0) == "(" => {
                let arguments = self.parse_list(Self::parse_expr)?;
                let called = self.macros.iter().find(|candidate| candidate.name == word)?;
                let is_shallow = self.depth + called.depth() <= MAX_DEPTH;
                return called.expand(&arguments, &mut self.macro_budget).filter(|_| is_shallow);
            }
            _ => self.parse_assignment(word)?,
        };
        if !self.is_c_syntax && !statement.bodies.is_empty() {
            self.parse_end(word)?;
        }
        Some(vec![statement])
    }

    fn parse_if(&mut self) -> Option<Statement> {
        let condition = self.parse_condition("then")?;
        let then = self.parse_body()?;
        let otherwise = if self.eat("elsif") {
            vec![self.nest(Self::parse_if)?]
        } else if self.eat("else") {
            self.parse_body()?
        } else {
            Vec::new()
        };
        Some(Statement::new(Kind::If, vec![condition], vec![then, otherwise]))
    }

    /// Parses `(e)` in C-syntax, else `e keyword`.
    fn parse_condition(&mut self, keyword: &str) -> Option<Expr> {
        self.expect_in_c("(")?;
        let condition = self.parse_expr()?;
        self.expect(if self.is_c_syntax { ")" } else { keyword })?;
        Some(condition)
    }

    /// Parses the bindings and the body of a `with` into one nested statement for each binding.
    fn parse_with(&mut self) -> Option<Statement> {
        let Declaration { name: variable, is_set, value } = self.parse_declaration()?;
        self.skip_separator();
        let is_last = self.eat(if self.is_c_syntax { ")" } else { "do" });
        let body = if is_last { self.parse_body()? } else { vec![self.nest(Self::parse_with)?] };
        Some(Statement::new(Kind::With { variable, is_set }, vec![value], vec![body]))
    }

    fn parse_call(&mut self) -> Option<Statement> {
        let callee = self.parse_name()?.to_owned();
        let arguments = self.parse_list(Self::parse_expr)?;
        if !self.routine.callees.contains(&callee) {
            self.routine.callees.push(callee.clone());
        }
        self.eat(";");
        let after = if self.eat("return") {
            AfterCall::Return
        } else if self.eat("goto") {
            AfterCall::Goto(self.parse_name()?.to_owned())
        } else {
            AfterCall::Next
        };
        Some(Statement::new(Kind::Call(callee, after), arguments, Vec::new()))
    }

    fn parse_assignment(&mut self, first_variable: &str) -> Option<Statement> {
        let mut variables = vec![first_variable.to_owned()];
        let mut operands = Vec::new();
        loop {
            operands.push(self.parse_tokens()?);
            self.expect(":=").or_else(|| self.expect("≔"))?;
            operands.push(self.parse_expr()?);
            if !(self.eat("||") || self.eat("‖")) {
                return Some(Statement::new(Kind::Assign(variables), operands, Vec::new()));
            }
            variables.push(self.parse_name()?.to_owned());
        }
    }

    fn parse_expr(&mut self) -> Option<Expr> {
        self.parse_tokens().filter(|expr| !expr.atoms.is_empty())
    }

    /// Takes the tokens before the next delimiter as an expression, which may be empty.
    fn parse_tokens(&mut self) -> Option<Expr> {
        let first_idx = self.next_idx;
        let mut n_open = 0_usize;
        let mut is_in_bounds = false;
        let mut previous = "";
        loop {
            let text = self.tokens.get(self.next_idx)?.text;
            match text {
                ";" | ":=" | "≔" | "||" | "‖" => break,
                // A keyword is allowed as the name of a record field.
                "do" | "then" | "begin" | "variable" | "variables" | "end" | "else" | "elsif" | "if"
                | "either" | "or" | "while" | "with" | "call" | "return" | "goto" | "print" | "assert"
                | "skip" | "procedure" | "define" | "process" | "fair"
                    if !matches!(previous, "." | "[" | ",") =>
                {
                    break;
                }
                ")" | "}" if n_open == 0 => break,
                "," if n_open == 0 && !is_in_bounds => break,
                "(" | "[" | "{" | "<<" | "⟨" => n_open += 1,
                ")" | "]" | "}" | ">>" | "⟩" | "]_" | ">>_" | "⟩_" => n_open = n_open.checked_sub(1)?,
                "\\A" | "\\E" | "∀" | "∃" if n_open == 0 => is_in_bounds = true,
                ":" if n_open == 0 => is_in_bounds = false,
                _ => {}
            }
            previous = text;
            self.next_idx += 1;
        }
        (n_open == 0).then(|| Expr::new(&self.tokens[first_idx..self.next_idx]))
    }

    /// Parses `(item, ...)`.
    fn parse_list<T>(&mut self, parse_item: fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        self.expect("(")?;
        let mut items = Vec::new();
        while !self.eat(")") {
            items.push(parse_item(self)?);
            self.eat(",");
        }
        Some(items)
    }

    /// Parses an identifier or keyword; the translator also accepts it in quotes, as in `goto "Done"`.
    fn parse_name(&mut self) -> Option<&'t str> {
        let name = self.peek(0).trim_matches('"');
        self.next_idx += 1;
        name.starts_with(is_word_character).then_some(name)
    }

    /// Parses `}` in C-syntax, else `end keyword`.
    fn parse_end(&mut self, keyword: &str) -> Option<()> {
        if self.is_c_syntax {
            self.expect("}")?;
        } else {
            self.expect("end")?;
            self.expect(keyword)?;
        }
        self.eat(";");
        Some(())
    }

    fn nest<T>(&mut self, parse: fn(&mut Self) -> Option<T>) -> Option<T> {
        self.depth += 1;
        let parsed = if self.depth <= MAX_DEPTH { parse(self) } else { None };
        self.depth -= 1;
        parsed
    }

    fn skip_separator(&mut self) {
        self.next_idx += usize::from(matches!(self.peek(0), "," | ";"));
    }

    fn peek(&self, n_ahead: usize) -> &'t str {
        self.tokens.get(self.next_idx + n_ahead).map_or("", |token| token.text)
    }

    fn eat(&mut self, text: &str) -> bool {
        let is_next = self.peek(0) == text;
        self.next_idx += usize::from(is_next);
        is_next
    }

    fn expect(&mut self, text: &str) -> Option<()> {
        self.eat(text).then_some(())
    }

    fn expect_in_c(&mut self, text: &str) -> Option<()> {
        (!self.is_c_syntax || self.eat(text)).then_some(())
    }
}
