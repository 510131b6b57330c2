import type { Declaration } from "../case.ts";

// The upgrade steps for logs. Each changes the config file only until its case ends.

const withEdit = (file: string, edit: string): string =>
  `cp ${file} ${file}.$((++edits)) && restore="mv ${file}.$edits ${file}; $restore" && trap "$restore" EXIT && sed -i.tmp '${edit}' ${file} && rm ${file}.tmp`;

/** Adds keys after the first line that opens an object. */
const withKeys = (file: string, keys: string): string =>
  withEdit(file, file.endsWith(".json") ? `1s/{/{ ${keys},/` : `s/^export default {/& ${keys},/`);

const MERGE = { step: "Several logs need `merge`", code: "CFG133" };

/** Passes the flag to every command. */
const withFlag = (flag: string): string => {
  const name = flag.replaceAll(/\W/gu, "");
  return `${name}_CLI=$CLI; CLI=${name}; ${name}() { $${name}_CLI "$@" ${flag}; }`;
};

export const mergeFlag = (flag: "--merge" | "--no-merge"): Declaration => ({
  ...MERGE,
  script: withFlag(flag),
});

export const systemFlag = (name: string): Declaration => ({
  step: "Name the system if several could be meant",
  code: "CFG112",
  script: withFlag(`--project ${name}`),
});

export const SEPARATE_RUNS: readonly Declaration[] = [mergeFlag("--no-merge")];

export const separateRunsIn = (file: string): Declaration => ({
  ...MERGE,
  script: withKeys(file, '"merge": false'),
});

export const skipsIn = (file: string): Declaration => ({
  step: "A record without an event must be declared",
  code: "CFG095",
  script: withKeys(file, '"maySkip": ["*"]'),
});

export const unknownSkewIn = (file: string): Declaration => ({
  step: "Merged logs need `skew`",
  code: "CFG134",
  script: withKeys(file, '"skew": "unknown"'),
});

export const utcIn = (file: string): Declaration => ({
  step: "A `{@time}` without a zone needs `timeZone`",
  code: "CFG135",
  script: withKeys(file, '"timeZone": "UTC"'),
});

export const UNTIMED_STEPS: Declaration = {
  step: "Merged logs need `skew`",
  code: "CFG134",
  script: withFlag("--acknowledge VAC015"),
};

const withRows = (file: string, rows: Readonly<Record<string, string | null>>): string =>
  withEdit(file, `s|"patterns": {|& ${JSON.stringify(rows).slice(1, -1).replaceAll("\\", "\\\\")},|`);

/** Adds rows before the others. */
export const rowsIn = (
  file: string,
  rows: Readonly<Record<string, string | null>>,
  code = "CFG123",
): Declaration => ({
  step:
    code === "CFG073"
      ? "A bare `{@time}` with two readings is refused"
      : "A row must match the whole message",
  code,
  script: withRows(file, rows),
});
