//! Parses statements and labels, and expands the calls of macros.

use super::{KEYWORDS, Parser, Syntax};
use crate::ast::Name;
use crate::diag::Diagnostic;
use crate::pluscal::errors::{CALL, Fallible, LABEL, suggest, too_large};
use crate::pluscal::expr::Expr;
use crate::pluscal::tree::{AfterCall, Declaration, Kind, Statement};
use crate::source::Span;

/// The limit on nested statements and blocks.
const MAX_DEPTH: usize = 100;

impl Parser<'_, '_> {
    /// Parses the statements up to the end of a block. Only the P-syntax allows none.
    pub(super) fn parse_sequence(&mut self) -> Fallible<Vec<Statement>> {
        let mut statements = Vec::new();
        if self.syntax == Syntax::C {
            statements = self.nest(Self::parse_labeled)?;
        }
        while !matches!(self.peek(0), "end" | "else" | "elsif" | "or" | "}" | "") {
            statements.extend(self.nest(Self::parse_labeled)?);
        }
        Ok(statements)
    }

    /// Parses a branch or a body: one statement or block in C-syntax, else a sequence that is not empty.
    fn parse_body(&mut self) -> Fallible<Vec<Statement>> {
        let mut statements = self.nest(Self::parse_labeled)?;
        if self.syntax == Syntax::P {
            statements.extend(self.parse_sequence()?);
        }
        Ok(statements)
    }

    /// Parses a statement, block or macro call, with its label.
    fn parse_labeled(&mut self) -> Fallible<Vec<Statement>> {
        let label = if self.peek(1) == ":" { Some(self.parse_label()?) } else { None };
        let mut statements = if self.syntax == Syntax::C && self.eat("{") {
            let block = self.parse_sequence()?;
            self.expect("}")?;
            self.expect_semicolon()?;
            block
        } else {
            self.parse_statement()?
        };

        let Some(label) = label else { return Ok(statements) };
        if statements.is_empty() {
            // The label precedes the call of an empty macro.
            statements.push(Statement::new(Kind::Skip, Vec::new(), label.span));
        }
        if let Some(second) = statements[0].label.replace(label.clone()) {
            let message = format!("a statement has the two labels `{}` and `{}`", label.text, second.text);
            return Err(Diagnostic::error(LABEL, message, second.span, "").help("remove one of them").into());
        }
        Ok(statements)
    }

    fn parse_label(&mut self) -> Fallible<Name> {
        let label = self.parse_name()?;
        if let Some(name) = &self.current_macro {
            let message = format!("the label `{}` is inside the macro `{name}`", label.text);
            let help = "put the label before the call of the macro, or use a procedure";
            return Err(Diagnostic::error(LABEL, message, label.span, "").help(help).into());
        }
        if matches!(label.text.as_str(), "Done" | "Error") {
            let message = format!("`{}` cannot be a label", label.text);
            let error = Diagnostic::error(LABEL, message, label.span, "reserved as a value of `pc`");
            return Err(error.help("rename the label").into());
        }

        self.expect(":")?;
        if self.eat("+") {
            self.marks.plus_labels.push(label.text.clone());
        } else if self.eat("-") {
            self.marks.minus_labels.push(label.text.clone());
        }
        Ok(label)
    }

    /// Parses a statement or a macro call, with its semicolon.
    fn parse_statement(&mut self) -> Fallible<Vec<Statement>> {
        let keyword = self.peek(0);
        let start = self.parse_word("a statement")?;
        let statement = match keyword {
            "if" => self.parse_if(start.span)?,
            "while" => {
                let head = self.parse_condition(Kind::While, "do", start.span)?;
                Statement { bodies: vec![self.parse_body()?], ..head }
            }
            "either" => self.parse_either(start.span)?,
            "with" => {
                self.expect_in_c("(")?;
                self.parse_with()?
            }
            "await" | "when" => self.parse_operand(Kind::Await, start.span)?,
            "print" => self.parse_operand(Kind::Print, start.span)?,
            "assert" => self.parse_operand(Kind::Assert, start.span)?,
            "skip" => Statement::new(Kind::Skip, Vec::new(), start.span),
            "return" => Statement::new(Kind::Return, Vec::new(), start.span),
            "goto" => {
                let label = self.parse_name()?;
                self.has_goto = true;
                self.has_goto_done |= label.text == "Done";
                Statement::new(Kind::Goto(label), Vec::new(), self.span_from(start.span))
            }
            "call" => return Ok(vec![self.parse_call(start.span)?]),
            _ if KEYWORDS.contains(&keyword) => {
                self.next_idx -= 1;
                return Err(self.unexpected("a statement"));
            }
            _ if self.peek(0) == "(" => return self.parse_macro_call(&start),
            _ => self.parse_assignment(start)?,
        };

        let is_compound = !statement.bodies.is_empty();
        if is_compound && self.syntax == Syntax::P {
            self.parse_end(keyword)?;
        }
        // In C-syntax, the semicolon of a compound statement belongs to its last body.
        if !is_compound || self.syntax == Syntax::P {
            self.expect_semicolon()?;
        }
        Ok(vec![statement])
    }

    fn parse_operand(&mut self, kind: Kind, start: Span) -> Fallible<Statement> {
        let operand = self.parse_expr()?;
        Ok(Statement::new(kind, vec![operand], self.span_from(start)))
    }

    /// Parses `(e)` in C-syntax, else `e keyword`.
    fn parse_condition(&mut self, kind: Kind, keyword: &str, start: Span) -> Fallible<Statement> {
        self.expect_in_c("(")?;
        let head = self.parse_operand(kind, start)?;
        self.expect(if self.syntax == Syntax::C { ")" } else { keyword })?;
        Ok(Statement { span: self.span_from(start), ..head })
    }

    fn parse_if(&mut self, start: Span) -> Fallible<Statement> {
        let head = self.parse_condition(Kind::If, "then", start)?;
        let is_p_syntax = self.syntax == Syntax::P;
        let is_then_empty = is_p_syntax && matches!(self.peek(0), "else" | "elsif");
        let then = if is_then_empty { Vec::new() } else { self.parse_body()? };

        let next = self.next_span();
        let otherwise = if is_p_syntax && self.eat("elsif") {
            vec![self.nest(|parser| parser.parse_if(next))?]
        } else if !self.eat("else") {
            Vec::new()
        } else if is_p_syntax {
            self.parse_sequence()?
        } else {
            self.parse_body()?
        };
        Ok(Statement { bodies: vec![then, otherwise], ..head })
    }

    fn parse_either(&mut self, start: Span) -> Fallible<Statement> {
        let mut bodies = vec![self.parse_body()?];
        self.expect("or")?;
        bodies.push(self.parse_body()?);
        while self.eat("or") {
            bodies.push(self.parse_body()?);
        }
        Ok(Statement { bodies, ..Statement::new(Kind::Either, Vec::new(), start) })
    }

    /// Parses the bindings and the body of a `with` into one nested statement for each binding.
    fn parse_with(&mut self) -> Fallible<Statement> {
        let binding = self.parse_binding()?;
        let closing = if self.syntax == Syntax::C { ")" } else { "do" };
        if self.peek(0) != closing && !self.eat(",") && !self.eat(";") {
            return Err(self.unexpected(&format!("`,` or `{closing}`")));
        }
        let body = if self.eat(closing) { self.parse_body()? } else { vec![self.nest(Self::parse_with)?] };

        let span = binding.span();
        let Declaration { name: variable, is_set, value } = binding;
        let head = Statement::new(Kind::With { variable, is_set }, vec![value], span);
        Ok(Statement { bodies: vec![body], ..head })
    }

    /// Parses a call, with the `return` or `goto` that directly follows it.
    fn parse_call(&mut self, start: Span) -> Fallible<Statement> {
        let callee = self.parse_name()?;
        let arguments = self.parse_list(Self::parse_expr)?;
        let mut span = self.span_from(start);
        self.expect_semicolon()?;
        if !self.marks.callees.contains(&callee.text) {
            self.marks.callees.push(callee.text.clone());
        }

        let after = if self.eat("return") {
            AfterCall::Return
        } else if self.eat("goto") {
            self.has_goto = true;
            AfterCall::Goto(self.parse_name()?)
        } else {
            AfterCall::Next
        };
        if after != AfterCall::Next {
            span = self.span_from(start);
            self.expect_semicolon()?;
        }
        Ok(Statement::new(Kind::Call(callee, after), arguments, span))
    }

    fn parse_macro_call(&mut self, name: &Name) -> Fallible<Vec<Statement>> {
        let arguments = self.parse_list(Self::parse_expr)?;
        let call = self.span_from(name.span);
        let Some(called) = self.macros.iter().find(|candidate| candidate.name.text == name.text) else {
            return Err(self.unknown_macro(name).into());
        };
        if self.depth + called.depth() > MAX_DEPTH {
            return Err(too_deep(call));
        }

        let statements = called.expand(&arguments, call, self.layout, &mut self.macro_budget)?;
        self.expect_semicolon()?;
        Ok(statements)
    }

    fn unknown_macro(&self, Name { text: name, span }: &Name) -> Diagnostic {
        let is_declared_as = |keyword: &str| {
            self.source.tokens.windows(2).any(|pair| pair[0].text == keyword && pair[1].text == name)
        };
        let (message, help) = if self.current_macro.as_ref() == Some(name) {
            (format!("the macro `{name}` calls itself"), "use a procedure, which may be recursive".to_owned())
        } else if is_declared_as("macro") {
            let help = "move the definition up; macros cannot be mutually recursive".to_owned();
            (format!("the macro `{name}` is called before its definition"), help)
        } else if is_declared_as("procedure") {
            (format!("`{name}` is a procedure, not a macro"), format!("write `call {name}(...)`"))
        } else {
            let names = self.macros.iter().map(|known| &known.name.text);
            let help = suggest(name, names, "define it with `macro`, before the procedures and processes");
            (format!("unknown macro `{name}`"), help)
        };
        Diagnostic::error(CALL, message, *span, "called here").help(help)
    }

    fn parse_assignment(&mut self, first: Name) -> Fallible<Statement> {
        let start = first.span;
        let mut variables = vec![first];
        let mut operands = Vec::new();
        loop {
            let has_subscript = matches!(self.peek(0), "[" | ".");
            operands.push(if has_subscript { self.parse_tokens()? } else { Expr::default() });
            if !self.eat(":=") && !self.eat("≔") {
                return Err(self.unexpected("`:=`").help("an assignment is written `x := e`").into());
            }
            operands.push(self.parse_expr()?);

            if !self.eat("||") && !self.eat("‖") {
                return Ok(Statement::new(Kind::Assign(variables), operands, self.span_from(start)));
            }
            variables.push(self.parse_name()?);
        }
    }

    fn nest<T>(&mut self, parse: impl FnOnce(&mut Self) -> Fallible<T>) -> Fallible<T> {
        if self.depth == MAX_DEPTH {
            return Err(too_deep(self.next_span()));
        }
        self.depth += 1;
        let parsed = crate::stack::with_stack_growth(|| parse(self));
        self.depth -= 1;
        parsed
    }
}

fn too_deep(at: Span) -> Box<Diagnostic> {
    too_large(&format!("statements are nested more than {MAX_DEPTH} deep"), at)
}
