//! Implements Stock.tla, with a lock unless LOCK=no. If RUNS is set, records that many runs of
//! three threads. Otherwise acts as a driver.

#[allow(dead_code)]
mod tla;
use std::sync::atomic::{AtomicI32, Ordering::Relaxed};
use std::{env, sync::Mutex, thread};
use tla::{record, Refused, Shared, SharedDriver, Step, Trace, TraceOptions, Value};

struct Shelf { lock: Option<Mutex<()>>, parcels: AtomicI32, taken: AtomicI32 }

impl Shelf {
    fn new() -> Self {
        let lock = (env::var("LOCK").as_deref() != Ok("no")).then(Mutex::default);
        Self { lock, parcels: 0.into(), taken: 0.into() }
    }

    fn change(&self, action: &str) -> bool {
        let _held = self.lock.as_ref().map(Mutex::lock);
        let parcels = self.parcels.load(Relaxed);
        match action {
            "Bring" if parcels < 3 => self.parcels.store(parcels + 1, Relaxed),
            "Take" if parcels > 0 => {
                self.parcels.store(parcels - 1, Relaxed);
                self.taken.store(self.taken.load(Relaxed) + 1, Relaxed);
            }
            _ => return false,
        }
        true
    }
}

impl SharedDriver for Shelf {
    fn start(&mut self, _: &Value) { *self = Self::new(); }
    fn perform(&self, step: &Step) -> Result<(), Refused> {
        self.change(&step.action).then_some(()).ok_or_else(|| Refused::new("full, or empty"))
    }
    fn state(&mut self) -> Value {
        record(&[("parcels", &self.parcels.load(Relaxed)), ("taken", &self.taken.load(Relaxed))])
    }
}

fn main() {
    let Ok(runs) = env::var("RUNS") else { return tla::drive(Shared(Shelf::new())).unwrap() };
    for run in 0..runs.parse::<usize>().unwrap() {
        let file = Some(format!("{run}.ndjson").into());
        let trace = &Trace::new(TraceOptions { spec: "Stock", file, ..Default::default() });
        let shelf = &Shelf::new();
        thread::scope(|threads| {
            for number in 0..3 {
                threads.spawn(move || {
                    for turn in 0..20 {
                        let action = ["Bring", "Take"][(number + turn / (1 + run % 4)) % 2];
                        let call = trace.begin(action, &[]);
                        let is_done = shelf.change(action);
                        thread::yield_now();
                        if is_done { call.end() } else { call.had_no_effect() }
                    }
                });
            }
        });
    }
}
