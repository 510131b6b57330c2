import { expect, test } from "vitest";
import { parseCfg } from "../spec/load/cfg.ts";
import { migrateCfg } from "./migrateCfg.ts";
import type { SpecModules } from "../spec/load/modules.ts";

test.for<readonly [string, string, string, readonly string[]]>([
  ["EXTENDS BlazingMQLedger", "CONSTANT Protocol", "", ['"main"']],
  ["EXTENDS BlazingMQLedger", "CONSTANT Protocol", 'CONSTANT Protocol = "0.95"', ['"0.95"']],
  ["EXTENDS BlazingMQLedger", "(* Protocol *)", "", []],
  ['INSTANCE BlazingMQLedger WITH Protocol <- "0.95"', "CONSTANT Protocol", "", []],
])("with %s, which has %s, the cfg %j sets Protocol to %j", ([Root, BlazingMQLedger, text, values]) => {
  const byName = new Map(
    Object.entries({ Root, BlazingMQLedger }).map(([name, body]) => [
      name,
      { bytes: Buffer.from(`---- MODULE ${name} ----\n${body}\n====`) },
    ]),
  );
  const cfg = parseCfg("Root.cfg", `INIT Init NEXT Next ${text}`);
  const migrated = cfg.ok ? migrateCfg(cfg.value, { root: "Root", byName } as unknown as SpecModules) : cfg;
  expect(migrated.ok && migrated.value.constants.map((constant) => constant.text)).toEqual(values);
});
