//! `paxprove sany`: parses modules, and reports in the forms of SANY, from which editors take their marks.

use std::path::Path;

use anyhow::{Result, bail, ensure};
use checker::Location;
use lang::diag::{Code, Diagnostic, Severity};
use lang::pluscal;
use lang::resolve::{self, Purpose};
use lang::source::{FileId, SourceMap, Span};
use project::configuration::module_path;
use project::load::{LoadedModule, load_with};

use super::jvm_options::JvmOptions;
use super::module_search::ModuleSearch;
use super::{FAILURE, asks_for_help, print};

const USAGE: &str = "\
Parse modules with the command line and the output of SANY

Usage: paxprove sany [OPTIONS] MODULE...

  -error-codes            Exit with 4 after a semantic error; as in SANY, the default is 0
  -s                      Check only the syntax
  -DTLA-Library=DIRS      Folders with further modules; so are those of -cp

After a syntax error, or if a module is missing, the exit code is 255.";

const SEMANTIC_ERROR: u8 = 4;

pub(super) fn run(options: &JvmOptions, words: &[String]) -> Result<u8> {
    if asks_for_help(words) {
        print(USAGE);
        return Ok(0);
    }

    let (mut files, mut has_error_codes, mut is_syntax_only) = (Vec::new(), false, false);
    for word in words {
        match word.to_lowercase().as_str() {
            "-error-codes" => has_error_codes = true,
            "-s" => is_syntax_only = true,
            "-g" | "-stat" => {}
            _ if word.starts_with('-') => {
                bail!("The option {word} is not supported; -help lists those that are.")
            }
            _ => files.push(module_path(Path::new(word))),
        }
    }
    ensure!(!files.is_empty(), "Missing input TLA+ module.");

    let mut exit_code = 0;
    for file in files {
        print(&format!("\n****** paxprove {}, in place of SANY\n", env!("CARGO_PKG_VERSION")));
        let loaded = load_with(&file, &ModuleSearch::new(&file, options));
        let errors = if is_syntax_only { Vec::new() } else { semantic_errors(&loaded) };
        report(&loaded, &errors);

        if loaded.diagnostics.iter().any(is_error)
            || errors.iter().any(|it| it.code == Code("unknown-module"))
        {
            print("Could not parse the module.");
            exit_code = FAILURE;
        } else if has_error_codes && !errors.is_empty() {
            exit_code = exit_code.max(SEMANTIC_ERROR);
        }
    }
    Ok(exit_code)
}

/// The errors in the names and levels of a module that has no others.
fn semantic_errors(loaded: &LoadedModule) -> Vec<Diagnostic> {
    if loaded.diagnostics.iter().any(is_error) {
        return Vec::new();
    }
    resolve_errors(
        loaded,
        &resolve::Options { purpose: Purpose::ModelChecking, bindings: &[], ..resolve::Options::default() },
    )
}

pub(crate) fn resolve_errors(loaded: &LoadedModule, options: &resolve::Options<'_>) -> Vec<Diagnostic> {
    let resolved = resolve::resolve_with(&loaded.root, &loaded.library, loaded.lost.clone(), options);
    resolved.diagnostics.into_iter().filter(is_error).collect()
}

/// Names the user's modules, each with its errors and the state of its translation. An editor takes the paths
/// from the first lines, and gives a message to the module that was named last.
pub(crate) fn report(loaded: &LoadedModule, semantic_errors: &[Diagnostic]) {
    let LoadedModule { sources, root, library, diagnostics, configuration, .. } = loaded;
    let mut files = indexmap::IndexSet::from([root.span.file]);
    files.extend(library.iter().filter(|it| !it.standard).map(|it| it.span.file));
    for file in &files {
        let name = &sources.files[*file].name;
        print(&format!(
            "Parsing file {}",
            std::path::absolute(name).unwrap_or_else(|_| name.into()).display()
        ));
    }

    let configuration = configuration.as_ref().map(|it| it.span.file);
    let errors = diagnostics
        .iter()
        .chain(semantic_errors)
        .filter(|it| is_error(it) && Some(it.primary.span.file) != configuration);
    let located = errors
        .map(|it| (if files.contains(&it.primary.span.file) { it.primary.span } else { root.name.span }, it));
    for &file in files.iter().rev() {
        let module = Location::new(sources, Span { file, start: 0, end: 0 }).module;
        print(&format!("Semantic processing of module {module}"));

        let own = located.clone().filter(|(span, _)| span.file == file);
        let own: Vec<String> = own
            .map(|(span, error)| format!("{}\n\n{}\n", location(sources, span), one_line(error)))
            .collect();
        if !own.is_empty() {
            print(&format!("Semantic errors:\n\n*** Errors: {}\n\n{}", own.len(), own.join("\n")));
        }
        if let Some((span, warning)) = divergence(loaded, file, &module) {
            print(&format!("*** Warnings: 1\n\n{}\n\n{warning}\n", location(sources, span)));
        }
    }
}

/// SANY's warning for a stale translation. By its wording, an editor asks before it replaces an edited one.
fn divergence(loaded: &LoadedModule, file: FileId, module: &str) -> Option<(Span, String)> {
    let is_stale = |it: &&Diagnostic| {
        [project::omissions::STALE_TRANSLATION, Code("checksum-mismatch")].contains(&it.code)
            && it.primary.span.file == file
    };
    let warnings: Vec<&Diagnostic> = loaded.diagnostics.iter().filter(is_stale).collect();
    let span = warnings.first()?.primary.span;

    let text = match (pluscal::edit_warning(file, &loaded.sources.files[file].text), warnings.len()) {
        (None, _) => {
            format!("The PlusCal algorithm in module {module} has changed since its last translation.")
        }
        (Some(_), 1) => {
            format!("The TLA+ translation in module {module} has changed since its last translation.")
        }
        (Some(_), _) => format!(
            "Both the PlusCal algorithm and its TLA+ translation in module {module} have changed since the \
             last translation."
        ),
    };
    Some((span, text))
}

/// A location as SANY writes it. Editors recognize it only if the name of the module is an identifier.
fn location(sources: &SourceMap, span: Span) -> String {
    let Location { begin, end, module } = Location::new(sources, span);
    let (end, module) = (end.max(begin), module.replace(|it: char| !it.is_ascii_alphanumeric(), "_"));
    format!("line {}, col {} to line {}, col {} of module {module}", begin.0, begin.1, end.0, end.1)
}

/// The message of a diagnostic with its help.
pub(super) fn one_line(Diagnostic { message, help, .. }: &Diagnostic) -> String {
    help.iter().fold(message.clone(), |message, help| format!("{message} ({help})")).replace('\n', " ")
}

pub(crate) fn is_error(diagnostic: &Diagnostic) -> bool {
    diagnostic.severity == Severity::Error
}
