"""Implements Stock.tla, with a lock unless LOCK=no.

If RUNS is set, records that many runs of three threads. Otherwise acts as a driver.
"""

import contextlib
import os
import threading
import time

import tla


class Shelf(tla.Driver):
    def start(self, state):
        self.parcels, self.taken = state["parcels"], state["taken"]
        is_locked = os.environ.get("LOCK") != "no"
        self.lock = threading.Lock() if is_locked else contextlib.nullcontext()

    def read(self):
        return self.parcels, self.taken

    def write(self, parcels, taken):
        self.parcels, self.taken = parcels, taken

    def change(self, action):
        with self.lock:
            parcels, taken = self.read()
            if action == "Bring" and parcels < 3:
                self.write(parcels + 1, taken)
            elif action == "Take" and parcels > 0:
                self.write(parcels - 1, taken + 1)
            else:
                return False
            return True

    def perform(self, step):
        if not self.change(step.action):
            raise tla.Refused("full, or empty")

    def state(self):
        return {"parcels": self.parcels, "taken": self.taken}


def work(trace, shelf, run, thread):
    for turn in range(20):
        action = ["Bring", "Take"][(thread + turn // (1 + run % 4)) % 2]
        call = trace.begin(action)
        is_done = shelf.change(action)
        time.sleep(0)
        if is_done:
            call.end()
        else:
            call.had_no_effect()


def record(run):
    shelf = Shelf()
    shelf.start({"parcels": 0, "taken": 0})
    with tla.Trace("Stock", f"{run}.ndjson") as trace:
        threads = [
            threading.Thread(target=work, args=(trace, shelf, run, number))
            for number in range(3)
        ]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()


if "RUNS" in os.environ:
    for run in range(int(os.environ["RUNS"])):
        record(run)
else:
    tla.drive(Shelf())
