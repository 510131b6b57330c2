import { expect, onTestFinished, test, vi } from "vitest";
import { PLUGIN_NAME } from "./vitestChannel.ts";
import { createPrinter } from "./vitestOutput.ts";

test.each([
  ["stdout", [["default", {}], ["github-actions", {}], { name: PLUGIN_NAME }]],
  [
    "stderr",
    [
      ["default", {}],
      ["json", {}],
    ],
  ],
  ["stderr", [["junit", {}]]],
  ["stderr", [{ onTestRunEnd: () => undefined }]],
] as const)("the plugin prints to %s with the reporters %j", (stream, reporters) => {
  const write = vi.spyOn(process[stream], "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  createPrinter(reporters)(["3 traces"]);
  expect(write).toHaveBeenCalledWith(expect.stringContaining(" 3 traces\n"));
});
