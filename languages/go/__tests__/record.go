// Records a trace configured by environment variables, between two stdout lines.
package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"trial/tla"
)

func number(name string) int {
	value, _ := strconv.Atoi(os.Getenv(name))
	return value
}

func main() {
	options := tla.Options{Spec: "Lock", File: os.Getenv("TLA_TRACE"), MaxBytes: int64(number("MAX_BYTES"))}
	if keep, isSet := os.LookupEnv("KEEP"); isSet {
		options.Keep = number("KEEP")
		if keep == "0" {
			options.Keep = -1
		}
	}
	fmt.Println("before")
	trace := tla.Record(options)
	for range number("STEPS") {
		trace.Step("Acquire", tla.Values{"c": strings.Repeat("c", number("SIZE"))}, nil)
	}
	for _, word := range strings.Fields(os.Getenv("NUMBERS")) {
		if signed, err := strconv.ParseInt(word, 10, 64); err == nil {
			trace.Step("Acquire", tla.Values{"c": signed}, nil)
		} else {
			unsigned, _ := strconv.ParseUint(word, 10, 64)
			trace.Step("Acquire", tla.Values{"c": unsigned}, nil)
		}
	}
	if number("CALLS") > 0 {
		client := func(name string) tla.Values { return tla.Values{"c": name} }
		first := trace.Begin("Acquire", client("a"))
		trace.Begin("", nil).EndAs("Acquire", client("b"), nil)
		trace.Step("Acquire", client("c"), struct{}{})
		first.End()
		trace.Begin("Acquire", client("d")).HadNoEffect()
		trace.Begin("", nil).EndAs("", tla.Values{}, tla.Values{"holder": "a"})
		trace.Begin("Acquire", client("f")).EndAs("", nil, tla.Values{"holder": "f"})
		trace.Begin("Acquire", client("x")).EndAs("", client("g"), nil)
		trace.Begin("Acquire", client("e"))
	}
	if number("INHERIT") > 0 {
		key := []string{"a"}
		read := trace.Begin("", tla.Values{"k": key, "v": 0})
		key[0] = "changed"
		read.EndAs("Read", tla.Values{"v": 1}, nil)
		trace.Begin("", tla.Values{"k": "b"}).EndAs("Read", nil, nil)
		trace.Begin("", tla.Values{"k": "c"}).EndAs("", nil, tla.Values{"holder": "c"})
		trace.Begin("", tla.Values{"k": "d"}).End()
		trace.Begin("", tla.Values{"k": "e"}).HadNoEffect()
		trace.Begin("", tla.Values{"k": nil}).EndAs("Read", tla.Values{"v": 2}, nil)
		trace.Begin("", nil).EndAs("", tla.Values{"v": 3}, nil)
	}
	trace.Close()
	fmt.Println("after")
}
