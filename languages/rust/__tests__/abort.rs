//! Records invalid values in a program that ends at its first panic, as with `panic = "abort"`.

use tla_conformance::{Digits, Serde, Trace, TraceOptions, record};

fn main() {
    std::panic::set_hook(Box::new(|_| std::process::abort()));
    let options = || TraceOptions {
        spec: "Meter",
        file: Some("run.ndjson".into()),
        ..TraceOptions::default()
    };
    let load = Serde(0.5);
    let _ = Trace::new(TraceOptions {
        constants: &[("Limit", &load)],
        ..options()
    });
    let trace = Trace::new(options());
    trace.step("Read", &[("load", &load)], &[]);
    trace.step("Read", &[("load", &Digits(1.0))], &[]);
    trace.step("Read", &[], &[("loads", &[Digits("many")])]);
    trace.step("Read", &[], &[("meter", &record(&[("load", &load)]))]);
    trace.begin("Read", &[("load", &load)]).end();
    trace.begin("", &[("load", &load)]).end_as("Read", &[], &[]);
}
