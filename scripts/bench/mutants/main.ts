import { runBenchmark } from "../runner.ts";
import { mutantsBenchmark } from "./benchmark.ts";

// `npm run bench:mutants [-- OPTIONS]` runs the default conformance job against a random sample of Stryker's mutants.
// It exits with 1 if the job does not pass without a mutant.
//
//   --seed 1        determines the sample
//   --sample 100    the number of mutants
//   --jobs 1        the number of mutants that are tested at the same time

const failures = await runBenchmark(mutantsBenchmark, process.argv.slice(2), (text) => console.log(text));
for (const failure of failures) console.log(`failed: ${failure}`);
if (failures.length > 0) process.exitCode = 1;
