//! Writes the state machine of one role: its state, its inbox, and a method for each action.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use lang::ids::Id as _;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{BuiltinSet, Expr, ExprKind, VariableId};
use vcgen::expr::free_locals;

use super::expr::{Code, Holding, Precedence, Translator};
use super::names::{Names, camel_case, snake_case};
use super::types::tuple;
use super::{Shared, excerpt, indented, location};
use crate::Outcome;
use crate::inline::{Inliner, element_sort, is_variable};
use crate::layout::Role;
use crate::locality::OwnMessages;
use crate::plan::{Action, Effect, Plan, Source, with_greatest_sets};

/// The methods that every state machine has.
const METHODS: [&str; 9] =
    ["new", "id", "state", "constants", "apply", "remember", "forget", "trace", "is_own"];

/// The ways to change a variable. All but the first take time in proportion to the change.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Change {
    Set,
    Put,
    Add,
    Append,
    Splice,
}

struct RoleWriter<'t, 'a> {
    code: Translator<'t, 'a>,
    terms: &'a Inliner<'a>,
    role: &'a Role,
    /// The prefix of the role's type names.
    name: String,
    /// The variant of the update enum for each kind of change that some action makes.
    changes: BTreeMap<(VariableId, Change), String>,
    change_names: Names,
    n_labels: usize,
    /// The method of each action.
    methods: Vec<String>,
    /// Whether messages in transit have logical times, because some node removes messages.
    is_stamped: bool,
}

/// The names by which other code calls a state machine.
pub(super) struct RoleNames {
    /// The prefix of its type names.
    pub(super) prefix: String,
    /// The method of each action.
    pub(super) methods: Vec<String>,
}

/// A block of statements.
struct Block {
    text: String,
    /// Whether control may reach its end.
    may_end: bool,
}

pub(super) fn generate_role(
    shared: &mut Shared<'_>,
    role_idx: usize,
    kept: Option<&OwnMessages>,
    has_runtime: bool,
) -> Outcome<(String, RoleNames)> {
    let system = shared.system;
    let (terms, role) = (&system.terms, &system.layout.roles[role_idx]);
    let mut prefixes = Names::default();
    let name = system.layout.roles[..=role_idx]
        .iter()
        .map(|it| prefixes.unique(&camel_case(&it.name)))
        .collect::<Vec<_>>()
        .remove(role_idx);
    for suffix in ["Node", "State", "Inbox", "Update", "Action", "Step"] {
        shared.types.names.unique(&format!("{name}{suffix}"));
    }
    shared.types.name(shared.types.message(), terms.module.variables[system.layout.network].span)?;
    let mut fields = Names::default();
    let code = Translator {
        shared,
        variable_names: terms
            .module
            .variables
            .iter()
            .map(|it| fields.unique(&snake_case(&it.name)))
            .collect(),
        is_indexed: role.nodes.is_some(),
        constants: "self.constants",
        indexes: BTreeMap::new(),
        index_names: Names::default(),
        locals: BTreeMap::new(),
        local_names: Names::default(),
        used: BTreeSet::new(),
    };
    let (changes, change_names) = (BTreeMap::new(), Names::default());
    let (methods, is_stamped) = (Vec::new(), system.removes_messages());
    let mut writer =
        RoleWriter { code, terms, role, name, changes, change_names, n_labels: 0, methods, is_stamped };
    let actions: Vec<&Action> = system.actions.iter().filter(|it| it.role_idx == role_idx).collect();
    let mut text = writer.machine(&actions, kept)?;
    if has_runtime {
        text += &RUNTIME_IMPL.replace("WIRE", writer.code.shared.wire_type()).replace("ROLE", &writer.name);
    }
    Ok((text, RoleNames { prefix: writer.name, methods: writer.methods }))
}

const RUNTIME_IMPL: &str = "
impl paxprove_runtime::Machine for ROLENode {
    type Message = WIRE;
    type Step = ROLEStep;
    type Effect = Effect<ROLEUpdate, WIRE>;
    type Error = Error;
    const RECEIVERS: &'static [paxprove_runtime::Receiver<Self>] = Self::RECEIVERS;

    fn remember(&mut self, message: &WIRE) {
        self.remember(message);
    }
    fn apply(&mut self, effect: &Self::Effect) -> Result<()> {
        self.apply(effect)
    }
    fn trace(&self, step: &ROLEStep) -> Json {
        self.trace(step)
    }
    fn effect(step: ROLEStep) -> Self::Effect {
        step.effect
    }
    fn sent(effect: &Self::Effect) -> &[WIRE] {
        &effect.sent
    }
}
";

/// The parameter for a message in transit that has a logical time.
const STAMPED: &str = "copy: &support::Stamped<Message>";

const APPLY_TICK: &str = "            ROLEUpdate::Tick(tick) => {
                self.clock.advance(tick);
                for message in &tick.removed {
DISCARDING                }
            }
";

const TRACE_TICK: &str = "            ROLEUpdate::Tick(tick) => {
                line[\"clock\"] = tick.time.into();
                updates.extend(tick.removed.iter().map(|message| change(NETWORK, &[], \"remove\", message)));
            }
";

impl RoleWriter<'_, '_> {
    fn type_name(&mut self, sort: &Sort, span: Span) -> Outcome<String> {
        self.code.shared.types.name(sort, span)
    }

    /// The sort of the node's own part of a variable.
    fn part_sort(&self, variable: VariableId) -> Sort {
        match &self.terms.module.variables[variable].sort {
            Sort::Function(_, value) if self.code.is_indexed => (**value).clone(),
            sort => sort.clone(),
        }
    }

    fn begin_method(&mut self) {
        self.code.locals.clear();
        self.code.local_names = Names::without(&["id", "constants", "set", "sent"]);
    }

    fn machine(&mut self, actions: &[&Action], kept: Option<&OwnMessages>) -> Outcome<String> {
        let (name, wire) = (self.name.clone(), self.code.shared.wire_type());
        let (mut method_names, mut variant_names) = (Names::without(&METHODS), Names::default());
        let (mut methods, mut variants, mut labels) = (String::new(), String::new(), String::new());
        let mut receivers = Vec::new();
        for action in actions {
            let method = method_names.unique(&snake_case(&action.name));
            let variant = variant_names.unique(&camel_case(&action.name));
            methods += &self.method(action, &method, &variant)?;
            let receiver = if self.is_stamped {
                format!("|node, copy| node.{method}(&copy.message)")
            } else {
                format!("Self::{method}")
            };
            receivers.extend(action.received.map(|_| receiver));
            self.methods.push(method);
            let (mut types, mut patterns, mut entries) = (Vec::new(), Vec::new(), Vec::new());
            for (position, (parameter, value)) in action.arguments.iter().enumerate() {
                types.push(self.type_name(&value.sort, value.span)?);
                patterns.push(format!("a{position}"));
                entries.push(format!("{parameter:?}: a{position}.itf()"));
            }
            let parameters: Vec<&str> = action.arguments.iter().map(|it| it.0.as_str()).collect();
            let _ = writeln!(
                variants,
                "    /// `{}({})`\n    {variant}({}),",
                action.name,
                parameters.join(", "),
                types.join(", ")
            );
            let _ = writeln!(
                labels,
                "        {name}Action::{variant}({}) => json!({{\"action\": {:?}, \"args\": {{{}}}}}),",
                patterns.join(", "),
                action.name,
                entries.join(", ")
            );
        }
        if actions.is_empty() {
            variants += "    /// The role has no action.\n    Stutter,\n";
            let _ = writeln!(labels, "        {name}Action::Stutter => json!({{}}),");
        }
        let mut state = String::new();
        for owned in &self.role.variables {
            let symbol = &self.terms.module.variables[owned.variable];
            let rust = self.type_name(&self.part_sort(owned.variable), symbol.span)?;
            let _ = writeln!(
                state,
                "    /// `{}`\n    pub {}: {rust},",
                symbol.name,
                self.code.variable_names[owned.variable.index()]
            );
        }
        let constructor = self.constructor()?;
        let (inbox, remembering, discarding) = self.inbox(kept)?;
        let (updates, changing) = self.updates(&labels, &discarding, kept.is_some())?;
        let clock = if self.is_stamped { "    clock: support::Clock<Message>,\n" } else { "" };
        let id = match &self.role.nodes {
            Some(nodes) => format!("    id: {},\n", self.type_name(element_sort(&nodes.sort), nodes.span)?),
            None => String::new(),
        };
        let receivers = format!(
            "/// The actions whose only input is a received message.\n\
             pub const RECEIVERS: &'static [fn(&Self, &{wire}) -> Result<Option<{name}Step>>] = &[{}];\n",
            receivers.join(", ")
        );
        let body = indented(&[receivers, constructor, methods, changing, remembering].concat());
        Ok(format!(
            "\n/// A node of the role `{name}`.\npub struct {name}Node {{\n{id}    constants: Arc<Constants>,\n    \
             state: {name}State,\n    inbox: {name}Inbox,\n{clock}}}\n\nimpl {name}Node {{\n{body}}}\n\n\
             /// The variables of one node.\n#[derive(Clone, Debug, PartialEq, Eq)]\npub struct {name}State {{\n{state}}}\n\n\
             /// The received messages, indexed for the guards.\n#[derive(Default)]\nstruct {name}Inbox {{\n{inbox}}}\n\n\
             /// A step of one node.\npub type {name}Step = Step<{name}Action, {name}Update, {wire}>;\n\n\
             /// An action with its arguments.\n#[derive(Clone, Debug, PartialEq, Eq)]\npub enum {name}Action {{\n{variants}}}\n\n\
             /// A change to one variable.\n#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]\n\
             pub enum {name}Update {{\n{updates}}}\n"
        ))
    }

    /// The method `new`, and the getters.
    fn constructor(&mut self) -> Outcome<String> {
        self.begin_method();
        self.code.constants = "constants";
        let (name, role) = (self.name.clone(), self.role);
        let (mut parameter, mut check, mut field, mut getter) =
            (String::new(), String::new(), "", String::new());
        let id = role.nodes.as_ref().map(|nodes| Code::held("id", Holding::Place, element_sort(&nodes.sort)));
        if let Some((nodes, id)) = role.nodes.as_ref().zip(id.as_ref()) {
            let rust = self.type_name(element_sort(&nodes.sort), nodes.span)?;
            let is_node = self.code.membership(id, nodes)?.operand(Precedence::Prefix);
            check = format!(
                "    if !{is_node} {{\n        return Err(Error::Undefined(\"no node has this name\"));\n    }}\n"
            );
            getter =
                format!("\n/// The name of the node.\npub fn id(&self) -> &{rust} {{\n    &self.id\n}}\n");
            (parameter, field) = (format!("id: {rust}, "), "id, ");
        }
        let mut values = String::new();
        for owned in &role.variables {
            let value = match (&owned.value.kind, &id) {
                (ExprKind::Function(binder, value), Some(id)) => {
                    self.code.locals.insert(binder.local, id.clone());
                    self.initial_value(value)?
                }
                (_, Some(_)) => format!("{}.at(&id)?.clone()", self.code.translate(&owned.value)?.text),
                (_, None) => self.initial_value(&owned.value)?,
            };
            let _ =
                writeln!(values, "        {}: {value},", self.code.variable_names[owned.variable.index()]);
        }
        self.code.constants = "self.constants";
        let clock = if self.is_stamped { ", clock: Default::default()" } else { "" };
        Ok(format!(
            "\n/// The node in its initial state.\npub fn new({parameter}constants: Arc<Constants>) -> Result<Self> {{\n{check}    \
             let state = {name}State {{\n{values}    }};\n    Ok(Self {{ {field}constants, state, inbox: {name}Inbox::default(){clock} }})\n}}\n\
             {getter}\n/// The constants.\npub fn constants(&self) -> &Constants {{\n    &self.constants\n}}\n\n\
             /// The node's variables.\npub fn state(&self) -> &{name}State {{\n    &self.state\n}}\n"
        ))
    }

    /// An initial value, which may be a constant function on `Nat` or `Int`.
    fn initial_value(&mut self, value: &Expr) -> Outcome<String> {
        if let ExprKind::Function(binder, everywhere) = &value.kind
            && let Some(ExprKind::Builtin(set @ (BuiltinSet::Nat | BuiltinSet::Int))) =
                binder.domain.as_ref().map(|it| &it.kind)
            && !free_locals(everywhere).contains(&binder.local)
        {
            let least = if *set == BuiltinSet::Nat { "Some(0)" } else { "None" };
            return Ok(format!("Function::constant({least}, {})", self.initial_value(everywhere)?));
        }
        self.code.owned(value)
    }

    fn method(&mut self, action: &Action, method: &str, variant: &str) -> Outcome<String> {
        self.begin_method();
        if let Some(node) = action.node {
            self.code
                .locals
                .insert(node, Code::held("self.id", Holding::Place, &self.terms.module.locals[node].sort));
        }
        action.inputs.iter().for_each(|input| self.code.declare(*input));
        let block = self.block(action, variant, &action.plan, "return Ok(None)")?;
        let mut parameters = String::new();
        for input in &action.inputs {
            let symbol = &self.terms.module.locals[*input];
            let rust = self.code.shared.types.parameter(&symbol.sort, symbol.span)?;
            let _ = write!(parameters, ", {}: {rust}", self.code.pattern(*input));
        }
        let body = indented(&(block.text + if block.may_end { "Ok(None)\n" } else { "" }));
        let (name, at) = (&self.name, location(self.terms, action.span));
        Ok(format!(
            "\n/// The action `{}` at {at}.\npub fn {method}(&self{parameters}) -> Result<Option<{name}Step>> {{\n{body}}}\n",
            action.name
        ))
    }

    /// The statements for a plan. `fail` is the statement that backtracks.
    fn block(&mut self, action: &Action, variant: &str, plan: &Plan, fail: &str) -> Outcome<Block> {
        let (terms, layout) = (self.terms, &self.code.shared.system.layout);
        match plan {
            Plan::Check(guard, rest) => {
                let check = self.check(&with_greatest_sets(terms, layout, guard), fail)?;
                let rest = self.block(action, variant, rest, fail)?;
                Ok(Block { text: check + &rest.text, ..rest })
            }
            Plan::Bind(binder, Source::Search, rest) => {
                let (mut guards, mut next) = (Vec::new(), &**rest);
                while let Plan::Check(guard, after) = next {
                    guards.push(guard.clone());
                    next = after;
                }
                let items = self.code.candidates(binder, &[], &guards)?;
                self.code.declare(binder.local);
                let body = indented(&self.block(action, variant, rest, "continue")?.text);
                Ok(Block {
                    text: format!("for {} in {items} {{\n{body}}}\n", self.code.pattern(binder.local)),
                    may_end: true,
                })
            }
            Plan::Bind(binder, source, rest) => {
                let mut value = None;
                if let Source::Value(expr) = source {
                    value = Some(self.code.translate(expr)?.passed(&expr.sort));
                    self.code.declare(binder.local);
                }
                // The caller vouches for a message unless it may have been removed, and `new` has checked the node.
                let is_known = binder.domain.as_ref().is_some_and(|domain| {
                    let is_role = self.role.nodes.as_ref().is_some_and(|nodes| terms.is_same(nodes, domain));
                    if action.node == Some(binder.local) {
                        is_role
                    } else {
                        is_variable(domain, layout.network) && value.is_none() && !self.is_stamped
                    }
                });
                let membership = terms.membership(binder).filter(|_| !is_known);
                let check = membership.map(|it| self.check(&it, fail)).transpose()?.unwrap_or_default();
                let rest = self.block(action, variant, rest, fail)?;
                let binding =
                    value.map(|value| format!("let {} = {value};\n", self.code.pattern(binder.local)));
                Ok(Block { text: binding.unwrap_or_default() + &check + &rest.text, ..rest })
            }
            Plan::Either(branches) => {
                let mut text = String::new();
                for branch in branches {
                    self.n_labels += 1;
                    let label = format!("'case{}", self.n_labels);
                    let block = self.block(action, variant, branch, &format!("break {label}"))?;
                    if block.text.contains(&format!("    break {label};\n")) {
                        let _ = writeln!(text, "{label}: {{\n{}}}", indented(&block.text));
                    } else {
                        text += &block.text;
                        if !block.may_end {
                            return Ok(Block { text, may_end: false });
                        }
                    }
                }
                Ok(Block { text, may_end: true })
            }
            Plan::Step(effect) => Ok(Block { text: self.step(action, variant, effect)?, may_end: false }),
        }
    }

    fn check(&mut self, guard: &Expr, fail: &str) -> Outcome<String> {
        let used = self.code.used.clone();
        let test = self.code.translate(guard)?;
        if test.text == "true" {
            self.code.used = used;
            return Ok(String::new());
        }
        let (line, source) = (self.terms.sources.line_col(guard.span).0, excerpt(self.terms, guard.span));
        Ok(format!("// {line}: {source}\nif !{} {{\n    {fail};\n}}\n", test.operand(Precedence::Prefix)))
    }

    fn step(&mut self, action: &Action, variant: &str, effect: &Effect) -> Outcome<String> {
        let name = self.name.clone();
        let arguments = action.arguments.iter().map(|(_, value)| self.code.owned(value));
        let arguments = arguments.collect::<Outcome<Vec<_>>>()?.join(", ");
        let mut updates = String::new();
        for (variable, whole) in &effect.writes {
            let value = match &whole.kind {
                ExprKind::Except(_, _, value) if self.code.is_indexed => value,
                _ => whole,
            };
            let (change, operands) = self.classify(*variable, value);
            let operands = operands.iter().map(|it| self.code.owned(it)).collect::<Outcome<Vec<_>>>()?;
            let wanted = camel_case(&format!("{change:?} {}", self.terms.module.variables[*variable].name));
            let variant =
                self.changes.entry((*variable, change)).or_insert_with(|| self.change_names.unique(&wanted));
            let _ = write!(updates, "\n            {name}Update::{variant}({}),", operands.join(", "));
        }
        let (updates, sent) = (list(&updates), self.messages(&effect.sent)?);
        let effect = if self.is_stamped {
            let removed = self.messages(&effect.removed)?;
            format!(
                "self.clock.effect(\n        {name}Update::Tick,\n        {updates},\n        {removed},\n        \
                 {sent},\n    )?"
            )
        } else {
            format!("Effect {{\n        updates: {updates},\n        sent: {sent},\n    }}")
        };
        Ok(format!(
            "return Ok(Some(Step {{\n    action: {name}Action::{variant}({arguments}),\n    effect: {effect},\n}}));\n"
        ))
    }

    /// A vector with the members of some sets of messages.
    fn messages(&mut self, sets: &[Expr]) -> Outcome<String> {
        let (mut listed, mut chained) = (String::new(), String::new());
        for set in sets {
            if let ExprKind::SetEnum(items) = &set.kind {
                for item in items {
                    let _ = write!(listed, "\n            {},", self.code.owned(item)?);
                }
            } else {
                let _ = write!(chained, ".chain({})", self.code.owned(set)?);
            }
        }

        let listed = list(&listed);
        Ok(if chained.is_empty() { listed } else { format!("{listed}.into_iter(){chained}.collect()") })
    }

    /// The cheapest way to give the node's part of a variable a new value, with its operands.
    fn classify(&self, variable: VariableId, value: &Expr) -> (Change, Vec<Expr>) {
        let is_old = |expr: &Expr| match &expr.kind {
            ExprKind::Index(function, _) if self.code.is_indexed => is_variable(function, variable),
            _ => is_variable(expr, variable),
        };
        let applied = |expr: &Expr, name: &str| match &expr.kind {
            ExprKind::Apply(id, args, _) if self.terms.sequence_operator(*id) == Some(name) => {
                Some(args.clone())
            }
            _ => None,
        };
        if let Some([old, item]) = applied(value, "Append").as_deref()
            && is_old(old)
        {
            return (Change::Append, vec![item.clone()]);
        }
        if let Some([prefix, suffix]) = applied(value, "\\o").as_deref()
            && let Some([old, first, last]) = applied(prefix, "SubSeq").as_deref()
            && is_old(old)
            && matches!(first.kind, ExprKind::Int(1))
        {
            return (Change::Splice, vec![last.clone(), suffix.clone()]);
        }
        match &value.kind {
            ExprKind::Except(old, key, new) if is_old(old) => (Change::Put, vec![key.clone(), new.clone()]),
            ExprKind::Union(old, new) if is_old(old) => (Change::Add, vec![new.clone()]),
            _ => (Change::Set, vec![value.clone()]),
        }
    }

    /// The variants of the update enum, and the methods `apply` and `trace`. `labels` has the arms of a
    /// `match` that turns an action into JSON, and `discarding` removes `message` from the inbox.
    fn updates(&mut self, labels: &str, discarding: &str, keeps_own: bool) -> Outcome<(String, String)> {
        let (name, wire) = (self.name.clone(), self.code.shared.wire_type());
        let (mut variants, mut applying, mut tracing) = (String::new(), String::new(), String::new());
        let node = if self.code.is_indexed { "self.id.itf(), " } else { "" };
        if self.changes.is_empty() {
            let variable = self.role.variables[0].variable;
            self.changes.insert((variable, Change::Set), "Set".to_owned());
        }
        for ((variable, change), variant) in self.changes.clone() {
            let (symbol, sort) = (&self.terms.module.variables[variable], self.part_sort(variable));
            let field = format!("self.state.{}", self.code.variable_names[variable.index()]);
            let logged = |key: &str, operation: &str| {
                let path = format!("{node}{key}");
                format!("change({:?}, &[{}], {operation:?}, value)", symbol.name, path.trim_end_matches(", "))
            };
            let (sorts, pattern, apply, trace) = match (change, &sort) {
                (Change::Put, Sort::Function(key, value)) => (
                    vec![&**key, &**value],
                    "key, value",
                    format!("{field}.put(key.clone(), value.clone())"),
                    format!("updates.push({})", logged("key.itf()", "set")),
                ),
                (Change::Append, Sort::Function(_, value)) => (
                    vec![&**value],
                    "value",
                    format!("{field}.push(value.clone())?"),
                    format!("updates.push({})", logged("", "append")),
                ),
                (Change::Splice, _) => (
                    vec![&Sort::Int, &sort],
                    "kept, suffix",
                    format!("{field}.splice(*kept, suffix)?"),
                    format!(
                        "updates.extend(suffix.values().zip(1..).map(|(value, n)| {}))",
                        logged("kept.saturating_add(n).itf()", "set")
                    ),
                ),
                (Change::Add, _) => (
                    vec![&sort],
                    "values",
                    format!("{field}.extend(values.iter().cloned())"),
                    format!("updates.extend(values.iter().map(|value| {}))", logged("", "add")),
                ),
                _ => (
                    vec![&sort],
                    "value",
                    format!("{field} = value.clone()"),
                    format!("updates.push({})", logged("", "set")),
                ),
            };
            let types = sorts
                .into_iter()
                .map(|sort| self.type_name(sort, symbol.span))
                .collect::<Outcome<Vec<_>>>()?;
            let _ = writeln!(
                variants,
                "    /// `{}`: `{pattern}`\n    {variant}({}),",
                symbol.name,
                types.join(", ")
            );
            let _ = writeln!(applying, "            {name}Update::{variant}({pattern}) => {apply},");
            let _ = writeln!(tracing, "            {name}Update::{variant}({pattern}) => {trace},");
        }
        let own = "    for message in &effect.sent {\n        self.remember(message);\n    }\n";
        let own = if keeps_own { own } else { "" };
        let network = &self.terms.module.variables[self.code.shared.system.layout.network].name;
        if self.is_stamped {
            let discarding = indented(&indented(&indented(&indented(discarding))));
            variants += "    /// The logical time, and the messages that are removed.\n    Tick(support::Tick<Message>),\n";
            applying += &APPLY_TICK.replace("ROLE", &name).replace("DISCARDING", &discarding);
            tracing += &TRACE_TICK.replace("ROLE", &name).replace("NETWORK", &format!("{network:?}"));
        }
        let id = if self.code.is_indexed { "    line[\"node\"] = self.id.itf();\n" } else { "" };
        let methods = format!(
            "\n/// Takes a step that an action has returned in the current state, or replays it after a restart.\n\
             pub fn apply(&mut self, effect: &Effect<{name}Update, {wire}>) -> Result<()> {{\n    \
             for update in &effect.updates {{\n        match update {{\n{applying}        }}\n    }}\n{own}    Ok(())\n}}\n\n\
             /// A step as a line of the trace that `paxprove conform` reads.\n\
             pub fn trace(&self, step: &{name}Step) -> Json {{\n    let mut line = match &step.action {{\n{labels}    }};\n    \
             let mut updates = Vec::new();\n    for update in &step.effect.updates {{\n        match update {{\n{tracing}        }}\n    }}\n    \
             updates.extend(step.effect.sent.iter().map(|message| change({network:?}, &[], \"add\", message)));\n    \
             line[\"updates\"] = updates.into();\n{id}    line\n}}\n"
        );
        Ok((variants, methods))
    }

    /// The fields of the inbox, the methods `remember` and `forget`, and statements that remove `message`.
    fn inbox(&mut self, kept: Option<&OwnMessages>) -> Outcome<(String, String, String)> {
        let sort = self.code.shared.types.message();
        let Sort::Record(id) = sort else { unreachable!("the network is a set of records") };
        let record = &self.terms.module.sorts.records[*id];
        let span = self.terms.module.variables[self.code.shared.system.layout.network].span;
        let message = Code::held("message", Holding::Reference, sort);
        let (mut fields, mut inserts, mut retains) = (String::new(), String::new(), String::new());
        for (shape, index) in self.code.indexes.clone() {
            let types = shape.keys.iter().map(|key| self.type_name(&record.fields[*key].sort, span));
            let key_type = tuple(&types.collect::<Outcome<Vec<_>>>()?);
            let _ = writeln!(fields, "    {index}: Index<{key_type}, Message>,");
            let field = |position: &usize| self.code.field(&message, sort, *position).owned().text;
            let key = format!("Some({})", tuple(&shape.keys.iter().map(field).collect::<Vec<_>>()));
            let key = shape.fixed.iter().fold(key, |key, (position, symbol)| {
                format!("if {} == Symbol::{symbol} {{ {key} }} else {{ None }}", field(position))
            });
            let _ = writeln!(inserts, "    let key = || -> Result<Option<{key_type}>> {{ Ok({key}) }};");
            let _ = writeln!(
                inserts,
                "    if let Ok(Some(key)) = key() {{\n        self.inbox.{index}.insert(key, message);\n    }}"
            );
            let _ = writeln!(retains, "    inbox.{index}.retain(&keep);");
        }
        let mut keep = "!is_obsolete(message)".to_owned();
        let mut is_own = String::new();
        if let Some(own) = kept {
            self.begin_method();
            self.code.locals.insert(own.message, message);
            if let Some(node) = own.node {
                self.code.locals.insert(
                    node,
                    Code::held("self.id", Holding::Place, &self.terms.module.locals[node].sort),
                );
            }
            keep += " || self.is_own(message) == Ok(true)";
            is_own = format!(
                "\n/// Whether the node has sent a message itself. Guards rely on it to remember those.\n\
                 pub fn is_own(&self, message: &Message) -> Result<bool> {{\n    Ok({})\n}}\n",
                self.code.owned(&own.test)?
            );
        }
        let discarding = if fields.is_empty() {
            "    let _ = message;\n".to_owned()
        } else {
            inserts.replace(".insert(key, message)", ".remove(key, message)")
        };
        let (parameter, receipt) = match (self.is_stamped, fields.is_empty()) {
            (false, false) => ("message: &Message", ""),
            (false, true) => ("_message: &Message", ""),
            (true, false) => (STAMPED, "    let Some(message) = self.clock.receive(copy) else { return };\n"),
            (true, true) => (STAMPED, "    self.clock.receive(copy);\n"),
        };
        let (mut unused, mut forgetting) = ("_", "    self.inbox = Default::default();\n".to_owned());
        if !fields.is_empty() {
            unused = "";
            forgetting = format!(
                "    let mut inbox = std::mem::take(&mut self.inbox);\n    let keep = |message: &Message| {keep};\n{retains}    self.inbox = inbox;\n"
            );
        }
        let methods = format!(
            "\n/// Adds a received message to those that the guards can look up.\n\
             pub fn remember(&mut self, {parameter}) {{\n{receipt}{inserts}}}\n\n\
             /// Drops received messages, which can only disable actions.\n\
             pub fn forget(&mut self, {unused}is_obsolete: impl Fn(&Message) -> bool) {{\n{forgetting}}}\n{is_own}"
        );
        Ok((fields, methods, discarding))
    }
}

/// A vector of items, each of which is on a line of its own.
fn list(items: &str) -> String {
    if items.is_empty() { "vec![]".to_owned() } else { format!("vec![{items}\n        ]") }
}
