// Package wazerohost runs QuickJS under wazero, for the command and for tests.
package wazerohost

import (
	"context"
	"fmt"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/quickjs/confined"
	"github.com/raftarium/raftarium/internal/lab/runner/wasmcache"
)

// New compiles QuickJS, or loads its machine code from the lab's cache. ctx applies only to this
// call.
func New(ctx context.Context) (quickjs.Engine, error) {
	binary, err := confined.Module()
	if err != nil {
		return nil, err
	}
	compiled, err := wasmcache.Compile(ctx, wazero.NewRuntimeConfig(), binary, wasmcache.Dir())
	if err != nil {
		return nil, fmt.Errorf("compiling QuickJS: %w", err)
	}
	return quickjs.NewEngine(host{compiled}), nil
}

type host struct{ *wasmcache.Compiled }

func (h host) Instantiate() (quickjs.Instance, error) {
	module, err := h.Runtime.InstantiateModule(context.Background(), h.Module,
		wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		return nil, err
	}
	return &instance{module: module}, nil
}

type instance struct {
	module    api.Module
	functions [len(quickjs.Exports)]api.Function // each is looked up at its first call
	stack     [8]uint64
}

func (i *instance) Call(f quickjs.Function, args []uint64) (uint64, error) {
	if i.functions[f] == nil {
		i.functions[f] = i.module.ExportedFunction(quickjs.Exports[f].Name)
	}
	copy(i.stack[:], args)
	err := i.functions[f].CallWithStack(context.Background(), i.stack[:])
	return i.stack[0], err
}

func (i *instance) Read(address uint32, data []byte) bool {
	view, ok := i.module.Memory().Read(address, uint32(len(data)))
	copy(data, view)
	return ok
}

func (i *instance) Write(address uint32, data []byte) bool {
	return i.module.Memory().Write(address, data)
}

func (i *instance) Close() { _ = i.module.Close(context.Background()) }
