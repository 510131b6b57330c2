//! Fails a test run after the harness has printed its results. Only a validation installs the
//! handler, so a program that just records is not affected.

use std::ffi::c_int;
use std::future::Future;
use std::io::{self, Write};
use std::process::{self, Termination};
use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use crate::tla::{self, Examples, Test};

/// Runs the body of a test, and panics unless its traces conform.
#[track_caller]
pub fn validate<T: Termination>(body: impl FnOnce(Test) -> T) -> T {
    install();
    tla::validate(body)
}

/// Like [`validate`], for any async runtime.
#[track_caller]
pub fn validate_async<T: Termination, F: Future<Output = T>>(
    body: impl FnOnce(Test) -> F,
) -> impl Future<Output = T> {
    install();
    tla::validate_async(body)
}

/// Runs a property-based test, which calls [`Examples::validate`] for each generated example.
#[track_caller]
pub fn validate_examples<T: Termination>(body: impl FnOnce(&Examples) -> T) -> T {
    install();
    tla::validate_examples(body)
}

/// The process that installed the handler, which a forked child inherits.
static OWNER: OnceLock<u32> = OnceLock::new();

fn install() {
    OWNER.get_or_init(|| {
        register();
        tla::HAS_EXIT_HANDLER.store(true, Ordering::SeqCst);
        process::id()
    });
}

/// Only glibc passes the exit status, which lets the handler skip a run that fails anyway.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
fn register() {
    use std::ffi::c_void;
    unsafe extern "C" {
        fn on_exit(handler: extern "C" fn(c_int, *mut c_void), argument: *mut c_void) -> c_int;
    }
    extern "C" fn handler(status: c_int, _: *mut c_void) {
        if status == 0 {
            finish_run();
        }
    }
    // SAFETY: the declaration matches stdlib.h, and the handler ignores the pointer.
    unsafe { on_exit(handler, std::ptr::null_mut()) };
}

#[cfg(not(all(target_os = "linux", target_env = "gnu")))]
fn register() {
    unsafe extern "C" {
        fn atexit(handler: extern "C" fn()) -> c_int;
    }
    // SAFETY: the declaration matches stdlib.h.
    unsafe { atexit(finish_run) };
}

extern "C" fn finish_run() {
    unsafe extern "C" {
        fn _exit(status: c_int) -> !;
    }
    if OWNER.get() != Some(&process::id()) {
        return;
    }
    let failures = tla::failures_at_exit();
    for failure in &failures {
        let _ = writeln!(io::stderr(), "tla: {failure}");
    }
    if !failures.is_empty() {
        // SAFETY: unlike `exit`, `_exit` may be called in an exit handler.
        unsafe { _exit(101) }
    }
}
