"""Implements Tanks.tla. ODD selects one of the scenarios in walks.json."""

import os
import signal
import sys
import time

import tla

ODD = os.environ.get("ODD", "")


class Tanks(tla.Driver):
    chooses = (
        []
        if ODD in ("does not declare its choice", "leaks from the requested tank")
        else ["Leak"]
    )

    def start(self, state):
        self.level = {"a": 0, "b": 0}
        self.last = "none"

    def perform(self, step):
        tank = step.args.get("t")
        now = self.level.get(tank, 0)
        if step.action == "Fill":
            self.fill(tank, now + step.args["by"])
        elif step.action == "Spill":
            self.set(now == 2, tank, 1, "spill")
        else:
            if ODD != "leaks from the requested tank" or tank is None:
                tank = next((name for name in "ab" if self.level[name] > 0), "a")
            self.set(self.level[tank] > 0, tank, self.level[tank] - 1, "leak")

    def fill(self, tank, level):
        if level == 2 and tank == "b":
            if ODD == "throws":
                raise KeyError("no such pump")
            if ODD == "exits":
                os._exit(3)
            if ODD == "exits with status 0":
                sys.exit(0)
            if ODD == "aborts":
                os.abort()
            if ODD == "segfaults":
                signal.raise_signal(signal.SIGSEGV)
            if ODD == "overflows its stack":
                self.fill(tank, level)
            if ODD == "hangs":
                time.sleep(1000)
            if ODD in ("deviates", "deviates and loads"):
                raise tla.Deviates("the second tank is never full")
            if ODD == "reaches a wrong state":
                level = 1
        if level > 2 and self.level[tank] == 2 and ODD.startswith("spills"):
            rest = 0 if tank == "b" and ODD == "spills too much" else 1
            self.set(True, tank, rest, "spill")
            raise tla.Instead("Spill", {"t": tank})
        if level > 2 and ODD == "deviates at a disabled action":
            raise tla.Deviates("it overflows")
        can = level <= 2 or (tank == "b" and ODD == "accepts a disabled action")
        self.set(can, tank, level, "fill")
        if ODD == "reports a stale deviation":
            raise tla.Deviates("it was slow")
        if ODD == "reports the requested step as instead":
            raise tla.Instead("Fill", {})
        if ODD == "rejects a step but executes it" and tank == "b":
            raise tla.Refused("no")

    def set(self, can, tank, level, last):
        if not can:
            raise tla.Refused
        self.level[tank] = level
        self.last = last

    def state(self):
        if ODD == "hides its choice":
            return {"last": self.last}
        if ODD == "reports a partial state":
            return {"level": tla.at("b", self.level["b"])}
        return {"level": self.level, "last": self.last}


class LoadingTanks(Tanks):
    def load(self, state):
        self.level = dict(state["level"])
        self.last = state["last"]


tanks = LoadingTanks() if ODD == "deviates and loads" else Tanks()
if len(sys.argv) > 1:
    tla.check_graph(tanks, sys.argv[1])
    print("conforms")
else:
    tla.drive(tanks)
