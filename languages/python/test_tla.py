"""Tests of tla.py itself."""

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

FOLDER = Path(__file__).parent


# Values


def random_value(chance, depth=3):
    """Returns a value as `tla` gives it to its users."""
    kind = chance.randrange(3 if depth == 0 else 7)
    if kind == 0:
        return chance.choice([0, -1, 2**31, 2**53, -(10**30), chance.randrange(1000)])
    if kind == 1:
        return chance.choice([True, False])
    if kind == 2:
        return "".join(
            chance.choices('#a"\\\n\x00\x7f\u2028é😀', k=chance.randrange(4))
        )
    some = [random_value(chance, depth - 1) for _ in range(chance.randrange(1, 4))]
    if kind == 3:
        return tuple(some)
    # In Python, True == 1: TLA+ has no set with both.
    some = [item for item in some if not isinstance(item, bool)] or [0]
    if kind == 4:
        return frozenset(some)
    if kind == 5:
        return tla.Map([(f"field {number}", item) for number, item in enumerate(some)])
    return tla.Map([("#set", 0), *[(item, item) for item in some]])


def test_values_come_back_as_they_went():
    chance = random.Random(1)
    for _ in range(3000):
        value = random_value(chance)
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
def test_what_is_equal_in_tla_has_the_same_text(values):
    assert len({tla._encode(value) for value in values}) == 1


def test_what_differs_in_tla_has_another_text():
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
        ({"#set": [1]}, "begin with #"),
        ({"a": 1, Phase: 2}, "no EnumMeta|no EnumType"),
        ({Phase.WORKING: 1, "working": 2}, "two keys"),
    ],
)
def test_what_tla_does_not_have_is_refused_with_its_place(value, message):
    with pytest.raises(ValueError, match=message):
        tla._encode_fields({"v": value}, "trace")


def test_what_contains_itself_is_refused():
    loop = []
    loop.append(loop)
    with pytest.raises(ValueError, match="v contains itself"):
        tla._encode_fields({"v": loop})


# Recording


def read(file):
    return [json.loads(line) for line in file.read_text().splitlines()]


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


def test_each_start_keeps_the_earlier_files(tmp_path):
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


def test_without_a_file_nothing_is_called():
    for file in (None, ""):
        trace = tla.Trace("Spec", file, node="n")
        assert trace.step("Put", state=lambda: pytest.fail("called")) == ""


def test_a_step_that_cannot_be_recorded_is_a_gap(tmp_path, caplog):
    trace = tla.Trace("Spec", tmp_path / "run.ndjson")
    trace.step("Put", {"item": None})
    trace.step("Put", state=lambda: {}["x"])
    trace.step("Put", {"item": 2**31})
    trace.step("Take")
    events = read(tmp_path / "run.ndjson")[1:]
    assert [event["seq"] for event in events] == [1, 2, 3, 4]
    assert "item: TLA+ has no None" in events[0]["gap"]
    assert "KeyError" in events[1]["gap"]
    assert "32 bits" in events[2]["gap"]
    assert events[3] == {"seq": 4, "action": "Take"}
    assert len(caplog.records) == 1


def test_a_file_that_cannot_be_written_is_a_warning(tmp_path, caplog):
    (tmp_path / "file").touch()
    trace = tla.Trace("Spec", tmp_path / "file" / "run.ndjson", node="n")
    assert trace.step("Take") == ""
    assert "no trace is recorded" in caplog.text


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
def test_a_line_is_whole_or_missing_after_a_kill(tmp_path, is_forked, written, puts):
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


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux tells")
def test_another_process_with_the_same_file_is_a_gap(tmp_path):
    trace = tla.Trace("Spec", tmp_path / "run.ndjson")
    trace.step("Put")
    run_python("import tla; tla.Trace('Spec', 'run.ndjson')", cwd=tmp_path)
    trace.step("Put")
    program = "import tla; tla.Trace('Spec', 'run.ndjson').step('Take')"
    ended = run_python(program, cwd=tmp_path)
    trace.step("Put")
    events = read(tmp_path / "run.ndjson")[1:]
    assert [event.get("action") for event in events] == ["Put", "Put", None, "Put"]
    assert "recorded to this file, too" in events[2]["gap"]
    assert "give each its own" in ended.stderr
    assert os.listdir(tmp_path) == ["run.ndjson"]


def run_python(program, **options):
    environment = {**os.environ, "PYTHONPATH": str(FOLDER)}
    return subprocess.run(
        [sys.executable, "-X", "dev", "-c", program],
        env=environment,
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
        **options,
    )


# Driving and testing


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
    """Shows functions and records, which look the same in Python."""

    def state(self):
        return {"by_node": {"n1": self.n}, "by_number": {1: "a"}, "none": {}}


class Chatty(Counter):
    """Does to the standard streams what a system may do."""

    def perform(self, step):
        print("printed")
        os.system("echo from a shell; cat")
        if step.args:
            raise KeyError("no such thing")
        super().perform(step)


def converse(driver, *requests):
    lines = [one if isinstance(one, str) else json.dumps(one) for one in requests]
    program = f"import tla, test_tla\ntla.drive(test_tla.{driver}())\nprint('over')"
    ended = run_python(program, input="\n".join(lines))
    *answers, last = ended.stdout.splitlines()
    assert last == "over"
    return [json.loads(answer) for answer in answers], ended.stderr


ADD = {"action": "Add", "args": {}}


def test_the_driver_answers():
    answers, _ = converse(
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
    assert answers == [
        {
            "protocol": "tla-driver",
            "version": 1,
            "load": False,
            "together": True,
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


def test_functions_are_answered_in_the_form_that_fits_model_values():
    request = {"seq": 1, "start": {"n": 0}, "steps": []}
    [answer] = tla._converse(tla._System(Functions()), [json.dumps(request).encode()])
    assert json.loads(answer)["state"] == {
        "by_node": {"#map": [["n1", 0]]},
        "by_number": ["a"],
        "none": [],
    }


def test_what_the_system_prints_and_reads_does_no_harm():
    wrong = {"action": "Add", "args": {"m": {"#set": []}}}
    answers, errors = converse(
        "Chatty", {"seq": 1, "start": {"n": 0}, "steps": [ADD, wrong, ADD]}
    )
    assert answers[:2] == [{"seq": 1, "state": {"n": 0}}, {"seq": 2, "state": {"n": 1}}]
    assert [answer["seq"] for answer in answers] == [1, 2, 3]
    assert answers[2]["error"].startswith("KeyError: 'no such thing'\n")
    assert "in perform" in answers[2]["error"]
    assert errors == "printed\nfrom a shell\n" * 2


@pytest.mark.parametrize("line", ["", "{", "[]", "7", '{"seq":1}', '{"steps":[null]}'])
def test_a_broken_request_is_an_error(line):
    [answer] = tla._converse(tla._System(Counter()), [line.encode(), b"{}"])
    assert list(json.loads(answer)) == ["seq", "error"]


def graph_of(folder, **changes):
    """Writes the graph of a counter from 0 to 2, which may also jump from 0."""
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
    (folder / "Count.tla").write_text("a\r")
    (folder / "Count.graph.json").write_text(json.dumps(graph))
    return folder / "Count.graph.json"


def test_a_driver_that_conforms_passes(tmp_path):
    tla.check_graph(Counter(), graph_of(tmp_path))


class WrongState(Counter):
    def state(self):
        return {"n": min(self.n, 1)}


class TakesTooMuch(Counter):
    def perform(self, step):
        if step.action == "Add":
            self.n += 1
        else:
            super().perform(step)


class RefusesTooMuch(Counter):
    def perform(self, step):
        if self.n == 1:
            raise tla.Refused("tired")
        super().perform(step)


class ChangesWhenItRefuses(Counter):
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


class Misnames(Counter):
    def state(self):
        return {"m": self.n}


@pytest.mark.parametrize(
    ("driver", "text"),
    [
        (WrongState, "Jump\n    led to another state\n    n: expected 2, actual 1"),
        (
            TakesTooMuch,
            "Jump > Add\n    was taken, but the spec forbids it here\n    n: ",
        ),
        (RefusesTooMuch, "Add > Add\n    was refused: tired"),
        (ChangesWhenItRefuses, "Jump > Jump\n    was refused, but changed the state\n"),
        (Fails, "Add > Add\n    failed: KeyError: 'x'"),
        (
            Misnames,
            "init 1\n    led to another state\n    m: expected no such variable",
        ),
    ],
)
def test_a_difference_is_reported_with_its_path(tmp_path, driver, text):
    with pytest.raises(AssertionError) as caught:
        tla.check_graph(driver(), graph_of(tmp_path))
    assert f"\n\n{text}" in str(caught.value)


def test_long_values_are_compared_part_by_part():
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


def test_the_code_in_the_readme_is_that_of_the_example():
    files = [" ".join(file.read_text().split()) for file in FOLDER.glob("*.py")]
    readme = (FOLDER / "README.md").read_text()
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
    """Keeps the newest message, and ignores older ones."""

    ignores = ()

    def start(self, state):
        self.seen = 0

    def perform(self, step):
        self.seen = max(self.seen, step.args["m"])

    def state(self):
        return {"seen": self.seen}

    def stop(self):
        pass


class TakesOld(Newest):
    def perform(self, step):
        self.seen = step.args["m"]


def test_old_messages_may_be_ignored(tmp_path):
    graph = tmp_path / "Newest.graph.json"
    graph.write_text(NEWEST)
    tla.check_graph(Newest(), graph)
    with pytest.raises(AssertionError, match=r"Receive\(m = 2\) > Receive\(m = 1\)"):
        tla.check_graph(TakesOld(), graph)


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


class Torn(Register):
    def perform(self, step):
        raise KeyError("torn")


def race(driver, *steps):
    request = {"seq": 4, "start": {"n": 0}, "steps": [{"together": steps}, ADD]}
    [answers] = tla._converse(tla._System(driver), [json.dumps(request).encode()])
    return [json.loads(answer) for answer in answers.splitlines()]


def test_steps_at_the_same_time_are_answered_in_their_order():
    refused = {"action": "Add", "args": {"much": True}}
    assert race(Locked(), refused, ADD, refused) == [
        {"seq": 4, "state": {"n": 0}},
        {"seq": 5, "refused": "too much"},
        {"seq": 6},
        {"seq": 7, "refused": "too much", "state": {"n": 1}},
        {"seq": 8, "state": {"n": 2}},
    ]
    assert race(Torn(), ADD, ADD)[1]["error"].startswith("KeyError: 'torn'")


def test_steps_at_the_same_time_lose_updates_without_a_lock():
    def ends(driver):
        return {race(driver, ADD, ADD)[2]["state"]["n"] for _ in range(200)}

    interval = sys.getswitchinterval()
    assert ends(Register()) == {1, 2}
    assert ends(Locked()) == {2}
    assert sys.getswitchinterval() == interval
