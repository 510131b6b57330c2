import path from "node:path";
import { realPath } from "../../common/files.ts";
import { digestOf, sha256 } from "../../tlc/cache/store.ts";
import type { CacheEntry } from "../session/resultCache.ts";
import { findLinks, type Link } from "./links.ts";
import { findMentions, findRecorderWrappers, type Mention } from "./mentions.ts";
import { readSource } from "./sourceFiles.ts";

export type FileLink = Link & { readonly file: string };
type FileMention = Mention & { readonly file: string };

export interface SourceScan {
  readonly links: readonly FileLink[];
  readonly mentions: readonly FileMention[];
}

/** What one source file contains. */
interface FileScan {
  readonly digest: string;
  readonly links: readonly Link[];
  readonly wrappers: readonly string[];
  /** The mentions also depend on the actions and on the wrappers in all files, which `context` identifies. */
  readonly mentions?: { readonly context: string; readonly found: readonly Mention[] };
}

type Scans = readonly (readonly [file: string, scan: FileScan])[];

export interface ScanOptions {
  readonly actionNames: readonly string[];
  readonly drivers: readonly (string | null)[];
  readonly isGenerated: (text: string) => boolean;
  /** The scans of the last run. They are reused for the files that have not changed. */
  readonly cache?: CacheEntry<Scans> | undefined;
}

/** Matches a driver in a language other than JavaScript. */
const DRIVER_CALL = /\btla(?:\.|::)[dD]river?\b|\bTla\.drive\b/;

/** Scans source files for explicit links to actions, and for other mentions of action names. */
export const scanSources = (
  directory: string,
  files: readonly string[],
  { actionNames: actions, drivers, isGenerated, cache }: ScanOptions,
): SourceScan => {
  const previous = new Map(cache?.previous);
  const scanOf = (file: string, text: string, known: FileScan | undefined): FileScan => {
    const digest = sha256(text);
    if (known?.digest === digest) return known;
    return { digest, links: findLinks(text), wrappers: findRecorderWrappers(file, text) };
  };
  const read = (file: string): string => readSource(path.join(directory, file));
  const firstPass: Scans = files.map((file) => [file, scanOf(file, read(file), previous.get(file))]);
  const recorderWrappers = [...new Set(firstPass.flatMap(([, { wrappers }]) => wrappers))];
  const context = digestOf(actions, recorderWrappers, drivers);
  const scans: Scans = firstPass.map(([file, scan]) => {
    if (scan.mentions?.context === context) return [file, scan];
    // The texts of a large project do not fit in memory together. A file may have changed since it was read.
    const text = read(file);
    // Generated types and drivers mention every action, regardless of what the implementation does.
    const isSkipped =
      isGenerated(text) || DRIVER_CALL.test(text) || drivers.includes(realPath(path.join(directory, file)));
    const found = isSkipped ? [] : findMentions(file, text, { actions, recorderWrappers });
    return [file, { ...scanOf(file, text, scan), mentions: { context, found } }];
  });
  if (scans.some(([file, scan]) => previous.get(file) !== scan)) cache?.save(scans);
  const locate = <Item>(itemsOf: (scan: FileScan) => readonly Item[]) =>
    scans.flatMap(([file, scan]) =>
      itemsOf(scan).map((item) => ({
        ...item,
        file: path.relative(process.cwd(), path.join(directory, file)),
      })),
    );
  const links = locate((scan) => scan.links);
  const mentions = locate((scan) => scan.mentions?.found ?? []);
  return { links: [...links, ...recordedLinks(mentions, links)], mentions };
};

/** Returns the mentions that pass an action to the recorder as links, unless they are links already. */
const recordedLinks = (mentions: readonly FileMention[], links: readonly FileLink[]): readonly FileLink[] => {
  const isLink = ({ action, ...mention }: FileMention): boolean =>
    links.some(
      ({ file, line, actions }) => file === mention.file && line === mention.line && actions.includes(action),
    );
  return mentions
    .filter((mention) => mention.usage === "recorded" && !isLink(mention))
    .map(({ action, file, line, functionRange }) => ({ file, line, functionRange, actions: [action] }));
};
