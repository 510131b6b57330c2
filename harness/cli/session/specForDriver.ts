import { readFile } from "node:fs/promises";
import path from "node:path";
import { openDriver } from "../../replay/driverFile/commandDriver.ts";
import { driveAndStop, driverSpecInfo } from "../../replay/driverFile/loadDriver.ts";
import { openGraph } from "../../replay/graph/graph.ts";
import { recognizesAction } from "../../replay/recognizesAction.ts";
import { namesOnlyIn, withActionNames } from "../../spec/actionNames.ts";
import { loadModule } from "../../spec/loadModule.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { withDefaultSignalHandling } from "../../tlc/shutdown.ts";
import type { DriverReference, Project } from "../config/project.ts";
import { createGraphRequest, type Session } from "./session.ts";

/** The number of states in which to look for a step that can be tried on the driver. */
const MAX_STATES = 500;

/**
 * Returns the spec under the naming that a driver implements. Unless the config file sets the naming, it is
 * outer only if the driver recognizes an outer name and no inner name. The choice depends neither on a verdict
 * nor on a mutant. The driver is started for this purpose, inside `exclusively`, only if the spec has wrappers.
 */
export const specForDriver = async (
  spec: LoadedSpec,
  { driver, actionNames }: Pick<Project, "driver" | "actionNames">,
  session: Session,
  exclusively = (task: () => Promise<LoadedSpec>): Promise<LoadedSpec> => task(),
): Promise<LoadedSpec> => {
  if (actionNames !== undefined) return withActionNames(spec, actionNames);
  const [inner, outer] = [withActionNames(spec, "inner"), withActionNames(spec, "outer")];
  const [innerNames, outerNames] = [namesOnlyIn(inner, outer), namesOnlyIn(outer, inner)];
  if (driver === null || outerNames.length === 0) return inner;
  // A module runs in this process, so it is not sent unknown actions if its text already answers the question.
  const words = new Set(
    typeof driver === "string"
      ? (await readFile(driver, "utf8").catch(() => "")).match(/(?<!new )\b[\w!]+/g)
      : [],
  );
  if (innerNames.some((name) => words.has(name)) && !outerNames.some((name) => words.has(name))) return inner;
  return exclusively(async () => {
    if ((await recognizesAny(driver, inner, innerNames, session)) !== false) return inner;
    if ((await recognizesAny(driver, outer, outerNames, session)) === true) return outer;
    session.progress(
      `if the driver implements ${outerNames.join(", ")}, set actionNames to "outer" in the config file`,
    );
    return inner;
  });
};

/** Returns null for a native driver, and after an error, which the replay itself will report. */
const recognizesAny = async (
  reference: DriverReference,
  spec: LoadedSpec,
  actions: readonly string[],
  session: Session,
): Promise<boolean | null> => {
  const opened = await openDriver(reference, driverSpecInfo(spec), session);
  // Declarations such as `chooses` are invalid under the other naming.
  if (!opened.ok) return opened.problems.every(({ code }) => code === "DRV002") ? false : null;
  const driver = opened.value;
  if (driver.isNative) return null;
  const runDir = path.join(session.runDir, "names", spec.actionNames ?? "inner");
  const request = createGraphRequest(spec, session, { maxStates: MAX_STATES });
  const explored = await openGraph(spec, { ...session, runDir, progress: () => undefined }, request);
  const stop = async (): Promise<void> => {
    if (driver.hasTimeout() || !(await isSingleton(reference))) await driver.stop().catch(() => undefined);
  };
  const result = await driveAndStop({ ...driver, stop }, () => {
    if (!explored.ok) return null;
    const { graph } = explored.value;
    // Without `branchingActions`, a misspelled step is sent with the same fields as the real step.
    const driveRequest = { actions: new Set(actions) };
    return withDefaultSignalHandling(() =>
      driver.use(driveRequest, (activeDriver) =>
        actions.some((action) => recognizesAction(graph, activeDriver, action)),
      ),
    );
  });
  return result.ok ? result.value : null;
};

/** A module is evaluated only once, so the replay will use the same driver object, and will stop it. */
const isSingleton = async (reference: DriverReference): Promise<boolean> => {
  if (typeof reference !== "string") return false;
  const exported = await loadModule(reference, { code: "DRV001", repair: "" });
  return exported.ok && typeof exported.value !== "function";
};
