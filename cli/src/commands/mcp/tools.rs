//! The tools of the server: their descriptions, and the command line of a call.

use anyhow::{Context as _, Result, bail};
use serde_json::{Map, Value, json};

/// A command, as a tool of the same name.
pub(super) struct Tool {
    name: &'static str,
    description: &'static str,
    /// The positional parameters are in the order of the command line.
    parameters: &'static [Parameter],
}

struct Parameter {
    name: &'static str,
    kind: Kind,
    /// The option of the command; `None` for a positional argument.
    option: Option<&'static str>,
    is_required: bool,
    description: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Text,
    Texts,
    Count,
    Flag,
}

const fn optional(
    name: &'static str,
    kind: Kind,
    option: Option<&'static str>,
    description: &'static str,
) -> Parameter {
    Parameter { name, kind, option, is_required: false, description }
}

const OPTIONAL_FILE: Parameter = optional("file", Kind::Text, None, "The path of the TLA+ module.");
const FILE: Parameter = Parameter { is_required: true, ..OPTIONAL_FILE };
const CONFIG: Parameter = optional(
    "config",
    Kind::Text,
    Some("--config"),
    "The TLC configuration, if it is not the module's own `.cfg`.",
);
const INCLUDE: Parameter =
    optional("include", Kind::Texts, Some("--include"), "Folders with further modules.");
const TIME_LIMIT: Parameter = optional(
    "time_limit",
    Kind::Count,
    Some("--time-limit"),
    "Seconds after which the results so far are reported.",
);
const JOBS: Parameter = optional("jobs", Kind::Count, Some("--jobs"), "The number of threads.");
const VERBOSE: Parameter = optional("verbose", Kind::Flag, Some("--verbose"), "Show every finding in full.");

const CONJUNCTS: Parameter = optional(
    "conjuncts",
    Kind::Texts,
    None,
    "State predicates in TLA+, definitions, or names of definitions.",
);
const FROM: Parameter =
    optional("from", Kind::Text, Some("--from"), "A file with further conjuncts and definitions.");
const ONLY: Parameter =
    optional("only", Kind::Texts, Some("--only"), "The ids of the only theorems or obligations to work on.");
const SEARCH: Parameter =
    optional("search", Kind::Count, Some("--search"), "The scale of all budgets; 10 by default.");
const RLIMIT: Parameter = optional(
    "rlimit",
    Kind::Count,
    Some("--rlimit"),
    "The budget of the largest solver call, in resource units.",
);

const TOOLS: [Tool; 6] = [
    Tool {
        name: "check",
        description: "Checks the syntax, names and sorts of a TLA+ module, without any proof.",
        parameters: &[FILE, CONFIG, INCLUDE],
    },
    Tool {
        name: "model-check",
        description: "Explores every state of the finite model in a TLC configuration, and shows a trace to a violation.",
        parameters: &[FILE, CONFIG, INCLUDE, JOBS, TIME_LIMIT],
    },
    Tool {
        name: "prove",
        description: "Checks the model, then searches for a proof of its properties for all sizes. It may take a \
                      minute. Only a last line that starts with PROVED is a proof.",
        parameters: &[
            FILE,
            CONFIG,
            INCLUDE,
            ONLY,
            SEARCH,
            RLIMIT,
            optional(
                "require_steps",
                Kind::Flag,
                Some("--require-steps"),
                "Fail unless every written step is proved.",
            ),
            optional(
                "kernel",
                Kind::Flag,
                Some("--kernel"),
                "Have the kernel confirm every proof, without a budget.",
            ),
            JOBS,
            TIME_LIMIT,
            VERBOSE,
        ],
    },
    Tool {
        name: "try",
        description: "Judges candidate conjuncts of an inductive invariant together with the properties, within \
                      seconds. Each is false, not inductive, not proved or proved, with the evidence.",
        parameters: &[
            FILE,
            CONJUNCTS,
            FROM,
            optional("all", Kind::Flag, Some("--all"), "Try to prove the others despite a counterexample."),
            optional(
                "write",
                Kind::Flag,
                Some("--write"),
                "Save the conjuncts in the module, with a backup, and their proof beside it.",
            ),
            optional(
                "skeleton",
                Kind::Flag,
                Some("--skeleton"),
                "If steps stay open, save the conjuncts and a lemma for each step, with a backup.",
            ),
            CONFIG,
            INCLUDE,
            ONLY,
            SEARCH,
            RLIMIT,
            JOBS,
            TIME_LIMIT,
            VERBOSE,
        ],
    },
    Tool {
        name: "eval",
        description: "Evaluates TLA+ expressions in the scope of a module, with the constants of its configuration. \
                      With a saved trace, they are evaluated in each state, or in each step if they have primes.",
        parameters: &[
            FILE,
            Parameter {
                is_required: true,
                ..optional("expressions", Kind::Texts, None, "Expressions in TLA+.")
            },
            optional("trace", Kind::Text, Some("--trace"), "The path of a trace in ITF, or in TLC's JSON."),
            CONFIG,
            INCLUDE,
            TIME_LIMIT,
        ],
    },
    Tool {
        name: "explain",
        description: "Shows the goal and the hypotheses of an obligation of a module, or without a file, the page of a \
                      diagnostic code.",
        parameters: &[
            Parameter {
                is_required: true,
                ..optional("what", Kind::Text, None, "The id of an obligation or of an open step, or a code.")
            },
            OPTIONAL_FILE,
            CONJUNCTS,
            FROM,
            CONFIG,
            INCLUDE,
            SEARCH,
            RLIMIT,
            TIME_LIMIT,
        ],
    },
];

pub(super) fn find(name: &str) -> Option<&'static Tool> {
    TOOLS.iter().find(|tool| tool.name == name)
}

/// The tools, as `tools/list` describes them.
pub(super) fn list() -> Vec<Value> {
    TOOLS.iter().map(Tool::describe).collect()
}

impl Tool {
    fn describe(&self) -> Value {
        let properties: Map<String, Value> =
            self.parameters.iter().map(|it| (it.name.to_owned(), it.schema())).collect();
        let required: Vec<&str> =
            self.parameters.iter().filter(|it| it.is_required).map(|it| it.name).collect();
        let may_write = self.parameters.iter().any(|it| it.option == Some("--write"));

        json!({
            "name": self.name,
            "description": self.description,
            "inputSchema": {
                "type": "object", "properties": properties, "required": required, "additionalProperties": false,
            },
            "outputSchema": super::result::schema(),
            "annotations": { "readOnlyHint": !may_write, "destructiveHint": false, "openWorldHint": false },
        })
    }

    /// The subcommand and its arguments. No value can be taken for an option.
    pub(super) fn command_line(&self, arguments: &Value) -> Result<Vec<String>> {
        let mut given = arguments.as_object().into_iter().flat_map(Map::keys);
        if let Some(unknown) = given.find(|name| self.parameters.iter().all(|it| it.name != *name)) {
            bail!("`{}` has no parameter `{unknown}`", self.name);
        }

        let (mut options, mut positional) = (vec![self.name.to_owned()], vec!["--".to_owned()]);
        for parameter in self.parameters {
            let words = parameter.words(&arguments[parameter.name])?;
            if parameter.option.is_some() { &mut options } else { &mut positional }.extend(words);
        }
        Ok([options, positional].concat())
    }
}

impl Parameter {
    fn schema(&self) -> Value {
        let mut schema = match self.kind {
            Kind::Text => json!({ "type": "string" }),
            Kind::Texts => json!({ "type": "array", "items": { "type": "string" } }),
            Kind::Count => json!({ "type": "integer", "minimum": 1 }),
            Kind::Flag => json!({ "type": "boolean" }),
        };
        schema["description"] = self.description.into();
        schema
    }

    /// The words of the command line for a value.
    fn words(&self, value: &Value) -> Result<Vec<String>> {
        let texts: Option<Vec<String>> = match (self.kind, value) {
            (_, Value::Null) if self.is_required => bail!("the parameter `{}` is missing", self.name),
            (_, Value::Null) | (Kind::Flag, Value::Bool(false)) => Some(Vec::new()),
            (Kind::Flag, Value::Bool(true)) => {
                return Ok(self.option.into_iter().map(str::to_owned).collect());
            }
            (Kind::Text, Value::String(text)) => Some(vec![text.clone()]),
            (Kind::Texts, Value::Array(items)) => {
                items.iter().map(|it| it.as_str().map(str::to_owned)).collect()
            }
            (Kind::Count, Value::Number(number)) => number.as_u64().map(|it| vec![it.to_string()]),
            _ => None,
        };
        let texts = texts
            .with_context(|| format!("the parameter `{}` must be {}", self.name, self.schema()["type"]))?;

        let with_option = |text: String| self.option.map(|option| format!("{option}={text}")).unwrap_or(text);
        Ok(texts.into_iter().map(with_option).collect())
    }
}
