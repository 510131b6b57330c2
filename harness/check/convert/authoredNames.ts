import type { Trace } from "../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import {
  findMember,
  predicatesOf,
  quintSignatureOf,
  stateMembersOf,
  type Member,
} from "../../spec/actions/specSignature.ts";

type Named = Omit<Member, "type">;

/** Returns the author's name for a name of the TLA+ module, unless it is ambiguous. */
export const authorNameOf = (members: readonly Named[], name: string): string => {
  const member = members.find((candidate) => candidate.name === name);
  return member !== undefined && findMember(members, member.authorName) === member ? member.authorName : name;
};

/** Returns a trace with the names of a Quint spec's author, for writing it to a file. */
export const withAuthoredNames = (trace: Trace, spec: LoadedSpec): Trace => {
  const signature = quintSignatureOf(spec);
  if (!signature) return trace;
  const rename = <Value>(fields: Readonly<Record<string, Value>>, members: readonly Named[] = []) =>
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [authorNameOf(members, name), value]));
  const events = trace.events.map((located) => {
    const { action, args, state, before, where } = located.event;
    const parameters = signature.actions.find(({ name }) => name === action)?.parameters;
    const event = {
      ...located.event,
      ...(action !== undefined && { action: authorNameOf(signature.actions, action) }),
      ...(args && { args: rename(args, parameters) }),
      ...(state && { state: rename(state, stateMembersOf(spec)) }),
      ...(before && { before: rename(before, stateMembersOf(spec)) }),
      ...(where && { where: rename(where, predicatesOf(spec)) }),
    };
    return { ...located, event };
  });
  return { ...trace, events };
};
