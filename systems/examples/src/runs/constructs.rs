//! Tests the translation of expressions: takes random steps of the code that is extracted from
//! `models/Constructs.tla`, and lets `paxprove conform`, which has an independent evaluator, check them.

use std::fmt::Write as _;
use std::fs;
use std::sync::Arc;

use anyhow::{Result, ensure};

use super::validation::{conform_command, report};
use crate::cluster::scratch_folder;
use crate::generated::constructs::{Constants, Error, Message, Node, NodeNode, Symbol};

pub fn run() -> Result<()> {
    let names = ["a", "b"].map(|name| Node(name.into()));
    let constants = Arc::new(Constants { node: names.clone().into() });
    let [a, b] = names.map(|name| NodeNode::new(name, constants.clone()));
    let (mut nodes, mut random) = ([a?, b?], fastrand::Rng::with_seed(1));
    ensure!(nodes[0].arithmetic(i64::MAX) == Err(Error::Overflow), "an overflow was not noticed");
    let words = [Symbol::Self1, Symbol::AQuoteAndA, Symbol::X, Symbol::Type, Symbol::Word];
    let (mut sent, mut trace) = (Vec::<Message>::new(), String::new());
    for _ in 0..2000 {
        let (node, k) = (&mut nodes[random.usize(..2)], random.i64(-2..8));
        let step = match (random.u8(..8), random.choice(&sent)) {
            (0, _) => node.arithmetic(k),
            (1, _) => node.sets(k),
            (2, _) => node.sequences(k),
            (3, _) => node.functions(k),
            (4, _) => node.speak(words[random.usize(..words.len())]),
            (5, Some(message)) => {
                node.remember(message);
                node.hear(message)
            }
            (6, _) => node.count_(),
            _ => {
                node.forget(|_| k == 0);
                Ok(None)
            }
        };
        if let Some(step) = step? {
            writeln!(trace, "{}", node.trace(&step))?;
            node.apply(&step.effect)?;
            // A node may send a message only once, however much it forgets.
            ensure!(step.effect.sent.iter().all(|it| !sent.contains(it)), "a message was sent twice");
            sent.extend(step.effect.sent);
        }
    }
    let path = scratch_folder("constructs")?.join("trace.ndjson");
    fs::write(&path, trace)?;
    let mut command = conform_command("Constructs");
    ensure!(
        report(command.arg(path).args(["--constant", r#"Node={"a", "b"}"#]))?.0 == Some(0),
        "not accepted"
    );
    Ok(())
}
