import { configureGlobal } from "fast-check";

// A fixed seed keeps a change from failing on a random case that earlier changes never ran. The nightly job
// draws new cases.
if ((process.env["CONFORMANCE_FULL"] ?? "0") === "0") configureGlobal({ seed: 1 });
