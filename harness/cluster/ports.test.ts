import { expect, test } from "vitest";
import { isNightly } from "../../traces/fixtures/nightly.ts";
import { FIRST_PORT, HOST, LAST_PORT } from "./ports.ts";

/** Returns whether `fetch` would send a request to a port. The dispatcher takes the place of the network. */
const isFetchable = async (port: number) => {
  let isDispatched = false;
  const dispatch = () => {
    isDispatched = true;
    throw new Error("not sent");
  };
  await fetch(`http://${HOST}:${port}/`, { dispatcher: { dispatch } as never }).catch(() => undefined);
  return isDispatched;
};

test("fetch accepts the ports that servers are given, and refuses the one below them", async () => {
  const last = isNightly ? LAST_PORT : FIRST_PORT + 100;
  const refused = [];
  for (let port = FIRST_PORT - 1; port <= last; port++) if (!(await isFetchable(port))) refused.push(port);
  expect(refused).toEqual([FIRST_PORT - 1]);
}, 120_000);
