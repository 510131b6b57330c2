import { moduleCode } from "../../tlc/comments.ts";

/** Matches the first or the last line of a module or of an embedded cfg. */
const BOUNDARY = /^[ \t]*(?:-{4,}[ \t]*(MODULE|CONFIG)[ \t]+(\w+).*|={4,})/gm;

/**
 * Returns the modules or the cfgs of a file that has several of them one after the other, by name. Each text
 * starts with enough empty lines to keep its line numbers.
 */
export const embeddedParts = (text: string, kind: "MODULE" | "CONFIG"): ReadonlyMap<string, string> => {
  const parts = new Map<string, string>();
  const open: RegExpExecArray[] = [];
  // As in TLC, the last cfg needs no closing line.
  for (const boundary of `${moduleCode(text)}\n====`.matchAll(BOUNDARY)) {
    if (boundary[1] !== undefined) {
      open.push(boundary);
      continue;
    }
    const header = open.pop();
    if (open.length > 0 || header?.[1] !== kind) continue;
    const body =
      kind === "MODULE"
        ? text.slice(header.index, boundary.index + boundary[0].length)
        : text.slice(header.index + header[0].length, boundary.index);
    parts.set(header[2] ?? "", `${text.slice(0, header.index).replaceAll(/[^\n]/g, "")}${body}\n`);
  }
  return parts;
};
