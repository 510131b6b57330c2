import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { linksAmong } from "../../traces/scenario/faults.ts";
import { packageFile, tryOrNull } from "../common/files.ts";
import { hasNamespaces, hasOwnSocketTables } from "./fixtures/namespaces.ts";
import { machineAddresses } from "./gateway.ts";
import type { ClusterNode, ClusterOptions } from "./options.ts";
import { runCluster } from "./runCluster.ts";
import { toSettings } from "./settings.ts";

const SOURCE = readFileSync(packageFile("harness", "cluster", "fixtures", "mesh.ts"), "utf8");
const NODES = ["a", "b", "c"];
const LINKS = linksAmong(NODES).map(({ from, to }) => `${from}>${to}`);
const PATIENCE = { timeout: 30_000 };

const mesh: ClusterOptions<"main"> = {
  nodes: NODES,
  ports: ["main"],
  network: "private",
  command: (node, nodes) => [
    process.execPath,
    "--input-type=module",
    "--eval",
    SOURCE,
    node.name,
    node.listen.main,
    ...nodes.filter((peer) => peer !== node).map(({ name, advertise }) => `${name}=${advertise.main}`),
  ],
};

interface Live {
  readonly step: (text: string) => Promise<void>;
  readonly nodes: readonly ClusterNode[];
  readonly log: (node: string) => string;
  /** Asserts that messages sent from now on arrive over all links but these, for each kind of connection and datagram. */
  readonly expectCut: (links: readonly string[], hasMixedFamilies?: boolean) => Promise<void>;
}

const run = async (schedule: (live: Live) => Promise<void>, options: Partial<ClusterOptions> = {}) => {
  const directory = directoryForTest();
  const log = (node: string): string =>
    tryOrNull(() => readFileSync(path.join(directory, "logs", `${node}.log`), "utf8")) ?? "";
  const heardSince = (time: number): readonly string[] => {
    const messages = NODES.flatMap((node) => [...log(node).matchAll(/^(\w) heard (\w+) (\w) (\d+)$/gmu)]);
    const recent = messages.filter((match) => Number(match[4]) > time);
    return [...new Set(recent.map(([, to, kind, from]) => `${from}>${to} ${kind}`))].sort();
  };
  const expectCut = async (links: readonly string[], hasMixedFamilies = false): Promise<void> => {
    const open = LINKS.filter((link) => !links.includes(link));
    const expected = open.flatMap((link) => [
      ...(hasMixedFamilies && link.includes("b") ? [] : [`${link} datagram`]),
      `${link} long`,
      ...(open.includes(link.split(">").reverse().join(">")) ? [`${link} reply`] : []),
      `${link} short`,
    ]);
    const start = Date.now();
    // The second round gives the messages of the first one time to cross a cut.
    for (const _ of [1, 2]) {
      const time = Date.now();
      await expect.poll(() => heardSince(time), PATIENCE).toEqual(expected);
    }
    expect(heardSince(start)).toEqual(expected);
  };
  const result = await runCluster(toSettings({ ...mesh, ...options }), {
    schedule: (step, nodes) => schedule({ step, nodes, log, expectCut }),
    directory,
    spec: "Register",
    seed: 1,
    signal: new AbortController().signal,
  });
  return { ...result, log };
};

const dial = (node: ClusterNode | undefined) =>
  connect({ port: node?.listen["main"] ?? 0, host: "127.0.0.1", allowHalfOpen: true });

const AROUND_A = ["a>b", "a>c", "b>a", "c>a"];

describe.skipIf(!hasNamespaces)("a private network", { timeout: 120_000 }, () => {
  test("each fault affects exactly its links, with long and short connections and with UDP", async () => {
    const { doubts, summary, faults } = await run(async ({ step, log, expectCut }) => {
      for (const [fault, links] of Object.entries({
        "cut a>b": ["a>b"],
        "cut b c": ["b>c", "c>b"],
        "cut a b | c": ["a>c", "b>c", "c>a", "c>b"],
        "isolate a; heal a b": ["a>c", "c>a"],
        "isolate a": AROUND_A,
        "delay c>a 3600000": ["c>a"],
        "delay a 3600000": AROUND_A,
        "pause a": AROUND_A,
      })) {
        await step(fault);
        await expectCut(links);
        await step("heal");
      }
      await expectCut([]);
      const lengths = NODES.map((node) => log(node).length);
      await step("disconnect a b");
      await expectCut([]);
      const reconnects = NODES.flatMap(
        (node, index) =>
          log(node)
            .slice(lengths[index])
            .match(/. redials ./gu) ?? [],
      );
      expect(reconnects).toEqual(["a redials b", "b redials a"]);
    });
    expect(doubts).toEqual([]);
    expect(summary).toContain("private network");
    const linkFaults = faults.filter(({ kind }) => kind === "cut" || kind === "delay");
    expect(linkFaults.map(({ connections, datagrams }) => connections > 0 && datagrams > 0)).toEqual(
      Array.from({ length: 7 }, () => true),
    );
  });

  test(
    "a cut drops datagrams and a delay only postpones them, and the counts say so",
    { tags: "slow" },
    async () => {
      const program = `
      const socket = dgram.createSocket("udp4").bind(Number(process.argv[1]), "127.0.0.1");
      socket.on("message", (bytes, { port, address }) => {
        const [command, text] = String(bytes).split(" ");
        if (command === "send") socket.send("peer " + text, Number(process.argv[2]), () => socket.send("sent", port, address));
        else console.log("got " + text);
      });`;
      const client = createSocket("udp4");
      onTestFinished(() => void client.close());
      const { doubts, faults, links, log } = await run(
        async ({ step, nodes: [a], log: logOf }) => {
          const send = async (text: string): Promise<void> => {
            client.send(`send ${text}`, a?.listen["main"], "127.0.0.1");
            await once(client, "message");
            // The reply to the client and the datagram for the peer take different sockets.
            await sleep(50);
          };
          await send("healthy");
          await expect.poll(() => logOf("b"), PATIENCE).toContain("healthy");
          await step("cut a>b");
          await send("dropped");
          await step("heal; cut b>a; delay a>b 3600000");
          await send("overtaken");
          await step("cut a b; heal a b");
          await send("released");
          expect(logOf("b")).toBe("got healthy\n");
          await step("heal; delay 300");
          await send("late");
          await expect.poll(() => logOf("b"), PATIENCE).toContain("late");
          await step("heal; crash b");
          await send("lost");
        },
        {
          nodes: ["a", "b"],
          command: (node, [, b]) => [
            process.execPath,
            "--eval",
            program,
            node.listen["main"] ?? 0,
            b?.listen["main"] ?? 0,
          ],
        },
      );
      expect({ doubts, log: log("b") }).toEqual({ doubts: [], log: "got healthy\ngot released\ngot late\n" });
      expect(faults.map(({ datagrams }) => datagrams)).toEqual([1, 0, 2, 1, 1, 0]);
      expect(links).toEqual([
        { from: "a", to: "b", connections: 0, bytes: 0, datagrams: 3, lostDatagrams: 1 },
      ]);
    },
  );

  test(
    "a port refuses peers and clients while it is closed, and is open as soon as its node says so",
    { tags: "slow" },
    async () => {
      // Node a opens its second port for a moment whenever b asks, and b dials it before and after the answer.
      const program = `
      const [name, main, late] = process.argv.slice(1).map((word) => Number(word) || word);
      const dial = () => new Promise((resolve) => {
        // A port that is just closing may accept a connection, and never answer it.
        const socket = net.connect(late).setTimeout(5000, () => socket.destroy());
        socket.on("data", resolve).on("error", (error) => resolve(error.code)).on("close", () => resolve("closed"));
      });
      const open = (socket) => {
        const server = net.createServer((peer) => { peer.end("served"); server.close(); });
        server.listen(late, "127.0.1.1", () => socket.end("open"));
      };
      if (name === "a") net.createServer(open).listen(main, () => console.log("up"));
      else (async () => {
        console.log("up");
        for (let round = 0; round < 10; round += 1) {
          while ((await dial()) !== "ECONNREFUSED");
          while (!(await new Promise((resolve) => net.connect(main).on("data", resolve).on("error", () => resolve()))));
          console.log(String(await dial()));
        }
        console.log("done");
        setInterval(() => {}, 1000);
      })();`;
      const { log } = await run(
        async ({ step, nodes: [a] }) => {
          await step("await done");
          const dialLate = () => once(connect(a?.listen["late"] ?? 0, "127.0.0.1"), "connect");
          await expect(dialLate()).rejects.toThrow("ECONNREFUSED");
        },
        {
          nodes: ["a", "b"],
          ports: ["main", "late"],
          ready: /up/u,
          events: { done: /done/u },
          command: ({ name }, [a]) => [
            process.execPath,
            "--eval",
            program,
            name,
            ...Object.values(a?.listen ?? {}),
          ],
        },
      );
      if (hasOwnSocketTables) expect(log("b")).toBe(`up\n${"served\n".repeat(10)}done\n`);
    },
  );

  test("a missing program is reported", async () => {
    await expect(
      run(() => Promise.resolve(), { nodes: ["a"], command: () => ["no-such-server"] }),
    ).rejects.toThrow("node a cannot start no-such-server: there is no such program");
  });

  test("a node that is down refuses peers and clients, until it is restarted", { tags: "slow" }, async () => {
    const { doubts } = await run(async ({ step, nodes: [a], log, expectCut }) => {
      for (const fault of ["crash a", "stop a"]) {
        await step(fault);
        const { length } = log("b");
        await expect(once(dial(a), "connect")).rejects.toThrow("ECONNREFUSED");
        await expect.poll(() => log("b").slice(length), PATIENCE).toContain("reach a: connect ECONNREFUSED");
        await step("restart a");
        await expectCut([]);
      }
    });
    expect(doubts).toEqual([]);
  });

  test(
    "a paused node blocks a sender, which then receives every byte after closing its own side",
    { tags: "slow" },
    async () => {
      await run(
        async ({ step, nodes: [a] }) => {
          const bytes = Buffer.alloc(64 * 1024 * 1024, "echo 1234567");
          await step("pause a");
          const socket = dial(a).end(bytes);
          await sleep(300);
          expect(socket.writableFinished).toBe(false);
          await step("resume a");
          expect(Buffer.concat((await socket.toArray()) as Buffer[]).equals(bytes)).toBe(true);
        },
        { nodes: ["a"] },
      );
    },
  );

  test("setup and the server run in the node's network as its user, and a crash ends a daemon", async () => {
    const identify = 'echo "$(id -u) $(readlink /proc/self/ns/net)"';
    const daemon = "(env -i setsid sh -c 'echo $$ >pid; exec sleep 300' 3>&- >/dev/null 2>&1 &)";
    const { log } = await run(
      async ({ step, nodes: [a] }) => {
        const pid = readFileSync(path.join(a?.dir ?? "", "pid"), "utf8").trim();
        const isAlive = (): boolean => existsSync(`/proc/${pid}/cwd`);
        expect(isAlive()).toBe(true);
        await step("crash a");
        expect(isAlive()).toBe(false);
      },
      {
        nodes: ["a", "b"],
        ports: [],
        user: { uid: 65_534, gid: 65_534 },
        setup: () => [["sh", "-c", identify]],
        command: () => [
          "sh",
          "-c",
          `${identify}; ${daemon}; until [ -s pid ]; do sleep 0.02; done; echo up; sleep 300`,
        ],
        ready: /up/u,
      },
    );
    const [[setup, server] = [], [other] = []] = ["a", "b"].map((node) => log(node).split("\n"));
    expect(setup).toMatch(new RegExp(`^${process.getuid?.() === 0 ? 65_534 : process.getuid?.()} net:`, "u"));
    expect(server).toBe(setup);
    expect(other).not.toBe(setup);
  });

  describe("further cases", { tags: "nightly" }, () => {
    test("a client program reaches its node, even an isolated one", async () => {
      const program = `setInterval(() => net.connect(process.argv[1], "127.0.0.1").end("echo\\n").pipe(process.stdout), 50)`;
      const { doubts } = await run(({ step }) => step("isolate a; await echoed; await echoed"), {
        clients: 1,
        client: ({ node }) => [process.execPath, "--eval", program, node.listen["main"] ?? 0],
        events: { echoed: /^echo$/u },
      });
      expect(doubts).toEqual([expect.stringContaining("only 0 operations")]);
    });

    test("a node may announce any address of the machine", async () => {
      const loopback = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
      const local = loopback.some(({ address }) => address === "::1") ? "::1" : "127.0.0.1";
      const announced: Record<string, string> = {
        a: "127.0.1.1",
        b: local,
        c: machineAddresses()[0] ?? local,
      };
      const bound: Record<string, string> = { a: "127.0.1.1", b: local, c: "0.0.0.0" };
      const command: ClusterOptions["command"] = (node, nodes) => [
        ...[
          process.execPath,
          "--input-type=module",
          "--eval",
          SOURCE,
          node.name,
          `${node.listen["main"]}=${bound[node.name]}`,
        ],
        ...nodes
          .filter((peer) => peer !== node)
          .map(({ name, listen }) => `${name}=${listen["main"]}=${announced[name]}`),
      ];
      const schedule = async ({ step, expectCut }: Live): Promise<void> => {
        await expectCut([], local === "::1");
        await step("isolate a");
        await expectCut(AROUND_A, local === "::1");
      };
      expect((await run(schedule, { command })).doubts).toEqual([]);
    });

    test("many sending ports get their replies, and a delay with too many datagrams counts its losses", async () => {
      const program = `
        const [name, port] = process.argv.slice(1);
        const ask = () => new Promise((resolve) => {
          const socket = dgram.createSocket("udp4").on("message", resolve);
          socket.send("?", Number(port));
        });
        const own = dgram.createSocket("udp4").on("message", (bytes, sender) => bytes[0] === 63 && own.send("!", sender.port));
        if (name === "a") own.bind(Number(port), () => console.log("up"));
        else (async () => {
          console.log("up");
          while (!fs.existsSync("ask")) await timers.promises.setTimeout(10);
          for (let count = 0; count < 1100; count += 1) await ask();
          console.log("asked");
          while (!fs.existsSync("flood")) await timers.promises.setTimeout(10);
          for (let count = 1; count <= 4200; count += 1) {
            own.send("x", Number(port));
            // The kernel would drop datagrams if the relay's receive queue overflowed.
            if (count % 100 === 0)
              do await timers.promises.setTimeout(5);
              while (/ [0-9A-F]{8}:(?!0{8})[0-9A-F]{8} /.test(fs.readFileSync("/proc/net/udp", "utf8")));
          }
          console.log("flooded");
        })();`;
      const { links, faults } = await run(
        async ({ step, nodes: [, b] }) => {
          writeFileSync(path.join(b?.dir ?? "", "ask"), "");
          await step("await asked within 240000; delay 3600000");
          writeFileSync(path.join(b?.dir ?? "", "flood"), "");
          await step("await flooded within 240000; run 100; heal; run 500");
        },
        {
          nodes: ["a", "b"],
          ready: /up/u,
          events: { asked: /asked/u, flooded: /flooded/u },
          command: ({ name }, [a]) => [process.execPath, "--eval", program, name, a?.listen["main"] ?? 0],
        },
      );
      expect(faults).toMatchObject([{ datagrams: 4200 }]);
      expect(links).toMatchObject([
        { from: "a", datagrams: 1100, lostDatagrams: 0 },
        { from: "b", datagrams: 1100 + 4096, lostDatagrams: 104 },
      ]);
    }, 600_000);

    test("a cluster whose ports stay closed is not ready", async () => {
      const options = { command: () => ["sleep", 300], readyTimeout: 300 };
      await expect(run(() => Promise.resolve(), options)).rejects.toThrow("node a refused a connection");
    });

    test("a namespace without privileges, as on Ubuntu, is reported", async () => {
      const directory = directoryForTest();
      writeFileSync(path.join(directory, "ip"), "#!/bin/sh\necho not permitted >&2; exit 2", { mode: 0o755 });
      vi.stubEnv("PATH", `${directory}:${process.env["PATH"]}`);
      onTestFinished(() => void vi.unstubAllEnvs());
      await expect(run(() => Promise.resolve())).rejects.toThrow("a private network: not permitted");
    });

    test("it replaces the proxies if they cannot tell who dialed, unless they were chosen", async () => {
      const restarted = await run(
        async ({ step, expectCut }) => {
          await step("isolate a; run 1000");
          await expectCut(AROUND_A);
        },
        { network: undefined },
      );
      expect(restarted.summary).toMatch(/private network.*restarted/u);
      const chosen = await run(({ step }) => step("isolate a; run 1000"), {
        network: "proxies",
        env: () => ({ MESH_UDP: "no" }),
      });
      expect(chosen.summary).toMatch(/proxies.*short connections may have had the fault of another link/u);
    });

    test.for([
      ["isolate a", true],
      ["delay 10", true],
      ["pause a", false],
    ] as const)("with proxies, UDP on a declared port and %s", async ([fault, isInDoubt]) => {
      const { doubts, summary } = await run(({ step }) => step(`run 300; ${fault}; run 300`), {
        network: "proxies",
      });
      expect(doubts.some((doubt) => /uses UDP on its port main.*"private"/u.test(doubt))).toBe(isInDoubt);
      expect(summary).toContain("UDP is not forwarded");
    });
  });
});

test.skipIf(process.platform !== "linux").for([
  [
    "unshare: unshare failed: Operation not permitted",
    /apparmor_restrict[^]*seccomp=unconfined[^]*"proxies"/u,
  ],
  [undefined, /util-linux.*iproute2.*"proxies"/u],
] as const)("a system without namespaces gets advice: %s", async ([complaint, repair]) => {
  const directory = directoryForTest();
  if (complaint !== undefined)
    writeFileSync(path.join(directory, "unshare"), `#!/bin/sh\necho '${complaint}' >&2; exit 1`, {
      mode: 0o755,
    });
  vi.stubEnv("PATH", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(run(() => Promise.resolve())).rejects.toMatchObject({
    message: `cannot give the nodes a private network: ${complaint ?? "unshare is missing"}`,
    repair: expect.stringMatching(repair) as string,
  });
});
