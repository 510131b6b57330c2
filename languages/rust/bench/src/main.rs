//! Benchmarks for recording, with one `tracing` line as the baseline, and for the driver protocol
//! and `replay`.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::hint::black_box;
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::time::Instant;

use tla_conformance::{
    self as tla, Driver, Fields, Refused, Step, Trace, TraceOptions, Value, record,
};

const FOLDER: &str = env!("CARGO_MANIFEST_DIR");

fn main() {
    if std::env::args().nth(1).as_deref() == Some("drive") {
        return tla::drive(Ring(0)).expect("the pipes are open");
    }
    let items = vec!["a".to_owned(), "b".to_owned(), "c".to_owned()];
    let file = |name: &str| format!("{FOLDER}/target/{name}");
    for _ in 0..3 {
        let trace = |file: Option<String>, node| {
            let file = file.map(Into::into);
            Trace::new(TraceOptions {
                spec: "Queue",
                file,
                node,
                keep: Some(0),
                ..Default::default()
            })
        };
        let (off, on) = (trace(None, None), trace(Some(file("run.ndjson")), None));
        let node = trace(Some(file("node.ndjson")), Some("n1"));
        for (name, trace, count) in [
            ("off", &off, 100_000_000),
            ("recorded", &on, 200_000),
            ("recorded, with a node", &node, 200_000),
        ] {
            let state: Fields = &[("items", &items), ("open", &true)];
            measure(&format!("step, {name}"), count, || {
                black_box(trace).step("Put", &[("item", &items[0])], state);
            });
            measure(&format!("call, {name}"), count, || {
                let call = black_box(trace).begin("Put", &[("item", &items[0])]);
                call.end_as("", &[], state);
            });
        }
        let log = || Mutex::new(File::create(file("tracing.log")).expect("a file"));
        let line = || tracing::info!(item = items[0], items = ?items, open = true, "Put");
        let json = tracing_subscriber::fmt().json().with_writer(log()).finish();
        tracing::subscriber::with_default(json, || measure("tracing, JSON", 200_000, line));
        let plain = tracing_subscriber::fmt()
            .with_ansi(false)
            .with_writer(log())
            .finish();
        tracing::subscriber::with_default(plain, || measure("tracing, plain", 200_000, line));
    }
    measure_driver();
    measure_test();
}

/// Takes the best of many short runs, to reduce noise from other processes.
fn measure(name: &str, count: u32, mut call: impl FnMut()) {
    let run = || {
        let begin = Instant::now();
        (0..count / 1000).for_each(|_| call());
        begin.elapsed()
    };
    let best = std::iter::repeat_with(run)
        .take(1000)
        .min()
        .expect("at least one run");
    println!(
        "{name}: {:.1} ns",
        best.as_secs_f64() * 1e9 / f64::from(count / 1000)
    );
}

/// A counter that `Next` increments, wrapping from 1,999 to 0.
struct Ring(u32);

impl Driver for Ring {
    fn start(&mut self, state: &Value) {
        self.0 = state["x"].to();
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        if step.action != "Next" {
            return Err(Refused::new("disabled"));
        }
        self.0 = (self.0 + 1) % 2000;
        Ok(())
    }

    fn state(&mut self) -> Value {
        record(&[("x", &self.0)])
    }
}

fn measure_driver() {
    let mut child = Command::new(std::env::current_exe().expect("a path"))
        .arg("drive")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut input = child.stdin.take().expect("a pipe");
    let mut output = BufReader::new(child.stdout.take().expect("a pipe"));
    let steps = vec![r#"{"action":"Next","args":{"by":"one"}}"#; 100].join(",");
    let begin = Instant::now();
    for request in 0..2000 {
        writeln!(
            input,
            r#"{{"seq":{},"start":{{"x":0}},"steps":[{steps}]}}"#,
            request * 101 + 1
        )
        .expect("it reads");
        let mut answer = String::new();
        for _ in 0..101 {
            output.read_line(&mut answer).expect("it answers");
        }
    }
    println!(
        "driver: {:.0} steps per second",
        200_000.0 / begin.elapsed().as_secs_f64()
    );
    drop(input);
    child.wait().expect("it ends");
}

/// A cycle of 2,000 states, each with 20 disabled actions.
fn measure_test() {
    let mut steps = String::from(r#""n":{"action":"Next","args":{}}"#);
    for number in 0..20 {
        let _ = write!(
            steps,
            r#","f{number}":{{"action":"Forbidden","args":{{"number":{number}}}}}"#
        );
    }
    let state = |x| {
        format!(
            r#""{x}":{{"values":{{"x":{x}}},"next":[["n","{}"]]}}"#,
            (x + 1) % 2000
        )
    };
    let states: Vec<String> = (0..2000).map(state).collect();
    let graph = format!(
        r#"{{"format":"tla-graph","version":1,"name":"Ring","sources":[],"initial":["0"],"steps":{{{steps}}},"states":{{{}}}}}"#,
        states.join(",")
    );
    let file = format!("{FOLDER}/target/ring.json");
    fs::write(&file, graph).expect("a file");
    let begin = Instant::now();
    tla::replay(file, Ring(0));
    println!(
        "test of 2,000 steps and 40,000 forbidden ones: {:.0?}",
        begin.elapsed()
    );
}
