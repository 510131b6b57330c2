import { availableParallelism } from "node:os";
import { buildsBenchmark } from "./builds.ts";
import { checkBenchmark } from "./check.ts";
import { clusterBenchmark } from "./cluster.ts";
import { failoverBenchmark } from "./failover.ts";
import { historiesBenchmark } from "./histories.ts";
import { logsBenchmark, patternsBenchmark } from "./logs.ts";
import { publishedBenchmark } from "./published.ts";
import { recordBenchmark } from "./record.ts";
import { replayBenchmark } from "./replay.ts";
import { runBenchmark, type Benchmark } from "./runner.ts";
import { traceBenchmark } from "./trace.ts";

// `npm run bench:NAME [-- --check] [SIZES]` runs one benchmark. SIZES override its `sizes`, for example
// `--traces 1000`. With --check, the exit code is 1 if a limit is exceeded.

const BENCHMARKS: Readonly<Record<string, Benchmark>> = {
  builds: buildsBenchmark,
  check: checkBenchmark,
  cluster: clusterBenchmark,
  failover: failoverBenchmark,
  histories: historiesBenchmark,
  logs: logsBenchmark,
  patterns: patternsBenchmark,
  published: publishedBenchmark,
  record: recordBenchmark,
  replay: replayBenchmark,
  trace: traceBenchmark,
};

const [name = "", ...args] = process.argv.slice(2);
const benchmark = BENCHMARKS[name];
if (benchmark === undefined)
  throw new Error(`unknown benchmark; the benchmarks are ${Object.keys(BENCHMARKS).join(", ")}`);
console.log(`Node ${process.version}, ${availableParallelism()} cores`);
const enforcesLimits = args.includes("--check");
const sizes = args.filter((word) => word !== "--check");
const failures = await runBenchmark(benchmark, sizes, (text) => console.log(text));
for (const failure of failures) console.log(`failed: ${failure}`);
if (enforcesLimits && failures.length > 0) process.exitCode = 1;
