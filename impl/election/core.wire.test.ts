import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeWire, encodeFrame, encodeWire, type WireFrame } from "../cluster/tcp/channel.ts";
import type { ElectorMessage, MessageKind } from "../elector/types.ts";
import { decodeMessage, MAX_TERM } from "./core.ts";

const termOnlyKinds: readonly MessageKind[] = [
  "ElectionProposal",
  "ElectionResponse",
  "LeaderHeartbeat",
  "HeartbeatResponse",
  "ScoutingRequest",
  "LeadershipCession",
];

const term = fc.integer({ min: 1, max: MAX_TERM });
const message: fc.Arbitrary<ElectorMessage> = fc.oneof(
  fc.record({ kind: fc.constantFrom(...termOnlyKinds), term }),
  fc.record({
    kind: fc.constant("ScoutingResponse" as const),
    term: fc.integer({ min: 0, max: MAX_TERM }),
    willVote: fc.boolean(),
  }),
  fc.record({ kind: fc.constant("NodeStatus" as const), term: fc.constant(0), isAvailable: fc.boolean() }),
);
const name = fc.string({ minLength: 1, maxLength: 60 });
const frame: fc.Arbitrary<WireFrame> = fc.oneof(
  fc.record({ kind: fc.constant("message" as const), from: name, id: name, message }),
  fc.record({
    kind: fc.constant("welcome" as const),
    proof: name,
    from: name,
    to: name,
    id: name,
    sentAt: fc.integer({ min: 1 }),
  }),
  fc.record({
    kind: fc.constant("hello" as const),
    proof: name,
    from: name,
    to: name,
    id: name,
    incarnation: fc.integer({ min: 1 }),
    attempt: fc.integer({ min: 1 }),
  }),
);

const decodeValue = (value: unknown) => decodeWire(Buffer.from(JSON.stringify(value)), decodeMessage);
const decodeContent = (content: unknown) =>
  decodeValue({ kind: "message", from: "S1", id: "S1.1.1", message: content });

describe("the payload of a frame", () => {
  test("round-trips through encoding, and fits in a frame", async () => {
    await fc.assert(
      fc.property(frame, (wireFrame) => {
        expect(decodeWire(encodeWire(wireFrame), decodeMessage)).toEqual(wireFrame);
        expect(() => encodeFrame(encodeWire(wireFrame))).not.toThrow();
      }),
    );
  });

  test("is rejected without an exception if it is arbitrary bytes or JSON", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        expect(["malformed", "unknownKind", "badValue"]).toContain(
          decodeWire(Buffer.from(bytes), decodeMessage),
        );
      }),
    );
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(["malformed", "unknownKind", "badValue"]).toContain(decodeValue(value));
      }),
    );
  });

  test.each([
    [null, "malformed"],
    [[], "malformed"],
    ["hello", "malformed"],
    [{ kind: "goodbye" }, "unknownKind"],
    [{ kind: "hello", proof: "t", from: "S1", to: "S2", incarnation: 0, attempt: 1, id: "x" }, "malformed"],
    [{ kind: "hello", proof: "t", from: "S1", to: "S2", incarnation: 1, attempt: 1.5, id: "x" }, "malformed"],
    [{ kind: "welcome", proof: "t", from: "S1", to: "S2", id: "x", sentAt: 1, more: 1 }, "malformed"],
    [{ kind: "welcome", proof: "", from: "S1", to: "S2", id: "x", sentAt: 1 }, "malformed"],
    [{ kind: "welcome", proof: "t", from: "S".repeat(200), to: "S2", id: "x", sentAt: 1 }, "malformed"],
  ] as const)("%j is rejected as %s", (value, error) => {
    expect(decodeValue(value)).toBe(error);
  });

  test.each([
    [{ kind: "LeaderHeartbeat", term: 0 }, "badValue"],
    [{ kind: "LeaderHeartbeat", term: -1 }, "badValue"],
    [{ kind: "LeaderHeartbeat", term: 1.5 }, "badValue"],
    [{ kind: "LeaderHeartbeat", term: MAX_TERM + 1 }, "badValue"],
    [{ kind: "LeaderHeartbeat", term: "1" }, "malformed"],
    [{ kind: "LeaderHeartbeat", term: 1, willVote: true }, "malformed"],
    [{ kind: "LeaderHearbeat", term: 1 }, "unknownKind"],
    [{ kind: "toString", term: 1 }, "unknownKind"],
    [{ kind: "ScoutingResponse", term: 0 }, "malformed"],
    [{ kind: "ScoutingResponse", term: 0, willVote: "yes" }, "malformed"],
    [{ kind: "NodeStatus", term: 1, isAvailable: false }, "badValue"],
    [{ term: 1 }, "malformed"],
    [null, "malformed"],
  ] as const)("with the message %j is rejected as %s", (content, error) => {
    expect(decodeContent(content)).toBe(error);
  });
});
