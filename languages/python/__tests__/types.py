import spec
import tla


class Model(tla.Driver):
    def start(self, state: spec.State) -> None:
        self.items = state["items"]

    def perform(self, step: tla.Step) -> None:
        if step.action == spec.ACTION_PUT:
            args: spec.PutArgs = step.args
            tla.Trace("BoundedQueue").step(spec.ACTION_PUT, args, spec.State(items=[args["item"]]))

    def state(self) -> spec.State:
        return {"items": self.items}
