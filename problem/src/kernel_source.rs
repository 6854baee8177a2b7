//! The parsed files of a module, as the kernel reads them.

use instances::ConfiguredModel;
use kernel::Source;
use lang::ast;
use lang::source::SourceMap;

use crate::Problem;
use crate::written::WrittenProofs;

/// The parsed files of a module, with the theorems and replacements of its TLC configuration. The theorems
/// whose `written` proofs are confirmed count as proved.
pub fn source(problem: &Problem, written: Option<&WrittenProofs>) -> Source {
    let Problem { sources, ast, library, model, .. } = problem;
    Source {
        proved: [(ast.name.text.clone(), written.map_or_default(WrittenProofs::confirmed_theorems))].into(),
        ..source_of(sources.clone(), ast.clone(), library.clone(), model.as_ref())
    }
}

/// The same from the parts of a module. The operators of the core modules are in scope for certificates.
pub fn source_of(
    mut sources: SourceMap,
    mut root: ast::Module,
    mut library: Vec<ast::Module>,
    model: Option<&ConfiguredModel>,
) -> Source {
    project::load::import_core_modules(&mut sources, &mut root, &mut library);
    Source { sources, root, library, bindings: instances::bindings(model).to_vec(), proved: [].into() }
}
