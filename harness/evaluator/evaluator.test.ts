import { describe, expect, test, vi } from "vitest";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { Message, Reply } from "./connection.ts";
import { Evaluator } from "./evaluator.ts";
import type { LoadedModule } from "./loadedModule.ts";
import type { EvaluatorSession } from "./pool.ts";

/** Returns whether a request that receives these replies is cached. `cancel` cancels it in between. */
const isCached = async (
  steps: readonly (Reply["kind"] | "cancel")[],
  onLimitedAnswer?: () => void,
): Promise<boolean> => {
  const cache = new Map<string, string>();
  const outputCache = { getText: cache.get.bind(cache), putText: cache.set.bind(cache) };
  const request = ({ onReply }: Message): Promise<undefined> => {
    for (const step of steps)
      if (step === "cancel") evaluator.cancel();
      else onReply({ kind: step, json: '{"cause":"cancelled"}' });
    return Promise.resolve(undefined);
  };
  const connection = { request, cancel: () => undefined };
  const loaded = { connection, connect: () => connection, cacheKey: () => "key" } as unknown as LoadedModule;
  const session = { toolchain: { outputCache, onLimitedAnswer } } as unknown as EvaluatorSession;
  const evaluator = new Evaluator(loaded, {} as LoadedSpec, session, { isNew: true, properties: [] });
  await evaluator.request("search", {});
  await evaluator.release();
  return cache.size > 0;
};

describe("the cache of answers", () => {
  test("keeps a complete answer", async () => {
    expect(await isCached(["progress", "part", "answer"])).toBe(true);
  });

  test("tells the cache of verdicts about a shortened answer", async () => {
    const onLimitedAnswer = vi.fn();
    await isCached(["part", "answer"], onLimitedAnswer);
    expect(onLimitedAnswer).not.toHaveBeenCalled();
    await isCached(["limited", "part", "answer"], onLimitedAnswer);
    expect(onLimitedAnswer).toHaveBeenCalledOnce();
  });

  test.each([
    ["an error", ["part", "error"]],
    ["an answer that a time budget or a full heap has shortened", ["limited", "part", "answer"]],
    ["the answer to a cancelled request", ["part", "cancel", "answer"]],
  ] as const)("does not keep %s", async (_, steps) => {
    expect(await isCached(steps)).toBe(false);
  });
});
