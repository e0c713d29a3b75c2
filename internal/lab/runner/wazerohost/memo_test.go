package wazerohost

import (
	"errors"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/testenv"
)

// The result of add depends on all earlier calls. A few dozen calls lead to a checkpoint, and the
// memory grows meanwhile.
const accumulator = `const all = [];
function add(text) {
	if (text === "throw") throw new Error(all.push(text));
	for (let i = 0; i < 10000; i++);
	return all.push(text.repeat(20000)) + all.map(s => s[0]).join("") + Math.random();
}`

// meteredHost counts the calls of JavaScript functions.
type meteredHost struct {
	quickjs.Host
	calls int
}

func (h *meteredHost) Instantiate() (quickjs.Instance, error) {
	instance, err := h.Host.Instantiate()
	return meteredInstance{instance, h}, err
}

type meteredInstance struct {
	quickjs.Instance
	host *meteredHost
}

func (i meteredInstance) Call(f quickjs.Function, args []uint64) (uint64, error) {
	if quickjs.Exports[f].Name == "JS_Call" {
		i.host.calls++
	}
	return i.Instance.Call(f, args)
}

func TestAMemoizedVMHasTheSameResultsAndRunsOnlyNewCalls(t *testing.T) {
	testenv.Slow(t)
	_, counting := newEngine(t)
	h := &meteredHost{Host: counting}
	engine := quickjs.NewEngine(h)
	defer engine.Close()
	image, err := engine.Load(quickjs.Script{Name: "add.js", Source: accumulator})
	if err != nil {
		t.Fatal(err)
	}
	// run makes count common calls and then the others, and returns all results.
	run := func(start func() (quickjs.VM, error), count int, others ...string) (results string) {
		vm, err := start()
		if err != nil {
			t.Fatal(err)
		}
		var arguments []string
		for i := range count {
			arguments = append(arguments, strconv.Itoa(i%10))
		}
		h.calls = 0
		for _, argument := range append(arguments, others...) {
			result, err := vm.Call("add", argument)
			if results += result + "\n"; (err != nil) != (argument == "throw") {
				t.Fatalf("add(%q) has the error %v", argument, err)
			}
		}
		vm.Close()
		if _, err := vm.Call("add", "0"); !errors.Is(err, quickjs.ErrClosed) {
			t.Errorf("a call after Close has the error %v", err)
		}
		return results
	}
	for _, c := range []struct {
		count    int
		others   []string
		maxCalls int
	}{
		{100, nil, 100},
		{100, nil, 0},
		{95, []string{"a", "b"}, 60}, // it starts from a checkpoint
		{95, []string{"a", "b"}, 0},
		{2, []string{"throw", "2"}, 4},
		{2, []string{"throw", "2"}, 4},
		{4, nil, 0},
	} {
		want := run(image.Start, c.count, c.others...)
		if h.calls != c.count+len(c.others) {
			t.Fatalf("%v: an ordinary VM runs %d calls", c, h.calls)
		}
		if got := run(image.StartMemoized, c.count, c.others...); got != want {
			t.Errorf("%v: the results are\n%s, want\n%s", c, got, want)
		}
		if h.calls > c.maxCalls {
			t.Errorf("%v: %d calls have run", c, h.calls)
		}
	}
}
