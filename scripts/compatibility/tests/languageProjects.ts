import type { Case, Requirement } from "../case.ts";

type LanguageName = "python" | "go" | "rust" | "java" | "cpp";

interface Language {
  readonly needs?: Requirement;
  readonly types: string;
  readonly build?: string;
  readonly test: string;
  readonly program: string;
}

/** The commands that build and test the files from `init` in each language, and that start the driver. */
const LANGUAGES: Readonly<Record<LanguageName, Language>> = {
  python: {
    types: "conformance/spec.py",
    test: "PYTHONPATH=conformance python3 -c 'import test_model as t; t.test_does_what_the_spec_says()'",
    program: "python3 conformance/model.py",
  },
  go: {
    needs: "go",
    types: "conformance/spec.go",
    test: "go test ./...",
    program: "go run ./conformance",
  },
  rust: {
    needs: "cargo",
    types: "src/spec.rs",
    test: "cargo test --quiet",
    program: "cargo run --quiet --example",
  },
  java: {
    needs: "javac",
    types: "src/test/java/conformance/Spec.java",
    build:
      "javac -d target/classes src/main/java/tla/Tla.java && javac -cp target/classes -d target/test-classes src/test/java/conformance/{Model,Spec}.java",
    test: "java -cp target/classes:target/test-classes conformance.Model test conformance/Post.graph.json",
    program: "java -cp target/classes:target/test-classes conformance.Model",
  },
  cpp: {
    needs: "g++",
    types: "conformance/spec.hpp",
    build: "mkdir -p build && g++ -std=c++17 -pthread -o build/conformance conformance/model.cpp",
    test: "build/conformance test conformance/Post.graph.json",
    program: "build/conformance",
  },
};

/** Tests the user's driver on the state graph, without and with a seeded bug. Then validates a trace, and runs all checks. */
export const inExistingProject = (language: LanguageName): Case => {
  const { needs, types, build = "true", test, program } = LANGUAGES[language];
  return {
    needs,
    run: `{ tla graph --no-branches --out conformance/Post.graph.json && tla types --out ${types} && ${build} && ${test} && ! CONFORMANCE_MUTANT=forgetful ${test} && ${program} record fresh; } >&2 && tla check --merge fresh --json && tla --json`,
    json: {
      "0.traces": [{ verdict: "conforms", matched: 3 }],
      "1.targets.0.replay": { verdict: "conforms", edgesCovered: 56, negative: { checked: 44 } },
    },
  };
};

export const inNewProject = (language: LanguageName): Case => {
  const { run, ...expectations } = inExistingProject(language);
  const init = "cp ../../post/Post.tla ../../post/Post.cfg . && tla init --json > init.json";
  return {
    ...expectations,
    cwd: `project/new/${language}`,
    // The user completes the driver.
    run: `${init} && cp -r mine/. . && rm -r mine && ${run}`,
    files: {
      "init.json": /"written": \[[^\]]*"conformance\/Post.graph.json"/,
      "conformance.config.json": /"driver": \{\s*"command": \[/,
      ".github/workflows/conformance.yml": /tla-conformance/,
    },
  };
};
