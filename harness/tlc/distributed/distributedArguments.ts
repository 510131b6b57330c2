import { lookup } from "node:dns/promises";
import { networkInterfaces } from "node:os";
import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { quoteCommand } from "../../common/text.ts";

/** The address and port on which the server of TLC's distributed mode listens. */
export interface ServerEndpoint {
  /** A host name or address of this machine. The JVM listens on no other interface. */
  readonly address: string;
  readonly port: number;
}

/** The interval between progress reports. TLC's default is one minute. */
const PROGRESS_MILLISECONDS = 10_000;

const DISTRIBUTED_PACKAGE = "tlc2.tool.distributed";
const LAUNCHER = "conformance.distributed.Distributed";

/**
 * Returns the JVM arguments that start a server or worker on this machine through Distributed.java. See
 * README.md.
 */
export const distributedArguments = (
  name: "TLCServer" | "TLCWorker",
  { address, port }: ServerEndpoint,
): readonly string[] => [
  `-Djava.rmi.server.hostname=${address}`,
  portProperty(port),
  `-D${DISTRIBUTED_PACKAGE}.TLCServer.report=${PROGRESS_MILLISECONDS}`,
  `-D${DISTRIBUTED_PACKAGE}.selector.factory=${LAUNCHER}`,
  LAUNCHER,
  `${DISTRIBUTED_PACKAGE}.${name}`,
];

const portProperty = (port: number): string => `-D${DISTRIBUTED_PACKAGE}.TLCServer.port=${port}`;

/**
 * Returns the message with the command that starts a worker on another machine, which needs only Java and the
 * jars. The message stays on the screen.
 */
export const joinInstructions = ({ address, port }: ServerEndpoint, jars: readonly string[]): string => {
  const command = [
    ...["java", "-XX:+UseParallelGC", "-Xss32m", portProperty(port)],
    ...[
      "-cp",
      jars.map((jar) => path.basename(jar)).join(path.delimiter),
      `${DISTRIBUTED_PACKAGE}.TLCWorker`,
      address,
    ],
  ];
  return `other machines can join now; they need Java and a copy of ${jars.join(" and ")}:\n${quoteCommand(command)}\n`;
};

/** The loopback address, which other machines cannot reach. */
export const LOOPBACK = "127.0.0.1";

/** Checks that a host name or address belongs to an external interface of this machine. Fails with USE051. */
export const validateServerAddress = async (name: string): Promise<Result<string>> => {
  const address = await lookup(name, { family: 4 }).then(
    (result) => result.address,
    () => null,
  );
  const externalAddresses = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, family }) => !internal && family === "IPv4")
    .map(({ address }) => address);
  if (address !== null && externalAddresses.includes(address)) return success(name);
  const resolvedSuffix = address === null || address === name ? "" : ` (${address})`;
  return failure({
    code: "USE051",
    message: `other machines cannot reach this machine at ${name}${resolvedSuffix}`,
    repair:
      externalAddresses.length === 0
        ? "This machine has no external IPv4 address."
        : `Use one of ${externalAddresses.join(", ")}, or omit the address to run workers on this machine only.`,
  });
};
