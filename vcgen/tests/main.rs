//! The tests of decomposition and rewriting. They are one program, which is linked once and keeps all cores busy.

mod growth;
mod normal_forms;
mod rewriting;
