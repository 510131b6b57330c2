# Runs tla-conformance as a step of a GitHub Actions workflow. See docs/ci.md for an example.
# It requires Node 26 on the PATH, and Java 25, which it also finds among the preinstalled versions of a runner.
name: tla-conformance
description: Trace validation, linearizability checking and model-based testing for TLA+ specs, with results cached between runs
branding: { icon: check-circle, color: blue }
inputs:
  command:
    description: The command to run and its options, such as "check logs --merge", quoted as in bash. It may span several lines. By default, runs every check in the config file.
    default: ""
  folder:
    description: The directory that contains the config file.
    default: "."
runs:
  using: composite
  steps:
    - id: cache
      shell: bash
      env:
        # The jobs of a matrix share `github.job`, and one job may use the action several times.
        SCOPE: ${{ github.workflow }} ${{ github.job }} ${{ toJSON(matrix) }} ${{ toJSON(inputs) }}
      run: node "$GITHUB_ACTION_PATH/scripts/actionCache.js" >> "$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v6
      with:
        path: ${{ steps.cache.outputs.path }}
        key: ${{ steps.cache.outputs.key }}
        restore-keys: |
          ${{ steps.cache.outputs.prefix }}
          tla-conformance-
    # This script must work in bash 3.2, the version on macOS.
    - shell: bash
      working-directory: ${{ inputs.folder }}
      env:
        COMMAND: ${{ inputs.command }}
      run: |
        reject() {
          echo "::error::Invalid 'command' input: close every quote, set every variable, and quote any of ; & | < > ( )" >&2
          exit 64
        }
        trap reject EXIT
        # A failed $(...) must end this script, not only its own subshell.
        trap exit USR1
        trap 'kill -USR1 $$' ERR
        set -Eu
        # Leave ** to the tool, because bash would match only one level of directories.
        if [[ $COMMAND == *'**'* ]]; then set -f; fi
        # In an array, a line break separates words and an operator is a syntax error. A marker
        # is missing if the input closes the array early or assigns to one of its elements.
        words=()
        eval "words=([1000]=BEGIN ${COMMAND//$'\r'/}"$'\n END)'
        set -- "${words[@]}"
        [[ $1 == BEGIN && ${!#} == END ]] || exit
        set +Eu
        trap - EXIT USR1 ERR
        # The default Java of some runners is too old. The tool then tries the rest of the PATH.
        for name in "${!JAVA_HOME_@}"; do
          if [ -d "${!name}/bin" ]; then PATH="$PATH:$(cd "${!name}/bin" && pwd)"; fi
        done
        [ -e "$GITHUB_ACTION_PATH/dist/cli.js" ] || node "$GITHUB_ACTION_PATH/scripts/build.js" --package
        node "$GITHUB_ACTION_PATH/dist/cli.js" "${@:2:$#-2}"
    - uses: actions/cache/save@v6
      if: ${{ !cancelled() }}
      with:
        path: ${{ steps.cache.outputs.path }}
        key: ${{ steps.cache.outputs.key }}
