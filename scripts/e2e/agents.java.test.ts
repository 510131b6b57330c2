import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { emptyCacheEnv } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";
import { EXIT_CODES } from "../../harness/common/verdict.ts";

// Tests the instructions for coding agents (docs/agents/SKILL.md) in a user's project, the `drift` command,
// and the output of `run` in a pull request.

const root = directoryForSuite();
const project = path.join(root, "desk");

const SKILL = readFileSync(packageFile("docs", "agents", "SKILL.md"), "utf8");

const run = (args: readonly string[], env: Readonly<Record<string, string>> = {}, cwd = project) =>
  spawnSync(process.execPath, [packageFile("dist", "cli.js"), ...args], {
    cwd,
    encoding: "utf8",
    timeout: 200_000,
    env: {
      ...process.env,
      ...emptyCacheEnv(path.join(root, "cache")),
      GITHUB_BASE_REF: "",
      ...env,
    },
  });

const git = (...args: readonly string[]): string =>
  execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...args], {
    cwd: project,
    encoding: "utf8",
  });

const JOIN = '{"seq":1,"action":"Join","args":{"c":"Ann"},"state":{"queue":["Ann"]}}';
const HEADER = '{"format":"tla-trace","version":1,"spec":"Desk"}';

beforeAll(() => {
  cpSync(packageFile("docs", "example", "desk"), project, { recursive: true });
  mkdirSync(path.join(project, "traces"));
  writeFileSync(path.join(project, ".gitignore"), "runs\n");
  const config = { spec: "Desk.tla", cfg: "Desk.cfg", driver: "driver.mjs", traces: ["traces"] };
  writeFileSync(path.join(project, "conformance.config.json"), JSON.stringify(config));
  writeFileSync(path.join(project, "traces", "good.ndjson"), `${HEADER}\n${JOIN}\n`);
  git("init", "-q", "-b", "main");
  git("add", "-A");
  git("commit", "-qm", "one");
});

describe("the instructions for coding agents", () => {
  it("are written once, without overwriting existing files", () => {
    const first = run(["init", "--agents"]);
    expect([first.status, first.stdout.match(/^wrote /gm)?.length]).toEqual([0, 3]);
    expect(readFileSync(path.join(project, ".claude/skills/tla-conformance/SKILL.md"), "utf8")).toBe(SKILL);
    expect(SKILL).toMatch(/^---\nname: tla-conformance\ndescription: .{50,1024}\n---\n/);
    appendFileSync(path.join(project, ".mcp.json"), "\n");
    expect(run(["init", "--agents"]).stdout.match(/^kept /gm)).toHaveLength(3);
  });

  it("contain only commands that work", { tags: "nightly", timeout: 300_000 }, () => {
    writeFileSync(
      path.join(project, "traces", "wrong.ndjson"),
      `${HEADER}\n${JOIN.replace('["Ann"]', "[]")}\n`,
    );
    const commands = [...SKILL.matchAll(/^npx tla-conformance *(.*)/gm)].map(([, args = ""]) => args);
    const results = commands.map((args) => [args, run(args.split(" ").filter((word) => word !== "")).status]);
    expect(results).toEqual([
      ["", 1],
      ["check traces", 1],
      ["check traces/wrong.ndjson --verbose", 1],
      ["replay", 0],
      ["model", 0],
      ["check traces --coverage", 1],
      ["drift --since HEAD", 0],
    ]);
    rmSync(path.join(project, "traces", "wrong.ndjson"));
  });

  it("list the exit codes", () => {
    for (const [verdict, code] of Object.entries(EXIT_CODES).slice(0, 3))
      expect(SKILL).toMatch(new RegExp(`\\| \`${verdict}\` +\\| ${code} `));
  });
});

describe("drift on the Go example", { tags: "nightly" }, () => {
  const goProject = path.join(root, "queue", "go");
  const drift = (...args: readonly string[]) => {
    const { stdout, status } = run(["drift", ...args], {}, goProject);
    return {
      status,
      warnings: [...stdout.matchAll(/^warning (\S+) (\S+): (.*)$/gm)].map((match) =>
        match.slice(1).join(" "),
      ),
    };
  };

  it("reports changed code, an action without linked code, and an unknown action", () => {
    for (const file of [
      "BoundedQueue.tla",
      "BoundedQueue.cfg",
      "go/queue.go",
      "go/record/main.go",
      "go/conformance.config.json",
    ])
      cpSync(packageFile("languages", file), path.join(root, "queue", file));
    git("init", "-q", goProject);
    git("-C", goProject, "add", "-A");
    git("-C", goProject, "commit", "-qm", "one");
    expect(drift("--since", "HEAD", "--strict")).toEqual({ status: 0, warnings: [] });
    const sourceFile = path.join(goProject, "record", "main.go");
    writeFileSync(
      sourceFile,
      readFileSync(sourceFile, "utf8").replace(/(.*trace\.Begin\("Take".*)/, "$1 // changed"),
    );
    expect(drift("--since", "HEAD").warnings).toMatchObject([
      expect.stringMatching(/^VAC042 record\/main\.go:\d+ the code for Take has changed/),
    ]);
    const spec = path.join(root, "queue", "BoundedQueue.tla");
    writeFileSync(spec, readFileSync(spec, "utf8").replaceAll(/\bTake\b/g, "Dequeue"));
    expect(drift("--strict")).toMatchObject({
      status: 1,
      warnings: [
        expect.stringContaining("no code is linked to 1 of 2 actions: Dequeue"),
        // There is one warning for the invocation and one for the response.
        expect.stringMatching(/^VAC041 record\/main\.go:\d+ the spec has no action Take$/),
        expect.stringMatching(/^VAC041 record\/main\.go:\d+ the spec has no action Take$/),
      ],
    });
  }, 100_000);
});

describe("run in a pull request", { tags: "nightly" }, () => {
  it("prints what has changed since the base branch, and adds it to GitHub's job summary", () => {
    appendFileSync(path.join(project, "desk.mjs"), "\n// tla: Join\nexport const join = () => 1;\n");
    git("add", "-A");
    git("commit", "-qm", "two");
    expect(run([]).status).toBe(0);
    const base = git("rev-parse", "HEAD").slice(0, 8);
    git("checkout", "-qb", "topic");
    writeFileSync(
      path.join(project, "traces", "good.ndjson"),
      `${HEADER}\n${JOIN.replace('["Ann"]', "[]")}\n`,
    );
    git("commit", "-qam", "three");
    // Test the merge commit, as GitHub does.
    git("checkout", "-q", "main");
    git("merge", "-q", "--no-ff", "-m", "merge", "topic");
    const summary = path.join(root, "summary.md");
    const result = run([], { GITHUB_ACTIONS: "true", GITHUB_BASE_REF: "main", GITHUB_STEP_SUMMARY: summary });
    expect(result.status).toBe(1);
    const lines = [
      `since main (${base}):`,
      "divergences: 1 new (Desk: traces: traces/good.ndjson), 0 fixed",
      "actions in traces: lost: Desk: Join",
      "models: state counts unchanged",
    ];
    expect(result.stdout).toContain(`\n${lines.join("\n")}\n`);
    expect(readFileSync(summary, "utf8")).toContain(
      `\n${lines.join("\n- ").replace("traces/good.ndjson", "`$&`")}\n`,
    );
    git("reset", "-q", "--hard", "HEAD^1");
    writeFileSync(
      path.join(project, "desk.mjs"),
      readFileSync(path.join(project, "desk.mjs"), "utf8").replace("=> 1", "=> 2"),
    );
    expect(run(["--since", "HEAD"]).stdout).toMatch(
      /\ncode: 1 location changed without a change to the spec or a trace: desk\.mjs:\d+\n/,
    );
    expect(run(["run", "--since", "nothing"]).status).toBe(64);
  }, 300_000);
});
