import { defineConfig } from "tla-conformance";
import type { {{spec}} } from "./{{code}}/{{specTypes}}.js";

export default defineConfig<{{spec}}>({
  spec: "{{specFile}}",{{model}}{{libraries}}{{actionNames}}
  types: "{{code}}/{{specTypes}}.ts",
  // The command that runs your program, which records its steps with {{code}}/{{trace}}.ts:
  // record: "npm start",
  // Stored traces to validate:
  // traces: ["traces"],
  // The driver for model-based testing. Uncomment this once you have implemented it:
  // driver: "{{tests}}/{{driver}}.ts",
});
