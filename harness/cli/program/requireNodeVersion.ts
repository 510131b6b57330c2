import { EXIT_CODES } from "../../common/verdict.ts";

// npm only warns about `engines`, and an older Node would fail later, with an error that does not name the cause.
// dist/cli.js imports this module first.

const MIN_NODE_VERSION = 26;

const { node } = process.versions;
if (Number.parseInt(node) < MIN_NODE_VERSION) {
  process.stderr.write(`error: found Node ${node}, but version ${MIN_NODE_VERSION} or newer is required\n`);
  process.exit(EXIT_CODES.tool);
}
