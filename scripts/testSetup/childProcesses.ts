import { isNightly } from "../../traces/fixtures/nightly.ts";

// Node parses these certificates whenever it starts, which triples the cost of a short process. The worker
// has already loaded them, and only in the nightly run do its Node processes download anything.
if (!isNightly) delete process.env["NODE_EXTRA_CA_CERTS"];

// Node's pipes are sockets, so a bash that is not nested would assume a remote login, and run the user's ~/.bashrc.
process.env["SHLVL"] = "2";
