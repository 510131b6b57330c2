import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { REFUSED_ENCODINGS } from "../../../traces/fixtures/fileEncodings.ts";
import { expandGlobs } from "../../cli/session/userFiles.ts";
import { LiveLogs } from "./liveLogs.ts";

let directory = "";
let logs: LiveLogs;
const pathOf = (name: string): string => path.join(directory, name);
const appendLines = (name: string, ...lines: readonly string[]): void =>
  appendFileSync(pathOf(name), lines.map((line) => `${line}\n`).join(""));
const rename = (from: string, to: string): void => renameSync(pathOf(from), pathOf(to));
const compress = (name: string): void => {
  writeFileSync(pathOf(`${name}.gz`), gzipSync(readFileSync(pathOf(name))));
  rmSync(pathOf(name));
};
const watchLogs = (...patterns: readonly string[]): void => {
  logs = new LiveLogs(() => expandGlobs(patterns.map(pathOf)));
};
/** Polls until there is no more input, and returns the new lines of each log, prefixed with its name. */
const readNewLines = async (): Promise<string> => {
  const lines: string[] = [];
  for (;;) {
    const { newLines, hasMore, problems } = await logs.poll();
    lines.push(...problems.map(({ message }) => message));
    for (const { log, text } of newLines)
      lines.push(`${path.basename(log)}:`, ...text.toString().trimEnd().split("\n"));
    if (!hasMore)
      return lines.filter((line, index) => !line.endsWith(":") || lines.indexOf(line) === index).join(" ");
  }
};

const mockOpenedStats = (fields: object): void => {
  const { open } = fs;
  vi.spyOn(fs, "open").mockImplementation(async (...args) => {
    const handle = await open(...args);
    const stat = handle.stat.bind(handle);
    vi.spyOn(handle, "stat").mockImplementation(async (options) =>
      Object.assign(await stat(options), fields),
    );
    return handle;
  });
  syncBuiltinESMExports();
};

beforeEach(() => {
  directory = mkdtempSync(path.join(os.tmpdir(), "live-"));
});
afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await logs.close();
  rmSync(directory, { recursive: true, force: true });
});

test("reads only complete lines, starting when the log is created", async () => {
  watchLogs("app.log");
  expect(await readNewLines()).toBe("");
  appendFileSync(pathOf("app.log"), "one\ntw");
  expect(await readNewLines()).toBe("app.log: one");
  expect(await readNewLines()).toBe("");
  appendFileSync(pathOf("app.log"), "o\n");
  expect(await readNewLines()).toBe("app.log: two");
});

describe.each(["app.log", "*.log", "*.log*", "*"])("with the pattern %s, reads each line once", (pattern) => {
  beforeEach(async () => {
    appendLines("app.log", "one");
    watchLogs(pattern);
    expect(await readNewLines()).toBe("app.log: one");
  });

  test("when the log is renamed, written to under its new name, and replaced", async () => {
    appendLines("app.log", "two");
    appendFileSync(pathOf("app.log"), "thr");
    rename("app.log", "app.log.1");
    appendFileSync(pathOf("app.log.1"), "ee");
    expect(await readNewLines()).toBe("app.log: two");
    writeFileSync(pathOf("app.log"), "");
    appendLines("app.log.1", "", "four");
    expect(await readNewLines()).toBe("app.log: three four");
    appendLines("app.log.1", "five");
    appendLines("app.log", "six");
    expect(await readNewLines()).toBe("app.log: five six");
    appendLines("app.log.1", "late");
    expect(await readNewLines()).toBe("app.log: late");
    expect(logs.doubts()).toEqual([]);
  });

  test("when the log is rotated twice between two polls, and compressed", async () => {
    appendLines("app.log", "two");
    rename("app.log", "app.log.1");
    appendLines("app.log", "three");
    compress("app.log.1");
    rename("app.log.1.gz", "app.log.2.gz");
    rename("app.log", "app.log.1");
    appendLines("app.log", "four");
    expect(await readNewLines()).toBe("app.log: two three four");
    compress("app.log.1");
    appendLines("app.log", "five");
    expect(await readNewLines()).toBe("app.log: five");
    expect(logs.doubts()).toEqual([]);
  });

  test("when the log is compressed before the program starts a new file", async () => {
    rename("app.log", "app.log.1");
    expect(await readNewLines()).toBe("");
    compress("app.log.1");
    expect(await readNewLines()).toBe("");
    appendLines("app.log", "two");
    expect(await readNewLines()).toBe("app.log: two");
  });

  test("when a file that was empty at the last poll is compressed", async () => {
    rename("app.log", "app.log.1");
    appendLines("app.log");
    expect(await readNewLines()).toBe("");
    appendLines("app.log", "two");
    rename("app.log.1", "app.log.2");
    rename("app.log", "app.log.1");
    compress("app.log.1");
    appendLines("app.log", "three");
    expect(await readNewLines()).toBe("app.log: two three");
    expect(logs.doubts()).toEqual([]);
  });

  test.each(["1", "one", "one\nmore"])("when the next file, with %j, is compressed too", async (text) => {
    rename("app.log", "app.log.2");
    appendLines("app.log.1", text);
    for (const name of ["app.log.2", "app.log.1"]) compress(name);
    expect(await readNewLines()).toBe(`app.log: ${text.replace("\n", " ")}`);
    expect(logs.doubts()).toEqual([]);
  });

  test("when the log has a temporary name while it is compressed", async () => {
    rename("app.log", "app.log123.tmp");
    appendLines("app.log", "two");
    expect(await readNewLines()).toBe("app.log: two");
    for (const length of [0, 12, Infinity]) {
      expect(logs.doubts()).toHaveLength(1);
      writeFileSync(pathOf("app.log.1.gz"), gzipSync("one\n").subarray(0, length));
      expect(await readNewLines()).toBe("");
    }
    expect(logs.doubts()).toEqual([]);
  });

  test("when an idle log is compressed one rotation later", async () => {
    for (let day = 10; day < 15; day += 1) {
      rename("app.log", `app.log-202612${day}`);
      appendLines("app.log");
      if (day > 10) compress(`app.log-202612${day - 1}`);
      expect(await readNewLines()).toBe("");
    }
    expect(logs.doubts()).toEqual([]);
  });

  test("when the program never reopens its log", async () => {
    for (let day = 10; day < 16; day += 1) {
      rename("app.log", `app.log-202612${day}`);
      appendLines("app.log");
      appendLines("app.log-20261210", `${day}`);
      expect(await readNewLines()).toBe(`app.log: ${day}`);
    }
  });

  test("when a compressed file is decompressed again", async () => {
    rename("app.log", "app.log.1");
    compress("app.log.1");
    appendLines("app.log", "two");
    expect(await readNewLines()).toBe("app.log: two");
    appendLines("app.log.1", "one");
    rmSync(pathOf("app.log.1.gz"));
    expect(await readNewLines()).toBe("");
    expect(logs.doubts()).toEqual([]);
  });

  test("when a path and its open file have different devices", async () => {
    mockOpenedStats({ dev: 0n });
    appendLines("app.log", "two");
    expect(await readNewLines()).toBe("app.log: two");
    rename("app.log", "app.log.1");
    appendLines("app.log", "three");
    expect(await readNewLines()).toBe("app.log: three");
    expect(logs.doubts()).toEqual([]);
  });

  test("when the log is rotated by date many times, and old files are deleted", async () => {
    for (let day = 10; day < 20; day += 1) {
      appendLines("app.log", `${day}`);
      rename("app.log", `app-202612${day}.log`);
      appendLines("app.log", `${day} and more`);
      expect(await readNewLines()).toBe(`app.log: ${day} ${day} and more`);
      if (day > 12) rmSync(pathOf(`app-202612${day - 3}.log`));
    }
    expect(logs.doubts()).toEqual([]);
  });

  test("when the log is copied and truncated", async () => {
    appendLines("app.log", "two");
    copyFileSync(pathOf("app.log"), pathOf("app.log.1"));
    truncateSync(pathOf("app.log"));
    expect(await readNewLines()).toBe("app.log: two");
    appendLines("app.log", "three");
    expect(await readNewLines()).toBe("app.log: three");
    expect(logs.lossReason()).toMatch(/app.log was truncated/);
    rename("app.log.1", "app.log.2");
    compress("app.log.2");
    copyFileSync(pathOf("app.log"), pathOf("app.log.1"));
    expect(await readNewLines()).toBe("");
    truncateSync(pathOf("app.log"));
    // The new content is longer than the content before the truncation.
    appendLines("app.log", "four", "five", "six");
    expect(await readNewLines()).toBe("app.log: four five six");
  });

  test("when a program without append mode continues to write after a truncation", async () => {
    truncateSync(pathOf("app.log"));
    writeFileSync(pathOf("app.log"), `${"\0".repeat(4)}two\n`);
    expect(await readNewLines()).toBe("app.log: two");
  });
});

test("reads rotated files first, including compressed ones, and reads a file that several patterns match once", async () => {
  appendLines("app.log.2", "one");
  compress("app.log.2");
  appendLines("app.log.1", "two");
  appendLines("app.log", "three");
  appendLines("b.log", "b");
  watchLogs("app.log", "*", "app.log");
  expect(await readNewLines()).toBe("app.log: one two three b.log: b");
  appendLines("c.log", "c");
  appendLines("app.log", "four");
  expect(await readNewLines()).toBe("app.log: four c.log: c");
});

test("reads every log on a file system without inode numbers, and refuses a rotation", async () => {
  appendLines("a.log", "a");
  appendLines("b.log", "b");
  const { stat } = fs;
  vi.spyOn(fs, "stat").mockImplementation(async (...args) =>
    Object.assign((await stat(...args)) ?? expect.unreachable(), { ino: 0n }),
  );
  mockOpenedStats({ ino: 0n });
  watchLogs("*.log");
  expect(await readNewLines()).toBe("a.log: a b.log: b");
  appendLines("a.log", "more");
  expect(await readNewLines()).toBe("a.log: more");
  rename("a.log", "a.log.1");
  appendLines("a.log", "new");
  expect(await readNewLines()).toContain("the log was rotated");
});

test("rejects compression formats other than gzip and zstd", async () => {
  writeFileSync(pathOf("app.log.1.xz"), Buffer.from("fd377a585a00", "hex"));
  watchLogs("*");
  expect(await readNewLines()).toMatch(/is a \.xz file/);
});

// A growing line with carriage returns may be a progress bar, whose newline is still to come.
test.each(REFUSED_ENCODINGS.filter(([cause]) => !cause.includes("carriage")))(
  "reports text that is appended later, with the cause: %s",
  async (cause, encode) => {
    appendLines("app.log");
    watchLogs("app.log");
    expect(await readNewLines()).toBe("");
    appendFileSync(pathOf("app.log"), encode("one\ntwo\n"));
    expect(await readNewLines()).toContain(cause);
  },
);

test("notices that lines may be lost if the last file read is deleted between two polls", async () => {
  appendLines("app.log", "one");
  watchLogs("app.log");
  expect(await readNewLines()).toBe("app.log: one");
  rmSync(pathOf("app.log"));
  appendLines("app.log.1", "two");
  appendLines("app.log", "three");
  expect(await readNewLines()).toBe("app.log: two three");
  expect(logs.lossReason()).toMatch("deleted before they were read");
});

test("lines may be lost if a log is rotated in a directory that cannot be listed", async () => {
  appendLines("app.log", "1");
  watchLogs("app.log");
  await readNewLines();
  rename("app.log", "app.log.1");
  appendLines("app.log", "2");
  // Permissions do not stop root from listing a directory.
  vi.spyOn(fs, "readdir").mockRejectedValue(new Error("permission denied"));
  syncBuiltinESMExports();
  expect(await readNewLines()).toBe("app.log: 2");
  expect(logs.lossReason()).toContain("cannot be listed");
});

const XZ = Buffer.from("fd377a585a00", "hex");

test.each([
  ["deleted", () => appendLines("app.log", "three"), "previous file was not found"],
  ["replaced by a copy", () => appendLines("app.log", "one", "two"), "read again"],
  ["compressed with xz", () => writeFileSync(pathOf("app.log.1.xz"), XZ), "could not be read"],
])("a log that is %s is in doubt", async (_, replace, message) => {
  appendLines("app.log", "one");
  watchLogs("app.log");
  await readNewLines();
  rmSync(pathOf("app.log"));
  replace();
  await readNewLines();
  expect(logs.doubts()[0]?.message).toContain(message);
});

test("does not read earlier or later files that the user has not passed", async () => {
  for (const day of [20, 21, 22]) appendLines(`app-2026-12-${day}.log`, `${day}`);
  watchLogs("app-2026-12-21.log");
  expect(await readNewLines()).toBe("app-2026-12-21.log: 21");
  compress("app-2026-12-20.log");
  appendLines("app-2026-12-23.log", "23");
  expect(await readNewLines()).toBe("");
  expect(logs.doubts()).toEqual([]);
});

test("reads each file once if rotated files have names in an unknown scheme", async () => {
  watchLogs("*");
  for (let index = 0; index < 20; index += 1) {
    appendLines("app.log", `${index}`);
    expect(await readNewLines()).toBe(`app.log: ${index}`);
    rename("app.log", `saved${index}`);
  }
  expect(logs.doubts()).toHaveLength(1);
});

test.each([
  ["a directory that was empty", ["app.log", "old/app.log*"], "old/app.log.1", 0],
  ["the directory of a link's target", ["old/link.log"], "app.log.1", 0],
  ["the directory of a target that is passed too", ["old/link.log", "app.log*"], "app.log.1", 0],
  ["an unknown scheme", ["app*"], "app-1.log", 2],
])("recognizes a compressed copy in %s", async (_, patterns, rotated, doubts) => {
  mkdirSync(pathOf("old"));
  symlinkSync(pathOf("app.log"), pathOf("old/link.log"));
  appendLines("app.log", "one");
  watchLogs(...patterns);
  await readNewLines();
  rename("app.log", rotated);
  compress(rotated);
  appendLines("app.log", "two");
  expect(await readNewLines()).toMatch(/^\w+\.log: two$/);
  expect(await readNewLines()).toBe("");
  expect(logs.doubts()).toHaveLength(doubts);
});

test("lists a directory only when that is due, or when the log has been replaced", async () => {
  appendLines("app.log", "one");
  watchLogs("app.log");
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  for (const _ of [1, 2]) await readNewLines();
  const readdir = vi.spyOn(fs, "readdir");
  syncBuiltinESMExports();
  await logs.poll({ mayBeLate: true });
  expect(readdir).not.toHaveBeenCalled();
  now.mockReturnValue(1);
  await logs.poll({ mayBeLate: true });
  expect(readdir).toHaveBeenCalledOnce();
  rename("app.log", "app.log.1");
  appendLines("app.log", "two");
  expect((await logs.poll({ mayBeLate: true })).newLines).toMatchObject([{ text: "two\n" }]);
});
