package tla

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A cleanupRecorder collects the errors of a test instead of failing it.
type cleanupRecorder struct {
	errors    string
	isSkipped bool
	cleanup   func()
}

func (r *cleanupRecorder) Helper()                {}
func (r *cleanupRecorder) Name() string           { return "TestDoor" }
func (r *cleanupRecorder) Skipped() bool          { return r.isSkipped }
func (r *cleanupRecorder) Cleanup(cleanup func()) { r.cleanup = cleanup }
func (r *cleanupRecorder) Errorf(format string, args ...any) {
	r.errors += fmt.Sprintf(format, args...)
}

func writeTool(t *testing.T, file, script string) {
	t.Helper()
	must(os.MkdirAll(filepath.Dir(file), 0o777))
	must(os.WriteFile(file, []byte("#!/bin/sh\n"+script), 0o777))
}

func TestValidateFailsUnlessTheToolPasses(t *testing.T) {
	for _, test := range []struct {
		name, script, want string
		steps              int
		isSkipped          bool
	}{
		{name: "conforms", script: `grep -q Open "$2" && [ "$5" = "a b; c" ]`, steps: 1},
		{name: "diverges", script: "echo progress >&2; echo the report; exit 1", steps: 1, want: "exit status 1\nthe report"},
		{name: "inconclusive", script: "exit 2", steps: 1, want: "exit status 2"},
		{name: "crash", script: "echo no memory >&2; kill -9 $$", steps: 1, want: "no memory"},
		{name: "missing tool", steps: 1, want: "npm install --save-dev git+URL"},
		{name: "no step", script: "exit 0", want: "recorded no step"},
		{name: "skipped", script: "exit 1", isSkipped: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			tool, temporary := filepath.Join(t.TempDir(), "tool"), t.TempDir()
			if test.script != "" {
				writeTool(t, tool, test.script)
			}
			t.Setenv("TLA_CONFORMANCE", tool)
			t.Setenv("TMPDIR", temporary)
			recorder := &cleanupRecorder{isSkipped: test.isSkipped}
			trace := Validate(recorder, Options{Spec: "Door"}, "a b; c")
			for range test.steps {
				trace.Step("Open", nil, nil)
			}
			recorder.cleanup()
			if !strings.Contains(recorder.errors, test.want) || (test.want == "") != (recorder.errors == "") {
				t.Errorf("got %q, want %q", recorder.errors, test.want)
			}
			if kept, _ := os.ReadDir(temporary); (len(kept) > 0) != (test.want != "") {
				t.Errorf("%d temporary directories remain", len(kept))
			}
		})
	}
}

func TestFindToolStaysInTheModule(t *testing.T) {
	root := t.TempDir()
	t.Setenv("TLA_CONFORMANCE", "")
	t.Setenv("PATH", root)
	module, bin := filepath.Join(root, "module"), filepath.Join("node_modules", ".bin", "tla-conformance")
	writeTool(t, filepath.Join(module, "go.mod"), "")
	writeTool(t, filepath.Join(root, bin), "")
	if tool, err := findTool(filepath.Join(module, "queue")); err == nil {
		t.Errorf("found %s", tool)
	}
	writeTool(t, filepath.Join(module, bin), "")
	if tool, _ := findTool(filepath.Join(module, "queue")); tool != filepath.Join(module, bin) {
		t.Errorf("found %q", tool)
	}
}
