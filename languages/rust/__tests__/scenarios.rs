//! Interprets the scenarios that all test integrations share. scenarios.sh appends a test for each.

use tla_conformance::{Test, Trace, TraceOptions, validate};

fn interpret(name: &str, test: &Test) -> Vec<Trace> {
    let scenario = std::fs::read_to_string(format!("scenarios/{name}.txt")).unwrap();
    let mut traces = Vec::new();
    for line in scenario.lines() {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["trace", project, node] => {
                let options = TraceOptions {
                    spec: "Chair",
                    node: (node != "-").then_some(node),
                    ..TraceOptions::default()
                };
                traces.push(match project {
                    "-" => test.trace(options),
                    _ => test.trace_with(options, &["--project", project]),
                });
            }
            ["step", index, action, value] => {
                traces[index.parse::<usize>().unwrap()].step(action, &[("n", &value)], &[]);
            }
            _ => panic!("unknown line: {line}"),
        }
    }
    traces
}
