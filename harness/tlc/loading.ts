import { CODE, findLocation, type SourceRange, type ToolMessage } from "./messages.ts";

/** A constant definition or an assumption that TLC evaluates before the first state. */
export interface LoadingFormula {
  /** The name of the definition, or `an ASSUME`. */
  readonly name: string;
  readonly at: SourceRange;
}

const readFormula = (message: ToolMessage | undefined): LoadingFormula | undefined => {
  const [name = "", location = ""] = message?.text.split("\n") ?? [];
  const at = findLocation(location);
  return at && { name, at };
};

/** Returns what TLC is evaluating after these messages, if it is still loading the spec. */
export const findLoadingFormula = (messages: readonly ToolMessage[]): LoadingFormula | undefined =>
  readFormula(messages.findLast(({ code }) => code === CODE.loading));

/** Returns the first definition for which the memory was too small. TLC goes on, and tries again where it is used. */
export const findOversizedFormula = (messages: readonly ToolMessage[]): LoadingFormula | undefined =>
  readFormula(messages.find(({ code }) => code === CODE.loadingOutOfMemory));

/** `place` is the file and line, if the caller can map TLC's modules to the user's files. */
export const formatLoadingFormula = (
  { name, at }: LoadingFormula,
  place: string = `module ${at.module}`,
): string => `${name} (${place}) to load the spec`;
