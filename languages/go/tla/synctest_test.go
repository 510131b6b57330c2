//go:build go1.25

package tla

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// A sleeper takes longer than the time limit for each step.
type sleeper struct{}

func (sleeper) Start(Values) error     { return nil }
func (sleeper) Perform(Step) error     { time.Sleep(2 * stepTimeout); return nil }
func (sleeper) State() (Values, error) { return Values{"x": 0}, nil }

func TestStepsDoNotTimeOutUnderAFakeClock(t *testing.T) {
	graph := filepath.Join(t.TempDir(), "graph.json")
	text := `{"format":"tla-graph","version":1,"initial":["a"],"steps":{"Tick":{"action":"Tick","args":{}}},
		"states":{"a":{"values":{"x":0},"next":[["Tick","a"]]}}}`
	if err := os.WriteFile(graph, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) { Test(t, graph, sleeper{}) })
}

// A goroutine that outlived the validation would keep synctest.Test from returning.
func TestValidateUnderAFakeClock(t *testing.T) {
	logged := useTool(t, fakeHost)
	record := func(t *testing.T) {
		Validate(t, door).Step("Open", nil, nil)
		time.Sleep(time.Minute)
		Validate(t, door).Step("Open", nil, nil)
	}
	synctest.Test(t, record)
	synctest.Test(t, record)
	t.Run("one test with several clocks", func(t *testing.T) {
		for range 2 {
			trace := Validate(t, door)
			trace.Step("Close", nil, nil)
			synctest.Test(t, record)
		}
	})
	at := logged(`"Open".*"at":(\d+)`)
	for i := 0; i < 8; i += 2 {
		first, _ := strconv.ParseInt(at[i], 10, 64)
		if second, _ := strconv.ParseInt(at[i+1], 10, 64); second-first < 59_999 || second-first > 60_001 {
			t.Errorf("the steps are not a minute apart: %v", at[i:i+2])
		}
	}
}
