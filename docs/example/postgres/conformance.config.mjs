// Records two concurrent deposits on a real PostgreSQL server. See docs/postgresql.md.
import { cluster } from "tla-conformance";
import { connect, server } from "./server.mjs";

/** @typedef {import("./session.mjs").Session & { node: string, level: string }} Client */
/** @typedef {import("tla-conformance").OperationContext["trace"]} Trace */

const SERIALIZATION_FAILURE = "40001";

/**
 * Starts a deposit and reads the balance. Returns a function that writes the new balance and commits, and that
 * returns false if PostgreSQL aborted the transaction.
 *
 * @param {Trace} trace
 * @param {Client} client
 * @param {number} amount
 */
const beginDeposit = async (trace, { node, sql, level }, amount) => {
  const operation = trace.begin("Deposit", { amount }, { node });
  await sql(`BEGIN ISOLATION LEVEL ${level.replace("-", " ")}`);
  const seen = Number(await sql("SELECT balance FROM account"));
  return async () => {
    try {
      await sql(`UPDATE account SET balance = ${seen + amount}`);
      await sql("COMMIT");
      operation.end("Deposit", { seen });
      return true;
    } catch (error) {
      // After any other error the outcome is unknown, so the operation stays indeterminate.
      if (error.code !== SERIALIZATION_FAILURE) throw error;
      await sql("ROLLBACK");
      operation.hadNoEffect();
      return false;
    }
  };
};

/**
 * @param {Trace} trace
 * @param {Client[]} clients
 */
const workload = async (trace, [alice, bob]) => {
  await alice.sql("CREATE TABLE IF NOT EXISTS account AS SELECT 100 AS balance");

  // Both clients read before either writes, so the race happens in every run.
  const commitAlice = await beginDeposit(trace, alice, 10);
  let commitBob = await beginDeposit(trace, bob, 20);
  await commitAlice();
  while (!(await commitBob())) commitBob = await beginDeposit(trace, bob, 20);

  const read = trace.begin("Read", {}, { node: alice.node });
  read.end("Read", { seen: Number(await alice.sql("SELECT balance FROM account")) });
};

export default {
  projects: ["read-committed", "repeatable-read", "serializable"].map((level) => ({
    name: level,
    spec: "Account.tla",
    cfg: "Account.cfg",
    // The spec has infinitely many states, so `run` does not model-check it.
    models: {},
    record: cluster({
      ...server,
      // The workload is one fixed interleaving, so it runs once, after a schedule without faults.
      schedules: { "no-faults": [] },
      finish: ({ node, trace, signal }) => {
        const clients = ["alice", "bob"].map((name) => ({ ...connect(node, signal), node: name, level }));
        return workload(trace, clients).finally(() => clients.forEach(({ close }) => close()));
      },
      minOperations: 3,
      timeout: 30_000,
    }),
  })),
};
