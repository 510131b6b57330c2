import path from "node:path";
import { ledgerMutants } from "../../../impl/mutants/ledger.ts";
import { everyMutant } from "../../../impl/mutants/mutants.ts";
import { ETCD_EXAMPLE } from "../etcd.ts";
import { ETCD_BUGS, type EtcdBug } from "./etcdBugs.ts";
import { buildEtcdProgram } from "./etcdBuild.ts";
import { logValidation, simulation, type Search } from "./search.ts";

/** The seeded bugs of one system, with the default seeds and budget. */
export interface Suite {
  readonly name: string;
  readonly seeds: readonly number[];
  readonly budget: number;
  readonly subjects: readonly Subject[];
}

/** An implementation to test. */
export interface Subject {
  /** The name of its bug, or NO_BUG. */
  readonly bug: string;
  readonly description?: string;
  readonly shortest?: number | undefined;
  /** Builds the implementation, which is not measured. */
  readonly prepare: (directory: string) => Search | Promise<Search>;
}

/** Names the unchanged implementation, which shows that the failures come from the bugs. */
export const NO_BUG = "none";

const etcdSubject = (test: EtcdBug["test"], bug?: EtcdBug): Subject => ({
  bug: String(bug?.id ?? NO_BUG),
  description: bug === undefined ? test : `${test}: ${bug.description}`,
  shortest: bug?.shortest,
  prepare: async (directory) =>
    test === "log"
      ? logValidation(await buildEtcdProgram(directory, "log", bug))
      : simulation([
          `--config=${path.join(ETCD_EXAMPLE, "conformance.config.mjs")}`,
          `--cfg=${path.join(ETCD_EXAMPLE, `${test}.cfg`)}`,
          `--driver=${await buildEtcdProgram(directory, "driver", bug)}`,
        ]),
});

const mutantSuites = (project: string, mutants: readonly { readonly name: string }[]): readonly Suite[] =>
  ["three", "five"].map((size) => ({
    name: `${project}/${size}`,
    seeds: [1],
    budget: 30,
    subjects: [NO_BUG, ...mutants.map(({ name }) => name)].map((bug) => ({
      bug,
      prepare: () =>
        simulation([
          `--project=${project}`,
          `--cfg=simulate-${size}-servers-faults`,
          ...(bug === NO_BUG ? [] : [`--mutant=${bug}`]),
        ]),
    })),
  }));

export const SUITES: readonly Suite[] = [
  {
    name: "etcd",
    seeds: [1, 2, 3],
    budget: 60,
    subjects: [
      ...(["Large", "Five", "log"] as const).map((test) => etcdSubject(test)),
      ...ETCD_BUGS.map((bug) => etcdSubject(bug.test, bug)),
    ],
  },
  // As in conformance.config.js, which excludes a mutant that no test can observe.
  ...mutantSuites(
    "election",
    everyMutant.filter(({ name }) => name !== "obeys-old-cession"),
  ),
  ...mutantSuites("ledger", ledgerMutants),
];
