//! Runs the transition table in TABLE, whose lines are FROM ACTION TO N ACCEPTED.

#[allow(dead_code)]
mod tla;

use std::env;

use tla::{record, Driver, Refused, Step, Value};

struct Machine<'a> {
    rows: Vec<Vec<&'a str>>,
    at: &'a str,
    n: u32,
}

impl Driver for Machine<'_> {
    fn start(&mut self, _state: &Value) {
        (self.at, self.n) = ("0", 0);
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        let row = self.rows.iter().find(|row| row[0] == self.at && row[1] == step.action).unwrap();
        (self.at, self.n) = (row[2], row[3].parse().unwrap());
        if row[4] == "0" {
            return Err(Refused::new("no"));
        }
        Ok(())
    }

    fn state(&mut self) -> Value {
        record(&[("n", &self.n)])
    }
}

fn main() {
    let table = env::var("TABLE").unwrap();
    let rows = table.lines().map(|line| line.split(' ').collect()).collect();
    tla::replay(env::args().nth(1).unwrap(), Machine { rows, at: "0", n: 0 });
}
