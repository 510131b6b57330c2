import { defineConfig } from "tla-conformance";

export default defineConfig({
  spec: "{{specFile}}",{{model}}{{libraries}}{{actionNames}}
  // The command that runs your program, which records its steps with {{code}}/{{trace}}.js:
  // record: "npm start",
  // Stored traces to validate:
  // traces: ["traces"],
  // The driver for model-based testing. Uncomment this once you have implemented it:
  // driver: "{{tests}}/{{driver}}.mjs",
});
