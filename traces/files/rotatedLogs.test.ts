import { describe, expect, test } from "vitest";
import { latestFiles, groupRotatedFiles } from "./rotatedLogs.ts";

/**
 * Groups the files after sorting them by name, and returns each log as a space-separated list of its files.
 */
const groupedLogs = (...files: readonly string[]): readonly string[] =>
  groupRotatedFiles(files.toSorted()).logs.map((log) => log.join(" "));

describe("orders the files of one log from oldest to newest", () => {
  test.each([
    // These names are produced by logrotate.
    ["app.log.10", "app.log.9", "app.log.1", "app.log"],
    ["app.log.3.gz", "app.log.2.gz", "app.log.1", "app.log"],
    ["app.log.1", "app.log.0", "app.log"],
    ["app.log.2", "app.log.1"],
    ["app.10.log.gz", "app.2.log", "app.1.log", "app.log"],
    ["syslog.2.gz", "syslog.1", "syslog"],
    ["messages-20261220.gz", "messages-20261221", "messages"],
    ["app.log-20261130", "app.log-20261221", "app.log"],
    ["app-20261220.log.gz", "app-20261221.log", "app.log"],
    ["app.log.20261220", "app.log.20261221", "app.log"],
    ["app.log-2026-12-20", "app.log-2026-12-21", "app.log"],
    ["app.log-20261220-09", "app.log-20261220-10", "app.log-20261221-01", "app.log"],
    ["app.log-2026122009", "app.log-2026122010", "app.log"],
    ["app.log-1797811200", "app.log-1797897600", "app.log"],
    ["app-1797811200.log", "app-1797897600.log", "app.log"],
    ["app.log-202651", "app.log-202652", "app.log"],
    ["app.log-1220", "app.log-1221", "app.log"],
    ["app.log-20261220", "app.log-20261221"],
    // These names are produced by other tools.
    ["app.log.2026-12-20", "app.log.2026-12-21", "app.log"],
    ["app.log.2026-12-21_09-00", "app.log.2026-12-21_10-00", "app.log"],
    [
      "app-2026-12-20-2.log",
      "app-2026-12-21-1.log",
      "app-2026-12-21-2.log",
      "app-2026-12-21-10.log",
      "app.log",
    ],
    ["app.2026-12-20.log", "app.2026-12-21.log"],
    ["app-2026-12-21.9.log.gz", "app-2026-12-21.10.log.gz", "app.log"],
    ["app-2026-12-21T09-00-00.000.log.gz", "app-2026-12-21T10-00-00.000.log", "app.log"],
    ["app-out-0__2026-12-20_00-00-00.log", "app-out-0__2026-12-21_00-00-00.log", "app-out-0.log"],
    ["2026-12-20.log", "2026-12-21.log"],
    ["2026-12-20-app.log", "2026-12-21-app.log", "app.log"],
    ["app.2026-12-20.log", "app.2026-12-21.log.1", "app.2026-12-21.log"],
    ["app-2026-12-21T09-00-00.173-size.log.zst", "app-2026-12-21T10-00-00.002-time.log", "app.log"],
    ["app-2026-12-21T09-00-00.173-time.log", "app-2026-12-21T10-00-00.002-size.log"],
    ["app.log-2026-12-21T09-00-00.173-size.gz", "app.log"],
    ["log20261220.txt", "log20261220_001.txt", "log20261221.txt"],
    ["0.log.20261221-090000.gz", "0.log.20261221-100000", "0.log"],
    ["0.log.20260813-190507", "0.log.20260813-195952", "0.log.20260813-200004", "0.log"],
    ["@400000006767a0f9ffffffff.s", "@400000006767a0fa00000001.u", "current"],
    ["app-12-31-2026-2.log", "app-12-31-2026-10.log", "app-01-01-2027-1.log", "app.log"],
    ["app.log.31.01.2026", "app.log.01.02.2026", "app.log"],
    ["app.log-31122026.gz", "app.log-01012027", "app.log"],
    ["node1-31Mar2026.log", "node1-01Apr2026.log", "node1.log"],
    ["app-2026-Mar-31.log", "app-2026-Apr-01.log"],
    // These rotated files are in another directory.
    ["2026-05/app-05-31-2026-1.log.gz", "2026-06/app-06-01-2026-1.log.gz", "app.log"],
    ["logs/old/app.log.2.gz", "logs/old/app.log.1", "logs/app.log"],
    ["/old/app.log-20261221", "/var/log/app.log"],
  ])("%s %s", (...files) => expect(groupedLogs(...files)).toEqual([files.join(" ")]));

  test("including a full file that was renamed within the same second", () => {
    const [first, later] = ["b.log.20261220_125141.17843.20261220_125141", "b.log.20261220_125141.17843"];
    expect(groupRotatedFiles([later, first], () => ({ earliest: 1, latest: 1 })).logs).toEqual([
      [first, later],
    ]);
  });
});

describe("keeps the logs of different processes separate", () => {
  test.each([
    ["node-1.log", "node-2.log"],
    ["node.1.log", "node.2.log"],
    ["server.log", "server1.log", "server2.log"],
    ["node-8080.log", "node-8081.log", "node.log"],
    ["a.log", "b.log-20261221"],
    ["app-error.log", "app-out.log"],
    ["n1/app.log", "n2/app.log"],
    ["rm.1", "rm.2"],
    ["app.ndjson.x", "b.ndjson.1"],
    ["2026-12-21/a.log", "2026-12-22/a.log"],
    ["10.0.0.1.log", "10.0.0.2.log"],
    ["app.log.17251", "app.log.17843"],
  ])("%s %s", (...files) => {
    expect(groupRotatedFiles(files)).toEqual({ logs: files.map((file) => [file]), ambiguous: [] });
  });

  test("and assigns each rotated file to the right log", () => {
    expect(groupedLogs("n1/a.log", "n1/a.log.1", "n2/a.log", "n2/a.log.1")).toEqual([
      "n1/a.log.1 n1/a.log",
      "n2/a.log.1 n2/a.log",
    ]);
    const movedFiles = ["logs/n1/a.log", "logs/n2/a.log", "old/n1/a.log.1", "old/n2/a.log.1"];
    expect(groupedLogs(...movedFiles)).toEqual([
      "old/n1/a.log.1 logs/n1/a.log",
      "old/n2/a.log.1 logs/n2/a.log",
    ]);
    expect(groupedLogs("b.20261220_125141.17843.log", "b.20261220_125143.17251.log")).toHaveLength(2);
  });
});

describe("when the file names are ambiguous", () => {
  const files = ["app-1.log", "app.log"];
  const timeRanges = (first: number, second: number) => (file: string) =>
    file === "app.log" ? { earliest: first, latest: first + 10 } : { earliest: second, latest: second + 10 };

  test("uses the timestamps in the files", () => {
    expect(groupRotatedFiles(files, timeRanges(20, 10))).toEqual({ logs: [files], ambiguous: [] });
    expect(groupRotatedFiles(files, timeRanges(10, 20))).toEqual({
      logs: [files.toReversed()],
      ambiguous: [],
    });
    expect(groupRotatedFiles(files, timeRanges(10, 15))).toEqual({
      logs: [["app.log"], ["app-1.log"]],
      ambiguous: [],
    });
  });

  test.each([
    ["app-1.log", "app.log"],
    ["rm.1", "rm"],
    ["app-2026-12-21T09-00-00.log", "app-2026-12-21T10-00-00.log"],
  ])("reports the ambiguity if there are no timestamps: %s %s", (...fileNames) => {
    const { logs: separateLogs, ambiguous } = groupRotatedFiles(fileNames);
    expect([separateLogs.length, ambiguous]).toEqual([2, [fileNames]]);
  });
});

test.each([
  ["app.2.log", "app.1.log"],
  ["app-2026-12-21T09-00-00.173.log", "app-2026-12-21T10-00-00.002.log"],
  ["old/app.log-1220", "old/app.log-1221"],
])("knows %s and %s as one log from a file in which the run has no events", (...files) => {
  expect(groupRotatedFiles(files).logs).toHaveLength(2);
  expect(groupRotatedFiles(files, undefined, ["app.log"]).logs).toEqual([files]);
  expect(groupRotatedFiles(files, undefined, [...files, "app.log"])).toEqual({
    logs: [files],
    ambiguous: [],
  });
});

test("represents each log by its latest file", () => {
  expect(latestFiles(["a.log", "a.log.1", "b-20261220.log", "b-20261221.log", "c"])).toEqual([
    ...["a.log", "b-20261221.log", "c"],
  ]);
});

test("a file without a name is not the current file of other logs", () => {
  expect(groupedLogs("", "app.log")).toEqual(["", "app.log"]);
});
