import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { errorToString } from "../../common/text.ts";

/** The committed and uncommitted changes in a repository since a given commit. */
export interface Changes {
  /** Returns whether any line from `first` to `last` (1-based) has changed. `file` is a real path. */
  readonly isChanged: (file: string, first: number, last: number) => boolean;
  /** The real paths of the changed files. */
  readonly files: readonly string[];
}

/**
 * Returns the changes since the merge base of `commit` and HEAD. Fails with USE070 if the commit or the
 * repository does not exist.
 */
export const changesSince = async (directory: string, commit: string): Promise<Result<Changes>> => {
  try {
    const [mergeBase = ""] = (await git(directory, ["merge-base", "--", commit, "HEAD"])).split("\n");
    const root = (await git(directory, ["rev-parse", "--show-toplevel"])).trim();
    const diff = await git(directory, [
      ...["-c", "core.quotepath=off", "diff", "--no-relative", "--unified=0", "--no-renames"],
      ...[
        "--no-color",
        "--no-ext-diff",
        "--no-textconv",
        "--src-prefix=a/",
        "--dst-prefix=b/",
        mergeBase,
        "--",
      ],
    ]);
    const ranges = new Map(
      [...parseChangedLines(diff)].map(([file, lines]) => [path.join(root, ...file.split("/")), lines]),
    );
    return success({
      files: [...ranges.keys()],
      isChanged: (file, first, last) =>
        (ranges.get(file) ?? []).some(([from, to]) => from <= last && to >= first),
    });
  } catch (error) {
    const gitMessage = /^fatal.*/m.exec(errorToString(error))?.[0] ?? "";
    return failure({
      code: "USE070",
      message: `git cannot list the changes since ${commit}${gitMessage === "" ? "" : `: ${gitMessage.slice(0, 200)}`}`,
      repair:
        "Pass a commit or branch of this repository. In CI, fetch it first (see fetch-depth in actions/checkout).",
    });
  }
};

/** The glob patterns for build and run output, which are ignored when Git cannot list the files. */
export const NON_SOURCE_GLOBS = ["node_modules", ".git", "target", "build", "dist", "runs"].map(
  (name) => `**/${name}/**`,
);

/**
 * Lists the tracked and the untracked but not ignored files in a directory. Returns null outside a
 * repository.
 */
export const listGitFiles = async (directory: string): Promise<readonly string[] | null> => {
  const args = ["ls-files", "--cached", "--others", "--exclude-standard", "-z"];
  const output = await git(directory, args).catch(() => null);
  return output?.split("\0").filter((file) => file !== "") ?? null;
};

/** Runs Git and returns its trimmed output, or null if it fails. */
const tryGit = (directory: string, args: readonly string[]): Promise<string | null> =>
  git(directory, args).then(
    (text) => text.trim(),
    () => null,
  );

/**
 * Resolves a revision, HEAD by default, to a commit hash. Returns null if it does not exist or there is no
 * repository.
 */
export const resolveCommit = (directory: string, revision = "HEAD"): Promise<string | null> =>
  tryGit(directory, ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`]);

/**
 * Returns the parents of a local commit. This also works in a shallow clone, which may not contain the
 * parents themselves.
 */
export const readParents = async (directory: string, commit: string): Promise<readonly string[]> => {
  const [header = ""] = (await git(directory, ["cat-file", "commit", commit])).split("\n\n", 1);
  return [...header.matchAll(/^parent (\w+)$/gm)].map(([, parent = ""]) => parent);
};

const MAX_ANCESTORS = "1000";

/** Returns a commit and its first-parent ancestors, newest first, as far back as this clone knows them. */
export const firstParentHistory = async (directory: string, commit: string): Promise<readonly string[]> => {
  try {
    const output = await git(directory, ["rev-list", "--first-parent", "-n", MAX_ANCESTORS, commit, "--"]);
    const history = output.trim().split("\n");
    const [missingParent] = await readParents(directory, history.at(-1) ?? commit);
    return missingParent === undefined ? history : [...history, missingParent];
  } catch {
    return [commit];
  }
};

/** Returns the merge base of a commit and HEAD, or null if this clone does not contain it. */
export const findMergeBase = async (directory: string, commit: string): Promise<string | null> =>
  (await tryGit(directory, ["merge-base", "--", commit, "HEAD"]))?.split("\n")[0] ?? null;

/** Returns the path of a directory relative to the root of its repository. */
export const repositoryPrefix = async (directory: string): Promise<string> =>
  (await git(directory, ["rev-parse", "--show-prefix"])).trim();

/**
 * Returns whether a file is in a repository that does not ignore it. The user's global ignore file does not count,
 * because other contributors do not have it.
 */
export const isUnignored = (directory: string, file: string): Promise<boolean> =>
  git(directory, ["-c", "core.excludesFile=", "check-ignore", "--quiet", "--no-index", "--", file]).then(
    () => false,
    // Any other failure means that there is no repository, or no Git.
    (error: unknown) => error instanceof Error && "exitCode" in error && error.exitCode === 1,
  );

const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

const git = async (directory: string, args: readonly string[]): Promise<string> => {
  // Import lazily, because modules that only need this file's constants should not pay for loading execa.
  const { execa } = await import("execa");
  const options = {
    cwd: directory,
    stdin: "ignore",
    maxBuffer: MAX_OUTPUT_BYTES,
    stripFinalNewline: false,
  } as const;
  return (await execa("git", args, options)).stdout;
};

/**
 * Parses a diff into the changed line ranges (1-based) of each file. For a pure deletion, the adjacent lines
 * count as changed.
 */
const parseChangedLines = (diff: string): ReadonlyMap<string, readonly (readonly [number, number])[]> => {
  const files = new Map<string, (readonly [number, number])[]>();
  let current: (readonly [number, number])[] = [];
  let remainingHunkLines = 0;
  for (const line of diff.split("\n")) {
    const [, removed = "1", start, added = "1"] =
      /^@@ -\d+(?:,(\d+))? \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (remainingHunkLines > 0) remainingHunkLines -= 1;
    else if (start !== undefined) {
      const [first, count] = [Number(start), Number(added)];
      current.push(count === 0 ? [first, first + 1] : [first, first + count - 1]);
      remainingHunkLines = Number(removed) + count;
    } else {
      const [, name] = /^(?:\+\+\+ b|--- a)\/(.*?)\t?$/.exec(line) ?? [];
      if (name === undefined) continue;
      current = files.get(name) ?? [];
      files.set(name, current);
    }
  }
  return files;
};
