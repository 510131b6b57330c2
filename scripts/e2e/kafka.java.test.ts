// @module-tag nightly
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { expect, onTestFinished, test, vi } from "vitest";
import { packageFile, tryOrNull } from "../../harness/common/files.ts";
import { errorToString } from "../../harness/common/text.ts";
import { installedToolchain } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { installKafka, startKafka } from "./fixtures/kafkaBroker.ts";

// Runs the Kafka recipe of docs/large-logs.md against a real broker.

const PAGE = readFileSync(packageFile("docs", "large-logs.md"), "utf8");
const RECIPE = /```bash\n([^`]*kafka-console-consumer[^`]*)```/.exec(PAGE)?.[1] ?? "exit 9";
const WAIT = { timeout: 200_000, interval: 200 };

/** Creates a project with the page's config file, in which the built command is installed. */
const createProject = (): string => {
  const directory = directoryForTest();
  const example = (name: string): string => packageFile("docs", "example", "orders", name);
  writeFileSync(
    path.join(directory, "conformance.config.mjs"),
    `import orders from ${JSON.stringify(pathToFileURL(example("conformance.config.mjs")))};
export default { ...orders, ...${JSON.stringify({ spec: example("Order.tla"), cfg: example("Order.cfg") })} };`,
  );
  mkdirSync(path.join(directory, "node_modules", ".bin"), { recursive: true });
  writeFileSync(
    path.join(directory, "node_modules", ".bin", "tla-conformance"),
    `#!/bin/sh\nexec "${process.execPath}" "${packageFile("dist", "cli.js")}" "$@" --json\n`,
    { mode: 0o755 },
  );
  return directory;
};

type Environment = Readonly<Record<string, string>>;

interface Report {
  readonly traces: readonly { file: string; verdict: string; records?: { read: number } }[];
}

/** One run of the recipe. */
class Checker {
  private readonly child;
  private progress = "";

  constructor(cwd: string, env: Environment) {
    // The consumer outlives the checker, as it does until a container ends, so they get their own process group.
    this.child = execa("bash", ["-c", RECIPE], { cwd, env, stdin: "ignore", detached: true, reject: false });
    this.child.stderr.on("data", (text) => (this.progress += String(text)));
    this.child.nodeChildProcess.on("exit", () => this.killGroup());
    onTestFinished(() => this.killGroup());
  }

  get matched(): number {
    return Number([...this.progress.matchAll(/(\d+) events? fits?/g)].at(-1)?.[1] ?? 0);
  }

  /** Sends SIGTERM only to the first process, as Kubernetes does. */
  stop() {
    this.child.kill("SIGTERM");
    return this.result();
  }

  /** Ends all processes without a report, as when a machine fails. */
  async kill(): Promise<void> {
    this.killGroup();
    await this.child;
  }

  /** Waits until the script ends by itself. */
  async exit() {
    const { exitCode, stderr } = await this.child;
    return { exitCode, stderr };
  }

  async result() {
    const { stdout, exitCode } = await this.child;
    const { traces } = JSON.parse(stdout) as Report;
    return {
      exitCode,
      verdicts: traces.map(({ file, verdict }) => [/\((.*)\)$/.exec(file)?.[1] ?? file, verdict] as const),
      records: traces.reduce((sum, { records }) => sum + (records?.read ?? 0), 0),
    };
  }

  private killGroup(): void {
    const { pid } = this.child;
    if (pid !== undefined) tryOrNull(() => process.kill(-pid, "SIGKILL"));
  }
}

const STATUS = { Create: "open", Pay: "open", Ship: "shipped", Cancel: "canceled" };
const ordersNamed = (prefix: string): readonly string[] =>
  Array.from({ length: 8 }, (_, index) => `${prefix}${index}`);
const [FINISHED, UNFINISHED, NEW] = [ordersNamed("finished"), ordersNamed("unfinished"), ordersNamed("new")];

/** Returns the producer's input, in which the events of the orders are interleaved. */
const recordsOf = (orders: readonly string[], ...events: readonly (keyof typeof STATUS)[]): string =>
  events
    .flatMap((event) =>
      orders.map((order) => `${order}\t${JSON.stringify({ order, event, status: STATUS[event] })}\n`),
    )
    .join("");

/** Starts a checker for each partition, produces records, and stops the checkers once `matched` events match. */
const checkTopic = async (env: Environment, offsets: readonly string[], input: string, matched: number) => {
  const project = createProject();
  const checkers = offsets.map(
    (offset, index) => new Checker(project, { ...env, PARTITION: String(index), OFFSET: offset }),
  );
  const options = [
    "--bootstrap-server",
    env["BROKERS"] ?? "",
    "--topic",
    "orders",
    "--reader-property",
    "parse.key=true",
  ];
  await execa("kafka-console-producer.sh", options, { env, input });
  await vi.waitFor(
    () => expect(checkers.reduce((sum, checker) => sum + checker.matched, 0)).toBe(matched),
    WAIT,
  );
  return Promise.all(checkers.map((checker) => checker.stop()));
};

const verdictsOf = (results: Awaited<ReturnType<typeof checkTopic>>) =>
  results.flatMap(({ verdicts }) => verdicts).toSorted();
const all = (orders: readonly string[], verdict: string) => orders.map((order) => [order, verdict]);

test.skipIf(process.platform === "win32")(
  "one checker for each partition finds a divergence, and resumes after a restart",
  { timeout: 900_000 },
  async ({ skip }) => {
    if (!installedToolchain.ok) throw new Error("no toolchain");
    const { java, jar } = installedToolchain.value;
    const jars = await installKafka().catch((error: unknown) => {
      if (process.env["CONFORMANCE_REQUIRE_KAFKA"] !== undefined) throw error;
      return skip(`Kafka cannot be installed: ${errorToString(error)}`);
    });
    const broker = await startKafka(jars, java.path, directoryForTest());
    onTestFinished(broker.stop);
    const env = { ...broker.env, TLA2TOOLS_JAR: jar.path };
    const topic = [
      "--bootstrap-server",
      broker.env["BROKERS"] ?? "",
      "--topic",
      "orders",
      "--partitions",
      "2",
    ];
    await execa("kafka-topics.sh", ["--create", ...topic], { env });

    // The divergence comes first, so its checker has to go on after it.
    const input =
      recordsOf(["wrong"], "Create", "Ship") +
      recordsOf([...FINISHED, ...UNFINISHED], "Create", "Pay") +
      recordsOf(FINISHED, "Ship");
    const before = await checkTopic(env, ["", ""], input, 1 + 5 * 8);
    expect(verdictsOf(before)).toEqual([
      ...all([...FINISHED, ...UNFINISHED], "conforms"),
      ["wrong", "diverges"],
    ]);
    expect(before.map(({ exitCode }) => exitCode).toSorted()).toEqual([0, 1]);

    // Ship is not enabled in the initial state, so these orders would diverge if they were checked from there.
    const offsets = before.map(({ records }) => String(records));
    const rest = recordsOf(UNFINISHED, "Ship") + recordsOf(NEW, "Create", "Pay", "Ship");
    const after = await checkTopic(env, offsets, rest, 3 * 8);
    expect(verdictsOf(after)).toEqual([...all(NEW, "conforms"), ...all(UNFINISHED, "inconclusive")]);
    expect(after.map(({ exitCode }) => exitCode)).toEqual([2, 2]);

    // A killed checker has committed nothing, so the same offset gives all messages again.
    const passing = before.findIndex(({ exitCode }) => exitCode === 0);
    const total = (before[passing]?.records ?? 0) + (after[passing]?.records ?? 0);
    const project = createProject();
    const partitionEnv = { ...env, PARTITION: String(passing), OFFSET: "0" };
    const readAll = async (): Promise<Checker> => {
      const checker = new Checker(project, partitionEnv);
      await vi.waitFor(() => expect(checker.matched).toBe(total), WAIT);
      return checker;
    };
    await (await readAll()).kill();
    expect(await (await readAll()).stop()).toMatchObject({ exitCode: 0, records: total });

    // The consumer fails instead of skipping a deleted message.
    const deletion = path.join(project, "deletion.json");
    writeFileSync(
      deletion,
      JSON.stringify({ version: 1, partitions: [{ topic: "orders", partition: passing, offset: 1 }] }),
    );
    await execa("kafka-delete-records.sh", [...topic.slice(0, 2), "--offset-json-file", deletion], { env });
    const failed = await new Checker(project, partitionEnv).exit();
    expect(failed.stderr).toContain("Processed a total of 0 messages");
    expect(failed.exitCode).not.toBe(0);
  },
);

test.skipIf(process.platform === "win32").for([
  { end: "exit 0", events: ["Create", "Pay"], verdict: "conforms", exitCode: 2 },
  { end: "exit 1", events: ["Create", "Pay"], verdict: "conforms", exitCode: 2 },
  { end: "kill -9 $$", events: ["Create", "Ship"], verdict: "diverges", exitCode: 1 },
] as const)(
  "a consumer that ends with $end does not lead to a pass",
  async ({ end, events, verdict, exitCode }) => {
    if (!installedToolchain.ok) throw new Error("no toolchain");
    const project = createProject();
    writeFileSync(path.join(project, "records"), recordsOf(["A1"], ...events));
    writeFileSync(path.join(project, "kafka-console-consumer.sh"), `#!/bin/sh\ncut -f 2 records\n${end}\n`, {
      mode: 0o755,
    });
    const env = {
      PATH: `${project}${path.delimiter}${process.env["PATH"] ?? ""}`,
      TLA2TOOLS_JAR: installedToolchain.value.jar.path,
    };
    expect(await new Checker(project, env).result()).toEqual({
      exitCode,
      verdicts: [["A1", verdict]],
      records: 2,
    });
  },
);
