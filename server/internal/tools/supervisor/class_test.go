package supervisor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/framing/denial"
	"github.com/raftarium/raftarium/server"
)

// school serves classes over pipes, in a time of its own: all that was begun must have ended when
// the test does.
type school struct {
	t       *testing.T
	classes *classes
	conns   chan net.Conn
	client  *http.Client
}

// inSchool runs a test in which who brings the word "please" may present.
func inSchool(t *testing.T, f func(s *school)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &school{t: t, conns: make(chan net.Conn), classes: newClasses(
			&server.Guard{Bind: "school:80", Token: "please"},
			func(*http.Request) string { return "school:80" })}
		mux := http.NewServeMux()
		mux.Handle("GET /v1/class/{name}", s.classes)
		server := &http.Server{Handler: mux}
		ended := make(chan struct{})
		go func() { defer close(ended); _ = server.Serve(s) }()
		transport := &http.Transport{DialContext: s.dial}
		s.client = &http.Client{Transport: transport}
		defer func() {
			s.classes.close()
			transport.CloseIdleConnections()
			_ = server.Close()
			<-ended
		}()
		f(s)
	})
}

func (s *school) dial(context.Context, string, string) (net.Conn, error) {
	here, there := net.Pipe()
	s.conns <- there
	return here, nil
}

func (s *school) Accept() (net.Conn, error) {
	c, ok := <-s.conns
	if !ok {
		return nil, net.ErrClosed
	}
	return c, nil
}
func (s *school) Close() error   { close(s.conns); return nil }
func (s *school) Addr() net.Addr { return &net.TCPAddr{} }

// desk is a page. As a browser does it reads what comes, and so answers pings.
type desk struct {
	t      *testing.T
	conn   *websocket.Conn
	frames chan string
	end    error // once frames is closed
}

// connect opens a page that reads nothing.
func (s *school) connect(path string) *websocket.Conn {
	s.t.Helper()
	conn, res, err := websocket.Dial(s.t.Context(), "ws://school/v1/class/"+path,
		&websocket.DialOptions{HTTPClient: s.client})
	if err != nil {
		s.t.Fatalf("%s: %v %v", path, res, err)
	}
	return conn
}

func (s *school) open(path string) *desk {
	s.t.Helper()
	d := &desk{t: s.t, conn: s.connect(path), frames: make(chan string, 1000)}
	go func() {
		defer close(d.frames)
		for d.end == nil {
			var b []byte
			if _, b, d.end = d.conn.Read(s.t.Context()); d.end == nil {
				d.frames <- string(b)
			}
		}
	}()
	return d
}

// present opens a presenter's page and waits until it is taken.
func (s *school) present(name string, pupils int) *desk {
	s.t.Helper()
	d := s.open(name + "?present")
	d.say(`{"token":"please"}`)
	d.hears(fmt.Sprintf(`{"pupils":%d,"host":"school:80"}`, pupils))
	return d
}

func (d *desk) say(text string) {
	d.t.Helper()
	if err := d.conn.Write(d.t.Context(), websocket.MessageText, []byte(text)); err != nil {
		d.t.Fatalf("saying %.40s: %v", text, err)
	}
}

func (d *desk) hears(want string) {
	d.t.Helper()
	if got, ok := <-d.frames; got != want {
		d.t.Fatalf("it hears %q (%t), not %s", got, ok, want)
	}
}

// ends waits for the connection's end.
func (d *desk) ends(status websocket.StatusCode, why string) {
	d.t.Helper()
	for range d.frames {
	}
	var e websocket.CloseError
	if !errors.As(d.end, &e) || e.Code != status || e.Reason != why {
		d.t.Fatalf("it ends with %v, not %v %q", d.end, status, why)
	}
}

func (d *desk) leaves() { _ = d.conn.Close(websocket.StatusNormalClosure, "") }

func TestAClassIsToldTheNewest(t *testing.T) {
	inSchool(t, func(s *school) {
		teacher := s.present("reef", 0)
		teacher.say(`{"run":{"uri":"sim:a"},"moment":1}`)
		synctest.Wait()
		one := s.open("Reef") // as a person types it
		one.hears(`{"run":{"uri":"sim:a"},"moment":1}`)
		teacher.hears(`{"pupils":1,"host":"school:80"}`)
		teacher.say(`{"moment":2}`)
		one.hears(`{"moment":2}`)
		late := s.open("reef")
		late.hears(`{"run":{"uri":"sim:a"},"moment":2}`)
		teacher.hears(`{"pupils":2,"host":"school:80"}`)
		late.leaves()
		teacher.hears(`{"pupils":1,"host":"school:80"}`)
		teacher.leaves()
		one.ends(websocket.StatusTryAgainLater, "the class reef has ended")
		s.open("reef").ends(websocket.StatusTryAgainLater, "there is no class reef now")
	})
}

// A page that reads nothing holds nobody up, misses what is old by then, and is let go.
func TestASlowPupilHoldsNobodyUp(t *testing.T) {
	inSchool(t, func(s *school) {
		teacher := s.present("reef", 0)
		slow, quick := s.connect("reef"), s.open("reef")
		quick.hears(`{}`)
		synctest.Wait()
		for i := range 50 {
			teacher.say(fmt.Sprintf(`{"moment":%d}`, i))
			quick.hears(fmt.Sprintf(`{"moment":%d}`, i))
		}
		for _, want := range []string{`{}`, `{"moment":49}`} {
			if _, b, err := slow.Read(s.t.Context()); string(b) != want {
				t.Errorf("the slow page reads %s (%v), not %s", b, err, want)
			}
		}
		teacher.say(`{"moment":50}`)
		quick.hears(`{"moment":50}`)
		time.Sleep(tellLimit)
		synctest.Wait()
		if s.classes.pupils != 1 {
			t.Errorf("%d pages follow", s.classes.pupils)
		}
	})
}

// What comes faster than pupils are told is not read: the presenter's own socket holds it back.
func TestAPresenterIsHeldBack(t *testing.T) {
	inSchool(t, func(s *school) {
		teacher, began := s.present("reef", 0), time.Now()
		const frames = 100
		for i := range frames {
			teacher.say(fmt.Sprintf(`{"moment":%d}`, i))
		}
		if took := time.Since(began); took < (frames-3)*sayEvery {
			t.Errorf("%d frames were taken in %v", frames, took)
		}
	})
}

func TestAClassWaitsForItsPresenter(t *testing.T) {
	inSchool(t, func(s *school) {
		teacher := s.present("reef", 0)
		teacher.say(`{"run":{"live":true},"moment":1}`)
		synctest.Wait()
		one := s.open("reef")
		one.hears(`{"run":{"live":true},"moment":1}`)
		_ = teacher.conn.CloseNow()
		one.hears(`{"away":true}`)
		time.Sleep(awayTime - time.Second)
		back := s.present("reef", 1)
		one.hears(`{}`)
		time.Sleep(2 * awayTime)
		_ = back.conn.CloseNow()
		one.hears(`{"away":true}`)
		one.ends(websocket.StatusTryAgainLater, "the presenter of the class reef has not come back")
	})
}

func TestASecondPresenterTakesOver(t *testing.T) {
	inSchool(t, func(s *school) {
		first := s.present("reef", 0)
		first.say(`{"run":{"uri":"sim:1"}}`)
		second := s.present("reef", 0)
		first.ends(statusReplaced, "another page is now presenting to this class")
		second.say(`{"run":{"uri":"sim:2"}}`)
		synctest.Wait()
		s.open("reef").hears(`{"run":{"uri":"sim:2"}}`)
	})
}

func TestWhoMayNotPresentIsToldWhy(t *testing.T) {
	inSchool(t, func(s *school) {
		for hello, want := range map[string]websocket.CloseError{
			`{}`: {Code: websocket.StatusPolicyViolation,
				Reason: "presenting from here needs the token of this cluster"},
			`{"token":"x"}`: {Code: statusWrongCredential, Reason: denial.BadToken},
			`please`: {Code: websocket.StatusInvalidFramePayloadData,
				Reason: `the first frame must be {"token": ""}`},
		} {
			d := s.open("reef?present")
			d.say(hello)
			d.ends(want.Code, want.Reason)
		}
		s.open("reef").ends(websocket.StatusTryAgainLater, "there is no class reef now")
		_, res, err := websocket.Dial(s.t.Context(), "ws://school/v1/class/"+strings.Repeat("x", 41),
			&websocket.DialOptions{HTTPClient: s.client})
		if err == nil || res.StatusCode != http.StatusBadRequest {
			t.Errorf("a name that is too long: %v %v", res, err)
		}
	})
}

func TestClassesHaveBounds(t *testing.T) {
	testenv.SkipIfShort(t)
	inSchool(t, func(s *school) {
		for i := range mostClasses {
			s.present(fmt.Sprintf("class-%d", i), 0)
		}
		late := s.open("late?present")
		late.say(`{"token":"please"}`)
		late.ends(websocket.StatusTryAgainLater, "there are already 16 classes; end one first")
		for range mostPupils {
			s.open("class-1").hears(`{}`)
		}
		s.open("class-2").ends(websocket.StatusTryAgainLater, "512 pages follow already")
		teacher := s.present("class-3", 0)
		long, err := json.Marshal(map[string]string{"run": strings.Repeat("x", mostSaid)})
		if err != nil {
			t.Fatal(err)
		}
		_ = teacher.conn.Write(s.t.Context(), websocket.MessageText, long)
		teacher.ends(websocket.StatusMessageTooBig, "read limited at 16385 bytes")
	})
}

// Who presents on the server's own machine must give the others an address that leads there.
func TestAClassIsReachedFromOutside(t *testing.T) {
	for _, c := range []struct{ bind, named, asked, want string }{
		{"0.0.0.0:8080", "10.0.0.5", "localhost:8080", "10.0.0.5:8080"},
		{"0.0.0.0:8080", "10.0.0.5", "10.0.0.5:8080", ""},
		{"10.0.0.9:8080", "", "localhost:8080", "10.0.0.9:8080"},
		{"127.0.0.1:8080", "school.example", "localhost:8080", ""}, // something stands in front
	} {
		f := &front{guard: &server.Guard{Bind: c.bind}, super: &Supervisor{}}
		if c.named != "" {
			f.guard.Hosts = []string{c.named}
		}
		if got := f.externalHost(&http.Request{Host: c.asked}); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
