//! Compiled expressions. Constants and registers are read in line, without a call.
#![allow(clippy::inline_always, reason = "these dispatchers are the inner loop of every closure")]

use std::sync::Arc;

use lang::source::Span;

use crate::heap::Id;
use crate::machine::{Abort, Code, Eval, Failure, Machine, Reg};
use crate::report::ErrorKind;

/// The code of an expression, with the location for its errors.
#[derive(Clone)]
pub(crate) struct Operand {
    pub(super) form: Form,
    pub(crate) span: Span,
}

#[derive(Clone)]
pub(super) enum Form {
    Const(Id),
    /// A register, with its name.
    Read(Reg, Arc<str>),
    Value(Code<Id>),
    /// Code whose value is always a Boolean.
    Test(Code<bool>),
}

impl Form {
    pub(super) fn value(code: impl Fn(&mut Machine<'_>) -> Eval<Id> + Send + Sync + 'static) -> Self {
        Self::Value(Arc::new(code))
    }

    pub(super) fn test(code: impl Fn(&mut Machine<'_>) -> Eval<bool> + Send + Sync + 'static) -> Self {
        Self::Test(Arc::new(code))
    }

    pub(super) fn failure(kind: ErrorKind, message: String, span: Span) -> Self {
        let failure = Failure::Error { kind, message, span: Some(span) };
        Self::value(move |m| Err(m.abort(failure.clone())))
    }
}

impl Operand {
    /// The value, if it was computed at compile time.
    pub(crate) fn constant(&self) -> Option<Id> {
        if let Form::Const(value) = self.form { Some(value) } else { None }
    }

    #[inline(always)]
    pub(crate) fn value(&self, m: &mut Machine<'_>) -> Eval<Id> {
        match &self.form {
            Form::Const(value) => Ok(*value),
            Form::Read(register, name) => match m.registers[*register] {
                Id::UNSET => Err(unassigned(m, name, self.span)),
                value => Ok(value),
            },
            Form::Value(code) => code(m),
            Form::Test(code) => code(m).map(Id::bool),
        }
    }

    #[inline(always)]
    pub(crate) fn test(&self, m: &mut Machine<'_>) -> Eval<bool> {
        if let Form::Test(code) = &self.form {
            return code(m);
        }
        let value = self.value(m)?;
        m.bool(value).map_err(|_| m.locate(self.span))
    }

    #[inline(always)]
    pub(super) fn int(&self, m: &mut Machine<'_>) -> Eval<i64> {
        let value = self.value(m)?;
        m.int(value).map_err(|_| m.locate(self.span))
    }

    pub(super) fn into_code(self) -> Code<Id> {
        if let Form::Value(code) = self.form { code } else { Arc::new(move |m| self.value(m)) }
    }
}

#[cold]
fn unassigned(m: &mut Machine<'_>, name: &str, span: Span) -> Abort {
    let message = format!("`{name}` is read before it is assigned a value");
    m.abort(Failure::Error { kind: ErrorKind::Unassigned, message, span: Some(span) })
}
