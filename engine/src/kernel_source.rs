//! The parsed files of a module, as the kernel reads them.

use kernel::Source;
use lang::ast;
use lang::source::SourceMap;

use crate::driver::Front;
use crate::model::ConfiguredModel;

/// The parsed files of a module, with the theorems and replacements of its TLC configuration.
pub fn source(front: &Front) -> Source {
    Source {
        proved: [(front.ast.name.text.clone(), front.confirmed_by_steps())].into(),
        ..source_of(front.sources.clone(), front.ast.clone(), front.library.clone(), front.model.as_ref())
    }
}

/// The same from the parts of a module. The operators of the core modules are in scope for certificates.
pub fn source_of(
    mut sources: SourceMap,
    mut root: ast::Module,
    mut library: Vec<ast::Module>,
    model: Option<&ConfiguredModel>,
) -> Source {
    crate::load::import_core_modules(&mut sources, &mut root, &mut library);
    Source { sources, root, library, bindings: crate::model::bindings(model).to_vec(), proved: [].into() }
}
