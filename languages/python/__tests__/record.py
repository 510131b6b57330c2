"""Records a trace configured by environment variables, between two stdout lines."""

import os

import tla

names = {"KEEP": "keep", "MAX_BYTES": "max_bytes"}
options = {names[name]: int(os.environ[name]) for name in names if name in os.environ}

print("before", flush=True)
trace = tla.Trace("Lock", os.environ["TLA_TRACE"], **options)
for _ in range(int(os.environ["STEPS"])):
    trace.step("Acquire", {"c": "c" * int(os.environ["SIZE"])})
for word in os.environ.get("NUMBERS", "").split():
    trace.step("Acquire", {"c": int(word)})
if "CALLS" in os.environ:
    first = trace.begin("Acquire", {"c": "a"})
    trace.begin().end("Acquire", {"c": "b"})
    trace.step("Acquire", {"c": "c"})
    first.end()
    trace.begin("Acquire", {"c": "d"}).had_no_effect()
    trace.begin().end(state={"holder": "a"})
    trace.begin("Acquire", {"c": "f"}).end(state={"holder": "f"})
    trace.begin("Acquire", {"c": "x"}).end(args={"c": "g"})
    trace.begin("Acquire", {"c": "e"})
if "INHERIT" in os.environ:
    key = ["a"]
    read = trace.begin(None, {"k": key, "v": 0})
    key[0] = "changed"
    read.end("Read", {"v": 1})
    trace.begin(args={"k": "b"}).end("Read")
    trace.begin("", {"k": "c"}).end(state={"holder": "c"})
    trace.begin(args={"k": "d"}).end()
    trace.begin(args={"k": "e"}).had_no_effect()
    trace.begin(args={"k": None}).end("Read", {"v": 2})
    trace.begin().end(args={"v": 3})
trace.close()
print("after", flush=True)
