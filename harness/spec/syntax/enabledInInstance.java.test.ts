import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { callCommand } from "../../cli/fixtures/callCommand.ts";

// In Job, Ack is enabled after Run. The mapping never acknowledges, so Ack with its substitutes is never enabled.
const SPEC = String.raw`---- MODULE Silent ----
VARIABLE phase
---- MODULE Job ----
VARIABLES step, acked
vars == <<step, acked>>
Ack == step = "ran" /\ acked' = TRUE /\ UNCHANGED step
Fair(action) == WF_vars(action)
CanAck == [](step = "ran" => ENABLED Ack)
CannotAck == [](~ENABLED Ack)
ByLet == LET action == Ack IN [](~ENABLED action)
Direct == WF_vars(Ack)
Passed == Fair(Ack)
====
J == INSTANCE Job WITH step <- phase, acked <- FALSE
Of(value) == INSTANCE Job WITH step <- phase, acked <- value
Init == phase = "new"
Run == phase = "new" /\ phase' = "ran"
CanAck == J!CanAck /\ Of(phase = "acked")!CanAck
CannotAck == J!CannotAck
ByLet == J!ByLet
Direct == J!Direct
Passed == J!Passed
====
`;

test.for([
  ["CanAck", "1 conform"],
  ["CannotAck", "1 diverge"],
  ["ByLet", "1 diverge"],
  ["Direct", "1 diverge"],
  ["Passed", "1 diverge"],
] as const)(
  "ENABLED binds the variables of its own module in the property %s",
  { tags: "slow" },
  async ([property, verdict]) => {
    const directory = directoryForTest();
    const files = {
      "Silent.tla": SPEC,
      "Silent.cfg": `INIT Init NEXT Run PROPERTY ${property}`,
      "run.ndjson": '{"action":"Run"}\n',
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
    const args = [
      "check",
      "run.ndjson",
      "--spec",
      "Silent.tla",
      "--cfg",
      "Silent.cfg",
      "--complete",
      "--no-advice",
    ];
    const { stdout } = await callCommand(args, directory);
    expect(stdout).toContain(verdict);
    expect(stdout).not.toMatch(/not checked/);
  },
);
