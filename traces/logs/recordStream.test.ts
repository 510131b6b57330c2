import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RecordStream } from "./recordStream.ts";

/** Returns the records of a log whose files arrive in chunks. */
const readFiles = (files: readonly (string | Buffer)[], chunkSize = Infinity) => {
  const stream = new RecordStream("a.log");
  const results = files.flatMap((content, index) => {
    const bytes = Buffer.from(content);
    const size = Math.min(chunkSize, bytes.length);
    return Array.from({ length: Math.ceil(bytes.length / size) }, (_, chunk) =>
      stream.push({
        file: `f${index}`,
        lineOffset: chunk === 0 ? 0 : undefined,
        text: bytes.subarray(chunk * size, (chunk + 1) * size),
      }),
    );
  });
  return [...results, stream.end()].flatMap((result) => {
    if (!result.ok) throw new Error(result.problems[0]?.message);
    return result.value.flatMap(({ file, records }) => records.map((record) => ({ file, ...record })));
  });
};

const time = (second: number): string => `2026-05-04T10:00:${10 + second}.250Z`;

const LAYOUTS: Readonly<Record<string, (n: number) => string>> = {
  iso: (n) => `${time(n)} INFO Zoë has ticket ${n}\n`,
  log4j: (n) => `2026-05-04 10:00:${10 + n},250 [main] INFO ticket ${n}\r\n`,
  expiry: (n) => `2026-05-04 10:00:${10 + n} INFO ticket ${n} expires on 2031-05-01 00:00:00\n`,
  prefix: (n) => `desk: 2026/05/04 10:00:${10 + n} ticket ${n}\n`,
  syslog: (n) => `May  4 10:00:${10 + n} box desk[7]: ticket ${n}\n`,
  logfmt: (n) => `level=info ts=${time(n)} msg=ticket n=${n}\n`,
  json: (n) => `{"name":"Zoë","args":{"n":${n}}}\n`,
  edn: (n) => `{:type :ok, :f :read, :value [${n} {:a 1}], :process 0}\n`,
  cri: (n) => `${time(n)} stdout P tic\n${time(n)} stderr F noise\n${time(n)} stdout F ket ${n}\n`,
  docker: (n) =>
    `{"log":"tic","stream":"stdout","logtag":"P"}\n{"log":"ket ${n}","stream":"stdout","logtag":"F"}\n`,
};

test.for(Object.entries(LAYOUTS))(
  "a log in the layout %s has the same records wherever it is rotated",
  async ([, print]) => {
    const whole = Buffer.from([1, 2, 3].map(print).join(""));
    const contentOf = (files: readonly Buffer[], chunkSize?: number) =>
      readFiles(files, chunkSize).map(({ value, flaw, printed }) => ({
        value,
        flaw: flaw === "continued" ? undefined : flaw,
        printed,
      }));
    const expected = contentOf([whole]);
    expect(expected.filter(({ flaw }) => flaw)).toEqual([]);
    for (let cut = 1; cut < whole.length; cut += 1)
      expect(contentOf([whole.subarray(0, cut), whole.subarray(cut)]), `at byte ${cut}`).toEqual(expected);
    const cuts = fc.uniqueArray(fc.integer({ min: 1, max: whole.length - 1 }), { maxLength: 4 });
    await fc.assert(
      fc.property(cuts, fc.integer({ min: 1, max: 50 }), (positions, chunkSize) => {
        const bounds = [0, ...positions.toSorted((left, right) => left - right), whole.length];
        const content = contentOf(
          bounds.slice(1).map((end, index) => whole.subarray(bounds[index], end)),
          chunkSize,
        );
        // A file that is only the middle of a line may show nothing.
        if (content.every(({ flaw, value }) => !flaw && typeof value === typeof expected[0]?.value))
          expect(content).toEqual(expected);
      }),
    );
  },
);

test("a line belongs to the file in which it begins, and later lines keep their numbers", () => {
  const records = readFiles([`${time(1)} ticket 1\n${time(2)} tic`, `ket 2\n${time(3)} ticket 3\n`]);
  expect(records.map(({ file, line }) => `${file}:${line}`)).toEqual(["f0:1", "f0:2", "f1:2"]);
});

test.for(["iso", "log4j", "prefix", "syslog", "logfmt"])(
  "a restart after a kill starts a new line in the layout %s",
  (name) => {
    const print = LAYOUTS[name] ?? String;
    const line = print(2).trimEnd();
    // A few characters before the time cannot be told from the start of a line.
    for (let length = line.search(/10:00/); length <= line.length; length += 1) {
      const records = readFiles([print(1) + line.slice(0, length), print(3)]);
      expect(records.slice(1).map(({ value, flaw }) => [value, flaw])).toEqual([
        [line.slice(0, length), "split"],
        [print(3).trimEnd(), undefined],
      ]);
    }
  },
);

test.for<readonly [readonly string[], readonly (string | undefined)[]]>([
  [["sent 1\nsent 2"], [undefined, "cut"]],
  [["sent 1\r\nsent 2\r"], [undefined, undefined]],
  [['{"n":1}\n{"n":2}'], [undefined, undefined]],
  [["{:type :ok, :process 0}"], [undefined]],
  [
    ['{"n":1}', '{"n":2}'],
    [undefined, undefined],
  ],
  [
    ["sent 2", "5\nsent 3\n"],
    ["split", "rest", undefined],
  ],
  [
    [`Log opened\n${time(1)} sent 1`, "Log opened\n"],
    [undefined, "split", undefined],
  ],
  [
    [`${time(1)} sent 1\n${time(2)} se`, `Picked up options\n${time(3)} sent 3\n`],
    [undefined, "continued", undefined],
  ],
  [[`${time(1)} stdout P se`, `${time(1)} stdout F 2\n`], ["split"]],
  [[`${time(1)} stdout P sent 2\n`], ["cut"]],
])("the records of %j have the flaws %j", ([files, flaws]) => {
  expect(readFiles(files).map(({ flaw }) => flaw)).toEqual(flaws);
});

const FRAGMENT_BYTES = 16_384;

const fragmentsOf = (line: string, size = FRAGMENT_BYTES): readonly Buffer[] => {
  const bytes = Buffer.from(line);
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
    bytes.subarray(index * size, (index + 1) * size),
  );
};

const join = (...parts: readonly (string | Buffer)[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));

test("the fragments of containerd are joined as bytes, wherever lines, chunks and files are cut", async () => {
  const texts = fc
    .array(fc.constantFrom("a", " ", "é", "€", "😀", "\u001b[31m"), { minLength: 1 })
    .map((parts) => parts.join(""));
  const sizes = fc.integer({ min: 1, max: 9 });
  await fc.assert(
    fc.property(fc.tuple(texts, texts), sizes, sizes, fc.nat(), ([out, err], size, chunkSize, choice) => {
      const [outLines = [], errLines = []] = Object.entries({ stdout: out, stderr: err }).map(
        ([stream, text]) =>
          fragmentsOf(text, size).map((fragment, index, { length }) =>
            join(`${time(1)} ${stream} ${index < length - 1 ? "P" : "F"} `, fragment, "\n"),
          ),
      );
      const lines = [
        ...outLines.flatMap((line, index) => [line, ...errLines.slice(index, index + 1)]),
        ...errLines.slice(outLines.length),
      ];
      const cut = choice % lines.length;
      const files = [lines.slice(0, cut), lines.slice(cut)].filter(({ length }) => length > 0);
      const values = readFiles(
        files.map((file) => join(...file)),
        chunkSize,
      ).map(({ value }) => value);
      const expected = [`${time(1)} stderr F ${err}`, `${time(1)} stdout F ${out}`];
      expect(values.toSorted()).toEqual(expected.map((line) => line.replaceAll("\u001b[31m", "")));
    }),
    { seed: 1 },
  );
});

test("a character that a killed program has left unfinished damages its line, and other invalid bytes are refused", () => {
  const start = join(`${time(1)} stdout P Zo`, Buffer.from([0xc3]), "\n");
  expect(readFiles([join(start, `${time(2)} stdout F up\n`)])[0]?.value).toContain("\0");
  expect(() => readFiles([join(`${time(2)} stdout F `, Buffer.from([0xab]), "\n")])).toThrow(
    "expected UTF-8",
  );
});

const STAMP = "2026-05-04T10:00:00.000000000Z ";

test.for(["", "desk-1  | "])(
  "the times that docker logs -t prints within a long line are removed, after %j",
  (prefix) => {
    const line = `x${"é".repeat(20_000)}`;
    const log = join(
      "short\n",
      prefix,
      ...fragmentsOf(line).flatMap((fragment) => [STAMP, fragment]),
      "\nshort\n",
    );
    for (const chunkSize of [Infinity, 5000])
      expect(readFiles([log], chunkSize).map(({ value }) => value)).toEqual([
        "short",
        prefix + STAMP + line,
        "short",
      ]);
  },
);

test.for<readonly [string, (fragments: readonly string[]) => string]>([
  [
    "json-file",
    (fragments) => fragments.map((log) => `${JSON.stringify({ log, stream: "stdout" })}\n`).join(""),
  ],
  ["docker logs", (fragments) => fragments.join("")],
  ["docker logs -t", (fragments) => fragments.map((fragment) => STAMP + fragment).join("")],
])("a character that Docker has replaced is a flaw in the output of %s", ([, print]) => {
  const flawsAt = (offset: number) =>
    readFiles([print(fragmentsOf(`${"x".repeat(offset)}😀 \ufffd\n`).map(String))]).map(({ flaw }) => flaw);
  expect([4, 3, 2, 1, 0].flatMap((before) => flawsAt(FRAGMENT_BYTES - before))).toEqual([
    undefined,
    "replaced",
    "replaced",
    "replaced",
    undefined,
  ]);
});

test.for([1, 3, Infinity])(
  "the zeros of copytruncate are skipped if the previous file accounts for them, in chunks of %d",
  (chunkSize) => {
    const read = (...files: readonly string[]) =>
      readFiles(files, chunkSize).map(
        ({ value, parseError }) => parseError?.match(/copytruncate/)?.[0] ?? value,
      );
    const zeros = (count: number): string => "\0".repeat(count);
    expect(read("a\n", `${zeros(2)}b\n`, `${zeros(4)}c\n`)).toEqual(["a", "b", "c"]);
    expect(read('{"n":', `${zeros(5)}1}\n`)).toEqual([{ n: 1 }]);
    expect(read("a\n", `${zeros(4)}c\nd\n`)).toEqual(["a", "copytruncate", "d"]);
    expect(read(`${zeros(2)}b\nc\n`)).toEqual(["copytruncate", "c"]);
    expect(read("a\n", zeros(2), "c\n")).toEqual(["a", "copytruncate", "c"]);
  },
);
