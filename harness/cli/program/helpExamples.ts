/** The examples and notes that follow the options in the help of a command, by the name of the command. */
export const COMMAND_EXAMPLES: Readonly<Record<string, string>> = {
  run: `
Examples:
  # Run every check of every system in the config file
  tla-conformance run

  # Find out quickly whether a change to the code breaks conformance
  tla-conformance run --bail --no-mutation

  # Include the slow checks, and write a report for the browser
  tla-conformance run --all --reporter html=report.html`,

  check: `
Examples:
  # Validate the traces or logs that the config file names
  tla-conformance check

  # Validate a trace, or check a history for linearizability, without a config file
  tla-conformance check run.ndjson --spec Queue.tla --cfg Queue.cfg

  # Find the actions and branches of the spec that these traces never take
  tla-conformance check traces/valid --coverage

  # Save the coverage for an editor or a CI service, and fail on any warning
  tla-conformance check traces/valid --strict --lcov spec.info

  # Allow up to four unlogged Lose steps before each event
  tla-conformance check run.ndjson --spec Net.tla --cfg Net.cfg --silent Lose --max-silent 4

  # Merge the logs of three nodes and validate them as one run
  tla-conformance check --merge s1.ndjson s2.ndjson s3.ndjson --config conformance.config.json

  # Check the logs of a running cluster as they are written
  tla-conformance check --follow "logs/*.log"

A history (a trace of invocations and responses) is checked for linearizability.
A branch is one alternative of \\/, IF or CASE in an action or in an operator that it calls.`,

  doctor: `
Examples:
  # Check that Java and TLC work
  tla-conformance doctor

  # Download Java, if this machine has none
  tla-conformance doctor --install-java`,

  "merge-shards": `
Examples:
  # Run the first of five shards (use 2/5 on the second machine, and so on)
  tla-conformance check traces --shard 1/5

  # Combine the results of all five shards into one report
  tla-conformance merge-shards runs/shards --reporter junit=junit.xml

This command needs neither Java nor the traces. All shards must be present, and must have
been run on the same input files (see docs/ci.md).`,

  coverage: `
Examples:
  # Show the combined spec coverage of all checks in runs/
  tla-conformance coverage runs

  # Combine two coverage files, and save the result as JSON and in lcov format
  tla-conformance coverage monday.json tuesday.json --lcov spec.info --out all.json

For a directory, the command reads its coverage.json, or those of its subdirectories.`,

  mutate: `
Examples:
  # Measure how many mutations of these traces are detected
  tla-conformance mutate traces/valid --seed 7

  # Mutate only logged values and arguments, and save the surviving mutants
  tla-conformance mutate run.ndjson --spec Queue.tla --cfg Queue.cfg --operators "value,argument" --limit 50 --out survivors

A survivor is a mutated trace that the spec still accepts. See docs/reference/results.md for how to
interpret the score.`,

  shrink: `
Examples:
  # Find the shortest trace that diverges for the same reason
  tla-conformance shrink run.ndjson --out shorter.ndjson

  # Find the faults that make a cluster diverge, and save them as a regression test
  tla-conformance shrink failover.scenario --time-limit 10m

Shrinking a trace removes everything after the divergence, then nodes, cycles, events and logged values.
It also searches the spec for a shorter prefix. Ctrl-C keeps the best result so far.
The result is meant for reading: your implementation may not be able to take these exact steps.
A history is reduced to its conflicting operations and those that they depend on.`,

  debug: `
Examples:
  # Explore why a trace diverges, and which steps the spec allows instead
  tla-conformance debug run.ndjson

  # Open a failure of replay, with the options of the command that reproduces it
  tla-conformance debug --path "Join(c = Ann) > Serve"

  # Send commands to the debugger from a script
  echo steps | tla-conformance debug run.ndjson --spec Queue.tla --cfg Queue.cfg

The debugger starts at the first event that does not match the spec. Type help at the prompt
to list its commands. See docs/debugging.md for an example session.`,

  model: `
Examples:
  # Model-check one cfg
  tla-conformance model --cfg MC.cfg

  # Model-check every model in the config file, and allow an hour for each
  tla-conformance model --all --timeout 3600`,

  graph: `
Examples:
  # Build the state graph, and fail if an action or branch is never taken
  tla-conformance graph --spec Queue.tla --cfg Queue.cfg --strict

  # Explore only the first 12 steps, and skip the branch analysis
  tla-conformance graph --max-depth 12 --no-branches

  # Sample random behaviours of a model that is too large to explore
  tla-conformance graph --cfg Large.cfg --simulate 100 --depth 100

The graph is cached, so later commands do not have to build it again (see docs/reference/model-checking.md).`,

  replay: `
Examples:
  # Test the implementation that the config file names
  tla-conformance replay

  # Test an implementation without a config file
  tla-conformance replay --spec Queue.tla --cfg Queue.cfg --driver driver.mjs

  # Also generate a vitest suite that runs without Java
  tla-conformance replay --spec Queue.tla --cfg Queue.cfg --driver driver.mjs --emit vitest --out tests/model

  # Test a model that is too large to explore with random behaviours, for ten minutes
  tla-conformance replay --cfg Large.cfg --simulate 10m

  # Repeat a saved failure, or run a counterexample that the model command saved
  tla-conformance replay --path regressions/Large-Commit-3f9a1c07.path.json

  # Test only the first 20,000 states of a large model
  tla-conformance replay --cfg Large.cfg --max-states 20000

  # Confirm that the tests catch a seeded bug
  tla-conformance replay --mutant lost-update

  # Run steps concurrently for a minute to find race conditions
  tla-conformance replay --spec Queue.tla --cfg Queue.cfg --driver "python3 model.py" --parallel --timeout 60

Each failure includes a command that reproduces it with --path (see docs/model-based-testing.md).
A path that begins with "init 2 >" starts in the spec's second initial state.
If a limit truncates the graph (--max-states, --max-depth, --timeout, --memory), the verdict is
inconclusive, and the report suggests a --simulate command that goes deeper (see docs/reference/model-checking.md).`,

  record: `
Examples:
  # Record traces with the recorder's default settings
  tla-conformance record --seed 7 --out traces/fresh

  # Pass arguments that your recorder defines, here --nodes 3
  tla-conformance record --nodes 3 --out runs/three-nodes.ndjson

  # Run one schedule of a cluster() ten times
  tla-conformance record --schedule "isolate leader; await elected" --runs 10

  # Record a trace of a mutant (seeded bug)
  tla-conformance record --mutant lost-update --out runs/wrong.ndjson

Your recorder defines which arguments it accepts. See docs/reference/config.md for how it receives them.`,

  drift: `
Examples:
  # Check that every action of the spec is linked to code
  tla-conformance drift

  # Fail if linked code has changed on this branch but the spec has not
  tla-conformance drift --since main --strict

To link code in any language to an action, add a comment such as "tla: Acquire" to the function.
A call to the recorder also counts as a link.`,

  init: `
Examples:
  # Set up a project that has one spec
  tla-conformance init

  # Propose a config file for a log that the program already writes
  tla-conformance init --log logs/app.log

  # Choose the spec if there are several
  tla-conformance init --spec spec/Queue.tla --cfg spec/Queue.cfg

  # Write only the files for coding agents
  tla-conformance init --agents

  # Add a VS Code task to a project that is set up
  tla-conformance init --vscode

This command writes a config file, a driver for your spec's actions, and a GitHub Actions workflow.
For JavaScript, it also adds a recorder, and a script to package.json. With --log, it writes only the config file.
Existing files are never overwritten.
Where no driver fits, as in the root of a workspace, it writes the rest and shows how to add a driver.`,

  types: `
Examples:
  # Generate types for your recorder and driver, so that renaming an action causes a compile error
  tla-conformance types --out src/spec.ts

  # Generate Go code; the file extension selects the language
  tla-conformance types --out conformance/spec.go

Without --out, the output goes to the file named by "types" in the config file, or else to stdout.`,

  mcp: `
Examples:
  # Register the server with a coding agent, in a file such as .mcp.json
  { "mcpServers": { "tla-conformance": { "command": "npx", "args": ["tla-conformance", "mcp"] } } }

The server reads only files inside the project, and runs only programs that the config file
names (see docs/reference/agents.md).`,
};
