package wazerohost

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/tetratelabs/wazero"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/quickjs/confined"
	"github.com/raftarium/raftarium/internal/lab/quickjs/limittest"
	"github.com/raftarium/raftarium/internal/lab/runner/wasmcache"
	"github.com/raftarium/raftarium/internal/testenv"
)

// compiled is shared by all tests, and is never closed.
var compiled = sync.OnceValues(func() (*wasmcache.Compiled, error) {
	binary, err := confined.Module()
	if err != nil {
		return nil, err
	}
	return wasmcache.Compile(context.Background(), wazero.NewRuntimeConfig(), binary,
		wasmcache.Dir())
})

// countingHost counts the instances that an engine creates.
type countingHost struct {
	host
	instances int  // the engine serializes its calls of Instantiate
	impatient bool // new instances get only a part of their steps
}

func (h *countingHost) Instantiate() (quickjs.Instance, error) {
	h.instances++
	instance, err := h.host.Instantiate()
	if h.impatient {
		instance = impatientInstance{instance}
	}
	return instance, err
}

// impatientInstance lowers the limit on steps, so that an endless loop takes less time.
type impatientInstance struct{ quickjs.Instance }

func (i impatientInstance) Call(f quickjs.Function, args []uint64) (uint64, error) {
	if f == quickjs.Refuel {
		args[0] = min(args[0], 2_000_000)
	}
	return i.Instance.Call(f, args)
}

func (h *countingHost) Close() error { return nil }

func newEngine(t testing.TB) (quickjs.Engine, *countingHost) {
	t.Helper()
	c, err := compiled()
	if err != nil {
		t.Fatal(err)
	}
	h := &countingHost{host: host{c}}
	engine := quickjs.NewEngine(h)
	t.Cleanup(func() { engine.Close() })
	return engine, h
}

// loadEvaluator loads a script whose function run evaluates its argument.
func loadEvaluator(t testing.TB) (quickjs.Image, *countingHost) {
	t.Helper()
	engine, h := newEngine(t)
	image, err := engine.Load(quickjs.Script{Name: "a.js", Source: "var count = 40"},
		quickjs.Script{Name: "b.js", Source: "count++; function run(code) { return eval(code) }"})
	if err != nil {
		t.Fatal(err)
	}
	return image, h
}

// evaluate runs each piece of code in one new VM, and returns the last result or error.
func evaluate(image quickjs.Image, pieces ...string) (output string) {
	vm, err := image.Start()
	if err != nil {
		return err.Error()
	}
	defer vm.Close()
	for _, code := range pieces {
		if output, err = vm.Call("run", code); err != nil {
			output = err.Error()
		}
	}
	return output
}

func TestLimitsHold(t *testing.T) {
	testenv.SkipIfShort(t) // runs programs until they reach the limits
	engine, _ := newEngine(t)
	for _, c := range limittest.Cases {
		if err := c.Check(c.Run(engine)); err != nil {
			t.Error(err)
		}
	}
}

func TestEveryFormOfEndlessWorkIsStopped(t *testing.T) {
	testenv.Slow(t)
	engine, h := newEngine(t)
	h.impatient = true
	for _, body := range []string{
		`while (true);`,
		`again: do { continue again } while (true)`,
		`for (const _ of { [Symbol.iterator]: () => ({ next: () => ({}) }) });`,
		`for (;;) try { for (;;); } catch {} finally { continue }`,
		`const again = () => { Promise.resolve().then(again) }; again()`,
		`(async () => { for (;;) await null })()`,
		`eval("for (;;);")`,
		`Function("for (;;);")()`,
		`const f = n => n && f(n - 1) + f(n - 1); f(99)`,
		`const a = new Uint8Array(8e6); for (;;) a.fill(1)`,
		`7n ** 300000n + ""`,
		`return { toString() { for (;;); } }`,
		`throw { get message() { for (;;); } }`,
		`Error.prepareStackTrace = () => { for (;;); }; for (;;);`,
		`} for (;;); {`, // at the top level
	} {
		checkLimit(t, engine, body, quickjs.Steps)
	}
}

func TestMemoryAndStackAreLimitedInEveryPhase(t *testing.T) {
	engine, _ := newEngine(t)
	for _, body := range []string{
		`for (const a = []; ; ) try { a.push(new Float64Array(1e5)) } catch {}`,
		`for (let s = "x"; ; ) (s += s).indexOf("x")`,
		`} new ArrayBuffer(33 << 20); {`,
	} {
		checkLimit(t, engine, body, quickjs.Memory)
	}
	checkLimit(t, engine, strings.Repeat("(", 60_000), quickjs.Stack)
}

func checkLimit(t *testing.T, engine quickjs.Engine, body string, kind quickjs.ErrorKind) {
	t.Helper()
	c := limittest.Case{Name: body[:min(len(body), 80)], Body: body, Kind: kind}
	if err := c.Check(c.Run(engine)); err != nil {
		t.Error(err)
	}
}

func TestModuleHasNoImportsAndACappedMemory(t *testing.T) {
	_, h := newEngine(t)
	if n := len(h.Module.ImportedFunctions()) + len(h.Module.ImportedMemories()); n != 0 {
		t.Errorf("the module has %d imports", n)
	}
	if pages, _ := h.Module.ExportedMemories()["memory"].Max(); pages*quickjs.PageSize != 32<<20 {
		t.Errorf("the memory may grow to %d pages", pages)
	}
	image, _ := loadEvaluator(t)
	for _, module := range []string{"qjs:std", "qjs:os", "std", "./wazerohost.go"} {
		code := fmt.Sprintf(`import(%q).catch(error => count = error.name)`, module)
		if have := evaluate(image, code, "count"); have != "ReferenceError" {
			t.Errorf("importing %s: %s", module, have)
		}
	}
}

func TestErrorsHaveAKindAndAPosition(t *testing.T) {
	testenv.Slow(t)
	engine, _ := newEngine(t)
	for body, want := range map[string]quickjs.Error{
		"\nlet a = ;":                  {Kind: quickjs.Syntax, Name: "SyntaxError", Line: 2},
		"}\n\nJSON.parse('{'); {":      {Kind: quickjs.Exception, Name: "SyntaxError", Line: 3},
		"\n[1].map(n =>\nn.a())":       {Kind: quickjs.Exception, Name: "TypeError", Line: 3},
		"throw 'text'":                 {Kind: quickjs.Exception},
		"throw Symbol()":               {Kind: quickjs.Exception},
		"\n\nnew ArrayBuffer(1e8)":     {Kind: quickjs.Memory, Line: 3},
		"function f() {\nf()\n}\nf()":  {Kind: quickjs.Stack, Line: 2},
		"\nArray(2 ** 31).includes(1)": {Kind: quickjs.Steps, Line: 2},
	} {
		have := limittest.Case{Body: body}.Run(engine).Error
		if have.Kind != want.Kind || have.Name != want.Name || have.Line != want.Line ||
			(have.File == "case.js") != (want.Line > 0) {
			t.Errorf("%q: %#v", body, have)
		}
	}
}

func TestOnlyALimitEndsAVMAndItsInstance(t *testing.T) {
	image, h := loadEvaluator(t)
	if have := evaluate(image, "count++; null.a", "count"); have != "42" || h.instances != 1 {
		t.Errorf("after an exception: %s, with %d instances", have, h.instances)
	}
	if have := evaluate(image, "run(code)", "count"); !strings.Contains(have, "too deeply") {
		t.Errorf("after a limit: %s", have)
	}
	if have := evaluate(image, "count"); have != "41" || h.instances != 2 {
		t.Errorf("in the next VM: %s, with %d instances", have, h.instances)
	}
}

func TestReusedInstanceBehavesLikeANewOne(t *testing.T) {
	image, h := loadEvaluator(t)
	const fill = `count = []; for (let i = 0; i < %d; i++) count.push(new Uint8Array(1e6).fill(7))`
	evaluate(image, fmt.Sprintf(fill, 5))
	// If the grown memory were still visible, less of the limit would remain.
	if have := evaluate(image, "count", fmt.Sprintf(fill, 30), "count.length"); have != "30" ||
		h.instances != 1 {
		t.Errorf("%s, with %d instances", have, h.instances)
	}
}

func TestConcurrentVMsAreIndependent(t *testing.T) {
	image, _ := loadEvaluator(t)
	var group sync.WaitGroup
	for i := range 4 {
		group.Go(func() {
			text := strings.Repeat("ä\x00", i*3000) // both smaller and larger than the scratch buffer
			for range 20 {
				if have := evaluate(image, "count++", "count + `"+text+"`"); have != "42"+text {
					t.Errorf("have %.20q", have)
				}
			}
		})
	}
	group.Wait()
}

func TestCallsLeakNoMemory(t *testing.T) {
	testenv.Slow(t)
	image, _ := loadEvaluator(t)
	pieces := []string{`globalThis.text = "x".repeat(1e6)`}
	for range 40 {
		pieces = append(pieces, `text + 1`, `throw new Error(text + 2)`)
	}
	if have := evaluate(image, append(pieces, "count")...); have != "41" {
		t.Errorf("%.80s", have)
	}
}

func TestClosedEngineRefusesWork(t *testing.T) {
	engine, err := New(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	image, _ := engine.Load()
	vm, _ := image.Start()
	if err := engine.Close(); err != nil {
		t.Fatal(err)
	}
	vm.Close()
	_, starting := image.Start()
	_, calling := vm.Call("String", "")
	if !errors.Is(starting, quickjs.ErrClosed) || !errors.Is(calling, quickjs.ErrClosed) {
		t.Errorf("Start: %v, Call: %v", starting, calling)
	}
}

func BenchmarkStart(b *testing.B) {
	image, _ := loadEvaluator(b)
	for b.Loop() {
		vm, _ := image.Start()
		vm.Close()
	}
}

func BenchmarkCall(b *testing.B) {
	image, _ := loadEvaluator(b)
	vm, _ := image.Start()
	for b.Loop() {
		if _, err := vm.Call("String", `{"type": "RequestVote", "term": 1}`); err != nil {
			b.Fatal(err)
		}
	}
}
