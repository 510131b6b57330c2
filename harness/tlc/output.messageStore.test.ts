import { describe, expect, it } from "vitest";
import { parseStatistics } from "./statistics.ts";
import { createMessageStore } from "./output.ts";
import type { ToolMessage } from "./messages.ts";

const message = (code: number, text = ""): ToolMessage => ({
  code,
  severity: "none",
  text,
  nested: [],
  complete: true,
});
const retainedMessages = (...messages: readonly ToolMessage[]): readonly ToolMessage[] => {
  const messageStore = createMessageStore();
  for (const toolMessage of messages) messageStore.add(toolMessage);
  return messageStore.all();
};
const action = (name: string, counts: string): ToolMessage =>
  message(2772, `<${name} line 1, col 1 to line 1, col 2 of module M>: ${counts}`);

describe("message store", () => {
  it("keeps only the latest complete coverage report", () => {
    const report = (counts: string) => [message(2201), action("A", counts), message(2202)];
    const retained = retainedMessages(
      message(2185),
      ...report("1:1"),
      message(2200, "p1"),
      ...report("2:5"),
      message(2186),
    );
    expect(retained.map(({ code }) => code)).toEqual([2185, 2200, 2201, 2772, 2202, 2186]);
    expect(parseStatistics({ messages: retained, durationMs: 1 }).actions).toEqual({
      A: { distinct: 2, generated: 5 },
    });
  });

  it("recognizes the other end that a report has after five minutes", () => {
    const early = [message(2201), action("A", "1:1"), message(2202)];
    const messages = retainedMessages(...early, message(2201), action("A", "2:5"), message(2777));
    expect(parseStatistics({ messages, durationMs: 1 })).toMatchObject({
      actions: { A: { distinct: 2, generated: 5 } },
      hasCoverage: true,
    });
  });

  it("prefers a complete report to a newer truncated report, and a truncated report to none", () => {
    const truncatedReport = [message(2201), action("A", "9:9")];
    expect(
      retainedMessages(message(2201), action("A", "1:1"), message(2202), ...truncatedReport).at(1)?.text,
    ).toContain("1:1");
    expect(retainedMessages(message(2185), ...truncatedReport).at(-1)?.text).toContain("9:9");
  });

  it("keeps only the latest progress message", () => {
    expect(
      retainedMessages(message(2200, "one"), message(2269, "x"), message(2200, "two")).map(
        ({ text }) => text,
      ),
    ).toEqual(["x", "two"]);
  });

  it("keeps messages of other kinds that arrive inside a report", () => {
    const retained = retainedMessages(
      message(2201),
      message(2110, "violated"),
      action("A", "1:1"),
      message(2202),
    );
    expect(retained.map(({ code }) => code)).toEqual([2110, 2201, 2772, 2202]);
  });
});

describe("parseStatistics", () => {
  it("sums the counts of disjuncts with the same action name", () => {
    const messages = [
      message(2201),
      action("A", "1:2"),
      action("B", "0:0"),
      action("A", "10:20"),
      message(2202),
    ];
    expect(parseStatistics({ messages, durationMs: 5 }).actions).toEqual({
      A: { distinct: 11, generated: 22 },
      B: { distinct: 0, generated: 0 },
    });
  });

  it("parses the headings of newer TLC versions, which include arguments and the location of the body", () => {
    const text = "<Move(S1, 2) line 3, col 1 to line 3, col 9 of module M (4 5 6 7)>: 1:2";
    expect(parseStatistics({ messages: [message(2772, text)], durationMs: 1 }).actions).toEqual({
      Move: { distinct: 1, generated: 2 },
    });
  });

  it("falls back to a progress line, with thousands separators, if TLC printed no final statistics", () => {
    const text =
      "Progress(20000) at 2026-11-24 19:16:55: 20,001 states generated (434,489 s/min), 20,000 distinct states found (434,467 ds/min), 3 states left on queue.";
    expect(parseStatistics({ messages: [message(2200, text)], durationMs: 1 })).toMatchObject({
      generated: 20001,
      distinct: 20000,
      queue: 3,
      depth: 20000,
      initial: null,
    });
  });

  it("returns null for every count if there are no messages", () => {
    const noStatistics = {
      initial: null,
      generated: null,
      distinct: null,
      queue: null,
      depth: null,
    };
    expect(parseStatistics({ messages: [], durationMs: 1 })).toEqual({
      ...noStatistics,
      hasCoverage: false,
      actions: {},
      durationMs: 1,
    });
  });
});
