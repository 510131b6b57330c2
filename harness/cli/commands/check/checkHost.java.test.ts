import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../files.ts";
import { installedToolchain } from "../../../tlc/fixtures/installedToolchain.ts";

const outDir = directoryForSuite();

describe.skipIf(!installedToolchain.ok)("the process of the pytest plugin", () => {
  test("answers each request with its own verdict, and goes on after an error", async () => {
    const directory = packageFile("docs", "example");
    const requests = ["good", "broken", "missing", "good"].map((name) =>
      JSON.stringify({
        paths: [path.join(directory, `${name}.ndjson`)],
        spec: "Lock",
        project: null,
        directory,
      }),
    );
    const host = packageFile("dist", "checkHost.js");
    const child = execa(process.execPath, [host, outDir]);
    child.stdin.write(`${requests.join("\n")}\n`);
    const responses: { exitCode: number; text: string }[] = [];
    for await (const line of child)
      if (responses.push(JSON.parse(line) as (typeof responses)[number]) === requests.length)
        child.stdin.end();
    expect(responses.map(({ exitCode }) => exitCode)).toEqual([0, 1, 65, 0]);
    expect(responses[1]?.text).toContain("holder: the spec expects c3, the trace has c2");
  });
});
