import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../fixtures/temporaryDirectory.ts";
import { toSourceLine } from "./sourceMaps.ts";

test.each([
  ["webpack://app/./src/lock.ts", "src/lock.ts"],
  ["webpack:///./src/lock.ts", "src/lock.ts"],
  ["webpack://@org/pkg/./src/lock.ts", "src/lock.ts"],
  ["webpack://@org/pkg/src/lock.ts?a1b2", "src/lock.ts"],
  ["webpack://@org/pkg/../core/lock.ts", "../core/lock.ts"],
  ["webpack://my app/./100%/#lock.ts", "100%/#lock.ts"],
])("the source %s is the file %s", (source, expected) => {
  const file = path.join(directoryForTest(), "main.js");
  writeFileSync(file, "take();\n//# sourceMappingURL=main.js.map");
  writeFileSync(
    `${file}.map`,
    JSON.stringify({ version: 3, sources: [source], names: [], mappings: "AAEA" }),
  );
  expect(toSourceLine({ file, line: 1 }, 1)).toEqual({ file: expected, line: 3 });
});
