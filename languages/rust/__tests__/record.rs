//! Records a trace configured by environment variables, between two stdout lines.

#[allow(dead_code)]
mod tla;
use std::env;
use tla::{Trace, TraceOptions};

fn number(name: &str) -> Option<usize> {
    env::var(name).ok()?.parse().ok()
}

fn main() {
    println!("before");
    let trace = Trace::new(TraceOptions {
        spec: "Lock",
        file: env::var_os("TLA_TRACE"),
        max_bytes: number("MAX_BYTES").map_or(100 << 20, |bytes| bytes as u64),
        keep: number("KEEP"),
        ..Default::default()
    });
    let client = "c".repeat(number("SIZE").unwrap_or(1));
    for _ in 0..number("STEPS").unwrap_or(1) {
        trace.step("Acquire", &[("c", &client)], &[]);
    }
    for word in env::var("NUMBERS").unwrap_or_default().split_whitespace() {
        match word.parse::<i64>() {
            Ok(signed) => trace.step("Acquire", &[("c", &signed)], &[]),
            Err(_) => trace.step("Acquire", &[("c", &word.parse::<u64>().unwrap())], &[]),
        };
    }
    if number("CALLS").is_some() {
        let first = trace.begin("Acquire", &[("c", &"a")]);
        trace.begin("", &[]).end_as("Acquire", &[("c", &"b")], &[]);
        trace.step("Acquire", &[("c", &"c")], &[]);
        first.end();
        trace.begin("Acquire", &[("c", &"d")]).had_no_effect();
        trace.begin("", &[]).end_as("", &[], &[("holder", &"a")]);
        let asked = trace.begin("Acquire", &[("c", &"f")]);
        asked.end_as("", &[], &[("holder", &"f")]);
        let asked = trace.begin("Acquire", &[("c", &"x")]);
        asked.end_as("", &[("c", &"g")], &[]);
        drop(trace.begin("Acquire", &[("c", &"e")]));
    }
    if number("INHERIT").is_some() {
        let mut key = vec!["a"];
        let read = trace.begin("", &[("k", &key), ("v", &0)]);
        key[0] = "changed";
        read.end_as("Read", &[("v", &1)], &[]);
        trace.begin("", &[("k", &"b")]).end_as("Read", &[], &[]);
        let read = trace.begin("", &[("k", &"c")]);
        read.end_as("", &[], &[("holder", &"c")]);
        trace.begin("", &[("k", &"d")]).end();
        trace.begin("", &[("k", &"e")]).had_no_effect();
        let read = trace.begin("", &[("k", &0), ("k", &1)]);
        read.end_as("Read", &[("v", &2)], &[]);
        trace.begin("", &[]).end_as("", &[("v", &3)], &[]);
    }
    drop(trace);
    println!("after");
}
