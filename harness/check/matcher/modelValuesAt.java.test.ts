// @module-tag nightly
import { expect, test } from "vitest";
import { loadFixtureSpec, validateFixture, withTempDir, type Event } from "../fixtures/validate.ts";
import { modelValuesAt } from "./modelValuesAt.ts";

const CHOOSE_NIL: Event = { action: "Choose", state: { x: "Nil" } };

const CONFORMING: Readonly<Record<string, readonly Event[]>> = {
  variable: [CHOOSE_NIL, { action: "Choose", state: { x: "n1" } }],
  argument: [{ action: "Write", args: { s: "Nil" }, state: { x: "Nil" } }],
  "unlogged argument": [{ action: "Write", state: { x: "n1" } }],
  copy: [CHOOSE_NIL, { action: "Copy", state: { x: "Nil", copy: "Nil" } }],
  "model value": [{ action: "Maybe", state: { x: "Nil" } }, { action: "Clear" }],
  sequence: [{ action: "List", state: { list: ["n1", "text", "Nil"] } }],
  set: [{ action: "Tag", state: { tags: { "#set": ["n1", "text"] } } }],
  record: [{ action: "Enter", state: { entry: { by: "n1", text: "n1" } } }],
  key: [{ action: "Put", args: { s: "n1" }, state: { table: { n1: 1 } } }],
  "string of the cfg": [{ action: "Own", args: { n: "Nil" }, state: { owner: "Nil" } }],
};

const DIVERGING: Readonly<Record<string, readonly Event[]>> = {
  "the string is not the model value": [CHOOSE_NIL, { action: "Clear" }],
  "another name": [CHOOSE_NIL, { action: "Copy", state: { copy: "n1" } }],
  "not a node": [{ action: "Enter", state: { entry: { by: "Nil", text: "Nil" } } }],
};

test("a string may be named like a model value", async () => {
  const traces = Object.entries({ ...CONFORMING, ...DIVERGING }).map(([name, events]) => ({ name, events }));
  const { reportFor } = await validateFixture(traces, "Texts");
  expect(traces.map(({ name }) => `${name}: ${reportFor(name).verdict}`)).toEqual(
    traces.map(({ name }) => `${name}: ${name in CONFORMING ? "conforms" : "diverges"}`),
  );
});

test("a name is not ambiguous where the spec has no such string", async () => {
  const spec = await withTempDir((directory) => loadFixtureSpec("Texts", directory));
  expect(modelValuesAt({ name: "entry" }, { by: "n1", text: "text" }, spec)).toBe(spec.modelValues);
});

test("a model value matches even if the search cannot try the string", async () => {
  const traces = [
    { name: "Nil", events: CONFORMING["model value"] ?? [] },
    { name: "string", events: [CHOOSE_NIL] },
  ];
  const { report } = await validateFixture(traces, "Texts", { search: "exhaustive" });
  expect(report.traces.map(({ verdict }) => verdict)).toEqual(["conforms", "inconclusive"]);
});
