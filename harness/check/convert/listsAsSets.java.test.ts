// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { createTestSession, withTempDir } from "../fixtures/validate.ts";
import { eventWithListsAsSets } from "./listsAsSets.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

const POOL = String.raw`---- MODULE Pool ----
EXTENDS Integers, Sequences, TLC
VARIABLES asserted, printed, described, mixed, queue, text
Init == asserted = {} /\ printed = {} /\ described = {} /\ mixed = {} /\ queue = <<>> /\ text = ""
Next ==
  /\ Assert(1 \notin asserted, "has 1: " \o ToString(asserted)) /\ Print(<<"now", printed>>, TRUE)
  /\ PrintT("mixed" :> mixed @@ "queue" :> queue) /\ text' = ToString([all |-> described])
  /\ UNCHANGED <<asserted, printed, described, mixed, queue>>
====`;

it("reads an array as a set even if the spec prints that set", () =>
  withTempDir(async (directory) => {
    const files = { specFile: path.join(directory, "Pool.tla"), cfgFile: path.join(directory, "Pool.cfg") };
    writeFileSync(files.specFile, POOL);
    writeFileSync(files.cfgFile, "INIT Init NEXT Next");
    const spec = await loadPlainSpec({ ...files, ...createTestSession(path.join(directory, "out")) });
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    const state = { asserted: [2], printed: [2], described: [2], mixed: [2], queue: [2] };
    const header = { format: "tla-trace", version: 1, spec: "Pool" } as const;
    const set = { "#set": [2] };
    expect(
      eventWithListsAsSets({ line: 1, event: { seq: 1, state } }, header, spec.value).event.state,
    ).toEqual({
      asserted: set,
      printed: set,
      described: set,
      mixed: set,
      queue: [2],
    });
  }));
