import type { RequestListener } from "node:http";
import { expect, it, vi } from "vitest";
import { serve } from "../fixtures/server.ts";
import { MAX_JAR_BYTES } from "../jar.ts";
import { httpGet } from "./httpGet.ts";

it("follows redirects, and returns them with the body", async () => {
  const { url } = await serve((request, response) =>
    request.url === "/new" ? response.end("jar") : response.writeHead(302, { location: "/new" }).end(),
  );
  expect(await httpGet(url)).toEqual({ bytes: Buffer.from("jar"), redirects: [`${url}/new`] });
});

it.each<[string, RequestListener]>([
  ["status 404", (_, response) => response.writeHead(404).end()],
  ["redirected too often", (_, response) => response.writeHead(302, { location: "/" }).end()],
  ["insecure URL", (_, response) => response.writeHead(302, { location: "file:///a.jar" }).end()],
  ["larger than", (_, response) => response.end(Buffer.alloc(MAX_JAR_BYTES + 1))],
  [
    "other side closed",
    (_, response) => response.writeHead(200, { "content-length": 9 }).write("j", () => response.destroy()),
  ],
])("rejects with the reason: %s", async (reason, listener) => {
  await expect(httpGet((await serve(listener)).url)).rejects.toThrow(reason);
});

it("times out if the server or the proxy does not respond", async () => {
  const { url, server } = await serve(() => undefined);
  await expect(httpGet(url, 50)).rejects.toThrow("the connection timed out");
  server.on("connect", (_, socket) => socket.resume().on("end", () => socket.destroy()));
  vi.stubEnv("HTTPS_PROXY", url);
  await expect(httpGet(url.replace("http", "https"), 50)).rejects.toThrow(
    "timed out (the proxy is set to 127.0.0.1:",
  );
});

it("uses HTTP_PROXY, except for the hosts in NO_PROXY", async () => {
  const origin = await serve((_, response) => response.end("direct"));
  const proxy = await serve((request, response) => response.end(request.url));
  vi.stubEnv("HTTP_PROXY", proxy.url);
  expect(String((await httpGet(`${origin.url}/a`)).bytes)).toBe(`${origin.url}/a`);
  vi.stubEnv("NO_PROXY", "localhost,127.0.0.1");
  expect(String((await httpGet(origin.url)).bytes)).toBe("direct");
});

it.each([
  ["HTTPS_PROXY", "http://"],
  ["https_proxy", ""],
])("asks %s=%suser:password@host for a tunnel", async (variable, scheme) => {
  const { url, server } = await serve(() => undefined);
  const { host } = new URL(url);
  const tunnels: unknown[] = [];
  server.on("connect", (request, socket) => {
    tunnels.push([request.url, request.headers["proxy-authorization"]]);
    socket.end("HTTP/1.1 407 No\r\n\r\n");
  });
  vi.stubEnv(variable, `${scheme}me:p%40ss@${host}`);
  await expect(httpGet(`https://${host}/a`)).rejects.toThrow("(407)");
  expect(tunnels).toEqual([[host, `Basic ${btoa("me:p@ss")}`]]);
});
