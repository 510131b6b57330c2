// Checks a history of `npm run bench:histories` with Porcupine, and prints "conforms" or "diverges".
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

// An operation is an invocation, overlaid with its response if it has one.
type operation struct {
	ID     string
	Action string
	Args   struct {
		Key                           string
		Value, Expected, Item, Amount int
		Items                         struct {
			Set []int `json:"#set"`
		}
	}
	Began float64
	Ended *float64
	// The value of Args.Items, which is converted only once.
	members bitSet
}

func (op *operation) isIndeterminate() bool { return op.Ended == nil }

// readHistory returns the name of the spec and the operations of a trace.
func readHistory(input io.Reader) (string, []porcupine.Operation, error) {
	decoder := json.NewDecoder(input)
	var header struct{ Spec string }
	if err := decoder.Decode(&header); err != nil {
		return "", nil, err
	}
	byID := map[string]*operation{}
	var invoked []*operation
	for decoder.More() {
		var line json.RawMessage
		if err := decoder.Decode(&line); err != nil {
			return "", nil, err
		}
		event := &operation{}
		if err := json.Unmarshal(line, event); err != nil {
			return "", nil, err
		}
		op := byID[event.ID]
		if op == nil {
			byID[event.ID] = event
			invoked = append(invoked, event)
			continue
		}
		// A response inherits the arguments that it omits. Without an action, the operation had no effect.
		op.Action = ""
		if err := json.Unmarshal(line, op); err != nil {
			return "", nil, err
		}
	}
	var history []porcupine.Operation
	for _, op := range invoked {
		if op.Action == "" || op.isIndeterminate() && (op.Action == "Get" || op.Action == "Read") {
			continue
		}
		for _, item := range op.Args.Items.Set {
			op.members = op.members.add(item)
		}
		// An indeterminate operation that had no effect can be linearized after all others.
		ended := int64(math.MaxInt64)
		if !op.isIndeterminate() {
			ended = microseconds(*op.Ended)
		}
		history = append(history, porcupine.Operation{Input: op, Call: microseconds(op.Began), Return: ended})
	}
	return header.Spec, history, nil
}

func microseconds(milliseconds float64) int64 { return int64(math.Round(milliseconds * 1000)) }

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: porcupine-models HISTORY")
	}
	file, err := os.Open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	spec, history, err := readHistory(file)
	if err != nil {
		log.Fatal(err)
	}
	model, isKnown := models[spec]
	if !isKnown {
		log.Fatalf("there is no model of the spec %q", spec)
	}
	if porcupine.CheckOperations(model, history) {
		fmt.Println("conforms")
	} else {
		fmt.Println("diverges")
	}
}
