import { expect, test } from "vitest";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { readLog } from "../../../traces/logs/fixtures/readLog.ts";
import { statelessConverter } from "../../../traces/logs/fixtures/statelessConverter.ts";
import { parseExactJson } from "./parseExactJson.ts";

test.each<[string, (line: string) => unknown, string[]]>([
  [
    "its line",
    (line) => parseExactJson(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1)) as unknown,
    [],
  ],
  ["a default", () => parseExactJson("{}") as unknown, ["CFG102"]],
])(
  "a step from text may lack a value only if the converter has found fields: %s",
  async (_, parse, codes) => {
    const fromLog = statelessConverter((line) => ({
      action: "Tick",
      args: { x: (parse(String(line)) as { x?: number }).x },
    }));
    const result = await readLog(writeFiles({ "a.log": 'app | {"op":"tick"}\n' }), { spec: "S", fromLog });
    expect(result.ok ? [] : result.problems.map(({ code }) => code)).toEqual(codes);
  },
);
