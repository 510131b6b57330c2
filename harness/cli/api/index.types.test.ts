// @module-tag nightly
import path from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { packageFile } from "../../common/files.ts";

// Users may compile with stricter settings than this repository. The public types must keep accepting
// everything that the released types accepted.

const USER_SOURCE = `
import { check, defineConfig, type LogEvent, type PlainDriver, type StatefulDriver } from "tla-conformance";
import { recordTrace } from "tla-conformance/record";
import { conformance } from "tla-conformance/vitest";

declare const maybe: { text: string | undefined; number: number | undefined; flag: boolean | undefined };

const trace = recordTrace({ spec: "Lock", file: maybe.text });
const id: string = trace.step("Take", { c: "c1", d: maybe.text }, { owner: maybe.text }, { received: maybe.text });
trace.step("Drop", {}, () => ({ owner: id }), {});

export const event: LogEvent = {
  action: maybe.text,
  began: maybe.number,
  ended: maybe.number,
  needs: maybe.text,
  lost: maybe.flag,
  order: maybe.number,
  step: maybe.text,
  run: maybe.text,
};

export const immutable: PlainDriver<number> = {
  initial: () => 0,
  perform: (n, { action, args }) => (action === "Up" ? { world: n + 1, args } : "no"),
  project: (n) => ({ n }),
  load: ({ n }) => Number(n),
  deviations: [{ id: "a", reason: "b", where: "c", matches: ({ actual }) => actual === null }],
};

export const stateful: StatefulDriver = {
  kind: "stateful",
  start: () => undefined,
  perform: () => true,
  project: async () => ({ n: new Set([1n]) }),
};

export default defineConfig({
  projects: [
    {
      name: "lock",
      spec: "Lock.tla",
      cfg: "Lock.cfg",
      record: ({ seed, folder }) => ({ notes: [folder + seed] }),
      fromLog: (record) => (typeof record === "object" ? event : undefined),
      fromRun: (kept) => kept.map((one) => ({ ...event, ...one, file: "a.log", line: 1 })),
      models: { "Lock.cfg": { figures: { generated: 1, distinct: 1 } }, "Other.cfg": "holds" },
    },
  ],
});

export const plugin = conformance({ project: "lock", jobs: 1 });
export const verdict = check("traces", { merge: true }).then(({ traces }) => traces[0]?.divergence?.line);
`;

test.each([true, false])(
  "user code compiles with exactOptionalPropertyTypes set to %s",
  { timeout: 120_000 },
  (isExact) => {
    const file = packageFile("user.ts");
    const { config } = ts.readConfigFile(packageFile("tsconfig.json"), (name) => ts.sys.readFile(name)) as {
      readonly config: { readonly compilerOptions: object };
    };
    const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, path.dirname(file));
    Object.assign(options, { noEmit: true, exactOptionalPropertyTypes: isExact });
    const host = ts.createCompilerHost(options);
    const getSourceFile = host.getSourceFile.bind(host);
    host.getSourceFile = (name, ...rest) =>
      name === file
        ? ts.createSourceFile(name, USER_SOURCE, ts.ScriptTarget.ES2023)
        : getSourceFile(name, ...rest);
    const program = ts.createProgram([file], options, host);
    const diagnostics = program.getSemanticDiagnostics(program.getSourceFile(file));
    expect(diagnostics.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"))).toEqual(
      [],
    );
  },
);
