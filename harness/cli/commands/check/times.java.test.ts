import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../../traces/fixtures/thresholds.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";

const root = directoryForSuite();

const SPEC = String.raw`---- MODULE Door ----
VARIABLE isOpen
Init == isOpen = FALSE
Open == ~isOpen /\ isOpen' = TRUE
Close == isOpen /\ isOpen' = FALSE
Next == Open \/ Close
Closed == isOpen ~> ~isOpen
====`;

const ROWS = 'header: "{@time:dd.MM.yyyy HH:mm:ss[.SSS]}", patterns: { open: "Open", close: "Close" }';
const DEADLINE = "deadlines: { Closed: { ms: 300_000 } }";

/** Each log is a list of lines. The results are in the order of the names. */
const check = async (keys: string, logs: Readonly<Record<string, readonly string[]>>) => {
  const files = {
    "Door.tla": SPEC,
    "Door.cfg": `INIT Init NEXT Next ${keys.includes("deadlines") ? "PROPERTY Closed" : ""}`,
    "conformance.config.mjs": `export default { spec: "Door.tla", cfg: "Door.cfg", ${keys} };`,
    ...Object.fromEntries(
      Object.entries(logs).map(([name, lines]) => [`logs/${name}.log`, `${lines.join("\n")}\n`]),
    ),
  };
  return (await checkFiles(root, files, ["logs"])).results;
};

/** Opens and closes the door in turn. */
const on = (day: string, ...clocks: readonly string[]): readonly string[] =>
  clocks.map((clock, index) => `${day}.2026 ${clock} ${index % 2 === 0 ? "open" : "close"}`);

test("a missing zone is reported once, with a line", async () => {
  const logs = { a: on("04.05", "10:00:00"), b: on("04.05", "10:00:01") };
  const text = await check(`${ROWS}, merge: false, ${DEADLINE}`, logs).then(String, String);
  expect(text.match(/CFG135.*\n.*/g)).toEqual([expect.stringContaining("04.05.2026 10:00:0")]);
});

describe.for([
  ["read whole", {}],
  ["streamed", { smallLogRecords: 0 }],
] as const)("logs that are %s", { tags: "nightly" }, ([, thresholds]) => {
  const resultsOf: typeof check = (keys, logs) => withThresholds(thresholds, () => check(keys, logs));

  test("meet a deadline across a change of the clocks, unless their ranges leave that open", async () => {
    const logs = {
      a: on("29.03", "01:59:58", "03:00:01"),
      b: on("25.10", "02:15:00", "02:16:00", "02:59:58", "02:00:01", "02:30:00", "02:31:00"),
      c: on("25.10", "02:30:00", "02:00:01"),
      d: on("25.10", "02:10:00", "02:10:05"),
      e: on("04.05", "10:00:00", "10:04:59"),
      f: on("04.05", "10:00:00", "10:05:00"),
      g: on("04.05", "10:00:00", "10:05:01"),
    };
    expect(await resultsOf(`${ROWS}, merge: false, timeZone: "Europe/Berlin", ${DEADLINE}`, logs)).toEqual(
      "conforms conforms diverges CFG129 conforms VAC015 diverges".split(" "),
    );
  });

  test.for(["04.05", "25.10"])("are in doubt if the verdict rests on a late line on %s", async (day) => {
    const logs = {
      a: on(day, "02:10:05", "02:10:03"),
      b: on(day, "02:10:03", "02:10:05").toReversed(),
      c: on(day, "02:10:03", "02:10:05"),
    };
    expect(await resultsOf(`${ROWS}, merge: false, timeZone: "Europe/Berlin"`, logs)).toEqual(
      "CFG128 CFG128 conforms".split(" "),
    );
  });

  test.for([
    ["10:00:04", "conforms"],
    ["10:00:03", "diverges"],
  ])("with skew, let the door close at 10:00:05 before it opens at %s: %s", async ([clock = "", result]) => {
    const logs = { a: on("04.05", "10:00:00", "10:00:05"), b: on("04.05", clock, "10:00:09") };
    expect(await resultsOf(`${ROWS}, merge: true, skew: 100, timeZone: "UTC"`, logs)).toEqual([result]);
  });

  test("are in doubt if the verdict rests on a line that is repeated with a precise time", async () => {
    const [open = "", close = ""] = on("04.05", "10:00:00.120", "10:00:00.120");
    const logs = {
      a: [open, open, close],
      b: [open, close, open, close],
      c: [open, "04.05.2026 10:00:00.121 close", open],
      d: [open, "04.05.2026 10:00:00.121 open", open],
      e: ["04.05.2026 10:00:00 open", "04.05.2026 10:00:00 open"],
    };
    expect(await resultsOf(`${ROWS}, merge: false`, logs)).toEqual(
      "CFG128 conforms CFG128 diverges diverges".split(" "),
    );
  });
});
