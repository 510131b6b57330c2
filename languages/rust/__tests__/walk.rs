//! Implements Tanks.tla. ODD selects one of the scenarios in walks.json.

#[allow(dead_code)]
mod tla;

use std::collections::BTreeMap;
use std::{env, process, thread, time::Duration};

use tla::{record, At, Driver, Refused, Step, Value};

struct Tanks {
    odd: String,
    level: BTreeMap<String, u32>,
    last: String,
}

impl Tanks {
    fn fill(&mut self, tank: String, level: u32) -> Result<(), Refused> {
        let mut level = level;
        if level == 2 && tank == "b" {
            match self.odd.as_str() {
                "throws" => panic!("no such pump"),
                "exits" => process::exit(3),
                "exits with status 0" => process::exit(0),
                "aborts" => process::abort(),
                "segfaults" => unsafe { (8 as *mut u8).write_volatile(1) },
                "overflows its stack" => return self.fill(tank, level),
                "hangs" => thread::sleep(Duration::from_secs(1000)),
                "deviates" | "deviates and loads" => return Err(Refused::deviates("the second tank is never full")),
                "reaches a wrong state" => level = 1,
                _ => {}
            }
        }
        if level > 2 && self.level[&tank] == 2 && self.odd.starts_with("spills") {
            let is_empty = tank == "b" && self.odd == "spills too much";
            self.set(true, &tank, u32::from(!is_empty), "spill")?;
            return Err(Refused::instead("Spill", &[("t", &tank)]));
        }
        if level > 2 && self.odd == "deviates at a disabled action" {
            return Err(Refused::deviates("it overflows"));
        }
        let can = level <= 2 || (tank == "b" && self.odd == "accepts a disabled action");
        self.set(can, &tank, level, "fill")?;
        match self.odd.as_str() {
            "reports a stale deviation" => Err(Refused::deviates("it was slow")),
            "reports the requested step as instead" => Err(Refused::instead("Fill", &[])),
            "rejects a step but executes it" if tank == "b" => Err(Refused::new("no")),
            _ => Ok(()),
        }
    }

    fn set(&mut self, can: bool, tank: &str, level: u32, last: &'static str) -> Result<(), Refused> {
        if !can {
            return Err(Refused::new(""));
        }
        self.level.insert(tank.to_owned(), level);
        self.last = last.to_owned();
        Ok(())
    }
}

impl Driver for Tanks {
    fn start(&mut self, state: &Value) {
        self.level = state["level"].to();
        self.last = state["last"].to();
    }

    fn loads(&self) -> bool {
        self.odd == "deviates and loads"
    }

    fn perform(&mut self, step: &Step) -> Result<(), Refused> {
        if step.action == "Leak" {
            let asked: Option<String> = step.args.field("t").filter(|_| self.odd == "leaks from the requested tank");
            let is_asked = |tank: &String| asked.as_ref().map_or(true, |asked| asked == tank);
            let full = self.level.iter().find(|(tank, level)| **level > 0 && is_asked(tank));
            let Some((tank, level)) = full.map(|(tank, level)| (tank.clone(), *level)) else {
                return Err(Refused::new("no"));
            };
            return self.set(true, &tank, level - 1, "leak");
        }
        let tank: String = step.args["t"].to();
        let now = self.level[&tank];
        if step.action == "Spill" {
            return self.set(now == 2, &tank, 1, "spill");
        }
        self.fill(tank, now + step.args["by"].to::<u32>())
    }

    fn state(&mut self) -> Value {
        if self.odd == "hides its choice" {
            return record(&[("last", &self.last)]);
        }
        if self.odd == "reports a partial state" {
            return record(&[("level", &At("b", self.level["b"]))]);
        }
        record(&[("level", &self.level), ("last", &self.last)])
    }

    fn chooses(&self) -> &[&str] {
        match self.odd.as_str() {
            "does not declare its choice" | "leaks from the requested tank" => &[],
            _ => &["Leak"],
        }
    }
}

fn main() -> std::io::Result<()> {
    let odd = env::var("ODD").unwrap_or_default();
    let tanks = Tanks { odd, level: BTreeMap::new(), last: String::new() };
    let Some(graph) = env::args().nth(1) else {
        return tla::drive(tanks);
    };
    tla::replay(graph, tanks);
    println!("conforms");
    Ok(())
}
