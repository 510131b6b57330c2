import { expect, test } from "vitest";
import { createNameFinder, SAME_NAME, similarity, stemsOf } from "./words.ts";

test.each([
  ["Checkout", "Connection 7 checked out from pool"],
  ["Checkout", `${"prefix ".repeat(50)}CHECK_OUT`],
  ["CheckOut", "2 checkouts"],
  ["Timeout", "timed out"],
  ["Rollback", "rolling back"],
  ["Logon", "logged on"],
  ["RequestVote", "vote requested"],
  ["BecomeLeader", "n1 became the leader"],
  ["TimeOutLease", "lease timeout"],
  ["WaitForLock", "lock.waiting"],
  ["Phase1a", "phase 1a"],
  ["A::send", "sent"],
  ["Net!Drop", "dropped"],
])("%s is in %j", (name, message) => {
  expect(createNameFinder(["Other", name])(message)).toEqual([name]);
});

test.each([
  ["Checkout", "checked in"],
  ["Lock", "clock unlocked"],
  ["TurnOn", "turned off"],
  ["RequestVote", "request"],
  ["Phase1a", "phase 2a"],
  ["Feed", "fd 3"],
])("%s is not in %j", (name, message) => {
  expect(createNameFinder([name])(message)).toEqual([]);
});

const compare = (logged: string, specified: string): number =>
  similarity(stemsOf(logged), stemsOf(specified));

test.each([
  ["request_vote", "RequestVote"],
  ["REQUEST-VOTE", "RequestVote"],
  ["requestvote", "RequestVote"],
  ["vote requested", "RequestVote"],
  ["rm_prepare", "RMPrepare"],
  ["became the leader", "BecomeLeader"],
  ["recv_msg", "ReceiveMessage"],
  ["timed out", "Timeout"],
  ["sdown", "SDown"],
  ["checked in", "Checkin"],
  ["rolled back", "Rollback"],
  ["logged on", "Logon"],
  ...["released", "releasing", "releases"].map((name) => [name, "Release"]),
  ["dropped", "Drop"],
  ["used", "Use"],
  ["retried", "Retry"],
  ["election", "Elect"],
  ["sent", "Send"],
])("%s is the name %s", (logged, specified) => {
  expect(compare(logged, specified)).toBeGreaterThanOrEqual(SAME_NAME);
});

test.each([
  ["unlock", "Lock"],
  ["phase1a", "Phase2a"],
  ["lock released", "Acquire"],
  ["", "Acquire"],
])("%s is not the name %s", (logged, specified) => {
  expect(compare(logged, specified)).toBeLessThan(0.7);
});

test.each([
  ["ship sdown", "SDown", "SUp"],
  ["ship sup", "SUp", "SDown"],
  ["guest checked in", "Checkin", "Checkout"],
  ["guest checkout", "CheckOut", "CheckIn"],
  ["user logged off", "Logoff", "Logon"],
])("%s has the name %s, and not %s", (logged, right, wrong) => {
  expect(compare(logged, right)).toBeGreaterThan(0.8);
  expect(compare(logged, wrong)).toBeLessThan(0.45);
});
