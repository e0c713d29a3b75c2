package quickjs

import (
	"fmt"
	"sync"
	"sync/atomic"
)

const (
	// maxIdle is the number of instances that are kept for reuse.
	maxIdle = 32
	// maxIdlePages is the size above which an instance is not reused, because WebAssembly memory
	// cannot shrink.
	maxIdlePages = 8 << 20 / PageSize
)

// engine reuses the instances of closed VMs, because creating one is slow in browsers.
type engine struct {
	host Host

	mu     sync.Mutex
	idle   []Instance
	closed bool
	memos  []*memo // of the images that have most recently started a memoized VM, oldest first
}

// NewEngine returns an Engine that runs on host, and closes host when it is closed.
func NewEngine(host Host) Engine { return &engine{host: host} }

func (e *engine) Load(scripts ...Script) (Image, error) {
	// A reused instance would not have the module's initial memory.
	instance, err := e.instantiate()
	if err != nil {
		return nil, err
	}
	v := &vm{engine: e, instance: instance}
	defer v.Close()
	v.createRealm()
	for _, script := range scripts {
		if err := v.evaluate(script); err != nil {
			return nil, err
		}
	}
	memory := v.read(0, v.call32(Grow, 0)*PageSize)
	if err := v.finish(nil); err != nil {
		return nil, err
	}
	loaded := &image{engine: e, realm: v.realm}
	loaded.memory.Store(&memory)
	return loaded, nil
}

func (e *engine) Close() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil
	}
	for _, instance := range e.idle {
		instance.Close()
	}
	e.idle, e.memos, e.closed = nil, nil, true
	return e.host.Close()
}

func (e *engine) instantiate() (Instance, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil, ErrClosed
	}
	instance, err := e.host.Instantiate()
	if err != nil {
		return nil, fmt.Errorf("starting QuickJS: %w", err)
	}
	return instance, nil
}

// acquire returns an instance whose memory has arbitrary contents.
func (e *engine) acquire() (Instance, error) {
	e.mu.Lock()
	last := len(e.idle) - 1
	if last < 0 {
		e.mu.Unlock()
		return e.instantiate()
	}
	defer e.mu.Unlock()
	instance := e.idle[last]
	e.idle[last], e.idle = nil, e.idle[:last]
	return instance, nil
}

// release keeps an instance for reuse, or closes it.
func (e *engine) release(instance Instance, reusable bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !reusable || e.closed || len(e.idle) == maxIdle {
		instance.Close()
		return
	}
	e.idle = append(e.idle, instance)
}

// image is the whole state of a VM between two calls.
type image struct {
	engine *engine
	realm  realm
	memory atomic.Pointer[[]byte] // nil after Close
}

func (i *image) Start() (VM, error) {
	memory := i.memory.Load()
	if memory == nil {
		return nil, ErrClosed
	}
	v, err := i.startFrom(*memory)
	if err != nil {
		return nil, err
	}
	return v, nil
}

// startFrom starts a VM from the image's memory, or from a later state of that memory.
func (i *image) startFrom(memory []byte) (*vm, error) {
	instance, err := i.engine.acquire()
	if err != nil {
		return nil, err
	}
	v := &vm{engine: i.engine, instance: instance, realm: i.realm}
	v.call(Resize, uint64(len(memory)/PageSize))
	v.write(0, memory)
	if err := v.finish(nil); err != nil {
		v.Close()
		return nil, err
	}
	return v, nil
}

func (i *image) Close() { i.memory.Store(nil) }
