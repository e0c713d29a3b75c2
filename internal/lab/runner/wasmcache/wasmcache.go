// Package wasmcache compiles WebAssembly modules with wazero, and caches their machine code on
// disk.
package wasmcache

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/experimental"
)

const (
	// maxCached is the number of modules whose machine code is cached on disk, at about 20 MB each.
	maxCached   = 12
	cachePrefix = "wasi-"
)

// Dir returns the lab's directory in the user's cache directory, or in the temporary directory if
// the user has none.
func Dir() string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(cache, "raftarium", "lab")
}

// Compiled is a module that has been compiled to machine code, in a runtime of its own.
type Compiled struct {
	Runtime wazero.Runtime
	Module  wazero.CompiledModule
	cache   wazero.CompilationCache // nil if there is none
}

// Compile compiles a module to machine code, using the cache in dir unless that is empty. It falls
// back to compiling without the cache if the cache is corrupt or not writable.
func Compile(ctx context.Context, cfg wazero.RuntimeConfig, binary []byte,
	dir string) (*Compiled, error) {
	if dir != "" {
		sum := sha256.Sum256(binary)
		entry := filepath.Join(dir, fmt.Sprintf("%s%x", cachePrefix, sum[:16]))
		if cache, err := wazero.NewCompilationCacheWithDir(entry); err == nil {
			now := time.Now()
			_ = os.Chtimes(entry, now, now)
			evict(dir)
			c, err := compile(ctx, cfg.WithCompilationCache(cache), binary, cache)
			if err == nil || ctx.Err() != nil {
				return c, err
			}
			_ = os.RemoveAll(entry)
		}
	}
	return compile(ctx, cfg, binary, nil)
}

func compile(ctx context.Context, cfg wazero.RuntimeConfig, binary []byte,
	cache wazero.CompilationCache) (*Compiled, error) {
	c := &Compiled{Runtime: wazero.NewRuntimeWithConfig(ctx, cfg), cache: cache}
	var err error
	c.Module, err = c.Runtime.CompileModule(
		experimental.WithCompilationWorkers(ctx, min(runtime.GOMAXPROCS(0), 8)), binary)
	if err != nil {
		return nil, errors.Join(ctx.Err(), err, c.Close())
	}
	return c, nil
}

// Close releases the machine code and closes all instances of the module.
func (c *Compiled) Close() error {
	err := c.Runtime.Close(context.Background())
	if c.cache != nil {
		err = errors.Join(err, c.cache.Close(context.Background()))
	}
	return err
}

// evict removes all but the most recently used entries of the cache.
func evict(dir string) {
	entries, _ := os.ReadDir(dir)
	var cached []os.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && strings.HasPrefix(entry.Name(), cachePrefix) {
			cached = append(cached, info)
		}
	}
	slices.SortFunc(cached, func(a, b os.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range cached[min(len(cached), maxCached):] {
		_ = os.RemoveAll(filepath.Join(dir, info.Name()))
	}
}
