import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { decompressChunks, requireSupportedName } from "./compression.ts";
import { UnreadableInput } from "./unreadableInput.ts";

const hex = (digits: string): Buffer => Buffer.from(digits, "hex");

// The zstd command wrote these frames.
const SHORT = hex("28b52ffd0458210000610a620a2550b323");
const EMPTY = hex("28b52ffd240001000099e9d851");
const LONG = hex(
  "28b52ffd04588c00004861626364656667680a0100f4ffcccb114c000008660100fcff3910024c000008620100fcff3910024c000008670100fcff3910024c000008630100fcff3910024c000008680100fcff3910024d0000086401009cbb39100231fe3d18",
);
const SKIPPABLE = hex("502a4d1803000000010203");

/** Returns the text, or the message and the fix of the refusal. */
const read = async (...chunks: readonly Buffer[]): Promise<string> => {
  const parts: Buffer[] = [];
  try {
    for await (const part of decompressChunks(Readable.from(chunks))) parts.push(part);
    return Buffer.concat(parts).toString();
  } catch (error) {
    if (!(error instanceof UnreadableInput)) throw error;
    expect(parts).toEqual([]);
    const { message, repair } = error.toProblem("file");
    return `${message}. ${repair}`;
  }
};

describe("zstd", () => {
  it("reads several frames, and skips skippable ones", async () => {
    expect(await read(SKIPPABLE, SHORT, EMPTY, SKIPPABLE, LONG, SHORT, SKIPPABLE)).toBe(
      `a\nb\n${"abcdefgh\n".repeat(100_000)}a\nb\n`,
    );
    expect(await read(...Array<Buffer>(3000).fill(EMPTY), SHORT)).toBe("a\nb\n");
  });

  it("reads input that arrives byte by byte", async () => {
    expect(await read(...[...SHORT].map((byte) => Buffer.of(byte)))).toBe("a\nb\n");
  });

  it("refuses every truncation, a changed byte and trailing garbage", async () => {
    for (let length = 1; length < SHORT.length; length += 1)
      expect(await read(SHORT, SHORT.subarray(0, length))).toContain("damaged or incomplete");
    const changed = Buffer.from(SHORT.toString("latin1").replace("b\n", "c\n"), "latin1");
    expect(await read(changed)).toContain("damaged or incomplete");
    expect(await read(SHORT, Buffer.from("more text\n"))).toContain("damaged or incomplete");
    expect(await read(SHORT)).toBe("a\nb\n");
  });

  it("refuses more than 256 MiB of text", { tags: "nightly" }, async () => {
    expect(await read(...Array<Buffer>(300).fill(LONG))).toContain("more than 256 MiB");
  });
});

it("refuses input that is compressed twice", async () => {
  expect(await read(gzipSync(gzipSync("a\n")))).toContain("compressed twice");
});

it("refuses a tar archive, whatever its name", async () => {
  const tar = Buffer.from(`${"app.log".padEnd(257, "\0")}ustar`.padEnd(512, "\0"));
  for (const bytes of [tar, gzipSync(tar)]) expect(await read(bytes)).toContain("tar archive");
});

it.each([".xz", ".bz2", ".zip", ".Z", ".tar", ".tar.gz", ".tgz"])("refuses the extension %s", (extension) => {
  expect(() => requireSupportedName(`app.log${extension}`)).toThrow(`it is a ${extension} file`);
});

it.each(["", "a", "BZh\n", "PK is the key\n", "x".repeat(1000)])(
  "passes plain text through",
  async (text) => {
    expect(await read(Buffer.from(text.slice(0, 2)), Buffer.from(text.slice(2)))).toBe(text);
  },
);
