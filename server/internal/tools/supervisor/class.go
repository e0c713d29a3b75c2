package supervisor

import (
	"encoding/json"
	"strconv"
	"time"

	"github.com/coder/websocket"
)

// class is what the pages of a class follow: the newest of what its presenter has said. It belongs
// to the lock of classes.
type class struct {
	name        string
	run, moment part
	presenter   int           // the number of the page that presents, or did last
	away        *time.Timer   // ends the class; nil while somebody presents
	pupils      int           // that follow
	changed     chan struct{} // closed at the next change
	over        *parting
}

// part is the newest of one thing that a presenter says, and how often it was said.
type part struct {
	text json.RawMessage
	n    int
}

// said is a presenter's frame: what leads to the run that it shows, and where in it that is. What
// is missing is as it was. The same goes on to the pupils, who are also told that nobody presents
// just now.
type said struct {
	Run    json.RawMessage `json:"run,omitempty"`
	Moment json.RawMessage `json:"moment,omitempty"`
	Away   bool            `json:"away,omitempty"`
}

// heard is what a presenter is told. Host is where others reach the page, when it is not where the
// presenter does. Key is the viewer key for the pupils' link, if the server uses keys.
type heard struct {
	Pupils int    `json:"pupils"`
	Host   string `json:"host,omitempty"`
	Key    string `json:"key,omitempty"`
}

// parting is how a connection ends: with a status and a sentence; without, somebody has gone.
type parting struct {
	status websocket.StatusCode
	why    string
}

// later says that it may be worth while to come again.
func later(why string) *parting { return &parting{websocket.StatusTryAgainLater, why} }

// begin gives the class of a name to a presenter, who gets a number. Who presented before is
// replaced.
func (c *classes) begin(name string) (k *class, number int, no *parting) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k = c.named[name]
	switch {
	case c.closed:
		return nil, 0, later("the server is shutting down")
	case k == nil && len(c.named) >= mostClasses:
		return nil, 0, later("there are already " + strconv.Itoa(mostClasses) + " classes; end " +
			"one first")
	case k == nil:
		k = &class{name: name, changed: make(chan struct{})}
		c.named[name] = k
	case k.away != nil:
		k.away.Stop()
		k.away = nil
	}
	k.presenter++
	k.change()
	return k, k.presenter, nil
}

// say keeps what a presenter says; false when another one presents now.
func (c *classes) say(k *class, number int, s *said) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k.over != nil || k.presenter != number {
		return false
	}
	if s.Run != nil {
		k.run = part{publicRun(s.Run), k.run.n + 1}
	}
	if s.Moment != nil {
		k.moment = part{s.Moment, k.moment.n + 1}
	}
	k.change()
	return true
}

// end takes a presenter from its class. One that says goodbye ends the class; for one that is lost
// it waits a while.
func (c *classes) end(k *class, number int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k.over != nil || k.presenter != number {
		return
	}
	if websocket.CloseStatus(err) == websocket.StatusNormalClosure {
		c.finish(k, later("the class "+k.name+" has ended"))
		return
	}
	k.away = time.AfterFunc(awayTime, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if k.over == nil && k.presenter == number {
			c.finish(k, later("the presenter of the class "+k.name+" has not come back"))
		}
	})
	k.change()
}

// finish ends a class for all who are in it.
func (c *classes) finish(k *class, over *parting) {
	if k.away != nil {
		k.away.Stop()
	}
	k.over = over
	delete(c.named, k.name)
	k.change()
}

// join lets one more page follow.
func (c *classes) join(name string) (*class, *parting) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.named[name]
	switch {
	case k == nil:
		return nil, later("there is no class " + name + " now")
	case c.pupils >= mostPupils:
		return nil, later(strconv.Itoa(mostPupils) + " pages follow already")
	}
	c.pupils++
	k.pupils++
	k.change()
	return k, nil
}

func (c *classes) leave(k *class) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pupils--
	k.pupils--
	k.change()
}

// change wakes all who tell of the class.
func (k *class) change() {
	close(k.changed)
	k.changed = make(chan struct{})
}

// toPupil gives what a page that follows has not been told yet.
func (k *class) toPupil() func() (any, *parting) {
	run, moment, away, first := 0, 0, false, true
	return func() (any, *parting) {
		s := said{Away: k.away != nil}
		if k.run.n != run {
			s.Run = k.run.text
		}
		if k.moment.n != moment {
			s.Moment = k.moment.text
		}
		if !first && s.Run == nil && s.Moment == nil && s.Away == away {
			return nil, k.over
		}
		run, moment, away, first = k.run.n, k.moment.n, s.Away, false
		return s, k.over
	}
}

// toPresenter gives how many follow, whenever that has changed.
func (k *class) toPresenter(number int, host, key string) func() (any, *parting) {
	pupils := -1
	return func() (any, *parting) {
		switch {
		case k.over != nil:
			return nil, k.over
		case k.presenter != number:
			return nil, &parting{statusReplaced, "another page is now presenting to this class"}
		case k.pupils == pupils:
			return nil, nil
		}
		pupils = k.pupils
		return heard{pupils, host, key}, nil
	}
}
