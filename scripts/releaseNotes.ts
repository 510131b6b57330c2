import { readFileSync } from "node:fs";
import { packageFile, packageVersion } from "../harness/common/files.ts";

// `npx tsx scripts/releaseNotes.ts TAG` prints the changelog's section for a tag. The release workflow relies on it to
// refuse a tag that is not the version in package.json, or that has no section.

export const releaseNotes = (tag: string, version: string, changelog: string): string => {
  if (tag !== `v${version}`) throw new Error(`the tag is ${tag}, but package.json has version ${version}`);
  // A release candidate has the notes of its final version.
  const final = version.replace(/-.*/u, "");
  const section = changelog.split(/^## /mu).find((text) => text.startsWith(`[${final}] - `));
  const notes = section?.replace(/^.*/u, "").trim() ?? "";
  if (notes === "") throw new Error(`CHANGELOG.md has no section "## [${final}] - DATE", or it is empty`);
  return notes;
};

if (process.argv[1] === import.meta.filename)
  console.log(
    releaseNotes(process.argv[2] ?? "", packageVersion(), readFileSync(packageFile("CHANGELOG.md"), "utf8")),
  );
