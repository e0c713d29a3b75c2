package wasi

import (
	"context"
	"errors"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"github.com/raftarium/raftarium/internal/lab/runner/wasmcache"
	"github.com/raftarium/raftarium/internal/lab/step"
)

const pageSize = 64 << 10

// engine is a module that has been compiled to machine code, with the host functions it imports.
type engine struct{ *wasmcache.Compiled }

// compile compiles a module to machine code, using the cache in cacheDir unless that is empty.
func compile(ctx context.Context, binary []byte, cacheDir string) (*engine, error) {
	cfg := wazero.NewRuntimeConfig().WithMemoryLimitPages(step.MaxMemory / pageSize)
	compiled, err := wasmcache.Compile(ctx, cfg, binary, cacheDir)
	if err != nil {
		return nil, err
	}
	e := &engine{compiled}
	if err := e.provideImports(ctx); err != nil {
		return nil, errors.Join(ctx.Err(), err, e.Close())
	}
	return e, nil
}

// hostFunction implements an imported function. Its result is ignored if the import has none.
type hostFunction func(p *process, args []uint64) uint64

// processKey is the context key of the process that calls a host function.
type processKey struct{}

// provideImports defines every function that the module imports. Functions that this package does
// not implement return ENOSYS.
func (e *engine) provideImports(ctx context.Context) error {
	builders := map[string]wazero.HostModuleBuilder{}
	for _, imported := range e.Module.ImportedFunctions() {
		module, name, _ := imported.Import()
		if builders[module] == nil {
			builders[module] = e.Runtime.NewHostModuleBuilder(module)
		}

		function := systemCalls[name]
		if module == "raftarium" {
			function = labCalls[name]
		}
		if function == nil {
			function = denies("use the system call "+name, errnoNoSys)
		}

		hasResult := len(imported.ResultTypes()) > 0
		call := func(ctx context.Context, stack []uint64) {
			if result := function(ctx.Value(processKey{}).(*process), stack); hasResult {
				stack[0] = result
			}
		}
		builders[module].NewFunctionBuilder().
			WithGoFunction(api.GoFunc(call), imported.ParamTypes(), imported.ResultTypes()).
			Export(name)
	}

	for _, builder := range builders {
		if _, err := builder.Instantiate(ctx); err != nil {
			return err
		}
	}
	return nil
}
