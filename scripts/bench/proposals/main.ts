import { runBenchmark } from "../runner.ts";
import { proposalsBenchmark } from "./benchmark.ts";

// `npm run bench:proposals [-- OPTIONS]` disguises runs of the specs in subjects.ts as application logs, and tests
// the configs that `init --log` proposes for them. It exits with 1 if a group of specs misses a limit.
//
//   --specs lock,lease   specs, or the groups `development` and `held-out`
//   --styles pino,zap    loggers of styles.ts; the seed gives each spec two or three
//   --seed 1
//   --keep DIR           a new directory for the cases, the proposed configs and the output of each command
//   --cases-only         only write the cases
//   --no-time-limit      report the time of init without enforcing its limit

const failures = await runBenchmark(proposalsBenchmark(process.argv.slice(2)), [], (text) =>
  console.log(text),
);
for (const failure of failures) console.log(`failed: ${failure}`);
if (failures.length > 0) process.exitCode = 1;
