import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { canListSockets, childProcesses, listeningAddresses } from "../../tlc/fixtures/sockets.ts";
import { createTestSession, withTempDir } from "../fixtures/validate.ts";
import { recheckWitness } from "./recheck.ts";

const SPEC = `---- MODULE Long ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 100000
====`;

test.skipIf(!canListSockets)("plain TLC opens no port", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    writeFileSync(path.join(directory, "Long.tla"), SPEC);
    writeFileSync(path.join(directory, "Long.cfg"), "INIT Init\nNEXT Next\n");
    const session = createTestSession(directory);
    const args = ["-cp", session.toolchain.jar.path, "tlc2.TLC", path.join(directory, "Long.tla")];
    const recheck = recheckWitness(args, session);
    const addresses = new Set<string>();
    while ((await Promise.race([recheck, delay(10)])) === undefined)
      for (const address of childProcesses().flatMap(listeningAddresses)) addresses.add(address);
    expect([(await recheck).result, ...addresses]).toEqual(["accepted"]);
  }),
);
