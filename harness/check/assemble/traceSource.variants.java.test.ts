// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { createTestSession, validateRunsToReport, withTempDir } from "../fixtures/validate.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

const specWith = (variant: string): string => String.raw`---- MODULE Mail ----
CONSTANT Client
VARIABLES last, note
UNIT == "U_OF_UNIT"
Variant(t, v) == ${variant}
Init == last = Variant("None", UNIT) /\ note = [tag |-> "plain", value |-> "ModelValue_c2"]
Next == \E c \in Client : last' = Variant("Some", <<c, Variant("Idle", [tag |-> "UNIT"])>>) /\ UNCHANGED note
====`;

const withoutValue = (tag: string) => ({ tag, value: { "#tup": [] } });
const statesWith = (client: string) => [
  { last: withoutValue("None"), note: { tag: "plain", value: "ModelValue_c2" } },
  { last: { tag: "Some", value: { "#tup": [client, withoutValue("Idle")] } } },
];

it.each([String.raw`[x \in {t} |-> v]`, "[tag |-> t, value |-> v]"])(
  "validates the variants and model values of an ITF file if a variant is %s",
  (variant) =>
    withTempDir(async (directory) => {
      const write = (name: string, text: string): string => {
        writeFileSync(path.join(directory, name), text);
        return path.join(directory, name);
      };
      const session = { ...createTestSession(path.join(directory, "out")), includeLikelyCauses: false };
      const specFile = write("Mail.tla", specWith(variant));
      const cfgFile = write("Mail.cfg", "INIT Init NEXT Next CONSTANT Client = {c1, c2}");
      const spec = await loadPlainSpec({ specFile, cfgFile, ...session });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const files = ["ModelValue_c1", "ModelValue_c3"].map((client) =>
        write(`${client}.itf.json`, JSON.stringify({ states: statesWith(client) })),
      );
      const { traces } = await validateRunsToReport(files, spec.value, session);
      expect(traces).toMatchObject([{ verdict: "conforms" }, { verdict: "diverges", matched: 1 }]);
    }),
);
