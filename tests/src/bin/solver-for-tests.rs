//! The solver process of the suites that run the prover in their own process.

use std::io;

use allocator as _;

fn main() -> io::Result<()> {
    solver::worker::serve(io::stdin(), io::stdout())
}
