import { existsSync, readFileSync } from "node:fs";
import path from "node:path";

/** Reads the pom.xml of a folder and removes its comments. Returns "" if the file is missing. */
export const pomOf = (folder: string): string => {
  const file = path.join(folder, "pom.xml");
  return existsSync(file) ? readFileSync(file, "utf8").replace(/<!--[^]*?-->/g, "") : "";
};

/** The folders above the current one whose pom.xml builds it as a module, or builds such a folder. Nearest first. */
export const aggregators = (): readonly string[] => {
  const found: string[] = [];
  for (let below = ".", folder = ".."; path.resolve(below) !== path.resolve(folder);) {
    const inner = path.resolve(found.at(-1) ?? ".");
    if (modulesOf(folder).includes(inner)) found.push(folder);
    [below, folder] = [folder, `${folder}/..`];
  }
  return found;
};

const modulesOf = (folder: string): readonly string[] =>
  [...pomOf(folder).matchAll(/<module>([^<]+)</g)].map(([, name = ""]) =>
    path.resolve(folder, name.trim().replace(/\/pom\.xml$/, "")),
  );
