import { closeSync, openSync, writeSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { packageFile } from "../../harness/common/files.ts";
import { compareVariants, type Benchmark, type Variant } from "./runner.ts";

const STEPS = 20_000;

/** Measures the cost of recording a step, relative to writing an ordinary log line. */
export const recordBenchmark: Benchmark<"rounds"> = {
  sizes: { rounds: 20 },
  run: async (bench, { rounds }) => {
    // Use the built recorder, as users do. tsx attaches a name to every closure, which costs more than the
    // closure itself.
    const recorderUrl = pathToFileURL(packageFile("dist", "record.js")).href;
    const { at, recordTrace } = (await import(
      recorderUrl
    )) as typeof import("../../traces/recorder/record.ts");
    const { directory } = bench;
    const options = { spec: "Lock", maxBytes: Infinity };
    const disabledRecorder = recordTrace({ spec: "Lock" });
    const recorder = recordTrace({ ...options, file: path.join(directory, "run.ndjson") });
    const nodeRecorder = recordTrace({ ...options, file: path.join(directory, "node.ndjson"), node: "n1" });
    // Operations get their own recorder, because steps in a trace with operations have timestamps and cost
    // more.
    const operationRecorder = recordTrace({ ...options, file: path.join(directory, "calls.ndjson") });
    const log = openSync(path.join(directory, "run.log"), "w");
    const logLine = (index: number): void => {
      const line = { level: 30, time: Date.now(), msg: "lock taken", client: "c1", holder: index };
      // Write synchronously, as pino and console.log do. Otherwise a process that dies would lose its last
      // lines.
      writeSync(log, `${JSON.stringify(line)}\n`);
    };
    const variants = [
      repeatedVariant("a log line", logLine),
      repeatedVariant("recording off", (index) =>
        disabledRecorder.step("Acquire", { c: "c1" }, { holder: index }),
      ),
      repeatedVariant("recording on", (index) =>
        recorder.step("Acquire", { c: "c1" }, { holder: at("c1", index) }),
      ),
      repeatedVariant("recording on, with a node name", (index) =>
        nodeRecorder.step("Acquire", { c: "c1" }, { holder: at("c1", index) }),
      ),
    ];
    compareVariants(bench, "recording a step", variants, { warmUp: 3, counted: rounds, seed: 1 });
    const state = (index: number) => ({ holder: at("c1", index) });
    const operationVariants = [
      repeatedVariant("a step", (index) => recorder.step("Acquire", { c: "c1" }, state(index))),
      {
        ...repeatedVariant("an operation", (index) =>
          operationRecorder.begin("Acquire", { c: "c1" }).end("Acquire", { c: "c1" }, state(index)),
        ),
        limit: 2,
      },
      repeatedVariant("an operation whose end() has no arguments", (index) =>
        operationRecorder.begin("Write", { v: index }).end(),
      ),
      repeatedVariant("a read-only operation", (index) =>
        operationRecorder.begin().end("Read", { v: index }),
      ),
    ];
    compareVariants(bench, "recording an operation", operationVariants, {
      warmUp: 3,
      counted: rounds,
      seed: 1,
    });
    closeSync(log);
    for (const openRecorder of [recorder, nodeRecorder, operationRecorder]) openRecorder.close();
  },
};

const repeatedVariant = (name: string, step: (index: number) => unknown): Variant => ({
  name,
  run: () => {
    for (let index = 0; index < STEPS; index += 1) step(index);
    return STEPS;
  },
});
