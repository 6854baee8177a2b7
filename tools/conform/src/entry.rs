//! One line of a log, with its names resolved against the specification.

use checker::{Operator, Program, Shape, Value};
use serde_json::{Map, Value as Json};

use crate::decode::Decoder;
use crate::layout::{Layout, WHOLE_LINE, clock, take};
use crate::plan::{Plan, Role, Site, unknown};

/// The keys that are for the reader of a log.
const REMARKS: [&str; 2] = ["node", "meta"];
/// Lines are quoted up to this length.
const MAX_QUOTED_CHARS: usize = 300;

/// A place in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Position {
    /// A line, counted from 1.
    Line(u64),
    /// A state of a trace in ITF or from TLC, counted from 0.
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

/// Why a line cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// What is wrong.
    pub message: String,
    /// An option, or a change to the log, that may help.
    pub help: Option<String>,
}

impl Problem {
    pub(crate) fn help(self, help: impl Into<String>) -> Self {
        Self { help: Some(help.into()), ..self }
    }
}

impl From<String> for Problem {
    fn from(message: String) -> Self {
        Self { message, help: None }
    }
}

impl From<&str> for Problem {
    fn from(message: &str) -> Self {
        message.to_owned().into()
    }
}

/// The facts that a log states about one step, or about the initial state.
#[derive(Default)]
pub(crate) struct Entry<'p> {
    /// Absent for the initial state of a log that does not mention it.
    pub(crate) line: Option<Line>,
    pub(crate) n_bytes: usize,
    pub(crate) is_initial: bool,
    pub(crate) clock: Option<i128>,
    /// A value that has several readings, as text.
    pub(crate) ambiguous: Option<String>,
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
    pub(crate) layout: &'p Layout,
}

impl<'p> Vocabulary<'p> {
    /// Reads a line of NDJSON.
    pub(crate) fn entry(self, json: Json) -> Result<Entry<'p>, Problem> {
        let (layout, mut fields) = (self.layout, object(json, "a line")?);
        layout.remove_skipped_keys(&mut fields);
        let keys =
            [&layout.action_key, &layout.clock_key, &layout.state_key, "updates", "init", &layout.args_key];
        let [action, time, mut state, updates, init, mut args] =
            keys.map(|key| take(&mut fields, key).filter(|value| !value.is_null()));

        let action = match action {
            None => None,
            Some(Json::String(name)) => Some(layout.action_name(name)),
            Some(_) => return Err(format!("`{}` must be a string", layout.action_key).into()),
        };
        if layout.state_key == WHOLE_LINE {
            let values: Map<_, _> = self.variables().filter_map(|name| fields.remove_entry(name)).collect();
            state = (!values.is_empty()).then(|| values.into());
        }
        if let Some(action) = action.as_ref().filter(|_| layout.args_key == WHOLE_LINE) {
            fields.retain(|key, _| !REMARKS.contains(&key.as_str()) || self.is_argument(action, key));
            args = Some(std::mem::take(&mut fields).into());
        }
        fields.retain(|key, value| !value.is_null() && !REMARKS.contains(&key.as_str()));
        if !fields.is_empty() {
            return Err(self.unknown_keys(&fields, action.as_deref(), state.is_some() || updates.is_some()));
        }

        let mut entry = Entry {
            is_initial: init.map_or(Some(false), |it| it.as_bool()).ok_or("`init` must be a Boolean")?,
            clock: time.map(|time| clock(&time).ok_or_else(|| self.invalid_clock())).transpose()?,
            ..Entry::default()
        };
        let mut decoder = Decoder::new(self.program, layout.null.as_ref());
        let has_values = state.is_some() || updates.is_some();
        if let Some(state) = state {
            entry.updates =
                self.whole_values(&mut decoder, object(state, &format!("`{}`", layout.state_key))?)?;
        }
        match updates {
            None => {}
            Some(Json::Array(updates)) => {
                updates
                    .into_iter()
                    .try_for_each(|it| self.add_update(&mut decoder, &mut entry.updates, it))?;
            }
            Some(_) => return Err("`updates` must be an array".into()),
        }

        let Layout { action_key, args_key, state_key, .. } = layout;
        match action {
            Some(_) if entry.is_initial => {
                return Err(format!("a line with `init` has no `{action_key}`").into());
            }
            Some(action) => self.add_calls(&mut decoder, &mut entry, &action, args)?,
            None if args.is_some() => {
                return Err(self.no_step(format!("a line with `{args_key}` needs an `{action_key}`").into()));
            }
            None if !has_values => {
                return Err(
                    self.no_step(format!("a line needs `{action_key}`, `{state_key}` or `updates`").into())
                );
            }
            None => {}
        }
        Ok(Entry { ambiguous: decoder.ambiguous, ..entry })
    }

    /// Reads a state of a trace.
    pub(crate) fn state(self, mut values: Map<String, Json>) -> Result<Entry<'p>, Problem> {
        self.layout.remove_skipped_keys(&mut values);
        let mut decoder = Decoder::new(self.program, self.layout.null.as_ref());
        let updates = self.whole_values(&mut decoder, values)?;
        Ok(Entry { updates, ambiguous: decoder.ambiguous, ..Entry::default() })
    }

    fn whole_values(
        self,
        decoder: &mut Decoder<'_>,
        values: Map<String, Json>,
    ) -> Result<Vec<Update<Value>>, Problem> {
        let update = |(name, value): (String, Json)| {
            let variable = self.variable(&name)?;
            let value = decoder.value(value, &self.program.shape_of_register(variable));
            let value =
                value.map_err(|why| Problem { message: format!("in `{name}`: {}", why.message), ..why })?;
            Ok(Update { variable, path: Vec::new(), relation: Relation::Equals, value })
        };
        values.into_iter().map(update).collect()
    }

    fn variables(self) -> impl Iterator<Item = &'p str> {
        self.program.register_names[..self.program.n_variables].iter().map(|name| &**name)
    }

    fn variable(self, name: &str) -> Result<usize, String> {
        self.variables()
            .position(|known| known == name)
            .ok_or_else(|| unknown("variable", name, self.variables()))
    }

    fn add_update(
        self,
        decoder: &mut Decoder<'_>,
        updates: &mut Vec<Update<Value>>,
        json: Json,
    ) -> Result<(), Problem> {
        let (mut variable, mut keys, mut relation, mut value) = (None, Vec::new(), None, None);
        for (key, content) in object(json, "an update")? {
            match (key.as_str(), content) {
                ("var", Json::String(name)) => variable = Some(self.variable(&name)?),
                ("path", Json::Array(path)) => keys = path,
                ("op", Json::String(name)) => {
                    relation = Some(match name.as_str() {
                        "set" => Relation::Equals,
                        "add" => Relation::Contains,
                        "remove" => Relation::Lacks,
                        "append" => Relation::EndsWith(0),
                        _ => return Err(unknown("`op`", &name, ["set", "add", "remove", "append"]).into()),
                    });
                }
                ("value", content) => value = Some(content),
                ("var" | "op", _) => return Err(format!("`{key}` must be a string").into()),
                ("path", _) => return Err("`path` must be an array".into()),
                _ => return Err(unknown("key of an update", &key, ["var", "path", "op", "value"]).into()),
            }
        }
        let (Some(variable), Some(relation), Some(value)) = (variable, relation, value) else {
            return Err("an update needs `var`, `op` and `value`".into());
        };

        let (mut shape, mut path) = (self.program.shape_of_register(variable), Vec::new());
        for key in keys {
            path.push(decoder.argument(key, &shape)?);
            shape = shape.values(path.last());
        }
        let shape = match relation {
            Relation::Equals => shape,
            Relation::Contains | Relation::Lacks => shape.elements(),
            Relation::EndsWith(_) => shape.values(None),
        };

        if relation == Relation::EndsWith(0) {
            for earlier in updates.iter_mut().filter(|it| it.variable == variable && it.path == path) {
                if let Relation::EndsWith(n_after) = &mut earlier.relation {
                    *n_after += 1;
                }
            }
        }
        updates.push(Update { variable, path, relation, value: decoder.value(value, &shape)? });
        Ok(())
    }

    fn add_calls(
        self,
        decoder: &mut Decoder<'_>,
        entry: &mut Entry<'p>,
        action: &str,
        args: Option<Json>,
    ) -> Result<(), Problem> {
        // An argument without a name is identified by its position.
        let mut given: Vec<(usize, (Option<String>, Json))> = match args {
            None => Vec::new(),
            Some(Json::Object(args)) => args.into_iter().map(|it| (Some(it.0), it.1)).enumerate().collect(),
            Some(Json::Array(args)) => args.into_iter().map(|value| (None, value)).enumerate().collect(),
            Some(_) => return Err(format!("`{}` must be an object or an array", self.layout.args_key).into()),
        };
        // A line may have the arguments of other actions too, as `null`.
        let has_value =
            |name: &Option<String>| name.as_ref().is_none_or(|name| self.is_argument(action, name));
        given
            .retain(|(_, (name, value))| !value.is_null() || (self.layout.null.is_some() && has_value(name)));

        let mut problem = None;
        for site in self.next.sites_of(action).map_err(|message| unknown_action(message, action))? {
            match given.iter().map(|arg| self.role(action, site, arg.0, arg.1.0.as_deref())).collect() {
                Ok(roles) => entry.calls.push(Call { site, roles }),
                Err(why) => problem = Some(why),
            }
        }
        if let Some(problem) = problem.filter(|_| entry.calls.is_empty()) {
            return Err(problem);
        }

        for (position, (_, (_, value))) in given.into_iter().enumerate() {
            let shapes = entry.calls.iter().flat_map(|call| self.shapes(call.roles[position].1));
            let shape = shapes.reduce(Shape::or).expect("an argument is passed or bound");
            entry.args.push(decoder.value(value, &shape)?);
        }
        Ok(())
    }

    /// The name and the role of an argument, which is given by name or else by position.
    fn role(
        self,
        action: &str,
        site: &'p Site,
        position: usize,
        name: Option<&str>,
    ) -> Result<(&'p String, &'p Role), Problem> {
        let Some(name) = name else {
            let role = site.roles.get_index(position).filter(|_| position < site.n_params);
            return role.ok_or_else(|| {
                format!("too many arguments for `{action}`, which takes {}", site.n_params).into()
            });
        };

        site.roles.get_key_value(name).ok_or_else(|| {
            let parent = &self.layout.args_key;
            let path = if parent == WHOLE_LINE { name.to_owned() } else { format!("{parent}.{name}") };
            Problem::from(format!("for `{action}`, {}", unknown("argument", name, site.roles.keys())))
                .help(format!("if it is not an argument, pass `--skip-key {path}`"))
        })
    }

    /// The shapes of the places that an argument is compared with, or binds.
    fn shapes(self, role: &'p Role) -> impl Iterator<Item = Shape<'p>> {
        let bound = role.binders.iter().filter_map(move |binder| {
            let Operator::Exists { register, .. } =
                self.program.terms[self.next.nodes[*binder].term].operator
            else {
                return None;
            };
            Some(self.program.shape_of_register(register))
        });
        role.passed.map(|term| self.program.shape_of_term(term)).into_iter().chain(bound)
    }

    fn is_argument(self, action: &str, name: &str) -> bool {
        self.next.sites_of(action).is_ok_and(|sites| sites.iter().any(|site| site.roles.contains_key(name)))
    }

    /// The error for keys without a meaning, with the options that give them one.
    fn unknown_keys(self, fields: &Map<String, Json>, action: Option<&str>, has_values: bool) -> Problem {
        let Layout { action_key, args_key, state_key, clock_key, .. } = self.layout;
        let known =
            [action_key, args_key, state_key, clock_key, "updates", "init"].into_iter().chain(REMARKS);
        let first = fields.keys().next().map_or("", String::as_str);
        let problem = Problem::from(unknown("key", first, known.filter(|key| *key != WHOLE_LINE)));

        let Some(action) = action else {
            return match self.key_of_action(fields) {
                Some(key) => problem.help(format!("if `{key}` names the action, pass `--action-key {key}`")),
                None if has_values => problem.help(skip_keys(fields.keys())),
                None => self.no_step(problem),
            };
        };
        let has_arguments = |value: &Json| {
            value.as_object().is_some_and(|it| it.keys().any(|key| self.is_argument(action, key)))
        };
        let help = fields.iter().find_map(|(key, value)| {
            if self.is_argument(action, key) {
                Some("if the arguments are keys of the line itself, pass `--args-key .`".to_owned())
            } else if self.variable(key).is_ok() {
                Some("if the variables are keys of the line itself, pass `--state-key .`".to_owned())
            } else {
                has_arguments(value).then(|| format!("if `{key}` has the arguments, pass `--args-key {key}`"))
            }
        });
        problem.help(help.unwrap_or_else(|| skip_keys(fields.keys())))
    }

    /// The path of a string that names an action.
    fn key_of_action(self, fields: &Map<String, Json>) -> Option<String> {
        fields.iter().find_map(|(key, value)| match value {
            Json::String(name) => self.next.sites.contains_key(name).then(|| key.clone()),
            Json::Object(inner) => self.key_of_action(inner).map(|rest| format!("{key}.{rest}")),
            Json::Null | Json::Bool(_) | Json::Number(_) | Json::Array(_) => None,
        })
    }

    fn no_step(self, problem: Problem) -> Problem {
        let key = self.layout.action_key.rsplit('.').next().unwrap_or_default();
        problem.help(format!(
            "name the action with `--action-key`, or skip such lines with `--only-lines '\"{key}\"'`"
        ))
    }

    fn invalid_clock(self) -> Problem {
        let key = &self.layout.clock_key;
        Problem::from(format!(
            "`{key}` must be a number that is not negative, or a timestamp such as `2026-03-01T10:00:00Z`"
        ))
        .help(format!("a single log needs no clock: pass `--skip-key {key}`"))
    }
}

fn unknown_action(message: String, action: &str) -> Problem {
    let action = excerpt(action);
    Problem::from(message).help(format!(
        "rename it with `--action-name '{action}=ACTION'`, or skip its lines with `--skip-lines`"
    ))
}

fn skip_keys<'k>(keys: impl Iterator<Item = &'k String>) -> String {
    let keys: Vec<&str> = keys.map(String::as_str).collect();
    format!("pass `--skip-key {}`, or name a clock with `--clock-key`", excerpt(&keys.join(",")))
}

impl Entry<'_> {
    /// Whether it determines the whole values of all of this many variables.
    pub(crate) fn is_complete(&self, n_variables: usize) -> bool {
        let is_given = |variable| self.updates.iter().any(|it| it.variable == variable && it.is_whole());
        self.ambiguous.is_none() && (0..n_variables).all(is_given)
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

pub(crate) fn object(json: Json, subject: &str) -> Result<Map<String, Json>, Problem> {
    if let Json::Object(fields) = json {
        Ok(fields)
    } else {
        Err(format!("{subject} must be a JSON object").into())
    }
}

/// The beginning of a text, for quoting it.
pub(crate) fn excerpt(text: &str) -> String {
    let end = text.char_indices().nth(MAX_QUOTED_CHARS).filter(|_| text.len() > MAX_QUOTED_CHARS);
    end.map_or_else(|| text.to_owned(), |(end, _)| format!("{}...", &text[..end]))
}
