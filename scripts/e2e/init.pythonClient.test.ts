import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { python } from "../../languages/python/language.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";

// Tests that `init` uses the Python client that a project already has.

type Files = Readonly<Record<string, string>>;

const CLIENT = readFileSync(packageFile("languages", "python", "tla.py"), "utf8");
const FROM_WHEEL = "from tla_conformance import tla";

const scaffoldOf = (files: Files) => {
  const [directory, previousCwd] = [directoryForTest(), process.cwd()];
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
    writeFileSync(path.join(directory, file), text === "CLIENT" ? CLIENT : text);
  }
  process.chdir(directory);
  try {
    return python.scaffold(null, []);
  } finally {
    process.chdir(previousCwd);
  }
};

test.each<[Files, string, string]>([
  [{ "requirements-dev.txt": "./tla_conformance-1.1.0-py3-none-any.whl" }, FROM_WHEEL, "."],
  [{ "pyproject.toml": 'dev = ["tla-conformance @ git+https://example.com/tool"]' }, FROM_WHEEL, "."],
  [{ "app.py": FROM_WHEEL }, FROM_WHEEL, "."],
  [{ "tla.py": "CLIENT" }, "import tla", "."],
  [{ "third-party/tla_client.py": "CLIENT" }, "import tla_client as tla", "third-party"],
  [{ "src/shop/__init__.py": "", "src/shop/tla.py": "CLIENT" }, "from shop import tla", "src"],
  [{ "vendor/tla.py": "CLIENT", "app.py": "from vendor.tla import Trace" }, "from vendor import tla", "."],
  [{ "vendor/tla.py": "CLIENT", "tla.py": "" }, "from vendor import tla", "."],
])("a project with %j gets no copy, but `%s`", (existing, importClient, root) => {
  const { files, values } = scaffoldOf(existing);
  expect(Object.values(files)).not.toContain("tla.py");
  expect(values).toMatchObject({ importClient, roots: expect.stringContaining(`"${root}"`) as unknown });
});

test.each<Files>([
  { "pyproject.toml": '# tla-conformance==1\ncheck = "npx tla-conformance run"' },
  { "tools/tla.py": "# Runs tla-conformance." },
])("a project with %j gets a copy", (existing) => {
  expect(scaffoldOf(existing).files).toMatchObject({ "conformance/tla.py": "tla.py" });
});
