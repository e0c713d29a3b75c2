//go:build wasip1 && go1.21

package harness

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/lab/runner/mit/guest/codec"
)

// rpc is the part of the server that sends and serves RPCs.
type rpc struct {
	lastID      int64
	calls       map[int64]chan []byte // receives the body of the reply, or nil if the call failed
	handlers    map[string]reflect.Value
	serviceName string // the name of the server's type, under which labrpc registers it
	// workers holds the task channels of idle goroutines. Reusing goroutines avoids growing a new
	// stack for each request, which is slow in WebAssembly.
	workers []chan func()
}

// ClientEnd is the connection to one peer.
type ClientEnd struct {
	isLocal bool // calls go to the server itself, without the network
	endname string
	server  *server
}

func (s *server) initCalls() {
	s.calls = map[int64]chan []byte{}
	// Derive the IDs from the clock, so that a reply from before a restart cannot match a new call.
	s.lastID = time.Now().UnixMicro() % 1e8 * 1e6
}

// Call sends a request and waits for the reply. It returns false if the lab reports that the
// request or the reply was lost. It ignores any extra arguments, which some students add to the
// course's Call for logging.
func (e *ClientEnd) Call(name string, args any, reply any, _ ...any) bool {
	s, method := e.server, name[strings.LastIndexByte(name, '.')+1:]
	// checkName needs s.handlers, which is nil until the program's function Make has returned.
	if s.handlers != nil {
		s.checkName(name, method)
	}

	s.lastID++
	id := s.lastID
	request, err := codec.AppendFields(appendInt(s.begin(e.endname, method), "msg_id", id), args)
	if err != nil {
		panic(fmt.Sprintf("encoding the arguments of %s: %v", name, err))
	}

	done := make(chan []byte, 1)
	mu.Lock()
	s.calls[id], s.quietTicks = done, 0
	mu.Unlock()

	if e.isLocal {
		s.spawn(func() {
			response := s.handle(parse(append(request, '}')))
			s.complete(id, parse(append(response, '}')).body)
		})
	} else {
		s.send(request, true)
	}

	body := <-done
	if body == nil {
		return false
	}
	codec.CheckTarget(reply)
	if err := codec.DecodeFields(body, reply); err != nil {
		panic(fmt.Sprintf("decoding the reply of %s: %v", name, err))
	}
	return true
}

func (s *server) complete(id int64, body []byte) {
	mu.Lock()
	defer mu.Unlock()
	if done := s.calls[id]; done != nil {
		delete(s.calls, id)
		s.quietTicks = 0
		done <- body
	}
}

// checkName panics if the course's labrpc would not find a handler for the name.
func (s *server) checkName(name, method string) {
	handler := s.handlers[method]
	exists := handler.IsValid() && handler.Type().NumIn() == 2 &&
		handler.Type().In(1).Kind() == reflect.Pointer
	switch {
	case s.CustomRPC && !exists:
		s.require(fmt.Errorf("%s is not a method of %s, and the lab registers no other service",
			name, s.serviceName))
	case s.CustomRPC:
	case strings.TrimSuffix(name, method) != s.serviceName+".":
		panic(fmt.Sprintf("labrpc: unknown service in %q: the name must be %q", name,
			s.serviceName+"."+method))
	case !exists || handler.Type().NumOut() > 0:
		panic(fmt.Sprintf("labrpc: unknown method %q: a handler must be an exported method "+
			"without results and with two parameters, of which the second is a pointer", name))
	}
}

func (s *server) serve(request message) { s.send(s.handle(request), true) }

// handle calls the student's RPC handler for a request, and returns the reply as a JSON message.
// Like the result of begin, the JSON is unterminated: the caller must close the body and the
// message, usually by calling send.
func (s *server) handle(request message) []byte {
	s.checkName(s.serviceName+"."+request.kind, request.kind)
	handler := s.handlers[request.kind]
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	if err := codec.DecodeFields(request.body, args.Interface()); err != nil {
		panic(fmt.Sprintf("decoding the arguments of %s: %v", request.kind, err))
	}
	handler.Call([]reflect.Value{args.Elem(), reply})
	out := appendInt(s.begin(request.src, request.kind+"Reply"), "in_reply_to", request.id)
	out, err := codec.AppendFields(out, reply.Interface())
	if err != nil {
		panic(fmt.Sprintf("encoding the reply of %s: %v", request.kind, err))
	}
	return out
}

// spawn runs task on an idle worker goroutine, or on a new one. No task runs before Make has
// returned.
func (s *server) spawn(task func()) {
	mu.Lock()
	defer mu.Unlock()
	if last := len(s.workers) - 1; last >= 0 {
		worker := s.workers[last]
		s.workers = s.workers[:last]
		worker <- task
		return
	}
	go func() {
		<-s.ready
		for tasks := make(chan func(), 1); ; task = <-tasks {
			task()
			mu.Lock()
			s.workers = append(s.workers, tasks)
			mu.Unlock()
		}
	}()
}
