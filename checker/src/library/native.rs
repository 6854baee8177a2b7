//! The operators of the community modules that TLA+ cannot define: those on files, and those that produce text.
#![allow(clippy::wildcard_enum_match_arm, reason = "an argument of any other kind is an error")]

use std::f64::consts::TAU;
use std::io::ErrorKind;

use super::json;
use crate::options::Files;
use crate::stack::with_stack;
use crate::value::Value::{self, Bool, Int, Str};

/// The most characters that `zeroPadN` pads to.
const MAX_PADDING: i64 = 1 << 16;

/// The result of an operator, or why it has none.
type Outcome<T = Value> = Result<T, String>;

/// An operator, by its module and name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Native(&'static str);

/// The operators whose value depends only on their arguments, or on a file that a search does not change.
const PURE: [&str; 8] = [
    "Json!ToJson",
    "Json!ToJsonArray",
    "Json!ToJsonObject",
    "Json!JsonDeserialize",
    "Json!ndJsonDeserialize",
    "IOUtils!zeroPadN",
    "SVG!SVGElemToString",
    "SVG!NodeOfRingNetwork",
];
/// Those that write, or that read what may have been written.
const VOLATILE: [&str; 8] = [
    "Json!JsonSerialize",
    "Json!ndJsonSerialize",
    "CSV!CSVWrite",
    "CSV!CSVWriteRecord",
    "CSV!CSVRead",
    "CSV!CSVRecords",
    "IOUtils!Serialize",
    "IOUtils!Deserialize",
];

/// The files of one call.
#[derive(Clone, Copy)]
struct Access<'f> {
    files: Option<&'f dyn Files>,
    skips_writes: bool,
}

impl Native {
    pub(crate) fn named(name: &str) -> Option<Self> {
        PURE.into_iter().chain(VOLATILE).find(|it| *it == name).map(Self)
    }

    pub(crate) fn is_volatile(self) -> bool {
        VOLATILE.contains(&self.0)
    }

    /// Applies the operator. When a step is repeated, it `skips_writes`.
    pub(crate) fn call(self, args: &[Value], files: Option<&dyn Files>, skips_writes: bool) -> Outcome {
        let (name, access) =
            (self.0.split_once('!').map_or(self.0, |(_, name)| name), Access { files, skips_writes });
        let result =
            apply(name, args, access).unwrap_or_else(|| Err("an argument has the wrong kind".to_owned()));
        result.map_err(|problem| format!("`{name}` has no value: {problem}"))
    }
}

fn apply(name: &str, args: &[Value], access: Access<'_>) -> Option<Outcome> {
    Some(match (name, args) {
        ("ToJson", [value]) => Ok(Str(json::to_json(value))),
        ("ToJsonArray", [Value::Set(items)]) => Ok(Str(json::array(items))),
        ("ToJsonArray", [value]) => {
            Ok(Str(value.as_sequence().map_or_else(|| json::to_json(value), json::array)))
        }
        ("ToJsonObject", [value @ Value::Function(pairs)]) => {
            let from_zero = |items: Vec<&Value>| (0..).map(Int).zip(items.into_iter().cloned()).collect();
            Ok(Str(json::object(&value.as_sequence().map_or_else(|| pairs.clone(), from_zero))))
        }
        ("JsonDeserialize", [Str(path)]) => access
            .read(path)
            .and_then(|text| json::parse(&text).map_err(|error| format!("`{path}`: {error}"))),
        ("ndJsonDeserialize", [Str(path)]) => access.read(path).and_then(|text| json_lines(path, &text)),
        ("JsonSerialize", [Str(path), value @ Value::Function(_)]) => {
            access.write(path, &json::to_json(value), false)
        }
        ("ndJsonSerialize", [Str(path), value]) => access.write(path, &lines_of_json(value)?, false),

        ("CSVWrite", [Str(template), values, Str(path)]) => {
            fill(template, &values.as_sequence()?).and_then(|line| access.write(path, &(line + "\n"), true))
        }
        ("CSVWriteRecord", [record, Str(delimiter), Bool(has_headers), Str(path)]) => {
            let (names, values): (Vec<&str>, Vec<String>) =
                record.as_record()?.into_iter().map(|(name, value)| (name, value.to_string())).unzip();
            let headers = if *has_headers { names.join(delimiter) + "\n" } else { String::new() };
            access.write(path, &(headers + &values.join(delimiter) + "\n"), true)
        }
        ("CSVRead", [columns, Str(delimiter), Str(path)]) => {
            let columns = columns.as_sequence()?;
            access.read_or_empty(path).and_then(|text| rows(&columns, delimiter, &text))
        }
        ("CSVRecords", [Str(path)]) => {
            access.read_or_empty(path).map(|text| Int(text.lines().count() as i64))
        }

        ("Serialize", [value, Str(path), options]) => {
            let modes = field(options, "openOptions").and_then(Value::as_sequence).unwrap_or_default();
            let appends = modes.contains(&&Str("APPEND".to_owned()));
            match (text_of(options, "format")?, value) {
                ("TXT", Str(text)) => access
                    .write(path, text, appends)
                    .map(|_| succeeded("Finish writing to the file with success!")),
                ("NDJSON", _) => access.write(path, &lines_of_json(value)?, appends),
                _ => return None,
            }
        }
        ("Deserialize", [Str(path), options]) if text_of(options, "format")? == "TXT" => {
            access.read(path).map(|text| succeeded(&text))
        }
        ("zeroPadN", [Int(number), Int(length @ 0..=MAX_PADDING)]) => {
            Ok(Str(format!("{number:0width$}", width = *length as usize)))
        }

        ("SVGElemToString", [element]) => Ok(Str(svg(element)?)),
        #[expect(clippy::cast_precision_loss, reason = "these are coordinates of a drawing")]
        ("NodeOfRingNetwork", &[Int(x), Int(y), Int(radius), Int(position), Int(n_nodes)]) => {
            let (sine, cosine) = (TAU / n_nodes as f64 * position as f64).sin_cos();
            let at = |center: i64, share: f64| Int((center as f64 + radius as f64 * share) as i64);
            Ok(Value::record([("x", at(x, cosine)), ("y", at(y, sine))]))
        }
        _ => return None,
    })
}

impl Access<'_> {
    fn try_read(self, path: &str) -> std::io::Result<String> {
        let text = self.files.ok_or(ErrorKind::Unsupported)?.read(path)?;
        Ok(text.trim_start_matches('\u{feff}').to_owned())
    }

    fn read(self, path: &str) -> Outcome<String> {
        self.try_read(path).map_err(|error| format!("cannot read `{path}`: {error}"))
    }

    fn read_or_empty(self, path: &str) -> Outcome<String> {
        match self.try_read(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
            result => result.map_err(|error| format!("cannot read `{path}`: {error}")),
        }
    }

    fn write(self, path: &str, text: &str, appends: bool) -> Outcome {
        if !self.skips_writes {
            let written =
                self.files.ok_or(ErrorKind::Unsupported.into()).and_then(|it| it.write(path, text, appends));
            written.map_err(|error| format!("cannot write `{path}`: {error}"))?;
        }
        Ok(Bool(true))
    }
}

fn json_lines(path: &str, text: &str) -> Outcome {
    let lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty());
    let parsed = lines.map(|(number, line)| {
        json::parse(line).map_err(|error| format!("line {number} of `{path}`: {error}"))
    });
    Ok(Value::sequence(parsed.collect::<Outcome<Vec<_>>>()?))
}

fn lines_of_json(sequence: &Value) -> Option<String> {
    Some(sequence.as_sequence()?.into_iter().map(|item| json::to_json(item) + "\n").collect())
}

/// A record for each line of a table.
fn rows(columns: &[&Value], delimiter: &str, text: &str) -> Outcome {
    let row = |(number, line): (usize, &str)| {
        let cells: Vec<Value> = line.split(delimiter).map(|cell| Str(cell.to_owned())).collect();
        if cells.len() != columns.len() {
            return Err(format!("line {number} has {} columns, not {}", cells.len(), columns.len()));
        }
        Ok(Value::Function(columns.iter().copied().cloned().zip(cells).collect()))
    };
    Ok(Value::sequence((1..).zip(text.lines()).map(row).collect::<Outcome<Vec<_>>>()?))
}

/// Fills in a template of Java's `String.format`, with `%s`, `%2$s`, `%n` and `%%`.
fn fill(template: &str, values: &[&Value]) -> Outcome<String> {
    let (mut out, mut rest, mut n_taken) = (String::new(), template, 0);
    while let Some((before, after)) = rest.split_once('%') {
        let end = after.find(['s', 'n', '%']).ok_or("the template ends within a `%`")?;
        let position = match &after[..=end] {
            "%" | "n" => None,
            "s" => {
                n_taken += 1;
                Some(n_taken)
            }
            numbered => Some(
                numbered
                    .strip_suffix("$s")
                    .and_then(|it| it.parse::<usize>().ok())
                    .ok_or("only `%s` and `%1$s` are supported")?,
            ),
        };

        out.push_str(before);
        match position {
            Some(position) => {
                out += &values
                    .get(position.wrapping_sub(1))
                    .ok_or("the template needs more values")?
                    .to_string();
            }
            None => out.push(if after.starts_with('n') { '\n' } else { '%' }),
        }
        rest = &after[end + 1..];
    }
    Ok(out + rest)
}

/// The result of `Serialize` and `Deserialize`.
fn succeeded(text: &str) -> Value {
    Value::record([("exitValue", Int(0)), ("stdout", Str(text.to_owned())), ("stderr", Str(String::new()))])
}

fn field<'v>(record: &'v Value, name: &str) -> Option<&'v Value> {
    Some(record.as_record()?.into_iter().find(|(it, _)| *it == name)?.1)
}

fn text_of<'v>(record: &'v Value, name: &str) -> Option<&'v str> {
    if let Str(text) = field(record, name)? { Some(text) } else { None }
}

fn svg(element: &Value) -> Option<String> {
    let (Value::Function(attributes), Value::Function(children)) =
        (field(element, "attrs")?, field(element, "children")?)
    else {
        return None;
    };
    let attribute = |pair: &(Value, Value)| {
        let (Str(name), Str(text)) = pair else { return None };
        Some(format!(" {}='{text}'", name.replace('_', "-")))
    };

    let attributes: String = attributes.iter().map(attribute).collect::<Option<_>>()?;
    let children: String =
        with_stack(|| children.iter().map(|(_, child)| svg(child)).collect::<Option<_>>())?;
    let text = text_of(element, "innerText")?.replace("<<", "&lt;&lt;").replace(">>", "&gt;&gt;");
    let name = text_of(element, "name")?;
    Some(format!("<{name}{attributes}>{text}{children}</{name}>"))
}
