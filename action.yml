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

outputs:
  exit-code:
    description: The exit code of paxprove.
    value: ${{ steps.run.outputs.exit-code }}

runs:
  using: composite
  steps:
    # A branch or a tag may move, so the cache key is a hash of the sources.
    - name: Identify the build
      id: build
      shell: bash
      working-directory: ${{ github.action_path }}
      run: |
        sources=$(find . -name .git -prune -o -name target -prune -o -type f -exec cksum {} + | LC_ALL=C sort)
        echo "key=paxprove-${ImageOS:-$RUNNER_OS}-$RUNNER_ARCH-$(git hash-object --stdin <<< "$sources")" >> "$GITHUB_OUTPUT"

    - uses: actions/cache/restore@v4
      id: restore
      with:
        path: ${{ runner.temp }}/paxprove
        key: ${{ steps.build.outputs.key }}

    - name: Build paxprove
      if: steps.restore.outputs.cache-hit != 'true'
      shell: bash
      working-directory: ${{ github.action_path }}
      run: |
        export XDG_DATA_HOME="$RUNNER_TEMP/paxprove-data"
        cargo install --locked --path cli --root "$RUNNER_TEMP/paxprove" --target-dir "$RUNNER_TEMP/paxprove-target"
        # On every system, the program finds a Z3 beside it.
        cp -RP "$XDG_DATA_HOME"/paxprove/z3-*/*/libz3* "$RUNNER_TEMP/paxprove/bin"

    # This comes before the run, so that a model that fails does not cost the build.
    - uses: actions/cache/save@v4
      if: steps.restore.outputs.cache-hit != 'true'
      with:
        path: ${{ runner.temp }}/paxprove
        key: ${{ steps.build.outputs.key }}

    - name: Run the models
      id: run
      shell: bash
      env:
        FOLDER: ${{ inputs.folder }}
        OPTIONS: ${{ inputs.options }}
        REQUIRE_PROOF: ${{ inputs.require-proof }}
      run: |
        echo "$RUNNER_TEMP/paxprove/bin" >> "$GITHUB_PATH"
        read -ra options <<< "${OPTIONS//$'\n'/ }"

        code=0
        report="$RUNNER_TEMP/paxprove-report.json"
        rm -f "$report"
        "$RUNNER_TEMP/paxprove/bin/paxprove" prove --format github --emit "json=$report" "${options[@]}" -- "$FOLDER" || code=$?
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
