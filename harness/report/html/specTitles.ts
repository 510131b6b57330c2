import path from "node:path";
import { makeNamesUnique } from "../cases/case.ts";

export interface SpecIdentity {
  readonly name: string;
  readonly file: string;
  /** The cfg with which traces were validated. */
  readonly cfg?: string | undefined;
}

const TITLE_FORMS: readonly ((spec: SpecIdentity) => string)[] = [
  ({ name }) => name,
  ({ name, cfg, file }) => `${name} (${path.basename(cfg ?? file)})`,
  ({ file }) => file,
  ({ name, cfg, file }) => `${name} (${cfg ?? file})`,
];

/** Gives each spec a short title that no other one has. Systems may share a module's name, its file or a cfg's name. */
export const chooseSpecTitles = (specs: readonly SpecIdentity[]): readonly string[] =>
  makeNamesUnique(
    specs.map((spec) => {
      const form = TITLE_FORMS.find((title) =>
        specs.every((other) => other === spec || title(other) !== title(spec)),
      );
      return form?.(spec) ?? spec.file;
    }),
  );
