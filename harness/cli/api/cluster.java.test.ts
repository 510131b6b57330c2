import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { hasNamespaces } from "../../cluster/fixtures/namespaces.ts";
import { packageFile, tryOrNull } from "../../common/files.ts";
import type { RunReport } from "../../report/report.ts";

const SPECS = {
  Register:
    "VARIABLE x\nInit == x = 0\nWrite(v) == x' = v\nRead(v) == x = v /\\ x' = x\nNext == \\E v \\in Nat : Write(v) \\/ Read(v)",
  Primary:
    "VARIABLE n\nInit == n = 0\nPromote == n = 0 /\\ n' = 1\nReplicate == UNCHANGED n\nNext == Promote \\/ Replicate",
};

/** Writes a project with two systems, which share the runs of a cluster, and starts a command in it. */
const start = (directory: string, options: string, ...args: readonly string[]) => {
  for (const [name, body] of Object.entries(SPECS)) {
    writeFileSync(
      path.join(directory, `${name}.tla`),
      `---- MODULE ${name} ----\nEXTENDS Naturals\n${body}\n====\n`,
    );
    writeFileSync(path.join(directory, `${name}.cfg`), "INIT Init\nNEXT Next\n");
  }
  const source = (...file: readonly string[]) => JSON.stringify(packageFile(...file));
  writeFileSync(
    path.join(directory, "conformance.config.ts"),
    `import { cluster } from ${source("dist", "index.js")};
     import { registerCluster } from ${source("harness", "cluster", "fixtures", "registerCluster.ts")};
     const servers = cluster({ ...registerCluster, ${options} });
     const fromLog = (line) => (line === "became primary" ? { action: "Promote" } : { action: "Replicate" });
     export default { projects: [
       { name: "servers", spec: "Primary.tla", cfg: "Primary.cfg", models: {}, record: servers.logs, merge: true, skew: "unknown", fromLog },
       { name: "clients", spec: "Register.tla", cfg: "Register.cfg", models: {}, record: servers },
     ] };`,
  );
  mkdirSync(path.join(directory, "tmp"), { recursive: true });
  return execa(process.execPath, [packageFile("dist", "cli.js"), ...args], {
    cwd: directory,
    env: { TMPDIR: path.join(directory, "tmp") },
    reject: false,
  });
};

const verdictsOf = ({ stdout }: { readonly stdout: string }) =>
  (JSON.parse(stdout) as RunReport).targets.map(({ check }) => check?.traces.map(({ verdict }) => verdict));

const hasProc = existsSync("/proc/net/tcp");

describe.skipIf(!hasProc)("cluster()", { timeout: 180_000 }, () => {
  test("run repeats a regression, and validates the history and the logs of the same runs", () =>
    withTempDir(async (directory) => {
      mkdirSync(path.join(directory, "regressions", "clients"), { recursive: true });
      writeFileSync(
        path.join(directory, "regressions", "clients", "stale.scenario"),
        "isolate b\nawait written\nawait written\nawait read\nawait read\n",
      );
      const result = await start(
        directory,
        'clients: 2, schedules: { again: "await read; restart a; await elected" }',
        "run",
        "--json",
      );
      expect(JSON.parse(result.stdout)).toMatchObject({ verdict: "diverges", errors: [] });
      expect(verdictsOf(result)).toEqual([["diverges"], [expect.any(String), "diverges"]]);
      expect(result.stdout).toMatch(/"node": ?"c2",\s*"server": ?"b"/u);
      const files = readdirSync(path.join(directory, "runs"), { recursive: true, encoding: "utf8" });
      expect(
        files.filter((file) => file.endsWith("schedule.scenario") && !file.startsWith("latest")),
      ).toHaveLength(2);
    }));

  test("systems that each have a converter validate the logs of the same runs", () =>
    withTempDir(async (directory) => {
      writeFileSync(
        path.join(directory, "two.config.ts"),
        `import config from "./conformance.config.ts";
         const [servers] = config.projects;
         export default { projects: [servers, { ...servers, name: "again" }] };`,
      );
      const options = `nodes: ["a"], ports: [], operation: undefined, ready: undefined, schedules: { calm: "run 500" },
        command: () => ["sh", "-c", "echo became primary; exec sleep 300"]`;
      const args = ["--config", "two.config.ts", "--no-mutation", "--json"];
      const result = await start(directory, options, "run", ...args);
      expect(verdictsOf(result)).toEqual([["conforms"], ["conforms"]]);
      const files = readdirSync(path.join(directory, "runs"), { recursive: true, encoding: "utf8" });
      expect(
        files.filter((file) => file.endsWith("schedule.scenario") && !file.startsWith("latest")),
      ).toHaveLength(1);
    }));

  test("logs in subdirectories are one run, also after they are copied", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const script = "cd $CONFORMANCE_FOLDER; mkdir $0; echo became primary >$0/server.log; exec sleep 300";
      const options = `ports: [], operation: undefined, ready: undefined, schedules: { calm: "repeat 2; run 500" },
        command: ({ name }) => ["sh", "-c", "${script}", name]`;
      const result = await start(directory, options, "run", "--project", "servers", "--json");
      expect(verdictsOf(result)).toEqual([["diverges", "diverges"]]);
      expect(result.stdout).toMatch(/shrink [^"]*calm-1\/schedule.scenario/u);
      await start(directory, options, "record", "--project", "servers", "--out", "kept");
      const { stdout } = await start(directory, options, "check", "--project", "servers", "kept");
      expect(stdout).toMatch(/0 conform, 2 diverge/u);
      expect(stdout).not.toContain("TRC005");
    }),
  );

  test("a fault without an effect is a warning of run and of record", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const options = 'clients: 1, schedules: { twice: "await written; crash b; crash b; await written" }';
      const { stdout, exitCode } = await start(directory, options, "run", "--project", "clients", "--json");
      const { targets, warnings } = JSON.parse(stdout) as RunReport;
      expect(exitCode).toBe(0);
      expect(warnings.map(({ code }) => code)).toContain("VAC018");
      expect(targets[0]?.recording?.clusterRuns?.[0]?.faults.map(({ programs }) => programs)).toEqual([1, 0]);
      const recording = await start(directory, options, "record", "--project", "clients");
      expect(recording.stdout).toMatch(/VAC018.*"crash b" had no effect/u);
    }),
  );

  test("a missed event is inconclusive for both systems, and for a later check", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const options =
        'clients: 1, schedules: { late: "await written; await written; await elected within 50" }';
      expect((await start(directory, options, "run", "--project", "servers")).exitCode).toBe(2);
      expect(
        (
          await start(
            directory,
            options,
            "record",
            "--project",
            "clients",
            "--out",
            "kept",
            "--schedule",
            "late",
            "--runs",
            "2",
          )
        ).exitCode,
      ).toBe(2);
      const checked = await start(directory, options, "check", "--project", "clients", "kept");
      expect(checked.stdout).toMatch(/0 conform, 0 diverge, 2 inconclusive/u);
    }),
  );

  test("drift accepts the actions of the config file's other project", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      writeFileSync(
        path.join(directory, "server.js"),
        "// tla: Promote\nlead();\n// tla: Demote\nfollow();\n",
      );
      const { stdout } = await start(directory, "", "drift", "--project", "clients");
      expect(stdout.match(/has no action \w+/gu)).toEqual(["has no action Demote"]);
    }),
  );

  test("a counterexample becomes a schedule", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const steps = [{ action: "Lose", args: { n: '"b"' } }, { action: "Other" }];
      writeFileSync(
        path.join(directory, "lost.path.json"),
        JSON.stringify({ format: "tla-path", version: 1, spec: "", cfg: "", initial: {}, steps }),
      );
      const options = "fromAction: { Lose: ({ n }) => [`isolate ${n}`, 'await written'] }";
      const { stdout } = await start(
        directory,
        options,
        "record",
        "--project",
        "clients",
        "--schedule",
        "lost.path.json",
        "--json",
      );
      const { file } = JSON.parse(stdout) as { file: string };
      expect(readFileSync(path.resolve(directory, file, "../schedule.scenario"), "utf8")).toBe(
        "isolate b\nawait written\n",
      );
    }),
  );
});

describe.skipIf(!hasProc)("an exception in the config file", { timeout: 120_000, tags: "nightly" }, () => {
  const connect = 'process.getBuiltinModule("net").connect(a.listen.main, "127.0.0.1")';

  test.for([
    ["command: ({ port }) => [port.main]", 65, /reading 'main'\) at conformance.config.ts:3\b/u],
    [
      'schedules: { a: (step) => { setTimeout(() => missing); return step("run 60000"); } }',
      65,
      /uncaught.*missing.*config.ts:3\b/u,
    ],
    [
      `schedules: { a: async (step, [a]) => { await step("await written; crash a"); ${connect}; await step("run 200"); } }`,
      0,
      /1 uncaught connection error/u,
    ],
    [
      'schedules: { a: async (step, [a]) => { await step("crash a"); fetch("http://127.0.0.1:" + a.listen.main); await step("run 60000"); } }',
      65,
      /uncaught exception during a run: fetch failed/u,
    ],
  ] as const)("is no bug of the tool: %s", ([options, code, text]) =>
    withTempDir(async (directory) => {
      const { exitCode, stdout, stderr } = await start(directory, options, "record", "--project", "clients");
      expect(stdout + stderr).toMatch(text);
      expect(exitCode).toBe(code);
    }),
  );
});

describe.skipIf(!hasProc)("nothing is left behind", { timeout: 120_000 }, () => {
  // Each node also has two processes that leave its group and close its marker. One leaves its parent, like a daemon,
  // and the other drops its environment. In a private network, one does both.
  const daemons = (network: string) => {
    const bare = "env -i setsid sleep 300 3>&- &";
    const script = `(${network === "private" ? bare : "setsid sleep 300 3>&- &"}); ${bare} exec sleep 300`;
    return `network: "${network}", command: (...args) => [registerCluster.command(...args), ["sh", "-c", "${script}"]]`;
  };
  const pause = 'await step("pause a"); console.log("paused");';
  const processesIn = (directory: string) =>
    readdirSync("/proc").filter((pid) =>
      tryOrNull(() => readlinkSync(`/proc/${pid}/cwd`))?.startsWith(path.join(directory, "tmp")),
    );
  /** Gateways and watchdogs run elsewhere, but have the tool's environment. */
  const helpersOf = (directory: string) =>
    readdirSync("/proc").filter((pid) =>
      tryOrNull(() => readFileSync(`/proc/${pid}/environ`))?.includes(
        `TMPDIR=${path.join(directory, "tmp")}\0`,
      ),
    );

  const endBy = (ending: NodeJS.Signals | "crash", network = "proxies") =>
    withTempDir(async (directory) => {
      const crash = 'process.on("SIGUSR2", () => { throw new Error("a bug in the config file"); });';
      const command = start(
        directory,
        `${daemons(network)}, schedules: { long: async (step) => { ${crash} ${pause} await step("run 100000"); } }`,
        "record",
      );
      let output = "";
      for (const stream of [command.stdout, command.stderr])
        stream.on("data", (text: Buffer) => (output += text.toString()));
      await expect.poll(() => output, { timeout: 60_000 }).toContain("paused");
      await expect.poll(() => processesIn(directory), { timeout: 20_000 }).toHaveLength(8);
      process.kill(command.pid ?? NaN, ending === "crash" ? "SIGUSR2" : ending);
      expect((await command).exitCode).not.toBe(0);
      const remains = () => [
        ...processesIn(directory),
        ...helpersOf(directory),
        ...readdirSync(path.join(directory, "tmp")).filter((name) => name.startsWith("tla-cluster")),
      ];
      await expect.poll(remains, { timeout: 20_000 }).toEqual([]);
    });

  test("after SIGKILL", () => endBy("SIGKILL"));
  test.for(["SIGINT", "SIGTERM", "crash"] as const)("after %s", { tags: "nightly" }, (ending) =>
    endBy(ending),
  );
  describe.skipIf(!hasNamespaces)("of a private network", () => {
    test("after SIGKILL", () => endBy("SIGKILL", "private"));
    test("after SIGINT", { tags: "nightly" }, () => endBy("SIGINT", "private"));
  });
});
