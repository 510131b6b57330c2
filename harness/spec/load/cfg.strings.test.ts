import { expect, test } from "vitest";
import { parseCfg, textForTlc } from "./cfg.ts";

test("the names of a cfg have the strings as TLC decodes them, and TLC gets them as they are written", () => {
  const text = String.raw`CONSTANT Paths = { "D:\\new" , "\"\t" }`;
  const cfg = parseCfg("Spec.cfg", text);
  expect(cfg.ok && cfg.value.names).toEqual(["CONSTANT", "Paths", "D:\\new", '"\t']);
  expect(cfg.ok && textForTlc(cfg.value)).toBe(`${text}\n`);
});
