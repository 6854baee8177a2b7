//! `confirm`: turns a run of the prover into a certificate, which is a detailed proof that the independent
//! checker in the crate `kernel` accepts.
//!
//! ```text
//! run ─outline→ outline ─search→ certificate + the kernel's report
//! ```
//!
//! Only [`pool`] and [`source`] are trusted. The rest extracts an [`outline`] of the prover's proof, proposes
//! steps and hints from it, and the kernel checks each of them.

mod advisor;
pub mod budget;
pub mod outline;
pub mod pool;
pub mod search;
mod symbols;
pub mod tactics;
pub mod triggers;
pub mod type_invariants;

use engine::driver::Front;
use engine::model::ConfiguredModel;
use kernel::Source;
use lang::ast;
use lang::source::SourceMap;

/// The parsed files of a module, with the theorems and replacements of its TLC configuration.
pub fn source(front: &Front) -> Source {
    source_of(front.sources.clone(), front.ast.clone(), front.library.clone(), front.model.as_ref())
}

/// The same from the parts of a module. The operators of the core modules are in scope for certificates.
pub fn source_of(
    mut sources: SourceMap,
    mut root: ast::Module,
    mut library: Vec<ast::Module>,
    model: Option<&ConfiguredModel>,
) -> Source {
    engine::load::import_core_modules(&mut sources, &mut root, &mut library);
    Source { sources, root, library, bindings: engine::model::bindings(model).to_vec() }
}
