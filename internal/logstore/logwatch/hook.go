package logwatch

// Hook gives Start access to the Watch of the store that embeds it. It has no exported fields or
// methods, so it adds nothing to that store's API.
type Hook struct {
	watch       *Watch
	retainOlder func()
}

// NewHook returns the Hook of a store. retainOlder must call Watch.Retain for each snapshot, and
// for each segment that is no longer written.
func NewHook(w *Watch, retainOlder func()) Hook { return Hook{w, retainOlder} }

func (h Hook) hook() Hook { return h }

// Start activates and returns the Watch of a store that embeds a Hook, and otherwise returns nil.
// The store must be idle.
func Start(store any) *Watch {
	hooked, ok := store.(interface{ hook() Hook })
	if !ok {
		return nil
	}
	h := hooked.hook()

	h.watch.active.Store(true)
	h.retainOlder()
	return h.watch
}
