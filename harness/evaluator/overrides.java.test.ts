import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { createTestSession, validateWithSpec, withTempDir } from "../check/fixtures/validate.ts";
import { loadPlainSpec } from "../check/fixtures/testSpec.ts";

const hasCompiler = spawnSync("javac", ["-version"]).status === 0;

const FILES = {
  "Native.java": `import tlc2.value.impl.*;
    public class Native {
      public static Value ReadByte(Value unused) throws Exception {
        Process child = new ProcessBuilder("cat").redirectInput(ProcessBuilder.Redirect.INHERIT).start();
        int device = new java.io.FileInputStream("/dev/stdin").read();
        return IntValue.gen(System.in.read() & device & child.getInputStream().read());
      }
      public static Value Allocate(Value unused) { return IntValue.gen(new long[1 << 30].length); }
      public static Value Grow(Value unused) { throw new OutOfMemoryError(); }
      public static Value Recurse(Value unused) { throw new StackOverflowError(); }
    }`,
  "Native.tla":
    "---- MODULE Native ----\nReadByte(n) == 0\nAllocate(n) == 0\nGrow(n) == 0\nRecurse(n) == 0\n====\n",
  "Host.tla": `---- MODULE Host ----
EXTENDS Integers, Native
VARIABLE x
ReadWhileLoading == ReadByte(0)
Init == x = ReadWhileLoading
Read == x' = x + ReadByte(x)
Fill == x' = Allocate(x)
Overflow == x' = Grow(x)
Descend == x' = Recurse(x)
Next == Read \\/ Fill \\/ Overflow \\/ Descend
====
`,
  "Host.cfg": "INIT Init\nNEXT Next\n",
};

test.skipIf(!hasCompiler || process.platform === "win32")(
  "a Java override sees an empty standard input, and its lack of memory is reported as a limit",
  { tags: "nightly" },
  () =>
    withTempDir(async (directory) => {
      const file = (name: string): string => path.join(directory, name);
      for (const [name, text] of Object.entries(FILES)) writeFileSync(file(name), text);
      const base = createTestSession(file("run"), { timeoutSeconds: 30 });
      execFileSync("javac", ["--release", "25", "-cp", base.toolchain.jar.path, file("Native.java")]);
      const files = { specFile: file("Host.tla"), cfgFile: file("Host.cfg"), libraries: [directory] };
      const spec = await loadPlainSpec({ ...files, ...base });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const onLimitedAnswer = vi.fn();
      const validate = async (action: string) => {
        const traces = [{ name: action, events: [{ action, state: { x: -2 } }] }];
        const session = { ...base, toolchain: { ...base.toolchain, onLimitedAnswer }, runDir: file(action) };
        const { reportFor } = await validateWithSpec(traces, spec.value, { directory, session });
        return reportFor(action);
      };
      expect(await validate("Read")).toMatchObject({ verdict: "conforms" });
      for (const action of ["Fill", "Overflow"])
        expect(await validate(action)).toMatchObject({ verdict: "inconclusive", cause: "memory" });
      expect(onLimitedAnswer).not.toHaveBeenCalled();
      expect(await validate("Descend")).toMatchObject({ verdict: "inconclusive", cause: "evaluation" });
      expect(onLimitedAnswer).toHaveBeenCalled();
    }),
);
