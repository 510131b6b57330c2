import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync, inflateRawSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import type { SourceLine } from "../../common/failureSides.ts";
import type { ReplayReport } from "../../replay/replayReport.ts";
import { callCommand } from "../fixtures/callCommand.ts";

const root = directoryForSuite();

const SPEC = String.raw`---- MODULE Inbox ----
EXTENDS Naturals
VARIABLES next, total
C == INSTANCE Counter WITH count <- total
Set(variable, value) == variable' = value
Twice == 2 * total
Init == /\ next = "none"
        /\ total = 0
Post(kind) == /\ next = "none"
              /\ total < 2
              /\ next' = kind
              /\ UNCHANGED <<total>>
OnClear == /\ next = "clear"
           /\ next' = "none"
           /\ Set(total, 0)
OnPay(memo) == /\ next = "pay"
               /\ next' = "none"
               /\ IF total = 0
                  THEN total' = 1
                  ELSE C!Increment
               /\ total' \in 1..2
Next == (\E kind \in {"clear", "pay"} : Post(kind)) \/ OnClear \/ OnPay("a, b = c)")
====
`;

const CODE = `export const post = ({ next, total }) => next === "none" && total < 2;
export const onClear = () => 0;
// tla: OnPay
export const pay = (total) => total + 1;
export const empty = {}; // tla: Init
`;

// Every handler action delivers the waiting message, and reports which handler ran.
const DRIVER = `import { post, onClear, pay } from "./inbox.mjs";
export default {
  initial: () => ({ next: "none", total: 0 }),
  perform: (world, { action, args }) => {
    if (action === "Post") return post(world) ? { world: { ...world, next: args.kind } } : "busy";
    if (world.next === "none") return "no message";
    return world.next === "pay"
      ? { world: { next: "none", total: pay(world.total) }, action: "OnPay", args: { memo: "a, b = c)" } }
      : { world: { next: "none", total: onClear() }, action: "OnClear", args: {} };
  },
  project: (world) => world,
};
`;

const trace = (...events: readonly object[]): string =>
  [
    { format: "tla-trace", version: 1, spec: "Inbox" },
    ...events.map((event, index) => ({ seq: index + 1, ...event })),
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");

const post = (kind: string) => ({ action: "Post", args: { kind } });
const paid = (total: number) => [post("pay"), { action: "OnPay", state: { total } }];

let count = 0;

const project = (changes: Readonly<Record<string, string>>, config: object = {}) => {
  const cwd = path.join(root, String(++count));
  mkdirSync(cwd);
  const files = {
    "Inbox.tla": SPEC,
    "Counter.tla":
      "---- MODULE Counter ----\nEXTENDS Naturals\nVARIABLE count\nIncrement == count' = count + 1\n====\n",
    "Inbox.cfg": "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n",
    "inbox.mjs": CODE,
    "driver.mjs": DRIVER,
    "conformance.config.json": JSON.stringify({
      spec: "Inbox.tla",
      cfg: "Inbox.cfg",
      driver: "driver.mjs",
      ...config,
    }),
    ...changes,
  };
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(cwd, file), text);
  return {
    run: (...args: readonly string[]) => callCommand(args, cwd),
    read: (file: string, encoding: BufferEncoding = "utf8") => readFileSync(path.join(cwd, file), encoding),
  };
};

const texts = (lines?: readonly SourceLine[]) =>
  lines?.map(({ file, line, note }) => `${file}:${line} ${note}`);

const SECOND_PAYMENT = ["Inbox.tla:20 assigns total through C!Increment", "Counter.tla:4 assigns total"];

describe("the sides of a failure", () => {
  it("are the assignment in the branch that the spec takes, or the false condition", async () => {
    const traces = {
      firstArm: trace(...paid(7)),
      secondArm: trace(...paid(1), ...paid(7)),
      parameter: trace(post("clear"), { action: "OnClear", state: { total: 7 } }),
      unchanged: trace({ ...post("pay"), state: { total: 7 } }),
      guard: trace(post("pay"), post("pay")),
      initial: trace({ action: "Init", state: { total: 7 } }),
      operator: trace({ ...post("pay"), state: { Twice: 7 } }),
    };
    const files = Object.fromEntries(Object.entries(traces).map(([name, text]) => [`${name}.ndjson`, text]));
    const { stdout } = await project(files).run("check", ...Object.keys(files), "--json", "--no-advice");
    const sides = (JSON.parse(stdout) as CheckReport).traces.map(({ file, divergence }) => [
      path.parse(file).name,
      texts([...(divergence?.sides?.spec ?? []), ...(divergence?.sides?.code ?? [])]),
    ]);
    const [pay, posting] = ["inbox.mjs:4 implements OnPay", "inbox.mjs:1 is named after Post"];
    expect(Object.fromEntries(sides)).toEqual({
      firstArm: ["Inbox.tla:19 assigns total", pay],
      secondArm: [...SECOND_PAYMENT, pay],
      parameter: [
        "Inbox.tla:15 assigns total through Set",
        "Inbox.tla:5 assigns total",
        "inbox.mjs:2 is named after OnClear",
      ],
      unchanged: ["Inbox.tla:12 leaves total unchanged", posting],
      guard: [expect.stringMatching(/^Inbox.tla:9 this condition is false: next = "none"/), posting],
      initial: ["Inbox.tla:8 assigns total", "inbox.mjs:5 implements Init"],
      operator: ["Inbox.tla:6 defines Twice", posting],
    });
  });

  it("include the operator that computes the differing value", async () => {
    const spec = String.raw`---- MODULE Inbox ----
EXTENDS Naturals, Sequences
VARIABLES term, queue, sent
Yes == "yes"
WouldVote(t) == t > term
Raised == term + 2
Answer(t, vote) == [kind |-> Yes, term |-> t,
                    vote |-> vote]
Send(m) == queue' = Append(queue, m) /\ sent' = sent \cup {m}
Init == term = 0 /\ queue = << >> /\ sent = {}
Reply(t) == LET answer == Answer(
                term + 1, WouldVote(t))
            IN Send(answer) /\ UNCHANGED term
Raise == term' = Raised /\ UNCHANGED <<queue, sent>>
Next == Raise \/ \E t \in 0..1 : Reply(t)
====`;
    const answer = { kind: "yes", term: 1, vote: true };
    const reply = (state: object) => trace({ action: "Reply", args: { t: 1 }, state });
    const files = {
      "field.ndjson": reply({ queue: [{ ...answer, vote: false }] }),
      "element.ndjson": reply({ sent: { "#set": [{ ...answer, vote: false }] } }),
      "argument.ndjson": reply({ queue: [{ ...answer, term: 5 }] }),
      "whole.ndjson": trace({ action: "Raise", state: { term: 1 } }),
    };
    const { run } = project({ "Inbox.tla": spec, ...files });
    const { stdout } = await run("check", ...Object.keys(files), "--json", "--no-advice");
    const origins = (JSON.parse(stdout) as CheckReport).traces.map(({ file, divergence }) => [
      path.parse(file).name,
      texts(divergence?.sides?.spec)?.filter((text) => text.includes("computes")),
    ]);
    expect(Object.fromEntries(origins)).toEqual({
      field: ["Inbox.tla:5 WouldVote computes the field vote of queue"],
      element: ["Inbox.tla:5 WouldVote computes the field vote of sent"],
      argument: ["Inbox.tla:12 computes the field term of queue"],
      whole: ["Inbox.tla:6 Raised computes term"],
    });
  });

  it(
    "are the assignment whose value the spec expects, in generated actions",
    { tags: "nightly" },
    async () => {
      // Each assignment has its own line number as its value.
      const { action } = fc.letrec<{ action: string }>((tie) => ({
        action: fc.oneof(
          { maxDepth: 4, depthSize: "xlarge" },
          fc.constantFrom("\nx' = LINE\n", "\nSet(x, LINE)\n", "\nx' \\in {LINE}\n"),
          {
            weight: 4,
            arbitrary: fc
              .tuple(fc.nat(3), tie("action"), tie("action"))
              .chain(([bound, left, right]) =>
                fc.constantFrom(
                  `(IF k <= ${bound} THEN ${left} ELSE ${right})`,
                  `(CASE k = ${bound} -> ${left} [] OTHER -> ${right})`,
                  `((k > ${bound} /\\ ${left}) \\/ (${right} /\\ k <= ${bound}))`,
                  `(${left} \\/ ${right})`,
                  `(${left} /\\ x' \\in Nat)`,
                ),
              ),
          },
        ),
      }));
      const bodies = await fc.sample(action, { numRuns: 12 });
      const spec = [
        "---- MODULE Inbox ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nSet(v, e) == v' = e",
        ...bodies.map((body, index) => `A${index}(k) == ${body} /\\ x' > 0`),
        `Next == \\E k \\in 0..3 : ${bodies.map((_, index) => `A${index}(k)`).join(" \\/ ")}\n====`,
      ]
        .flatMap((text) => text.split("\n"))
        .map((line, index) => line.replace("LINE", String(index + 1)));
      const files = bodies.flatMap((_, index) =>
        [0, 1, 2, 3].map(
          (k) =>
            [`${index}-${k}.ndjson`, trace({ action: `A${index}`, args: { k }, state: { x: 0 } })] as const,
        ),
      );
      const { run } = project({ "Inbox.tla": spec.join("\n"), ...Object.fromEntries(files) });
      const { stdout } = await run("check", ...files.map(([name]) => name), "--json", "--no-advice");
      const divergences = (JSON.parse(stdout) as CheckReport).traces.flatMap(
        ({ divergence }) => divergence ?? [],
      );
      expect(divergences).toHaveLength(files.length);
      expect(divergences.map(({ sides }) => String(sides?.spec[0]?.line))).toEqual(
        divergences.map(({ why: [reason] }) => reason?.kind === "state" && reason.expected),
      );
    },
  );

  it("belong to the performed action in a replay, which also explains a disabled step", async () => {
    const code = CODE.replace("total + 1", "2 * total + 1").replace('next === "none"', 'next !== "clear"');
    const { stdout } = await project({ "inbox.mjs": code }).run("replay", "--json");
    const { failures } = JSON.parse(stdout) as ReplayReport;
    const substitute = failures.find(({ shortest }) => shortest?.at(-1) === "OnClear");
    expect(substitute).toMatchObject({ location: { line: 16 }, sides: { action: "OnPay" } });
    expect(texts(substitute?.sides?.spec)).toEqual(SECOND_PAYMENT);
    expect(texts(failures[0]?.sides?.spec)).toEqual([
      expect.stringMatching(/^Inbox.tla:9 this condition is false: next = "none", where next = "pay"/),
    ]);
  });

  it("start with the handler if the code that it calls throws", { tags: "nightly" }, async () => {
    const code = `${CODE.replace("total + 1", "add(total)")}const add = (left, right) => left + right.amount;\n`;
    const { stdout } = await project({ "inbox.mjs": code }).run("replay", "--json", "--negative=none");
    const [failure] = (JSON.parse(stdout) as ReplayReport).failures;
    expect(texts(failure?.sides?.code)).toEqual([
      "inbox.mjs:4 implements OnPay",
      "inbox.mjs:6 threw the error",
    ]);
  });

  it("start with the requested action if that was enabled", { tags: "nightly" }, async () => {
    const driver = DRIVER.replace('world.next === "pay"', "false");
    const { stdout } = await project({ "driver.mjs": driver }).run("replay", "--json", "--negative=none");
    const [failure] = (JSON.parse(stdout) as ReplayReport).failures;
    expect(texts(failure?.sides?.code)).toEqual([
      "inbox.mjs:4 implements OnPay",
      "inbox.mjs:2 is named after OnClear",
    ]);
  });

  it("are reported once by run, as soon as they are found, and in every format", async () => {
    const { run, read } = project(
      { "inbox.mjs": CODE.replace("total + 1", "2 * total + 1"), "a.ndjson": trace(...paid(1), ...paid(3)) },
      { traces: ["a.ndjson"], models: {} },
    );
    const { stdout, stderr } = await run("run", "--reporter=sarif=a.sarif", "--reporter=github=a.txt");
    expect(stdout).toMatch(/2 failed tests and 1 diverging trace in OnPay, of which this is the shortest/);
    expect(stdout.match(/(?<= )code: .*/g)).toEqual(["code: inbox.mjs:4  implements OnPay"]);
    expect(stdout).toMatch(/debug: .* debug --project .* --path /);
    expect(stderr.match(/FAILED: .*/g)).toEqual([
      expect.stringMatching(/spec: Inbox.tla:20; code: inbox.mjs:4$/),
    ]);
    const at = (uri: string, startLine: number) => ({
      physicalLocation: { artifactLocation: { uri }, region: { startLine } },
    });
    expect(read("a.sarif")).toMatch(/\[inbox.mjs:4\]\(1\).*\[Inbox.tla:20\]\(2\).*\[Counter.tla:4\]\(3\)/);
    expect(JSON.parse(read("a.sarif"))).toMatchObject({
      runs: [
        { results: [{ relatedLocations: [at("inbox.mjs", 4), at("Inbox.tla", 20), at("Counter.tla", 4)] }] },
      ],
    });
    expect(read("a.txt").match(/^::\w+ file=[^,]*,line=\d+/gm)).toEqual([
      "::error file=Inbox.tla,line=16",
      "::notice file=inbox.mjs,line=4",
      "::notice file=Inbox.tla,line=20",
    ]);
  });

  it("copy no settings into a report or a blob", async () => {
    const settings = "ON_PAY = (1, 30)\nPASSWORD = 'secret-of-the-test'\n";
    const { run, read } = project({
      "inbox.mjs": "export const onClear = () => 'text-of-the-code';\n",
      "app.properties": settings,
      "settings.py": settings,
      "a.ndjson": trace(...paid(7)),
      "b.ndjson": trace({ action: "OnClear" }),
    });
    const reporters = ["text", "html=a.html", "blob=a.blob"].flatMap((name) => ["--reporter", name]);
    const { stdout } = await run("check", "a.ndjson", "b.ndjson", "--no-advice", ...reporters);
    expect(stdout.match(/(?<= code: )[\w.]+/g)).toEqual(["settings.py", "inbox.mjs"]);
    const parts = [...read("a.html").matchAll(/id="part\d+">([^<]*)</g)];
    const page = parts.map(([, part = ""]) => String(inflateRawSync(Buffer.from(part, "base64")))).join();
    expect(page).toContain("text-of-the-code");
    expect(page).not.toContain("secret-of-the-test");
    const isInBlob = (file: string) =>
      read("a.blob", "latin1").includes(gzipSync(read(file)).toString("latin1"));
    expect(["inbox.mjs", "settings.py"].map(isInBlob)).toEqual([true, false]);
  });

  it("search only the files in `code`, and refuse an entry without files", async () => {
    const files = { "other.go": "func OnPay() {}", "a.ndjson": trace(...paid(7)) };
    const config = { driver: undefined, models: {}, traces: ["a.ndjson"] };
    const { stdout } = await project(files, { ...config, code: ["*.go"] }).run("run", "--no-advice");
    expect(stdout.match(/(?<= )code: .*/g)).toEqual(["code: other.go:1  is named after OnPay"]);
    expect(stdout).toMatch(/debug: .* debug --project \S+ a.ndjson/);
    const mistyped = await project(files, { code: ["scr"] }).run("drift");
    expect(mistyped.stdout + mistyped.stderr).toContain("USE074");
  });
});
