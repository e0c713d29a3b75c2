package wsconn

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/coder/websocket"
	"go.uber.org/goleak"

	"github.com/raftarium/raftarium/internal/testenv"
)

const (
	patience = 20 * time.Second
	quick    = 250 * time.Millisecond // long enough to avoid false timeouts on a loaded machine
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// pair returns both ends of a websocket. An end responds to pings only while the test reads from
// it.
func pair(t *testing.T, dials, accepts *Keepalive) (dialled, accepted *websocket.Conn) {
	dials.interval, accepts.interval = quick, quick
	conns, over := make(chan *websocket.Conn, 1), make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := websocket.Accept(w, r, &websocket.AcceptOptions{
			OnPingReceived: accepts.OnPing, OnPongReceived: accepts.OnPong})
		if err != nil {
			t.Error(err)
		}
		conns <- conn
		<-over
	}))
	t.Cleanup(func() { close(over); s.Close() })
	conn, _, err := websocket.Dial(context.Background(), "ws"+s.URL[len("http"):],
		&websocket.DialOptions{OnPingReceived: dials.OnPing, OnPongReceived: dials.OnPong})
	if err != nil {
		t.Fatal(err)
	}
	accepted = <-conns
	t.Cleanup(func() { _, _ = conn.CloseNow(), accepted.CloseNow() })
	return conn, accepted
}

func read(conn *websocket.Conn) (over chan struct{}) {
	over = make(chan struct{})
	go func() {
		defer close(over)
		for {
			if _, _, err := conn.Read(context.Background()); err != nil {
				return
			}
		}
	}()
	return over
}

// await waits until h has recorded n more pings, pongs or reads.
func await(t *testing.T, h *Keepalive, n uint64) {
	t.Helper()
	end := time.Now().Add(patience)
	for from := h.activity.Load(); h.activity.Load() < from+n; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("no signs come")
		}
	}
}

func TestAnUnresponsivePeerIsDisconnected(t *testing.T) {
	t.Parallel()
	for name, h := range map[string]*Keepalive{"sender": ForSender(), "server": ForServer(),
		"receiver": ForReceiver()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			conn, _ := pair(t, h, ForReceiver())
			over := read(conn)
			if !h.Watch(context.Background(), conn) {
				t.Error("it keeps a connection on which nothing is heard")
			}
			<-over
		})
	}
}

// TestPongsAreEnough checks that a remote end without a Keepalive stays connected as long as it
// responds to pings.
func TestPongsAreEnough(t *testing.T) {
	t.Parallel()
	h := ForSender()
	conn, other := pair(t, h, ForReceiver())
	mine, its := read(conn), read(other)
	ctx, stop := context.WithCancel(context.Background())
	dead := make(chan bool, 1)
	go func() { dead <- h.Watch(ctx, conn) }()
	await(t, h, 2*maxMissedFast)
	stop()
	if <-dead {
		t.Error("a connection whose pings are answered was closed")
	}
	_, _ = conn.CloseNow(), other.CloseNow()
	<-mine
	<-its
}

// TestPingsOfTheReceiverAreEnough checks that a sender does not time out a receiver that pings but
// is too far behind in reading to send pongs.
func TestPingsOfTheReceiverAreEnough(t *testing.T) {
	t.Parallel()
	h, receiver := ForSender(), ForReceiver()
	conn, other := pair(t, h, receiver)
	receiver.SetBusy(true)
	mine := read(conn)
	ctx, stop := context.WithCancel(context.Background())
	dead := make(chan bool, 2)
	go func() { dead <- h.Watch(ctx, conn) }()
	go func() { dead <- receiver.Watch(ctx, other) }()
	await(t, h, 2*maxMissedFast)
	stop()
	if first, second := <-dead, <-dead; first || second {
		t.Error("a connection over which pings come was closed")
	}
	_, _ = conn.CloseNow(), other.CloseNow()
	<-mine
}

func TestAStreamTimesOutOnlyAfterTheFirstPing(t *testing.T) {
	testenv.SkipIfShort(t) // waits for the timeout of a ping
	t.Parallel()
	h := ForStream()
	_, conn := pair(t, &Keepalive{}, h)
	ctx, stop := context.WithTimeout(context.Background(), (maxMissedSlow+2)*quick)
	defer stop()
	if h.Watch(ctx, conn) {
		t.Error("it closed the connection of a client that has never pinged")
	}
	h.OnPing(context.Background(), nil)
	if !h.Watch(context.Background(), conn) {
		t.Error("it keeps the connection of a client that has stopped pinging")
	}
}
