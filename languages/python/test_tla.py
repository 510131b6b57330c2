"""Unit tests for tla.py."""

import asyncio
import collections
import contextlib
import dataclasses
import enum
import json
import os
import random
import subprocess
import sys
import threading
import typing
from pathlib import Path

import pytest

import tla

DIRECTORY = Path(__file__).parent


# Values


def random_value(rng, depth=3):
    """Return a random value of the types that a driver receives."""
    kind = rng.randrange(3 if depth == 0 else 7)
    if kind == 0:
        return rng.choice([0, -1, 2**31, 2**53, -(10**30), rng.randrange(1000)])
    if kind == 1:
        return rng.choice([True, False])
    if kind == 2:
        return "".join(rng.choices('#a"\\\n\x00\x7f\u2028é😀', k=rng.randrange(4)))
    items = [random_value(rng, depth - 1) for _ in range(rng.randrange(1, 4))]
    if kind == 3:
        return tuple(items)
    # Python treats True and 1 as equal, and a TLA+ set cannot mix them.
    items = [item for item in items if not isinstance(item, bool)] or [0]
    if kind == 4:
        return frozenset(items)
    if kind == 5:
        return tla.Map([(f"field {number}", item) for number, item in enumerate(items)])
    return tla.Map([("#set", 0), *[(item, item) for item in items]])


def test_values_round_trip():
    rng = random.Random(1)
    for _ in range(3000):
        value = random_value(rng)
        text = tla._encode(value)
        assert tla._decode(json.loads(text)) == value
        assert tla._encode(tla._decode(json.loads(text))) == text
        assert text.isascii()
        assert "\n" not in text


class Phase(enum.Enum):
    WORKING = "working"


class Point(typing.NamedTuple):
    x: int


@dataclasses.dataclass
class Vote:
    x: int


@pytest.mark.parametrize(
    "values",
    [
        [[], (), {}, range(0)],
        [["a", "b"], ("a", "b"), {2: "b", 1: "a"}, collections.deque("ab")],
        [{"x": 1}, Point(1), Vote(1), tla.Map([("x", 1)])],
        [{1, 2, 3}, frozenset([3, 2, 1]), {3: 0, 2: 0, 1: 0}.keys()],
        ["working", Phase.WORKING],
        [{"working": 1}, {Phase.WORKING: 1}],
    ],
)
def test_equal_values_have_the_same_encoding(values):
    assert len({tla._encode(value) for value in values}) == 1


def test_distinct_values_have_distinct_encodings():
    values = [1, True, "1", "true", [1], {1}, {0: 1}, {"1": 1}, set(), [], ""]
    assert len({tla._encode(value) for value in values}) == len(values)


@pytest.mark.parametrize(
    ("value", "message"),
    [
        ([1, {"term": None}], r"v\[1\]\['term'\]: TLA\+ has no None"),
        ({"a": 1.5}, r"v\['a'\]: TLA\+ has no float"),
        (float("nan"), "v: TLA"),
        (b"bytes", "v: TLA"),
        (["\ud800"], r"v\[0\]: .*surrogates"),
        ({"#set": [1]}, "start with #"),
        ({"a": 1, Phase: 2}, "no EnumMeta|no EnumType"),
        ({Phase.WORKING: 1, "working": 2}, "two keys"),
    ],
)
def test_invalid_values_are_rejected_with_their_path(value, message):
    with pytest.raises(ValueError, match=message):
        tla._encode_fields({"v": value}, "trace")


def test_cyclic_values_are_rejected():
    loop = []
    loop.append(loop)
    with pytest.raises(ValueError, match="v is cyclic"):
        tla._encode_fields({"v": loop})


# Recording


def read(file):
    return [json.loads(line) for line in file.read_text().splitlines()]


def test_a_response_keeps_the_time_of_an_invocation_that_became_a_gap(tmp_path):
    file = tmp_path / "run.ndjson"
    with tla.Trace("Queue", file) as trace:
        call = trace.begin("Put", {"item": None})
        trace.step("Take")
        call.end("Put", {"item": "a"})
    _, gap, step, response = map(json.loads, file.read_text().splitlines())
    assert "gap" in gap
    assert response["began"] < step["at"] < response["ended"]


def test_trace_has_a_header_and_a_line_for_each_step(tmp_path):
    file = tmp_path / "new" / "run.ndjson"
    trace = tla.Trace("Spec", file, constants={"N": {1}}, purpose="to see")
    trace.step("Put", {"item": "a"}, {"items": ["a"]})
    trace.step("Take", state=lambda: {"log": tla.at("a", 1), "all": {"#size": 2}})
    assert read(file) == [
        {
            "format": "tla-trace",
            "version": 1,
            "spec": "Spec",
            "constants": {"N": {"#set": [1]}},
            "purpose": "to see",
            "producer": {
                "name": "tla-conformance/record",
                "details": {"start": 1},
                "driver": f"process {os.getpid()}",
            },
        },
        {"seq": 1, "action": "Put", "args": {"item": "a"}, "state": {"items": ["a"]}},
        {
            "seq": 2,
            "action": "Take",
            "state": {"log": {"#at": [["a", 1]]}, "all": {"#size": 2}},
        },
    ]


def test_restarts_rotate_the_trace_file(tmp_path):
    file = tmp_path / "run.ndjson"
    ids = []
    for number in range(4):
        with tla.Trace("Spec", file, node="n", keep=2) as trace:
            ids.append(trace.step(f"Start{number}"))
            trace.step("Receive", received=ids[0])
    assert ids == ["n.1", "n.1~2", "n.1~3", "n.1~4"]
    assert sorted(path.name for path in tmp_path.iterdir()) == [
        "run.ndjson",
        "run.ndjson.1",
        "run.ndjson.2",
    ]
    event = {"node": "n", "nodeSeq": 1, "action": "Start1", "sent": ["n.1~2"]}
    earlier = read(tmp_path / "run.ndjson.2")
    assert earlier[0]["producer"]["details"] == {"start": 2}
    assert earlier[1] == {"seq": 1, **event}
    assert earlier[2]["received"] == "n.1"


def test_state_is_not_evaluated_without_a_file():
    for file in (None, ""):
        trace = tla.Trace("Spec", file, node="n")
        assert trace.step("Put", state=lambda: pytest.fail("called")) == ""


def test_a_step_that_cannot_be_recorded_is_a_gap(tmp_path, caplog):
    trace = tla.Trace("Spec", tmp_path / "run.ndjson")
    trace.step("Put", {"item": None})
    trace.step("Put", state=lambda: {}["x"])
    trace.step("Put", {"item": 0.5})
    trace.step("Take")
    events = read(tmp_path / "run.ndjson")[1:]
    assert [event["seq"] for event in events] == [1, 2, 3, 4]
    assert "item: TLA+ has no None" in events[0]["gap"]
    assert "KeyError" in events[1]["gap"]
    assert "TLA+" in events[2]["gap"]
    assert events[3] == {"seq": 4, "action": "Take"}
    assert len(caplog.records) == 1


def test_a_file_that_cannot_be_written_is_a_warning(tmp_path, caplog):
    (tmp_path / "file").touch()
    trace = tla.Trace("Spec", tmp_path / "file" / "run.ndjson", node="n")
    assert trace.step("Take") == ""
    assert "cannot record the trace" in caplog.text


def test_threads_share_a_trace(tmp_path):
    trace = tla.Trace("Spec", tmp_path / "run.ndjson", node="n")
    ids = []

    def work():
        for _ in range(200):
            ids.append(trace.step("Take"))

    threads = [threading.Thread(target=work) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    events = read(tmp_path / "run.ndjson")[1:]
    assert [event["seq"] for event in events] == list(range(1, 1601))
    assert [event["nodeSeq"] for event in events] == list(range(1, 1601))
    assert sorted(ids) == sorted(event["sent"][0] for event in events)


@pytest.mark.skipif(not hasattr(os, "fork"), reason="no fork")
def test_forked_processes_share_a_trace(tmp_path):
    program = (
        "import os, signal, threading, tla\n"
        "trace = tla.Trace('Spec', 'run.ndjson', node='n')\n"
        "trace.step('Start')\n"
        "def fork():\n"
        "    child = os.fork()\n"
        "    if child == 0:\n"
        "        for count in range(200): trace.step('Put', {'count': count})\n"
        "        os.kill(os.getpid(), signal.SIGKILL)\n"
        "    os.waitpid(child, 0)\n"
        "threads = [threading.Thread(target=fork) for _ in range(4)]\n"
        "for thread in threads: thread.start()\n"
        "for _ in range(200): trace.step('Take')\n"
        "for thread in threads: thread.join()\n"
        "trace.step('End')\n"
        "os._exit(0)"
    )
    run_python(program, cwd=tmp_path)
    events = read(tmp_path / "run.ndjson")[1:]
    assert [event["seq"] for event in events] == list(range(1, 1003))
    assert [event["nodeSeq"] for event in events] == list(range(1, 1003))
    assert len({event["sent"][0] for event in events}) == 1002
    assert sum(event["action"] == "Put" for event in events) == 800
    assert events[-1]["action"] == "End"


@pytest.mark.skipif(not hasattr(os, "fork"), reason="no fork")
@pytest.mark.parametrize("is_forked", [True, False])
@pytest.mark.parametrize(("written", "puts"), [(0, []), (9, []), (999, ["Put"])])
def test_a_kill_leaves_no_partial_line(tmp_path, is_forked, written, puts):
    program = (
        "import os, tla\n"
        "trace, write = tla.Trace('Spec', 'run.ndjson'), os.write\n"
        "def cut(file, line):\n"
        "    os.write = write\n"
        f"    write(file, line[:{written}])\n"
        f"    if {is_forked}: os.kill(os.getpid(), 9)\n"
        "    raise KeyboardInterrupt\n"
        "trace.step('Start')\n"
        f"if {is_forked} and os.fork(): os.wait()\n"
        "else:\n"
        "    os.write = cut\n"
        "    try: trace.step('Put')\n"
        "    except KeyboardInterrupt: pass\n"
        "trace.step('Take')\n"
        "trace.step('End')"
    )
    run_python(program, cwd=tmp_path)
    events = read(tmp_path / "run.ndjson")[1:]
    expected = list(enumerate(["Start", *puts, "Take", "End"], 1))
    assert [(event["seq"], event["action"]) for event in events] == expected


@pytest.mark.skipif(sys.platform != "linux", reason="requires /proc")
def test_another_process_with_the_same_file_is_a_gap(tmp_path):
    trace = tla.Trace("Spec", tmp_path / "run.ndjson")
    trace.step("Put")
    run_python("import tla; tla.Trace('Spec', 'run.ndjson')", cwd=tmp_path)
    trace.step("Put")
    program = "import tla; tla.Trace('Spec', 'run.ndjson').step('Take')"
    process = run_python(program, cwd=tmp_path)
    trace.step("Put")
    events = read(tmp_path / "run.ndjson")[1:]
    assert [event.get("action") for event in events] == ["Put", "Put", None, "Put"]
    assert "also recorded to this file" in events[2]["gap"]
    assert "use one file per process" in process.stderr
    assert os.listdir(tmp_path) == ["run.ndjson"]


def run_python(program, **options):
    environment = {**os.environ, "PYTHONPATH": str(DIRECTORY)}
    return subprocess.run(
        [sys.executable, "-X", "dev", "-c", program],
        env=environment,
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
        **options,
    )


# Drivers and model-based testing


class Counter(tla.Driver):
    """Counts from 0 to 2."""

    ignores = ("Look",)

    def start(self, state):
        self.n = state["n"]

    def perform(self, step):
        if step.action == "Look":
            return
        if step.action == "Jump" and self.n == 0:
            self.n = step.after["n"]
        elif step.action == "Add" and self.n < 2:
            self.n += 1
        else:
            raise tla.Refused(f"{step} at {self.n}")

    def state(self):
        return {"n": self.n}


class Functions(Counter):
    """Reports functions and records, which Python does not distinguish."""

    def state(self):
        return {"by_node": {"n1": self.n}, "by_number": {1: "a"}, "none": {}}


class Noisy(Counter):
    """Writes to standard output and reads standard input."""

    def perform(self, step):
        print("printed")
        os.system("echo from a shell; cat")
        if step.args:
            raise KeyError("no such thing")
        super().perform(step)


def run_driver(driver, *requests):
    lines = [
        request if isinstance(request, str) else json.dumps(request)
        for request in requests
    ]
    program = f"import tla, test_tla\ntla.drive(test_tla.{driver}())\nprint('over')"
    process = run_python(program, input="\n".join(lines))
    *responses, last = process.stdout.splitlines()
    assert last == "over"
    return [json.loads(response) for response in responses], process.stderr


ADD = {"action": "Add", "args": {}}


def test_driver_protocol():
    responses, _ = run_driver(
        "Counter",
        {"protocol": "tla-driver", "version": 1},
        {"seq": 1, "start": {"n": 0}, "steps": [ADD, ADD, ADD]},
        {"seq": 5, "steps": [ADD, {"action": "Look", "args": {}}]},
        {
            "seq": 7,
            "start": {"n": 0},
            "steps": [{"action": "Jump", "args": {}, "after": {"n": 2}}],
        },
    )
    assert responses == [
        {
            "protocol": "tla-driver",
            "version": 1,
            "load": False,
            "together": True,
            "bigint": True,
            "ignores": ["Look"],
            "chooses": [],
        },
        {"seq": 1, "state": {"n": 0}},
        {"seq": 2, "state": {"n": 1}},
        {"seq": 3, "state": {"n": 2}},
        {"seq": 4, "refused": "Add at 2"},
        {"seq": 5, "refused": "Add at 2"},
        {"seq": 6},
        {"seq": 7, "state": {"n": 0}},
        {"seq": 8, "state": {"n": 2}},
    ]


def test_responses_encode_functions_as_maps_to_allow_model_values():
    request = {"seq": 1, "start": {"n": 0}, "steps": []}
    [response] = tla._serve(
        tla._DriverRunner(Functions()), [json.dumps(request).encode()]
    )
    assert json.loads(response)["state"] == {
        "by_node": {"#map": [["n1", 0]]},
        "by_number": ["a"],
        "none": [],
    }


def test_program_io_does_not_corrupt_the_protocol():
    wrong = {"action": "Add", "args": {"m": {"#set": []}}}
    responses, errors = run_driver(
        "Noisy", {"seq": 1, "start": {"n": 0}, "steps": [ADD, wrong, ADD]}
    )
    assert responses[:2] == [
        {"seq": 1, "state": {"n": 0}},
        {"seq": 2, "state": {"n": 1}},
    ]
    assert [response["seq"] for response in responses] == [1, 2, 3]
    assert responses[2]["error"].startswith("KeyError: 'no such thing'\n")
    assert "in perform" in responses[2]["error"]
    assert errors == "printed\nfrom a shell\n" * 2


@pytest.mark.parametrize("line", ["", "{", "[]", "7", '{"seq":1}', '{"steps":[null]}'])
def test_a_malformed_request_is_an_error(line):
    [response] = tla._serve(tla._DriverRunner(Counter()), [line.encode(), b"{}"])
    assert list(json.loads(response)) == ["seq", "error"]


def graph_of(directory, **changes):
    """Write the graph of a counter from 0 to 2 that may also jump from 0."""
    look = {"action": "Look", "args": {}}
    jump = {"action": "Jump", "args": {}}
    graph = {
        "format": "tla-graph",
        "version": 1,
        "name": "Count",
        "command": "npx tla-conformance graph",
        "sources": [{"file": "./Count.tla", "sum": "e40c292c"}],
        "initial": ["s0"],
        "steps": {"Add": ADD, "Look": look, "Jump": jump},
        "states": {
            "s0": {
                "values": {"n": 0},
                "next": [["Add", "s1"], ["Jump", "s1"], ["Jump", "s2"]],
            },
            "s1": {"values": {"n": 1}, "next": [["Add", "s2"]]},
            "s2": {"values": {"n": 2}, "next": []},
        },
        **changes,
    }
    (directory / "Count.tla").write_text("a\r")
    (directory / "Count.graph.json").write_text(json.dumps(graph))
    return directory / "Count.graph.json"


def test_a_driver_that_conforms_passes(tmp_path):
    tla.check_graph(Counter(), graph_of(tmp_path))


class WrongState(Counter):
    def state(self):
        return {"n": min(self.n, 1)}


class AcceptsDisabled(Counter):
    def perform(self, step):
        if step.action == "Add":
            self.n += 1
        else:
            super().perform(step)


class RejectsEnabled(Counter):
    def perform(self, step):
        if self.n == 1:
            raise tla.Refused("tired")
        super().perform(step)


class MutatesOnReject(Counter):
    def perform(self, step):
        try:
            super().perform(step)
        except tla.Refused:
            self.n = 0
            raise


class Fails(Counter):
    def perform(self, step):
        if self.n == 1:
            raise KeyError("x")
        super().perform(step)


class UnknownVariable(Counter):
    def state(self):
        return {"m": self.n}


@pytest.mark.parametrize(
    ("driver", "text"),
    [
        (
            WrongState,
            "Jump\n    led to an unexpected state\n    n: expected 2, actual 1",
        ),
        (
            AcceptsDisabled,
            "Jump > Add\n    was accepted, but is disabled in the spec\n    n: ",
        ),
        (RejectsEnabled, "Add > Add\n    was rejected: tired"),
        (MutatesOnReject, "Jump > Jump\n    was rejected, but changed the state\n"),
        (Fails, "Add > Add\n    failed: KeyError: 'x'"),
        (
            UnknownVariable,
            "initial state 1\n    led to an unexpected state\n    m: no such variable (only",
        ),
    ],
)
def test_a_mismatch_is_reported_with_its_path(tmp_path, driver, text):
    with pytest.raises(AssertionError) as caught:
        tla.check_graph(driver(), graph_of(tmp_path))
    assert f"\n\n{text}" in str(caught.value)


def test_differences_are_in_tla_notation():
    expected = tla._encode({"a": {1, 2}, "b": [True, 2**60]})
    actual = tla._encode({1: set(), "a b": {"c d": ()}})
    [change] = tla._changes("x", expected, actual)
    assert change == (
        f"x: expected [a |-> {{1, 2}}, b |-> <<TRUE, {2**60}>>], "
        'actual ("a b" :> ("c d" :> <<>>) @@ 1 :> {})'
    )


def test_long_values_are_diffed_by_element():
    nodes = {f"n{number}": {"log": [number] * 40, "votes": 1} for number in range(5)}
    text = tla._to_json(nodes)
    other = text.replace("3, 3]", "3, 0]")
    assert [*tla._changes("nodes", text, other)] == [
        "nodes.n3.log[40]: expected 3, actual 0"
    ]


def test_a_changed_spec_is_reported_with_the_command(tmp_path):
    sources = [{"file": "Count.tla", "sum": "00000000"}, {"file": "gone", "sum": ""}]
    with pytest.raises(AssertionError, match="npx tla-conformance graph"):
        tla.check_graph(Counter(), graph_of(tmp_path, sources=sources))


def test_a_missing_source_is_reported_unless_all_are_missing(tmp_path):
    gone = {"file": "gone", "sum": ""}
    tla.check_graph(Counter(), graph_of(tmp_path, sources=[gone]))
    sources = [{"file": "Count.tla", "sum": "e40c292c"}, gone]
    with pytest.raises(AssertionError, match="gone is missing"):
        tla.check_graph(Counter(), graph_of(tmp_path, sources=sources))


def test_readme_matches_the_sources():
    sources = DIRECTORY.glob("*.py")
    files = [" ".join(file.read_text().split()) for file in sources]
    # scripts/e2e/wheel.java.test.ts runs the examples before this heading.
    _, readme = (DIRECTORY / "README.md").read_text().split("## Write a model-based")
    blocks = [part.split("```")[0] for part in readme.split("```python\n")[1:]]
    assert blocks
    for part in "\n\n".join(blocks).split("\n\n"):
        assert any(" ".join(part.split()) in file for file in files), part


NEWEST = """{"format":"tla-graph","version":1,"name":"Newest",
"command":"","sources":[],"initial":["s0"],"steps":{},
"chosen":{"R1":{"action":"Receive","args":{"m":1}},
"R2":{"action":"Receive","args":{"m":2}}},
"states":{"s0":{"values":{"seen":0},"next":[["R1","s1"],["R2","s2"]]},
"s1":{"values":{"seen":1},"next":[["R2","s2"]],"forbidden":["R1"]},
"s2":{"values":{"seen":2},"next":[],"forbidden":["R1"]}}}"""


class Newest:
    """Keeps the newest message and ignores older ones."""

    ignores = ()

    def start(self, state):
        self.seen = 0

    def perform(self, step):
        self.seen = max(self.seen, step.args["m"])

    def state(self):
        return {"seen": self.seen}

    def stop(self):
        pass


class AcceptsStale(Newest):
    def perform(self, step):
        self.seen = step.args["m"]


def test_old_messages_may_be_ignored(tmp_path):
    graph = tmp_path / "Newest.graph.json"
    graph.write_text(NEWEST)
    tla.check_graph(Newest(), graph)
    with pytest.raises(AssertionError, match=r"Receive\(m = 2\) > Receive\(m = 1\)"):
        tla.check_graph(AcceptsStale(), graph)


class Register(tla.Driver):
    """Loses updates unless it has a lock."""

    lock = contextlib.nullcontext()

    def start(self, state):
        self.n = state["n"]

    def perform(self, step):
        with self.lock:
            if step.args:
                raise tla.Refused("too much")
            self.n += 1

    def state(self):
        return {"n": self.n}


class Locked(Register):
    lock = threading.Lock()


class Crashing(Register):
    def perform(self, step):
        raise KeyError("torn")


def race(driver, *steps):
    request = {"seq": 4, "start": {"n": 0}, "steps": [{"together": steps}, ADD]}
    [responses] = tla._serve(tla._DriverRunner(driver), [json.dumps(request).encode()])
    return [json.loads(response) for response in responses.splitlines()]


def test_concurrent_steps_respond_in_request_order():
    refused = {"action": "Add", "args": {"much": True}}
    assert race(Locked(), refused, ADD, refused) == [
        {"seq": 4, "state": {"n": 0}},
        {"seq": 5, "refused": "too much"},
        {"seq": 6},
        {"seq": 7, "refused": "too much", "state": {"n": 1}},
        {"seq": 8, "state": {"n": 2}},
    ]
    assert race(Crashing(), ADD, ADD)[1]["error"].startswith("KeyError: 'torn'")


def test_concurrent_steps_fail_if_a_thread_cannot_start(monkeypatch):
    start, started = threading.Thread.start, []

    def start_once(thread):
        if started:
            raise RuntimeError("can't start new thread")
        started.append(thread)
        start(thread)

    monkeypatch.setattr(threading.Thread, "start", start_once)
    assert "can't start new thread" in race(Locked(), ADD, ADD)[1]["error"]
    assert started[0].daemon


def test_concurrent_steps_lose_updates_without_a_lock():
    def final_values(driver):
        return {race(driver, ADD, ADD)[2]["state"]["n"] for _ in range(200)}

    interval = sys.getswitchinterval()
    assert final_values(Register()) == {1, 2}
    assert final_values(Locked()) == {2}
    assert sys.getswitchinterval() == interval


class Ticker(tla.Driver):
    """Runs a background task, and stops ticking when it reaches a limit."""

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self.tasks: list[asyncio.Task[bool]] = []

    async def start(self, state: object) -> None:
        self.ticks = 0
        self.tasks.append(asyncio.create_task(asyncio.Event().wait()))

    def perform(self, step: tla.Step) -> None:
        self.ticks += 1
        if self.ticks == self.limit:
            raise tla.Refused("worn out")

    def state(self) -> object:
        return {"x": 0}


@pytest.fixture
def tick_graph(tmp_path: Path) -> Path:
    graph = {
        "format": "tla-graph",
        "version": 1,
        "name": "Ticker",
        "sources": [],
        "initial": ["a"],
        "steps": {"Tick": {"action": "Tick", "args": {}}},
        "states": {"a": {"values": {"x": 0}, "next": [["Tick", "a"]]}},
    }
    (file := tmp_path / "Ticker.graph.json").write_text(json.dumps(graph))
    return file


def test_a_walk_finds_a_bug_that_the_cover_misses(
    tick_graph: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(AssertionError, match=r"\n(Tick > ){4}Tick\n"):
        tla.check_graph(Ticker(5), tick_graph)
    monkeypatch.setenv("CONFORMANCE_WALK_STEPS", "0")
    tla.check_graph(Ticker(5), tick_graph)


def test_the_tasks_of_an_async_driver_are_cancelled(tick_graph: Path) -> None:
    tla.check_graph(driver := Ticker(-1), tick_graph)
    assert all(task.cancelled() for task in driver.tasks)
    assert driver.tasks[0].get_loop().is_closed()
