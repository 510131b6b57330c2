"""A driver that echoes each value it receives as its state, and records it."""

import os
import tla

trace = tla.Trace("Echo", os.environ["TLA_TRACE"])

class Echo(tla.Driver):
    def start(self, state):
        self.v = state["v"]
    def perform(self, step):
        self.v = step.args["v"]
        trace.step(step.action, step.args, {"v": self.v})
    def state(self):
        return {"v": self.v}

tla.drive(Echo())
trace.close()
