// @module-tag slow
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { check } from "tla-conformance";
import { recordTrace } from "tla-conformance/record";
import { repositoryFile } from "../repository.ts";
import { electionRun, runSimulation, selectElectorStep, unwrapParsed } from "./record.ts";
import { isNightly } from "../../cluster/fixtures/nightly.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "node-logs-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** The variables that a node can log. It cannot observe the messages in flight. */
const LOCAL_VARIABLES = [
  "currentTerm",
  "state",
  "leaderId",
  "tentativeLeaderId",
  "supporters",
  "scoutingInfo",
];

interface MutationLocation {
  readonly file: string;
  readonly line: number;
}

/**
 * Records a random run as one log per node, without messages. If `shouldMutate` is set, changes the term in
 * one event and returns its location.
 */
const writeLogs = (directory: string, seed: number, shouldMutate: boolean): MutationLocation | null => {
  const size = { nodes: 3 + (seed % 2) * 2, steps: isNightly ? 60 : 40, faults: seed % 3 > 0 };
  const { spec, constants, events } = electionRun(
    unwrapParsed(runSimulation({ kind: "random", seed, ...size }, selectElectorStep(undefined))),
  );
  const mutatedEvent = shouldMutate ? events[Math.floor(events.length / 2)] : undefined;
  let mutation: MutationLocation | null = null;
  for (const node of new Set(events.map((event) => event.node ?? ""))) {
    const file = path.join(directory, `${node}.ndjson`);
    const trace = recordTrace({ spec, constants, file, node });
    const nodeEvents = events.filter((event) => event.node === node);
    for (const [index, event] of nodeEvents.entries()) {
      const localEntries = Object.entries(event.state ?? {}).filter(([name]) =>
        LOCAL_VARIABLES.includes(name),
      );
      const state = Object.fromEntries(localEntries);
      if (event === mutatedEvent) {
        mutation = { file, line: index + 2 };
        state["currentTerm"] = { "#at": [[node, 77]] };
      }
      trace.step(event.action, event.args, state);
    }
    trace.close();
  }
  return mutation;
};

it("per-node logs of random runs conform, and diverge at an event with a wrong term", async () => {
  const runs = Array.from({ length: isNightly ? 60 : 2 }, (_, seed) => {
    const directory = path.join(root, String(seed).padStart(2, "0"));
    return { directory, mutation: writeLogs(directory, seed, seed % 2 > 0) };
  });
  const { traces, errors } = await check(
    runs.map(({ directory }) => directory),
    {
      config: repositoryFile("conformance.config.js"),
      project: "election",
      merge: true,
      outDir: path.join(root, "runs"),
    },
  );
  expect(errors).toEqual([]);
  const results = traces.map(({ verdict, divergence, waiting = [] }) => ({
    verdict,
    events: [divergence, ...waiting].flatMap((event) => (event === undefined ? [] : [event])),
  }));
  expect(results).toEqual(
    runs.map(({ mutation }) =>
      mutation === null
        ? { verdict: "conforms", events: [] }
        : {
            verdict: "diverges",
            events: expect.arrayContaining([expect.objectContaining(mutation)]) as unknown,
          },
    ),
  );
}, 600_000);
