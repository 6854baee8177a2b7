//! The interface of `engine::session`, which other programs call. If this file stops compiling, so do they: keep
//! the old form as deprecated, or give the upgrade step in the changelog.
#![allow(clippy::type_complexity, reason = "the signatures are written out")]

use std::collections::BTreeMap;

use anyhow::Result;
use engine::attempt::Solving;
use engine::cache::Cache;
use engine::conjuncts::Judgment;
use engine::driver::{Front, Run, Until};
use engine::event::Tell;
use engine::options::Options;
use engine::select::Selection;
use engine::session::Session;
use engine::stop::Stop;
use engine::texts::{SourceProvider, Text};
use solver::worker::WorkerCommand;

const _: fn(Options, WorkerCommand, Option<Cache>) -> Session = Session::new;
const _: fn(&Session, Text, &dyn SourceProvider, Until) -> Result<Front> = Session::analyse;
const _: fn(&Session, Front, &Selection, &Stop, Tell<'_>) -> Result<Run> = Session::prove;
const _: fn(&Session, Text, &dyn SourceProvider, &Stop) -> Result<Option<Judgment>> =
    Session::judge_saved_conjuncts;
const _: for<'a> fn(&'a Session, &'a Stop, Tell<'a>) -> Solving<'a> = Session::solving;
const _: fn(&Session) = Session::warm_up;
const _: fn(&Session) -> Option<&Cache> = Session::cache;

#[test]
fn a_session_analyses_a_module_in_memory() {
    let worker = WorkerCommand { program: "unused".into(), args: Vec::new() };
    let session = Session::new(Options::default(), worker, Some(Cache::off()));
    assert!(session.cache().is_some());

    let module = Text::new("in memory", "---- MODULE M ----\nLEMMA Trivial == TRUE\n====");
    assert!(session.analyse(module, &BTreeMap::new(), Until::Typed).unwrap().typed.is_some());
}
