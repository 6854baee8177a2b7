//! Drives headless Chromium over a pipe to load pages, evaluate scripts and take screenshots.

use std::collections::VecDeque;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

/// Executable names of Chromium, in order of preference.
const NAMES: [&str; 4] = ["chromium", "chromium-browser", "google-chrome", "chrome"];
/// Maps standard input and output to descriptors 3 and 4, which `--remote-debugging-pipe` uses.
const SHELL: &str = r#"exec "$0" "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1"#;
/// Timeout for a protocol call, generous enough for a busy machine.
const CALL_TIMEOUT: Duration = Duration::from_secs(180);

/// The size of the browser's window, in CSS pixels.
#[derive(Clone, Copy, Debug)]
pub struct Viewport {
    /// The width. Below 600, a mobile device is emulated.
    pub width: u32,
    /// The height.
    pub height: u32,
}

/// A browser with one page.
pub struct Browser {
    process: Child,
    to: ChildStdin,
    from: Receiver<Value>,
    events: VecDeque<Value>,
    session: Option<String>,
    n_calls: u64,
}

impl Browser {
    /// Starts the installed browser.
    ///
    /// # Panics
    /// If there is none, or `PAXPROVE_CHROMIUM` names something that cannot be run.
    pub fn find(test: &str, folder: &Path) -> Self {
        let program = program().expect("Chromium was not found; install it, or set `PAXPROVE_CHROMIUM`");
        Self::start(&program, &folder.join(format!("{test}-profile")))
    }

    fn start(program: &Path, profile: &Path) -> Self {
        let mut process = Command::new("sh")
            .args(["-c", SHELL])
            .arg(program)
            .args(["--headless=new", "--no-sandbox", "--disable-gpu", "--remote-debugging-pipe"])
            .args(["--no-first-run", "--disable-background-networking", "--disable-component-update"])
            .arg(format!("--user-data-dir={}", profile.display()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("a shell");
        let to = process.stdin.take().expect("a pipe");
        let mut out = BufReader::new(process.stdout.take().expect("a pipe"));
        let (send, from) = channel();
        thread::spawn(move || {
            let mut message = Vec::new();
            while matches!(out.read_until(0, &mut message), Ok(n) if n > 0) {
                let text = message.trim_suffix(&[0]);
                let Ok(value) = serde_json::from_slice(text) else { break };
                if send.send(value).is_err() {
                    break;
                }
                message.clear();
            }
        });
        let mut browser = Self { process, to, from, events: VecDeque::new(), session: None, n_calls: 0 };
        let target = browser.call("Target.createTarget", &json!({"url": "about:blank"}));
        let target = json!({"targetId": target["targetId"], "flatten": true});
        let session = browser.call("Target.attachToTarget", &target);
        browser.session = session["sessionId"].as_str().map(str::to_owned);
        for domain in ["Page", "Runtime", "Log", "Network"] {
            browser.call(&format!("{domain}.enable"), &json!({}));
        }
        browser
    }

    /// Calls a method of the protocol.
    ///
    /// # Panics
    /// If the browser has exited or returns an error.
    pub fn call(&mut self, method: &str, params: &Value) -> Value {
        self.n_calls += 1;
        let mut message = json!({"id": self.n_calls, "method": method, "params": params});
        if let Some(session) = &self.session {
            message["sessionId"] = json!(session);
        }
        write!(self.to, "{message}\0").and_then(|()| self.to.flush()).expect("the browser is running");
        loop {
            let answer = self.from.recv_timeout(CALL_TIMEOUT);
            let mut answer = answer.unwrap_or_else(|_| panic!("no answer to {method}"));
            if answer["id"] == self.n_calls {
                assert!(answer["error"].is_null(), "{method}: {}", answer["error"]);
                return answer["result"].take();
            }
            self.events.push_back(answer);
        }
    }

    /// Loads a local file with the given viewport and color scheme, and waits until it is complete.
    pub fn load(&mut self, file: &Path, viewport: Viewport, is_dark: bool) {
        let Viewport { width, height } = viewport;
        let scheme = if is_dark { "dark" } else { "light" };
        let size = json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600});
        self.call("Emulation.setDeviceMetricsOverride", &size);
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]});
        self.call("Emulation.setEmulatedMedia", &features);
        self.call("Page.navigate", &json!({"url": "about:blank"}));
        self.call("Page.navigate", &json!({"url": format!("file://{}", file.display())}));
        for _ in 0..600 {
            if self.evaluate("document.readyState + location.protocol") == "completefile:" {
                return;
            }
            thread::sleep(Duration::from_millis(100));
        }
        panic!("{} is not loaded", file.display());
    }

    /// Evaluates a JavaScript expression on the page, awaiting it if it is a promise.
    ///
    /// # Panics
    /// If it throws.
    pub fn evaluate(&mut self, script: &str) -> Value {
        let params = json!({"expression": script, "returnByValue": true, "awaitPromise": true});
        let mut answer = self.call("Runtime.evaluate", &params);
        assert!(answer["exceptionDetails"].is_null(), "{script}: {}", answer["exceptionDetails"]);
        answer["result"]["value"].take()
    }

    /// Presses a key.
    pub fn press(&mut self, key: &str) {
        let (text, code) = match key {
            "Enter" => ("\r", 13),
            "Escape" => ("", 27),
            "Tab" => ("", 9),
            "End" => ("", 35),
            "Home" => ("", 36),
            "ArrowLeft" => ("", 37),
            "ArrowUp" => ("", 38),
            "ArrowRight" => ("", 39),
            "ArrowDown" => ("", 40),
            text => (text, 0),
        };
        let kind = if text.is_empty() { "rawKeyDown" } else { "keyDown" };
        let down = json!({"type": kind, "key": key, "text": text, "windowsVirtualKeyCode": code});
        self.call("Input.dispatchKeyEvent", &down);
        let up = json!({"type": "keyUp", "key": key, "windowsVirtualKeyCode": code});
        self.call("Input.dispatchKeyEvent", &up);
    }

    /// Drains the recorded errors, exceptions, security policy violations and external requests.
    pub fn take_errors(&mut self) -> Vec<String> {
        // Pending events arrive before the reply to this call.
        thread::sleep(Duration::from_millis(100));
        self.evaluate("1");
        let is_bad = |event: &Value| match event["method"].as_str().unwrap_or_default() {
            "Runtime.exceptionThrown" | "Log.entryAdded" => true,
            "Runtime.consoleAPICalled" => event["params"]["type"] != "log",
            "Network.requestWillBeSent" => {
                let url = event["params"]["request"]["url"].as_str().unwrap_or_default();
                let is_page = event["params"]["type"] == "Document" && url.starts_with("file:");
                !is_page && !url.starts_with("data:") && url != "about:blank"
            }
            _ => false,
        };
        self.events.drain(..).filter(is_bad).map(|event| event.to_string()).collect()
    }

    /// Takes a PNG screenshot of the viewport.
    ///
    /// # Panics
    /// If the browser returns no image.
    pub fn screenshot(&mut self) -> Vec<u8> {
        let shot = self.call("Page.captureScreenshot", &json!({"format": "png"}));
        BASE64_STANDARD.decode(shot["data"].as_str().expect("a picture")).expect("base64")
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        self.session = None;
        let _ = write!(self.to, "{}\0", json!({"id": 0, "method": "Browser.close"}));
        let _ = self.to.flush();
        for _ in 0..100 {
            if !matches!(self.process.try_wait(), Ok(None)) {
                return;
            }
            thread::sleep(Duration::from_millis(50));
        }
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn program() -> Option<PathBuf> {
    if let Some(named) = std::env::var_os("PAXPROVE_CHROMIUM") {
        let path = PathBuf::from(named);
        assert!(path.is_file(), "`PAXPROVE_CHROMIUM` is not a file: {}", path.display());
        return Some(path);
    }
    let folders = std::env::var_os("PATH")?;
    let all = NAMES.iter().flat_map(|name| std::env::split_paths(&folders).map(move |it| it.join(name)));
    all.into_iter().find(|path| path.is_file())
}
