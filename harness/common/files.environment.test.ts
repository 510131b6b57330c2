import path from "node:path";
import { describe, expect, it } from "vitest";
import { cacheDirectory, pathDirectories, cacheAdvice } from "./files.ts";
import { quoteCommand } from "./text.ts";

describe("cacheDirectory", () => {
  it("follows the convention of each operating system", () => {
    const env = { HOME: "/home/me", LOCALAPPDATA: "/local", XDG_CACHE_HOME: "/xdg" };
    expect(cacheDirectory(env, "linux")).toBe(path.join("/xdg", "tla-conformance"));
    expect(cacheDirectory({ HOME: "/home/me" }, "linux")).toBe(
      path.join("/home/me", ".cache", "tla-conformance"),
    );
    expect(cacheDirectory({ ...env, XDG_CACHE_HOME: "relative" }, "linux")).toContain(
      path.join("/home/me", ".cache"),
    );
    expect(cacheDirectory(env, "darwin")).toBe(path.join("/home/me", "Library", "Caches", "tla-conformance"));
    expect(cacheDirectory(env, "win32")).toBe(path.join("/local", "tla-conformance"));
  });
});

describe("pathDirectories", () => {
  it("drops empty entries, which would refer to the current directory", () => {
    expect(pathDirectories({ PATH: ["/a", "", "/b"].join(path.delimiter) })).toEqual(["/a", "/b"]);
    expect(pathDirectories({})).toEqual([]);
  });
});

describe("quoteCommand", () => {
  it("quotes arguments that a shell would interpret", () => {
    expect(quoteCommand(["java", "-cp", "a b", "it's", "$(rm x)", ""])).toBe(
      `java -cp 'a b' 'it'\\''s' '$(rm x)' ''`,
    );
  });
});

it.each(["linux", "win32"] as const)(
  "the variable that the advice names moves the cache on %s",
  (platform) => {
    const [, variable = ""] = cacheAdvice(platform).split(" ");
    expect(cacheDirectory({ [variable]: "/moved" }, platform)).toContain("moved");
  },
);

it("the advice on macOS names the cache directory", () => {
  expect(cacheAdvice("darwin")).toContain(cacheDirectory({ HOME: "~" }, "darwin"));
});
