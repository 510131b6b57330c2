import { expect, test } from "vitest";
import { createNameFinder } from "./words.ts";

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
