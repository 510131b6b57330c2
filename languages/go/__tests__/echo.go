// A driver that echoes each value it receives as its state, and records it.
package main

import (
	"math/big"
	"os"

	"trial/tla"
)

type echo struct {
	trace *tla.Trace
	v     any
}

func (e *echo) Start(state tla.Values) error { e.v = state["v"]; return nil }
func (e *echo) Perform(step tla.Step) error {
	e.v = step.Args["v"]
	switch step.Action {
	case "Signed":
		e.v = tla.As[int64](e.v)
	case "Unsigned":
		e.v = tla.As[uint64](e.v)
	case "Large":
		e.v = tla.As[*big.Int](e.v)
	}
	e.trace.Step(step.Action, step.Args, tla.Values{"v": e.v})
	return nil
}
func (e *echo) State() (tla.Values, error) { return tla.Values{"v": e.v}, nil }

func main() {
	trace := tla.Record(tla.Options{Spec: "Echo", File: os.Getenv("TLA_TRACE")})
	defer trace.Close()
	if tla.Drive(&echo{trace: trace}) != nil {
		panic("it failed")
	}
}
