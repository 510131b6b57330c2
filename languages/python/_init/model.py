"""Takes the program along the steps of {{spec}}.tla."""

import sys
from pathlib import Path
from typing import Any

# Python looks only in the folder of this file for a program that is not installed.
sys.path.extend(str(Path(__file__).parents[{{depth}}] / name) for name in {{roots}})

import tla


class Model(tla.Driver):
    def start(self, state: Any) -> None:
        """Puts the system into its initial state, whatever it was doing."""
        raise NotImplementedError("write this part of the driver: start")

    def perform(self, step: tla.Step) -> None:
        """Takes a step, or raises tla.Refused("full") when the system refuses it."""
        {{if}} step.action == "{{action}}":
            raise NotImplementedError("write this part of the driver: {{call}}")
        else:
            raise ValueError(f"there is no action {step.action}")

    def state(self) -> dict[str, object]:
        """Shows some or all of {{variables}}."""
        raise NotImplementedError("write this part of the driver: state")


if __name__ == "__main__":
    tla.drive(Model())
