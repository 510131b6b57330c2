import { beforeAll, describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { loadFixtureSpec, withTempDir } from "../fixtures/validate.ts";
import { checkEventNames } from "./checkNames.ts";

describe("the operators that an event names", () => {
  let spec: DeclaredSpec;
  beforeAll(async () => {
    spec = await withTempDir((directory) => loadFixtureSpec("Effects", directory));
  });

  const messagesFor = (fields: Partial<TraceEvent>): readonly string[] =>
    checkEventNames(
      { file: "t.ndjson" },
      { line: 3, event: { seq: 2, action: "Next", ...fields } },
      spec,
    ).map(({ code, message }) => `${code} ${message}`);
  const at = (point: string | readonly (string | boolean)[]) => ({ "#at": [[point, 0]] }) as const;

  test.each<[Partial<TraceEvent>, string]>([
    [{ where: { IOSerialize: { value: 1, file: "f", compress: false } } }, "IOSerialize"],
    [{ state: { IOExec: at(["ls"]) } }, "IOExec"],
    [{ before: { IOExec: at(["ls"]) } }, "IOExec"],
    [{ state: { "U!IOExec": at(["ls"]) } }, "IOExec"],
    [{ state: { IOEnv: 0 } }, "IOEnv"],
    [{ silent: [{ action: "Next", times: [0, 1], state: { IOEnv: 0 } }] }, "IOEnv"],
  ])("%j names an I/O operator itself", (fields, operator) => {
    expect(messagesFor(fields)).toEqual([expect.stringMatching(`^TRC072 .*${operator}, which can access`)]);
  });

  test("an operator may use data that the spec itself reads", () => {
    expect(messagesFor({ where: { IsKnown: { n: 1 } }, state: { Known: 0, Parsed: at("1") } })).toEqual([]);
  });

  test.each<[Partial<TraceEvent>, string]>([
    [{ where: { IsLucky: { n: 1 } } }, "IsLucky uses RandomElement"],
    [{ where: { IsInRegister: { n: 1 } } }, "IsInRegister uses TLCGet"],
    [{ where: { IsStatus: { n: 1 } } }, "IsStatus uses IOExec"],
    [{ where: { Double: { n: 1 } } }, "Double is not a predicate"],
    [{ where: { IsKnown: {} } }, "the predicate IsKnown lacks a value for n"],
    [{ where: { Apply: {} } }, "Apply cannot be applied"],
    [{ state: { Double: 2 } }, "Double(n) must be logged with a value for each parameter"],
  ])("%j is refused", (fields, message) => {
    expect(messagesFor(fields)).toEqual([expect.stringContaining(`TRC072 ${message}`)]);
  });
});
