import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import os from "node:os";
import path from "node:path";
import { create } from "tar";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { findJava } from "../java.ts";
import { installedJavaPaths, installJava } from "./installJava.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "install-java-"));
const env = { XDG_CACHE_HOME: root, HOME: root, LOCALAPPDATA: root };
const cache = path.join(root, "tla-conformance");
let archive = Buffer.alloc(0);
let checksum = "";
const requestedUrls: string[] = [];

/** A mock of the download server, which serves a redirect, a checksum and an archive. */
const server = http.createServer((request, response) => {
  const url = request.url ?? "";
  requestedUrls.push(url);
  if (url.startsWith("/v3/binary"))
    response.writeHead(307, { location: "https://downloads.test/jre.tar.gz" }).end();
  else response.end(url.endsWith(".sha256.txt") ? `${checksum}  jre.tar.gz` : archive);
});

beforeAll(async () => {
  const binDirectory = path.join(root, "source", "jdk-25-jre", "bin");
  mkdirSync(binDirectory, { recursive: true });
  writeFileSync(path.join(binDirectory, "java"), "#!/bin/sh\necho 'openjdk version \"25.0.5\"' >&2\n", {
    mode: 0o755,
  });
  const file = path.join(root, "jre.tar.gz");
  await create({ gzip: true, file, cwd: path.join(root, "source") }, ["jdk-25-jre"]);
  archive = readFileSync(file);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  vi.spyOn(https, "get").mockImplementation(((url: URL, options: object, callback: never) =>
    http.get(`http://127.0.0.1:${port}${url.pathname}`, options, callback)) as typeof https.get);
});
afterAll(() => {
  vi.restoreAllMocks();
  server.close();
  rmSync(root, { recursive: true, force: true });
});

test.skipIf(process.platform === "win32")(
  "installs a JRE only if its checksum matches, and findJava falls back to it",
  async () => {
    checksum = "0".repeat(64);
    expect(await installJava(env)).toMatchObject({ ok: false, problems: [{ code: "JAV005" }] });
    expect(installedJavaPaths(cache, "java")).toEqual([]);
    checksum = createHash("sha256").update(archive).digest("hex");
    expect(await installJava(env)).toEqual({ ok: true, value: path.join(cache, "java") });
    const result = await findJava({ ...env, PATH: "" }, { directory: cache, ignoreCache: true });
    expect(result).toMatchObject({
      ok: true,
      value: { major: 25, path: path.join(cache, "java", "jdk-25-jre", "bin", "java") },
    });
  },
);

test.skipIf(process.platform !== "linux")(
  "downloads the Alpine build of the JRE on Alpine Linux",
  async () => {
    checksum = "0".repeat(64);
    for (const isAlpine of [false, true]) await installJava(env, isAlpine);
    const systems = requestedUrls.flatMap((url) => /\/(linux|alpine-linux)\//.exec(url)?.[1] ?? []);
    expect(systems.slice(-2)).toEqual(["linux", "alpine-linux"]);
  },
);
