package tla

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/big"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

type color int

func (c color) String() string { return [...]string{"Red", "Green"}[c] }

type logEntry struct {
	Term   int `json:"term"`
	Leader *string
	hidden int
}

func TestLargeIntegersUseBigint(t *testing.T) {
	if text := encode(int64(math.MinInt64)); text != `{"#bigint":"-9223372036854775808"}` {
		t.Error(text)
	}
}

func TestIntegersAreNeverTruncatedOrRounded(t *testing.T) {
	large := new(big.Int).Lsh(big.NewInt(1), 63)
	expect(t, As[uint64](large), uint64(1<<63))
	expect(t, As[map[uint8]*big.Int]([]any{-7})[1].Int64(), int64(-7))
	expect(t, As[*big.Int](large) != large, true)
	for want, action := range map[string]func(){
		"9223372036854775808 is out of range for int64: use tla.As[*big.Int]": func() { As[[]int64]([]any{large}) },
		"2147483648 is out of range for int32":                                func() { As[int32](int64(1 << 31)) },
		"-1 is out of range for uint64":                                       func() { As[uint64](-1) },
		"9.007199254740992e+15 may be a rounded number":                       func() { encode(float64(1 << 53)) },
		"1.6777216e+07 may be a rounded number":                               func() { encode(float32(1 << 24)) },
	} {
		if err := guard(action); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestEqual(t *testing.T) {
	leader := "s1"
	var held struct {
		Free atomic.Int64
		Next atomic.Pointer[string]
		Seen sync.Map
	}
	held.Free.Store(3)
	held.Next.Store(&leader)
	held.Seen.Store("a", []int{1})
	for _, same := range [][]any{
		{1, int8(1), uint64(1), 1.0, big.NewInt(1)},
		{[]any{}, []string(nil), Values{}, map[int]string{}, Function{}},
		{[]string{"a", "b"}, [2]any{"a", "b"}, map[int]string{1: "a", 2: "b"}, Function{{2, "b"}, {1, "a"}}},
		{logEntry{Term: 2, Leader: &leader}, &logEntry{Term: 2, Leader: &leader, hidden: 1}, Values{"Leader": "s1", "term": 2},
			Function{{"term", 2}, {"Leader", "s1"}}},
		{Set{2, 10, 2}, Set{10, 2}, map[int]struct{}{2: {}, 10: {}}},
		{Set{"#a"}, map[string]struct{}{"#a": {}}},
		{color(1), "Green"},
		{3, &held.Free},
		{Values{"a": []int{1}}, &held.Seen},
		{Values{"Free": 3, "Next": "s1", "Seen": Values{"a": []int{1}}}, &held},
		{map[color]bool{0: true}, Values{"Red": true}},
		{Function{{[]int{1, 2}, Set{"a", "b"}}}, Function{{[2]int{1, 2}, Set{"b", "a"}}}},
	} {
		for _, other := range same {
			if !Equal(same[0], other) {
				t.Errorf("%#v and %#v must be equal", same[0], other)
			}
		}
	}
	for _, pair := range [][2]any{{1, "1"}, {1, true}, {Set{}, []any{}}, {Set{1}, []int{1}}, {nil, nil}, {Values{"a": 1}, Set{"a"}}} {
		if Equal(pair[0], pair[1]) {
			t.Errorf("%#v and %#v must differ", pair[0], pair[1])
		}
	}
}

type args struct {
	ID     int                 `json:"id"`
	Votes  map[string]bool     `json:"votes"`
	Quorum map[string]struct{} `json:"quorum"`
	Log    []term              `json:"log"`
	Any    any                 `json:"any"`
}

type term struct{ Term int8 }

func TestAs(t *testing.T) {
	want := args{7, map[string]bool{"s1": true}, map[string]struct{}{"s2": {}}, []term{{1}}, "x"}
	for _, given := range []args{want, {Any: 1}} {
		var read any
		if err := json.Unmarshal([]byte(encode(given)), &read); err != nil {
			t.Fatal(err)
		}
		if got := As[args](simplify(read)); !Equal(got, given) {
			t.Errorf("got %v, want %v", got, given)
		}
		if got := As[Values](given); !Equal(got, given) {
			t.Errorf("got %v, want %v", got, given)
		}
	}
	for _, wrong := range []any{Values{}, Values{"id": "7"}, Values{"id": 1 << 40}, 7, nil} {
		if err := guard(func() {
			As[struct {
				ID int32 `json:"id"`
			}](wrong)
		}); err == nil {
			t.Errorf("%v should not convert to the struct", wrong)
		}
	}
}

func TestInvalidValues(t *testing.T) {
	ring := make([]any, 1)
	ring[0] = ring
	for _, test := range []struct {
		value any
		want  string
	}{
		{nil, `state.x: nil is not a TLA+ value: use a model value such as "Nil"`},
		{(*int)(nil), "state.x: nil is not"},
		{[]any{1, Values{"a": 0.5}}, "state.x[2].a: 0.5 is not an integer"},
		{map[int]any{7: math.NaN()}, "state.x[7]: NaN is not"},
		{math.Inf(1), "state.x: +Inf is not"},
		{Values{"#x": 1}, `state.x: the name #x begins with #`},
		{Function{{1, 1}, {int8(1), 2}}, "state.x: duplicate key in function"},
		{make(chan int), "state.x: a chan int is not"},
		{sync.Mutex{}, "a sync.Mutex has no exported field"},
		{ring, "a value is cyclic or nested too deeply"},
	} {
		err := eventOf("", nil, Values{"x": test.value}).problem
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%T: got %v, want %s", test.value, err, test.want)
		}
	}
}

func TestValuesRoundTrip(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		value := randomValue(random, 3)
		text := encode(value)
		var read any
		if err := json.Unmarshal([]byte(text), &read); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if back := simplify(read); !Equal(value, back) {
			t.Fatalf("%#v came back as %#v from %s", value, back, text)
		}
	}
}

func randomValue(random *rand.Rand, depth int) any {
	kind := random.IntN(10)
	if depth == 0 {
		kind %= 4
	}
	size := random.IntN(4)
	switch kind {
	case 0:
		return random.IntN(2) == 0
	case 1:
		return int(random.Int64()) >> random.IntN(64)
	case 2:
		return new(big.Int).Lsh(big.NewInt(random.Int64()-1<<62), uint(random.IntN(70)))
	case 3:
		runes := make([]rune, size)
		for i := range runes {
			runes[i] = []rune("a#\"\\\n\x00\x7f\u0085\u2028é😀\ufffd")[random.IntN(12)]
		}
		return string(runes)
	case 4, 5:
		list := make([]any, size)
		for i := range list {
			list[i] = randomValue(random, depth-1)
		}
		return list
	case 6:
		return Set{randomValue(random, depth-1), randomValue(random, depth-1)}
	case 7:
		return Values{"a": randomValue(random, depth-1), "": randomValue(random, depth-1)}
	}
	function := Function{}
	for range size {
		key := randomValue(random, depth-1)
		isNew := true
		for _, pair := range function {
			isNew = isNew && !Equal(pair[0], key)
		}
		if isNew {
			function = append(function, [2]any{key, randomValue(random, depth-1)})
		}
	}
	return function
}

func TestDecodedTypes(t *testing.T) {
	var read Values
	if err := json.Unmarshal([]byte(`{"n":3,"big":{"#bigint":"9007199254740993"},"tup":{"#tup":[1,"a"]},
		"set":{"#set":[{"#set":[]}]},"record":{"a":true},"strings":{"#map":[["a",1]]},"ints":{"#map":[[5,"a"]]},"sharp":{"#map":[["#",1]]}}`), &read); err != nil {
		t.Fatal(err)
	}
	want := Values{"n": 3, "big": 9007199254740993, "tup": []any{1, "a"}, "set": Set{Set{}}, "record": Values{"a": true},
		"strings": Values{"a": 1}, "ints": Function{{5, "a"}}, "sharp": Function{{"#", 1}}}
	if simplify(read); !reflect.DeepEqual(read, want) {
		t.Errorf("got %#v, want %#v", read, want)
	}
}

// record records the given steps and returns the trace lines and the warnings.
func record(t *testing.T, options Options, steps func(*Trace)) (lines []string, warnings string) {
	t.Helper()
	var log bytes.Buffer
	before := slog.Default()
	defer slog.SetDefault(before)
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	trace := Record(options)
	steps(trace)
	trace.Close()
	text, err := os.ReadFile(options.File)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n"), log.String()
}

func expect(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\ngot  %v\nwant %v", got, want)
	}
}

func TestRecord(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new", "x.ndjson")
	options := Options{Spec: "Queue", File: file, Constants: Values{"Item": Set{"a"}}, Purpose: "a test"}
	lines, warnings := record(t, options, func(trace *Trace) {
		expect(t, trace.Step("Put", Values{"item": "a"}, Values{"items": []string{"a"}}), "")
		trace.Step("Take", nil, Values{})
		trace.Step("Put", term{0}, &term{1})
		trace.Step("Put", "a", nil)
	})
	expect(t, lines, []string{
		`{"format":"tla-trace","version":1,"spec":"Queue","constants":{"Item":{"#set":["a"]}},` +
			`"producer":{"name":"tla-conformance/record","driver":"process ` + strconv.Itoa(os.Getpid()) + `","details":{"start":1}},"purpose":"a test"}`,
		`{"seq":1,"action":"Put","args":{"item":"a"},"state":{"items":["a"]}}`,
		`{"seq":2,"action":"Take"}`,
		`{"seq":3,"action":"Put","args":{"Term":0},"state":{"Term":1}}`,
		`{"seq":4,"gap":"Put: arguments and state must be a map or a struct, got string"}`,
	})
	expect(t, strings.Contains(warnings, "got string"), true)
}

func TestRecordNodes(t *testing.T) {
	options := Options{Spec: "Commit", File: filepath.Join(t.TempDir(), "x.ndjson"), Node: "rm1"}
	step := func(trace *Trace) {
		id := trace.Step("Prepare", nil, nil)
		trace.Receive(id, "Commit", nil, Values{"state": At("rm1", "committed"), "log": Values{"#appended": []int{7}}})
		// A step whose ID was returned must already be on disk, in case the process dies.
		text, err := os.ReadFile(options.File)
		if err != nil || bytes.Count(text, []byte("\n")) != 3 {
			t.Errorf("%s %v", text, err)
		}
	}
	lines, _ := record(t, options, step)
	expect(t, lines[1:], []string{
		`{"seq":1,"node":"rm1","nodeSeq":1,"action":"Prepare","sent":["rm1.1"]}`,
		`{"seq":2,"node":"rm1","nodeSeq":2,"action":"Commit","state":{"log":{"#appended":[7]},"state":{"#at":[["rm1","committed"]]}},"received":"rm1.1","sent":["rm1.2"]}`,
	})
	lines, _ = record(t, options, step)
	expect(t, lines[1], `{"seq":1,"node":"rm1","nodeSeq":1,"action":"Prepare","sent":["rm1.1~2"]}`)
}

// stripTimes removes the timestamps from the lines, and checks that they are strictly increasing.
func stripTimes(t *testing.T, lines []string) []string {
	t.Helper()
	var latest float64
	times := regexp.MustCompile(`"(began|ended)":(\d+\.\d{3})\b`)
	for i, line := range lines {
		found := times.FindAllStringSubmatch(line, -1)
		if len(found) > 0 {
			time, _ := strconv.ParseFloat(found[len(found)-1][2], 64)
			if time <= latest {
				t.Fatalf("%f is not later than %f", time, latest)
			}
			latest = time
		}
		lines[i] = times.ReplaceAllString(line, "$1")
	}
	return lines
}

func TestRecordOperations(t *testing.T) {
	options := Options{File: filepath.Join(t.TempDir(), "x.ndjson"), Node: "n1"}
	lines, warnings := record(t, options, func(trace *Trace) {
		trace.latest = time.Now().Add(time.Hour).UnixMicro() // as if the clock had been set back
		item := []string{"a"}
		put := trace.Begin("Put", Values{"item": item})
		item[0] = "changed meanwhile"
		put.End()
		put.End()
		put.HadNoEffect()
		trace.Begin("Put", nil).EndAs("Full", term{1}, Values{"full": true})
		trace.Begin("Put", nil).EndAs("", nil, Values{"full": false})
		refused := trace.Begin("Take", nil)
		refused.HadNoEffect()
		refused.End()
		trace.Begin("", nil).End() // records nothing
		trace.Begin("", nil).EndAs("", nil, Values{})
		look := trace.Begin("", nil)
		look.EndAs("Look", nil, nil)
		look.EndAs("Look", nil, nil)
		trace.Begin("", nil).HadNoEffect()
	})
	expect(t, stripTimes(t, lines)[1:], []string{
		`{"seq":1,"node":"n1","action":"Put","args":{"item":["a"]},"id":"call 1",began}`,
		`{"seq":2,"node":"n1","action":"Put","args":{"item":["a"]},"id":"call 1",began,ended}`,
		`{"seq":3,"node":"n1","action":"Put","id":"call 3",began}`,
		`{"seq":4,"node":"n1","action":"Full","args":{"Term":1},"state":{"full":true},"id":"call 3",began,ended}`,
		`{"seq":5,"node":"n1","action":"Put","id":"call 5",began}`,
		`{"seq":6,"node":"n1","action":"Put","state":{"full":false},"id":"call 5",began,ended}`,
		`{"seq":7,"node":"n1","action":"Take","id":"call 7",began}`,
		`{"seq":8,"node":"n1","id":"call 7",began,ended}`,
		`{"seq":9,"node":"n1","action":"Look",began,ended}`,
	})
	expect(t, warnings, "")
}

func TestRecordGapsInOperations(t *testing.T) {
	options := Options{File: filepath.Join(t.TempDir(), "x.ndjson")}
	lines, warnings := record(t, options, func(trace *Trace) {
		trace.Begin("Put", Values{"item": nil}).End()
		trace.Begin("Take", nil).EndAs("Take", "a", nil)
		unused := trace.Begin("Take", nil)
		trace.Close()
		unused.End()
		trace.Begin("Take", nil).End()
	})
	expect(t, stripTimes(t, lines)[1:], []string{
		`{"seq":1,"gap":"Put: args.item: nil is not a TLA+ value: use a model value such as \"Nil\""}`,
		`{"seq":2,"action":"Take","id":"call 2",began}`,
		`{"seq":3,"gap":"Take: arguments and state must be a map or a struct, got string"}`,
		`{"seq":4,"action":"Take","id":"call 4",began}`,
	})
	expect(t, strings.Count(warnings, "\n"), 1)
}

func TestRecordConcurrentOperations(t *testing.T) {
	options := Options{File: filepath.Join(t.TempDir(), "x.ndjson")}
	lines, _ := record(t, options, func(trace *Trace) {
		var group sync.WaitGroup
		for range 8 {
			group.Add(1)
			go func() {
				defer group.Done()
				for range 500 {
					call := trace.Begin("Put", Values{"item": "a"})
					for range 2 { // only the first response is recorded
						group.Add(1)
						go func() {
							defer group.Done()
							call.End()
						}()
					}
				}
			}()
		}
		group.Wait()
	})
	expect(t, len(lines), 8001)
	isOpen := map[string]bool{}
	for i, line := range stripTimes(t, lines)[1:] {
		prefix := fmt.Sprintf(`{"seq":%d,"action":"Put","args":{"item":"a"},"id":`, i+1)
		call, end, _ := strings.Cut(strings.TrimPrefix(line, prefix), ",")
		if want := map[bool]string{false: "began}", true: "began,ended}"}[isOpen[call]]; end != want {
			t.Fatalf("got %s, want %s", line, want)
		}
		isOpen[call] = !isOpen[call]
	}
}

func TestRecordGaps(t *testing.T) {
	options := Options{File: filepath.Join(t.TempDir(), "x.ndjson"), MaxBytes: 1000}
	lines, warnings := record(t, options, func(trace *Trace) {
		trace.Step("Put", Values{"item": nil}, nil)
		trace.Step("Put", Values{"item": color(7)}, nil)
		for range 100 {
			trace.Step("Take", nil, nil)
		}
	})
	expect(t, lines[1], `{"seq":1,"gap":"Put: args.item: nil is not a TLA+ value: use a model value such as \"Nil\""}`)
	expect(t, strings.HasPrefix(lines[2], `{"seq":2,"gap":"Put: panic: runtime error: index out of range [7] with length 2 (tla_test.go:`), true)
	last := lines[len(lines)-1]
	expect(t, last, fmt.Sprintf(`{"seq":%d,"gap":"Take: the file has reached its limit of 1000 bytes"}`, len(lines)-1))
	expect(t, strings.Count(warnings, "\n"), 1)
}

// TestMain doubles as a child process that records a step and is killed during an operation.
func TestMain(m *testing.M) {
	if file := os.Getenv("TLA_TRACE_OF_CHILD"); file != "" {
		trace := Record(Options{Spec: "Queue", File: file})
		trace.Step("Take", nil, nil)
		trace.Begin("Put", nil)
		process, _ := os.FindProcess(os.Getpid())
		_ = process.Kill()
		select {}
	}
	os.Exit(m.Run())
}

func TestRecordFromOtherProcesses(t *testing.T) {
	options := Options{Spec: "Queue", File: filepath.Join(t.TempDir(), "x.ndjson")}
	runChild := func() {
		child := exec.Command(os.Args[0])
		child.Env = append(os.Environ(), "TLA_TRACE_OF_CHILD="+options.File)
		_ = child.Run()
	}
	runChild()
	lines, _ := record(t, options, func(trace *Trace) {
		trace.Step("Put", nil, nil)
		if runtime.GOOS == "linux" {
			runChild()
		}
		trace.Step("Put", nil, nil)
	})
	expect(t, lines[len(lines)-1], `{"seq":2,"action":"Put"}`)
	if runtime.GOOS == "linux" {
		expect(t, strings.Contains(lines[2], `"gap":"process `), true)
	}
	text, _ := os.ReadFile(options.File + ".1")
	earlier := stripTimes(t, strings.Split(string(text), "\n"))
	expect(t, earlier[1:], []string{`{"seq":1,"action":"Take"}`, `{"seq":2,"action":"Put","id":"call 2",began}`, ""})
}

func TestRecordWithoutFile(t *testing.T) {
	trace := Record(Options{Spec: "Queue"})
	expect(t, trace.Step("Put", nil, nil), "")
	for _, end := range []func(*Call){(*Call).End, (*Call).HadNoEffect, func(c *Call) { c.EndAs("Put", nil, nil) }} {
		end(trace.Begin("Put", nil))
	}
	trace.Flush()
	trace.Close()
	dir := t.TempDir()
	_ = os.WriteFile(filepath.Join(dir, "file"), nil, 0o600)
	if Record(Options{File: filepath.Join(dir, "file", "x.ndjson")}) != nil {
		t.Error("Record should return nil if the parent is not a directory")
	}
}

func TestRecordFromManyGoroutines(t *testing.T) {
	options := Options{File: filepath.Join(t.TempDir(), "x.ndjson")}
	lines, _ := record(t, options, func(trace *Trace) {
		var group sync.WaitGroup
		for range 8 {
			group.Add(1)
			go func() {
				defer group.Done()
				for range 2000 {
					trace.Step("Put", Values{"item": "a"}, nil)
				}
			}()
		}
		group.Wait()
	})
	expect(t, len(lines), 16001)
	for i, line := range lines[1:] {
		if want := fmt.Sprintf(`{"seq":%d,"action":"Put","args":{"item":"a"}}`, i+1); line != want {
			t.Fatalf("got %s, want %s", line, want)
		}
	}
}

// counter implements the spec x = 0 /\ [](Add \/ Reset), where Add requires x < 2 and Reset requires x > 0.
type counter struct {
	x    int
	bug  string
	stop func()
}

func (c *counter) Start(state Values) error {
	c.x = state["x"].(int)
	return nil
}

func (c *counter) Load(state Values) error { return c.Start(state) }

func (c *counter) Ignores() []string { return []string{"Look"} }

func (c *counter) Stop() error {
	if c.stop != nil {
		c.stop()
	}
	return nil
}

func (c *counter) State() (Values, error) { return Values{"x": c.x}, nil }

func (c *counter) Perform(step Step) error {
	switch {
	case step.Action == "Look":
	case step.Action == "Reset" && c.x > 0:
		c.x = 0
	case step.Action == "Add" && (c.x < 2 || c.bug == "accepts a disabled action"):
		c.x++
	default:
		if c.bug == "mutates on reject" {
			c.x = 1
		}
		return fmt.Errorf("%w: x is %d", ErrRefused, c.x)
	}
	switch {
	case c.bug == "wrong state" && c.x == 2:
		c.x = 3
	case c.bug == "aborts the test" && c.x == 2:
		runtime.Goexit() // as t.FailNow does
	case c.bug == "panics" && c.x == 2:
		panic("oh")
	case c.bug == "fails" && c.x == 2:
		return errors.New("no connection")
	}
	return nil
}

func TestDrive(t *testing.T) {
	const hello = `{"protocol":"tla-driver","version":1}`
	for _, test := range []struct{ name, bug, in, want string }{
		{"test paths", "", `{"seq":1,"start":{"x":0},"steps":[{"action":"Reset","args":{}},{"action":"Add","args":{}},{"action":"Look"}]}
			{"seq":5,"load":{"x":1},"steps":[]}{"seq":6,"steps":[{"action":"Reset"}]}`,
			`{"seq":1,"state":{"x":0}} {"seq":2,"refused":"x is 0"} {"seq":3,"state":{"x":1}} {"seq":4} ` +
				`{"seq":5,"state":{"x":1}} {"seq":6,"state":{"x":0}}`},
		{"rejections that change the state", "mutates on reject", `{"seq":1,"start":{"x":0},"steps":[{"action":"Reset"}]}`,
			`{"seq":1,"state":{"x":0}} {"seq":2,"refused":"x is 1","state":{"x":1}}`},
		{"failures", "fails", `{"seq":8,"start":{"x":1},"steps":[{"action":"Add"},{"action":"Add"}]}`,
			`{"seq":8,"state":{"x":1}} {"seq":9,"error":"no connection"}`},
		{"panics", "panics", `{"seq":8,"start":{"x":1},"steps":[{"action":"Add"},{"action":"Add"}]}`,
			`{"seq":8,"state":{"x":1}} {"seq":9,"error":"panic: oh (tla_test.go:`},
		{"malformed input", "", `{"seq":1,"start":`, `{"seq":1,"error":"unexpected EOF"}`},
		{"null", "", `{"seq":1,"start":{"x":null}}`, `{"seq":1,"error":"null is not a TLA+ value"}`},
	} {
		t.Run(test.name, func(t *testing.T) {
			var out bytes.Buffer
			isStopped := false
			driver := &counter{bug: test.bug, stop: func() { isStopped = true }}
			err := serve(driver, strings.NewReader(hello+"\n"+test.in), &out)
			got := strings.Join(strings.Fields(out.String()), " ")
			want := `{"protocol":"tla-driver","version":1,"load":true,"together":true,"bigint":true,"ignores":["Look"]} ` + test.want
			if !strings.HasPrefix(got, want) || !isStopped || (err != nil) != strings.Contains(want, "error") {
				t.Errorf("got %s, %v, stopped: %t\nwant %s", got, err, isStopped, want)
			}
		})
	}
}

// unlocked reads a number and then writes it, without a lock.
type unlocked struct{ x atomic.Int64 }

func (u *unlocked) Start(state Values) error { u.x.Store(int64(state["x"].(int))); return nil }

func (u *unlocked) State() (Values, error) { return Values{"x": u.x.Load()}, nil }

func (u *unlocked) Perform(step Step) error {
	before := u.x.Load()
	switch step.Action {
	case "Add":
		u.x.Store(before + int64(step.Args["by"].(int)))
		return nil
	case "Refuse":
		return fmt.Errorf("%w: no", ErrRefused)
	}
	return errors.New("no connection")
}

func TestDriveTogether(t *testing.T) {
	const add, refuse, fail = `{"action":"Add","args":{"by":1}}`, `{"action":"Refuse"}`, `{"action":"Fail"}`
	var out bytes.Buffer
	in := `{"seq":1,"start":{"x":0},"steps":[` + add + `,{"together":[` + add + `,` + refuse + `]},{"together":[` + refuse + `]}]}
		{"seq":5,"steps":[{"together":[` + refuse + `,` + fail + `,` + refuse + `]}]}`
	err := serve(&unlocked{}, strings.NewReader(in), &out)
	expect(t, strings.Fields(out.String()), strings.Fields(`{"seq":1,"state":{"x":0}} {"seq":2,"state":{"x":1}} {"seq":3}
		{"seq":4,"refused":"no","state":{"x":2}} {"seq":5,"refused":"no","state":{"x":2}} {"seq":5,"refused":"no"}
		{"seq":6,"error":"no connection"}`))
	expect(t, fmt.Sprint(err), "no connection")
}

func TestDriveTogetherLosesUpdates(t *testing.T) {
	const request = `{"start":{"x":0},"steps":[{"together":[{"action":"Add","args":{"by":1}},{"action":"Add","args":{"by":1}}]}]}`
	// The first round usually suffices, but on a busy machine steps rarely overlap.
	for range 200 {
		var out bytes.Buffer
		if err := serve(&unlocked{}, strings.NewReader(strings.Repeat(request, 100)), &out); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(out.String(), `"state":{"x":1}`) {
			return
		}
	}
	t.Error("no update was lost")
}

func BenchmarkTogether(b *testing.B) {
	const request = `{"start":{"x":0},"steps":[{"together":[{"action":"Add","args":{"by":1}},{"action":"Add","args":{"by":1}}]}]}`
	var out bytes.Buffer
	if err := serve(&unlocked{}, strings.NewReader(strings.Repeat(request, b.N)), &out); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(strings.Count(out.String(), `"state":{"x":1}`))/float64(b.N), "lost/op")
}

func TestDriveRedirectsStdout(t *testing.T) {
	in, out, log := os.Stdin, *os.Stdout, *os.Stderr
	defer func() { os.Stdin, *os.Stdout, *os.Stderr = in, out, log }()
	dir := t.TempDir()
	files := map[string]*os.File{}
	for _, name := range []string{"in", "out", "log"} {
		file, err := os.Create(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = file.Close() }()
		files[name] = file
	}
	os.Stdin, *os.Stdout, *os.Stderr = files["in"], *files["out"], *files["log"]
	earlier := os.Stdout
	err := Drive(&counter{stop: func() { _, _ = fmt.Fprintln(earlier, "printed") }})
	printed, _ := os.ReadFile(filepath.Join(dir, "log"))
	responses, _ := os.ReadFile(filepath.Join(dir, "out"))
	expect(t, []any{err, string(printed), string(responses)}, []any{nil, "printed\n", ""})
}

const counterGraph = `{"format":"tla-graph","version":1,"command":"npx tla-conformance graph",
	"sources":[{"file":"Counter.tla","sum":"SUM"}],"initial":["s0"],
	"steps":{"Add":{"action":"Add","args":{}},"Reset":{"action":"Reset","args":{}},"Look":{"action":"Look","args":{}}},
	"states":{"s0":{"values":{"x":0},"next":[["Add","s1"]]},"s1":{"values":{"x":1},"next":[["Add","s2"],["Reset","s0"]]},
	"s2":{"values":{"x":2},"next":[["Reset","s0"]]}}}`

// fakeT collects failures.
type fakeT []string

func (*fakeT) Helper()                             {}
func (f *fakeT) Errorf(format string, args ...any) { *f = append(*f, fmt.Sprintf(format, args...)) }

func TestMissingSources(t *testing.T) {
	dir := t.TempDir()
	graph := filepath.Join(dir, "Counter.graph.json")
	text := strings.Replace(counterGraph, `"SUM"}`, `"e40c292c"},{"file":"moved.cfg","sum":"0"}`, 1)
	must(os.WriteFile(graph, []byte(text), 0o600))
	var got fakeT
	Test(&got, graph, &counter{})
	expect(t, len(got), 0)
	must(os.WriteFile(filepath.Join(dir, "Counter.tla"), []byte("a"), 0o600))
	Test(&got, graph, &counter{})
	expect(t, strings.Contains(fmt.Sprint(got), "moved.cfg is missing"), true)
}

func TestTest(t *testing.T) {
	graph := filepath.Join(t.TempDir(), "Counter.graph.json")
	if err := os.WriteFile(filepath.Join(filepath.Dir(graph), "Counter.tla"), []byte("a\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		bug, sum string
		want     fakeT
	}{
		{"", "2524c6d2", nil},
		{"", "12345678", fakeT{"Counter.tla has changed. To regenerate the graph, run this in its directory:\n    npx tla-conformance graph"}},
		{"wrong state", "2524c6d2", fakeT{"Add > Add: the resulting state does not match the spec\n    x: got 3, want 2"}},
		{"accepts a disabled action", "2524c6d2", fakeT{"Add > Add > Add: the action is disabled in the spec, but was accepted"}},
		{"mutates on reject", "2524c6d2", fakeT{
			"Reset: the action is disabled in the spec, but changed the state\n    x: got 1, want 0",
			"Add > Add > Add: the action is disabled in the spec, but changed the state\n    x: got 1, want 2"}},
		{"fails", "2524c6d2", fakeT{"Add > Add: no connection"}},
		{"panics", "2524c6d2", fakeT{"Add > Add: panic: oh (tla_test.go:"}},
		{"aborts the test", "2524c6d2", fakeT{"Add > Add: the driver aborted the test"}},
	} {
		t.Run(test.bug+test.sum, func(t *testing.T) {
			if err := os.WriteFile(graph, []byte(strings.Replace(counterGraph, "SUM", test.sum, 1)), 0o600); err != nil {
				t.Fatal(err)
			}
			var got fakeT
			Test(&got, graph, &counter{bug: test.bug})
			matches := len(got) == len(test.want)
			for i := range test.want {
				matches = matches && strings.Contains(got[i], test.want[i])
			}
			if !matches {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

const newestGraph = `{"format":"tla-graph","version":1,"name":"Newest","command":"","sources":[],"initial":["s0"],"steps":{},
	"chosen":{"R1":{"action":"Receive","args":{"m":1}},"R2":{"action":"Receive","args":{"m":2}}},
	"states":{"s0":{"values":{"seen":0},"next":[["R1","s1"],["R2","s2"]]},
	"s1":{"values":{"seen":1},"next":[["R2","s2"]],"forbidden":["R1"]},
	"s2":{"values":{"seen":2},"next":[],"forbidden":["R1"]}}}`

// newest keeps the newest message and ignores older ones.
type newest struct {
	seen         int
	acceptsStale bool
}

func (n *newest) Start(Values) error { n.seen = 0; return nil }

func (n *newest) State() (Values, error) { return Values{"seen": n.seen}, nil }

func (n *newest) Perform(step Step) error {
	if m := step.Args["m"].(int); m > n.seen || n.acceptsStale {
		n.seen = m
	}
	return nil
}

func TestStaleMessagesMayBeIgnored(t *testing.T) {
	graph := filepath.Join(t.TempDir(), "Newest.graph.json")
	if err := os.WriteFile(graph, []byte(newestGraph), 0o600); err != nil {
		t.Fatal(err)
	}
	Test(t, graph, &newest{})
	var got fakeT
	Test(&got, graph, &newest{acceptsStale: true})
	expect(t, []any{len(got), got[0]}, []any{1, "Receive(m = 2) > Receive(m = 1): " +
		"the action is disabled in the spec, but changed the state\n    seen: got 1, want 2"})
}
