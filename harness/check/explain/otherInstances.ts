import { isCompleteValue } from "../../../traces/format/itf.ts";
import { inNumericOrder } from "../../common/numericOrder.ts";
import { truncateText } from "../../common/text.ts";
import { toItf } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { argumentsMatch } from "../matcher/requiredValue.ts";
import type { DivergenceEvidence } from "./evidence.ts";
import { describeClosestMatch } from "./nearestElement.ts";

/** The name and the value of each argument, in TLA+ syntax. */
type Arguments = readonly (readonly [name: string, value: string])[];

/** The maximum number of instances that are listed. */
const MAX_INSTANCES = 4;

/** Says what the spec passes to an action in place of the event's arguments, or returns null if that is unknown. */
export const describeOtherInstances = (evidence: DivergenceEvidence): string | null => {
  const closest = describeClosestInstance(evidence);
  if (closest !== null) return closest;
  const instances = evidence.otherInstances
    .map((args) => differingArguments(Object.entries(args), evidence))
    .filter(({ length }) => length > 0);
  if (instances.length === 0) return null;
  const fewest = instances.reduce((count, { length }) => Math.min(count, length), Infinity);
  const texts = inNumericOrder([
    ...new Set(instances.filter(({ length }) => length === fewest).map(formatArguments)),
  ]);
  const omitted = texts.length > MAX_INSTANCES ? [`${texts.length - MAX_INSTANCES} more`] : [];
  return `the spec passes ${[...texts.slice(0, MAX_INSTANCES), ...omitted].join(fewest > 1 ? "; or " : " or ")}`;
};

/** Returns all arguments if it is unknown which of them differ. */
const differingArguments = (args: Arguments, { traceEvent, shape }: DivergenceEvidence): Arguments => {
  const differing = args.filter(([name, text]) => {
    const [logged, value] = [traceEvent.event.args?.[name], tryParseTlaValue(text)];
    if (logged === undefined) return false;
    return value === null || !argumentsMatch({ [name]: toItf(value) }, { [name]: logged }, shape);
  });
  return differing.length > 0 ? differing : args;
};

const formatArguments = (args: Arguments): string =>
  args.map(([name, value]) => `${name} = ${truncateText(value)}`).join(", ");

/**
 * Describes the instance of the action that is closest to the event, if the event has a partial argument. In
 * `Handle(m.to, m)`, a message may have the logged fields and yet belong to another node.
 */
const describeClosestInstance = (evidence: DivergenceEvidence): string | null => {
  const args = Object.entries(evidence.traceEvent.event.args ?? {});
  if (args.every(([, value]) => isCompleteValue(value))) return null;
  const records = evidence.otherInstances.map((instance) => {
    const fields = Object.entries(instance).map(([name, value]) => `${name} |-> ${value}`);
    return `[${fields.join(", ")}]`;
  });
  return describeClosestMatch(
    "args",
    { "#at": args },
    [`{${records.join(", ")}}`],
    evidence.shape.modelValues,
  );
};
