import { Option } from "commander";

// The headings under which the help of a command lists its options.

/** In the order of the help, after the common options. */
const HEADINGS = {
  general: "General options:",
  validation: "Trace validation:",
  coverage: "Coverage and witnesses:",
  graph: "State graph:",
  random: "Random testing:",
  suite: "Generated test suites:",
  spec: "Spec and config file:",
  output: "Output:",
  execution: "Execution:",
  quint: "Quint specs:",
};

type CreateOption = (flags: string, description: string) => Option;

/** For each heading, a function that creates an option under that heading. */
export const GROUPS = Object.fromEntries(
  Object.entries(HEADINGS).map(([name, heading]): [string, CreateOption] => [
    name,
    (flags, description) => new Option(flags, description).helpGroup(heading),
  ]),
) as Readonly<Record<keyof typeof HEADINGS, CreateOption>>;

/** Sorts options by their heading, and keeps their order under each heading. */
export const sortByGroup = (options: readonly Option[]): readonly Option[] =>
  options.toSorted((left, right) => groupIndex(left) - groupIndex(right));

const groupIndex = ({ helpGroupHeading = "" }: Option): number =>
  Object.values(HEADINGS).indexOf(helpGroupHeading);

/** Returns the options of a command in the order of its help, with `commonFlags` under the first heading. */
export const arrangeOptions = (
  options: readonly Option[],
  commonFlags: readonly string[],
): readonly Option[] => {
  const common = commonFlags.flatMap((flag) => options.filter(({ long }) => long === flag));
  return [
    ...common.map(toCommonOption),
    ...sortByGroup(options.filter((option) => !common.includes(option))),
  ];
};

/** Returns a copy, because other commands may list the same option under its own heading. */
const toCommonOption = (option: Option): Option =>
  Object.assign(new Option(option.flags), option).helpGroup("Common options:");
