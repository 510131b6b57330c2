import { isDeepStrictEqual } from "node:util";
import type { ItfRecord, ItfValue } from "../../../traces/format/itf.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { eitherType, findAmbiguity, fromPlainJson, toModuleValue } from "../../quint/plainValues.ts";
import type { QuintType } from "../../quint/translation.ts";
import { splitActionNames } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  actionIdentifierOf,
  findMember,
  findOperator,
  predicatesOf,
  signatureOf,
  stateMembersOf,
  type Member,
  type SpecSignature,
} from "../../spec/actions/specSignature.ts";

// The events for a spec that was written in Quint use the author's names and plain JSON values.
//
// Every event reaches TLC through `expandEvent`, which applies `toModuleEvent`. The stages before it, such as the
// check of names, use `fromAuthoredEvent`. Its result is still a valid event with the same meaning, so it can be
// converted again, or be written to a file.

export type AuthoredSpec = Pick<DeclaredSpec, "modules" | "model" | "shape" | "declarations">;

type Step = Partial<Pick<TraceEvent, "action" | "args" | "state" | "before" | "where">>;

type Lookup = typeof findMember;

type ValueReader = (value: ItfValue, type: QuintType, member: Member) => ItfValue;

export const fromAuthoredTrace = (trace: Trace, spec: AuthoredSpec): Trace => {
  if (signatureOf(spec) === null) return trace;
  const convert = (events: Trace["events"]): Trace["events"] =>
    events.map((located) => fromAuthoredEvent(located, spec));
  const { events, afterLeadingGap } = trace;
  return {
    ...trace,
    events: convert(events),
    ...(afterLeadingGap && {
      afterLeadingGap: { ...afterLeadingGap, events: convert(afterLeadingGap.events) },
    }),
  };
};

/** Converts names to those of the module, and values to ITF. Returns the same object if nothing changes. */
export const fromAuthoredEvent = (located: LocatedEvent, spec: AuthoredSpec): LocatedEvent => {
  const signature = signatureOf(spec);
  if (signature === null) return located;
  const { event: logged } = located;
  const event = new EventConverter(signature, spec, fromPlainJson).convert(logged);
  return isDeepStrictEqual(event, logged) ? located : { ...located, event };
};

/** Like `fromAuthoredEvent`, but also makes the positions in lists start at 1, so the result is only for TLC. */
export const toModuleEvent = (located: LocatedEvent, spec: AuthoredSpec): LocatedEvent => {
  const signature = signatureOf(spec);
  if (signature === null) return located;
  return { ...located, event: new EventConverter(signature, spec, toModuleValue).convert(located.event) };
};

/** Rejects the values of an event that do not have exactly one meaning. */
export const checkAmbiguousValues = (event: TraceEvent, spec: AuthoredSpec): readonly Problem[] => {
  const signature = signatureOf(spec);
  if (signature === null) return [];
  const problems: Problem[] = [];
  const check: ValueReader = (value, type, { authorName }) => {
    const ambiguity = findAmbiguity(value, type);
    if (ambiguity !== undefined)
      problems.push({
        code: "TRC074",
        message: `${authorName} has ${ambiguity}`,
        repair:
          'Write the value in full, as in {"#set": [1]} or {"tag": "Some", "value": 1}. For a variant with any value, write {"#at": [["tag", "Some"]]}.',
      });
    return value;
  };
  new EventConverter(signature, spec, check).convert(event);
  return problems;
};

class EventConverter {
  readonly #signature: SpecSignature;
  readonly #spec: AuthoredSpec;
  readonly #readValue: ValueReader;
  readonly #findOperator: Lookup = (members, name) => findOperator(members, name, this.#spec);

  constructor(signature: SpecSignature, spec: AuthoredSpec, readValue: ValueReader) {
    this.#signature = signature;
    this.#spec = spec;
    this.#readValue = readValue;
  }

  convert(event: TraceEvent): TraceEvent {
    const { silent } = event;
    return { ...this.#step(event), ...(silent && { silent: silent.map((rule) => this.#step(rule)) }) };
  }

  #step<T extends Step>(step: T): T {
    const { args, state, before, where } = step;
    const action = step.action && this.#actionName(step.action);
    return {
      ...step,
      ...(action && { action }),
      ...(args && { args: this.#values(args, this.#argumentsOf(action), findMember) }),
      ...(state && { state: this.#values(state, stateMembersOf(this.#spec), this.#findOperator) }),
      ...(before && { before: this.#values(before, stateMembersOf(this.#spec), this.#findOperator) }),
      ...(where && {
        where: convertFields(
          where,
          predicatesOf(this.#spec),
          this.#findOperator,
          (operands, { parameters }) => this.#values(operands, parameters, findMember),
        ),
      }),
    };
  }

  #values(fields: ItfRecord, members: readonly Member[], find: Lookup): ItfRecord {
    return convertFields(fields, members, find, (value, member) => {
      // Alternative actions may have parameters with the same name.
      const types = members.filter(({ name }) => name === member.name).map(({ type }) => type);
      return this.#readValue(value, eitherType(types), member);
    });
  }

  #actionName(action: string): string {
    return this.#spec.declarations.compose.has(action) ? action : actionIdentifierOf(action, this.#spec);
  }

  /** Returns the arguments that an event may have. Those of a composed event have the names that the config gives them. */
  #argumentsOf(action: string | undefined): readonly Member[] {
    if (action === undefined) return [];
    const parametersOf = (name: string): readonly Member[] =>
      this.#signature.actions.find((candidate) => candidate.name === name)?.parameters ?? [];
    const steps = this.#spec.declarations.compose.get(action);
    if (steps === undefined) return splitActionNames(action).flatMap(parametersOf);
    return steps.flatMap((step) =>
      splitActionNames(step.action)
        .flatMap(parametersOf)
        .flatMap((parameter) => {
          const name = step.args?.[parameter.name];
          return name === undefined ? [] : [{ name, authorName: name, type: parameter.type }];
        }),
    );
  }
}

/** A name that is unknown, or that is logged in two spellings, is kept, so that the check of names reports it. */
const convertFields = <Value, Named extends Omit<Member, "type">>(
  fields: Readonly<Record<string, Value>>,
  members: readonly Named[],
  find: Lookup,
  convert: (value: Value, member: Named) => Value,
): Readonly<Record<string, Value>> => {
  const taken = new Set(Object.keys(fields));
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const member = find(members, name);
      if (member === undefined || (member.name !== name && taken.has(member.name))) return [name, value];
      taken.add(member.name);
      return [member.name, convert(value, member)];
    }),
  );
};
