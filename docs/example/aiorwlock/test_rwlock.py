"""Validates aiorwlock against RWLock.tla. With version 1.5.1, the last test fails."""

import asyncio

from aiorwlock import RWLock
from tla_conformance.pytest_plugin import TraceFactory
from tla_conformance.tla import Trace


async def run(trace: Trace, steps: str) -> None:
    """Perform steps such as `Request r1`, and record who holds the lock after each."""
    lock = RWLock()
    tasks: dict[str, asyncio.Task[None]] = {}
    releases: dict[str, asyncio.Event] = {}
    holding: set[str] = set()

    async def use_lock(name: str) -> None:
        async with lock.reader if name.startswith("r") else lock.writer:
            holding.add(name)
            await releases[name].wait()
            holding.remove(name)

    for action, name in map(str.split, steps.split(",")):
        if action == "Request":
            releases[name] = asyncio.Event()
            tasks[name] = asyncio.create_task(use_lock(name))
        elif action == "Release":
            releases[name].set()
        else:
            tasks[name].cancel()
        for _ in range(20):  # The lock has no timers, so every task is then blocked.
            await asyncio.sleep(0)
        trace.step(action, {"t": name}, {"holding": holding})


def test_writer_goes_before_later_readers(tla_trace: TraceFactory) -> None:
    steps = "Request r1, Request w1, Request r2, Release r1, Release w1, Release r2"
    asyncio.run(run(tla_trace("RWLock"), steps))


def test_cancelled_reader_leaves_the_queue(tla_trace: TraceFactory) -> None:
    steps = "Request w1, Request r1, Request r2, Cancel r1, Release w1"
    asyncio.run(run(tla_trace("RWLock"), steps))


def test_cancelled_writer_lets_readers_in(tla_trace: TraceFactory) -> None:
    steps = "Request r1, Request w1, Request r2, Cancel w1, Request r3"
    asyncio.run(run(tla_trace("RWLock"), steps))
