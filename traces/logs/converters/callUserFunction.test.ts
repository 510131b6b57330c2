import { writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { createJiti } from "jiti";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../fixtures/temporaryDirectory.ts";
import { callUserFunction } from "./callUserFunction.ts";

const directory = directoryForSuite();

/** Writes and imports a module that runs `statement` on line 2, in a function that is called from line 4. */
const loadFunction = async (
  extension: string,
  statement: string,
  isAsync = false,
): Promise<(record: unknown) => unknown> => {
  const file = path.join(
    directory,
    `${Buffer.from(`${statement}${isAsync}`).toString("hex").slice(0, 40)}.${extension}`,
  );
  const typeAnnotation = extension === "mts" ? ": { a: { b: number } }" : "";
  writeFileSync(
    file,
    `const field = (record${typeAnnotation}) => {\n  ${statement};\n};\nexport default ${isAsync ? "async " : ""}(record${typeAnnotation}) => field(record);\n`,
  );
  const module: unknown =
    extension === "mts" ? await createJiti(directory).import(file) : await import(pathToFileURL(file).href);
  return (module as { readonly default: (record: unknown) => unknown }).default;
};

test.each([
  ["mjs", "return record.a.b", "Cannot read properties of undefined (reading 'b')"],
  ["mts", "return record.a.b", "Cannot read properties of undefined (reading 'b')"],
  ["mjs", "JSON.parse('{')", "JSON"],
])("reports the file and line of an error in a .%s module: %s", async (extension, statement, message) => {
  const result = callUserFunction(await loadFunction(extension, statement), {});
  expect(result).toMatchObject({ ok: false, reason: expect.stringContaining(message) as unknown });
  expect(result).toMatchObject({ reason: expect.stringMatching(/\.m[jt]s:2\)$/) as unknown });
});

test("shows a thrown value that is no error", async () => {
  const result = callUserFunction(await loadFunction("mjs", "throw { code: 7 }"), {});
  expect(result).toEqual({ ok: false, reason: "it threw { code: 7 }" });
});

test("rejects an asynchronous function, and reports the error that it throws", async () => {
  const result = callUserFunction(await loadFunction("mjs", "return record.a.b", true), {});
  expect(result).toMatchObject({
    reason: expect.stringMatching(/asynchronous\. It threw TypeError.*\.mjs:2\)$/) as unknown,
  });
  expect(callUserFunction(() => Promise.resolve(1))).toMatchObject({
    reason: expect.stringMatching(/asynchronous\.$/) as unknown,
  });
  expect(callUserFunction(() => 1)).toEqual({ ok: true, value: 1 });
});
