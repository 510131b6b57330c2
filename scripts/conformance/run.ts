import { CLI, runJob, runNode } from "./cli.ts";

// `npm run conformance` is `tla-conformance run`, but tells outdated files from a divergence. The tool cannot know that
// the stored traces of this repository are generated from the code.

/** With these options the output is not the text report of this repository's job, so it is passed on as it is. */
const OTHER_OUTPUT = /^(?:-h|--(?:help|watch|json|compact|reporter|shard|config|spec|cfg))(?:=|$)/u;

const args = process.argv.slice(2);

const runAndDiagnose = async (): Promise<number> => {
  const { exitCode, report, text } = await runJob(args);
  if (exitCode === 0 || report === undefined) process.stdout.write(text);
  else {
    const { diagnose } = await import("./diagnose.ts");
    const { isOutdated, lines } = await diagnose(report, args.includes("--all"));
    process.stdout.write(`${isOutdated && !args.includes("--verbose") ? "" : text}${lines.join("\n")}\n`);
  }
  return exitCode;
};

process.exitCode = args.some((arg) => OTHER_OUTPUT.test(arg))
  ? (await runNode([CLI, "run", ...args])).exitCode
  : await runAndDiagnose();
