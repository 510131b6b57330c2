// A database session through psql, so that the example needs no client library.
import { createInterface } from "node:readline";

/**
 * Executes one statement, and returns its rows as text. The `code` of an error is the SQLSTATE.
 *
 * @typedef {(statement: string) => Promise<string>} Session
 */

const STATUS_PREFIX = "SQLSTATE ";

/**
 * @param {import("node:child_process").ChildProcessWithoutNullStreams} psql
 * @returns {Session}
 */
export const openSession = (psql) => {
  const lines = createInterface({ input: psql.stdout })[Symbol.asyncIterator]();
  let errors = "";
  psql.stderr.on("data", (chunk) => (errors += chunk));
  psql.stdin.on("error", (error) => (errors += error.message));
  return async (statement) => {
    psql.stdin.write(`${statement};\n\\echo ${STATUS_PREFIX}:SQLSTATE\n`);
    const rows = [];
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      if (line.value === `${STATUS_PREFIX}00000`) return rows.join("\n");
      if (line.value.startsWith(STATUS_PREFIX)) {
        const code = line.value.slice(STATUS_PREFIX.length);
        throw Object.assign(new Error(`${statement} failed with ${line.value}`), { code });
      }
      rows.push(line.value);
    }
    throw new Error(`the connection was lost: ${errors}`);
  };
};
