package host

import (
	"testing"

	"host/tla"
)

func record(t *testing.T, action string) {
	trace := tla.Validate(t, tla.Options{Spec: "Lock"})
	trace.Step("Acquire", tla.Values{"c": "c1"}, nil)
	trace.Step(action, tla.Values{"c": "c2"}, nil)
}

func TestWait(t *testing.T)    { record(t, "Wait") }
func TestAcquire(t *testing.T) { record(t, "Acquire") }
