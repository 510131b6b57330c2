// Implements Stock.tla, with a lock unless LOCK=no. If RUNS is set, records that many runs of three threads. Otherwise
// acts as a driver.
package main

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"sync"

	"trial/tla"
)

var isLocked = os.Getenv("LOCK") != "no"

type shelf struct {
	lock           sync.Mutex
	parcels, taken int
}

func (s *shelf) change(action string) bool {
	if isLocked {
		s.lock.Lock()
		defer s.lock.Unlock()
	}
	parcels := s.parcels
	if action == "Bring" && parcels < 3 {
		s.parcels = parcels + 1
	} else if action == "Take" && parcels > 0 {
		s.parcels, s.taken = parcels-1, s.taken+1
	} else {
		return false
	}
	return true
}

func (s *shelf) Start(tla.Values) error { s.parcels, s.taken = 0, 0; return nil }
func (s *shelf) Perform(step tla.Step) error {
	if !s.change(step.Action) {
		return tla.ErrRefused
	}
	return nil
}
func (s *shelf) State() (tla.Values, error) {
	return tla.Values{"parcels": s.parcels, "taken": s.taken}, nil
}

func record(run int) {
	trace := tla.Record(tla.Options{Spec: "Stock", File: fmt.Sprintf("%d.ndjson", run)})
	defer trace.Close()
	var s shelf
	var threads sync.WaitGroup
	for thread := range 3 {
		threads.Add(1)
		go func() {
			defer threads.Done()
			for turn := range 20 {
				action := []string{"Bring", "Take"}[(thread+turn/(1+run%4))%2]
				call := trace.Begin(action, nil)
				isDone := s.change(action)
				runtime.Gosched()
				if isDone {
					call.End()
				} else {
					call.HadNoEffect()
				}
			}
		}()
	}
	threads.Wait()
}

func main() {
	runs, _ := strconv.Atoi(os.Getenv("RUNS"))
	for run := range runs {
		record(run)
	}
	if runs == 0 && tla.Drive(&shelf{}) != nil {
		panic("it failed")
	}
}
