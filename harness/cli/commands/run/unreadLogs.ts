import path from "node:path";
import type { Problem } from "../../../../traces/problem.ts";
import type { Project } from "../../config/project.ts";

/** Returns an error if the config file says how to read a system's logs, but gives `run` nothing to compare. */
export const unreadLogProblems = ({
  name,
  file,
  traces,
  record,
  driver,
  declarations,
}: Project): readonly Problem[] => {
  // Every other key for logs needs `patterns` or `fromLog`, both of which declare a converter.
  const readsLogs = (declarations.fromLog ?? declarations.fromRun ?? declarations.start) !== undefined;
  if (!readsLogs || traces.length > 0 || record !== null || driver !== null) return [];
  return [
    {
      code: "INC067",
      ...(file !== null && { file: path.relative(process.cwd(), file) }),
      message: `the config file says how to read the logs of ${name}, but sets no traces, record or driver, so no code was checked`,
      repair: 'Add the logs to the config file, as in "traces": ["logs/*.log"].',
    },
  ];
};
