//! One line of a log, with its names resolved against the specification.

use checker::{Program, Value};
use serde_json::{Map, Value as Json};

use crate::itf::{decode, decode_all};
use crate::plan::{Plan, Role, Site, unknown};

const KEYS: [&str; 8] = ["action", "args", "node", "clock", "state", "updates", "init", "meta"];
/// Lines are quoted up to this length.
const MAX_QUOTED_CHARS: usize = 300;

/// A place in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Position {
    /// A line, counted from 1.
    Line(u64),
    /// A state of an ITF trace, counted from 0.
    State(u64),
}

/// A line of a log, for reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The position of the log among those given.
    pub log: usize,
    /// The place in it.
    pub position: Position,
    /// Its text, abbreviated.
    pub text: String,
}

/// The facts that a log states about one step, or about the initial state.
#[derive(Default)]
pub(crate) struct Entry<'p> {
    /// Absent for the initial state of a log that does not mention it.
    pub(crate) line: Option<Line>,
    pub(crate) n_bytes: usize,
    pub(crate) is_initial: bool,
    pub(crate) clock: Option<u64>,
    /// The applications of the action; none if the line names no action.
    pub(crate) calls: Vec<Call<'p>>,
    pub(crate) args: Vec<Value>,
    pub(crate) updates: Vec<Update<Value>>,
}

/// A site that a line may mean.
pub(crate) struct Call<'p> {
    pub(crate) site: &'p Site,
    /// The name and the role of each of [`Entry::args`].
    pub(crate) roles: Vec<(&'p String, &'p Role)>,
}

/// A fact about the value of a variable after the step.
pub(crate) struct Update<V> {
    pub(crate) variable: usize,
    pub(crate) path: Vec<V>,
    pub(crate) relation: Relation,
    pub(crate) value: V,
}

/// How the value at the path of an [`Update`] relates to the logged value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Relation {
    Equals,
    Contains,
    Lacks,
    /// It is a sequence, in which this many items follow the logged one.
    EndsWith(usize),
}

impl<V> Update<V> {
    /// Whether it gives the whole value of its variable.
    pub(crate) fn is_whole(&self) -> bool {
        self.path.is_empty() && self.relation == Relation::Equals
    }
}

/// The names that a line may use.
#[derive(Clone, Copy)]
pub(crate) struct Vocabulary<'p> {
    pub(crate) program: &'p Program,
    pub(crate) next: &'p Plan,
}

impl<'p> Vocabulary<'p> {
    /// Reads a line of NDJSON.
    pub(crate) fn entry(self, json: Json) -> Result<Entry<'p>, String> {
        let mut entry = Entry::default();
        let (mut action, mut args, mut has_values) = (None, None, false);
        for (key, value) in object(json, "a line")?.into_iter().filter(|field| !field.1.is_null()) {
            has_values |= key == "state" || key == "updates";
            match (key.as_str(), value) {
                ("action", Json::String(name)) => action = Some(name),
                ("action", _) => return Err("`action` must be a string".to_owned()),
                ("args", value) => args = Some(value),
                ("init", value) => entry.is_initial = value.as_bool().ok_or("`init` must be a Boolean")?,
                ("clock", value) => {
                    let digits = value.get("#bigint").and_then(Json::as_str);
                    let clock = value.as_u64().or_else(|| digits?.parse().ok());
                    entry.clock = Some(clock.ok_or("`clock` must be a natural number of 64 bits")?);
                }
                ("state", value) => entry.updates.extend(self.state(object(value, "`state`")?)?),
                ("updates", Json::Array(updates)) => {
                    for update in updates {
                        self.add_update(&mut entry.updates, update)?;
                    }
                }
                ("updates", _) => return Err("`updates` must be an array".to_owned()),
                ("node" | "meta", _) => {}
                _ => return Err(unknown("key", &key, KEYS)),
            }
        }
        match action {
            Some(_) if entry.is_initial => return Err("a line with `init` has no `action`".to_owned()),
            Some(action) => self.add_calls(&mut entry, &action, args)?,
            None if args.is_some() => return Err("a line with `args` needs an `action`".to_owned()),
            None if !has_values => return Err("a line needs `action`, `state` or `updates`".to_owned()),
            None => {}
        }
        Ok(entry)
    }

    /// Reads the whole values of variables.
    pub(crate) fn state(self, values: Map<String, Json>) -> Result<Vec<Update<Value>>, String> {
        let update = |(name, value): (String, Json)| {
            let variable = self.variable(&name)?;
            let value = decode(value, self.program).map_err(|why| format!("in `{name}`: {why}"))?;
            Ok(Update { variable, path: Vec::new(), relation: Relation::Equals, value })
        };
        values.into_iter().map(update).collect()
    }

    fn variable(self, name: &str) -> Result<usize, String> {
        let variables = &self.program.register_names[..self.program.n_variables];
        variables
            .iter()
            .position(|known| **known == *name)
            .ok_or_else(|| unknown("variable", name, variables))
    }

    fn add_update(self, updates: &mut Vec<Update<Value>>, json: Json) -> Result<(), String> {
        let (mut variable, mut path, mut relation, mut value) = (None, Vec::new(), None, None);
        for (key, content) in object(json, "an update")? {
            match (key.as_str(), content) {
                ("var", Json::String(name)) => variable = Some(self.variable(&name)?),
                ("path", Json::Array(keys)) => path = decode_all(keys, self.program)?,
                ("op", Json::String(name)) => {
                    relation = Some(match name.as_str() {
                        "set" => Relation::Equals,
                        "add" => Relation::Contains,
                        "remove" => Relation::Lacks,
                        "append" => Relation::EndsWith(0),
                        _ => return Err(unknown("`op`", &name, ["set", "add", "remove", "append"])),
                    });
                }
                ("value", content) => value = Some(decode(content, self.program)?),
                ("var" | "op", _) => return Err(format!("`{key}` must be a string")),
                ("path", _) => return Err("`path` must be an array".to_owned()),
                _ => return Err(unknown("key of an update", &key, ["var", "path", "op", "value"])),
            }
        }
        let (Some(variable), Some(relation), Some(value)) = (variable, relation, value) else {
            return Err("an update needs `var`, `op` and `value`".to_owned());
        };
        if relation == Relation::EndsWith(0) {
            for earlier in updates.iter_mut().filter(|it| it.variable == variable && it.path == path) {
                if let Relation::EndsWith(n_after) = &mut earlier.relation {
                    *n_after += 1;
                }
            }
        }
        updates.push(Update { variable, path, relation, value });
        Ok(())
    }

    fn add_calls(self, entry: &mut Entry<'p>, action: &str, args: Option<Json>) -> Result<(), String> {
        // An argument without a name is identified by its position.
        let mut given: Vec<(usize, (Option<String>, Json))> = match args {
            None => Vec::new(),
            Some(Json::Object(args)) => args.into_iter().map(|it| (Some(it.0), it.1)).enumerate().collect(),
            Some(Json::Array(args)) => args.into_iter().map(|value| (None, value)).enumerate().collect(),
            Some(_) => return Err("`args` must be an object or an array".to_owned()),
        };
        given.retain(|arg| !arg.1.1.is_null());
        let mut problem = String::new();
        for site in self.next.sites_of(action)? {
            let role = |position: usize, name: Option<&String>| match name {
                Some(name) => site.roles.get_key_value(name).ok_or_else(|| {
                    format!("for `{action}`, {}", unknown("argument", name, site.roles.keys()))
                }),
                None => {
                    site.roles.get_index(position).filter(|_| position < site.n_params).ok_or_else(|| {
                        format!("too many arguments for `{action}`, which takes {}", site.n_params)
                    })
                }
            };
            match given.iter().map(|arg| role(arg.0, arg.1.0.as_ref())).collect() {
                Ok(roles) => entry.calls.push(Call { site, roles }),
                Err(why) => problem = why,
            }
        }
        entry.args = given.into_iter().map(|arg| decode(arg.1.1, self.program)).collect::<Result<_, _>>()?;
        if entry.calls.is_empty() { Err(problem) } else { Ok(()) }
    }
}

impl Entry<'_> {
    /// Whether it gives the whole values of all of this many variables.
    pub(crate) fn is_complete(&self, n_variables: usize) -> bool {
        (0..n_variables)
            .all(|variable| self.updates.iter().any(|it| it.variable == variable && it.is_whole()))
    }

    /// The values in it, with all their elements, keys and components.
    pub(crate) fn values(&self) -> Vec<&Value> {
        let updated = self.updates.iter().flat_map(|update| update.path.iter().chain([&update.value]));
        let mut values: Vec<&Value> = self.args.iter().chain(updated).collect();
        let mut n_visited = 0;
        while let Some(value) = values.get(n_visited).copied() {
            n_visited += 1;
            if let Value::Set(items) = value {
                values.extend(items);
            } else if let Value::Function(pairs) = value {
                values.extend(pairs.iter().flat_map(|pair| [&pair.0, &pair.1]));
            }
        }
        values
    }
}

pub(crate) fn object(json: Json, subject: &str) -> Result<Map<String, Json>, String> {
    if let Json::Object(fields) = json { Ok(fields) } else { Err(format!("{subject} must be a JSON object")) }
}

/// The beginning of a text, for quoting it.
pub(crate) fn excerpt(text: &str) -> String {
    let end = text.char_indices().nth(MAX_QUOTED_CHARS).filter(|_| text.len() > MAX_QUOTED_CHARS);
    end.map_or_else(|| text.to_owned(), |(end, _)| format!("{}...", &text[..end]))
}
