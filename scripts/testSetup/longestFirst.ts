import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * The longest test files. Some run dozens of commands in sequence, so starting them last would leave the
 * other core idle.
 */
const LONGEST = [
  // These are long only in the nightly job.
  "conformance/repository.java",
  "metamorphic.java",
  "differential.java",
  "languages.drivers.java",
  "wheel.java",
  "reportAgreement.java",
  "install.java",
  "readme.java",
  "tutorial.java",
  "languages.java",
  "findings.java",
  "blazingmqLogs/logs.java",
  "valueTable.java",
  // These always run.
  "truth.java",
  "report.java",
  "residents.java",
  "commandDriver",
  "run/run.java",
];

/**
 * Starts the longest test files first. The list is fixed because a fresh clone has no timings from earlier
 * runs.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.toSorted((left, right) => rank(left) - rank(right));
  }
}

const rank = ({ moduleId }: TestSpecification): number => {
  const index = LONGEST.findIndex((part) => moduleId.includes(part));
  return index === -1 ? LONGEST.length : index;
};
