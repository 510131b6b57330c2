import type { ItfValue } from "../../../traces/format/itf.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { findAmbiguity, toModuleValue, toPlainJson } from "../../quint/plainValues.ts";
import { publicName, type Member, type SpecSignature } from "../../spec/actions/specSignature.ts";
import { entriesOf, fromItf, toItf, type TlaValue } from "../../spec/values/value.ts";
import { isPartial } from "../compare.ts";
import type { SpecAction, SpecState, SpecStep } from "../driver.ts";
import { choicesOf, withoutFurtherChoices } from "../furtherChoices.ts";
import {
  deepFreeze,
  fromPartialPlain,
  nativeArgs,
  nativeState,
  plainArgs,
  plainState,
  PlainValueError,
  stateJson,
  withBigInts,
} from "./plainValue.ts";
import type { PlainState, PlainStep } from "./userDriver.ts";

/** Converts states and arguments to the JSON of a driver process or a graph file. */
export interface DriverEncoding {
  readonly state: (state: SpecState) => PlainState;
  readonly stateJson: (state: SpecState) => string;
  readonly args: (step: SpecAction) => PlainState;
}

/** Converts states and steps for a JavaScript driver, which receives a bigint in place of a `#bigint`. */
export interface NativeEncoding extends Omit<DriverEncoding, "stateJson"> {
  readonly step: (step: SpecStep) => PlainStep;
}

/** Returns the encoding for a spec. With the signature of a Quint spec, the form of a value follows from its type. */
export const encodingFor = (signature: SpecSignature | undefined): DriverEncoding => {
  if (signature === undefined)
    return { state: plainState, stateJson, args: ({ args }) => plainArgs(withoutFurtherChoices(args)) };
  const { state, args } = typedEncoding(signature, toPlainJson);
  return { state, args, stateJson: (values) => JSON.stringify(state(values)) };
};

export const nativeEncodingFor = (signature: SpecSignature | undefined): NativeEncoding => {
  const { state, args } =
    signature === undefined
      ? { state: nativeState, args: (step: SpecAction) => nativeArgs(withoutFurtherChoices(step.args)) }
      : typedEncoding(signature, (value, type) => withBigInts(toPlainJson(value, type)));
  return {
    state,
    args,
    step: (step) => {
      const plain = {
        action: step.action,
        args: args(step),
        before: state(step.before),
        after: step.after === undefined ? null : state(step.after),
      };
      return step.own === undefined ? plain : Object.assign(plain, choicesField(step, args));
    },
  };
};

export const choicesField = (
  step: SpecAction,
  encode: DriverEncoding["args"],
): Pick<PlainStep, "choices"> | undefined => {
  const choices = choicesOf(step);
  return choices && { choices: encode({ action: step.action, args: choices }) };
};

const typedEncoding = (signature: SpecSignature, convert: typeof toPlainJson) => {
  const withTypes = (values: PlainState, members: readonly Member[]): PlainState => {
    const entries = Object.entries(values).map(([name, value]): readonly [string, ItfValue] => {
      const member = members.find((candidate) => candidate.name === name);
      const converted = deepFreeze(convert(value, member?.type ?? { kind: "unknown" }));
      return [member === undefined ? name : publicName(member, members), converted];
    });
    return Object.freeze(Object.fromEntries(entries));
  };
  return {
    state: memoizeByIdentity((values: SpecState) => withTypes(plainState(values), signature.variables)),
    args: (step: SpecAction) => withTypes(plainArgs(step.args), parametersOf(step.action, signature)),
  };
};

export const parametersOf = (action: string, signature: SpecSignature | undefined): readonly Member[] =>
  signature?.actions.find(({ name }) => name === action)?.parameters ?? [];

const NO_MODEL_VALUES: ReadonlySet<string> = new Set();

/** Reads the plain JSON forms in a value that a driver returned for a variable or parameter of a Quint spec. */
export const fromTypedValue = (value: TlaValue, member: Member | undefined): TlaValue => {
  if (member === undefined) return value;
  const logged = toItf(value);
  const converted = readAs(member, logged);
  return JSON.stringify(converted) === JSON.stringify(logged) ? value : fromItf(converted, NO_MODEL_VALUES);
};

/** Like `fromTypedValue`, for a partial value. */
export const fromTypedPartial = (value: TlaValue, member: Member): TlaValue =>
  fromPartialPlain(readAs(member, toPartialItf(value)), NO_MODEL_VALUES, member.authorName);

const toPartialItf = (value: TlaValue): ItfValue =>
  isPartial(value) ? { "#at": entriesOf(value).map((entry) => entry.map(toPartialItf)) } : toItf(value);

const readAs = (member: Member, value: ItfValue): ItfValue => {
  const ambiguity = findAmbiguity(value, member.type);
  if (ambiguity !== undefined) throw new PlainValueError(`${member.authorName} has ${ambiguity}`);
  return toModuleValue(value, member.type);
};
