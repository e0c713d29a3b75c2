// Package limittest holds the scripts with which the tests of both hosts check the limits of
// package quickjs.
package limittest

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
)

// Case is the body of a function, and what a call of it must yield.
type Case struct {
	Name, Body string
	Kind       quickjs.ErrorKind // 0 if the call succeeds
	Output     string
}

// Cases lists the cases that run in every host.
var Cases = []Case{
	// In these three cases the line of the error depends on the exact count.
	{Name: "steps", Kind: quickjs.Steps,
		Body: "for (;;) {\n" + strings.Repeat("Math.abs(1);\n", 997) + "}"},
	{Name: "memory", Kind: quickjs.Memory,
		Body: "const a = []; for (;;) {\n" +
			strings.Repeat("a.push(new ArrayBuffer(9000));\n", 997) +
			"}"},
	{Name: "depth", Kind: quickjs.Stack, Body: mutualRecursion(97)},

	{Name: "backtracking", Kind: quickjs.Steps, Body: `/(a*)*b/.test("a".repeat(60))`},
	{Name: "one long built-in call", Kind: quickjs.Steps,
		Body: `Array.prototype.indexOf.call({length: 2 ** 50}, 1)`},
	{Name: "one large allocation", Kind: quickjs.Memory,
		Body: `try { new ArrayBuffer(1e9) } catch {}`},

	{Name: "caught recursion", Kind: quickjs.Stack,
		Body: `function f() { try { f() } catch {} finally { f() } } f()`},
	{Name: "getter", Kind: quickjs.Stack, Body: `({ get a() { return this.a } }).a`},
	{Name: "constructor", Kind: quickjs.Stack, Body: `class A { constructor() { new A } } new A`},
	{Name: "callback", Kind: quickjs.Stack, Body: `const f = () => [2, 1].sort(f); f()`},
	{Name: "generator", Kind: quickjs.Stack, Body: `function* g() { yield* g() } g().next()`},
	{Name: "async function", Kind: quickjs.Stack, Body: `async function f() { await f() } f()`},
	{Name: "recursive eval", Kind: quickjs.Stack, Body: `const s = "eval(s)"; eval(s)`},
	{Name: "many arguments", Kind: quickjs.Stack,
		Body: `Math.max.bind(null, 0)(...Array(60000).fill(0))`},
	{Name: "JSON.parse", Kind: quickjs.Stack, Body: `JSON.parse("[".repeat(1e5))`},
	{Name: "JSON.stringify", Kind: quickjs.Stack, Body: nested("[a]", "JSON.stringify(a)")},
	{Name: "join", Kind: quickjs.Stack, Body: nested("[a]", "String(a)")},
	{Name: "flat", Kind: quickjs.Stack, Body: nested("[a]", "a.flat(Infinity)")},
	{Name: "proxies", Kind: quickjs.Stack, Body: nested("new Proxy(a, {})", "a.b")},
	{Name: "keys of proxies", Kind: quickjs.Stack,
		Body: nested("new Proxy(a, {})", "Object.keys(a)")},
	{Name: "bound functions", Kind: quickjs.Stack,
		Body: nested(`Object.defineProperty(a.bind(), "name", {value: ""})`, "a()")},
	{Name: "parentheses", Kind: quickjs.Stack, Body: `eval("(".repeat(2e4))`},
	{Name: "blocks", Kind: quickjs.Stack, Body: `eval("{".repeat(2e4))`},
	{Name: "operators", Kind: quickjs.Stack, Body: `eval("!".repeat(2e4) + "0")`},
	{Name: "functions", Kind: quickjs.Stack, Body: `eval("a=>".repeat(2e4) + "0")`},
	{Name: "groups", Kind: quickjs.Stack, Body: `RegExp("(?:".repeat(2e4))`},

	{Name: "moderate recursion", Output: "300",
		Body: `const f = n => n ? f(n - 1) + 1 : 0; return f(300)`},
	{Name: "freeing a long list", Output: "freed", Body: nested("{a}", `a = null; return "freed"`)},
	{Name: "long text", Output: strings.Repeat("ä→𝄞", 20_000), Body: `return "ä→𝄞".repeat(2e4)`},
	{Name: "number as result", Output: "-0.1", Body: `return -0.1`},
	{Name: "number as exception", Kind: quickjs.Exception, Body: `throw 0.1`},

	{Name: "clock", Output: "0 0 0",
		Body: `return [Date.now(), performance.now(), new Date().getTimezoneOffset()].join(" ")`},
	{Name: "random numbers", Output: "0.28083505005035936", Body: `return Math.random()`},
	{Name: "the outside", Output: "", Body: `return ["std", "os", "bjson", "print", "console",
		"scriptArgs", "navigator", "fetch", "XMLHttpRequest", "WebSocket", "self", "postMessage",
		"importScripts", "document", "localStorage", "indexedDB", "caches", "crypto", "setTimeout",
		"WebAssembly", "process", "require"].filter(name => name in globalThis)`},
}

func mutualRecursion(functions int) string {
	var text strings.Builder
	for i := range functions {
		fmt.Fprintf(&text, "function f%d() { f%d() }\n", i, (i+1)%functions)
	}
	return text.String() + "f0()"
}

// nested returns code that wraps the variable a 20,000 times, and then uses it.
func nested(wrap, use string) string {
	return "let a = () => {}; for (let i = 0; i < 2e4; i++) a = " + wrap + "; " + use
}

// Result is what a case yielded.
type Result struct {
	Output string
	Error  quickjs.Error // a failure of the host has only a Message
}

// Run runs the case in a new VM.
func (c Case) Run(engine quickjs.Engine) Result {
	output, err := c.call(engine)
	if failure, ok := errors.AsType[*quickjs.Error](err); ok {
		return Result{Error: *failure}
	} else if err != nil {
		return Result{Error: quickjs.Error{Message: err.Error()}}
	}
	return Result{Output: output}
}

// Check returns an error if the result is not the expected one.
func (c Case) Check(r Result) error {
	if r.Error.Kind != c.Kind || r.Output != c.Output || (c.Kind == 0 && r.Error.Message != "") {
		return fmt.Errorf("%s: got %.80q and error %d (%v), want %.80q and error %d", c.Name,
			r.Output, r.Error.Kind, &r.Error, c.Output, c.Kind)
	}
	return nil
}

func (c Case) call(engine quickjs.Engine) (string, error) {
	image, err := engine.Load(quickjs.Script{Name: "case.js",
		Source: "function run() { " + c.Body + "\n}"})
	if err != nil {
		return "", err
	}
	defer image.Close()
	vm, err := image.Start()
	if err != nil {
		return "", err
	}
	defer vm.Close()
	return vm.Call("run", "")
}
