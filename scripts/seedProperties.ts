import { configureGlobal } from "fast-check";

// A change must not fail for a case that an earlier one was spared. The nightly part draws new cases.
if ((process.env["CONFORMANCE_FULL"] ?? "0") === "0") configureGlobal({ seed: 1 });
