import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { readTrace } from "../../traces/format/decode.ts";
import { withTempDir } from "../check/fixtures/validate.ts";
import { packageFile } from "../common/files.ts";
import { hasPython } from "../tlc/fixtures/installedPrograms.ts";
import { listeningAddresses } from "../tlc/fixtures/sockets.ts";
import { REGISTER, registerCluster, request } from "./fixtures/registerCluster.ts";
import type { ClusterOptions, Command, OperationContext, ScheduleSource } from "./options.ts";
import { listenOnFreePort } from "./ports.ts";
import { runCluster, scheduleOrThrow, type RunRequest } from "./runCluster.ts";
import { parseSchedule } from "./schedule.ts";
import { toSettings } from "./settings.ts";

type Options = Partial<Record<keyof ClusterOptions, undefined>> | Partial<ClusterOptions<"main">>;

const run = (source: ScheduleSource<"main">, ...options: readonly Options[]) =>
  withTempDir(async (directory) => {
    const settings = toSettings(Object.assign({}, registerCluster, ...options) as ClusterOptions);
    const schedule =
      typeof source === "string"
        ? scheduleOrThrow(parseSchedule({ text: source, file: "test" }, settings)).steps
        : (source as RunRequest["schedule"]);
    const { signal } = new AbortController();
    const { doubts, history, summary } = await runCluster(settings, {
      schedule,
      directory,
      spec: "Register",
      seed: 1,
      keepsFailedData: true,
      signal,
    });
    const trace = history === undefined ? undefined : await readTrace(history);
    const read = (name: string) => readFileSync(path.join(directory, name), "utf8");
    return {
      doubts,
      summary,
      trace: trace?.ok === true ? trace.value : undefined,
      log: read("logs/a.log"),
      logOfB: existsSync(path.join(directory, "logs/b.log")) ? read("logs/b.log") : "",
      schedule: read("schedule.scenario"),
      data: spawnSync("tar", ["-tzf", path.join(directory, "data.tar.gz")], { encoding: "utf8" }).stdout,
    };
  });

describe.skipIf(!existsSync("/proc/net/tcp"))("runCluster", { timeout: 120_000 }, () => {
  test("the end of a run loses no line of a message that was received", async () => {
    // Once it is started, b sends numbers to a, and logs each of them a little later.
    const program = `
      const [port, peer] = process.argv.slice(1), net = require("node:net");
      const send = (socket, number) => {
        socket.write(number + "\\n");
        setTimeout(console.log, 100, String(number));
        setTimeout(send, 10, socket, number + 1);
      };
      const receive = (text) => (peer ? send(net.connect(peer, "127.0.0.1"), 1) : process.stdout.write(text));
      net.createServer((socket) => socket.on("data", receive).on("error", () => {})).listen(port, "127.0.0.1");`;
    const { doubts, log, logOfB } = await run(
      async (step, [, b]) => {
        connect(b?.listen.main ?? 0, "127.0.0.1").end("start");
        await step("await fifth");
      },
      {
        command: (node, [a]) => [
          ...[process.execPath, "--eval", program, node.listen.main],
          ...(node === a ? [] : [a?.advertise.main ?? 0]),
        ],
        events: { fifth: /^5$/u },
      },
      { operation: undefined, ready: undefined },
    );
    expect(doubts).toEqual([]);
    expect(logOfB.split("\n")).toEqual(expect.arrayContaining(["5", ...log.split("\n")]));
  });

  test("each fault has its effect, and healing undoes it", async () => {
    const { doubts, log, schedule, data } = await run(
      async (step, [a, b]) => {
        const becomes = (value: number) =>
          expect.poll(() => request(b, "read"), { timeout: 20_000 }).toBe(value);
        expect(listeningAddresses(process.pid)).toEqual(["127.0.0.1"]);
        await step("cut follower1>leader");
        await request(a, "write 1");
        await becomes(1);
        for (const [value, fault] of ["cut leader>b", "isolate b"].entries()) {
          await step(fault);
          await request(a, `write ${value + 2}`);
          await sleep(100);
          expect(await request(b, "read")).toBe(value + 1);
          await step("heal");
          await becomes(value + 2);
        }
        await step("pause b");
        await expect(request(b, "read", AbortSignal.timeout(100))).rejects.toThrow("aborted");
        await step("resume b; disconnect a b; await replicated; crash leader");
        await expect(request(a, "read")).rejects.toThrow("ECONNREFUSED");
        await expect(once(connect(a?.advertise.main ?? 0, "127.0.0.1"), "connect")).rejects.toThrow(
          "ECONNREFUSED",
        );
        await step("heal; await elected");
        await becomes(0);
      },
      { operation: undefined },
    );
    expect({ doubts, log, data }).toEqual({ doubts: [], data: "", log: "became primary\nbecame primary\n" });
    expect(schedule).toMatch(/^cut follower1>leader$[^]*^await elected$/mu);
  });

  /** A node that exits with the code that the step `exit` names. */
  const exiting: Options = {
    nodes: ["a"],
    ports: [],
    operation: undefined,
    command: () => [
      "sh",
      "-c",
      "echo up; until [ -s code ]; do sleep 0.02; done; c=$(cat code); rm code; echo down; exit $c",
    ],
    ready: /up/u,
    events: { up: /up/u, down: /down/u },
    steps: { exit: ({ dir }, _, [code = ""]) => writeFile(path.join(dir, "code"), code) },
    restartOn: [11],
  };

  test("a node is restarted after the declared exit codes, and after no other", async () => {
    const { doubts, log, summary } = await run("exit a 11; await up; exit a 6; await down; run 300", exiting);
    expect(log).toBe("up\ndown\nup\ndown\n");
    expect(summary).toContain("1 restart after an exit");
    expect(doubts).toEqual([expect.stringContaining("node a stopped by itself: sh exited with 6")]);
  });

  test.for(["crash a", "stop a", "pause a"])(
    "%s keeps a node down whose restart is pending",
    { tags: "nightly" },
    async (fault) => {
      const schedule = `exit a 11; await down; run 100; ${fault}; run 800; heal; await up; run 800`;
      expect(await run(schedule, exiting)).toMatchObject({ doubts: [], log: "up\ndown\nup\n" });
    },
  );

  test(
    "clients that only make load need no history, but their mistakes count",
    { tags: "nightly" },
    async () => {
      const client = (): Command => ["sh", "-c", "echo down; exec sleep 60"];
      const load = await run("await down", exiting, { minOperations: 0, client });
      expect(load).toMatchObject({ doubts: [], trace: undefined });
      const operation = () => Promise.reject(new TypeError("no function"));
      const { doubts } = await run("run 1", exiting, { minOperations: 0, operation });
      expect(doubts).toEqual([expect.stringContaining("operation threw TypeError")]);
    },
  );

  test("a missed event ends the schedule, and the history has the faults and ends with a gap", async () => {
    const { doubts, trace, data } = await run(
      "await written; isolate leader; await elected within 50; crash a",
    );
    expect(doubts).toEqual(["the event elected did not occur within 50 ms"]);
    expect(trace?.gap?.reason).toBe(doubts[0]);
    expect(data).toBe("node-a/\nnode-b/\n");
    expect(trace?.header.producer?.details).toEqual({ "node of c1": "a", "node of c2": "b" });
    expect(trace?.header.timeline?.map(({ text }) => text)).toEqual([
      "clients: c1 on a, c2 on b",
      "written at a",
      expect.stringMatching(/^isolate leader \(leader = a\): (held back 1 connection|no effect)/u),
      "heal (end of the run)",
    ]);
  });

  test("a mistake in an operation is shown with its place, and is no timeout", async () => {
    const operation: ClusterOptions["operation"] = ({ trace, id, emit }) => {
      const write = trace.begin("Write", { v: id });
      if (id === 2) throw new RangeError("Invalid array length");
      if (id === 3) throw new Error("no leader");
      write.end();
      if (id > 3) emit("written");
    };
    const { doubts, trace, summary } = await run("await written", { nodes: ["a"], operation });
    expect(doubts).toEqual([
      expect.stringMatching(
        /^operation threw RangeError: Invalid array length at \S+runCluster.test.ts:\d+ /u,
      ),
    ]);
    expect(trace?.gap?.reason).toBe(doubts[0]);
    expect(summary).toContain(
      "2 without, 2 exceptions of clients (1 indeterminate operation, 0 skipped calls, 1 error)",
    );
  });

  test("a node that never becomes ready is reported with its last lines", async () => {
    const command = () => [
      "sh",
      "-c",
      String.raw`printf '\033]0;title\007still \033[31mloading\b\n'; sleep 100`,
    ];
    await expect(run("", { command, readyTimeout: 300 })).rejects.toThrow(
      /not ready within 300 ms[^]*node b:\s+still loading\uFFFD$/u,
    );
  });

  test("a missing program is reported", async () => {
    await expect(run("", { command: () => ["no-such-server"] })).rejects.toThrow(
      "node a cannot start no-such-server: there is no such program",
    );
  });

  describe("further cases", { tags: "nightly" }, () => {
    test("an operation that began before a fault does not satisfy await", async () => {
      const operation: ClusterOptions["operation"] = async ({ trace, id, emit }) => {
        const write = trace.begin("Write", { v: id });
        if (id === 1) emit("read");
        await sleep(500);
        write.end();
        if (id === 1) emit("written");
      };
      const schedule = (fault: string) => `await read; ${fault}; await written within 2000`;
      expect((await run(schedule("run 1"), { nodes: ["a"], operation })).doubts).toEqual([]);
      expect((await run(schedule("pause a"), { nodes: ["a"], operation })).doubts).toEqual([
        "the event written did not occur within 2000 ms",
      ]);
    });

    test("stop waits for a server behind a launcher, even a paused one, but not forever", async () => {
      const stop = (handler: string, stepTimeout: number) => {
        const server = `trap '${handler}' TERM; echo became primary; while :; do sleep 0.05; done 2>/dev/null`;
        const command = () => ["sh", "-c", 'sh -c "$0"; exit', server];
        return run("pause a; stop a", { nodes: ["a"], command, stepTimeout }, { operation: undefined });
      };
      expect(await stop("sleep 0.5; echo flushed; exit", 30_000)).toMatchObject({
        doubts: [],
        log: expect.stringContaining("flushed") as string,
      });
      expect((await stop("", 300)).doubts).toEqual([expect.stringContaining("did not exit within 300 ms")]);
    });

    test("steps and finish have their own time limits, and close finds the servers alive", async () => {
      const answers: number[] = [];
      const { doubts } = await run(
        "slow a",
        {
          nodes: ["a"],
          timeout: 1000,
          stepTimeout: 30_000,
          finishTimeout: 30_000,
          steps: { slow: () => sleep(1200) },
          finish: ({ trace }) => sleep(1200).then(() => trace.begin("Write", { v: 1 }).end()),
          close: async ([a]) => answers.push(await request(a, "read")),
        },
        { operation: undefined },
      );
      expect({ doubts, answers }).toEqual({ doubts: [], answers: [0] });
    });

    test("a mistake in a step is shown with its place, and without control characters", async () => {
      const steps = { wrong: () => Promise.reject(new TypeError("\u001B[2Jno\u009B")) };
      expect((await run("wrong a", { nodes: ["a"], steps }, { operation: undefined })).doubts).toEqual([
        expect.stringMatching(/^the step wrong failed: no\uFFFD at \S+runCluster.test.ts:\d+$/u),
      ]);
    });

    test("a node that dials while its further programs are being started is no client", async () => {
      // The environment is computed for each program, so this delays the runner after the first one has started.
      const env = ({ name }: { name: string }) => {
        if (name === "b") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
        return {};
      };
      const command: Options["command"] = (node, nodes) => [
        registerCluster.command(node, nodes) as Command,
        ["sleep", 300],
      ];
      const { doubts, summary } = await run("isolate b; await written; await written", {
        env,
        command,
        clients: 1,
      });
      expect({ doubts, summary }).toEqual({
        doubts: [],
        summary: expect.stringContaining("1 fault, ") as string,
      });
    });

    test("a port in use is reported with the server's error", async () => {
      const server = createServer();
      const port = await listenOnFreePort(server);
      onTestFinished(() => void server.close());
      const failure = run("", { nodes: ["a"], command: () => [...REGISTER, port] });
      await expect(failure).rejects.toThrow(/stopped before it was ready[^]*EADDRINUSE/u);
      await expect(failure).rejects.toHaveProperty("repair", expect.stringContaining("A port is in use"));
    });

    test("a failed setup is reported with its output", async () => {
      await expect(run("", { setup: () => [["sh", "-c", "echo no disk; exit 3"]] })).rejects.toThrow(
        /exited with 3[^]*no disk/u,
      );
    });

    test("a response after the timeout is ignored", async () => {
      const { doubts, trace } = await run("run 50", {
        timeout: 20,
        operation: async ({ trace: history, id, signal }) => {
          const write = history.begin("Write", { v: id });
          await once(signal, "abort");
          await sleep(1);
          write.hadNoEffect();
        },
      });
      expect(doubts).toEqual([
        expect.stringMatching(/only 0 operations had a response.*no response within 20 ms/u),
      ]);
      expect(new Set(trace?.events.map(({ event }) => event.ended))).toEqual(new Set([undefined]));
    });

    test.for<readonly [string, Options, RegExp]>([
      [
        "a node bypasses a proxy",
        {
          command: (node, [a]) => [
            ...REGISTER,
            node.listen.main,
            ...(node === a ? [] : [a?.listen.main ?? 0]),
          ],
        },
        /node b bypassed the proxy of the port main of node a/u,
      ],
      ["the nodes never talk", { command: (node) => [...REGISTER, node.listen.main] }, /no traffic/u],
      [
        "finish fails",
        { readyTimeout: 5000, finish: () => Promise.reject(new Error("no primary")) },
        /finish did not succeed.*no primary/u,
      ],
    ])("a run is in doubt if %s", async ([, options, reason]) => {
      expect((await run("await written", options)).doubts).toEqual([expect.stringMatching(reason)]);
    });

    const cutResponse: ClusterOptions["operation"] = ({ trace, id, emit }) => {
      const write = trace.begin("Write", { v: id });
      emit("written");
      JSON.parse(id % 5 === 0 ? "{" : "{}");
      write.end();
    };
    const fiveWrites = Array.from({ length: 5 }, () => "await written").join("; ");

    test("a cut response is indeterminate only during a fault", async () => {
      const options = { nodes: ["a"], operation: cutResponse };
      expect((await run(`crash a; ${fiveWrites}`, options)).doubts).toEqual([]);
      expect((await run(fiveWrites, options)).doubts).toEqual([
        expect.stringMatching(/SyntaxError.*while no fault was active/u),
      ]);
    });

    test.for([
      ["never recovers", Infinity, [expect.stringMatching(/^the cluster has stalled/u)]],
      ["recovers after the end of the schedule", 600, []],
    ] as const)("a cluster that %s", async ([, stallMs, doubts]) => {
      let stalledAt: number | undefined;
      const operation: ClusterOptions["operation"] = ({ trace, id, emit }) => {
        const write = trace.begin("Write", { v: id });
        if (id === 1 || performance.now() - (stalledAt ??= performance.now()) > stallMs) write.end();
        else emit("read");
      };
      const result = await run("await read", { nodes: ["a"], operation, readyTimeout: 3000 });
      expect(result.doubts).toEqual(doubts);
      expect(result.trace?.gap !== undefined).toBe(doubts.length > 0);
    });

    test.for<readonly [RegExp, (trace: OperationContext["trace"]) => unknown]>([
      [/^Read never had a response/u, (trace) => trace.begin("Read")],
      [/^Read never had a response/u, (trace) => trace.begin("Read").hadNoEffect()],
      [/^begin\(\) without an action never had/u, (trace) => trace.begin().end()],
      [/^the result v of Read was always undefined/u, (trace) => trace.begin().end("Read", { v: undefined })],
    ])("a run is in doubt if its reads check nothing: %s", async ([reason, read]) => {
      const operation: ClusterOptions["operation"] = ({ trace, id, emit }) => {
        trace.begin("Write", { v: id }).end("Write", { v: undefined });
        read(trace);
        emit("written");
      };
      expect((await run(fiveWrites, { nodes: ["a"], operation })).doubts).toEqual([
        expect.stringMatching(reason),
      ]);
    });

    test("a run is in doubt if a client program records nothing, or crashes at the end", async () => {
      const program = 'trap "echo no final read; exit 1" TERM; echo done; while :; do sleep 0.05; done';
      const { doubts } = await run(
        "await done",
        {
          nodes: ["a"],
          client: () => ["sh", "-c", program],
          events: { done: /done/u },
          finish: ({ trace }) => trace.begin("Write", { v: 1 }).end(),
        },
        { operation: undefined },
      );
      expect(doubts).toEqual([
        expect.stringMatching(/^client c1 exited with 1 when it was stopped[^]*no final read/u),
        "client c1 recorded no operation",
      ]);
    });

    test("a run is in doubt if a server exits by itself", async () => {
      const command = () => [
        "sh",
        "-c",
        "echo became primary; while [ ! -e stop ]; do sleep 0.05; done; echo panic; exit 2",
      ];
      const steps = { stop: ({ dir }: { dir: string }) => writeFile(path.join(dir, "stop"), "") };
      const { doubts } = await run(
        "stop a; run 2000",
        { nodes: ["a"], command, steps },
        { operation: undefined },
      );
      expect(doubts).toEqual([expect.stringMatching(/node a stopped by itself: sh exited with 2[^]*panic/u)]);
    });

    test.runIf(hasPython)("the traces of client programs become one history", async () => {
      const program = `
        import os, sys, time
        sys.path.insert(0, sys.argv[1])
        import tla
        trace = tla.Trace("Register", os.environ["CONFORMANCE_FOLDER"] + "/client.ndjson")
        trace.begin("Write", {"v": 1}).end()
        trace.begin("Write", {"v": 2})
        print("done", flush=True)
        time.sleep(100)`.replaceAll(/^ +/gmu, "");
      const client = () => ["python3", "-B", "-c", program, packageFile("languages", "python")];
      const { doubts, trace } = await run(
        "await done; await done",
        { client, events: { done: /done/u } },
        { operation: undefined },
      );
      expect(doubts).toEqual([]);
      const events = trace?.events.map(({ event }) => event) ?? [];
      expect(events.map(({ node }) => node).sort()).toEqual(["c1", "c1", "c1", "c2", "c2", "c2"]);
      expect(new Set(events.map(({ id }) => id)).size).toBe(4);
    });
  });
});
