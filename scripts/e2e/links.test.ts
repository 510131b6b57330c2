import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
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

/** Reads a page without its fenced code blocks. */
const readProse = (page: string): string => read(page).replace(/^```.*?^```$/gmsu, "");

/** Returns the anchors that GitHub generates for the headings of a page. */
const anchors = (page: string): readonly string[] =>
  [...readProse(page).matchAll(/^#+ (.*)$/gmu)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-"),
  );

/** These are also the repository's front pages, so they link to some files that the package lacks. */
const FRONT_PAGES = ["README.md", "docs/README.md"];
const REPOSITORY_ONLY = /^(?:spec|impl|docs\/blazingmq|docs\/maintainers)\/|^(?:CONTRIBUTING|SECURITY)\.md$/u;

test.each(pages)("%s has no broken links", (page) => {
  const broken = [...readProse(page).matchAll(/\]\(([^)\s]+)\)/gu)].flatMap(([, link = ""]) => {
    if (/^[a-z]+:/u.test(link)) return [];
    const [file = "", anchor] = link.split("#");
    const target = file === "" ? page : path.posix.join(path.posix.dirname(page), file);
    if (!existsSync(packageFile(target))) return [link];
    if (anchor !== undefined && !anchors(target).includes(anchor)) return [link];
    if (FRONT_PAGES.includes(page) && REPOSITORY_ONLY.test(target)) return [];
    return isPublished(page) && !isPublished(target) ? [`${link} is not in the package`] : [];
  });
  expect(broken).toEqual([]);
});

test("docs/README.md lists every page", () => {
  const index = read("docs/README.md");
  const missing = pages
    .filter((page) => page.startsWith("docs/") && page !== "docs/README.md")
    .filter((page) => !index.includes(`(${page.slice("docs/".length)})`));
  expect(missing).toEqual([]);
});

test("every page of the guide has a tested command", () => {
  const [, guide = ""] = /^## Guide$(.*?)^## /msu.exec(read("docs/README.md")) ?? [];
  const guidePages = [...guide.matchAll(/^\|.*\]\((\S+\.md)\)/gmu)].map(([, page = ""]) => `docs/${page}`);
  expect(guidePages.length).toBeGreaterThan(10);
  // Its logs are not in the repository, so clusterLogs.java.test.ts tests that page.
  expect(guidePages.filter((page) => pageCommands(read(page)).length === 0)).toEqual([
    "docs/cluster-logs.md",
  ]);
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
  const references = listFiles("*.ts", "*.js", "*.cjs", "*.tla", "*.cfg", "*.yml").flatMap((file) =>
    [...read(file).matchAll(/\b(docs\/[\w/-]+\.md)\b(?:#[\w-]+)?/gu)].map(([reference]) => ({
      file,
      reference,
    })),
  );
  expect(references.length).toBeGreaterThan(10);
  expect(references.filter(({ reference }) => !resolves(reference))).toEqual([]);
});
