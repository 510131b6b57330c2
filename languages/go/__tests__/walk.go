// Implements Tanks.tla. ODD selects one of the scenarios in walks.json.
package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"

	"trial/tla"
)

var odd = os.Getenv("ODD")

type tanks struct {
	level map[string]int
	last  string
}

func (t *tanks) Chooses() []string {
	if odd == "does not declare its choice" || odd == "leaks from the requested tank" {
		return nil
	}
	return []string{"Leak"}
}

func (t *tanks) Start(tla.Values) error {
	t.level, t.last = map[string]int{"a": 0, "b": 0}, "none"
	return nil
}

func (t *tanks) Perform(step tla.Step) error {
	tank, _ := step.Args["t"].(string)
	switch step.Action {
	case "Fill":
		return t.fill(tank, t.level[tank]+step.Args["by"].(int))
	case "Spill":
		return t.set(t.level[tank] == 2, tank, 1, "spill")
	}
	if odd != "leaks from the requested tank" || tank == "" {
		tank = "a"
		if t.level["a"] == 0 {
			tank = "b"
		}
	}
	return t.set(t.level[tank] > 0, tank, t.level[tank]-1, "leak")
}

func (t *tanks) fill(tank string, level int) error {
	if tank == "b" && level == 2 {
		switch odd {
		case "throws":
			panic("no such pump")
		case "exits":
			os.Exit(3)
		case "exits with status 0":
			panic("go test turns os.Exit(0) into a panic")
		case "aborts":
			go panic("in another goroutine")
			select {}
		case "segfaults":
			level = *(*int)(nil)
		case "overflows its stack":
			debug.SetMaxStack(1 << 20)
			return t.fill(tank, level)
		case "hangs":
			select {}
		case "deviates", "deviates and loads":
			return tla.Deviates("the second tank is never full")
		case "reaches a wrong state":
			level = 1
		}
	}
	if level > 2 && t.level[tank] == 2 && strings.HasPrefix(odd, "spills") {
		rest := 1
		if tank == "b" && odd == "spills too much" {
			rest = 0
		}
		_ = t.set(true, tank, rest, "spill")
		return tla.Instead{Action: "Spill", Args: tla.Values{"t": tank}}
	}
	if level > 2 && odd == "deviates at a disabled action" {
		return tla.Deviates("it overflows")
	}
	err := t.set(level <= 2 || tank == "b" && odd == "accepts a disabled action", tank, level, "fill")
	if err == nil && odd == "reports the requested step as instead" {
		return tla.Instead{Action: "Fill", Args: tla.Values{}}
	}
	if err == nil && odd == "reports a stale deviation" {
		return tla.Deviates("it was slow")
	}
	if tank == "b" && odd == "rejects a step but executes it" {
		return tla.ErrRefused
	}
	return err
}

func (t *tanks) set(can bool, tank string, level int, last string) error {
	if !can {
		return fmt.Errorf("%w: ", tla.ErrRefused)
	}
	t.level[tank], t.last = level, last
	return nil
}

func (t *tanks) State() (tla.Values, error) {
	if odd == "hides its choice" {
		return tla.Values{"last": t.last}, nil
	}
	if odd == "reports a partial state" {
		return tla.Values{"level": tla.At("b", t.level["b"])}, nil
	}
	return tla.Values{"level": t.level, "last": t.last}, nil
}

type loadingTanks struct{ tanks }

func (t *loadingTanks) Load(state tla.Values) error {
	level := state["level"].(tla.Values)
	t.level, t.last = map[string]int{"a": level["a"].(int), "b": level["b"].(int)}, state["last"].(string)
	return nil
}

// report prints test failures to standard output.
type report struct{ hasFailed bool }

func (r *report) Helper() {}

func (r *report) Errorf(format string, args ...any) {
	r.hasFailed = true
	fmt.Printf(format+"\n", args...)
}

func main() {
	var driver tla.Driver = &tanks{}
	if odd == "deviates and loads" {
		driver = &loadingTanks{}
	}
	if len(os.Args) == 1 {
		_ = tla.Drive(driver)
		return
	}
	var test report
	tla.Test(&test, os.Args[1], driver)
	if test.hasFailed {
		os.Exit(1)
	}
	fmt.Println("conforms")
}
