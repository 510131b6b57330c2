import { utimesSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { writeFiles } from "../fixtures/writeFiles.ts";
import { groupRotatedFiles } from "./rotatedLogs.ts";
import { checkRotatedLog } from "./rotationProblems.ts";

/** Returns the problems of files that form one log, one on each line. */
const problemsOf = async (files: readonly string[]): Promise<string> => {
  const [log = [], ...otherLogs] = groupRotatedFiles(files).logs;
  expect(otherLogs).toEqual([]);
  const { errors, warnings } = await checkRotatedLog(log, false);
  return [
    ...errors.map(({ message }) => `error: ${message}`),
    ...warnings.map(({ message }) => `warning: ${message}`),
  ].join("\n");
};

describe("from the names alone", () => {
  it.each([
    "app.log.3.gz app.log.2 app.log.1 app.log",
    "app.log.1 app.log.0 app.log",
    "app.log.8 app.log.7",
    "app.log-20261231 app.log-20270101 app.log",
    "app.log-20261206 app.log-20261213 app.log-20261220 app.log",
    "app.log-20261101 app.log-20261201 app.log-20270101 app.log",
    "app.log-20261220-23 app.log-20261221-00 app.log",
    "app.log-202651 app.log-202652 app.log",
    "app.log-1220 app.log",
    "app-2026-12-20-9.log app-2026-12-20-10.log app-2026-12-21-1.log app.log",
    "app-2026-12-20-4.log app-2026-12-21-5.log app.log",
    "app-2026-12-21T09-00-00-100.log app-2026-12-21T09-00-00-900.log app.log",
    "log20261220.txt log20261220_001.txt log20261221.txt",
  ])("accepts %s", async (names) => expect(await problemsOf(names.split(" "))).toBe(""));

  it.each([
    ["app.log-20261220 app.log-20261222.gz app.log", "2026-12-21"],
    ["app-30.12.2026.log app-01.01.2027.log", "2026-12-31"],
    ["app-05-01-2026.log app-05-03-2026.log", "2026-05-02"],
    ["app-2026-12-31.log app-2027-01-02.log", "2027-01-01"],
    ["a-2026-12-20-1.log a-2026-12-20-2.log a-2026-12-22-1.log", "2026-12-21"],
    ["app.log-20261129 app.log-20261206 app.log-20261220 app.log", "2026-12-13"],
    ["app.log-20261001 app.log-20261201 app.log", "2026-11"],
    ["app-2026-10.log app-2026-12.log app.log", "2026-11"],
    ["app.log-202650 app.log-202652 app.log", "the week of 2026-12-14"],
    ["app.log-20261220-09 app.log-20261220-14 app.log", "2026-12-20T10:00"],
  ])("warns about the hole in %s", async (names, date) =>
    expect(await problemsOf(names.split(" "))).toContain(`warning: the file for ${date} is missing between`),
  );

  it.each([
    ["app.log.3 app.log.1 app.log", "app.log.3 and app.log.1"],
    ["app.log.2.gz app.log", "app.log.2.gz and app.log"],
    ["app.3.log app.1.log app.log", "app.3.log and app.1.log"],
    ["a-2026-12-21-1.log a-2026-12-21-3.log", "a-2026-12-21-1.log and a-2026-12-21-3.log"],
    ["a-2026-12-21-9.log a-2026-12-21-11.log", "a-2026-12-21-9.log and a-2026-12-21-11.log"],
    ["a-2026-12-20-3.log a-2026-12-21-2.log", "a-2026-12-20-3.log and a-2026-12-21-2.log"],
    ["log20261220.txt log20261220_002.txt", "log20261220.txt and log20261220_002.txt"],
  ])("refuses %s", async (names, neighbors) => {
    expect(await problemsOf(names.split(" "))).toBe(
      `error: a file of this rotated log is missing between ${neighbors}`,
    );
  });

  it("refuses two files in the same place", async () => {
    expect(await problemsOf(["a.log", "a.log.1", "a.log.1.gz"])).toMatch(/^error: .* the same place/);
  });

  it.each([
    "app.log-1231 app.log-0101 app.log",
    "app.log-01022027 app.log-02012027 app.log",
    "app.log.1 app.log-20261221 app.log",
    "app.log.1 app.1.log app.log",
    "app-2026-12-21.log app-2026-12-21.log.1",
  ])("warns that the order of %s is a guess", async (names) => {
    expect(await problemsOf(names.split(" "))).toMatch(/^warning: .* the opposite order$/m);
  });
});

describe("with times", () => {
  it.each([
    (minute: number) => `2026-12-21 10:0${minute}:00,123 INFO started\n`,
    (minute: number) => `{"level":"info","time":"2026-12-21T10:0${minute}:00+01:00"}\n`,
    (minute: number) => `{"ts":${1797811200 + minute * 60}.5}\n`,
    (minute: number) => `level=info at=${1797811200000 + minute * 60_000}\n`,
  ])("lets the records confirm or refute the order", async (record) => {
    const check = (name: string, first: number, second: number): Promise<string> =>
      problemsOf(writeFiles({ [`${name}.1`]: record(first), [name]: record(second) }));
    expect(await check("a-2026-12-21.log", 1, 5)).toBe("");
    expect(await check("a.log", 5, 1)).toMatch(/^error: .* later timestamps$/);
    expect(await check("a.log", 2, 1)).toMatch(/^warning: .* later timestamps$/);
  });

  it("ignores times that may be data, or start again with the program", async () => {
    const record = (year: number): string => `{"due":"${year}-01-01T00:00:00Z","at":${year * 1000}}\n`;
    expect(await problemsOf(writeFiles({ "a.log.1": record(2030), "a.log": record(2020) }))).toBe("");
  });

  it("mentions a contradicting modification time", async () => {
    const files = writeFiles({ "a.log.2": "B\n", "a.log.1": "A\n", "a.log": "C\n" });
    utimesSync(files[1] ?? "", 1000, 1000);
    expect(await problemsOf(files)).toMatch(/^warning: .*a\.log\.2 precedes .* modified later$/);
  });
});

describe("a file that begins or ends within a line", () => {
  const syslog = (second: number): string =>
    ["a", "b", "Jul  7 10:00:00 c"].map((text) => `Jul  7 10:00:0${second} box app: ${text}\n`).join("");
  const docker = (log: string): string =>
    `${JSON.stringify({ log, stream: "stdout", time: "2026-05-04T08:00:00Z" })}\n`;

  it.each([
    ["2026-05-04T10:00:00Z user since ", "2020-01-01T00:00:00Z logged in\n", ""],
    ["2026-05-04T10:00:00Z user seen\n", "2020-01-01T00:00:00Z logged in\n", "error"],
    ["2026-05-04T10:00:00+05:3", "0 a\n2026-05-04T10:00:01+05:30 b\n", ""],
    [docker("banner\n"), docker("2026-01-01T10:00:01Z a\n"), ""],
    [syslog(5), syslog(1), "warning"],
    [docker("rest\n") + docker("2026-05-04 10:00:05 b\n"), docker("2026-05-04 10:00:01 a\n"), "warning"],
  ])("%j before %j gives %j", async (older, newer, expected) => {
    const problems = await problemsOf(writeFiles({ "app.log.1": older, "app.log": newer }));
    expect(problems.split(":")[0]).toBe(expected);
  });
});
