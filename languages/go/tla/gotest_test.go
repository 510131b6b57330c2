package tla

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// These tests run go test on a module that contains a copy of the client.

const moduleTests = `package tla
import ("os"; "testing"; "time")
func TestPass(t *testing.T) { Validate(t, Options{Spec: "Door"}).Step("Open", nil, nil) }
var late *Trace
func TestBefore(t *testing.T) { late.Step("Open", nil, nil) }
func TestKeep(t *testing.T) { late = Validate(t, Options{Spec: "Door"}) }
func TestSkip(t *testing.T) { TestKeep(t); t.Skip() }
func TestWrap(t *testing.T) { late = Validate(struct{ testing.TB }{t}, Options{Spec: "Door"}) }
func TestAfter(t *testing.T) { late.Step("Open", nil, nil) }
func FuzzSeed(f *testing.F) { f.Add(1); f.Fuzz(func(t *testing.T, _ int) { TestKeep(t) }) }
func Example() { late.Step("Open", nil, nil) /* Output: */ }
func TestPanic(t *testing.T) { go panic("seeded"); time.Sleep(time.Hour) }
func TestExit(t *testing.T) { os.Exit(3) }
func TestTimeout(t *testing.T) { time.Sleep(time.Hour) }
`

// writeOldFile backdates the file, because Go caches no result that depends on a very new file.
func writeOldFile(file, text string) {
	must(os.MkdirAll(filepath.Dir(file), 0o777))
	must(os.WriteFile(file, []byte(text), 0o777))
	must(os.Chtimes(file, time.Time{}, time.Now().Add(-time.Hour)))
}

// createModule changes to a new directory that contains the module, and returns a function that runs go test.
func createModule(t *testing.T, script string) func(args ...string) string {
	client, err := os.ReadFile("tla.go")
	must(err)
	root := t.TempDir()
	t.Chdir(root)
	t.Setenv("TLA_CONFORMANCE", filepath.Join(root, "tool"))
	writeOldFile("tool", "#!/bin/sh\n"+strings.ReplaceAll(script, "ROOT", root))
	writeOldFile("module/go.mod", "module door\ngo 1.23")
	writeOldFile("module/tla/tla.go", string(client))
	writeOldFile("module/tla/tla_test.go", moduleTests)
	return func(args ...string) string {
		args = append([]string{"test", "-C", "module", "./tla"}, args...)
		output, _ := exec.Command("go", args...).CombinedOutput()
		return string(output)
	}
}

func TestGoTestTracksTheInputsOfAValidation(t *testing.T) {
	goTest := createModule(t, `echo '{"passed":true,"inputs":["ROOT/Outside.tla","ROOT/module/Inside.tla"]}'`)
	writeOldFile("Outside.tla", "")
	for _, file := range []string{"module/Inside.tla", "module/Inside.tla", "Outside.tla", "conformance.config.json",
		"conformance.config.json", "conformance.config.js", "module/tla/conformance.config.json"} {
		writeOldFile(file, "changed")
		for _, isCached := range []bool{false, true} {
			if output := goTest("-run=Pass"); !strings.HasPrefix(output, "ok") || strings.Contains(output, "(cached)") != isCached {
				t.Errorf("after a change of %s, want cached = %v: %s", file, isCached, output)
			}
		}
	}
}

func TestALateStepFailsTheRun(t *testing.T) {
	goTest := createModule(t, `while read -r _; do echo '{"passed":true,"doubts":{"TRC078":{"text":"late"}}}'; done`)
	for tests, want := range map[string]string{"Keep|After": "PASS: TestAfter", "Wrap|After": "PASS: TestAfter",
		"Before|Keep": "tla: late", "Seed|Example": "tla: late", "Skip|After": "after TestSkip ended"} {
		if output := goTest("-v", "-count=2", "-run="+tests); !strings.Contains(output, want) || !strings.Contains(output, "FAIL") {
			t.Errorf("%s: %s", tests, output)
		}
	}
	if output := goTest("-count=2", "-run=Pass|Seed"); !strings.HasPrefix(output, "ok") {
		t.Errorf("the second round counts as late: %s", output)
	}
}

func TestTheHostEndsWithTheTestBinary(t *testing.T) {
	goTest := createModule(t, `while read -r _; do echo '{"passed":true}'; done; touch "ROOT/ended"`)
	for name, want := range map[string]string{"Pass": "ok", "Panic": "seeded", "Exit": "FAIL", "Timeout": "timed out"} {
		if output := goTest("-timeout=3s", "-run=Pass|"+name); !strings.Contains(output, want) {
			t.Fatalf("%s: %s", name, output)
		}
		for deadline := time.Now().Add(time.Minute); os.Remove("ended") != nil; time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("%s: the host's input is still open", name)
			}
		}
	}
}
