//! A standalone worker, for this crate's tests and benchmarks; in the product, the worker is a hidden
//! subcommand.

use std::io;

fn main() -> io::Result<()> {
    solver::worker::serve(io::stdin(), io::stdout())
}
