import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { recordTrace } from "tla-conformance/record";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

const { ENDING: name, SCENARIO: scenario } = process.env;
const [, first, last] = readFileSync(`scenarios/${scenario}.txt`, "utf8")
  .split("\n")
  .map((line) => line.split(" "))
  .map(([, , action, n]) => [action, { n }]);

const trace = recordTrace({ spec: "Chair" });
const start = () => void trace.step(...first);
const finish = () => void trace.step(...last);
const crash = () => {
  throw new Error("own error");
};
const recordThen = (ending) => (context) => {
  start();
  finish();
  return ending(context);
};

const endings = {
  failure: () => test(name, recordThen(crash)),
  expected_exception: () => test(name, () => expect(recordThen(crash)).toThrow()),
  skip: () =>
    test(
      name,
      recordThen(({ skip }) => skip()),
    ),
  expected_failure: () => test.fails(name, recordThen(crash)),
  process_exit: () =>
    test(
      name,
      recordThen(() => process.exit(0)),
    ),
  killed_worker: () =>
    test(
      name,
      recordThen(() => process.kill(process.pid, "SIGKILL")),
    ),
  timeout: () =>
    test(
      name,
      { timeout: 50 },
      recordThen(() => sleep(60_000)),
    ),
  retry: () =>
    test(name, { retry: 1 }, ({ task }) => (task.result.retryCount === 0 ? recordThen(crash)() : start())),
  teardown: () => {
    afterEach(finish);
    test(name, start);
  },
  before_all: () => {
    beforeAll(() => {
      start();
      finish();
    });
    test(name, start);
  },
  late_timer: () => {
    test(name, start);
    afterAll(() => sleep(1).then(finish));
  },
  late_response: () => {
    let call;
    test(name, () => {
      start();
      call = trace.begin(last[0]);
    });
    test("the next test", () => {
      start();
      call.end(...last);
    });
  },
  expected_failure_with_invalid_constant: () =>
    test.fails(name, () => recordTrace({ spec: "Chair", constants: { N: Symbol("N") } }).step(...last)),
  expected_failure_with_invalid_value: () => test.fails(name, () => trace.step("Claim", { n: Symbol("n") })),
  expected_failure_with_lost_steps: () => {
    let release;
    const outside = new Promise((resolve) => (release = resolve)).then(recordThen(crash));
    for (const label of ["one", "other"])
      test.concurrent.fails(label, () =>
        sleep(50)
          .then(release)
          .then(() => outside),
      );
  },
};

endings[name]();
