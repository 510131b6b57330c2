// Node parses these certificates whenever it starts, which triples the cost of a short process. The worker
// has already loaded them, and only in the nightly run do its Node processes download anything.
if ((process.env["CONFORMANCE_FULL"] ?? "0") === "0") delete process.env["NODE_EXTRA_CA_CERTS"];
