//! Unit tests for `tla.rs`.

use std::cell::{Cell, LazyCell};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::ffi::OsString;
use std::fs;
use std::io::Write;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::{self, Command, Stdio};
use std::sync::atomic::{AtomicI64, Ordering};
use std::thread;

use tla_conformance::{
    At, Digits, Driver, Refused, Shared, SharedDriver, Step, ToValue, Trace, TraceOptions, Value,
    drive, record, replay,
};

/// Creates an empty directory for a test.
fn test_dir(name: &str) -> PathBuf {
    let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&dir);
    fs::create_dir_all(&dir).unwrap();
    dir
}

fn options(file: &Path) -> TraceOptions<'static> {
    TraceOptions {
        spec: "Test",
        file: Some(file.into()),
        ..TraceOptions::default()
    }
}

/// Returns the lines of a trace, without the header.
fn steps(file: &Path) -> Vec<String> {
    let text = fs::read_to_string(file).unwrap();
    assert!(text.ends_with('\n'));
    text.lines().skip(1).map(str::to_owned).collect()
}

// Values

#[test]
fn integers_are_exact_or_panic() {
    let large = u128::MAX.to_value();
    assert_eq!(large.to::<u128>(), u128::MAX);
    assert_eq!(large, Digits(format!("0{}", u128::MAX)).to_value());
    assert_eq!(large.to::<Digits<String>>().0, u128::MAX.to_string());
    assert_eq!(Digits("-07").to_value(), Value::Int(-7));
    let message = catch_unwind(|| large.to::<i128>()).unwrap_err();
    assert_eq!(
        message.downcast_ref::<String>().unwrap(),
        &format!(
            "cannot convert {large} to i128: for a large integer, use i128, u128 or tla::Digits"
        )
    );
    assert!(catch_unwind(|| large.to::<Digits<f64>>()).is_err());
    assert!(catch_unwind(|| "7".to_value().to::<Digits<String>>()).is_err());
    assert!(catch_unwind(|| Digits("1e30").to_value()).is_err());
    assert!(catch_unwind(|| Digits(&1e30).to_value()).is_err());
}

#[test]
fn values_are_equal_as_in_tla() {
    let sequence = ["a", "b"].to_value();
    assert_eq!(sequence, BTreeMap::from([(2, "b"), (1, "a")]).to_value());
    assert_ne!(sequence, BTreeMap::from([(0, "a"), (1, "b")]).to_value());
    assert_eq!(record(&[("x", &1)]), HashMap::from([("x", 1)]).to_value());
    assert_eq!(record(&[]), Vec::<i32>::new().to_value());
    assert_eq!(record(&[]), BTreeMap::<i32, i32>::new().to_value());
    assert_ne!(record(&[]), BTreeSet::<i32>::new().to_value());
    assert_eq!(
        HashSet::from([3, 1, 2]).to_value(),
        BTreeSet::from([1, 2, 3]).to_value()
    );
    assert_eq!((1, "a").to_value().to_string(), r#"<<1, "a">>"#);
}

#[test]
fn values_convert_back_to_rust() {
    let functions = HashMap::from([((1, "a".to_owned()), BTreeSet::from([true]))]);
    assert_eq!(
        functions
            .to_value()
            .to::<HashMap<(u8, String), BTreeSet<bool>>>(),
        functions
    );
    assert_eq!(
        BTreeMap::from([(1, 5), (2, 6)]).to_value().to::<Vec<i64>>(),
        [5, 6]
    );
    assert_eq!(record(&[("term", &u64::MAX)])["term"].to::<u64>(), u64::MAX);
    assert!(catch_unwind(|| 300.to_value().to::<u8>()).is_err());
}

/// A deterministic xorshift generator, so that failures are reproducible.
struct Random(u64);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 >> 33).unwrap() % end
    }

    fn text(&mut self) -> String {
        let letters = [
            'a', '#', '"', '\\', '\n', '\u{7f}', '\u{2028}', 'é', '😀', '/', '\u{0}',
        ];
        (0..self.below(5))
            .map(|_| letters[self.below(letters.len())])
            .collect()
    }

    fn value(&mut self, depth: usize) -> Value {
        let kind = self.below(if depth == 0 { 3 } else { 7 });
        let count = self.below(4);
        match kind {
            0 => (self.below(2) == 0).to_value(),
            1 => (i64::try_from(self.below(1 << 31)).unwrap() - (1 << 30)).to_value(),
            2 => self.text().to_value(),
            3 => Value::Seq((0..count).map(|_| self.value(depth - 1)).collect()),
            4 => Value::Set((0..count).map(|_| self.value(depth - 1)).collect()),
            5 => Value::Record(
                (0..count)
                    .map(|_| (format!("f{}", self.text()), self.value(depth - 1)))
                    .collect(),
            ),
            _ => Value::Function(
                (0..count)
                    .map(|_| (self.value(depth - 1), self.value(depth - 1)))
                    .collect(),
            ),
        }
    }
}

/// Reports the value at the index given by the initial state.
struct Indexed(Vec<Value>, usize);

impl Driver for Indexed {
    fn start(&mut self, state: &Value) {
        self.1 = state["number"].to();
    }

    fn perform(&mut self, _: &Step) -> Result<(), Refused> {
        Err(Refused::new("never"))
    }

    fn state(&mut self) -> Value {
        // `replay` takes a map with string keys for a record.
        BTreeMap::from([("value", &self.0[self.1])]).to_value()
    }
}

#[test]
fn values_round_trip() {
    let dir = test_dir("values");
    let mut random = Random(42);
    let values: Vec<Value> = (0..500).map(|_| random.value(4)).collect();
    let trace = Trace::new(options(&dir.join("run.ndjson")));
    for (number, value) in values.iter().enumerate() {
        trace.step("Show", &[], &[("number", &number), ("value", value)]);
    }
    let states = steps(&dir.join("run.ndjson"))
        .into_iter()
        .enumerate()
        .map(|(number, line)| {
            let state = line.split_once(r#""state":"#).unwrap().1;
            format!(r#""{number}":{{"next":[],"values":{state}"#)
        });
    let states: Vec<String> = states.collect();
    let initial: Vec<String> = (0..values.len())
        .map(|number| format!("\"{number}\""))
        .collect();
    let graph = format!(
        r#"{{"format":"tla-graph","version":1,"name":"Values","command":"","sources":[],
        "initial":[{}],"steps":{{"No":{{"action":"No"}}}},"states":{{{}}}}}"#,
        initial.join(","),
        states.join(",")
    );
    fs::write(dir.join("graph.json"), graph).unwrap();
    replay(dir.join("graph.json"), Indexed(values, 0));
}

// Record

#[test]
fn records_steps() {
    let file = test_dir("records").join("new/run.ndjson");
    let trace = Trace::new(TraceOptions {
        constants: &[("Server", &BTreeSet::from(["s1"]))],
        purpose: "a test",
        ..options(&file)
    });
    assert_eq!(
        trace.step("Put", &[("item", &"a")], &[("items", &["a"])]),
        ""
    );
    trace.step("Elect", &[], &[("leader", &At("s1", true))]);
    assert_eq!(
        fs::read_to_string(&file)
            .unwrap()
            .replace(&format!("process {}", process::id()), "process 7"),
        r##"{"format":"tla-trace","version":1,"spec":"Test","constants":{"Server":{"#set":["s1"]}},"producer":{"name":"tla-conformance/record","details":{"start":1},"driver":"process 7"},"purpose":"a test"}
{"seq":1,"action":"Put","args":{"item":"a"},"state":{"items":["a"]}}
{"seq":2,"action":"Elect","state":{"leader":{"#at":[["s1",true]]}}}
"##
    );
}

#[test]
fn writes_gaps_for_invalid_steps() {
    let file = test_dir("gaps").join("run.ndjson");
    let trace = Trace::new(options(&file));
    trace.step("Big", &[], &[("x", &[1_u64 << 40])]);
    trace.step("Named", &[], &[("x", &record(&[("#y", &1)]))]);
    trace.step(
        "Panics",
        &[],
        &[("x", &LazyCell::new(|| -> bool { panic!("no value") }))],
    );
    let deep = (0..64).fold(true.to_value(), |value, _| [value].to_value());
    trace.step("Deep", &[], &[("x", &deep)]);
    trace.step("Fine", &[], &[]);
    assert_eq!(
        steps(&file),
        [
            r#"{"seq":1,"action":"Big","state":{"x":[1099511627776]}}"#,
            r#"{"seq":2,"gap":"Named: state.x has a field #y: # is not allowed"}"#,
            r#"{"seq":3,"gap":"Panics: no value"}"#,
            steps(&file)[3].as_str(),
            r#"{"seq":5,"action":"Fine"}"#,
        ]
    );
    assert!(steps(&file)[3].contains("has more than 64 levels"));
}

#[test]
fn rotates_files_on_restart() {
    let dir = test_dir("restart");
    let file = dir.join("n1.ndjson");
    let ids: Vec<String> = (0..4)
        .map(|_| {
            let trace = Trace::new(TraceOptions {
                node: Some("n1"),
                keep: Some(2),
                ..options(&file)
            });
            trace.receive("n2.7", "Ping", &[], &[])
        })
        .collect();
    assert_eq!(ids, ["n1.1", "n1.1~2", "n1.1~3", "n1.1~4"]);
    assert_eq!(
        steps(&file),
        [
            r#"{"seq":1,"node":"n1","nodeSeq":1,"action":"Ping","received":"n2.7","sent":["n1.1~4"]}"#
        ]
    );
    assert!(steps(&dir.join("n1.ndjson.2"))[0].contains("n1.1~2"));
    assert_eq!(fs::read_dir(dir).unwrap().count(), 3);
}

#[test]
#[cfg(target_os = "linux")]
fn writes_a_gap_if_another_process_owns_the_file() {
    let name = "writes_a_gap_if_another_process_owns_the_file";
    if let Some(file) = std::env::var_os("TLA_TRACE_OF_CHILD") {
        let trace = Trace::new(options(Path::new(&file)));
        trace.step("Take", &[], &[]);
        let _call = trace.begin("Put", &[]);
        process::abort();
    }
    let file = test_dir("processes").join("run.ndjson");
    let run_other = || {
        let mut other = Command::new(std::env::current_exe().unwrap());
        other.args(["--exact", name]);
        other.env("TLA_TRACE_OF_CHILD", &file).output().unwrap()
    };
    run_other();
    assert_eq!(
        strip_times(steps(&file)),
        [
            r#"{"seq":1,"action":"Take"}"#,
            r#"{"seq":2,"action":"Put","id":"call 2",began"#
        ]
    );
    let trace = Trace::new(options(&file));
    trace.step("Put", &[], &[]);
    run_other();
    trace.step("Put", &[], &[]);
    assert!(steps(&file)[1].contains(r#""gap":"process "#));
    assert_eq!(steps(&file)[2], r#"{"seq":2,"action":"Put"}"#);
    assert!(!file.with_extension("ndjson.2").exists());
}

#[test]
fn numbers_the_steps_of_all_threads() {
    let file = test_dir("threads").join("run.ndjson");
    let trace = Trace::new(options(&file));
    thread::scope(|scope| {
        for thread in 0..4 {
            let trace = &trace;
            scope.spawn(move || {
                for number in 0..250 {
                    trace.step("Count", &[("thread", &thread)], &[("x", &number)]);
                }
            });
        }
    });
    let steps = steps(&file);
    assert_eq!(steps.len(), 1000);
    for (line, seq) in steps.iter().zip(1..) {
        assert!(
            line.starts_with(&format!(r#"{{"seq":{seq},"action":"Count","#)),
            "{line}"
        );
    }
}

/// Removes the timestamps from the lines, and checks that they are strictly increasing.
fn strip_times(lines: Vec<String>) -> Vec<String> {
    let mut latest = 0.0;
    let strip = |line: String| {
        let Some((start, times)) = line.split_once(r#","began":"#) else {
            return line;
        };
        let (began, ended) = match times.trim_end_matches('}').split_once(r#","ended":"#) {
            Some((began, ended)) => (began, Some(ended)),
            None => (times.trim_end_matches('}'), None),
        };
        assert_eq!(began.split_once('.').unwrap().1.len(), 3);
        let time: f64 = ended.unwrap_or(began).parse().unwrap();
        assert!(time > latest, "{time} is not later than {latest}");
        latest = time;
        format!("{start},began{}", ended.map_or("", |_| ",ended"))
    };
    lines.into_iter().map(strip).collect()
}

#[test]
fn records_operations() {
    let file = test_dir("calls").join("run.ndjson");
    let trace = Trace::new(TraceOptions {
        node: Some("n1"),
        ..options(&file)
    });
    let item = Cell::new(1);
    let put = trace.begin("Put", &[("item", &item.get())]);
    item.set(2);
    put.end();
    let put = trace.begin("Put", &[]);
    put.end_as("Full", &[("size", &3)], &[("full", &true)]);
    trace.begin("Put", &[]).end_as("", &[], &[("full", &false)]);
    trace.begin("Take", &[]).had_no_effect();
    trace.begin("", &[]).end_as("Look", &[], &[]);
    trace.begin("", &[]).had_no_effect();
    trace.begin("", &[]).end();
    let failed = || -> Result<(), std::num::ParseIntError> {
        let call = trace.begin("Put", &[]);
        "no number".parse::<i32>()?;
        call.end();
        Ok(())
    };
    assert!(failed().is_err());
    assert_eq!(
        strip_times(steps(&file)),
        [
            r#"{"seq":1,"node":"n1","action":"Put","args":{"item":1},"id":"call 1",began"#,
            r#"{"seq":2,"node":"n1","action":"Put","args":{"item":1},"id":"call 1",began,ended"#,
            r#"{"seq":3,"node":"n1","action":"Put","id":"call 3",began"#,
            r#"{"seq":4,"node":"n1","action":"Full","args":{"size":3},"state":{"full":true},"id":"call 3",began,ended"#,
            r#"{"seq":5,"node":"n1","action":"Put","id":"call 5",began"#,
            r#"{"seq":6,"node":"n1","action":"Put","state":{"full":false},"id":"call 5",began,ended"#,
            r#"{"seq":7,"node":"n1","action":"Take","id":"call 7",began"#,
            r#"{"seq":8,"node":"n1","id":"call 7",began,ended"#,
            r#"{"seq":9,"node":"n1","action":"Look",began,ended"#,
            r#"{"seq":10,"node":"n1","action":"Put","id":"call 10",began"#,
        ]
    );
}

#[test]
fn writes_gaps_for_invalid_operations() {
    let file = test_dir("call-gaps").join("run.ndjson");
    let trace = Trace::new(options(&file));
    let wrong = record(&[("#y", &1)]);
    trace.begin("Put", &[("x", &wrong)]).end();
    trace.begin("Take", &[]).end_as("", &[], &[("x", &wrong)]);
    assert_eq!(
        strip_times(steps(&file)),
        [
            r#"{"seq":1,"gap":"Put: args.x has a field #y: # is not allowed"}"#,
            r#"{"seq":2,"action":"Take","id":"call 2",began"#,
            r#"{"seq":3,"gap":"Take: state.x has a field #y: # is not allowed"}"#,
        ]
    );
}

#[test]
fn records_concurrent_operations() {
    let file = test_dir("call-threads").join("run.ndjson");
    let trace = Trace::new(options(&file));
    thread::scope(|scope| {
        for _ in 0..4 {
            scope.spawn(|| {
                for _ in 0..250 {
                    let call = trace.begin("Put", &[]);
                    // The response may be recorded on another thread.
                    scope.spawn(|| call.end());
                }
            });
        }
    });
    let lines = strip_times(steps(&file));
    assert_eq!(lines.len(), 2000);
    let mut open = HashSet::new();
    for (line, seq) in lines.iter().zip(1..) {
        let start = format!(r#"{{"seq":{seq},"action":"Put","id":""#);
        let (id, end) = line.strip_prefix(&start).unwrap().split_once('"').unwrap();
        let is_end = open.remove(id) || !open.insert(id);
        assert_eq!(end, if is_end { ",began,ended" } else { ",began" });
    }
    assert!(open.is_empty());
}

#[test]
fn evaluates_nothing_when_disabled() {
    let is_computed = Cell::new(false);
    for file in [
        None,
        Some(OsString::new()),
        Some("Cargo.toml/run.ndjson".into()),
    ] {
        let trace = Trace::new(TraceOptions {
            file,
            ..TraceOptions::default()
        });
        trace.step(
            "Put",
            &[],
            &[("x", &LazyCell::new(|| is_computed.replace(true)))],
        );
        let x = LazyCell::new(|| is_computed.replace(true));
        trace
            .begin("Put", &[("x", &x)])
            .end_as("Put", &[("x", &x)], &[("x", &x)]);
        trace.begin("Put", &[("x", &x)]).end();
        trace.begin("Put", &[("x", &x)]).had_no_effect();
    }
    assert!(!is_computed.get());
}

// Drive

/// Counts up to 2, prints to standard output, and panics on an unknown action.
#[derive(Default)]
struct Counter(i64);

impl Driver for Counter {
    fn start(&mut self, state: &Value) {
        self.0 = state["x"].to();
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        print!("some text");
        match (step.action.as_str(), self.0) {
            ("Add", 2..) => return Err(Refused::new("it is full")),
            ("Add", _) => self.0 += step.args["by"].to::<i64>(),
            ("Print", _) => println!("a whole line"),
            (other, _) => panic!("no {other}"),
        }
        Ok(())
    }

    fn state(&mut self) -> Value {
        record(&[("x", &self.0)])
    }

    fn ignores(&self) -> &[&str] {
        &["Print"]
    }
}

/// Runs a test as a driver in a child process, and returns its output.
fn output_of(test: &str, requests: String) -> String {
    let mut child = Command::new(std::env::current_exe().unwrap())
        .args([test, "--exact", "--nocapture"])
        .env("TEST_DRIVER", "1")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let mut input = child.stdin.take().unwrap();
    // Write from another thread, because the driver may respond before reading all input.
    let writer = thread::spawn(move || input.write_all(requests.as_bytes()).unwrap());
    let output = child.wait_with_output().unwrap();
    writer.join().unwrap();
    String::from_utf8(output.stdout).unwrap()
}

/// Extracts the responses, masking the line and column of a panic.
fn responses(output: &str) -> Vec<String> {
    let lines = output.lines().filter(|line| line.starts_with('{'));
    let plain = |line: &str| match line.split_once(".rs:") {
        Some((start, _)) => format!(r#"{start}.rs:N)"}}"#),
        None => line.to_owned(),
    };
    lines.map(plain).collect()
}

#[test]
fn implements_the_protocol() {
    if std::env::var_os("TEST_DRIVER").is_some() {
        println!();
        return drive(Counter::default()).unwrap();
    }
    let add = r#"{"action":"Add","args":{"by":1}}"#;
    let requests = format!(
        r##"{{"protocol":"tla-driver","version":1}}
{{"seq":1,"start":{{"x":0}},"steps":[{add},{add},{add},{{"action":"Print"}}]}}
{{"seq":6,"start":{{"x":{{"#bigint":"9007199254740993"}}}},"steps":[]}}
{{"seq":7,"steps":[{{"action":"Crash","args":{{}}}},{add}]}}
{{"seq":8,"start":{{"x":null}},"steps":[]}}
{{"seq":9,"#
{{"seq":9,"\u00é":1}}
{{"seq":10,"start":{{"x":1}},"steps":[{add}]}}
{{"seq":12,"steps":[{{"together":[{add},{add}]}}]}}
"##
    );
    let output = output_of("implements_the_protocol", requests);
    assert_eq!(
        responses(&output),
        [
            r#"{"protocol":"tla-driver","version":1,"load":false,"together":false,"bigint":true,"ignores":["Print"],"chooses":[]}"#,
            r#"{"seq":1,"state":{"x":0}}"#,
            r#"{"seq":2,"state":{"x":1}}"#,
            r#"{"seq":3,"state":{"x":2}}"#,
            r#"{"seq":4,"refused":"it is full"}"#,
            r#"{"seq":5}"#,
            r##"{"seq":6,"state":{"x":{"#bigint":"9007199254740993"}}}"##,
            r#"{"seq":7,"error":"no Crash (tests/tla.rs:N)"}"#,
            r#"{"seq":8,"error":"null is not a TLA+ value (at byte 26)"}"#,
            r#"{"seq":9,"error":"unterminated string (at byte 10)"}"#,
            r#"{"seq":10,"error":"invalid digit found in string (at byte 11)"}"#,
            r#"{"seq":10,"state":{"x":1}}"#,
            r#"{"seq":11,"state":{"x":2}}"#,
            r#"{"seq":12,"error":"concurrent steps require a SharedDriver"}"#,
        ]
    );
    assert!(output.contains("a whole line"));
}

/// Never executes a step as requested.
struct Deviating;

impl Driver for Deviating {
    fn start(&mut self, _: &Value) {}

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        Err(match step.action.as_str() {
            "Receive" => Refused::instead("Lag", &[]),
            "Fill" => Refused::instead("Spill", &[("t", &"a")]),
            _ => Refused::deviates("it is \"old\""),
        })
    }

    fn state(&mut self) -> Value {
        // `drive` sends a map with string keys as a record.
        BTreeMap::from([("level", At("a", 1))]).to_value()
    }

    fn chooses(&self) -> &[&str] {
        &["Leak"]
    }
}

#[test]
fn reports_other_steps_and_known_deviations() {
    if std::env::var_os("TEST_DRIVER").is_some() {
        println!();
        return drive(Deviating).unwrap();
    }
    let requests = r#"{"protocol":"tla-driver","version":1}
{"seq":1,"start":{},"steps":[{"action":"Receive"},{"action":"Fill"},{"action":"Age"}]}
"#;
    let name = "reports_other_steps_and_known_deviations";
    assert_eq!(
        responses(&output_of(name, requests.to_owned())),
        [
            r#"{"protocol":"tla-driver","version":1,"load":false,"together":false,"bigint":true,"ignores":[],"chooses":["Leak"]}"#,
            r##"{"seq":1,"state":{"level":{"#at":[["a",1]]}}}"##,
            r#"{"seq":2,"instead":{"action":"Lag"}}"#,
            r#"{"seq":3,"instead":{"action":"Spill","args":{"t":"a"}}}"#,
            r#"{"seq":4,"deviates":"it is \"old\""}"#,
        ]
    );
}

/// Reads a number and then writes it, without a lock.
#[derive(Default)]
struct Unlocked(AtomicI64);

impl SharedDriver for Unlocked {
    fn start(&mut self, state: &Value) {
        *self.0.get_mut() = state["x"].to();
    }

    fn perform(&self, step: &Step) -> Result<(), Refused> {
        let before = self.0.load(Ordering::Relaxed);
        match step.action.as_str() {
            "Add" => self
                .0
                .store(before + step.args["by"].to::<i64>(), Ordering::Relaxed),
            "Refuse" => return Err(Refused::new("no")),
            other => panic!("no {other}"),
        }
        Ok(())
    }

    fn state(&mut self) -> Value {
        record(&[("x", self.0.get_mut())])
    }
}

#[test]
#[cfg(target_os = "linux")]
fn fails_if_a_thread_cannot_start() {
    // The address space has room for only some of the stacks.
    let script =
        r#"ulimit -v 3000000; echo "$1" | timeout 10 "$0" executes_concurrent_steps --nocapture"#;
    let steps = [r#"{"action":"Refuse"}"#; 4].join(",");
    let request = format!(r#"{{"seq":1,"start":{{"x":0}},"steps":[{{"together":[{steps}]}}]}}"#);
    let output = Command::new("sh")
        .args(["-c", script])
        .arg(std::env::current_exe().unwrap())
        .arg(request)
        .envs([("TEST_DRIVER", "1"), ("RUST_MIN_STACK", "1073741824")])
        .output()
        .unwrap();
    let output = String::from_utf8(output.stdout).unwrap();
    assert!(output.contains(r#"{"seq":2,"error":"cannot start a thread: "#));
}

#[test]
fn executes_concurrent_steps() {
    if std::env::var_os("TEST_DRIVER").is_some() {
        println!();
        return drive(Shared(Unlocked::default())).unwrap();
    }
    let (add, refuse) = (
        r#"{"action":"Add","args":{"by":1}}"#,
        r#"{"action":"Refuse"}"#,
    );
    let requests = format!(
        r#"{{"protocol":"tla-driver","version":1}}
{{"seq":1,"start":{{"x":0}},"steps":[{add},{{"together":[{add},{refuse}]}},{{"together":[{refuse}]}}]}}
{{"seq":6,"steps":[{{"together":[{refuse},{{"action":"Crash"}},{refuse}]}}]}}
"#
    );
    assert_eq!(
        responses(&output_of("executes_concurrent_steps", requests)),
        [
            r#"{"protocol":"tla-driver","version":1,"load":false,"together":true,"bigint":true,"ignores":[],"chooses":[]}"#,
            r#"{"seq":1,"state":{"x":0}}"#,
            r#"{"seq":2,"state":{"x":1}}"#,
            r#"{"seq":3}"#,
            r#"{"seq":4,"refused":"no","state":{"x":2}}"#,
            r#"{"seq":5,"refused":"no","state":{"x":2}}"#,
            r#"{"seq":6,"refused":"no"}"#,
            r#"{"seq":7,"error":"no Crash (tests/tla.rs:N)"}"#,
        ]
    );
    // The first round usually suffices, but on a busy machine steps rarely overlap.
    let request =
        format!(r#"{{"seq":1,"start":{{"x":0}},"steps":[{{"together":[{add},{add}]}}]}}"#);
    let loses_updates = |_| {
        let output = output_of(
            "executes_concurrent_steps",
            format!("{request}\n").repeat(1000),
        );
        output.contains(r#""state":{"x":1}"#)
    };
    assert!((0..20).any(loses_updates));
}

// Test

/// A driver whose state is one number, with steps implemented by a closure.
struct Machine<F>(i64, F);

impl<F: FnMut(&mut i64, &Step) -> Result<(), Refused>> Driver for Machine<F> {
    fn start(&mut self, state: &Value) {
        self.0 = state["x"].to();
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        self.1(&mut self.0, step)
    }

    fn state(&mut self) -> Value {
        record(&[("x", &self.0)])
    }

    fn ignores(&self) -> &[&str] {
        &["Read"]
    }
}

/// `Up` leads from 0 to 1 and from there to 2 or 3, `Jump` from 0 to 3, and `Down` back to 0.
/// `Read` is never enabled.
const GRAPH: &str = r#"{"format":"tla-graph","version":1,"name":"Machine","command":"npx again",
"sources":[{"file":"Machine.tla","sum":"2524c6d2"},{"file":"Machine.cfg","sum":"e40c292c"}],
"actions":["Up","Jump","Down","Read"],"modelValues":[],"initial":["a"],
"steps":{"d":{"action":"Down","args":{}},"j":{"action":"Jump","args":{}},"r":{"action":"Read","args":{}},"u":{"action":"Up","args":{}}},
"states":{
"a":{"values":{"x":0},"next":[["u","b"],["j","d"]]},
"b":{"values":{"x":1},"next":[["u","c"],["u","d"],["d","a"]]},
"c":{"values":{"x":2},"next":[["d","a"]]},
"d":{"values":{"x":3},"next":[["d","a"]],"outside":["u"]}}}"#;

fn correct(x: &mut i64, step: &Step) -> Result<(), Refused> {
    match (step.action.as_str(), *x) {
        ("Read", _) => {}
        ("Up", 1) => *x = step.after.as_ref().expect("there are two outcomes")["x"].to(),
        ("Up", 0) => *x = 1,
        ("Jump", 0) => *x = 3,
        ("Down", 1..) => *x = 0,
        _ => return Err(Refused::new("no")),
    }
    Ok(())
}

/// Runs `replay` on a `Machine` and returns the failure report, or "fine".
fn verdict(name: &str, step: impl FnMut(&mut i64, &Step) -> Result<(), Refused>) -> String {
    let dir = test_dir(name);
    fs::write(dir.join("Machine.tla"), "a\r\n").unwrap();
    fs::write(dir.join("Machine.cfg"), "a").unwrap();
    fs::write(dir.join("graph.json"), GRAPH).unwrap();
    let run = AssertUnwindSafe(|| replay(dir.join("graph.json"), Machine(0, step)));
    catch_unwind(run).map_or_else(|panic| *panic.downcast().unwrap(), |()| "fine".to_owned())
}

#[test]
fn accepts_a_correct_implementation() {
    assert_eq!(verdict("correct", correct), "fine");
}

#[test]
fn reports_a_wrong_state() {
    let report = verdict("state", |x, step| {
        correct(x, step)?;
        *x += i64::from(step.action == "Down" && *x == 0);
        Ok(())
    });
    assert_eq!(
        report,
        "Machine: mismatches between the spec and the implementation: 3

Jump > Down
  the resulting state does not match the spec:
    x: expected 0, actual 1
  (and similar failures)"
    );
}

#[test]
fn reports_accepted_disabled_actions() {
    let report = verdict("forbidden", |x, step| match step.action.as_str() {
        "Down" => {
            *x = 0;
            Ok(())
        }
        _ => correct(x, step),
    });
    let expected = "Machine: mismatches between the spec and the implementation: 1\n\nDown\n  the action is disabled in the spec, but was accepted";
    assert_eq!(report, expected);
}

#[test]
fn reports_state_changes_by_disabled_actions() {
    let report = verdict("values", |x, step| match (step.action.as_str(), *x) {
        ("Jump", 1) => {
            *x = 7;
            Ok(())
        }
        _ => correct(x, step),
    });
    let expected = "Up > Jump\n  the action is disabled in the spec, but was accepted:\n    x: expected 1, actual 7";
    assert!(report.contains(expected), "{report}");
}

#[test]
fn reports_rejected_steps() {
    let report = verdict("refusal", |x, step| match (step.action.as_str(), *x) {
        ("Up", 1) => Err(Refused::new("enough")),
        _ => correct(x, step),
    });
    assert!(
        report.contains("\n\nUp > Up\n  the implementation rejected this step: enough"),
        "{report}"
    );
}

#[test]
fn reports_rejections_that_change_the_state() {
    let report = verdict("change", |x, step| {
        let result = correct(x, step);
        *x += i64::from(result.is_err());
        result
    });
    let expected = "\n\nDown\n  the action is disabled in the spec, but changed the state:\n    x: expected 0, actual 1";
    assert!(report.contains(expected), "{report}");
}

#[test]
fn reports_driver_panics() {
    let report = verdict("panic", |x, step| match *x {
        3 => panic!("three"),
        _ => correct(x, step),
    });
    assert!(
        report.contains("\n\nJump > Read\n  the driver failed: three"),
        "{report}"
    );
}

#[test]
fn reports_steps_that_fail_only_on_a_longer_path() {
    let mut jumps = 0;
    let report = verdict("history", |x, step| {
        correct(x, step)?;
        jumps += i64::from(step.action == "Jump");
        *x += i64::from(step.action == "Jump" && jumps == 1);
        Ok(())
    });
    // The failure does not occur again, so the rejected steps cannot be ruled out as its cause.
    assert!(report.contains("\n\nDown [disabled] > "), "{report}");
    assert!(report.contains(" > Down > Jump\n"), "{report}");
}

#[test]
fn prints_the_command_when_the_spec_has_changed() {
    let dir = test_dir("changed");
    fs::write(dir.join("Machine.tla"), "b").unwrap();
    fs::write(dir.join("graph.json"), GRAPH).unwrap();
    let run = catch_unwind(|| replay(dir.join("graph.json"), Machine(0, correct)));
    let report: String = *run.unwrap_err().downcast().unwrap();
    assert!(
        report.contains("Machine.tla has changed") && report.ends_with("npx again"),
        "{report}"
    );
}

#[test]
fn reports_a_missing_source_unless_all_are_missing() {
    let dir = test_dir("missing");
    fs::write(dir.join("graph.json"), GRAPH).unwrap();
    replay(dir.join("graph.json"), Machine(0, correct));
    fs::write(dir.join("Machine.cfg"), "a").unwrap();
    let run = catch_unwind(|| replay(dir.join("graph.json"), Machine(0, correct)));
    let report: String = *run.unwrap_err().downcast().unwrap();
    assert!(report.contains("Machine.tla is missing"), "{report}");
}

/// A spec that keeps only the newest message.
const NEWEST: &str = r#"{"format":"tla-graph","version":1,"name":"Newest","command":"","sources":[],"initial":["s0"],"steps":{},
"chosen":{"R1":{"action":"Receive","args":{"m":1}},"R2":{"action":"Receive","args":{"m":2}}},
"states":{"s0":{"values":{"seen":0},"next":[["R1","s1"],["R2","s2"]]},
"s1":{"values":{"seen":1},"next":[["R2","s2"]],"forbidden":["R1"]},
"s2":{"values":{"seen":2},"next":[],"forbidden":["R1"]}}}"#;

struct Newest {
    seen: i64,
    accepts_stale: bool,
}

impl Driver for Newest {
    fn start(&mut self, _: &Value) {
        self.seen = 0;
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        let message = step.args["m"].to();
        if message > self.seen || self.accepts_stale {
            self.seen = message;
        }
        Ok(())
    }

    fn state(&mut self) -> Value {
        record(&[("seen", &self.seen)])
    }
}

#[test]
fn old_messages_may_be_ignored() {
    let file = test_dir("newest").join("graph.json");
    fs::write(&file, NEWEST).unwrap();
    let run = |accepts_stale| {
        let driver = Newest {
            seen: 0,
            accepts_stale,
        };
        catch_unwind(|| replay(&file, driver)).map_err(|panic| *panic.downcast::<String>().unwrap())
    };
    assert_eq!(run(false), Ok(()));
    let report = run(true).unwrap_err();
    assert!(
        report.contains("Receive(m = 2) > Receive(m = 1)"),
        "{report}"
    );
}
