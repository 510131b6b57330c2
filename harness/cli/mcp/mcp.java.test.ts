import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { afterEach, describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { emptyCacheEnv } from "../../tlc/fixtures/installedToolchain.ts";
import { canListSockets, listeningAddresses } from "../../tlc/fixtures/sockets.ts";

const root = directoryForSuite();

/** Creates a user's project by copying an example and adding `extraFiles`. */
const createProject = (name: string, extraFiles: Readonly<Record<string, string>> = {}): string => {
  const directory = path.join(root, name);
  cpSync(packageFile("docs", "example", name), directory, { recursive: true });
  for (const [file, text] of Object.entries(extraFiles)) writeFileSync(path.join(directory, file), text);
  return directory;
};

const openClients: Client[] = [];
afterEach(async () => {
  for (const client of openClients.splice(0)) await client.close();
});

/**
 * Starts the server and connects to it. `revision` pins the protocol revision. By default, the client uses
 * the revisions that start with an `initialize` request.
 */
const connect = async (directory: string, revision?: string): Promise<Client> => {
  const mode = revision === undefined ? "legacy" : { pin: revision };
  const client = new Client({ name: "test", version: "1" }, { versionNegotiation: { mode } });
  const args = [packageFile("dist", "cli.js"), "mcp"];
  const env = { ...process.env, ...emptyCacheEnv(path.join(root, "cache")) } as Record<string, string>;
  const transport = new StdioClientTransport({
    command: process.execPath,
    args,
    cwd: directory,
    env,
    stderr: "ignore",
  });
  await client.connect(transport);
  openClients.push(client);
  // The server opens no port.
  if (canListSockets) expect(listeningAddresses(transport.pid ?? 0)).toEqual([]);
  return client;
};

interface ToolResult {
  readonly text: string;
  readonly data: Readonly<Record<string, unknown>>;
  readonly isError: boolean;
}

const callTool = async (
  client: Client,
  name: string,
  args: object = {},
  options: object = {},
): Promise<ToolResult> => {
  const { content, structuredContent, isError } = await client.callTool(
    { name, arguments: { ...args } },
    { timeout: 100_000, ...options },
  );
  const [first] = content as readonly { readonly text: string }[];
  const result = { text: first?.text ?? "", data: (structuredContent ?? {}) as ToolResult["data"] };
  // Some clients show the model only the text or only the structured content, so both must contain the text.
  if (structuredContent !== undefined) expect(result.data["text"]).toBe(result.text);
  // On a busy machine, the call may still be running and must be repeated.
  if (result.data["isFinished"] === false) return callTool(client, name, args, options);
  return { ...result, isError: isError === true };
};

/** Lists the TLC processes that run in this test's directory. */
const tlcProcesses = (): readonly string[] =>
  execFileSync("ps", ["-eo", "args"], { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(root) && line.includes("tlc2"));

const DESK = {
  "conformance.config.json": JSON.stringify({
    spec: "Desk.tla",
    cfg: "Desk.cfg",
    driver: "driver.mjs",
    traces: ["run.ndjson"],
  }),
  "run.ndjson":
    '{"format":"tla-trace","version":1,"spec":"Desk"}\n{"seq":1,"action":"Join","args":{"c":"Ann"}}\n',
};

describe("the MCP server", () => {
  it("finds and explains a seeded error in a user's log in two calls", async () => {
    for (const file of ["Lock.tla", "Lock.cfg"])
      cpSync(packageFile("docs", "example", file), path.join(root, file));
    const client = await connect(createProject("pino"));
    const checkResult = await callTool(client, "check", { paths: ["wrong.jsonl"] });
    expect(checkResult.data).toMatchObject({ verdict: "diverges", findings: [{ file: "wrong.jsonl" }] });
    const explanation = await callTool(client, "explain", { trace: "wrong.jsonl" });
    expect(explanation.text).toContain("holder: the spec expects c2, the trace has c1");
  });

  it("runs every tool", { tags: "slow", timeout: 200_000 }, async () => {
    const client = await connect(createProject("desk", DESK), "2026-07-28");
    const { tools } = await client.listTools();
    expect(tools.map(({ name }) => name)).toEqual([
      ...["check", "explain", "possible_steps", "evaluate", "check_model", "replay", "uncovered", "rest"],
    ]);
    const progress: string[] = [];
    const onprogress = ({ message = "" }): void => void progress.push(message);
    const trace = "run.ndjson";
    expect((await callTool(client, "check", {}, { onprogress })).data).toMatchObject({
      verdict: "conforms",
      judged: 1,
    });
    expect(progress).not.toEqual([]);
    expect((await callTool(client, "explain", { trace })).text).toContain("1 of 1 event");
    expect((await callTool(client, "possible_steps", { trace })).text).toContain("Join(c = Bob): queue");
    expect((await callTool(client, "possible_steps", { trace, event: 9 })).data).toMatchObject({
      problems: [{ code: "USE073" }],
    });
    expect((await callTool(client, "evaluate", { trace, expression: "Len(queue)" })).text).toBe("1");
    expect((await callTool(client, "check_model")).data).toMatchObject({ verdict: "conforms" });
    expect((await callTool(client, "replay")).data).toMatchObject({ verdict: "conforms" });
    expect((await callTool(client, "uncovered")).data["neverTaken"]).toContain("Serve");
    // A long response is split into pages.
    const firstPage = await callTool(client, "evaluate", { trace, expression: "[n \\in 1..300000 |-> n]" });
    expect(firstPage.text.length).toBeLessThan(9000);
    const secondPage = await callTool(client, "rest", { number: firstPage.data["rest"] });
    expect(secondPage.text).not.toBe(firstPage.text);
    expect(secondPage.data["rest"]).toBeGreaterThan(Number(firstPage.data["rest"]));
    // The tools wrote nothing to the project directory.
    expect(existsSync(path.join(root, "desk", "runs"))).toBe(false);
    const writingTools = tools.filter(({ annotations }) => annotations?.readOnlyHint !== true);
    expect(writingTools.map(({ name }) => name)).toEqual(["replay"]);
  });

  it("tests the code as it is at each call", { tags: "nightly", timeout: 400_000 }, async () => {
    const directory = createProject("desk", DESK);
    const client = await connect(directory);
    const code = readFileSync(path.join(directory, "desk.mjs"), "utf8");
    const replayWith = async (file: string, text: string): Promise<unknown> => {
      writeFileSync(path.join(directory, file), text);
      const { data, isError } = await callTool(client, "replay");
      return isError ? "error" : data["verdict"];
    };
    expect(await replayWith("desk.mjs", code)).toBe("conforms");
    expect(await replayWith("desk.mjs", code.replace("shift", "pop"))).toBe("diverges");
    expect(await replayWith("desk.mjs", "process.exit(0);\nexport class Desk {}")).toBe("error");
    expect(await replayWith("desk.mjs", "export const { Desk } = await import(`./v${2}.mjs`);")).toBe(
      "error",
    );
    expect(await replayWith("v2.mjs", code)).toBe("conforms");
    expect(await replayWith("v2.mjs", code.replace("shift", "pop"))).toBe("diverges");
  });

  it("starts a new worker only if the code of the config file has changed", { tags: "nightly" }, async () => {
    const directory = path.join(root, "reloaded");
    cpSync(packageFile("docs", "example", "desk"), directory, { recursive: true });
    const write = (file: string, text: string): void => writeFileSync(path.join(directory, file), text);
    write(
      "conformance.config.mjs",
      `import fs from "node:fs";
      import action from "./action.mjs";
      fs.appendFileSync("loads", process.pid + " ");
      export default { spec: "Desk.tla", cfg: "Desk.cfg", traces: ["a.log"], fromLog: () => ({ action }) };`,
    );
    write("a.log", "one\n");
    const client = await connect(directory);
    const checkWith = async (file: string, text: string): Promise<readonly unknown[]> => {
      write(file, text);
      const { data } = await callTool(client, "check");
      return [
        data["verdict"],
        new Set(readFileSync(path.join(directory, "loads"), "utf8").trim().split(" ")).size,
      ];
    };
    expect(await checkWith("action.mjs", 'export default "Close";')).toEqual(["conforms", 1]);
    expect(await checkWith("a.log", "two\n")).toEqual(["conforms", 1]);
    expect(await checkWith("action.mjs", 'export default "Serve";')).toContain("diverges");
  });

  it(
    "opens a trace again after a converter with a computed name is rebuilt",
    { tags: "nightly" },
    async () => {
      const directory = path.join(root, "computed");
      cpSync(packageFile("docs", "example", "desk"), directory, { recursive: true });
      mkdirSync(path.join(directory, "dist"));
      const write = (file: string, text: string): void => writeFileSync(path.join(directory, file), text);
      write("a.log", "one\n");
      write(
        "conformance.config.mjs",
        `const { action } = await import([".", "dist", "action.mjs"].join("/"));
      export default { spec: "Desk.tla", cfg: "Desk.cfg", fromLog: () => ({ action }) };`,
      );
      const client = await connect(directory);
      const stepsWith = async (action: string): Promise<string> => {
        write("dist/action.mjs", `export const action = "${action}";`);
        return (await callTool(client, "possible_steps", { trace: "a.log" })).text;
      };
      expect(await stepsWith("Close")).toContain("at the end");
      expect(await stepsWith("Serve")).toContain("before event 1");
    },
  );

  it.each(["new Set()", "(globalThis.seen ??= new Set())"])(
    "keeps no state of a converter in %s",
    { tags: "nightly" },
    async (state) => {
      const directory = path.join(root, `stateful-${state.length}`);
      cpSync(packageFile("docs", "example", "desk"), directory, { recursive: true });
      writeFileSync(path.join(directory, "a.log"), "one\n");
      writeFileSync(
        path.join(directory, "conformance.config.mjs"),
        `const seen = ${state};
      const fromLog = (line) => ({ action: seen.has(line) ? "Close" : (seen.add(line), "Serve") });
      export default { spec: "Desk.tla", cfg: "Desk.cfg", traces: ["a.log"], fromLog };`,
      );
      const client = await connect(directory);
      for (const call of [1, 2, 3])
        expect((await callTool(client, "check")).data["verdict"], `call ${call}`).toBe("diverges");
    },
  );

  it("explains what is wrong with an invalid call", { tags: "nightly", timeout: 100_000 }, async () => {
    const directory = createProject("desk", DESK);
    const client = await connect(directory);
    writeFileSync(path.join(directory, "truncated.ndjson"), DESK["run.ndjson"].slice(0, -10));
    const trace = "run.ndjson";
    const invalidCalls: readonly (readonly [tool: string, given: object, message: string])[] = [
      ["check", { paths: ["missing.ndjson"] }, "missing.ndjson"],
      ["check", { paths: ["truncated.ndjson"] }, "truncated.ndjson:2"],
      ["check", { traces: [trace] }, "traces: unknown argument; the arguments are paths, merge"],
      ["explain", {}, "trace"],
      ["explain", { trace: "missing.ndjson" }, "missing.ndjson"],
      ["possible_steps", { trace: "missing.ndjson" }, "missing.ndjson"],
      ["evaluate", { trace, expression: "Nonsense" }, "Nonsense"],
      ["evaluate", { trace, expression: "1 +" }, "after +"],
      ["check_model", { cfg: "Missing.cfg" }, "Missing.cfg"],
      ["replay", { path: "Nonsense" }, "Nonsense"],
      ["uncovered", { paths: ["missing.ndjson"] }, "missing.ndjson"],
      ["rest", { number: 7 }, "7"],
    ];
    for (const [tool, args, message] of invalidCalls) {
      const { text, isError } = await callTool(client, tool, args);
      expect([tool, args, isError, text]).toEqual([tool, args, true, expect.stringContaining(message)]);
    }
    expect((await callTool(client, "check", { paths: [trace] })).isError).toBe(false);
  });

  it("does not read files outside the project", async () => {
    const directory = createProject("mail");
    writeFileSync(path.join(root, "secret.ndjson"), '{"secret":1}\n');
    symlinkSync(path.join(root, "secret.ndjson"), path.join(directory, "link.ndjson"));
    writeFileSync(path.join(directory, "conformance.config.json"), '{"spec":"Mail.tla","cfg":"Mail.cfg"}');
    const client = await connect(directory);
    const outsidePaths = [
      "/etc/passwd",
      "../secret.ndjson",
      "x/../../secret.ndjson",
      "{../,}secret.ndjson",
      "../*",
      "link.ndjson",
      ".",
    ];
    for (const outsidePath of outsidePaths) {
      const result = await callTool(client, "check", { paths: [outsidePath] });
      expect([outsidePath, result.data["problems"]]).toMatchObject([outsidePath, [{ code: "USE072" }]]);
      expect(result.text).not.toContain('{"secret"');
    }
    expect((await callTool(client, "check_model", { cfg: "/etc/hosts" })).data).toMatchObject({
      problems: [{ code: "USE072" }],
    });
    const result = await callTool(client, "explain", { trace: "x".repeat(5_000_000) });
    expect(result.text.length).toBeLessThan(9000);
  });

  it("stops TLC when a call is canceled or the client disconnects", async () => {
    const infiniteSpec =
      "---- MODULE Endless ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = n + 1 \\/ n' = n + 2\n====\n";
    const directory = createProject("otel", {
      "Endless.tla": infiniteSpec,
      "Endless.cfg": "INIT Init\nNEXT Next\n",
      "conformance.config.json": '{"spec":"Endless.tla","cfg":"Endless.cfg"}',
    });
    rmSync(path.join(directory, "conformance.config.mjs"));
    const client = await connect(directory);
    const controller = new AbortController();
    const canceledCall = callTool(client, "check_model", {}, { signal: controller.signal });
    await expect.poll(tlcProcesses, { timeout: 30_000 }).not.toEqual([]);
    controller.abort();
    await expect(canceledCall).rejects.toThrow();
    await expect.poll(tlcProcesses, { timeout: 30_000 }).toEqual([]);
    const secondCall = callTool(client, "check_model").catch(() => null);
    await expect.poll(tlcProcesses, { timeout: 30_000 }).not.toEqual([]);
    await client.close();
    await secondCall;
    await expect.poll(tlcProcesses, { timeout: 30_000 }).toEqual([]);
  }, 200_000);
});
