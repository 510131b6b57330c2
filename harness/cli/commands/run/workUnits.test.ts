import { expect, test } from "vitest";
import type { Project, ProjectModel } from "../../config/project.ts";
import { selectModels, selectReplayModels } from "./workUnits.ts";

type Models = Readonly<Record<string, Partial<ProjectModel>>>;

/** A fallback has a question mark. */
const replayed = (entries: Models, all: boolean): string => {
  const models = Object.entries(entries).map(([name, keys]) => ({
    name,
    cfgFile: `${name}.cfg`,
    replay: false,
    ...keys,
  }));
  const project = { cfgFile: "Own.cfg", driver: "driver.mjs", models } as unknown as Project;
  return selectReplayModels(project, selectModels(project, all))
    .map(({ name, isFallback }) => (isFallback ? `${name}?` : name))
    .join();
};

const [SLOW_SIMULATION, SLOW_REPLAY] = [
  { simulate: 5, slow: true },
  { replay: true, slow: true },
];

test.each<readonly [Models, string, string]>([
  [{}, "Own", "Own"],
  [{ Own: { slow: true } }, "Own", "Own"],
  [{ Large: { simulate: 5 } }, "", ""],
  [{ Large: SLOW_SIMULATION }, "Own?", ""],
  [{ Own: SLOW_SIMULATION }, "Own?", ""],
  [{ Own: {}, Large: SLOW_SIMULATION }, "Own", "Own"],
  [{ Large: SLOW_REPLAY }, "Own?", "Large"],
  [{ Own: SLOW_REPLAY }, "", "Own"],
  [{ Small: { replay: true }, Large: SLOW_REPLAY }, "Small", "Small,Large"],
  [{ Random: { simulate: 5 }, Large: SLOW_REPLAY }, "", "Large"],
  [{ Own: {}, Random: { simulate: 5 }, Large: SLOW_REPLAY }, "Own?", "Large"],
])("the models %j replay %j, and %j with --all", (models, byDefault, withAll) => {
  expect([replayed(models, false), replayed(models, true)]).toEqual([byDefault, withAll]);
});
