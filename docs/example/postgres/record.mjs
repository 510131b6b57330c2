// Records two concurrent deposits on a real PostgreSQL server. See docs/postgresql.md.
import { rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import { recordTrace } from "tla-conformance/record";
import { withPostgres } from "./server.mjs";

/** @typedef {import("./session.mjs").Session} Session */

const LEVELS = ["read-committed", "repeatable-read", "serializable"];
const SERIALIZATION_FAILURE = "40001";
const TIME_LIMIT_MS = 120_000;

const [level = "", ...extraArgs] = process.argv.slice(2);
if (!LEVELS.includes(level) || extraArgs.length > 0) {
  console.error(`usage: node record.mjs ${LEVELS.join("|")}`);
  process.exit(64);
}
const file = `${level}.ndjson`;

/**
 * Starts a deposit and reads the balance. Returns a function that writes the new balance and commits, and that
 * returns false if PostgreSQL aborted the transaction.
 *
 * @param {ReturnType<typeof recordTrace>} trace
 * @param {{ node: string, sql: Session }} client
 * @param {number} amount
 */
const beginDeposit = async (trace, { node, sql }, amount) => {
  const operation = trace.begin("Deposit", { amount }, { node });
  await sql(`BEGIN ISOLATION LEVEL ${level.replace("-", " ")}`);
  const seen = Number(await sql("SELECT balance FROM account"));
  return async () => {
    try {
      await sql(`UPDATE account SET balance = ${seen + amount}`);
      await sql("COMMIT");
      operation.end("Deposit", { seen });
      console.log(`${node} read ${seen} and wrote ${seen + amount}`);
      return true;
    } catch (error) {
      // After any other error the outcome is unknown, so the operation stays indeterminate.
      if (error.code !== SERIALIZATION_FAILURE) throw error;
      await sql("ROLLBACK");
      operation.hadNoEffect();
      console.log(`${node} read ${seen} and was aborted`);
      return false;
    }
  };
};

const workload = async (/** @type {() => Session} */ connect) => {
  // The recorder never throws, so test that the file can be written. It would also take an existing file for
  // the log of this run before a restart.
  writeFileSync(file, "");
  rmSync(file);
  const trace = recordTrace({ spec: "Account", file });
  const [alice, bob] = ["alice", "bob"].map((node) => ({ node, sql: connect() }));
  await alice.sql("CREATE TABLE account AS SELECT 100 AS balance");

  // Both clients read before either writes, so the race happens in every run.
  const commitAlice = await beginDeposit(trace, alice, 10);
  let commitBob = await beginDeposit(trace, bob, 20);
  await commitAlice();
  while (!(await commitBob())) commitBob = await beginDeposit(trace, bob, 20);

  const read = trace.begin("Read", {}, { node: alice.node });
  const seen = Number(await alice.sql("SELECT balance FROM account"));
  read.end("Read", { seen });
  trace.close();
  console.log(`the final balance is ${seen}; the history is in ${file}`);
};

const controller = new AbortController();
const abort = (/** @type {string} */ message, /** @type {number} */ exitCode) =>
  controller.abort(Object.assign(new Error(message), { exitCode }));
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(name, () => abort("interrupted", 128 + os.constants.signals[name]));
process.stdout.on("error", (error) => abort(error.message, 1));
setTimeout(() => abort("PostgreSQL did not respond in time", 1), TIME_LIMIT_MS).unref();

try {
  await withPostgres(workload, controller.signal);
} catch (error) {
  const { message, exitCode = 1 } = controller.signal.reason ?? error;
  console.error(message);
  process.exitCode = exitCode;
}
