import { expect, test } from "vitest";
import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import { SeamCheck } from "./fileSeams.ts";
import { RecordStream } from "./recordStream.ts";

type Files = Readonly<Record<string, readonly string[]>>;

/** Each line is a time, such as `14 23:59` in May 2026, and perhaps more text. No scanner knows the `declared` layout. */
const doubtsOf = (files: Files, times: "printed" | "declared"): string => {
  const [log = [], ...others] = groupRotatedFiles(Object.keys(files)).logs;
  expect(others).toEqual([]);
  const messages: string[] = [];
  const stream = new RecordStream(log.at(-1) ?? "");
  const seams = new SeamCheck(log.at(-1) ?? "", ({ message }) => messages.push(message));
  const print = (line: string): string => {
    const time = `2026-05-${line.slice(0, 8)}:00`;
    return `${times === "printed" ? time : `t${Date.parse(`${time}Z`).toString(36)}`} step${line.slice(8)}\n`;
  };
  const parts = log.map((file) =>
    stream.push({ file, lineOffset: 0, text: (files[file] ?? []).map(print).join("") }),
  );
  for (const { file, records, hasNextFile } of [...parts, stream.end()].flatMap((part) =>
    part.ok ? part.value : [],
  )) {
    for (const record of records)
      seams.add(file, record, times === "printed" ? {} : { at: Number.parseInt(record.text.slice(1), 36) });
    if (hasNextFile) seams.endFile(file);
  }
  return messages.join("\n");
};

const MISSING = /^a file seems to be missing/;
const NONE = /^$/;

test.for<readonly [string, RegExp, Files]>([
  ["the next day", NONE, { "a.log.2026-05-13": ["13 01:00"], "a.log": ["14 23:00"] }],
  ["a missing day", MISSING, { "a.log.2026-05-13": ["13 23:00"], "a.log": ["15 00:00"] }],
  ["the date of the rotation", NONE, { "a.log-20260514": ["13 03:01", "14 02:59"], "a.log": ["14 03:01"] }],
  ["a missing rotation", MISSING, { "a.log-20260514": ["13 03:01", "14 02:59"], "a.log": ["15 02:50"] }],
  ["the next hour in another zone", NONE, { "a.log.2026-05-13_12": ["13 10:01"], "a.log": ["13 11:59"] }],
  ["a missing hour", MISSING, { "a.log.2026-05-13_12": ["13 10:59"], "a.log": ["13 12:00"] }],
  [
    "a quiet weekend",
    NONE,
    { "a.log-20260503": ["01 10:00"], "a.log-20260510": ["08 10:00"], "a.log": ["11 10:00"] },
  ],
  [
    "a missing week",
    MISSING,
    { "a.log-20260503": ["01 10:00"], "a.log-20260510": ["08 10:00"], "a.log": ["18 10:00"] },
  ],
  ["an empty day", NONE, { "a.log.2026-05-13": ["13 10:00"], "a.log.2026-05-14": [], "a.log": ["15 10:00"] }],
  ["an archive", MISSING, { "2026-05/a-05-13-2026-1.log.gz": ["13 10:00"], "a.log": ["15 10:00"] }],
  ["a pause between numbered files", NONE, { "a.log.1": ["01 10:00"], "a.log": ["20 10:00"] }],
  ["a late line", NONE, { "a.log.1": ["01 10:00", "01 10:01", "01 10:02"], "a.log": ["01 10:01 b"] }],
  ["an overlap", /count twice/, { "a.log.1": ["01 10:00", "01 10:01", "01 10:02"], "a.log": ["01 10:01"] }],
  ["a copy", /count twice/, { "a.log.1": ["01 10:00"], "a.log": ["01 10:00", "01 10:01"] }],
  [
    "numbers that count upwards",
    /later timestamps/,
    { "a.log.2": ["01 10:05"], "a.log.1": ["01 10:00"], "a.log": ["01 10:09"] },
  ],
])("%s gives %s", ([, expected, files]) => {
  expect(doubtsOf(files, "printed")).toMatch(expected);
  expect(doubtsOf(files, "declared")).toMatch(expected);
});

test.for([
  ["a.log-1231", "a.log-0101"],
  ["a.log.1", "a.log-20261221"],
  ["a-2026-12-21.log.1", "a-2026-12-21.log"],
  ["a-01-02-2026.log", "a-02-01-2026.log"],
])("only declared times confirm the order of %s and %s", (names) => {
  const [older = "", newer = ""] = groupRotatedFiles([...names, "a.log"]).logs[0] ?? [];
  const files = { [older]: ["01 10:00"], [newer]: ["01 10:01"], "a.log": ["01 10:02"] };
  expect(doubtsOf(files, "printed")).toMatch(/opposite order$/);
  expect(doubtsOf(files, "declared")).toBe("");
  expect(doubtsOf({ ...files, [older]: ["01 10:02 b"] }, "declared")).toMatch(/later timestamps$/);
});
