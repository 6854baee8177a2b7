# Runs the README's test command, and builds the wheel and the tarball for Linux x86-64.
name: ci
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      # Pinned, because each release of Clippy adds lints, and warnings are errors.
      RUSTUP_TOOLCHAIN: "1.100.1"
      CARGO_INCREMENTAL: "0"
    steps:
      - uses: actions/checkout@v7
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - uses: Swatinem/rust-cache@v2
      - name: Check that Cargo.lock is up to date
        run: cargo fetch --locked
      - run: PAXPROVE_TARGET="$PWD/target" .ci/run

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      RUSTUP_TOOLCHAIN: "1.100.1"
    steps:
      - uses: actions/checkout@v7
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: Swatinem/rust-cache@v2
      - run: cargo xtask package dist
      - name: Install both packages, and prove a specification without the build's copy of Z3
        run: |
          rm -r "${XDG_DATA_HOME:-$HOME/.local/share}/paxprove"
          python3 dev/packaging/trial.py dist specs/multipaxos.pax
      - uses: actions/upload-artifact@v7
        with:
          name: paxprove-linux-x86_64
          path: dist/
          if-no-files-found: error
