package leveltest

import "github.com/raftarium/raftarium/internal/lab/quickjs"

// Yielding returns an engine that calls yield each time before it runs JavaScript. A caller with a
// single thread, such as the page's worker, can do other work in yield, for example cancel the
// test. Yielding between runs would not suffice, because slow code can make one run take minutes.
func Yielding(engine quickjs.Engine, yield func()) quickjs.Engine {
	return yieldingEngine{engine, yield}
}

type yieldingEngine struct {
	quickjs.Engine
	yield func()
}

func (e yieldingEngine) Load(scripts ...quickjs.Script) (quickjs.Image, error) {
	e.yield()
	image, err := e.Engine.Load(scripts...)
	if err != nil {
		return nil, err
	}
	return yieldingImage{image, e.yield}, nil
}

type yieldingImage struct {
	quickjs.Image
	yield func()
}

func (i yieldingImage) Start() (quickjs.VM, error) { return i.wrap(i.Image.Start()) }

func (i yieldingImage) StartMemoized() (quickjs.VM, error) {
	return i.wrap(i.Image.StartMemoized())
}

func (i yieldingImage) wrap(vm quickjs.VM, err error) (quickjs.VM, error) {
	if err != nil {
		return nil, err
	}
	return yieldingVM{vm, i.yield}, nil
}

type yieldingVM struct {
	quickjs.VM
	yield func()
}

func (v yieldingVM) Call(function, argument string) (string, error) {
	v.yield()
	return v.VM.Call(function, argument)
}
