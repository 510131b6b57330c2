import { expect, test } from "vitest";
import { parseCfg } from "../load/cfg.ts";
import { unsupportedCfgSections } from "./exploreDistributed.ts";

test("rejects the cfg sections that distributed TLC does not reliably check, and names them", () => {
  const cfg = parseCfg(
    "MC.cfg",
    "SPECIFICATION Spec\nINVARIANT Safe\nCONSTRAINT Few\nSYMMETRY Sym\nPROPERTIES Live Grows\nACTION_CONSTRAINT Slow\n",
  );
  expect(cfg.ok && unsupportedCfgSections(cfg.value)).toMatchObject(
    [
      { code: "CFG051", file: "MC.cfg", message: /PROPERTY Live, Grows$/ },
      { code: "CFG051", file: "MC.cfg", message: /ACTION_CONSTRAINT Slow$/ },
    ].map((problem) => ({ ...problem, message: expect.stringMatching(problem.message) as string })),
  );
  const supported = parseCfg("MC.cfg", "INIT Init\nNEXT Next\nINVARIANT Safe\nCONSTRAINT Few\nVIEW v\n");
  expect(supported.ok && unsupportedCfgSections(supported.value)).toEqual([]);
});
