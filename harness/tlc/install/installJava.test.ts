import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { create } from "tar";
import { beforeEach, expect, test, vi } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { cacheDirectory, type Environment } from "../../common/files.ts";
import { fakeJava } from "../fixtures/fakes.ts";
import { serve } from "../fixtures/server.ts";
import { findJava } from "../java.ts";
import { writeZip } from "../zip.ts";
import { httpGet } from "./httpGet.ts";
import { installedJavaPaths, installJava } from "./installJava.ts";

vi.mock(import("./httpGet.ts"), { spy: true });
const original = await vi.importActual<{ httpGet: typeof httpGet }>("./httpGet.ts");

const WINDOWS = { os: "windows", arch: "x64" };

let root = "";
let env: Environment = {};
let cache = "";
beforeEach(() => {
  root = directoryForTest();
  env = { XDG_CACHE_HOME: root, HOME: root, LOCALAPPDATA: root };
  cache = cacheDirectory(env);
  vi.mocked(httpGet).mockImplementation(original.httpGet);
});

/** Sends the downloads to a mock of the API and its file server, and returns the paths that they request. */
const serveArchive = async (name: string, archive: Buffer, checksum = hash("sha256", archive)) => {
  const paths: string[] = [];
  const server = await serve(({ url = "" }, response) => {
    paths.push(url);
    if (url.startsWith("/v3/")) response.writeHead(307, { location: `/${name}` }).end();
    else if (url === `/${name}`) response.writeHead(302, { location: "/asset?signature=1" }).end();
    else response.end(url === `/${name}.sha256.txt` ? `${checksum}  ${name}\n` : archive);
  });
  vi.mocked(httpGet).mockImplementation((url, ...limits) =>
    original.httpGet(server.url + new URL(url).pathname, ...limits),
  );
  return paths;
};

test.skipIf(process.platform === "win32")(
  "installs a JRE only if its checksum matches, and findJava falls back to it",
  async () => {
    await fakeJava(path.join(root, "jdk-25-jre", "bin"), 'openjdk version "25.0.5"');
    const file = path.join(root, "jre.tar.gz");
    await create({ gzip: true, file, cwd: root }, ["jdk-25-jre"]);
    await serveArchive("jre.tar.gz", readFileSync(file), "0".repeat(64));
    expect(await installJava(env)).toMatchObject({ ok: false, problems: [{ code: "JAV005" }] });
    expect(readdirSync(cache)).toEqual([]);
    await serveArchive("jre.tar.gz", readFileSync(file));
    expect(await installJava(env)).toEqual({ ok: true, value: path.join(cache, "java") });
    expect(await findJava({ ...env, PATH: "" }, { directory: cache, ignoreCache: true })).toMatchObject({
      ok: true,
      value: { major: 25, path: path.join(cache, "java", "jdk-25-jre", "bin", "java") },
    });
  },
);

test("installs the zip file for Windows, which is larger than any jar may be", { tags: "slow" }, async () => {
  const entries = new Map([
    ["jre/bin/", Buffer.alloc(0)],
    ["jre/bin/java.exe", Buffer.from("java")],
    ["jre/lib/modules", Buffer.alloc(33 * 1024 * 1024)],
  ]);
  const paths = await serveArchive("jre.zip", writeZip(entries));
  expect(await installJava(env, WINDOWS)).toMatchObject({ ok: true });
  expect(paths[0]).toBe("/v3/binary/latest/25/ga/windows/x64/jre/hotspot/normal/eclipse");
  expect(readFileSync(installedJavaPaths(cache, "java.exe")[0] ?? "", "utf8")).toBe("java");
});

test("writes no file outside the JRE's directory", async () => {
  await serveArchive("jre.zip", writeZip(new Map([["../../other", Buffer.from("x")]])));
  expect(await installJava(env, WINDOWS)).toMatchObject({ ok: false });
  expect(readdirSync(cache)).toEqual([]);
});

test("uses a proxy that has a password and no scheme, and does not show the password", async () => {
  const { url, server } = await serve(() => undefined);
  const credentials: unknown[] = [];
  server.on("connect", (request, socket) => {
    credentials.push(request.headers["proxy-authorization"]);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  vi.stubEnv("https_proxy", `me:secret@${new URL(url).host}`);
  const result = JSON.stringify(await installJava(env));
  expect(credentials).toEqual([`Basic ${btoa("me:secret")}`]);
  expect(result).toContain(`the proxy is set to ${new URL(url).host}`);
  expect(result).not.toContain("secret");
});
