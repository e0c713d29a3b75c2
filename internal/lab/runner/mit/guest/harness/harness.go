//go:build wasip1 && go1.21

// Package harness is compiled into the student's module. It acts as the replicated service on top
// of one Raft server, and exchanges the messages defined in step/course.go with the lab.
package harness

import (
	"bufio"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"sync"
	"unsafe"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/adapt"
	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/codec"
)

//go:wasmimport raftarium send
//go:noescape
func hostSend(message unsafe.Pointer, size, notify int32)

//go:wasmimport raftarium load
//go:noescape
func hostLoad(part int32, buffer unsafe.Pointer, size int32) int32

//go:wasmimport raftarium watch
func hostWatch(state, snapshot unsafe.Pointer)

// Program describes the student's package. The generated main package fills it in.
type Program struct {
	// Make is the student's constructor. Its parameter types differ between years of the course.
	Make any
	// MakePersister returns an empty persister. If it is nil, the persister is a zero value.
	MakePersister func() any
	// OtherSave names a method of the persister that may store further data, or is empty.
	OtherSave string
	// Methods returns the methods of a Raft value that may be RPC handlers. It looks them up by
	// constant names, so that the linker can still remove the unused methods of all other types.
	Methods func(raft reflect.Value) map[string]reflect.Value
	Install Install
	// IgnoresOvertaken is true if the service ignores commands that a loaded snapshot covers.
	IgnoresOvertaken bool
	// CustomRPC is true if the checkout's labrpc may accept handlers that the course's rejects.
	CustomRPC bool
	// Declarations has the locations of unexported fields. See codec.OnWarning.
	Declarations [][2]string
}

// mu guards the pending calls, the idle workers and the watchdog's list, which several goroutines
// change. The garbage collector can switch goroutines while a map or a slice grows.
var mu sync.Mutex

// server is the state of the harness. Most of it needs no lock, because goroutines in a WebAssembly
// module never run in parallel.
type server struct {
	Program
	name    string        // such as "n0"
	ready   chan struct{} // closed when Make has returned
	raft    any           // the result of Make; nil before that
	methods adapt.Raft
	notes   []string // the texts of the notes that were sent
	disk
	rpc
	service
	watchdog
}

// message is a partly parsed message: its sender, its type and its IDs.
type message struct {
	src, kind     string
	id, inReplyTo int64
	body          []byte // from the start of the body to the end of the line
}

// Run serves the lab's messages, and never returns.
func Run(program Program) {
	s := &server{Program: program, ready: make(chan struct{})}
	input := bufio.NewReaderSize(os.Stdin, 32<<10)
	for {
		line, err := input.ReadBytes('\n')
		if err != nil {
			panic(err)
		}
		if len(line) == 1 {
			s.idle()
		} else {
			s.dispatch(parse(line))
		}
		if input.Buffered() > 0 {
			runtime.Gosched() // so that handlers start in the order of their messages
		}
	}
}

func parse(line []byte) (m message) {
	in := codec.NewScanner(line)
	for in.Enter('{'); (m.src == "" || m.body == nil) && in.More(); {
		switch string(in.Raw()) {
		case "src":
			m.src = in.Text()
		case "body":
			m.body = in.Rest()
			if m.src == "" {
				in.Skip()
			}
		default:
			in.Skip()
		}
	}

	in = codec.NewScanner(m.body)
	lacksID := func() bool { return m.id == 0 && m.inReplyTo == 0 }
	for in.Enter('{'); (m.kind == "" || lacksID()) && in.More(); {
		switch string(in.Raw()) {
		case "type":
			m.kind = in.Text()
		case "msg_id":
			m.id = in.Int()
		case "in_reply_to":
			m.inReplyTo = in.Int()
		default:
			in.Skip()
		}
	}
	return m
}

// find returns a scanner that is positioned at the value of the named field of the body.
func (m message) find(name string) (in codec.Scanner, ok bool) {
	in = codec.NewScanner(m.body)
	for in.Enter('{'); in.More(); in.Skip() {
		if string(in.Raw()) == name {
			return in, true
		}
	}
	return in, false
}

func (m message) number(name string) int {
	if in, ok := m.find(name); ok {
		return int(in.Int())
	}
	return 0
}

func (s *server) dispatch(m message) {
	switch {
	case m.kind == "init" && s.name == "":
		s.start(m)
	case m.kind == "fail":
		s.complete(m.id, nil)
	case m.kind == "start":
		s.spawn(func() {
			for i := 0; i <= m.number("more"); i++ {
				s.startCommand(m.number("command") + i)
			}
		})
	case m.inReplyTo != 0:
		s.complete(m.inReplyTo, m.body)
	default:
		s.spawn(func() { s.serve(m) })
	}
}

func (s *server) start(init message) {
	in, _ := init.find("node_id")
	s.name = in.Text()

	var peers []*ClientEnd
	me := 0
	in, _ = init.find("node_ids")
	for in.Enter('['); in.More(); {
		peer := &ClientEnd{server: s, endname: in.Text()}
		if peer.endname == s.name {
			me, peer.isLocal = len(peers), init.number("route_own_calls") == 0
		}
		peers = append(peers, peer)
	}

	s.snapshotEvery = init.number("snapshot_every")
	s.initCalls()
	s.stateWanted = make(chan struct{}, 1)
	codec.OnWarning(s.Declarations, func(text string) { s.note("warning", text) })

	go s.watch()
	go func() {
		s.restore()
		s.callMake(peers, me)
		s.handlers = s.Methods(reflect.ValueOf(s.raft))
		close(s.ready)
		s.send(appendInt(s.begin(init.src, "init_ok"), "in_reply_to", init.id), true)
		s.reportState()
	}()
}

// begin returns the JSON prefix of a message, up to and including the type field of its body. The
// caller appends further fields to the body, and send adds the closing braces.
func (s *server) begin(dest, kind string) []byte {
	out := append(append(make([]byte, 0, 256), `{"src":"`...), s.name...)
	out = append(append(out, `","dest":"`...), dest...)
	return append(append(append(out, `","body":{"type":"`...), kind...), '"')
}

func appendInt(out []byte, name string, value int64) []byte {
	out = append(append(append(out, ',', '"'), name...), '"', ':')
	return strconv.AppendInt(out, value, 10)
}

// send adds the two closing braces to a message that begin started, and sends the message. If
// notify is set, the lab triggers a call of s.idle at the end of the step.
func (s *server) send(out []byte, notify bool) {
	out = append(out, '}', '}')
	flag := int32(0)
	if notify {
		flag = 1
	}
	hostSend(unsafe.Pointer(&out[0]), int32(len(out)), flag)
}
