// @module-tag nightly
import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { loadFixtureSpec, withTempDir, createTestSession } from "../../check/fixtures/validate.ts";
import { bind, freshName, rootScope } from "./scope.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { parseStatistics } from "../../tlc/statistics.ts";
import { classifyRun } from "../../tlc/outcome.ts";
import { runTlc } from "../../tlc/run.ts";
import type { Declaration, Definition } from "./expression.ts";
import { moduleText } from "../generate/moduleText.ts";
import { printExpression } from "./printExpression.ts";

/** Reprints the whole root module from SANY's syntax trees. */
const reprint = (spec: LoadedSpec, extended: string): string => {
  const { rootModule, constants, variables, exported } = spec.model;
  const rootDefinitions = [...exported.values()]
    .filter(({ at }) => at.module === rootModule)
    .sort((a, b) => a.at.line - b.at.line);
  const declarationList = (declarations: readonly Declaration[]): string =>
    declarations.map(({ name, arity }) => name + arityPlaceholders(arity)).join(", ");
  return moduleText(rootModule, [
    `EXTENDS ${extended}`,
    `CONSTANTS ${declarationList(constants)}`,
    `VARIABLES ${declarationList(variables)}`,
    ...rootDefinitions.map((definition) => definitionText(definition, spec)),
  ]);
};

const arityPlaceholders = (arity: number): string =>
  arity === 0 ? "" : `(${Array.from({ length: arity }, () => "_").join(", ")})`;

const definitionText = ({ name, parameters, body }: Definition, { model }: LoadedSpec): string => {
  const scope = bind(
    rootScope(model),
    parameters.map(({ uid }) => [uid, freshName(uid)] as const),
  );
  const parameterTexts = parameters.map(({ uid, arity }) => freshName(uid) + arityPlaceholders(arity));
  const isInfix = !/^\w+$/.test(name);
  const head = isInfix
    ? parameterTexts.join(` ${name} `)
    : parameterTexts.length === 0
      ? name
      : `${name}(${parameterTexts.join(", ")})`;
  return `${head} == ${printExpression(body, scope)}`;
};

const modelCheck = async (module: string, config: string, runDir: string) => {
  const run = await runTlc({
    ...createTestSession(runDir),
    module,
    config,
    workers: 1,
    isShortRun: true,
    checkDeadlock: false,
  });
  const { generated, distinct, depth } = parseStatistics(run);
  const outcome = classifyRun(run);
  return {
    ...(outcome.kind === "inputError" ? { problems: outcome.problems } : {}),
    outcome: outcome.kind,
    generated,
    distinct,
    depth,
  };
};

describe("a spec reprinted from SANY's syntax trees", () => {
  test.each(["Constructs", "Slots", "Messages"])("%s has the same state space", async (name) => {
    await withTempDir(async (directory) => {
      const spec = await loadFixtureSpec(name, directory);
      const source = await readFile(spec.specFile, "utf8");
      const text = reprint(spec, /^EXTENDS (.+)$/m.exec(source)?.[1] ?? "");
      const module = path.join(directory, "reprinted", `${name}.tla`);
      await mkdir(path.dirname(module));
      await writeFile(module, text);
      // TLC looks for the cfg only in the module's directory.
      const config = path.join(directory, "reprinted", `${name}.cfg`);
      await copyFile(spec.cfgFile, config);
      const original = await modelCheck(spec.specFile, spec.cfgFile, path.join(directory, "a"));
      expect(original.outcome).toBe("finished");
      expect(original.distinct).toBeGreaterThan(5);
      expect(await modelCheck(module, config, path.join(directory, "b")), text).toEqual(original);
    });
  });
});
