import { readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { toolchain, withTempDir } from "../../check/fixtures/validate.ts";
import { packageFile } from "../../common/files.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { serve } from "../../tlc/fixtures/server.ts";
import { readZip, writeZip } from "../../tlc/zip.ts";

const installedJar = toolchain.ok ? toolchain.value.jar.path : "";

/** Returns the installed TLC with the manifest of a current build. */
const currentTlc = async () => {
  const entries = new Map(await readZip(installedJar, { filter: () => true, maxBytes: Infinity }));
  return writeZip(
    entries.set("META-INF/MANIFEST.MF", Buffer.from("Class-Path: CommunityModules-deps.jar\n")),
  );
};

const communityModules = (sum: number) => {
  const text = `---- MODULE SequencesExt ----\nSetToSeq(s) == <<>>\nFoldLeft(f(_, _), a, s) == ${sum}\n====\n`;
  return writeZip(new Map([["SequencesExt.tla", Buffer.from(text)]]));
};

it(
  "doctor --install-tlc provides the CommunityModules, and pins the bytes",
  // TLC is installed and prepared several times, each time in an empty cache.
  { tags: "nightly", timeout: 600_000 },
  () =>
    withTempDir(async (cwd) => {
      const served = { tlc: await currentTlc(), modules: communityModules(3) };
      const { url } = await serve(({ url: file = "" }, response) =>
        file.startsWith("/releases/")
          ? response.end(file.includes("tla2tools") ? served.tlc : served.modules)
          : response.writeHead(302, { location: `/releases/download/7${file}` }).end(),
      );
      const env = { XDG_CACHE_HOME: path.join(cwd, "cache"), TLA2TOOLS_JAR: installedJar };
      const run = async (...args: string[]) => {
        const { exitCode, all } = await execa(process.execPath, [packageFile("dist", "cli.js"), ...args], {
          cwd,
          env,
          reject: false,
          all: true,
        });
        return `${exitCode}: ${all}`;
      };
      const model = () => run("model", "--spec", "A.tla", "--cfg", "A.cfg", "--memory", "512");
      const readLock = (): unknown => JSON.parse(readFileSync(path.join(cwd, "tlc.lock.json"), "utf8"));
      writeFileSync(
        path.join(cwd, "A.tla"),
        "---- MODULE A ----\nEXTENDS SequencesExt\nASSUME SetToSeq({}) = <<>>\n====",
      );
      writeFileSync(path.join(cwd, "A.cfg"), "");

      expect(await model()).toMatch(/^65: .*doctor --install-tlc/s);
      expect(await run("doctor", "--install-tlc", url)).toMatch(/^0: .*by lock file/s);
      const lock = readLock();
      expect(lock).toMatchObject({
        jars: {
          "tla2tools.jar": { from: `${url}/releases/download/7/tla2tools.jar`, sha256: sha256(served.tlc) },
        },
      });
      rmSync(env.XDG_CACHE_HOME, { recursive: true });
      expect(await model()).toMatch(/^0: /);

      served.modules = communityModules(4);
      rmSync(env.XDG_CACHE_HOME, { recursive: true });
      expect(await model()).toMatch(/^70: .*JAR006/s);
      expect(await run("doctor", "--install-tlc", url)).toMatch(/^70: .*JAR009/s);
      served.tlc = Buffer.from("<html>Sign in</html>");
      expect(await run("doctor", "--install-tlc", url)).toMatch(/^70: .*not a jar/s);
      expect(readLock()).toEqual(lock);
    }),
);
