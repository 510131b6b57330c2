import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isInitialStep } from "../convert/composition.ts";

/** Like `isInitialStep`, for an event that has not been expanded. The name of a composed event is no action either. */
export const isInitialEvent = (located: LocatedEvent, spec: DeclaredSpec): boolean =>
  !spec.declarations.compose.has(located.event.action ?? "") && isInitialStep(located, spec);
