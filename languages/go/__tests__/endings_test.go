// The ways to end a test. Each records the scenario that the variable SCENARIO names.
package trial

import (
	"io"
	"log"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"trial/tla"
)

var afterTest, afterRun = func() {}, func() {}

func TestMain(m *testing.M) { m.Run(); afterRun() }

func TestEndings(t *testing.T) {
	text, err := os.ReadFile("scenarios/" + os.Getenv("SCENARIO") + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	record := func(t *testing.T) *tla.Trace { return interpret(t, strings.TrimSpace(string(text)))[0] }
	claim := func(trace *tla.Trace) { trace.Step("Claim", tla.Values{"n": "n1"}, nil) }

	t.Run("failure", func(t *testing.T) { record(t); t.Fatal("the body failed") })
	t.Run("panic", func(t *testing.T) { record(t); panic("the body failed") })
	t.Run("expected_panic", func(t *testing.T) {
		defer func() { _ = recover() }()
		record(t)
		panic("expected")
	})
	t.Run("panic_in_subtest", func(t *testing.T) {
		record(t)
		t.Run("inner", func(*testing.T) { panic("the body failed") })
	})
	t.Run("panic_in_cleanup", func(t *testing.T) { record(t); t.Cleanup(func() { panic("the body failed") }) })
	t.Run("skip", func(t *testing.T) { record(t); t.Skip() })
	t.Run("goexit", func(t *testing.T) { record(t); runtime.Goexit() })
	t.Run("exit", func(t *testing.T) { record(t); os.Exit(0) })
	t.Run("timeout", func(t *testing.T) { record(t); time.Sleep(time.Minute) })
	t.Run("steps_in_cleanup", func(t *testing.T) { t.Cleanup(func() { record(t) }) })
	t.Run("steps_in_cleanup_after_skip", func(t *testing.T) { t.Cleanup(func() { record(t) }); t.Skip() })
	t.Run("step_after_close", func(t *testing.T) {
		log.SetOutput(io.Discard)
		trace := record(t)
		defer trace.Close()
		t.Cleanup(func() { claim(trace) })
	})
	t.Run("step_after_the_end", func(t *testing.T) {
		var trace *tla.Trace
		t.Run("inner", func(t *testing.T) { trace = record(t) })
		claim(trace)
	})
	t.Run("step_in_next_test", func(t *testing.T) { trace := record(t); afterTest = func() { claim(trace) } })
	t.Run("step_after_the_run", func(t *testing.T) { trace := record(t); afterRun = func() { claim(trace) } })
	t.Run("trace_in_next_test", func(t *testing.T) { record(t); afterTest = func() { record(t) } })
	t.Run("node_in_earlier_cleanup", func(t *testing.T) {
		// In either scenario, the second node alone has the opposite verdict.
		step := map[string]string{"conforming": "Leave n1", "diverging": "Claim n2"}[os.Getenv("SCENARIO")]
		t.Cleanup(func() { interpret(t, "trace - n2\nstep 0 "+step) })
		interpret(t, "trace - n1\nstep 0 Claim n1")
	})
	t.Run("background_steps", func(t *testing.T) {
		record(t)
		trace := tla.Validate(t, tla.Options{Spec: "Chair", File: "background.ndjson"})
		afterTest = func() { time.Sleep(100 * time.Millisecond) }
		go func() {
			for range time.Tick(time.Millisecond) {
				claim(trace)
				trace.Step("Leave", tla.Values{"n": "n1"}, nil)
			}
		}()
	})
	t.Run("changed_environment", func(t *testing.T) {
		t.Run("first", func(t *testing.T) {
			for _, name := range []string{"PATH", "HOME", "TMPDIR"} {
				t.Setenv(name, t.TempDir())
			}
			claim(tla.Validate(t, tla.Options{Spec: "Chair"}))
		})
		record(t)
	})
}

func TestEndingsNext(*testing.T) { afterTest() }
