//! A driver that echoes each value it receives as its state, and records it.

#[allow(dead_code)]
mod tla;
use tla::{record, Digits, Driver, Refused, Step, ToValue, Trace, TraceOptions, Value};

struct Echo { trace: Trace, v: Value }

impl Driver for Echo {
    fn start(&mut self, state: &Value) { self.v = state["v"].clone(); }
    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        let v = &step.args["v"];
        self.v = match step.action.as_str() {
            "Signed" => v.to::<i128>().to_value(),
            "Unsigned" => v.to::<u128>().to_value(),
            "Large" => v.to::<Digits<String>>().to_value(),
            _ => v.clone(),
        };
        self.trace.step(&step.action, &[("v", &self.v)], &[("v", &self.v)]);
        Ok(())
    }
    fn state(&mut self) -> Value { record(&[("v", &self.v)]) }
}

fn main() {
    let file = std::env::var_os("TLA_TRACE");
    let trace = Trace::new(TraceOptions { spec: "Echo", file, ..Default::default() });
    tla::drive(Echo { trace, v: record(&[]) }).unwrap();
}
