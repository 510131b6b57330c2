"""Runs the transition table in TABLE, whose lines are FROM ACTION TO N ACCEPTED."""

import os
import sys

import tla

ROWS = [line.split() for line in os.environ["TABLE"].splitlines()]
TABLE = {(row[0], row[1]): row[2:] for row in ROWS}


class Machine(tla.Driver):
    def start(self, state):
        self.at, self.n = "0", "0"

    def perform(self, step):
        self.at, self.n, accepted = TABLE[self.at, step.action]
        if accepted == "0":
            raise tla.Refused("no")

    def state(self):
        return {"n": int(self.n)}


if len(sys.argv) > 1:
    tla.check_graph(Machine(), sys.argv[1])
else:
    tla.drive(Machine())
