//! Tests a copy of the client, which has no exit handler, with a spec that is named by options.
//! The project adds the module `tla`.

fn record_a_late_step(flags: &[&str]) {
    let flags = [&["--spec", "../Lru.tla", "--cfg", "../Lru.cfg"], flags].concat();
    let put = |trace: &tla::Trace| trace.step("Put", &[("key", &1)], &[]);
    let options = tla::TraceOptions {
        spec: "Lru",
        ..Default::default()
    };
    let mut kept = None;
    tla::validate(|test| drop(put(kept.insert(test.trace_with(options, &flags)))));
    let _ = std::thread::spawn(move || put(&kept.unwrap())).join();
}

#[test]
fn in_doubt() {
    record_a_late_step(&[]);
}

#[test]
fn acknowledged() {
    record_a_late_step(&["--acknowledge", "TRC078"]);
}
