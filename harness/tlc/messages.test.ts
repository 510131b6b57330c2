import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createMessageParser, readMessages, type ToolMessage } from "./messages.ts";

const start = (code: number, severity = 0): string => `@!@!@STARTMSG ${code}:${severity} @!@!@`;
const end = (code: number): string => `@!@!@ENDMSG ${code} @!@!@`;
const block = (code: number, ...body: readonly string[]): string =>
  [start(code), ...body, end(code)].join("\n");

const parse = (text: string): readonly (ToolMessage | string)[] => {
  const parser = createMessageParser();
  return [...text.split("\n").flatMap(parser.push), ...parser.end()];
};

describe("message parser", () => {
  it("parses code, severity and body, and passes through the lines between blocks", () => {
    expect(parse(`before\n${start(2110, 1)}\nInvariant X is violated.\n\n${end(2110)}\nafter`)).toEqual([
      "before",
      { code: 2110, severity: "error", text: "Invariant X is violated.", nested: [], complete: true },
      "after",
    ]);
  });

  it("nests a cause inside its error, even if the cause starts after a colon", () => {
    const [error] = readMessages(
      [start(1000, 1), "The exception was a X", `: ${start(5006)}`, "at line 2", end(5006), end(1000)].join(
        "\n",
      ),
    );
    expect(error).toMatchObject({ code: 1000, text: "The exception was a X\nat line 2", complete: true });
    expect(error?.nested).toMatchObject([
      { code: 5006, severity: "none", text: "at line 2", complete: true },
    ]);
  });

  it("ends an unterminated block at the start of the next block, so that later messages are not lost", () => {
    const messages = readMessages(
      [start(2200), "Progress(1)", start(2110, 1), "violated", end(2110)].join("\n"),
    );
    expect(messages.map(({ code, complete }) => [code, complete])).toEqual([
      [2200, false],
      [2110, true],
    ]);
  });

  it("ends an unterminated error at the next error", () => {
    const messages = readMessages(
      [start(1000, 1), "broken", start(2121, 1), "The behavior", end(2121)].join("\n"),
    );
    expect(messages.map(({ code, complete }) => [code, complete])).toEqual([
      [1000, false],
      [2121, true],
    ]);
  });

  it("returns the last block as incomplete if the output is truncated", () => {
    expect(readMessages(`${block(2185, "Starting")}\n${start(2217, 4)}\n1: <Initial pred`)).toMatchObject([
      { code: 2185, complete: true },
      { code: 2217, severity: "state", text: "1: <Initial pred", complete: false },
    ]);
  });

  it("ignores an end marker without a start marker, and accepts unknown codes and severities", () => {
    expect(readMessages(`${end(17)}\n${start(-1, 9)}\nx\n${end(-1)}`)).toMatchObject([
      { code: -1, severity: "none", text: "x", complete: true },
    ]);
  });

  it("does not mistake a marker inside a printed value for a real marker", () => {
    const forged = `/\\ x = "${start(2193)}"`;
    expect(readMessages(`${start(2217, 4)}\n1: <Initial predicate>\n${forged}\n${end(2217)}`)).toMatchObject([
      { code: 2217, text: `1: <Initial predicate>\n${forged}`, nested: [] },
    ]);
    expect(readMessages(`"${start(2193)}"`)).toEqual([]);
    expect(readMessages(`${start(2193)} and more`)).toEqual([]);
  });

  it("abandons an unterminated block that exceeds the size limit", () => {
    const line = "x".repeat(1024 * 1024);
    const parser = createMessageParser();
    parser.push(start(2217, 4));
    const items = Array.from({ length: 40 }, () => parser.push(line)).flat();
    expect(items.filter((item) => typeof item !== "string")).toHaveLength(1);
    expect(items.at(-1)).toBe(line);
  });

  it("recovers every well-formed block, regardless of the text between blocks", async () => {
    const text = fc.array(
      fc.string().filter((line) => !line.includes("@!@!@") && !line.includes("\n") && !line.includes("\r")),
      { maxLength: 4 },
    );
    const blocks = fc.array(fc.record({ code: fc.integer({ min: 0, max: 9999 }), body: text, after: text }));
    await fc.assert(
      fc.property(blocks, (inputBlocks) => {
        const output = inputBlocks
          .map(({ code, body, after }) => [block(code, ...body), ...after].join("\n"))
          .join("\n");
        expect(readMessages(output).map(({ code, complete }) => ({ code, complete }))).toEqual(
          inputBlocks.map(({ code }) => ({ code, complete: true })),
        );
      }),
    );
  });

  it("never throws and never loses a line of garbage", async () => {
    const marker = fc.constantFrom(start(1, 1), start(2), end(1), end(2), `: ${start(2)}`);
    const garbage = fc.integer({ min: 0 }).map((number) => `garbage ${number}`);
    await fc.assert(
      fc.property(fc.array(fc.oneof(marker, garbage)), (lines) => {
        const items = parse(lines.join("\n"));
        const text = items.map((item) => (typeof item === "string" ? item : item.text)).join("\n");
        expect(text.split("\n").filter((line) => line !== "")).toEqual(
          lines.filter((line) => line.startsWith("garbage")),
        );
      }),
    );
  });
});
