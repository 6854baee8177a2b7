//! The HTML report in a real browser: links, keyboard use, phone width, no JavaScript, dark mode, and the
//! absence of network requests.

use std::path::{Path, PathBuf};
use std::time::Duration;

use audit::run::Run;
use describe::html;
use serde_json::{Value, json};
use tests::browser::{Browser, Viewport};
use tests::{Setup, prove, read, read_file, request, root};

const DESKTOP: Viewport = Viewport { width: 1280, height: 900 };
const PHONE: Viewport = Viewport { width: 360, height: 780 };

fn folder() -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("browser");
    std::fs::create_dir_all(&folder).expect("a folder");
    folder
}

fn run(path: &str) -> Run {
    let search = Setup { search: Some(Duration::from_secs(2)), ..Setup::default() };
    let problem = read(path, &read_file(&root().join(path)), &[root().join("specs")]);
    prove(problem, &search)
}

/// Writes the report for these runs and returns its path and the anchors of the attempted obligations.
fn write_page(name: &str, runs: &[Run]) -> (PathBuf, Vec<String>) {
    let file = folder().join(format!("{name}.html"));
    let text = html::render(runs, &request()).expect("a page");
    std::fs::write(&file, text).expect("a file");
    let mut ids = Vec::new();
    for run in runs {
        let prefix = if runs.len() == 1 { String::new() } else { format!("{}:", run.problem.ast.name.text) };
        let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else { continue };
        let tried = proof.attempts.keys().map(|idx| &decomposition.tree.obligations[*idx].id);
        ids.extend(tried.map(|id| format!("{prefix}{id}")));
    }
    (file, ids)
}

#[test]
#[ignore = "ci: needs Chromium"]
fn every_obligation_has_an_anchor_and_no_requests_are_made() {
    let mut browser = Browser::find("anchors", &folder());
    let hostile = run("tests/picture/Hostile.pax");
    let both = [run("specs/voting.pax"), run("specs/broken/refinement_node_decides_twice.pax")];
    for (file, ids) in [
        write_page("hostile", &[hostile]),
        write_page("both", &both),
        write_page("paxos", &[run("specs/paxos.pax")]),
    ] {
        browser.load(&file, DESKTOP, false);
        assert!(ids.len() > 10);
        let lost = browser.evaluate(&format!(
            "(async () => {{
               const lost = [];
               for (const id of {}) {{
                 for (const it of document.querySelectorAll('details')) it.open = false;
                 location.hash = encodeURIComponent(id);
                 await new Promise((done) => addEventListener('hashchange', done, {{ once: true }}));
                 const element = document.getElementById(id);
                 const goal = element?.querySelector('.goal code');
                 const top = element?.getBoundingClientRect().top;
                 const isSeen = element?.checkVisibility() && goal?.checkVisibility() && goal.textContent
                   && top >= 0 && top < innerHeight;
                 const place = element?.querySelector('.source code')?.textContent;
                 if (!isSeen || !place) lost.push(`${{id}}: ${{top}}`);
               }}
               return lost;
             }})()",
            json!(ids)
        ));
        assert_eq!(lost, json!([]), "{}", file.display());
        // Collapsed sections are filled in when they are opened.
        let others = browser.evaluate(
            "(async () => {
               const all = Array.from(document.querySelectorAll('.o .others'));
               for (const it of all) it.open = true;
               await new Promise((done) => setTimeout(done, 300));
               return all.filter((it) => !it.querySelector('.hyps li code')?.textContent).length;
             })()",
        );
        assert_eq!(others, json!(0));
        assert_eq!(browser.take_errors(), Vec::<String>::new(), "{}", file.display());
        assert_eq!(browser.evaluate("document.querySelectorAll('img, iframe, script').length"), json!(1));
    }
}

#[test]
#[ignore = "ci: needs Chromium"]
fn everything_can_be_done_by_keyboard() {
    let mut browser = Browser::find("keyboard", &folder());
    let (file, ids) = write_page("keys", &[run("specs/voting.pax")]);
    browser.load(&file, DESKTOP, false);
    let active = "document.activeElement.id || document.activeElement.textContent";

    browser.press("/");
    assert_eq!(browser.evaluate(active), json!("filter"));
    for key in ["i", "n", "i", "t"] {
        browser.press(key);
    }
    browser.press("Enter");
    let n = ids.iter().filter(|id| id.to_lowercase().contains("init")).count();
    assert_eq!(
        browser.evaluate("document.querySelector('#found').textContent"),
        json!(format!("{n} of {} obligations", ids.len()))
    );
    assert_eq!(browser.evaluate("document.querySelectorAll('.o:not([hidden])').length"), json!(n));
    assert_eq!(browser.evaluate("document.activeElement.closest('.o').checkVisibility()"), json!(true));
    browser.press("/");
    browser.press("Escape");
    assert_eq!(browser.evaluate("document.querySelectorAll('.o[hidden]').length"), json!(0));

    // The matrix is a single tab stop, and the arrow keys move within it.
    let stops = "Array.from(document.querySelectorAll('[role=grid]')).map((it) => it.querySelectorAll('td a[tabindex=\"0\"]').length)";
    let is_one =
        |stops: &Value| stops.as_array().is_some_and(|all| !all.is_empty() && all.iter().all(|n| *n == 1));
    assert!(is_one(&browser.evaluate(stops)));
    browser.evaluate("document.querySelector('[role=grid] td a').focus()");
    let focused_cell = "(() => { const cell = document.activeElement.closest('td'); return [cell.parentElement.rowIndex, cell.cellIndex]; })()";
    for (key, expected) in [
        ("ArrowRight", [1, 2]),
        ("ArrowDown", [2, 2]),
        ("End", [2, 4]),
        ("Home", [2, 1]),
        ("ArrowUp", [1, 1]),
    ] {
        browser.press(key);
        assert_eq!(browser.evaluate(focused_cell), json!(expected), "{key}");
        assert!(is_one(&browser.evaluate(stops)), "{key}");
    }
    let label = browser.evaluate("document.activeElement.getAttribute('aria-label')");
    assert!(label.as_str().unwrap().starts_with("initial states × "), "{label}");
    browser.press("Enter");
    let panel = "document.querySelector('.inspect:not([hidden]) .goal')?.checkVisibility() ?? false";
    assert_eq!(browser.evaluate(panel), json!(true));
    browser.press("Escape");
    assert_eq!(browser.evaluate(panel), json!(false));
    assert_eq!(browser.evaluate(focused_cell), json!([1, 1]), "the focus is restored");

    // In a graph, focusing a node highlights its neighbors.
    browser.evaluate("document.querySelector('.g-node').focus()");
    browser.press("ArrowDown");
    assert_eq!(browser.evaluate("document.activeElement.dataset.node"), json!("1"));
    assert_eq!(browser.evaluate("document.querySelectorAll('.hot .g-here').length"), json!(1));

    // Every focused element has a visible focus indicator and an accessible name.
    browser.evaluate("document.querySelector('.skip').focus()");
    let mut bare = Vec::new();
    for _ in 0..40 {
        browser.press("Tab");
        let offending_html = browser.evaluate(
            "(() => { const it = document.activeElement; const style = getComputedStyle(it);
               const name = it.getAttribute('aria-label') || it.textContent.trim() || it.closest('label')?.textContent;
               const isSeen = style.outlineStyle !== 'none' || it.matches('.g-node');
               return it === document.body || (name && isSeen) ? '' : it.outerHTML.slice(0, 200); })()",
        );
        bare.extend(offending_html.as_str().filter(|it| !it.is_empty()).map(str::to_owned));
    }
    assert_eq!(bare, Vec::<String>::new());
    assert_eq!(browser.take_errors(), Vec::<String>::new());
}

#[test]
#[ignore = "ci: needs Chromium"]
fn the_page_fits_a_phone_screen() {
    let mut browser = Browser::find("phone", &folder());
    let (hostile, broken) =
        (run("tests/picture/Hostile.pax"), run("specs/broken/refinement_node_decides_twice.pax"));
    for (file, _) in [
        write_page("phone-hostile", &[hostile]),
        write_page("phone-broken", &[broken]),
        write_page("phone", &[run("specs/paxos.pax")]),
    ] {
        browser.load(&file, PHONE, false);
        let width = "[innerWidth, document.documentElement.scrollWidth]";
        assert_eq!(browser.evaluate(width), json!([360, 360]), "{}", file.display());
        browser.evaluate(
            "for (const it of document.querySelectorAll('details')) it.open = true;
             for (const it of document.querySelectorAll('.o > a.n')) it.click();
             document.querySelector('[role=grid] td a').click();",
        );
        assert_eq!(browser.evaluate(width), json!([360, 360]), "{}, all open", file.display());
    }
}

#[test]
#[ignore = "ci: needs Chromium"]
fn the_page_is_readable_without_javascript() {
    let mut browser = Browser::find("plain", &folder());
    let (file, ids) = write_page("plain", &[run("specs/voting.pax")]);
    browser.call("Emulation.setScriptExecutionDisabled", &json!({"value": true}));
    browser.load(&file, DESKTOP, false);
    assert_eq!(browser.evaluate("document.documentElement.className"), json!("plain"));
    let lost = browser.evaluate(&format!(
        "{}.filter((id) => {{
           const it = document.getElementById(id);
           for (let up = it; up; up = up.parentElement) if (up.tagName === 'DETAILS') up.open = true;
           const link = it.querySelector(':scope > a.n');
           const text = link ? document.querySelector(link.getAttribute('href')).textContent : it.querySelector('.goal code')?.textContent;
           return !it.checkVisibility() || !text;
         }})",
        json!(ids)
    ));
    assert_eq!(lost, json!([]));
    assert_eq!(browser.take_errors(), Vec::<String>::new());
}

#[test]
#[ignore = "ci: needs Chromium"]
fn the_theme_follows_the_system_and_the_toggle() {
    let mut browser = Browser::find("theme", &folder());
    let (file, _) = write_page("theme", &[run("tests/picture/Counter.pax")]);
    let background = "getComputedStyle(document.body).backgroundColor";
    browser.load(&file, DESKTOP, true);
    let dark = browser.evaluate(background);
    browser.load(&file, DESKTOP, false);
    let light = browser.evaluate(background);
    assert_ne!(dark, light);
    for expected in [&light, &dark, &light] {
        browser.evaluate("document.querySelector('#theme').click()");
        assert_eq!(browser.evaluate(background), *expected);
    }
    assert_eq!(browser.take_errors(), Vec::<String>::new());
}

/// Takes screenshots. `cargo xtask screenshots` sets the output folder through `PAXPROVE_SCREENSHOTS`.
#[test]
#[ignore = "ci: needs Chromium"]
fn photographs_can_be_taken() {
    let mut browser = Browser::find("photographs", &folder());
    let wanted = std::env::var_os("PAXPROVE_SCREENSHOTS").map(PathBuf::from);
    let proved = if wanted.is_some() { "specs/multipaxos.pax" } else { "tests/picture/Counter.pax" };
    let broken = if wanted.is_some() {
        "specs/broken/multipaxos_two_decrees.pax"
    } else {
        "tests/picture/Hostile.pax"
    };
    let target = wanted.unwrap_or_else(folder);
    std::fs::create_dir_all(&target).unwrap();
    for (name, path) in [("proved", proved), ("refuted", broken)] {
        let (file, _) = write_page(name, &[run(path)]);
        for (device, size) in [("desktop", DESKTOP), ("phone", Viewport { width: 390, height: 844 })] {
            for (mode, is_dark) in [("light", false), ("dark", true)] {
                browser.load(&file, size, is_dark);
                for part in ["top", "matrix", "helps", "tree"] {
                    browser.evaluate(&format!("document.getElementById('{part}')?.scrollIntoView()"));
                    let picture = browser.screenshot();
                    assert!(picture.len() > 5_000, "{name} {device} {mode} {part}: an empty page");
                    std::fs::write(target.join(format!("{name}-{device}-{mode}-{part}.png")), picture)
                        .unwrap();
                }
            }
        }
    }
}
