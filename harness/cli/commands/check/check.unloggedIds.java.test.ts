import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { callCommand } from "../../fixtures/callCommand.ts";
import { SHARED_MEMORY_MIB } from "../../../tlc/fixtures/installedToolchain.ts";
import type { CheckReport } from "../../../check/checkReport.ts";

const root = directoryForSuite();

const LOGS = {
  "argument.log": "took a\ntook\ntook\ntook\n",
  "choice.log": "took a\ngrabbed\ngrabbed\ngrabbed\n",
  "full.log": "took a\ntook b\ntook\n",
  "logged.log": "took a\ntook b\ntook a\n",
  "unrelated.log": "took a\nclosed\ntook\n",
};

const FILES = {
  ...LOGS,
  "Seats.tla": String.raw`---- MODULE Seats ----
CONSTANT Seat
VARIABLES taken, open
Init == taken = {} /\ open = TRUE
Take(s) == open /\ s \notin taken /\ taken' = taken \cup {s} /\ UNCHANGED open
Grab == \E free \in Seat \ taken : taken' = taken \cup {free} /\ UNCHANGED open
Close == open' = FALSE /\ UNCHANGED taken
Next == Grab \/ Close \/ \E s \in Seat : Take(s)
====`,
  "Seats.cfg": "INIT Init NEXT Next CONSTANT Seat = {s1, s2}",
  "conformance.config.json": JSON.stringify({
    spec: "Seats.tla",
    cfg: "Seats.cfg",
    patterns: { "took {s}": "Take", took: "Take", grabbed: "Grab", closed: "Close" },
    constants: { Seat: "ids" },
  }),
};

test("a divergence names the set of ids in which an unlogged choice may lack a member", async () => {
  for (const [file, text] of Object.entries(FILES)) writeFileSync(path.join(root, file), text);
  const options = ["--no-merge", "--json", "--no-advice", "--memory", String(SHARED_MEMORY_MIB)];
  const { stdout } = await callCommand(["check", ...Object.keys(LOGS), ...options], root);
  const { traces } = JSON.parse(stdout) as CheckReport;
  expect(traces.map(({ verdict, divergence }) => [verdict, divergence?.unloggedIds])).toEqual([
    ["diverges", [{ constant: "Seat", set: '{"a"}', argument: "s" }]],
    ["diverges", [{ constant: "Seat", set: '{"a"}', argument: "free" }]],
    ["diverges", [{ constant: "Seat", set: '{"a", "b"}', argument: "s" }]],
    ["diverges", undefined],
    ["diverges", undefined],
  ]);
});
