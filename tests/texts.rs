//! Runs each row of the tables in `docs/reference/source-files.md` and `docs/reference/sany.md`: encodings,
//! pasted text, and differences from the standard parser.

use std::collections::BTreeMap;

use lang::diag::Severity;
use lang::print;
use project::load::{LoadedModule, load_from};
use project::texts::Text;
use tests::{read, read_file, root};

/// The cells of each row of the table that is marked `name` on a page of the reference.
fn rows(page: &str, name: &str) -> Vec<Vec<String>> {
    let page = read_file(&root().join("docs/reference").join(page));
    let table = page.split(&format!("<!-- {name}: ")).nth(1).expect("the table");
    let table = table.split(&format!("<!-- end of {name} -->")).next().expect("its end");
    let rows = table.lines().filter(|line| line.starts_with('|')).skip(2);
    let cells = |row: &str| {
        let inside = row.trim_matches('|').replace("\\|", "\u{0}");
        inside.split('|').map(|cell| cell.trim().replace('\u{0}', "|")).collect()
    };
    rows.map(cells).collect()
}

/// The first code span of a cell.
fn code(cell: &str) -> &str {
    cell.split('`').nth(1).unwrap_or_default()
}

fn load(bytes: Vec<u8>) -> LoadedModule {
    let text = Text { name: "M.tla".to_owned(), bytes };
    load_from(text, &BTreeMap::new()).expect("an in-memory source")
}

/// The codes and the help messages of the diagnostics.
fn codes_and_helps(loaded: &LoadedModule) -> (Vec<&'static str>, Vec<String>) {
    let found = &loaded.diagnostics;
    (found.iter().map(|it| it.code.0).collect(), found.iter().filter_map(|it| it.help.clone()).collect())
}

/// Prefixes each line of a module with `first`, or with its line number if `first` is `"1 "`.
fn copied(module: &str, first: &str) -> Vec<u8> {
    let margin = |at: usize| if first == "1 " { format!("{} ", at + 1) } else { first.to_owned() };
    module.lines().enumerate().flat_map(|(at, line)| format!("{}{line}\n", margin(at)).into_bytes()).collect()
}

#[test]
fn files_are_decoded_as_documented() {
    let module = "---- MODULE M ----\n\\* Caf\u{e9}\nA == \"\u{e9}\"\nB == /\\ TRUE \\* \u{e9}\n     /\\ FALSE\n====\n";
    let units: Vec<u16> = module.encode_utf16().collect();
    let little: Vec<u8> = units.iter().flat_map(|unit| unit.to_le_bytes()).collect();
    let big: Vec<u8> = units.iter().flat_map(|unit| unit.to_be_bytes()).collect();
    let latin: Vec<u8> = module.chars().map(|letter| u8::try_from(u32::from(letter)).unwrap()).collect();
    let in_comments = module.split('\u{e9}').map(str::as_bytes).collect::<Vec<_>>();
    let in_comments = [
        in_comments[0],
        b"\xe9",
        in_comments[1],
        "\u{e9}".as_bytes(),
        in_comments[2],
        b"\x93",
        in_comments[3],
    ];
    let marked = |mark: &[u8], text: &[u8]| [mark, text].concat();
    let mixed = module.replacen('\n', "\r\n", 2).replacen("TRUE", "TRUE \\* \r    ", 1);
    let ends = |end: &str| module.replace('\n', end).into_bytes();
    let samples = BTreeMap::from([
        ("UTF-8", vec![module.as_bytes().to_vec()]),
        ("UTF-8 with a byte order mark", vec![marked(b"\xEF\xBB\xBF", module.as_bytes())]),
        (
            "UTF-16, little- or big-endian, with a byte order mark",
            vec![marked(b"\xFF\xFE", &little), marked(b"\xFE\xFF", &big)],
        ),
        ("UTF-16 without a byte order mark", vec![little, big]),
        ("Latin-1 or another encoding, in comments", vec![in_comments.concat()]),
        ("the same in a string or a name", vec![latin, b"---- MODULE M ----\nA == 1 \xe9\n====".to_vec()]),
        (
            "LF, CR, CRLF or mixed line endings",
            vec![ends("\n"), ends("\r"), ends("\r\n"), mixed.into_bytes()],
        ),
        (
            "a copy with line numbers, or with `>` or `+` before each line",
            ["1 ", "> ", "+"].map(|first| copied(module, first)).to_vec(),
        ),
        ("binary data", vec![b"\x7fELF\0\0\0\x01".to_vec()]),
    ]);
    let expected = print::module(&load(module.as_bytes().to_vec()).root);
    let rows = rows("source-files.md", "encodings");
    assert_eq!(rows.len(), samples.len());
    for row in rows {
        let [saved, taken, remark] = row.as_slice() else { panic!("{row:?}") };
        for bytes in &samples[saved.as_str()] {
            let loaded = load(bytes.clone());
            let (codes, _) = codes_and_helps(&loaded);
            let remarks: Vec<&str> = Some(code(remark)).filter(|code| !code.is_empty()).into_iter().collect();
            assert_eq!(codes, remarks, "{saved}");
            assert_eq!(print::module(&loaded.root) == expected, taken != "nothing", "{saved}");
        }
    }
}

/// Loads a module whose only definition has this body.
fn defining(body: &str) -> LoadedModule {
    load(format!("---- MODULE M ----\nA == {body}\n====\n").into_bytes())
}

#[test]
fn other_notations_are_accepted_or_diagnosed() {
    for row in rows("source-files.md", "forms") {
        let [written, meant, remark] = row.as_slice() else { panic!("{row:?}") };
        let loaded = defining(code(written));
        let (codes, helps) = codes_and_helps(&loaded);
        if remark.is_empty() {
            assert_eq!(codes, [""; 0], "{written}");
        } else {
            assert!(
                !codes.is_empty() && codes.iter().all(|found| *found == code(remark)),
                "{written}: {codes:?}"
            );
        }
        if let Some((_, help)) = remark.split_once(": ") {
            assert_eq!(helps, [help], "{written}");
        }
        if !meant.is_empty() {
            assert_eq!(print::module(&loaded.root), print::module(&defining(code(meant)).root), "{written}");
        }
    }
}

/// Tokens that begin a declaration and cannot begin an expression.
const DECLARING: [&str; 5] = ["----", "EXTENDS", "VARIABLE", "THEOREM", "ASSUME"];

#[test]
fn the_parser_differs_from_sany_as_documented() {
    for row in rows("sany.md", "differences") {
        let text = code(&row[0]);
        let is_whole = DECLARING.iter().any(|word| text.starts_with(word)) || text.contains(" == ");
        let is_rejected = if is_whole {
            read("M.tla", &format!("---- MODULE M ----\n{text}\n====\n"), &[]).problem.has_errors()
        } else {
            // An expression with undeclared names, so only syntax errors count.
            defining(text).diagnostics.iter().any(|found| found.severity == Severity::Error)
        };
        assert_eq!(if is_rejected { "rejected" } else { "accepted" }, row[1], "{}", row[0]);
        assert_ne!(row[1], row[2], "{}", row[0]);
    }
}
