import { runBenchmark } from "../runner.ts";
import { bugsBenchmark } from "./benchmark.ts";

// `npm run bench:bugs [-- OPTIONS]` exits with 1 if an unchanged implementation diverges.
//
//   --system NAME   etcd, election or ledger, or one model such as ledger/five
//   --bugs 3,11     numbers of etcd's bugs or names of mutants; `none` is the unchanged implementation
//   --seeds 1,2,3
//   --budget 60     the CPU seconds for each bug and seed
//   --depth 300     passed to replay

const failures = await runBenchmark(bugsBenchmark(process.argv.slice(2)), [], (text) => console.log(text));
for (const failure of failures) console.log(`failed: ${failure}`);
if (failures.length > 0) process.exitCode = 1;
