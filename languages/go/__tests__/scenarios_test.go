// Interprets the scenarios of languages/testScenarios.json as parallel subtests.
package trial

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"trial/tla"
)

func TestScenarios(t *testing.T) {
	files, _ := filepath.Glob("scenarios/*.txt")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			t.Parallel()
			interpret(t, strings.TrimSpace(string(text)))
		})
	}
}

func interpret(t *testing.T, scenario string) []*tla.Trace {
	var traces []*tla.Trace
	for _, line := range strings.Split(scenario, "\n") {
		switch words := strings.Fields(line); words[0] {
		case "trace":
			var flags []string
			if words[1] != "-" {
				flags = []string{"--project", words[1]}
			}
			options := tla.Options{Spec: "Chair", Node: strings.TrimPrefix(words[2], "-")}
			traces = append(traces, tla.Validate(t, options, flags...))
		case "step":
			index, _ := strconv.Atoi(words[1])
			traces[index].Step(words[2], tla.Values{"n": words[3]}, nil)
		default:
			panic("unknown line: " + line)
		}
	}
	return traces
}
