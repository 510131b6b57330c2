//! Tests what is specific to Rust in `validate`. They run in the project that the README creates.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::{future, mem, thread};

use tla_conformance::{Test, Trace, TraceOptions, validate, validate_async, validate_examples};

fn start(test: &Test) -> Trace {
    test.trace(TraceOptions {
        spec: "Lru",
        ..TraceOptions::default()
    })
}

/// Records a step that conforms only if `stored` is 1.
fn put(trace: &Trace, stored: u8) {
    trace.step("Put", &[("key", &1)], &[("keys", &[stored])]);
}

struct PutOnDrop(Trace);

impl Drop for PutOnDrop {
    fn drop(&mut self) {
        put(&self.0, 2);
    }
}

fn validated_trace() -> Trace {
    let mut kept = None;
    validate(|test| put(kept.insert(start(&test)), 1));
    kept.unwrap()
}

#[test]
#[should_panic(expected = "diverges")]
fn leaked_handles_and_an_ignored_result_do_not_hide_a_divergence() {
    let _ = validate(|test| {
        let trace = Arc::new(start(&test));
        put(&trace, 2);
        mem::forget((trace, test));
        Ok::<(), ()>(())
    });
}

#[test]
#[should_panic(expected = "the body failed")]
fn an_empty_trace_does_not_hide_a_panic() {
    validate::<()>(|_| panic!("the body failed"));
}

#[test]
#[should_panic(expected = "diverges")]
fn a_step_during_unwinding_is_validated() {
    validate::<()>(|test| {
        let _guard = PutOnDrop(start(&test));
        panic!("the body failed");
    });
}

#[test]
fn the_error_of_the_body_is_returned() {
    let result = validate(|test| {
        put(&start(&test), 1);
        Err::<(), _>("full")
    });
    assert_eq!(result, Err("full"));
}

#[test]
#[should_panic(expected = "TLA+")]
fn a_late_step_panics() {
    put(&validated_trace(), 1);
}

#[test]
#[should_panic(expected = "the first panic")]
fn a_late_step_during_unwinding_does_not_abort() {
    let _guard = PutOnDrop(validated_trace());
    panic!("the first panic");
}

#[test]
#[should_panic(expected = "TLA+")]
fn a_late_trace_panics() {
    let mut kept = None;
    validate(|test| put(&start(kept.insert(test)), 1));
    start(&kept.unwrap());
}

#[test]
#[should_panic(expected = "TLA+")]
fn a_detached_thread_that_keeps_recording_fails_the_test() {
    validate(|test| {
        let trace = start(&test);
        // The thread is certain to run while this many steps are validated.
        (0..5000).for_each(|_| put(&trace, 1));
        thread::spawn(move || {
            loop {
                put(&trace, 1)
            }
        });
    });
}

#[test]
#[should_panic(expected = "TLA+")]
fn a_trace_that_cannot_start_fails_the_test() {
    validate(|test| {
        put(&start(&test), 1);
        let _ = test.trace(TraceOptions {
            constants: &[("#", &1)],
            ..TraceOptions::default()
        });
    });
}

#[test]
fn parallel_rows_get_their_own_verdicts() {
    let rows = [1, 2, 2, 1, 2, 1];
    let threads = rows.map(|row| thread::spawn(move || validate(|test| put(&start(&test), row))));
    assert_eq!(
        threads.map(|thread| thread.join().is_ok()),
        rows.map(|row| row == 1)
    );
}

async fn only_the_wrong_task_fails() {
    let run = |stored| {
        tokio::spawn(validate_async(move |test| async move {
            tokio::spawn(async move { put(&start(&test), stored) }).await
        }))
    };
    run(1).await.unwrap().unwrap();
    let panic = run(2).await.unwrap_err().into_panic();
    assert!(panic.downcast::<String>().unwrap().contains("diverges"));
}

#[tokio::test]
async fn current_thread_runtime() {
    only_the_wrong_task_fails().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn multi_thread_runtime() {
    only_the_wrong_task_fails().await;
}

#[tokio::test]
#[should_panic(expected = "the body failed")]
async fn the_panic_of_a_future_is_resumed() {
    validate_async::<(), _>(|_| async { panic!("the body failed") }).await;
}

#[test]
#[should_panic(expected = "TLA+")]
fn a_future_that_is_not_awaited_fails() {
    let _ = validate_async(|_| future::ready(()));
}

#[test]
fn some_examples_may_be_empty() {
    validate_examples(|examples| {
        examples.validate(|_| ());
        examples.validate(|test| put(&start(&test), 1));
        examples.validate(|test| drop(start(&test)));
    });
}

#[test]
#[should_panic(expected = "TLA+")]
fn not_all_examples_may_be_empty() {
    validate_examples(|examples| examples.validate(|test| drop(start(&test))));
}

#[test]
#[should_panic(expected = "diverges")]
fn a_failed_example_cannot_be_ignored() {
    validate_examples(|examples| {
        for stored in [1, 2, 1] {
            let example = || examples.validate(|test| put(&start(&test), stored));
            let _ = catch_unwind(AssertUnwindSafe(example));
        }
    });
}
