import { appendFileSync, mkdtempSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { StepJournal } from "./stepJournal.ts";

/** Records two steps with two events in each of two traces, and stops before the second write has returned. */
const recordTwoSteps = () => {
  const directory = mkdtempSync(path.join(tmpdir(), "step-journal-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, "journal");
  const traces = ["ledger", "election"].map((name) => path.join(directory, name));
  const journal = new StepJournal(file, traces, "empty");
  for (const version of ["ä", "b"]) {
    journal.end();
    journal.begin(version);
    for (const trace of traces) appendFileSync(trace, `${version}1 ${version}2 `);
  }
  const restartWith = (version: string) => {
    new StepJournal(file, traces, version).end();
    return traces.map((trace) => readFileSync(trace, "utf8"));
  };
  return { file, journal, restartWith };
};

const WHOLE = ["ä1 ä2 b1 b2 ", "ä1 ä2 b1 b2 "];

test("a step that was killed before its write is removed from all traces", () => {
  expect(recordTwoSteps().restartWith("ä")).toEqual(["ä1 ä2 ", "ä1 ä2 "]);
});

test("a step that was killed after its write is kept, also by later processes", () => {
  const { restartWith } = recordTwoSteps();
  expect([restartWith("b"), restartWith("ä")]).toEqual([WHOLE, WHOLE]);
});

test("nothing is removed if the disk also lacks an earlier step", () => {
  expect(recordTwoSteps().restartWith("empty")).toEqual(WHOLE);
});

test("nothing is removed if the disk lacks a step whose write had returned", () => {
  const { journal, restartWith } = recordTwoSteps();
  journal.end();
  expect(restartWith("ä")).toEqual(WHOLE);
});

test("a torn journal removes nothing", () => {
  const { file, restartWith } = recordTwoSteps();
  truncateSync(file, 20);
  expect(restartWith("ä")).toEqual(WHOLE);
});

test("a step whose write throws is kept", () => {
  const { file, journal, restartWith } = recordTwoSteps();
  expect(() => journal.end(() => truncateSync(`${file}.missing`))).toThrow("ENOENT");
  expect(restartWith("ä")).toEqual(WHOLE);
});

test("a trace that has lost its end is not padded", () => {
  const { file, restartWith } = recordTwoSteps();
  truncateSync(path.join(file, "..", "ledger"), 3);
  expect(restartWith("ä")).toEqual(["ä1", "ä1 ä2 "]);
});
