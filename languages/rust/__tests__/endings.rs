// The ways to end a test. endings.sh appends this file to scenarios.rs.

use std::any::Any;
use std::cell::Cell;
use std::future::{self, Future};
use std::sync::Arc;
use std::task::{Context, Wake};
use std::{env, fs, process, thread};

use tla_conformance::{validate_async, validate_examples};

fn record(test: &Test) -> Trace {
    interpret(&env::var("SCENARIO").unwrap(), test).remove(0)
}

/// The message has a word that the explanation of a divergence has too.
fn record_and_panic(test: Test) {
    record(&test);
    panic!("the body failed: no owner");
}

fn poll_once(future: impl Future<Output = ()>) {
    struct Idle;
    impl Wake for Idle {
        fn wake(self: Arc<Self>) {}
    }
    let waker = Arc::new(Idle).into();
    let _ = Box::pin(future)
        .as_mut()
        .poll(&mut Context::from_waker(&waker));
}

struct RecordOnDrop(Test);

impl Drop for RecordOnDrop {
    fn drop(&mut self) {
        record(&self.0);
    }
}

#[test]
fn panic() {
    validate(record_and_panic);
}

#[test]
#[should_panic(expected = "owner")]
fn expected_panic() {
    validate(record_and_panic);
}

#[test]
#[should_panic(expected = "owner")]
fn expected_panic_is_missing() {
    validate(|test| drop(record(&test)));
}

#[test]
#[should_panic(expected = "owner")]
fn expected_panic_in_future() {
    poll_once(validate_async(|test| async { record_and_panic(test) }));
}

#[test]
#[should_panic(expected = "owner")]
fn expected_panic_before_future() {
    poll_once(validate_async(|test| future::ready(record_and_panic(test))));
}

#[test]
#[should_panic(expected = "owner")]
fn expected_panic_after_examples() {
    validate_examples::<()>(|examples| {
        let _ = std::panic::catch_unwind(|| examples.validate(record_and_panic));
        panic!("minimal failing input: owner");
    });
}

#[test]
#[should_panic]
fn any_expected_panic() {
    validate(record_and_panic);
}

#[test]
fn error_result() -> Result<(), &'static str> {
    validate(|test| {
        record(&test);
        Err("the body failed")
    })
}

#[test]
fn exit() {
    validate::<()>(|test| {
        record(&test);
        process::exit(0)
    });
}

#[test]
fn exit_in_future() {
    poll_once(validate_async(|test| async move {
        record(&test);
        process::exit(0)
    }));
}

#[test]
fn dropped_future() {
    poll_once(validate_async(|test| async {
        let _guard = RecordOnDrop(test);
        future::pending().await
    }));
}

#[test]
fn dropped_future_in_detached_task() {
    let _ = thread::spawn(dropped_future).join();
}

#[test]
fn steps_in_cleanup() {
    validate(|test| {
        let _guard = RecordOnDrop(test);
    });
}

#[test]
fn step_after_the_end() {
    let mut trace = None;
    validate(|test| trace = Some(record(&test)));
    let _ = thread::spawn(|| trace.unwrap().step("Claim", &[], &[])).join();
}

/// Runs a first test while a variable names a directory that is removed afterwards.
fn record_after_changing(name: &str) {
    let original = env::var_os(name).unwrap();
    let directory = env::temp_dir().join("temporary");
    fs::create_dir_all(&directory).unwrap();
    env::set_var(name, &directory);
    let _ = thread::spawn(|| validate(|test| drop(interpret("nodes_in_turn", &test)))).join();
    env::set_var(name, original);
    fs::remove_dir_all(directory).unwrap();
    validate(|test| drop(record(&test)));
}

#[test]
fn changed_environment() {
    record_after_changing("PATH");
}

#[test]
fn removed_temporary_directory() {
    record_after_changing("TMPDIR");
}

#[test]
#[should_panic(expected = "diverges")]
fn expected_divergence() {
    validate(|test| drop(record(&test)));
}

#[test]
#[should_panic(expected = "diverges")]
fn expected_divergence_is_inconclusive() {
    validate(|test| {
        record(&test);
        interpret("inconclusive", &test);
    });
}

#[test]
fn caught_panic() {
    let _ = std::panic::catch_unwind(panic);
}

#[test]
fn exit_in_another_thread() {
    validate(|test| {
        record(&test);
        let _ = thread::spawn(|| process::exit(0)).join();
    });
}

#[test]
fn leaked_future() {
    std::mem::forget(validate_async(|test| future::ready(drop(record(&test)))));
}

#[test]
#[should_panic(expected = "the body failed")]
fn future_dropped_by_expected_panic() {
    let _future = validate_async(|test| future::ready(drop(record(&test))));
    panic!("the body failed");
}

#[test]
#[should_panic(expected = "diverges from Chair at Leave")]
fn expected_report() {
    validate(|test| drop(record(&test)));
}

thread_local! {
    static LOCAL: Cell<Option<Box<dyn Any>>> = Cell::default();
}

struct StepOnDrop(Trace);

impl Drop for StepOnDrop {
    fn drop(&mut self) {
        self.0.step("Claim", &[], &[]);
    }
}

#[test]
fn step_in_thread_local() {
    validate(|test| LOCAL.set(Some(Box::new(StepOnDrop(record(&test))))));
}

#[test]
fn step_in_thread_local_at_exit() {
    step_in_thread_local();
    process::exit(0);
}

#[test]
fn future_in_thread_local() {
    let future = validate_async(|test| future::ready(drop(record(&test))));
    LOCAL.set(Some(Box::new(future)));
}

#[test]
fn background_steps() {
    validate(|test| {
        let trace = record(&test);
        thread::spawn(move || {
            for action in ["Claim", "Leave"].iter().cycle() {
                trace.step(action, &[("n", &"n1")], &[]);
            }
        });
    });
}
