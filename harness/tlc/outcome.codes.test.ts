import { describe, expect, it } from "vitest";
import { readMessages } from "./messages.ts";
import { classifyRun, type TlcOutcome } from "./outcome.ts";

/** Formats a message as TLC prints it with `-tool`. The lines may contain nested messages. */
const block = (code: string, ...lines: readonly string[]): string =>
  [`@!@!@STARTMSG ${code} @!@!@`, ...lines, `@!@!@ENDMSG ${code.replace(/:.*/, "")} @!@!@`].join("\n");

const outcomeOf = (status: number, ...blocks: readonly string[]): TlcOutcome =>
  classifyRun({
    command: ["java"],
    status,
    ended: "finished",
    durationMs: 1,
    outFile: "tlc.out",
    messages: readMessages(blocks.join("\n")),
    sanyText: "",
    stderrTail: "",
    module: "/specs/M.tla",
    config: "/specs/M.cfg",
  });

const categoryOf = (outcome: TlcOutcome): string => {
  if (outcome.kind === "violated") return outcome.violationKind;
  return outcome.kind === "inputError" ? (outcome.problems[0]?.code ?? "") : outcome.kind;
};

/**
 * TLC's error codes by category, for the versions from 1.7.4 to December 2026. Any other code indicates a
 * problem with the machine, and yields no verdict.
 */
const CODES: Readonly<Record<string, readonly number[]>> = {
  invariant: [2107, 2110],
  property: [2108, 2112, 2116],
  deadlock: [2114],
  assumption: [2104],
  assertion: [2132],
  postcondition: [2404, 2780],
  evaluation: [
    ...[1000, 1005, 2102, 2105, 2106, 2109, 2111, 2113, 2115, 2133, 2136, 2139, 2141, 2142, 2143, 2144],
    ...[2145, 2147, 2148, 2154, 2155, 2156, 2157, 2158, 2164, 2165, 2169, 2170, 2172, 2176, 2177, 2178],
    ...[2179, 2180, 2181, 2182, 2183, 2184, 2215, 2246, 2247, 2248, 2250, 2251, 2252, 2260, 2261, 2265],
    ...[2266, 2280, 2282, 2283, 2405],
  ],
  CFG002: [5001],
  CFG010: [2227, 2231, 2232],
  CFG011: [2228, 2229, 2234, 2235],
  CFG032: [5002, 5003, 5004, 5005, 5006, 5007],
  CFG033: [2222],
  CFG034: [2223, 2224, 2225, 2226, 2242, 2245, 2281],
  CFG037: [
    ...[2146, 2149, 2230, 2233, 2236, 2237, 2241, 2243, 2253, 2255, 2257, 2258, 2259, 2272, 2273, 2274],
    ...[2279, 2284, 2288, 2300],
  ],
  SPC037: [2171, 3002],
  SPC038: [2140, 2213, 2214, 2238, 2239, 2240, 2244, 2249, 2301],
  SPC056: [2118, 2256],
  TLC001: [1101, 1102],
};

describe("each message code", () => {
  const categoryByCode = new Map(
    Object.entries(CODES).flatMap(([category, codes]) => codes.map((code) => [code, category])),
  );

  it("is classified as a violation, an error in the spec or cfg, or a stopped run", () => {
    const categories = Array.from({ length: 7000 }, (_, index) => index + 1000).map((code) => [
      code,
      categoryOf(outcomeOf(255, block(`${code}:1`, "Something."))),
    ]);
    expect(categories.filter(([, category]) => category !== "stopped")).toEqual(
      [...categoryByCode].sort(([left], [right]) => left - right),
    );
  });

  it("does not affect the outcome if its severity is warning", () => {
    const successMessages = [block("2193:0", "No error."), block("2186:0", "Finished.")];
    for (const code of categoryByCode.keys())
      expect(categoryOf(outcomeOf(0, block(`${code}:3`, "Careful."), ...successMessages))).toBe("finished");
  });
});

describe("messages of newer TLC versions", () => {
  const location = "line 17, col 9 to line 17, col 27 of module M";

  it("reports a false postcondition as a violation", () => {
    const outcome = outcomeOf(10, block("2404:1", `Postcondition Post at ${location} is false.`));
    expect(outcome).toMatchObject({ kind: "violated", name: "Post", locations: [{ line: 17 }], states: [] });
  });

  it("reports a postcondition that cannot be evaluated as an evaluation error", () => {
    const cause = block("2179:0", "The second argument of \\div is 0.");
    const text = `Evaluating postcondition Post at ${location} failed.`;
    const outcome = outcomeOf(10, block("2405:1", text, cause));
    expect(outcome).toMatchObject({ kind: "evaluation", locations: [{ line: 17 }] });
  });

  it("reports a _POSSIBLE predicate that was never witnessed as a violation", () => {
    const text = `The _POSSIBLE predicate Pred at ${location} was never witnessed.`;
    expect(outcomeOf(10, block("2780:1", text, "Others may be unwitnessed too"))).toMatchObject({
      kind: "violated",
      name: "Pred",
    });
  });

  it("reports the invariant if both an invariant and a postcondition are violated", () => {
    const outcome = outcomeOf(
      12,
      block("2110:1", "Invariant Inv is violated."),
      block("2121:1", "The behavior up to this point is:"),
      block("2217:4", "1: <Initial predicate>", "x = 0"),
      block("2404:1", `Postcondition Post at ${location} is false.`),
    );
    expect(outcome).toMatchObject({ name: "Inv", states: [{ action: null }] });
  });

  it("reports a lexical error in the cfg with its line", () => {
    const text = 'Lexical error at line 4, column 14.  Encountered: "\\n" (10), after : "\\"open"';
    const outcome = outcomeOf(151, block("5007:1", "TLC found an error in the configuration file:", text));
    expect(outcome).toMatchObject({ problems: [{ code: "CFG032", file: "/specs/M.cfg", line: 4 }] });
  });

  it("reports an action that is used as a property as an error in the cfg", () => {
    const text = `The formula Step at ${location} is an action-level formula (i.e., it contains no temporal operators).`;
    const outcome = outcomeOf(151, block("2272:1", text));
    expect(outcome).toMatchObject({ kind: "inputError", problems: [{ code: "CFG037" }] });
  });
});
