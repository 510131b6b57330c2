import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { FORWARDING_PAGES } from "../forwardingPages.ts";
import { pageCommands, pageQuotations } from "./fixtures/readmeCommands.ts";

/** Excludes the project of the compatibility cases, which refers to the manual of earlier versions. */
const SAMPLE_PROJECT = ":!scripts/compatibility/project";

/** Lists the existing files that match the patterns, including untracked files that git does not ignore. */
const listFiles = (...patterns: readonly string[]): readonly string[] =>
  execFileSync(
    "git",
    ["ls-files", "--cached", "--others", "--exclude-standard", ...patterns, SAMPLE_PROJECT],
    {
      cwd: packageRoot(),
      encoding: "utf8",
    },
  )
    .split("\n")
    .filter((name) => name !== "" && existsSync(packageFile(name)));

const pages = [...listFiles("*.md"), ...FORWARDING_PAGES.keys()];

const { files: packageEntries } = JSON.parse(readFileSync(packageFile("package.json"), "utf8")) as {
  readonly files: readonly string[];
};

/** Returns whether a file is included in the npm package. */
const isPublished = (name: string): boolean => {
  const matchesEntry = (entry: string): boolean => name === entry || name.startsWith(`${entry}/`);
  const isExcluded = packageEntries.some((entry) => entry.startsWith("!") && matchesEntry(entry.slice(1)));
  return (
    ["README.md", "LICENSE", "package.json"].includes(name) ||
    (packageEntries.some(matchesEntry) && !isExcluded)
  );
};

const read = (file: string): string => FORWARDING_PAGES.get(file) ?? readFileSync(packageFile(file), "utf8");

const isForwarding = (page: string): boolean => FORWARDING_PAGES.has(page);

/** Reads a page without its fenced code blocks. */
const readProse = (page: string): string => read(page).replace(/^```.*?^```$/gmsu, "");

/** Returns the anchors that GitHub generates for the headings of a page. */
const headingAnchors = (page: string): readonly string[] =>
  [...readProse(page).matchAll(/^#+ (.*)$/gmu)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-"),
  );

/** Also lists the `<a id>` anchors, which keep old links working after a section has moved to another page. */
const anchors = (page: string): readonly string[] => [
  ...headingAnchors(page),
  ...[...readProse(page).matchAll(/<a id="([^"]+)">/gu)].map(([, id = ""]) => id),
];

/** These are also the repository's front pages, so they link to some files that the package lacks. */
const FRONT_PAGES = ["README.md", "docs/README.md"];
const REPOSITORY_ONLY = /^(?:spec|impl|docs\/blazingmq|docs\/maintainers)\/|^(?:CONTRIBUTING|SECURITY)\.md$/u;

test.each(pages)("%s has no broken links", (page) => {
  const broken = [...readProse(page).matchAll(/\]\(([^)\s]+)\)/gu)].flatMap(([, link = ""]) => {
    if (/^[a-z]+:/u.test(link)) return [];
    const [file = "", anchor] = link.split("#");
    const target = file === "" ? page : path.posix.join(path.posix.dirname(page), file);
    if (isForwarding(target)) return [`${link} has moved`];
    if (!existsSync(packageFile(target))) return [link];
    if (anchor !== undefined && !anchors(target).includes(anchor)) return [link];
    if (FRONT_PAGES.includes(page) && REPOSITORY_ONLY.test(target)) return [];
    return isPublished(page) && !isPublished(target) ? [`${link} is not in the package`] : [];
  });
  expect(broken).toEqual([]);
});

test("no forwarding page replaces a page of the repository", () => {
  expect(listFiles(...FORWARDING_PAGES.keys())).toEqual([]);
});

test("docs/README.md lists every page", () => {
  const index = read("docs/README.md");
  const missing = pages
    .filter((page) => page.startsWith("docs/") && page !== "docs/README.md" && !isForwarding(page))
    .filter((page) => !index.includes(`(${page.slice("docs/".length)})`));
  expect(missing).toEqual([]);
});

test("every page of the guide has a tested command", () => {
  const [, guide = ""] = /^## Guide$(.*?)^## /msu.exec(read("docs/README.md")) ?? [];
  const guidePages = [...guide.matchAll(/^\|.*\]\((\S+\.md)\)/gmu)].map(([, page = ""]) => `docs/${page}`);
  expect(guidePages.length).toBeGreaterThan(10);
  expect(guidePages.filter((page) => pageCommands(read(page)).length === 0)).toEqual([]);
});

test("every quotation matches its file", () => {
  const quotedLines = pages.flatMap((page) =>
    pageQuotations(read(page)).flatMap(({ file, lines }) =>
      lines.map((line) => ({ page, file: path.join(path.dirname(page), file), line: line.trim() })),
    ),
  );
  expect(quotedLines.length).toBeGreaterThan(10);
  expect(quotedLines.filter(({ file, line }) => !read(file).includes(line))).toEqual([]);
});

/** Returns whether a page exists and has the anchor, if the reference names one. */
const resolves = (reference: string): boolean => {
  const [page = "", anchor] = reference.split("#");
  return pages.includes(page) && (anchor === undefined || anchors(page).includes(anchor));
};

test("every message and comment refers to a current page", () => {
  const references = listFiles("*.ts", "*.js", "*.cjs", "*.tla", "*.cfg", "*.yml")
    .filter((file) => file !== "scripts/e2e/links.test.ts")
    .flatMap((file) =>
      [...read(file).matchAll(/\b(docs\/[\w/-]+\.md)\b(?:#[\w-]+)?/gu)].map(([reference, page = ""]) => ({
        file,
        reference,
        page,
      })),
    );
  expect(references.length).toBeGreaterThan(10);
  expect(references.filter(({ reference, page }) => !resolves(reference) || isForwarding(page))).toEqual([]);
});

/** The pages that released versions name in messages, help and generated files, by the first such version. */
const RELEASED_REFERENCES = {
  "10ec786": [
    "docs/cache.md",
    "docs/debug.md",
    "docs/graphs.md",
    "docs/largeModels.md",
    "docs/mutation.md",
    "docs/projectFile.md",
    "docs/recording.md",
    "docs/replay.md",
    "docs/shards.md",
    "docs/vacuity.md",
    "traces/README.md",
  ],
  dc8a0cc: [
    "docs/agents.md",
    "docs/codes.md",
    "docs/commandLine.md",
    "docs/drivers.md",
    "docs/passes.md",
    "docs/report.md",
    "languages/README.md",
  ],
  "188175e": ["docs/logs.md", "docs/start.md", "docs/verdicts.md"],
  b72da68: [
    "docs/ci.md",
    "docs/debugging.md",
    "docs/existing-logs.md#constants-from-the-log",
    "docs/instrumenting.md",
    "docs/model-based-testing.md",
    "docs/model-checking.md",
    "docs/obligations.md",
    "docs/predicates.md",
    "docs/reference/cli.md",
    "docs/reference/config.md",
    "docs/reference/driver-protocol.md",
    "docs/reference/drivers.md",
    "docs/reference/path-files.md",
    "docs/results.md",
    "docs/values.md",
    "docs/witnesses.md",
  ],
  c5bbaef: [
    "docs/distributed-logs.md",
    "docs/installation.md",
    "docs/linearizability.md",
    "docs/quint.md#values",
    "docs/reference/ci.md",
    "docs/reference/clusters.md",
    "docs/reference/config.md#acknowledging-warnings",
    "docs/reference/config.md#composed-events",
    "docs/reference/config.md#models",
    "docs/reference/config.md#mutants",
    "docs/reference/config.md#negative-tests",
    "docs/reference/config.md#recording-traces",
    "docs/reference/logs.md#late-events",
    "docs/reference/logs.md#silent-steps",
    "docs/reference/logs.md#state-assertions",
    "docs/reference/replay.md",
    "docs/reference/specs.md#action-names",
    "docs/reference/specs.md#liveness",
    "docs/trace-specs.md#an-init-that-chooses-the-future",
    "docs/trace-specs.md#one-line-for-several-steps",
    "docs/trace-specs.md#operators-in-state-and-before",
    "docs/trace-specs.md#predicates",
    "docs/tutorial.md",
    "docs/unlogged-actions.md",
  ],
  "1.0.0": [
    "docs/existing-logs.md",
    "docs/quint.md",
    "docs/reference/agents.md",
    "docs/reference/codes.md",
    "docs/reference/installation.md",
    "docs/reference/logs.md#gaps",
    "docs/reference/model-checking.md",
    "docs/reference/results.md",
    "docs/reference/trace-specs.md#an-init-that-chooses-the-future",
    "docs/reference/trace-specs.md#one-line-for-several-steps",
    "docs/reference/trace-specs.md#operators-in-state-and-before",
    "docs/reference/trace-specs.md#predicates",
    "docs/reference/values.md",
    "docs/reference/witnesses.md",
  ],
  "1.1.0": ["docs/reference/logs.md#logged-start"],
  "1.2.0": [
    "docs/reference/config.md#known-weaknesses",
    "docs/reference/init.md",
    "docs/reference/patterns.md",
    "docs/reference/tests.md#the-protocol",
  ],
  "1.3.0": [
    "docs/reference/doubts.md",
    "docs/reference/logs.md",
    "docs/reference/specs.md",
    "docs/reference/tests.md",
    "docs/reference/trace-specs.md",
    "docs/unlogged-actions.md#allow-silent-steps-for-one-event",
    "docs/unlogged-actions.md#map-one-event-to-several-steps",
  ],
};

test("every page that a released version prints is still in the package", () => {
  const isAvailable = (reference: string): boolean =>
    resolves(reference) && isPublished(reference.replace(/#.*/u, ""));
  expect(
    Object.values(RELEASED_REFERENCES)
      .flat()
      .filter((reference) => !isAvailable(reference)),
  ).toEqual([]);
});
