import { defineConfig } from "tla-conformance";

export default defineConfig({
  edition: 2027,
  spec: "{{specFile}}",{{model}}{{libraries}}{{actionNames}}
  // Traces to validate (recorded by {{code}}/{{trace}}.js):
  // traces: ["traces"],
  // The driver for model-based testing. Uncomment this once you have implemented it:
  // driver: "{{tests}}/{{driver}}.mjs",
});
