// @ts-check
import { holds, modelsIn } from "../expectations.js";

// The expected result of each model. Its cfg file describes its purpose in a comment.
// The numbers are its `figures`, which `npm run conformance:update -- --all` rewrites.

export const publishedModels = modelsIn("spec/published", {
  quick: {
    "two-servers": { ...holds(571, 340, 19), replay: true },
  },
  slow: {
    "two-servers-restart-unavailable": holds(73451, 20238, 28),
    "three-servers-one-round": { ...holds(18731, 2986, 20), spec: "Questions" },
  },
});
