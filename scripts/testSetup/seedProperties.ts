import { configureGlobal } from "fast-check";
import { readIntegerEnv } from "../../harness/oracles/differential/fixtures/seeds.ts";

// A fixed seed keeps a change or a release from failing on a random case that never ran before. The scheduled
// workflow sets TEST_SEED to draw new cases.
configureGlobal({ seed: readIntegerEnv("TEST_SEED") ?? 1 });
