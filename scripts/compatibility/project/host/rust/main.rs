mod tla;

fn main() {
    for action in ["Wait", "Acquire"] {
        let outcome = std::panic::catch_unwind(|| {
            tla::validate(|test| {
                let trace = test.trace(tla::TraceOptions { spec: "Lock", ..Default::default() });
                trace.step("Acquire", &[("c", &"c1")], &[]);
                trace.step(action, &[("c", &"c2")], &[]);
            })
        });
        println!("{}: Test{action}", if outcome.is_ok() { "PASS" } else { "FAIL" });
    }
}
