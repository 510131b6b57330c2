//! An example queue, and the driver that connects it to its spec, `BoundedQueue.tla`.

use std::collections::VecDeque;
use std::env;
use std::sync::{Mutex, MutexGuard};

use tla_conformance::{Driver, Refused, Step, Value, record};

/// A thread-safe FIFO queue with a capacity of three.
#[derive(Default)]
pub struct Queue(Mutex<VecDeque<String>>);

impl Queue {
    pub fn put(&self, item: String) -> Result<(), &'static str> {
        let mut items = self.lock();
        if items.len() == 3 {
            return Err("the queue is full");
        }
        items.push_back(item);
        Ok(())
    }

    pub fn take(&self) -> Result<String, &'static str> {
        let mut items = self.lock();
        // A seeded bug, to verify that the checks catch it.
        let item = if env::var("CONFORMANCE_MUTANT").as_deref() == Ok("last-first") {
            items.pop_back()
        } else {
            items.pop_front()
        };
        item.ok_or("the queue is empty")
    }

    pub fn items(&self) -> VecDeque<String> {
        self.lock().clone()
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<String>> {
        self.0.lock().expect("no thread panics with the lock")
    }
}

#[derive(Default)]
pub struct QueueDriver {
    queue: Queue,
    /// The spec's `taken` variable: the result of the last `Take`.
    taken: Vec<String>,
}

impl Driver for QueueDriver {
    fn start(&mut self, _state: &Value) {
        *self = Self::default();
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        match step.action.as_str() {
            "Put" => {
                let item = step.args["item"].to();
                self.queue.put(item).map_err(Refused::new)?;
            }
            "Take" => self.taken = vec![self.queue.take().map_err(Refused::new)?],
            other => panic!("there is no action {other}"),
        }
        Ok(())
    }

    fn state(&mut self) -> Value {
        record(&[("items", &self.queue.items()), ("taken", &self.taken)])
    }
}
