package supervisor

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// The bounds of classes.
const (
	mostClasses  = 16
	mostPupils   = 512      // of all classes
	mostGreeting = 32       // pages that have not yet said why they may present
	mostSaid     = 16 << 10 // bytes of a presenter's frame
	sayEvery     = 50 * time.Millisecond
	awayTime     = 5 * time.Minute // so long a class waits for its presenter
	greetTime    = 10 * time.Second
	tellLimit    = 10 * time.Second // for one frame
	partTime     = time.Second
)

// statusReplaced ends the connection of a presenter in whose place another one has come.
const statusReplaced websocket.StatusCode = 4001

// statusWrongCredential ends the connection of a presenter whose token or key is not valid. The web
// UI then drops that key.
const statusWrongCredential websocket.StatusCode = 4002

// classes lets the pages of a class follow a presenter's page: the websocket /v1/class/{name}. It
// keeps the newest of what a presenter says and forwards its public part (publicRun). A second
// presenter of a name takes over, so that a page that was lost can be followed by its next.
type classes struct {
	guard *server.Guard              // decides who may present
	host  func(*http.Request) string // where others reach the page

	ctx    context.Context
	cancel context.CancelFunc
	wait   sync.WaitGroup

	mu       sync.Mutex
	named    map[string]*class
	pupils   int
	greeting int
	closed   bool
}

func newClasses(guard *server.Guard, host func(*http.Request) string) *classes {
	c := &classes{guard: guard, host: host, named: map[string]*class{}}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// ServeHTTP lets a page follow a class, or with ?present present to it. Who may come here at all
// was judged before.
func (c *classes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.ToLower(r.PathValue("name"))
	if !namesClass(name) {
		respond.WriteProblem(w, respond.BadRequest(
			"the name of a class must have 1 to 40 letters, "+
				"digits or hyphens"))
		return
	}
	if !c.enter() {
		http.Error(w, "the server is shutting down", http.StatusServiceUnavailable)
		return
	}
	defer c.wait.Done()
	heart := wsconn.ForBrowser(r)
	conn, err := websocket.Accept(w, r, &websocket.AcceptOptions{InsecureSkipVerify: true,
		OnPingReceived: heart.OnPing, OnPongReceived: heart.OnPong})
	if err != nil {
		return // Accept has answered
	}
	defer conn.CloseNow()
	conn.SetReadLimit(mostSaid)
	watching, stop := context.WithCancel(c.ctx)
	defer stop()
	c.wait.Go(func() { heart.Watch(watching, conn) })
	if r.URL.Query().Has("present") {
		c.present(conn, r, name)
		return
	}
	if k, no := c.join(name); no != nil {
		dismiss(conn, no)
	} else {
		dismiss(conn, c.tell(conn.CloseRead(c.ctx), conn, k, k.toPupil()))
		c.leave(k)
	}
}

func namesClass(name string) bool {
	return len(name) > 0 && len(name) <= 40 && strings.Trim(name,
		"abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

func (c *classes) enter() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.wait.Add(1)
	}
	return !c.closed
}

// present takes what a page says to its class, until that page goes or another one comes.
func (c *classes) present(conn *websocket.Conn, r *http.Request, name string) {
	token, no := c.greet(conn)
	if no != nil {
		dismiss(conn, no)
		return
	}

	// The key is read before the check, so that a revoked token never learns the next viewer key.
	viewerKey := authz.ViewerKey(c.guard)
	refusal := func() *parting { return c.refusal(r, token) }
	if no := refusal(); no != nil {
		dismiss(conn, no)
		return
	}

	k, number, no := c.begin(name)
	if no != nil {
		dismiss(conn, no)
		return
	}
	ctx, cancel := context.WithCancel(c.ctx)
	read := make(chan struct{})
	go func() {
		defer close(read)
		defer cancel()
		c.end(k, number, c.hear(ctx, conn, k, number, refusal))
	}()
	dismiss(conn, c.tell(ctx, conn, k, k.toPresenter(number, c.host(r), viewerKey)))
	cancel()
	<-read
}

// greet reads the first frame, {"token": ""}, and returns its token or key.
func (c *classes) greet(conn *websocket.Conn) (string, *parting) {
	c.mu.Lock()
	full := c.greeting >= mostGreeting
	if !full {
		c.greeting++
	}
	c.mu.Unlock()
	if full {
		return "", later("too many pages are trying to present; try again")
	}
	defer func() {
		c.mu.Lock()
		c.greeting--
		c.mu.Unlock()
	}()
	ctx, cancel := context.WithTimeout(c.ctx, greetTime)
	defer cancel()
	var hello struct {
		Token string `json:"token"`
	}
	_, b, err := conn.Read(ctx)
	switch {
	case err != nil:
		return "", &parting{}
	case json.Unmarshal(b, &hello) != nil:
		return "", &parting{websocket.StatusInvalidFramePayloadData,
			`the first frame must be {"token": ""}`}
	}
	return hello.Token, nil
}

// refusal returns why a page may not present, or nil if it may.
func (c *classes) refusal(r *http.Request, token string) *parting {
	why := "presenting from here needs the token of this cluster"
	switch {
	case authz.MayControl(c.guard, r, token):
		return nil
	case token != "" && authz.RightsOf(c.guard, r, token) == authz.NoRights:
		return &parting{statusWrongCredential, denial.BadToken}
	case c.guard.Keys:
		why = "presenting needs the first URL that Raftarium printed when it was started"
	}
	return &parting{websocket.StatusPolicyViolation, why}
}

// hear takes the frames of a presenter, no more of them than pupils can follow. It calls
// refusal for each frame, because the presenter's credential may have been revoked.
func (c *classes) hear(ctx context.Context, conn *websocket.Conn, k *class, number int,
	refusal func() *parting) error {
	pace := time.NewTicker(sayEvery)
	defer pace.Stop()
	for {
		_, b, err := conn.Read(ctx)
		if err != nil {
			return err
		}
		if no := refusal(); no != nil {
			dismiss(conn, no)
			return nil
		}

		var s said
		if err := json.Unmarshal(b, &s); err != nil {
			dismiss(conn, &parting{websocket.StatusInvalidFramePayloadData, "frames must be JSON"})
			return err
		}
		if !c.say(k, number, &s) {
			return nil
		}
		select {
		case <-pace.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// tell brings a page what next has for it, the newest alone, and says how that came to its end. A
// page that is slow holds up itself.
func (c *classes) tell(ctx context.Context, conn *websocket.Conn, k *class,
	next func() (any, *parting)) *parting {
	for {
		c.mu.Lock()
		changed := k.changed
		frame, over := next()
		c.mu.Unlock()
		if over != nil {
			return over
		}
		if frame != nil && !try(ctx, func(ctx context.Context) error {
			b, err := json.Marshal(frame)
			if err != nil {
				return err
			}
			return conn.Write(ctx, websocket.MessageText, b)
		}) {
			return &parting{}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return &parting{}
		}
	}
}

func try(ctx context.Context, f func(context.Context) error) bool {
	ctx, cancel := context.WithTimeout(ctx, tellLimit)
	defer cancel()
	return f(ctx) == nil
}

// dismiss closes a connection with a sentence, if there is one and somebody to read it.
func dismiss(conn *websocket.Conn, p *parting) {
	if p.status == 0 {
		return
	}
	defer time.AfterFunc(partTime, func() { _ = conn.CloseNow() }).Stop()
	_ = conn.Close(p.status, p.why) // it may be gone
}

// close ends all classes.
func (c *classes) close() {
	c.mu.Lock()
	c.closed = true
	for _, k := range c.named {
		c.finish(k, &parting{websocket.StatusGoingAway, "the server is shutting down"})
	}
	c.mu.Unlock()
	defer time.AfterFunc(partTime, c.cancel).Stop()
	c.wait.Wait()
	c.cancel()
}
