"""The ways to end a test, with one test for each. endings.sh runs them one by one."""

import asyncio
import contextlib
import multiprocessing
import os
import signal
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from _pytest.runner import runtestprotocol
from tla_conformance.testing import TraceValidator

LINES = Path("scenarios", os.environ["SCENARIO"] + ".txt").read_text().splitlines()
STEPS = [line.split()[2:] for line in LINES[1:]]
FORK = multiprocessing.get_context("fork")
after_the_test = contextlib.ExitStack()
attempts = []


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    if item.name.endswith("retry"):
        runtestprotocol(item, log=False)  # As pytest-rerunfailures does.
    with after_the_test:
        yield


def record(trace, steps=STEPS):
    for action, value in steps:
        trace.step(action, {"n": value})
    return trace


def block(ending=lambda: None):
    with TraceValidator() as tla_trace:
        record(tla_trace("Chair"))
        ending()


def run(worker):
    worker.start()
    worker.join()


def crash():
    raise ValueError("own error")


def interrupt():
    raise KeyboardInterrupt


async def cancel_block():
    async def work():
        with TraceValidator() as tla_trace:
            record(tla_trace("Chair"))
            await asyncio.sleep(60)

    task = asyncio.create_task(work())
    await asyncio.sleep(0)
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


@pytest.fixture
def recorded(tla_trace):
    return record(tla_trace("Chair"))


@pytest.fixture
def skipped():
    pytest.skip()


@pytest.fixture
def validator():
    with TraceValidator() as tla_trace:
        yield tla_trace


def test_failure(recorded):
    crash()


def test_expected_exception(recorded):
    with pytest.raises(ValueError, match="own"):
        crash()


def test_skip(recorded):
    pytest.skip()


def test_skip_in_setup(recorded, skipped):
    pass


def test_skip_in_teardown(tla_trace, request):
    request.addfinalizer(pytest.skip)
    test_teardown(tla_trace, request)


@pytest.mark.xfail
def test_expected_failure(recorded):
    crash()


@pytest.mark.xfail(strict=True)
def test_expected_divergence(recorded):
    pass


def test_sys_exit(recorded):
    sys.exit(0)


def test_os_exit(recorded):
    os._exit(0)


def test_pytest_exit(recorded):
    pytest.exit("enough", returncode=0)


def test_interrupt(recorded):
    interrupt()


def test_timeout(recorded):
    signal.signal(signal.SIGALRM, lambda *_: pytest.fail("too slow"))
    signal.setitimer(signal.ITIMER_REAL, 0.01)
    time.sleep(60)


def test_retry(tla_trace):
    record(tla_trace("Chair"), STEPS[:1] if attempts else STEPS)
    attempts.append(None)


def test_teardown(tla_trace, request):
    trace = record(tla_trace("Chair"), STEPS[:1])
    request.addfinalizer(lambda: record(trace, STEPS[1:]))


def test_forked_nodes(tla_trace):
    def node(name, step):
        record(tla_trace("Chair", node=name), [step])

    for number, step in enumerate(STEPS, 1):
        run(FORK.Process(target=node, args=[f"n{number}", step]))


def test_spawn(tla_trace):
    run(
        multiprocessing.get_context("spawn").Process(
            target=record, args=[tla_trace("Chair")]
        )
    )


def test_late_thread(tla_trace):
    trace = record(tla_trace("Chair"), STEPS[:1])
    after_the_test.callback(run, threading.Timer(0, record, [trace, STEPS[1:]]))


def test_late_process(tla_trace):
    trace, ended = record(tla_trace("Chair"), STEPS[:1]), FORK.Event()
    child = FORK.Process(target=lambda: ended.wait(60) and record(trace, STEPS[1:]))
    child.start()
    after_the_test.callback(child.join)
    after_the_test.callback(ended.set)


def test_invalid_constant(tla_trace):
    record(tla_trace("Chair", constants={"N": None}))


def test_block_sys_exit():
    with pytest.raises(SystemExit):
        block(sys.exit)


def test_block_interrupt():
    with pytest.raises(KeyboardInterrupt):
        block(interrupt)


def test_block_skip():
    block(pytest.skip)


def test_block_cancelled():
    asyncio.run(cancel_block())


def test_block_caught():
    with contextlib.suppress(Exception):
        block(crash)


def test_block_in_pool():
    with ThreadPoolExecutor() as pool:
        pool.submit(block)


def test_block_never_left():
    record(TraceValidator().__enter__()("Chair"))


def test_block_left_by_child():
    parent = os.getpid()
    with contextlib.suppress(SystemExit), TraceValidator() as tla_trace:
        trace = tla_trace("Chair")
        if (child := os.fork()) == 0:
            record(trace, STEPS[:1])
            sys.exit()
        os.waitpid(child, 0)
        record(trace, STEPS[1:])
    if os.getpid() != parent:
        os._exit(0)


def test_block_retry():
    with TraceValidator() as tla_trace:
        test_retry(tla_trace)


@pytest.mark.xfail
def test_block_in_fixture_of_expected_failure(validator):
    record(validator("Chair"))
    crash()


def test_skip_before_validate():
    record(TraceValidator()("Chair"))
    pytest.skip()


class Tests(unittest.TestCase):
    def test_skip(self):
        block(lambda: self.skipTest("enough"))

    def test_cancelled(self):
        asyncio.run(cancel_block())

    def test_thread(self):
        run(threading.Thread(target=block))

    def test_caught(self):
        self.assertRaisesRegex(Exception, ".", block, crash)  # noqa: PT027

    @unittest.expectedFailure
    def test_expected_failure(self):
        block(crash)
