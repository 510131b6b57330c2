package main

import (
	"testing"

	"boundedqueue"
	"boundedqueue/tla"
)

func TestOrder(t *testing.T) {
	trace := tla.Validate(t, tla.Options{Spec: "BoundedQueue"})
	queue := make(boundedqueue.Queue, 3)
	put(trace, queue, "a")
	put(trace, queue, "b")
	take(trace, queue)
}
