import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { atKey, withFields } from "../../../../traces/logs/partialValues.ts";
import type { Result } from "../../../../traces/problem.ts";
import { applyConfig } from "../../../cli/config/fixtures/settings.ts";
import { formatCheckReport } from "../../../report/text/checkText.ts";
import { loadSpec, type LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { createTestSession, SPEC_CACHE, validateRunsToReport } from "../../fixtures/validate.ts";
import { readSingleRun } from "../../fixtures/readSingleRun.ts";
import { EventsWithDoubts } from "../../../../traces/logs/converters/convertResult.ts";

const directory = directoryForSuite();
let depot: LoadedSpec;

const valueOf = <T>(result: Result<T>): T => {
  if (result.ok) return result.value;
  throw new Error(
    result.problems.map(({ code, message, repair }) => `${code} ${message}. ${repair}`).join("\n"),
  );
};

const declare = (config: object) => valueOf(applyConfig(config, depot));

const converter = (pattern: string, action: string, config = {}) => {
  const fromLog = declare({ patterns: { [pattern]: action }, ...config }).converters?.fromLog;
  return (record: unknown) => {
    const converted = fromLog?.convert(record, { file: "logs/t1.log", line: 1, earlier: [], isLast: false });
    const event = converted instanceof EventsWithDoubts ? converted.events : converted;
    // The width of a time is under a symbol.
    return event && Object.fromEntries(Object.entries(event));
  };
};

const writeLog = (name: string, ...lines: readonly string[]): string => {
  writeFileSync(path.join(directory, name), lines.map((line) => `${line}\n`).join(""));
  return path.join(directory, name);
};

const openRows = (length: number) =>
  Object.fromEntries(Array.from({ length }, (_, index) => [`row ${index}`, "?"]));

describe("patterns", () => {
  beforeAll(async () => {
    const [specFile, cfgFile] = ["tla", "cfg"].map(
      (type) => `${import.meta.dirname}/fixtures/Depot.${type}`,
    ) as [string, string];
    const session = { ...createTestSession(directory), ...SPEC_CACHE };
    depot = valueOf(await loadSpec({ specFile, cfgFile, needsAllDefinitions: true, ...session }));
  });

  test.each<readonly [string, string, unknown, object]>([
    ["{t} takes {kg}", "Load", "007 takes 007", { args: { t: "007", kg: 7 } }],
    ["takes {kg}", "Load | Dock", "takes 9007199254740993", { args: { kg: 9007199254740993n } }],
    ["says {text}", "Note", "says 12", { args: { text: "12" } }],
    ["{x} has {load[x]}", "Dock", "5 has 5", { state: atKey("5", { load: 5 }) }],
    ["{last.by}/{last.kg}", "Dock", "<nil>/2", { state: { last: withFields({ by: "None", kg: 2 }) } }],
    ["is {last}", "Dock", 'is Last { by: Some("a"), kg: 1 }', { state: { last: { by: "a", kg: 1 } } }],
    ["is {load}", "Dock", "is map[1:2]", { state: { load: new Map([["1", 2]]) } }],
    ["is {lane}", "Dock", "is dict_values(['a', '../b'])", { state: { lane: ["a", "../b"] } }],
    ["is {lane}", "Dock", 'is []string{"a"}', { state: { lane: ["a"] } }],
    ["is {last}", "Dock", "is &{by: kg:1}", { state: { last: { by: "", kg: 1 } } }],
    ["is {lane} *", "Dock", "is a,b now", { state: { lane: ["a", "b"] } }],
    ["{lane} wait", "Dock", "INFO a wait", { state: { lane: ["a"] } }],
    ["is {lane=lane}", "Dock", { msg: "is", lane: "a, b" }, { state: { lane: ["a", "b"] } }],
    ["is {bay}", "Dock", "is OptionalLong[7]", { state: { bay: "7" } }],
    ...["OptionalInt.empty", "Optional.absent()", "NULL", "(null)", "undefined", "<none>", "-"].map(
      (word) => ["is {bay}", "Dock", `is ${word}`, { state: { bay: "None" } }] as const,
    ),
    ["says {text}", "Note", "says undefined", { args: { text: "undefined" } }],
    ["in {t=@file}", "Arrive", "in", { args: { t: "t1" } }],
    ["in {t=@file}", "Arrive", { msg: "in", "@file": "a" }, { args: { t: "a" } }],
    ["in {kg=@file:t*.log}", "Load", "in", { args: { kg: 1 } }],
    ...[
      "Set(a, b)",
      "HashSet(a, b)",
      "List(a, b)",
      "Some(Set(a, b))",
      "map[a:{} b:{}]",
      "Set(2) { 'a', 'b' }",
    ].map((text) => ["is {notes}", "Dock", `is ${text}`, { state: { notes: ["a", "b"] } }] as const),
    ["is {notes} {lane}", "Dock", "is map[] Vector()", { state: { notes: [], lane: [] } }],
    ["is {lane}", "Dock", "is List([::1]:80)", { state: { lane: ["[::1]:80"] } }],
    [
      "is {load}",
      "Dock",
      "is Map(a -> 1, b:80 -> 2)",
      {
        state: {
          load: new Map([
            ["a", 1],
            ["b:80", 2],
          ]),
        },
      },
    ],
    ["is {last}", "Dock", "is Map(by -> None, kg -> 1)", { state: { last: { by: "None", kg: 1 } } }],
    ..."10.0.0.1:80 [::1]:80 fe80::a ann@host /var/a.log a-b_c.d Zoë 東京 O'Hara aa:bb:cc:dd:ee:ff sha:ab12 bmq://a/b YQ=="
      .split(" ")
      .map((id) => ["is {t}", "Arrive", `is ${id}`, { args: { t: id } }] as const),
    ['is <<"{t}">>', "Arrive", 'is <<"ann">>', { args: { t: "ann" } }],
    ["is <{t}>", "Arrive", "is <a;b>", { args: { t: "a;b" } }],
    ["is {t}", "Arrive", 'is "n2:denied"', { args: { t: "n2:denied" } }],
    ["is {notes}", "Dock", "is set()", { state: { notes: [] } }],
    ["[{bay}] [{lane}]", "Dock", "[a b] [a b]", { state: { bay: "a b", lane: ["a", "b"] } }],
    ["{@before.open} -> {open}", "Dock", "False -> true", { before: { open: false }, state: { open: true } }],
    ["{@args.size} of {@state.size}", "Greet", "1 of 2", { args: { size: 1 }, state: { size: 2 } }],
    [
      "{@time} {@run} {_} {t, @node} in",
      "Arrive",
      "1970-01-01 00:00:01.0005 r1 x 7 in",
      { at: "1000.5", run: "r1", node: "7", args: { t: "7" } },
    ],
    [
      "in {t=truck.id} {@seconds=ts} {lane=lane}",
      "Arrive",
      { msg: "in", ts: 1.5, truck: { id: 7 }, lane: [7] },
      { at: "1500", args: { t: "7" }, state: { lane: ["7"] } },
    ],
  ])("%s gives an event with the types of the spec", (pattern, action, record, event) => {
    expect(converter(pattern, action)(record)).toEqual({ action, ...event });
  });

  test("reads generated values as each language prints them", async () => {
    const convert = converter("lane={lane} bay={bay} kg={kg} notes={notes}.", "Load");
    const python = (text: string): string => `'${text.replaceAll(/['\\]/g, "\\$&")}'`;
    const quote = (text: string): string => JSON.stringify(text);
    const languages = [
      { id: python, text: python, separator: ", ", some: python, none: "None" },
      { id: String, text: quote, separator: " ", some: String, none: "<nil>" },
      { id: quote, text: quote, separator: ", ", some: (id: string) => `Some(${quote(id)})`, none: "None" },
      { id: String, text: quote, separator: ", ", some: (id: string) => `Optional[${id}]`, none: "null" },
    ];
    const ids = fc.oneof(
      fc.uuid(),
      fc.ipV4().map((host) => `${host}:80`),
      fc.nat().map(String),
    );
    const values = fc.record({
      lane: fc.array(ids),
      bay: fc.option(ids),
      kg: fc.bigInt(),
      notes: fc.array(fc.string()),
    });
    await fc.assert(
      fc.property(fc.constantFrom(...languages), values, (language, { lane, bay, kg, notes }) => {
        const { id, text, separator, some, none } = language;
        const line = `INFO lane=[${lane.map((item) => id(item)).join(separator)}] bay=${bay === null ? none : some(bay)} kg=${kg} notes=[${notes.map(text).join(separator)}].`;
        expect(convert(line)).toEqual({
          action: "Load",
          args: { kg: Number.isSafeInteger(Number(kg)) ? Number(kg) : kg },
          state: { lane, bay: bay ?? "None", notes },
        });
      }),
      { seed: 1, numRuns: 400 },
    );
  });

  test.each([
    ["is {kg}", "is 1.5", "has an integer"],
    ["is {kg}", "is 1,500", "has an integer"],
    ["is {kg}", "is None", "None or Nil"],
    ["is {open}", "is 1", "has a boolean"],
    ["is {lane} *", "is a, b", "has a collection"],
    ...["is a b", "is 1 and 2", "is a;b", "is none"].map((line) => ["is {lane} *", line, "has a collection"]),
    ["*{lane} wait", "a, b wait", "has a collection"],
    ["is {lane}", "is a,,b", "left out"],
    ["is {lane}", "is a,b,...", "has a collection"],
    ["is {lane}", "is a,b...", "left out"],
    ["is {lane} *", "is [a, b", "not closed"],
    ["is {t} *", 'is "a b', "not closed"],
    ["is {lane}", "is [a, ...]", "left out"],
    ["is {load}", "is {a=1, a=2}", "key twice"],
    ["{@time} is", "10:00:00 is", "a time needs"],
    ["{@time}*is", "2026-01-02 10:00:00 GMT+02:00 is", "a time needs"],
    ...["CET", "p.m.", "(EST)", "MESZ", "[+0200]", "America/New_York", "Eastern Standard Time"].map((end) => [
      "{@time}*is",
      `2026-01-02 10:00:00 ${end} is`,
      "write {@time:yyyy-MM-dd ",
    ]),
    ["* {t} is", "Thread-1 (worker) is", "no tuple"],
    ["is {notes}", "is map[a:true]", "not a map"],
    ["is {notes}", "is {'a': 1}", "not a map"],
    ["is {lane}", "is range(0, 3)", "not a list"],
    ["is {lane}", "is Err(1)", "not a list"],
    ["is {notes}", "is Some(1)", "has a collection"],
    ["is {notes}", "is Map(a -> 1)", "not a map"],
    ["is {lane}", "is Set(a, b)", "no set"],
    ["is {lane}", "is List(a b)", "without quotes"],
    ["is {lane}", 'is [<<"ann">>]', 'write <<"{NAME}">> in the pattern for each element'],
    ["is {load}", "is {<a>=1}", "without quotes"],
    ["is {t}", "is <unknown>", "write <{NAME}> in"],
    ["is {t}", "is 17/attempt=1", "write {NAME}/attempt={_} in"],
    ["is {t}", "is n2:denied", "write {NAME}:denied or n2:{NAME} in"],
    ...["17;retry", "n2(rejected)", "a->b", "n2:added", "a|b"].map((id) => [
      "is {@node}",
      `is ${id}`,
      "without quotes",
    ]),
    ["is {t=truck}", "is", "no field"],
  ])("%s refuses %s", (pattern, line, reason) => {
    expect(() => converter(pattern, "Load")(line)).toThrow(reason);
  });

  test.each([
    ["is {lane} *", 'is "a","b"'],
    ["is {lane},{kg}", "is 1,2,3"],
  ])("%s does not match %s", (pattern, line) => {
    expect(converter(pattern, "Load")(line)).toBeFalsy();
  });

  test.each<readonly [object, RegExp]>([
    [{ patterns: { "a {truck}": "Load" } }, /CFG120 .*"a {truck}".*Parameters: t, kg. Variables: .*lane/],
    [{ patterns: { "a {size}": "Greet" } }, /CFG120 .*ambiguous/],
    [{ patterns: { "a {load[t]}": "Load" } }, /CFG120 .*the key/],
    [{ patterns: { "{t} a {t}": "Load" } }, /CFG120 .*twice/],
    [{ patterns: { "{last} a {last.kg}": "Load" } }, /CFG120 .*twice/],
    [{ patterns: { "a {@before.bays}": null } }, /CFG120 .*names no variable/],
    [{ patterns: { a: "Load" }, header: "{truck}:" }, /CFG120 in the header "{truck}:"/],
    [{ patterns: { "a {t}": "Load" }, header: "{t}:" }, /CFG120 .*twice/],
    [{ fromLog: { command: ["a"] }, header: "{t}:" }, /CFG060.*header needs patterns/],
    [{ patterns: { a: "Loads" } }, /CFG120 .*Did you mean Load/],
    [{ patterns: { a: "Load", b: "?" } }, /CFG121 the row "b"/],
    [{ patterns: openRows(10) }, /"row 9"(?![^]*more open)/],
    [{ patterns: openRows(11) }, /"row 9"[^]*1 more open row/],
    [{ patterns: { a: "Load" }, constants: { Trucks: "ids" } }, /CFG085 .*Did you mean Truck/],
    [{ patterns: { a: "Load" }, fromLog: { command: ["a"] } }, /CFG060.*combined/],
  ])("refuses the config %j", (config, message) => {
    expect(() => declare(config)).toThrow(message);
  });

  const CONFIG = {
    patterns: {
      "{t} arrives; bay {bay}": "Arrive",
      "{bay} docks": "Dock",
      "{t} takes {kg}, has {load[t]}": "Load",
      "hello {d}": "Greet",
      "someone waves": "Greet",
      "health *": null,
    },
    constants: { Truck: "ids", Driver: "ids" },
  };

  test("a set of ids has those of arguments and states, but not the spec's own values", async () => {
    const read = async (...lines: readonly string[]) =>
      valueOf(await readSingleRun(writeLog("ids.log", ...lines), declare(CONFIG))).header.constants;
    expect(
      await read("b arrives; bay None", "None arrives; bay b", "a docks", "t2 docks", "hello 3f", "hello 12"),
    ).toEqual({
      Truck: { "#set": ["a", "b", "t2"] },
      Driver: { "#set": ["12", "3f"] },
    });
    await expect(read("someone waves")).rejects.toThrow(/CFG085 .*element of Driver/);
    await expect(read("a docks", "a leaves")).rejects.toThrow(/CFG095 .*matches no row/);
  });

  /** Returns the code of the first error, or else of the first doubt. */
  const codeOf = async (
    config: object,
    name: string,
    ...lines: readonly string[]
  ): Promise<string | undefined> => {
    const spec = applyConfig(config, depot);
    const run = spec.ok ? await readSingleRun(writeLog(name, ...lines), spec.value) : spec;
    return (run.ok ? run.value.records?.warnings : run.problems)?.[0]?.code;
  };

  test.each([
    [{}, "CFG095"],
    [{ "*": null }, "CFG122"],
    [{ "truck {_} not docks": null }, undefined],
  ])("with the rows %j, a line with the words of a step gives %j", async (rows, code) => {
    const patterns = { "truck {bay} docks": "Dock", ...rows };
    expect(await codeOf({ patterns }, "similar.log", "truck a docks", "truck a not docks")).toBe(code);
  });

  test("a header gives its values to the rows that have a use for them", async () => {
    const config = {
      header: ["{@time:yyyy~MM~dd HH:mm} <{t, @node}> {@run}:", "{@seconds} {t, @node}/{@run}/"],
      patterns: { "takes {kg}, has {load[t]}": "Load", docks: "Dock", "at *": null },
    };
    const lines = ["1970~01~01 00:01 <t1> r: takes 5, has 5", "  at Depot.java", "61.5 t2/r/docks"];
    const { events } = valueOf(await readSingleRun(writeLog("header.log", ...lines), declare(config)));
    expect(converter("docks", "Dock", config)(lines[2])).toMatchObject({ run: "r" });
    expect(events.map(({ event: { node, at, args, state } }) => ({ node, at, args, state }))).toEqual([
      { node: "t1", at: 60_000, args: { t: "t1", kg: 5 }, state: atKey("t1", { load: 5 }) },
      { node: "t2", at: 61_500 },
    ]);
    expect(await codeOf(config, "headless.log", lines[0] ?? "", "docks")).toBe("CFG073");
  });

  test.each([
    ["kg", "write log.kg for the inner one, or .kg for the outer one"],
    ["log.kg", 1],
    [".kg", 2],
    ["same", 3],
  ])("the field %s of a record in a wrapper is %s", (field, expected) => {
    const read = () =>
      converter(`in {kg=${field}}`, "Load")({ log: '{"msg":"in","kg":1,"same":3}\n', kg: 2, same: 3 });
    if (typeof expected === "string") expect(read).toThrow(expected);
    else expect(read()).toMatchObject({ args: { kg: expected } });
  });

  test.each<readonly [string, string | null, string, string | undefined]>([
    ["bay {bay}", null, "bay a", "CFG124"],
    ["{t} has {load[t]}", null, "a has 1", "CFG124"],
    ["{t} waits {minutes}", null, "a waits 1", undefined],
    ["{t} has {@before.load[t]} in {place}", null, "a has 1 in b", undefined],
    ["bay {@before.bay}", null, "old bay a", "CFG123"],
    ...[
      "a,2",
      "a|b",
      "a/try=1",
      "a(try=1)",
      "a(rejected)",
      "a:denied",
      "a->NO",
      "a!",
      "INFO:my-app:n1",
      "[INFO]a",
      "cn=a,ou=b",
    ].map((word) => ["in {t}", "Arrive", `in ${word}`, "CFG073"] as const),
    ["in {t}", "Arrive", "in INFO", "CFG125"],
    ...["db:80", '"a,b"'].map((word) => ["in {t}", "Arrive", `in ${word}`, undefined] as const),
    ...["10:00:00", "not"].map((text) => ["{t} arrives", "Arrive", `${text} arrives`, "CFG125"] as const),
    ...["10:00:00 INFO [main]", "10:00:00 [INFO]", "[]", "[object Object]"].map(
      (text) => ["{t} arrives", "Arrive", `${text} arrives`, "CFG073"] as const,
    ),
    ["{t} arrives", "Arrive", "10:00:00 INFO org.acme.Depot: arrives", "CFG125"],
    ["{t} arrives", "Arrive", "10:00:00 INFO 10.0.0.1:80 arrives", undefined],
    ["in {t}", "Arrive", "in  rejected", "CFG125"],
    ["in {t},*", "Arrive", "in a,2", undefined],
    ["in {t} now", "Arrive", "in a,ok=false now", "CFG073"],
    ["in {t}", "Arrive", "in a,pid=1", "CFG073"],
    ["in {_} {t} *", "Arrive", "in\t\ta\tb\tc", "CFG125"],
    ["in\t{_}\t{t}", "Arrive", "in\t\ta\tb", "CFG125"],
    ["in\t{t}\t*", "Arrive", "in\t\ta\tb\tc", "CFG125"],
    ["in\t{_}\t{t}\t{_}", "Arrive", "in\t\ta\tb", undefined],
    ["in\t\t{t}", "Arrive", "in\t\ta", undefined],
    ["in-{_}-{t}-*", "Arrive", "in--5-1-ok", "CFG125"],
    ["bay {bay}", "Dock", 'bay ""', "CFG126"],
    ["{@time} AST in", "Dock", "2026-01-02 09:00:00 AST in", undefined],
    ["{@time} * in", "Dock", "2026-01-02 09:00:00 POST in", undefined],
    ...["null", "-", "Some(7)"].map((node) => ["in {@node}", "Dock", `in ${node}`, "CFG126"] as const),
    ["lane {lane}", "Dock", "lane Err([a])", "CFG125"],
    ["lane {lane}", "Dock", "lane [a]...", "CFG125"],
    ["in {t}", "Arrive", "10:00:00,123-INFO-app-in a", "CFG123"],
    ["in\t{t}\t{kg}", "Load", "in\ta\t\t5\t", "CFG125"],
    ["bay {bay}", "Dock", "bay unknown", "CFG126"],
    ["{@time} in", "Dock", "Mar  1 00:00:01 in", "CFG127"],
    ["{@time} in", "Dock", "Mar  1 00:00:02 in", undefined],
  ])("the row %j: %j has an error or a doubt about %j: %s", async (pattern, action, line, code) => {
    const config = { patterns: { [pattern]: action, docks: "Dock" }, skew: 1000, timeZone: "UTC" };
    expect(await codeOf(config, "doubt.log", "docks", line)).toBe(code);
  });

  test.each(["-", "NULL", "undefined"])(
    "%s is an id, with a doubt, once an argument has it",
    async (word) => {
      const { header, events, records } = valueOf(
        await readSingleRun(
          writeLog("none.log", `a arrives; bay ${word}`, `${word} arrives; bay None`, `${word} docks`),
          declare(CONFIG),
        ),
      );
      expect(header.constants?.["Truck"]).toEqual({ "#set": [word, "a"].toSorted() });
      expect(events.map(({ event }) => event.state?.["bay"])).toEqual(["None", "None", word]);
      expect(records?.warnings?.[0]).toMatchObject({ code: "CFG126", line: 2 });
    },
  );

  test.each([{ patterns: { "*": null } }, { patterns: {}, maySkip: ["*"] }])(
    "%j does not hide a line with the words of a step",
    async (config) => {
      const patterns = { "bay={bay} docks": "Dock", ...config.patterns };
      expect(await codeOf({ ...config, patterns }, "any.log", "bay=a docks", "bay= docks")).toBe("CFG122");
    },
  );

  test.each([
    ["a.error.log", "CFG125"],
    ["a.local.log", undefined],
  ])("a value from the name %s has the doubt %s", async (name, code) => {
    const spec = declare({ patterns: { "in {t=@file}": "Arrive" } });
    expect(valueOf(await readSingleRun(writeLog(name, "in"), spec)).records?.warnings?.[0]?.code).toBe(code);
  });

  test.each([
    ["{t} waits", "CFG124"],
    ["{visitor} waits", undefined],
  ])("with a set of ids, the row %j: null has the error %s", async (pattern, code) => {
    const patterns = { ...CONFIG.patterns, [pattern]: null };
    expect(await codeOf({ ...CONFIG, patterns }, "member.log", "a docks", "b waits")).toBe(code);
  });

  test.each<readonly [string, object, string]>([
    ["auto-docks", {}, "CFG123"],
    ["docks-request", { maySkip: ["health"] }, "CFG123"],
    ["pre-docks", { maySkip: ["*"] }, "CFG122"],
    ["pre-docks", { maySkip: () => true }, "CFG122"],
  ])("the line %s is no step of the row docks, and with %j is refused with %s", async (line, keys, code) => {
    expect(await codeOf({ patterns: { docks: "Dock" }, ...keys }, "split.log", "docks", line)).toBe(code);
  });

  const LARGE = { smallLogRecords: 0, countedRecords: 1 };

  test.each([
    ["a small log", "a", CONFIG, {}],
    ["a large log", "a", CONFIG, LARGE],
    ["a streamed log", "t1", { patterns: CONFIG.patterns }, LARGE],
  ])("in %s, a wrong value diverges, and the lines of each row are counted", async (_, id, config, sizes) => {
    const logs = [5, 6].map((kg) =>
      writeLog(
        `${kg}.log`,
        `${id} arrives; bay null`,
        "health ok",
        `${id} docks`,
        `${id} takes 5, has ${kg}`,
      ),
    );
    const acknowledge = ["CFG130", "CFG131"].map((code) => ({ code, reason: "There is only one truck." }));
    const report = await validateRunsToReport(logs, declare({ ...config, acknowledge }), {
      ...createTestSession(directory),
      ...sizes,
    });
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(["conforms", "diverges"]);
    expect(Object.values(report.traces[0]?.records?.patterns ?? {})).toEqual([1, 1, 1, 0, 0, 1]);
    expect(formatCheckReport(report, false)).toContain(
      '2  "health *"\npatterns that matched nothing: "hello {d}", "someone waves"',
    );
  });
});
