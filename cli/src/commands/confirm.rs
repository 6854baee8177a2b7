//! `paxprove confirm`: checks a saved certificate (a proof script) with the kernel, a small independent proof
//! checker.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context, Result, anyhow, bail, ensure};
use audit::model::facts::untested_text;
use budget::stop::Stop;
use engine::options::Options;
use engine::single_steps::SortedOpinion;
use instances::ConfiguredModel;
use kernel::certificate::{Certificate, Rule};
use kernel::check::check;
use lang::ast;
use lang::diag::{Checked, Severity};
use lang::resolved::{Expr, ExprKind, Fact, Module, Proof};
use lang::source::Span;
use lang::typed::FactKind;
use problem::select::Selection;
use problem::source::{Source, load_main};
use project::files::{self, InputKind};
use project::load::LoadedModule;
use project::{load, omissions};
use report::text::Style;
use resources::event::unwatched;
use resources::solvers::{Backends, SolverPool};
use untyped::pool::Pool;
use untyped_prover::confirm::confirmation;
use untyped_prover::written;
use verdict::confirmation::{Confirmation, TheoremConfirmation};
use verdict::exit::ExitStatus;
use verdict::gate::status_of_certificate;
use verdict::unnamed::UnnamedFacts;
use verdict::wording::listed;

use super::Output;
use crate::args::{Confirm, TableFormat};
use crate::prover::{session, worker_command};
use crate::supervisor::Supervisor;

/// A query may take this multiple of the budget in its hint. That budget has sufficed for the build of Z3 that found the
/// certificate, and another build may need several times as much.
const BUDGET_FACTOR: u32 = 10;

/// Checks a saved certificate against a module, without the prover.
pub fn run(args: &Confirm, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let [file] = &args.input.files[..] else { bail!("`confirm` takes one module") };
    let name = args.certificate.display();
    let text = files::read_text(&args.certificate, InputKind::Source)
        .with_context(|| format!("cannot read `{name}`"))?;
    let mut certificate: Certificate =
        serde_json::from_str(&text).with_context(|| format!("`{name}` is not a certificate"))?;
    let steps = certificate.modules.iter_mut().flat_map(|module| &mut module.steps);
    for hint in steps.flat_map(|step| step.hints.values_mut()) {
        hint.rlimit = hint.rlimit.saturating_mul(BUDGET_FACTOR);
    }
    let main = certificate.modules.last().with_context(|| format!("`{name}` has no module"))?;
    if args.strict {
        let has_premises =
            main.steps.iter().any(|step| step.rule == Rule::Deduction && !step.formulas.is_empty());
        ensure!(!has_premises, "`{name}` adds type premises, which `--strict` forbids");
    }
    let Source { module: mut loaded, mut model, .. } = load_main(file, &args.input.wanted(&[]))?;
    ensure_no_error(file, &loaded)?;
    let mut others = Vec::new();
    if loaded.root.name.text != main.module {
        let all = load::load_all(&load::find_module(file)?, &args.input.include)?;
        if let Some(named) = all.into_iter().find(|it| it.root.name.text == main.module) {
            others = theorems_of_main_module(&loaded, &named.root);
            (loaded, model) = (named, None);
            ensure_no_error(file, &loaded)?;
        }
    }
    super::note_ignored_modules(file, &loaded.sources, &loaded.root)?;
    let Checked { value: module, diagnostics } =
        lang::resolve::resolve(&loaded.root, &loaded.library, loaded.lost.clone());
    let diagnostics = [loaded.diagnostics.clone(), diagnostics].concat();
    super::warn_of_ignored_code(&diagnostics)?;
    supervisor.handle_interrupts()?;
    let pool = pool(&Options { jobs: args.jobs, ..Options::default() }, &supervisor.stop)?;
    let proved = confirmed_by_steps(
        file,
        Source { model: model.clone(), ..loaded.clone().into() },
        args.jobs,
        supervisor,
    )?;
    let confirm = |model: Option<&ConfiguredModel>| {
        let source = problem::kernel_source::source_of(
            loaded.sources.clone(),
            loaded.root.clone(),
            loaded.library.clone(),
            model,
        );
        let source =
            kernel::Source { proved: [(loaded.root.name.text.clone(), proved.clone())].into(), ..source };
        let report = check(&source, &certificate, &pool, &untyped::triggers::Selective);
        let mismatch = |message| anyhow!("`{name}` does not match `{}`: {message}", file.display());
        let confirmation = confirmation(report.map_err(|error| mismatch(error.message))?, &pool)?;

        // The proofs of extended modules may add assumptions too.
        let mut added = main.assumptions.clone();
        for assumption in confirmation.assumptions.iter().filter_map(|it| it.strip_prefix("ASSUME ")) {
            if !added.iter().any(|known| known == assumption) {
                added.push(assumption.to_owned());
            }
        }
        let untested = model.map(|model| test_on_model(model, &added)).transpose();
        Ok((confirmation, untested.with_context(|| format!("`{name}` does not cover the configured model"))?))
    };
    let is_confirmed = |result: &Result<(Confirmation, _)>| {
        result.as_ref().is_ok_and(|it| status_of_certificate(&it.0) == ExitStatus::Proved)
    };
    let (mut result, mut dropped) = (confirm(model.as_ref()), Vec::new());
    // The certificate does not say which family its proof was made for.
    let unbounded = model.as_ref().and_then(ConfiguredModel::without_bounds);
    let with_free_data =
        model.iter().chain(&unbounded).flat_map(|model| model.with_free_data().into_iter().rev());
    for model in unbounded.iter().cloned().chain(with_free_data) {
        let other = (!is_confirmed(&result)).then(|| confirm(Some(&model)));
        if let Some(other) = other.filter(is_confirmed) {
            (result, dropped) = (other, model.family().dropped.clone());
        }
    }
    let (mut confirmation, untested) = result?;
    if let Some(word) = ambiguous_name(&certificate, &confirmation, &module) {
        bail!("`{name}` adds an assumption about `{word}`, which has several definitions");
    }
    add_uncovered_theorems(&mut confirmation, &module, &loaded);
    confirmation.theorems.append(&mut others);
    let is_added = |assumption: &&String| args.strict && assumption.starts_with("ASSUME ");
    if let Some(assumption) = confirmation.assumptions.iter().find(is_added) {
        bail!("`{name}` adds `{assumption}`, which `--strict` forbids");
    }
    if let Some(reason) = omissions::describe(&diagnostics) {
        withhold(&mut confirmation, &reason);
    }
    withhold_added(&mut confirmation, &stated_assumptions(&module, &loaded), untested.as_deref());
    let status = status_of_certificate(&confirmation);
    let verdict = if status == ExitStatus::Proved { "CONFIRMED\n" } else { "NOT CONFIRMED\n" };
    let without =
        if dropped.is_empty() { String::new() } else { format!("kernel: without {}\n", listed(&dropped)) };
    let text = match args.format {
        TableFormat::Json => {
            let kernel = report::kernel::Kernel::from(&confirmation);
            let report = JsonReport { kernel, dropped: &dropped, untested: untested.unwrap_or_default() };
            serde_json::to_string_pretty(&report)? + "\n"
        }
        TableFormat::Text if style.detail == 0 => {
            without + &report::kernel::premises_text(&confirmation) + verdict
        }
        TableFormat::Text => {
            let mut text = String::new();
            for theorem in &confirmation.theorems {
                let result = theorem
                    .outcome
                    .as_ref()
                    .map_or_else(|reason| format!("not confirmed: {reason}"), |_| "confirmed".to_owned());
                let _ = writeln!(text, "  {}: {result}", theorem.name);
            }
            text += &without;
            text.extend(untested.and_then(|names| untested_text(&names).map(|it| format!("note: {it}\n"))));
            if status == ExitStatus::Proved {
                text += "note: side checks, such as those for vacuity, are run only by `prove`\n";
            }
            text += &report::kernel::text(&confirmation);
            UnnamedFacts::new(&module, &loaded.sources, loaded.root.name.span.file).describe(&text) + verdict
        }
    };
    Ok(Output { text, status })
}

fn withhold(confirmation: &mut Confirmation, reason: &str) {
    for theorem in confirmation.theorems.iter_mut().filter(|it| it.outcome.is_ok()) {
        theorem.outcome = Err(reason.to_owned());
    }
}

/// Withholds the theorems that hold only with something that the certificate adds. An assumption is granted if the
/// module states it, or if it is true of a configured model, on which only `untested` could not be evaluated.
fn withhold_added(confirmation: &mut Confirmation, stated: &[&str], untested: Option<&[String]>) {
    let is_granted = |assumption: &&str| {
        stated.contains(assumption)
            || untested.is_some_and(|untested| untested.iter().all(|it| it != assumption))
    };
    let mut added = confirmation.assumptions.iter().filter_map(|it| it.strip_prefix("ASSUME "));
    if let Some(assumption) = added.find(|it| !is_granted(it)) {
        let reason = format!("the certificate assumes `{assumption}`; state that in the module");
        withhold(confirmation, &reason);
    }

    for theorem in &mut confirmation.theorems {
        if let Some(premise) = theorem.outcome.as_ref().ok().and_then(|premises| premises.first()) {
            theorem.outcome =
                Err(format!("the certificate adds the premise `{premise}`; state that in the lemma"));
        }
    }
}

/// The texts of the conjuncts of the module's assumptions.
fn stated_assumptions<'l>(module: &Module, loaded: &'l LoadedModule) -> Vec<&'l str> {
    let assumptions = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let mut pending: Vec<&Expr> = assumptions.map(|fact| &fact.statement).collect();
    let mut texts = Vec::new();
    while let Some(formula) = pending.pop() {
        if let ExprKind::And(conjuncts) = &formula.kind {
            pending.extend(conjuncts);
        }
        // In another file, or at another column, the same text may have another meaning.
        let Span { file, start, end } = formula.span;
        let text = loaded.sources.files[file].text.get(start as usize..end as usize);
        texts.extend(text.filter(|text| file == loaded.root.span.file && !text.contains('\n')));
    }
    texts
}

fn ensure_no_error(file: &Path, loaded: &LoadedModule) -> Result<()> {
    match loaded.diagnostics.iter().find(|it| it.severity == Severity::Error) {
        Some(error) => {
            bail!("`{0}` has an error: {1}; `paxprove check {0}` shows where", file.display(), error.message)
        }
        None => Ok(()),
    }
}

/// A name that several modules declare, as with `LOCAL`, in an assumption that a certificate adds to an extended module.
/// The report shows that assumption, and the model tests it, in the scope of the root module.
fn ambiguous_name<'c>(
    certificate: &'c Certificate,
    confirmation: &Confirmation,
    module: &Module,
) -> Option<&'c str> {
    let is_ambiguous = |word: &&str| {
        let n_definitions = module
            .defs
            .iter()
            .filter(|it| it.name.split('!').next() == Some(word))
            .map(|it| it.span.file)
            .collect::<BTreeSet<_>>()
            .len();
        let n_constants = module.constants.iter().filter(|it| it.name.text == *word).count();
        n_definitions + n_constants > 1
    };
    let (_, others) = certificate.modules.split_last()?;
    let assumptions = others.iter().flat_map(|it| &it.assumptions);
    let premises = assumptions.filter(|it| confirmation.assumptions.contains(&format!("ASSUME {it}")));
    premises.flat_map(|it| it.split(|c: char| !c.is_alphanumeric() && c != '_')).find(is_ambiguous)
}

fn unconfirmed(name: String, reason: String) -> TheoremConfirmation {
    TheoremConfirmation { name, outcome: Err(reason), is_searched: false }
}

/// The theorems and the configured properties of the main module of a file, for a certificate of another module.
fn theorems_of_main_module(main: &LoadedModule, certified: &ast::Module) -> Vec<TheoremConfirmation> {
    let module = lang::resolve::resolve(&main.root, &main.library, main.lost.clone()).value;
    // The theorems of the certified module are its own to confirm, also if the main module extends it.
    let is_certified = |fact: &Fact| certified.span.encloses(fact.span);
    let theorems = users_theorems(&module, main).filter(|fact| !is_certified(fact));
    let certified = &certified.name.text;
    let names = theorems.map(|fact| format!("{}!{}", main.root.name.text, fact.name));
    names.map(|name| unconfirmed(name, format!("the certificate is for module `{certified}`"))).collect()
}

fn users_theorems<'m>(module: &'m Module, loaded: &'m LoadedModule) -> impl Iterator<Item = &'m Fact> {
    let is_users = |fact: &&Fact| fact.root || !load::is_standard_file(&loaded.library, fact.span.file);
    module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem).filter(is_users)
}

/// Adds the user's theorems that the kernel does not list. The certificate must not decide which of them count.
fn add_uncovered_theorems(confirmation: &mut Confirmation, module: &Module, loaded: &LoadedModule) {
    for fact in users_theorems(module, loaded) {
        if confirmation.theorems.iter().all(|known| known.name != fact.name) {
            let is_omitted = matches!(fact.proof, Proof::Omitted(_));
            let reason =
                if is_omitted { "its proof is omitted" } else { "the certificate has no proof of it" };
            confirmation.theorems.push(unconfirmed(fact.name.clone(), reason.to_owned()));
        }
    }
}

/// The kernel's result, and how it differs from one for the configured model.
#[derive(serde::Serialize)]
struct JsonReport<'a> {
    #[serde(flatten)]
    kernel: report::kernel::Kernel<'a>,
    /// The overrides that the proof does without.
    dropped: &'a [String],
    /// The assumptions that could not be evaluated on the model.
    untested: Vec<String>,
}

/// Evaluates the assumptions of the module and those that a certificate `adds` on the configured constants. Fails
/// if one is false, and returns those that cannot be evaluated.
fn test_on_model(model: &ConfiguredModel, adds: &[String]) -> Result<Vec<String>> {
    let tests = model.test_assumptions();
    if let Some(fact) = tests.false_facts.first() {
        bail!("{}", fact.diagnostic.message);
    }

    let mut untested = Vec::from_iter(tests.untested);
    for (assumption, truth) in adds.iter().zip(model.evaluate_in_module(adds)) {
        ensure!(truth != Some(false), "it assumes `{assumption}`, which is false there");
        untested.extend(truth.is_none().then(|| assumption.clone()));
    }
    Ok(untested)
}

fn pool(options: &Options, stop: &Stop) -> Result<Pool> {
    let solvers = SolverPool::new(worker_command()?);
    Ok(Pool::new((0..options.n_workers().max(1)).map(|it| solvers.backend(it, stop)), options.limits(), stop))
}

/// The theorems whose written proofs the kernel confirms. Such a proof is its own certificate.
fn confirmed_by_steps(
    file: &Path,
    source: Source,
    jobs: Option<u16>,
    supervisor: &Supervisor,
) -> Result<Vec<(String, Span)>> {
    let problem = problem::written::has_proofs(&source.module.root, &source.module.library)
        .then(|| problem::pose(file, source));
    let Some(problem) = problem.filter(problem::written::has_complete_proofs) else { return Ok(Vec::new()) };
    let session = session(supervisor, Options { jobs, search: 0, ..Options::default() }, None)?;

    let all = problem.typed.iter().flat_map(|it| 0..it.facts.len()).collect();
    let checked = written::check(
        &problem,
        &all,
        Selection::everything(),
        &SortedOpinion(session.solving(&supervisor.stop, &unwatched)).checking(),
    )?;
    Ok(checked.for_problem(&problem).confirmed_theorems())
}
