// @module-tag nightly
import { readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { readRecorded, SPECS, type RecordedGraph } from "../../oracles/corpus/fixtures/recordedGraph.ts";
import { skipsManyan } from "../../oracles/peer/fixtures/manyan.ts";
import { occurrencesOf } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { toItf, type TlaValue } from "../../spec/values/value.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { withTempDir } from "../fixtures/validate.ts";
import type { WitnessStep } from "../search/witness.ts";
import {
  checkWithManyan,
  checkWithTlc,
  stepOf,
  createWitnessTarget,
  witnessOf,
} from "./fixtures/witnesses.ts";
import { writeWitness, type WrittenWitness } from "./witnessDirectory.ts";
import { isExhaustive } from "../../../traces/fixtures/nightly.ts";

const STEPS = 30;

/**
 * Matches an equation such as `x = 1` in a recorded state. A slash outside a string starts the next conjunct.
 */
const EQUATION = /(\w+) = ((?:"(?:[^"\\]|\\.)*"|[^"/])+)/g;

/**
 * Builds a path through the graph that plain TLC recorded. Its events log varying amounts of information
 * about their steps.
 */
const pathThrough = ({ states, initial, edges }: RecordedGraph, spec: LoadedSpec): readonly WitnessStep[] => {
  const names = spec.model.variables.map(({ name }) => name);
  const stateAt = (index: number): readonly TlaValue[] => {
    const values = new Map(
      [...(states[index] ?? "").matchAll(EQUATION)].map(([, name, text]) => [name, text]),
    );
    return names.map((name) => parseTlaValue(values.get(name) ?? ""));
  };
  let current = initial.at(-1) ?? 0;
  const steps: WitnessStep[] = [{ state: stateAt(current) }];
  for (let index = 0; index < STEPS; index++) {
    const outgoingEdges = edges.filter(([from]) => from === current);
    const [, to, action = "", texts = {}] = outgoingEdges[(index * 7) % outgoingEdges.length] ?? [];
    if (to === undefined) break;
    const state = stateAt((current = to));
    const args = Object.fromEntries(
      Object.entries(texts).map(([name, text]) => [name, toItf(parseTlaValue(text))]),
    );
    const loggedState = Object.fromEntries(
      state.map((value, position) => [names[position] ?? "", toItf(value)]),
    );
    const isNamed = occurrencesOf(action, spec.shape).length > 0 && index % 5 !== 4;
    steps.push(
      stepOf(state, isNamed ? { action, ...(index % 5 !== 2 && { args }) } : { state: loggedState }),
    );
  }
  return steps;
};

/**
 * The actions of these specs can assign values of several types to a variable, and TLC cannot compare such
 * values.
 */
const MIXED_TYPES = ["ActionTakesAction", "EntriesOfManyTypes"];

const allSpecs = readdirSync(SPECS).flatMap((file) => (file.endsWith(".cfg") ? [file.slice(0, -4)] : []));
const selectedSpecs = allSpecs.filter(
  (name) => isExhaustive || /^(?:Choose|Entries|Instance|Own|Taken|Odd|Refine|SpecOf)/.test(name),
);

const checkPath = (name: string, check: (written: WrittenWitness) => Promise<string>): Promise<string> =>
  withTempDir(async (directory) => {
    const files = { specFile: path.join(SPECS, `${name}.tla`), cfgFile: path.join(SPECS, `${name}.cfg`) };
    const target = await createWitnessTarget(files, directory);
    const steps = pathThrough(readRecorded(name).steps, target.spec);
    return check(await writeWitness(witnessOf(target.spec, steps), target));
  });

describe("plain TLC accepts the witness of a path through its own graph", () => {
  test.each(selectedSpecs)("%s", async (name) => {
    expect(await checkPath(name, checkWithTlc)).toMatch(
      MIXED_TYPES.includes(name) ? /^unevaluated: [^]*Attempted to check equality/ : /^accepted$/,
    );
  });
});

describe.skipIf(skipsManyan)("Manyan accepts the witness of a path through TLC's graph", () => {
  test.each(allSpecs)("%s", async (name) => {
    expect(await checkPath(name, checkWithManyan)).toMatch(
      name === "EntriesOfManyTypes" ? /^unevaluated: [^]*Attempted to check equality/ : /^accepted$/,
    );
  });
});
