# Builds and tries the packages and the action on each system. For a tag, it drafts a release with the packages.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  package:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, windows-2025]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    env:
      RUSTUP_TOOLCHAIN: "1.100.1"
      XDG_DATA_HOME: ${{ github.workspace }}/target/data
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.14"
      - name: Install Rust
        run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - run: cargo test --locked -p platform
      - run: cargo xtask package dist
      - name: Try both packages without the build's copy of Z3
        run: |
          rm -r target/data/paxprove
          python dev/packaging/trial.py dist specs/multipaxos.pax --thorough
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.system }}
          path: dist/
          if-no-files-found: error

  action:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with:
          folder: specs/inferred
          options: --deny deadlock

  action-with-package:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: packages-${{ matrix.system }}
          path: dist
      - uses: ./
        with:
          folder: specs/inferred
          package: dist/paxprove-*.whl

  draft:
    if: github.ref_type == 'tag'
    needs: [package, action, action-with-package]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
      - name: Draft the release, if the packages have the tag's version
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum paxprove-"${GITHUB_REF_NAME#v}"-* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." paxprove-* SHA256SUMS
