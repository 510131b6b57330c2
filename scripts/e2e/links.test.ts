import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { packageFile, packageRoot } from "../../harness/files.ts";
import { pageCommands, pageQuotations } from "./fixtures/readmeCommands.ts";

/** Lists the existing files that match the patterns, including untracked files that git does not ignore. */
const listFiles = (...patterns: readonly string[]): readonly string[] =>
  execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", ...patterns], {
    cwd: packageRoot(),
    encoding: "utf8",
  })
    .split("\n")
    .filter((name) => name !== "" && existsSync(packageFile(name)));

const pages = listFiles("*.md");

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

const read = (file: string): string => readFileSync(packageFile(file), "utf8");

/** Returns whether a page only forwards a path that an earlier version printed. */
const isForwarding = (page: string): boolean => read(page).startsWith("This page has moved to [");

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

test.each(pages)("%s has no broken links", (page) => {
  const broken = [...readProse(page).matchAll(/\]\(([^)\s]+)\)/gu)].flatMap(([, link = ""]) => {
    if (/^[a-z]+:/u.test(link)) return [];
    const [file = "", anchor] = link.split("#");
    const target = file === "" ? page : path.posix.join(path.posix.dirname(page), file);
    if (!existsSync(packageFile(target))) return [link];
    if (anchor !== undefined && !headingAnchors(target).includes(anchor)) return [link];
    if (pages.includes(target) && isForwarding(target)) return [`${link} has moved`];
    return isPublished(page) && !isPublished(target) ? [`${link} is not in the package`] : [];
  });
  expect(broken).toEqual([]);
});

test("docs/README.md lists every page", () => {
  const index = read("docs/README.md");
  const missing = pages
    .filter((page) => page.startsWith("docs/") && page !== "docs/README.md" && !isForwarding(page))
    .filter((page) => !index.includes(`(${page.slice("docs/".length)})`) && !index.includes(`\`${page}\``));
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
  return pages.includes(page) && (anchor === undefined || headingAnchors(page).includes(anchor));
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
