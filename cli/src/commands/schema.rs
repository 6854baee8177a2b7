//! `paxprove schema`: prints the JSON schema of a report, derived from the serialized types.

use anyhow::Result;
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema};
use verdict::exit::ExitStatus;

use super::{Output, certify, check, conform, model_check, stability};
use crate::args::{Schema as Args, SchemaOf};
use crate::progress::events::Event;

/// The schema of a report.
pub fn run(args: &Args) -> Result<Output> {
    let text = serde_json::to_string_pretty(&schema(args.of))? + "\n";
    Ok(Output { text, status: ExitStatus::Proved })
}

fn schema(of: SchemaOf) -> Schema {
    match of {
        SchemaOf::Json => titled::<report::json::Report<'_>>("paxprove prove --format json"),
        SchemaOf::Jsonl => titled::<report::jsonl::Line<'_>>("a line of paxprove prove --format jsonl"),
        SchemaOf::CheckJson => titled::<check::Report<'_>>("paxprove check --format json"),
        SchemaOf::Vacuity => titled::<describe::vacuity::Report<'_>>("paxprove vacuity --format json"),
        SchemaOf::ModelCheck => titled::<model_check::json::Report<'_>>("paxprove model-check --format json"),
        SchemaOf::Infer => titled::<describe::infer::Report<'_>>("paxprove infer --format json"),
        SchemaOf::Try => titled::<describe::conjuncts::Report<'_>>("paxprove try --format json"),
        SchemaOf::Mutate => titled::<describe::mutate::Report<'_>>("paxprove mutate --format json"),
        SchemaOf::MutateOut => titled::<studies::mutate::record::Line>("a line of paxprove mutate --out"),
        SchemaOf::Stability => titled::<stability::Report<'_>>("paxprove stability --format json"),
        SchemaOf::CrossCheck => titled::<certify::Report<'_>>("paxprove cross-check --format json"),
        SchemaOf::ValidateTrace => {
            titled::<conform::json::Report<'_>>("paxprove validate-trace --format json")
        }
        SchemaOf::Progress => titled::<Event<'_>>("a line of paxprove --progress json"),
        SchemaOf::CheckJsonl => titled::<check::Line<'_>>("a line of paxprove check --format jsonl"),
    }
}

fn titled<T: JsonSchema>(title: &str) -> Schema {
    // Describe serialization, not deserialization: a field that is always present is required, even if it may
    // be null.
    let mut schema =
        SchemaSettings::draft2020_12().for_serialize().into_generator().into_root_schema_for::<T>();
    schema.insert("title".to_owned(), title.into());
    schema
}
