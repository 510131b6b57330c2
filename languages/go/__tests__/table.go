// Runs the transition table in TABLE, whose lines are FROM ACTION TO N ACCEPTED.
package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"trial/tla"
)

type machine struct {
	table map[[2]string][]string
	at, n string
}

func (m *machine) Start(tla.Values) error {
	m.at, m.n = "0", "0"
	return nil
}

func (m *machine) Perform(step tla.Step) error {
	row := m.table[[2]string{m.at, step.Action}]
	if m.at, m.n = row[2], row[3]; row[4] == "0" {
		return tla.ErrRefused
	}
	return nil
}

func (m *machine) State() (tla.Values, error) {
	n, err := strconv.Atoi(m.n)
	return tla.Values{"n": n}, err
}

// report prints test failures to standard output.
type report struct{ hasFailed bool }

func (r *report) Helper() {}

func (r *report) Errorf(format string, args ...any) {
	fmt.Printf(format+"\n", args...)
	r.hasFailed = true
}

func main() {
	table := map[[2]string][]string{}
	for fields := strings.Fields(os.Getenv("TABLE")); len(fields) > 0; fields = fields[5:] {
		table[[2]string(fields)] = fields
	}
	var test report
	tla.Test(&test, os.Args[1], &machine{table: table})
	if test.hasFailed {
		os.Exit(1)
	}
}
