import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { fixtureFile, withTempDir, SPEC_CACHE, toolchain } from "../../check/fixtures/validate.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { actionsOfSpec } from "../../spec/types/specNames.ts";
import { hasCurrentTypes, isGeneratedTypes, generateSpecTypes } from "./types.ts";

const loadFixtureSpec = (name: string) =>
  withTempDir(async (runDir) => {
    if (!toolchain.ok) throw new Error("no Java");
    const files = { specFile: fixtureFile(`${name}.tla`), cfgFile: fixtureFile(`${name}.cfg`) };
    const spec = await loadSpec({ ...files, ...SPEC_CACHE, toolchain: toolchain.value, runDir });
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    return spec.value;
  });

describe("the types generated for a spec", () => {
  it("include the actions with their parameters, and the variable types from the type invariant", async () => {
    const spec = await loadFixtureSpec("Messages");
    expect(isGeneratedTypes(generateSpecTypes(spec))).toBe(true);
    expect(generateSpecTypes(spec)).toMatchInlineSnapshot(`
      "// Written by \`npx tla-conformance types\` from Messages.tla and Messages.cfg, not by hand.

      // prettier-ignore
      export type Messages = {
        readonly actions: {
          readonly Decide: object;
          readonly NodeStep: { readonly n: string };
          readonly Prepare: { readonly n: unknown };
          readonly Finish: { readonly n: unknown; readonly m: unknown };
        };
        readonly variables: {
          readonly decided: boolean;
          readonly messages: { readonly "#set": readonly ({ readonly type: "prepared"; readonly from: string } | { readonly type: "commit"; readonly from: "Boss" })[] };
          readonly phase: { readonly "#map": readonly (readonly [string, "Working" | "Prepared" | "Done"])[] };
        };
        /** Definitions with a value in each state, which a trace may log like variables. */
        readonly definitions: "Ready" | "TypeOK";
      };
      "
    `);
  });

  it("do not depend on SANY's order of definitions, or on line endings and a byte order mark", async () => {
    const spec = await loadFixtureSpec("Messages");
    const { model } = spec;
    const reorderedSpec = {
      ...spec,
      model: { ...model, exported: new Map([...model.exported].toReversed()) },
    };
    const text = generateSpecTypes(spec);
    expect(generateSpecTypes(reorderedSpec)).toBe(text);
    const resavedText = `\uFEFF${text.replaceAll("\n", "\r\n")}`;
    expect([
      hasCurrentTypes(resavedText, spec),
      hasCurrentTypes(text.replace('"Ready" | ', ""), spec),
    ]).toEqual([true, false]);
  });

  it("support sequences of records, and numbers", async () => {
    const text = generateSpecTypes(await loadFixtureSpec("Queue"));
    expect(text).toContain("readonly Put: { readonly item: string };");
    expect(text).toContain("readonly queue: readonly { readonly id: number; readonly item: string }[];");
    expect(text).toContain("readonly given: number;");
  });

  it.for([
    ["2^31 - 1", "", "number"],
    ["-(2^31)", "", "number"],
    ["Max", "Max = 7", "number"],
    ["Max", "Max <- Bits", "number"],
    ["Max", "", "number | bigint"],
    ["2^Bits", "", "number | bigint"],
    ["100000 * 100000", "", "number | bigint"],
    ["-2147483649", "", "number | bigint"],
  ])(
    "for the bound %s and the overrides '%s' have the type %s",
    { tags: "nightly" },
    ([bound, overrides, type]) =>
      withTempDir(async (runDir) => {
        if (!toolchain.ok) throw new Error("no Java");
        const files = { specFile: path.join(runDir, "Sum.tla"), cfgFile: path.join(runDir, "Sum.cfg") };
        const body = `Max == 2^256 - 1  Init == x = 0  Next == x < ${bound} /\\ x' = x + 1`;
        writeFileSync(
          files.specFile,
          `---- MODULE Sum ----\nEXTENDS Integers CONSTANT Bits VARIABLE x\n${body}\n====`,
        );
        writeFileSync(files.cfgFile, `INIT Init NEXT Next CONSTANTS Bits = 64 ${overrides}`);
        const spec = await loadSpec({ ...files, ...SPEC_CACHE, toolchain: toolchain.value, runDir });
        expect(spec.ok ? generateSpecTypes(spec.value) : spec.problems).toContain(`readonly x: ${type};`);
      }),
  );

  it("infer only the kinds of values from the initial state, not the values themselves", async () => {
    const text = generateSpecTypes(await loadFixtureSpec("Slots"));
    expect(text).toContain('readonly held: { readonly "#map": readonly (readonly [string, string])[] };');
  });

  it("omit an operator that makes up all of Next", async () => {
    expect([...actionsOfSpec(await loadFixtureSpec("Queue"))]).toEqual([
      ["Put", ["item"]],
      ["Take", ["id"]],
      ["Clear", []],
    ]);
  });
});
