//! The tests of the evaluator. They are one program, which is linked once and keeps all cores busy.

mod explanations;
mod expressions;
mod families;
mod integers;
mod notations;
mod refinements;
mod search;
mod support;
