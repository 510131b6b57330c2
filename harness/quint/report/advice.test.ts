import { expect, it } from "vitest";
import { traceProblem } from "../../../traces/format/codes.ts";
import * as terms from "../../../traces/specTerms.ts";
import { rewordAdvice } from "./advice.ts";

it.each(Object.values(terms))("replaces all of the term %s", (term) => {
  expect(rewordAdvice(`(${term})`)).not.toMatch(/cfg|CONSTRAINT|Next|Nil|model value|TLA/);
});

it("leaves a name that only begins like a term", () => {
  expect(rewordAdvice("in NextTerm, within Next")).toBe("in NextTerm, within Next");
});

it("rewords the repair of a problem that is found without a spec", () => {
  expect(rewordAdvice(traceProblem("TRC048", { file: "a" }, "").repair ?? "")).toContain('value ?? "None"');
});
