import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import path from "node:path";
import { execa } from "execa";
import { cacheDirectory } from "../harness/files.ts";

// A single Kafka broker on the loopback interface, for the test of docs/large-logs.md.

const VERSION = "4.4.0";
const MIN_JAVA_VERSION = 17;

const POM = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>test</groupId><artifactId>kafka</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${VERSION}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${VERSION}</version></dependency>
  </dependencies>
</project>`;

/** Downloads Kafka's jars into the cache unless they are there, and returns their directory. Throws if it cannot. */
export const installKafka = async (javaVersion: number): Promise<string> => {
  if (javaVersion < MIN_JAVA_VERSION) throw new Error(`Kafka needs Java ${MIN_JAVA_VERSION} or newer`);
  const jars = path.join(`${cacheDirectory(process.env)}-tests`, `kafka-${VERSION}`);
  if (existsSync(jars)) return jars;
  mkdirSync(path.dirname(jars), { recursive: true });
  const project = mkdtempSync(`${jars}-`);
  try {
    writeFileSync(path.join(project, "pom.xml"), POM);
    const goal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies";
    await execa("mvn", ["--batch-mode", "--quiet", goal], {
      cwd: project,
      stdin: "ignore",
      timeout: 300_000,
    });
    renameSync(path.join(project, "target", "dependency"), jars);
    return jars;
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
};

/** The scripts of Kafka's distribution, which are not on Maven Central, with the class that each one runs. */
const SCRIPTS = {
  "kafka-storage.sh": "kafka.tools.StorageTool",
  "kafka-server-start.sh": "kafka.Kafka",
  "kafka-topics.sh": "org.apache.kafka.tools.TopicCommand",
  "kafka-delete-records.sh": "org.apache.kafka.tools.DeleteRecordsCommand",
  "kafka-console-producer.sh": "org.apache.kafka.tools.ConsoleProducer",
  "kafka-console-consumer.sh": "org.apache.kafka.tools.consumer.ConsoleConsumer",
};

export interface KafkaBroker {
  /** The variables `BROKERS` and `PATH`, which includes Kafka's scripts. */
  readonly env: Readonly<Record<string, string>>;
  readonly stop: () => Promise<void>;
}

/** Starts a broker that keeps its data in `directory`. Kafka's clients wait until it is ready. */
export const startKafka = async (jars: string, java: string, directory: string): Promise<KafkaBroker> => {
  const options = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";
  for (const [name, mainClass] of Object.entries(SCRIPTS)) {
    const script = `#!/bin/sh\nexec "$KAFKA_JAVA" ${options} -cp "$KAFKA_JARS/*" ${mainClass} "$@"\n`;
    writeFileSync(path.join(directory, name), script, { mode: 0o755 });
  }
  const [address = "", controller = ""] = await findFreeAddresses(2);
  const config = path.join(directory, "server.properties");
  writeFileSync(
    config,
    `process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://${address},CONTROLLER://${controller}
advertised.listeners=PLAINTEXT://${address}
controller.listener.names=CONTROLLER
controller.quorum.voters=1@${controller}
log.dirs=${path.join(directory, "data")}
log.cleaner.dedupe.buffer.size=2097152
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
`,
  );
  const env = {
    BROKERS: address,
    PATH: `${directory}${path.delimiter}${process.env["PATH"] ?? ""}`,
    KAFKA_JAVA: java,
    KAFKA_JARS: jars,
  };
  await execa("kafka-storage.sh", ["format", "--cluster-id", "AAAAAAAAAAAAAAAAAAAAAg", "--config", config], {
    env,
  });
  const broker = execa("kafka-server-start.sh", [config], { env, stdin: "ignore", reject: false });
  const stop = async (): Promise<void> => {
    broker.kill("SIGKILL");
    await broker;
  };
  return { env, stop };
};

const findFreeAddresses = async (count: number): Promise<readonly string[]> => {
  const servers = Array.from({ length: count }, () => createServer());
  await Promise.all(
    servers.map((server) => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve))),
  );
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return addresses;
};
