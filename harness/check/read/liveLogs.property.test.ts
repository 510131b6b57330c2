import * as files from "node:fs";
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { expandGlobs } from "../../cli/session/userFiles.ts";
import { LiveLogs } from "./liveLogs.ts";

const scenarios = fc.record({
  pattern: fc.constantFrom("app.log", "*.log", "*"),
  naming: fc.constantFrom("numbers", "dates"),
  mode: fc.constantFrom("rename", "rename", "copytruncate"),
  /** The age, in rotations, at which a file is compressed or deleted. */
  compressAt: fc.constantFrom(Infinity, 0, 1),
  deleteAt: fc.constantFrom(Infinity, Infinity, 0, 1, 2),
  repeatsLines: fc.boolean(),
  linesPerFile: fc.array(fc.nat(2), { minLength: 1, maxLength: 7 }),
  /** How many steps the writer takes before each of the reader's system calls. */
  bursts: fc.array(fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 4, 15), {
    minLength: 150,
    maxLength: 150,
  }),
});
type Scenario = typeof scenarios extends fc.Arbitrary<infer Value> ? Value : never;

/** Yields the system calls that write and rotate a log. */
function* writeLog(log: string, scenario: Scenario, written: string[]) {
  const { naming, mode, compressAt, deleteAt, repeatsLines, linesPerFile } = scenario;
  // Real polls are further apart than the ticks of the file system's clock.
  let time = Date.now() / 1000;
  const append = (file: string, data: string | Buffer): void => {
    files.appendFileSync(file, data);
    files.utimesSync(file, time, (time += 1));
  };
  const rotated: string[] = [];
  for (const [index, count] of linesPerFile.entries()) {
    for (let line = 0; line < count; line += 1) {
      written.push(`${repeatsLines ? line : written.length}\n`);
      yield () => append(log, written.at(-1) ?? "");
    }
    for (const [age, file] of naming === "numbers" ? [...rotated.entries()].toReversed() : [])
      yield () => files.renameSync(file, (rotated[age] = file.replace(/\d+(?=(?:\.gz)?$)/, `${age + 2}`)));
    const newest = naming === "numbers" ? `${log}.1` : `${log}-202612${10 + index}`;
    rotated.unshift(newest);
    yield () => (mode === "rename" ? files.renameSync(log, newest) : append(newest, files.readFileSync(log)));
    files.writeFileSync(log, "");
    yield () => append(log, "");
    const plain = rotated[compressAt];
    if (plain !== undefined) {
      yield () => append(`${plain}.gz`, "");
      yield () => append((rotated[compressAt] = `${plain}.gz`), gzipSync(files.readFileSync(plain)));
      yield () => files.rmSync(plain);
    }
    for (const file of rotated.splice(deleteAt)) yield () => files.rmSync(file);
  }
}

const restore = (): void => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
};
afterEach(restore);

const follow = async (directory: string, scenario: Scenario) => {
  const log = path.join(directory, "app.log");
  const written = ["first\n"];
  files.writeFileSync(log, written.join(""));
  const logs = new LiveLogs(() => expandGlobs([path.join(directory, scenario.pattern)]));
  let read = "";
  const poll = async (): Promise<void> => {
    const { newLines, hasMore, problems } = await logs.poll();
    expect(problems).toEqual([]);
    read += newLines.map(({ text }) => text).join("");
    if (hasMore) await poll();
  };
  await poll();
  const writer = writeLog(log, scenario, written);
  const bursts = [...scenario.bursts];
  const progress = { isDone: false };
  // The synchronous calls make the interleaving repeatable.
  for (const [name, call] of [
    ["stat", files.statSync],
    ["readdir", files.readdirSync],
    ["open", fs.open],
  ] as const)
    vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      for (let steps = bursts.pop() ?? 5; steps > 0; steps -= 1) {
        const step = writer.next();
        if (step.done === true) progress.isDone = true;
        else step.value();
      }
      return new Promise<never>((resolve) => resolve(Reflect.apply(call, fs, args) as never));
    });
  syncBuiltinESMExports();
  while (!progress.isDone) await poll();
  await poll();
  await logs.close();
  return { read, written: written.join(""), doubts: logs.doubts() };
};

const property = fc.property(scenarios, async (scenario) => {
  const { mode, deleteAt, compressAt, repeatsLines } = scenario;
  // A compressed file is identified by its content, so it can be taken for a deleted file with the same lines.
  fc.pre(!repeatsLines || compressAt === Infinity || deleteAt === Infinity);
  const directory = files.mkdtempSync(path.join(os.tmpdir(), "rotation-"));
  try {
    const { read, written, doubts } = await follow(directory, scenario);
    const isLossless = mode === "rename" && deleteAt === Infinity;
    if (isLossless || doubts.length === 0) expect(read).toBe(written);
    if (isLossless && (!repeatsLines || compressAt === Infinity)) expect(doubts).toEqual([]);
  } finally {
    restore();
    files.rmSync(directory, { recursive: true });
  }
});

test("reads each line once or raises a doubt, wherever a rotation interrupts it", () =>
  fc.assert(property, { numRuns: 15 }));

test("does so for many more rotations", { tags: "nightly", timeout: 600_000 }, () =>
  fc.assert(property, { numRuns: 1500 }),
);
