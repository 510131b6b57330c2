// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { execaSync } from "execa";
import { beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { withDecrease, withLostItem, withStaleRead, withSwappedTakes } from "./historyFaults.ts";
import { buildPorcupine, NO_VERDICT } from "./porcupine.ts";
import * as histories from "./simulatedHistory.ts";

const hasGo = execaSync("go", ["version"], { reject: false }).exitCode === 0;

type History = readonly histories.Operation[];

/** Returns a history without concurrency. */
const inSequence = (...calls: readonly (readonly [string, histories.Arguments?])[]): History =>
  calls.map(([action, args], index) => ({
    invocation: { action, args: args ?? {} },
    began: 2 * index,
    response: { action, ended: 2 * index + 1 },
  }));

describe.skipIf(!hasGo)("the Go models of the comparison with Porcupine", { timeout: 180_000 }, () => {
  const directory = directoryForSuite();
  let porcupine: Awaited<ReturnType<typeof buildPorcupine>>;
  beforeAll(async () => void (porcupine = await buildPorcupine(directory)), 180_000);
  const check = async (spec: string, history: History, maxCpuSeconds = 60): Promise<string> => {
    const file = path.join(directory, "history.ndjson");
    writeFileSync(file, histories.historyText(spec, history));
    return (await porcupine(file, maxCpuSeconds)).verdict;
  };
  const puts = [1, 2].map((item) => ["Put", { item }] as const);

  test("are formatted and pass go vet", () => {
    const cwd = packageFile("scripts", "bench", "porcupine");
    expect(execaSync("sh", ["-c", "go vet ./... && gofmt -l ."], { cwd }).stdout).toBe("");
  });

  test.for<readonly [string, History, History]>([
    ["Store", histories.storeHistory(500), withStaleRead(histories.storeHistory(500))],
    ["Total", histories.counterHistory(60), withDecrease(histories.counterHistory(60))],
    ["Members", histories.setHistory(60), withLostItem(histories.setHistory(60))],
    ["Fifo", inSequence(...puts, ["Take", { item: 1 }]), inSequence(...puts, ["Take", { item: 2 }])],
    ["Lifo", inSequence(...puts, ["Take", { item: 2 }]), inSequence(...puts, ["Empty"])],
  ])("%s accepts a correct history and rejects an incorrect one", async ([spec, correct, incorrect]) => {
    expect([await check(spec, correct), await check(spec, incorrect)]).toEqual(["conforms", "diverges"]);
  });

  test.skipIf(process.platform !== "linux")("a search that takes too long has no verdict", async () => {
    const history = withSwappedTakes(histories.backlogHistory(500, "Fifo"), "Fifo");
    expect(await check("Fifo", history, 0.1)).toBe(NO_VERDICT);
  });
});
