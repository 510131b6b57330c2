import type { Case, Cases, Requirement } from "../case.ts";

interface Client {
  readonly needs?: Requirement;
  /** The program's directory in project/shelf. The default is the name of the language. */
  readonly folder?: string;
  /** The client file, and the directory to which users copy it. */
  readonly file: string;
  readonly to: string;
  readonly build: string;
  readonly program?: string;
}

/** The commands that build and start the program of each language in project/shelf. */
const CLIENTS: Readonly<Record<string, Client>> = {
  Python: { file: "tla.py", to: ".", build: "true", program: "python3 $built/shelf.py" },
  Go: { needs: "go", file: "tla.go", to: "tla", build: "go build -o shelf ." },
  Rust: {
    needs: "cargo",
    file: "tla.rs",
    to: ".",
    build: "rustc --edition 2021 -A warnings -o shelf main.rs",
  },
  Java: {
    needs: "javac",
    file: "Tla.java",
    to: "tla",
    build: "javac -J-XX:TieredStopAtLevel=1 -d . Shelf.java tla/Tla.java",
    program: "java -XX:TieredStopAtLevel=1 -cp $built Shelf",
  },
  "C++": {
    needs: "g++",
    folder: "cpp",
    file: "tla.hpp",
    to: ".",
    build: "g++ -std=c++17 -pthread -o shelf shelf.cpp",
  },
};

/** The result of `replay` for the programs in project/shelf. Their action Take has a race condition. */
export const SHELF = {
  verdict: "conforms",
  edgesCovered: 22,
  negative: { checked: 14 },
  unobserved: { edges: 6, chosen: 6, actions: { Paint: 6 } },
  deviations: [{ reason: "too heavy", edges: 2 }],
};
export const RACE = "--parallel --path 'Bring(n = 2) > Take | Take'";
export const RACED = {
  verdict: "diverges",
  failures: [{ path: ["Bring(n = 2)", "Take | Take"], shown: { count: "1" } }],
};

/** Builds each program with the client file from `folder`. It must pass the tests, record operations and show its race. */
export const clientCases = (folder: string, cwd: string): readonly (readonly [string, Case])[] =>
  Object.entries(CLIENTS).map(([name, client]) => {
    const { needs, file, to, build, program = "$built/shelf" } = client;
    const run = `file=$(find ${folder} -name ${file} | head -1) && built=$WORK/built/$(cksum < "$file" | tr ' ' -) &&
      { [ -e $built/done ] || (mkdir -p $built/${to} && cp ${client.folder ?? name.toLowerCase()}/* $built && cp "$file" $built/${to} && cd $built && ${build} && touch done); } >&2 &&
      { [ -e fresh.graph.json ] || tla graph --no-branches --out fresh.graph.json; } >&2 &&
      ${program} test fresh.graph.json >&2 && ${program} record fresh &&
      tla replay --driver "${program}" --json && tla replay --driver "${program}" ${RACE} --json`;
    return [
      `calls and races in ${name}`,
      { needs, cwd, run, sharesBuild: true, exit: 1, json: { 0: SHELF, 1: RACED } },
    ];
  });

/** Checks the histories that all programs recorded in `folder`. Every language must give the same result. */
export const recordedOperations = (folder: string): Case => ({
  run: `tla check ${folder}/good ${folder}/wrong --json | node ../programs/alike.mjs`,
  json: {
    good: [{ verdict: "conforms", events: 6, matched: 6, unanswered: 1 }],
    wrong: [{ verdict: "diverges", events: 6, matched: 3, unanswered: 1 }],
  },
});

/** The commands that run the tests in project/host. */
const TEST_COMMANDS: Readonly<Record<string, string>> = {
  Go: "go test -v -vet=off -count=1 .",
  Rust: "rustc --edition 2021 -A warnings -o tests main.rs && ./tests",
  Java: "javac -J-XX:TieredStopAtLevel=1 -d . LockTest.java tla/Tla.java && java -XX:TieredStopAtLevel=1 LockTest",
};

/** Runs a right and a wrong test with each client file from `folder` that starts `check-host`. */
export const validatingTests = (folder: string, cwd: string): Cases =>
  Object.fromEntries(
    Object.entries(TEST_COMMANDS).map(([name, command]) => {
      const { needs, file, to } = CLIENTS[name] as Client;
      const directory = name.toLowerCase();
      const run = `export TLA_CONFORMANCE=$PWD/tool TMPDIR=$WORK && printf '#!/bin/sh\\nexec $CLI "$@"\\n' > tool && chmod +x tool &&
        mkdir -p ${directory}/${to} && cp "$(find ${folder} -name ${file} | head -1)" ${directory}/${to} && cd ${directory} && ${command} 2>&1 | cat`;
      const out = [/PASS: TestWait/, /FAIL: TestAcquire/, /Acquire\(c = "?c2/];
      return [`tests that validate their traces in ${name}`, { needs, cwd, run, out }];
    }),
  );
