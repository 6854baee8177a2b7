//! `harness`: what the test programs of `cli` and `tests` share, which is one test for each example, and solver
//! answers that are kept between tests.

pub mod answers;
pub mod examples;
