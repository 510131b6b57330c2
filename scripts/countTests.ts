import { readFileSync } from "node:fs";
import { countsLine, failedTests, slowestFiles, testCounts } from "./testCounts.ts";

// `npx tsx scripts/countTests.ts REPORT.json` is the last step of .ci/run. A missing report counts as a
// failure.

const [reportFile = ""] = process.argv.slice(2);

const readReport = (): unknown => {
  try {
    return JSON.parse(readFileSync(reportFile, "utf8"));
  } catch {
    return null;
  }
};

const report = readReport();
if (report === null) process.exitCode = 1;
for (const line of [...slowestFiles(report, process.cwd()), ...failedTests(report)]) console.log(line);
console.log(countsLine(report === null ? { passed: 0, failed: 1 } : testCounts(report)));
