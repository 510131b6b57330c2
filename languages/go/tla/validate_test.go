package tla

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These tests replace the tool by a script. The scenarios in ../../testScenarios.json run against the real tool.

// A cleanupRecorder collects the errors of a test instead of failing it.
type cleanupRecorder struct {
	*testing.T
	errors string
}

func (r *cleanupRecorder) Errorf(format string, args ...any) {
	r.errors += fmt.Sprintf(format, args...)
}

// errorsOf runs a subtest, including its cleanups.
func errorsOf(t *testing.T, test func(*cleanupRecorder)) string {
	recorder := &cleanupRecorder{}
	t.Run("door", func(t *testing.T) { recorder.T = t; test(recorder) })
	return recorder.errors
}

var door = Options{Spec: "Door"}

func openDoor(t *cleanupRecorder) { Validate(t, door).Step("Open", nil, nil) }

func writeTool(t *testing.T, file, script string) {
	t.Helper()
	must(os.MkdirAll(filepath.Dir(file), 0o777))
	must(os.WriteFile(file, []byte("#!/bin/sh\n"+script), 0o777))
}

// fakeHost logs its starts, its requests and their traces, and rejects the action Wrong.
const fakeHost = `echo "start $DOOR_SIZE" >>"$0.log"
while read -r request; do
	traces=$(echo "$request" | grep -o '/[^"]*ndjson[.0-9]*' | xargs cat)
	printf '%s\n%s\n' "$request" "$traces" >>"$0.log"
	case $traces in *Wrong*) echo '{"text":"diverges"}' ;; *) echo '{"passed":true}' ;; esac
done`

// useTool installs a script as the tool. The result finds a pattern in the script's log, and returns the first groups.
func useTool(t *testing.T, script string) func(pattern string) []string {
	tool := filepath.Join(t.TempDir(), "tool")
	if script != "" {
		writeTool(t, tool, script)
	}
	t.Setenv("TLA_CONFORMANCE", tool)
	t.Setenv("TMPDIR", t.TempDir())
	t.Cleanup(func() { stopHost() })
	return func(pattern string) (groups []string) {
		log, _ := os.ReadFile(tool + ".log")
		for _, match := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(string(log), -1) {
			groups = append(groups, match[1])
		}
		return groups
	}
}

func expectStrings(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestValidateFailsUnlessTheToolPasses(t *testing.T) {
	for _, test := range []struct{ name, script, want string }{
		{"conforms", fakeHost, ""},
		{"diverges", `echo '{"passed":false,"text":"the report"}'`, "the report"},
		{"no verdict", "echo {}; exec cat", "gave no verdict"},
		{"other output", "echo welcome; exec cat", "welcome"},
		{"crash", "read -r _; echo no memory >&2; kill -9 $$", "no memory"},
		{"old tool", "exit 64", "older than this client"},
		{"missing tool", "", "npm install --save-dev git+URL"},
	} {
		t.Run(test.name, func(t *testing.T) {
			useTool(t, test.script)
			if got := errorsOf(t, openDoor); !strings.Contains(got, test.want) || (test.want == "") != (got == "") {
				t.Errorf("got %q, want %q", got, test.want)
			}
			if kept, _ := os.ReadDir(os.TempDir()); (len(kept) > 0) != (test.want != "") {
				t.Errorf("%d temporary files remain", len(kept))
			}
		})
	}
}

func TestValidateIgnoresASkippedTestWithoutSteps(t *testing.T) {
	useTool(t, "exit 1")
	t.Run("skipped", func(t *testing.T) { Validate(t, door); t.Skip() })
}

func TestValidateReplacesADeadHost(t *testing.T) {
	useTool(t, `mkdir "$0.once" && exit 1; `+fakeHost)
	if first, second := errorsOf(t, openDoor), errorsOf(t, openDoor); first == "" || second != "" {
		t.Errorf("got %q and %q", first, second)
	}
}

func TestValidateSendsTheTracesOfATestTogether(t *testing.T) {
	logged := useTool(t, fakeHost)
	t.Run("door", func(t *testing.T) {
		first := Validate(t, door, "a b; c")
		shared := Options{Spec: "Door", File: filepath.Join(t.TempDir(), "x.ndjson"), Keep: -1}
		t.Chdir("..")
		second, third := Validate(t, shared), Validate(struct{ *testing.T }{t}, shared)
		third.Step("C", nil, nil)
		third.Close()
		second.Step("B", nil, nil)
		t.Cleanup(func() { first.Step("A", nil, nil) })
	})
	expectStrings(t, logged(`"test":"(.*?)"`), t.Name()+"/door")
	expectStrings(t, logged(`tla-test-\d+/(.*?)"`), "1/trace.ndjson", "2/x.ndjson.1", "2/x.ndjson")
	expectStrings(t, logged(`"start":(\d+)`), "1", "1", "2")
	expectStrings(t, logged(`"flags":\[(.*?)\]`), `"a b; c"`, "", "")
	expectStrings(t, logged(`"action":"(\w+)"`), "A", "B", "C")
	if at := logged(`"at":([\d.]+)`); at[0] <= at[1] || at[1] <= at[2] {
		t.Errorf("the timestamps are not in the recorded order: %v", at)
	}
}

func TestValidateSeesStepsInEveryCleanup(t *testing.T) {
	useTool(t, fakeHost)
	for _, file := range []string{"", filepath.Join(t.TempDir(), "x.ndjson")} {
		for action, want := range map[string]string{"Close": "", "Wrong": "diverges"} {
			got := errorsOf(t, func(t *cleanupRecorder) {
				stop, stopped := make(chan bool), make(chan bool)
				t.Cleanup(func() { close(stop); <-stopped })
				trace := Validate(t, Options{Spec: "Door", File: file})
				go func() {
					defer close(stopped)
					for {
						select {
						case <-stop:
							trace.Step(action, nil, nil)
							return
						default:
							trace.Step("Tick", nil, nil)
						}
					}
				}()
			})
			expectStrings(t, []string{got}, want)
		}
	}
}

func TestValidateJoinsTheTracesOfEveryCleanup(t *testing.T) {
	for name, start := range map[string]func(*testing.T){
		"cleanup":         func(t *testing.T) { Validate(t, door).Step("Open", nil, nil) },
		"without context": func(t *testing.T) { Validate(struct{ CleanupTB }{t}, door).Step("Open", nil, nil) },
		"goroutine": func(t *testing.T) {
			done := make(chan bool)
			go func() { defer close(done); Validate(t, door).Step("Open", nil, nil) }()
			<-done
		},
	} {
		for order, test := range map[string]func(*testing.T){
			"earlier": func(t *testing.T) { t.Cleanup(func() { start(t) }); start(t) },
			"later":   func(t *testing.T) { start(t); t.Cleanup(func() { start(t) }) },
			"same":    func(t *testing.T) { t.Cleanup(func() { start(t); start(t) }) },
			"two":     func(t *testing.T) { t.Cleanup(func() { start(t) }); t.Cleanup(func() { start(t) }) },
		} {
			t.Run(name+" "+order, func(t *testing.T) {
				logged := useTool(t, fakeHost)
				t.Run("door", test)
				expectStrings(t, logged(`tla-test-\d+/([2-9])/`), "2")
			})
		}
	}
}

func TestValidateReleasesTheTracesOfEndedTests(t *testing.T) {
	useTool(t, fakeHost)
	var first *Trace
	t.Run("first", func(t *testing.T) { first = Validate(t, door) })
	errorsOf(t, openDoor)
	if first.test.traces != nil {
		t.Error("the traces are still in memory")
	}
}

func TestValidatePrintsWarnings(t *testing.T) {
	useTool(t, `echo '{"passed":true,"warnings":"vacuous"}'`)
	output, err := os.CreateTemp("", "")
	must(err)
	defer func(stderr *os.File) { os.Stderr = stderr }(os.Stderr)
	os.Stderr = output
	var ended *testing.T
	t.Run("door", func(t *testing.T) { Validate(t, door) })
	t.Run("idle door", func(t *testing.T) { ended = t })
	Validate(ended, door)
	if _, isKnown := validations.Load(ended.Name()); isKnown {
		t.Error("the next run of the test would not be validated")
	}
	text, _ := os.ReadFile(output.Name())
	expectStrings(t, regexp.MustCompile("vacuous|door returned").FindAllString(string(text), -1),
		"vacuous", "door returned")
}

func TestValidateSharesOneHost(t *testing.T) {
	logged := useTool(t, fakeHost)
	t.Run("patched", func(t *testing.T) {
		t.Chdir(t.TempDir())
		t.Setenv("PATH", "")
		t.Setenv("HOME", t.TempDir())
		Validate(t, door)
	})
	t.Run("parallel", func(t *testing.T) {
		for i := range 8 {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				got := errorsOf(t, func(t *cleanupRecorder) { Validate(t, door).Step([]string{"Open", "Wrong"}[i%2], nil, nil) })
				expectStrings(t, []string{got}, []string{"", "diverges"}[i%2])
			})
		}
	})
	expectStrings(t, logged(`^start (.*)`), "")
	directory, _ := json.Marshal(initialDirectory)
	expectStrings(t, slices.Compact(logged(`"directory":(".*?")`)), string(directory))
}

func TestValidatePassesOnChangedVariables(t *testing.T) {
	logged := useTool(t, fakeHost)
	for _, size := range []string{"1", "1", "2"} {
		t.Run(size, func(t *testing.T) { t.Setenv("DOOR_SIZE", size); Validate(t, door) })
	}
	expectStrings(t, logged(`^start (.*)`), "1", "2")
}

func TestFindToolStaysInTheModule(t *testing.T) {
	root := t.TempDir()
	t.Setenv("TLA_CONFORMANCE", "")
	t.Setenv("PATH", root)
	module, bin := filepath.Join(root, "module"), filepath.Join("node_modules", ".bin", "tla-conformance")
	writeTool(t, filepath.Join(module, "go.mod"), "")
	writeTool(t, filepath.Join(root, bin), "")
	if tool, err := findTool(filepath.Join(module, "queue")); err == nil && strings.HasPrefix(tool, root) {
		t.Errorf("found %s", tool)
	}
	writeTool(t, filepath.Join(module, bin), "")
	if tool, _ := findTool(filepath.Join(module, "queue")); tool != filepath.Join(module, bin) {
		t.Errorf("found %q", tool)
	}
}
