# A GitHub Action that runs paxprove on a folder of models; see docs/github-action.md.
name: paxprove
description: Model checks and proves every TLA+ model under a folder.

inputs:
  folder:
    description: The folder with the models.
    default: .
  options:
    description: Further options of `paxprove prove`, separated by white space.
    default: ""
  require-proof:
    description: With `false`, a property without a proof is only a warning.
    default: "true"
  package:
    description: The path or URL of a wheel or an archive of paxprove, to use instead of a build.
    default: ""
  package-sha256:
    description: The SHA-256 hash of the package, which a URL requires.
    default: ""

outputs:
  exit-code:
    description: The exit code of paxprove.
    value: ${{ steps.run.outputs.exit-code }}

runs:
  using: composite
  steps:
    - name: Unpack the package
      id: unpack
      if: inputs.package != '' || inputs.package-sha256 != ''
      shell: bash
      env:
        PACKAGE: ${{ inputs.package }}
        PACKAGE_SHA256: ${{ inputs.package-sha256 }}
      run: |
        python=python3
        [ "$RUNNER_OS" != Windows ] || python=python
        "$python" "$GITHUB_ACTION_PATH/dev/packaging/unpack.py" "$PACKAGE" "$PACKAGE_SHA256" "$RUNNER_TEMP/paxprove-package"

    # A branch or a tag may move, so the cache key is a hash of the sources.
    - name: Identify the build
      id: build
      if: inputs.package == ''
      shell: bash
      working-directory: ${{ github.action_path }}
      run: |
        sources=$(find . -name .git -prune -o -name target -prune -o -type f -exec cksum {} + | LC_ALL=C sort)
        echo "key=paxprove-${ImageOS:-$RUNNER_OS}-$RUNNER_ARCH-$(git hash-object --stdin <<< "$sources")" >> "$GITHUB_OUTPUT"

    - uses: actions/cache/restore@v6
      id: restore
      if: inputs.package == ''
      with:
        path: ${{ runner.temp }}/paxprove
        key: ${{ steps.build.outputs.key }}

    - name: Build paxprove
      if: inputs.package == '' && steps.restore.outputs.cache-hit != 'true'
      shell: bash
      working-directory: ${{ github.action_path }}
      run: |
        export XDG_DATA_HOME="$RUNNER_TEMP/paxprove-data"
        cargo install --locked --path cli --root "$RUNNER_TEMP/paxprove" --target-dir "$RUNNER_TEMP/paxprove-target"
        # On every system, the program finds a Z3 beside it.
        cp -RP "$XDG_DATA_HOME"/paxprove/z3-*/*/libz3* "$RUNNER_TEMP/paxprove/bin"

    # This comes before the run, so that a model that fails does not cost the build.
    - uses: actions/cache/save@v6
      if: inputs.package == '' && steps.restore.outputs.cache-hit != 'true'
      with:
        path: ${{ runner.temp }}/paxprove
        key: ${{ steps.build.outputs.key }}

    - name: Run the models
      id: run
      shell: bash
      env:
        FOLDER: ${{ inputs.folder }}
        OPTIONS: ${{ inputs.options }}
        PACKAGE: ${{ inputs.package }}
        REQUIRE_PROOF: ${{ inputs.require-proof }}
      run: |
        bin="$RUNNER_TEMP/paxprove${PACKAGE:+-package}/bin"
        echo "$bin" >> "$GITHUB_PATH"
        read -ra options <<< "${OPTIONS//$'\n'/ }"

        code=0
        report="$RUNNER_TEMP/paxprove-report.json"
        rm -f "$report"
        "$bin/paxprove" prove --format github --emit "json=$report" "${options[@]}" -- "$FOLDER" || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"

        if [ "$code" = 3 ] && [ "$REQUIRE_PROOF" = false ]; then
          if [ ! -s "$report" ]; then
            echo "::error::paxprove has ended without a report"
          elif grep -Eq '"check": ?"(violated|evaluation-error)"' "$report"; then
            echo "::error::a model is violated, or cannot be evaluated"
          else
            echo "::warning::paxprove has left some models undecided"
            code=0
          fi
        fi
        exit "$code"
