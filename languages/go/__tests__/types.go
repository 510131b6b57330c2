package main

import "trial/tla"

func use(step tla.Step, trace *tla.Trace) tla.Values {
	if step.Action == ActionPut {
		item := tla.As[PutArgs](step.Args).Item
		trace.Step(ActionPut, PutArgs{Item: item}, tla.Values{VarItems: []string{item}})
	}
	return tla.As[tla.Values](State{Items: []string{}, Taken: []string{}})
}
