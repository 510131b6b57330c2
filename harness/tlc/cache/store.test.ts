import { execFileSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { parseJson } from "../../../traces/format/parseJson.ts";
import { sha256, openStore, type StoreLimits } from "./store.ts";

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

const LIMITS: StoreLimits = { maxEntries: 100, maxTotalBytes: 1e6, maxEntryBytes: 10_000, isSharded: true };
const open = (limits: Partial<StoreLimits> = {}) =>
  openStore(path.join(root, "cache"), { ...LIMITS, ...limits });
const fileOf = (key: string): string => path.join(root, "cache", key.slice(0, 2), `${key}.json`);
const identity = (payload: unknown): unknown => payload;
const codes = (store: Awaited<ReturnType<typeof open>>) => store.problems().map(({ code }) => code);

const [KEY, OTHER_KEY] = [sha256("one"), sha256("other")];

describe("a store", () => {
  it.skipIf(process.platform === "win32")(
    "keeps other users out of a new or an existing directory",
    async () => {
      const directory = path.join(root, "cache");
      await open();
      expect(statSync(directory).mode & 0o777).toBe(0o700);
      chmodSync(directory, 0o755);
      await open();
      expect(statSync(directory).mode & 0o777).toBe(0o700);
    },
  );

  it("returns a saved entry after it is reopened, and nothing for other keys", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.string(), async (payload, name) => {
        const expected: unknown = parseJson(JSON.stringify(payload));
        // All iterations share one directory, so the absent key needs a prefix that no iteration saves.
        const [present, absent] = [sha256(`present ${name}`), sha256(`absent ${name}`)];
        (await open()).put(present, payload);
        const store = await open();
        expect(store.get(present, (value) => [value])).toEqual([expected]);
        expect(store.get(absent, identity)).toBeUndefined();
        expect(store.problems()).toEqual([]);
      }),
      { numRuns: 50 },
    );
  });

  it("leaves no partial file, and ignores partial files of other processes", async () => {
    const store = await open();
    store.put(KEY, 1);
    expect(readdirSync(path.dirname(fileOf(KEY)))).toEqual([`${KEY}.json`]);
    writeFileSync(`${fileOf(KEY)}.1.part`, "half");
    expect([store.get(KEY, identity), store.get(OTHER_KEY, identity), codes(store)]).toEqual([
      1,
      undefined,
      [],
    ]);
  });

  it("lets several instances share a directory, and each reads complete entries", async () => {
    const stores = await Promise.all(Array.from({ length: 4 }, () => open()));
    for (let round = 0; round < 50; round += 1)
      for (const store of stores) {
        store.put(KEY, { round, long: "x".repeat(round * 100) });
        for (const reader of stores) expect(reader.get(KEY, identity)).toMatchObject({ round });
      }
    expect(stores.flatMap(codes)).toEqual([]);
  });

  it("does not save an entry that exceeds the size limit", async () => {
    const store = await open();
    store.put(KEY, "x".repeat(20_000));
    expect([store.get(KEY, identity), existsSync(fileOf(KEY)), codes(store)]).toEqual([undefined, false, []]);
  });
});

describe("an invalid entry", () => {
  const corruptions: Readonly<Record<string, (file: string) => void>> = {
    "that is empty": (file) => writeFileSync(file, ""),
    "that is truncated": (file) => truncateSync(file, readFileSync(file).length - 1),
    "that is truncated in its first line": (file) => truncateSync(file, 20),
    "that is one byte too long": (file) => writeFileSync(file, `${readFileSync(file, "utf8")} `),
    "with a modified payload": (file) =>
      writeFileSync(file, readFileSync(file, "utf8").replace("right", "wrong")),
    "for a different key": (file) => writeFileSync(file, readFileSync(fileOf(OTHER_KEY))),
    "with a different format version": (file) =>
      writeFileSync(file, readFileSync(file, "utf8").replace("cache 1", "cache 0")),
    "that is not JSON": (file) => writeFileSync(file, "no JSON at all\nnor here"),
    "that is not text": (file) => writeFileSync(file, Buffer.from([0xff, 0xfe, 0, 10, 0xc3])),
    "that is huge": (file) => writeFileSync(file, "x".repeat(100_000)),
    "that is a directory": (file) => {
      rmSync(file);
      mkdirSync(path.join(file, "in"), { recursive: true });
    },
    "that is a symbolic link": (file) => {
      rmSync(file);
      symlinkSync(fileOf(OTHER_KEY), file);
    },
    "that is a named pipe": (file) => {
      rmSync(file);
      execFileSync("mkfifo", [file]);
    },
  };

  it.each(Object.entries(corruptions))(
    "%s is discarded, reported once, and can be saved again",
    async (_name, corrupt) => {
      const writer = await open();
      for (const key of [KEY, OTHER_KEY]) writer.put(key, { it: "right", key });
      corrupt(fileOf(KEY));
      const store = await open();
      expect(store.get(KEY, identity)).toBeUndefined();
      expect(store.get(KEY, identity)).toBeUndefined();
      expect(existsSync(fileOf(KEY))).toBe(false);
      expect(codes(store)).toEqual(["CAC001"]);
      store.put(KEY, "again");
      expect([store.get(KEY, identity), store.get(OTHER_KEY, identity)]).toEqual([
        "again",
        { it: "right", key: OTHER_KEY },
      ]);
    },
  );
});

describe("an unusable cache directory", () => {
  it.each(["a file in its place", "a file above it"])(
    "causes one warning and no error if there is %s",
    async (obstacle) => {
      const file = path.join(root, "file");
      writeFileSync(file, "");
      const store = await openStore(obstacle.includes("above") ? path.join(file, "cache") : file, LIMITS);
      store.put(KEY, 1);
      store.put(OTHER_KEY, 1);
      store.close();
      expect([store.get(KEY, identity), codes(store)]).toEqual([undefined, ["CAC002"]]);
    },
  );

  it("is recreated if it is deleted while in use", async () => {
    const store = await open();
    rmSync(path.join(root, "cache"), { recursive: true });
    store.put(KEY, 1);
    expect(store.get(KEY, identity)).toBe(1);
    rmSync(path.join(root, "cache"), { recursive: true });
    store.close();
    expect(codes(store)).toEqual([]);
  });
});

describe("eviction", () => {
  const keys = Array.from({ length: 12 }, (_, index) => `ab${index.toString(16).padStart(62, "0")}`);
  const countEntries = (): number => readdirSync(path.join(root, "cache", "ab")).length;
  const fill = async (limits: Partial<StoreLimits>) => {
    const store = await open(limits);
    for (const [index, key] of keys.entries()) {
      store.put(key, "x".repeat(100));
      utimesSync(fileOf(key), 1000 + index, 1000 + index);
    }
    return store;
  };

  it("removes the oldest entries when the store is closed", async () => {
    const store = await fill({ maxEntries: 8 });
    expect(countEntries()).toBe(12);
    store.close();
    expect(readdirSync(path.join(root, "cache", "ab")).sort()).toEqual(
      keys.slice(-6).map((key) => `${key}.json`),
    );
  });

  it("also enforces the limit on the total size", async () => {
    (await fill({ maxTotalBytes: 2000 })).close();
    expect([countEntries() > 0, countEntries() < 8]).toEqual([true, true]);
  });

  it("keeps recently used entries", async () => {
    const store = await fill({ maxEntries: 8 });
    expect(store.get(keys[0] ?? "", identity)).toBeDefined();
    store.close();
    expect(existsSync(fileOf(keys[0] ?? ""))).toBe(true);
  });

  it("is skipped if the store has added no entry", async () => {
    await fill({ maxEntries: 8 });
    (await open({ maxEntries: 8 })).close();
    expect(countEntries()).toBe(12);
  });
});
