import path from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { createTestSession, fixtureFile } from "../../check/fixtures/validate.ts";
import type { ParseOptions } from "./loadModel.ts";
import { loadSpec } from "./loadSpec.ts";

const directory = directoryForSuite();

const load = (name: string, options: Partial<ParseOptions> = {}) =>
  loadSpec({
    specFile: fixtureFile("Shapes.tla"),
    cfgFile: fixtureFile("Shapes.cfg"),
    ...createTestSession(path.join(directory, name)),
    ...options,
  });

describe("parsing a large spec", () => {
  test("gives the same definitions in a JVM of its own", async () => {
    const large = await withThresholds({ parseBytesPerMiB: 0, chunkBytes: 16 }, () => load("large"));
    const [found, expected] = [large, await load("small")].map(
      (spec) => spec.ok && [...spec.value.model.exported.keys()].toSorted(),
    );
    expect(expected).toContain("Next");
    expect(found).toEqual(expected);
  });

  test("shows progress until it is interrupted", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const controller = new AbortController();
    const progress = vi.fn<(text: string) => void>(() => controller.abort());
    const whileParsing = (): void => void vi.advanceTimersToNextTimer();
    expect(await load("stopped", { signal: controller.signal, progress, whileParsing })).toMatchObject({
      problems: [{ code: "INC061" }],
    });
    expect(progress.mock.calls).toEqual([["parsing Shapes.tla with SANY"]]);
    expect(vi.getTimerCount()).toBe(0);
  });
});
