import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { FILE_ENCODINGS } from "../../../../traces/fixtures/fileEncodings.ts";
import { check } from "../../api/index.ts";

const tempDir = directoryForSuite();

const inTempDir = (name: string): string => path.join(tempDir, name);
const writeEncoded = (name: string, encoding: string, text: string): void => {
  const [, encode] = FILE_ENCODINGS.find(([label]) => label === encoding) ?? [];
  if (encode === undefined) throw new Error(`unknown encoding ${encoding}`);
  writeFileSync(inTempDir(name), encode(text));
};

const traceText = (name: string): string =>
  `{"format":"tla-trace","version":1,"spec":"Guests"}\n{"seq":1,"action":"Greet","state":{"last":"${name}"}}\n`;

describe("file encodings", () => {
  test("reads specs, modules, cfg files and traces with different encodings and line endings", async () => {
    writeEncoded(
      "Guests.tla",
      "UTF-16LE with CRLF, as PowerShell writes it",
      "---- MODULE Guests ----\nEXTENDS Names\nVARIABLE last\nInit == last = None\nGreet == last' \\in Known\nNext == Greet\n====\n",
    );
    writeEncoded(
      "Names.tla",
      "UTF-16BE",
      '---- MODULE Names ----\nCONSTANT None\nKnown == {"Ann", "Zoe"}\n====\n',
    );
    writeEncoded("Guests.cfg", "CRLF", "INIT Init\nNEXT Next\nCONSTANT None = None\n");
    for (const [index, [encoding]] of FILE_ENCODINGS.entries()) {
      writeEncoded(`good${index}.ndjson`, encoding, traceText("Zoe"));
      writeEncoded(`wrong${index}.ndjson`, encoding, traceText("Bob"));
    }
    const report = await check([tempDir], {
      spec: inTempDir("Guests.tla"),
      cfg: inTempDir("Guests.cfg"),
      outDir: inTempDir("out"),
      cache: false,
    });
    expect(report.errors).toEqual([]);
    expect(report.traces).toHaveLength(2 * FILE_ENCODINGS.length);
    for (const { file, verdict } of report.traces)
      expect(`${path.basename(file)} ${verdict}`).toMatch(
        /^(good\d+\.ndjson conforms|wrong\d+\.ndjson diverges)$/,
      );
  });
});
