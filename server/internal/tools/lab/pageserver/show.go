package pageserver

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"sync"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
)

// Show is the content that the page displays: a status, a run, or a run with a verdict.
type Show struct {
	// Title is the name of the program.
	Title string
	// Open starts the run from its beginning. It is called once per page, possibly concurrently,
	// and the page displays any error. Open is nil if there is only a Status to display. The
	// context is cancelled when the page no longer needs the run.
	Open func(context.Context) (trace.Source, error)
	// Verdict explains a failure. If it is nil, the page displays the run in its normal, complete
	// user interface instead of the failure view.
	Verdict *verdict.Verdict
	// Status is a sentence such as "Running seed 12", or the lines of a compiler's output.
	Status string
	// Failed is true if Status is an error, which may quote the source code.
	Failed bool
	// Source returns a source file of the program; see step.Info.Source. It is nil if the program
	// has no line markers.
	Source func(file string) (text string, ok bool)
}

// activeShow is the Show that is currently being served.
type activeShow struct {
	id     string // random, so that a page left open across a restart of the lab sees a new ID
	open   func(context.Context) (trace.Source, error)
	source func(file string) (text string, ok bool)
	json   map[detail][]byte // the Show as a message, for each level of detail

	ctx     context.Context // cancelled when another Show replaces this Show
	cancel  context.CancelFunc
	viewers sync.WaitGroup // handlers that may have a source of this Show open
}

// message is the JSON form of a Show that is sent to the page.
type message struct {
	Title   string           `json:"title"`
	Status  string           `json:"status"`
	Run     string           `json:"run,omitempty"` // the ID in /v1/lab/runs/ID
	Verdict *verdict.Verdict `json:"verdict,omitempty"`
	// NoSource says why the page cannot show the source: "noMarkers", "notLocal" or "noToken".
	NoSource string `json:"noSource,omitempty"`
}

func newActiveShow(ctx context.Context, show Show) *activeShow {
	n := &activeShow{id: rand.Text(), open: show.Open, source: show.Source,
		json: map[detail][]byte{}}
	n.ctx, n.cancel = context.WithCancel(ctx)

	m := message{Title: trace.PlainText(show.Title), Status: show.Status}
	if show.Open != nil {
		m.Run = n.id
	}
	if show.Verdict != nil {
		m.Verdict = show.Verdict.WithPlainPrints()
	}
	if show.Source == nil {
		m.NoSource = "noMarkers"
	}
	n.json[withSource], _ = json.Marshal(m) // strings and integers cannot fail

	// Each lower level is derived from the one above it, by removing more from the same message.
	m.NoSource, m.Verdict = cmp.Or(m.NoSource, "notLocal"), withoutEffects(m.Verdict)
	n.json[withOutput], _ = json.Marshal(m)

	m.Verdict = withoutOutput(m.Verdict)
	if show.Source != nil {
		m.NoSource = "noToken"
	}
	if show.Failed {
		m.Status = hiddenError
	}
	n.json[verdictOnly], _ = json.Marshal(m)

	return n
}

// Show replaces what all open pages display. It closes the sources of the previous Show and waits
// until they are closed, so it must not be called from Open or from a method of a source.
func (s *Server) Show(show Show) {
	next := newActiveShow(s.ctx, show)
	s.mu.Lock()
	previous := s.current
	s.current = next
	s.mu.Unlock()
	previous.cancel()
	previous.viewers.Wait()
}

// serveShows sends the current Show and every later Show. A slow page may miss intermediate Shows.
func (s *Server) serveShows(w http.ResponseWriter, r *http.Request) {
	c, err := accept(s.ctx, w, r)
	if err != nil {
		return
	}
	defer c.close()

	token := offeredToken(r)
	visitor := authz.NewViewer(s.guard, r, token)
	if err := visitor.Admit(); err != nil {
		c.refuse(err)
		return
	}
	level := s.detailFor(r, token)

	var sent *activeShow
	for s.ctx.Err() == nil {
		s.mu.Lock()
		current := s.current
		s.mu.Unlock()
		if current != sent {
			c.write(websocket.MessageText, current.json[level])
			sent = current
		}

		select {
		case <-current.ctx.Done():
		case text := <-c.received:
			if string(text) == "again" && visitor.MayControl() {
				s.requestAgain()
			}
		case <-c.ctx.Done():
			return
		}
	}
}

func (s *Server) requestAgain() {
	select {
	case s.again <- struct{}{}:
	default:
	}
}
