//! Tests that a program implements its TLA+ spec.
//!
//! - [`validate`] fails a test if the traces that it records do not conform to the spec.
//! - [`Trace`] records a trace, in a test or in production.
//! - [`replay`] and [`drive`] run model-based tests through a [`Driver`].
//!
//! With the `serde` feature, `Serde` records any value that implements `Serialize`.

// Projects also copy tla.rs, so it must not depend on a feature or on another file.
mod tla;
pub use tla::*;

// These shadow the functions of tla.rs, whose documentation applies.
#[cfg(all(unix, not(any(doc, miri))))]
mod exit_handler;
#[cfg(all(unix, not(any(doc, miri))))]
pub use exit_handler::{validate, validate_async, validate_examples};

#[cfg(feature = "serde")]
mod serializer;
#[cfg(feature = "serde")]
pub use serializer::Serde;
