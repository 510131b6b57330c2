import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildSync, type BuildOptions } from "esbuild";
import { expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { packageRoot } from "../packageRoot.ts";
import { findUserLine, formatUserFrames, stackOf, withSourceFrames, withUserFrames } from "./userFrames.ts";

const root = directoryForSuite();
let count = 0;

/** Bundles and runs a program that throws on line 5 of lock.ts. */
const crash = (options: BuildOptions) => {
  const directory = path.join(root, `my app (${(count += 1)})`);
  mkdirSync(directory);
  const [source, outfile] = [path.join(directory, "lock.ts"), path.join(directory, "out", "bundle.mjs")];
  writeFileSync(
    source,
    'type A = 1;\n\n\nconst take = (a: A) => {\n  throw new Error("held" + a);\n};\n[1].map(take);',
  );
  buildSync({ entryPoints: [source], outfile, bundle: true, format: "esm", ...options });
  const { stderr } = spawnSync(process.execPath, [outfile], { encoding: "utf8" });
  return { stderr, outfile, file: path.relative(".", source).replaceAll(path.sep, "/") };
};

test.each<BuildOptions>([{ sourcemap: "inline" }, { sourcemap: true, minify: true, format: "cjs" }])(
  "finds the source line of a bundle with %o",
  (options) => {
    const { stderr, file } = crash(options);
    expect(findUserLine(stderr)).toEqual({ file, line: 5 });
  },
);

test("rewrites the output of a process", () => {
  const { stderr, file } = crash({ sourcemap: true });
  const output = withUserFrames(stderr.split(/\r?\n/)).join("\n");
  expect(output).toContain(`Error: held1\n    at take (${file}:5)\n    at ${file}:7\n\n`);
  expect(output).not.toContain("bundle");
});

test("translates the frames in a text, and keeps all that no source map resolves", () => {
  const { stderr, file } = crash({ sourcemap: true });
  expect(withSourceFrames(stderr)).toContain(`    at take (${file}:5)`);
  const others = "differs\n  at index 3\n    at f (/srv/app/a.js:1:2)\n    at g (node:fs:3:1)\n  at noon";
  expect(withSourceFrames(others)).toBe(others);
});

test.each([rmSync, (file: string) => writeFileSync(file, "{")])(
  "names a bundle without a valid map",
  (damage) => {
    const { stderr, outfile } = crash({ sourcemap: true });
    damage(`${outfile}.map`);
    expect(findUserLine(stderr)?.file).toMatch(/bundle\.mjs$/);
  },
);

test("omits the frames of Node, packages and the tool", () => {
  const files = ["node_modules/a/a.js", path.join(packageRoot(), "dist/tool.cjs"), "lock.js"];
  const stack = ["node:fs", ...files.map((file) => path.resolve(file))].map((file) => `  at f (${file}:3:1)`);
  expect(formatUserFrames(stack.join("\n"))).toBe("\nat f (lock.js:3)");
});

test("keeps the output of other languages", () => {
  const output = [
    "\tat a.Lock.take(Lock.java:3)",
    "   at ./src/lock.rs:3:5",
    "   at /app/lock.rs:3:5",
    " at 10:20:30",
  ];
  expect(withUserFrames(output)).toEqual(output);
});

test("ignores a stack that a message quotes, and values without a stack", () => {
  expect(findUserLine(stackOf(new Error("a\n    at /other.js:1:1")))?.file).toMatch(/userFrames\.test\.ts$/);
  expect([null, "text", { message: "", stack: 1 }].map(stackOf)).toEqual(["", "", ""]);
});
