package etcd

import (
	"encoding/binary"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
)

func serveGRPC(t *testing.T, handler http.HandlerFunc) string {
	s := httptest.NewUnstartedServer(handler)
	s.Config.Protocols = &http.Protocols{}
	s.Config.Protocols.SetHTTP1(true)
	s.Config.Protocols.SetUnencryptedHTTP2(true)
	s.Start()
	t.Cleanup(s.Close)
	return s.URL
}

func frame(message []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
}

func encodedStatus() []byte {
	b := appendString(nil, 1, string(appendVarint(appendVarint(nil, 1, 9), 2, 1<<63+5)))
	b = appendVarint(appendString(b, 2, "3.7.4"), 6, 2)
	b = appendString(appendString(b, 8, "one"), 8, "two")
	// A later version of etcd may add fields of any type.
	return protowire.AppendFixed64(protowire.AppendTag(b, 99, protowire.Fixed64Type), 1)
}

func TestOnlyAWholeStatusIsAccepted(t *testing.T) {
	whole := frame(encodedStatus())
	var s Status
	if !decodeFrame(whole, &s) || s.Header.Member != 1<<63+5 || s.Version != "3.7.4" ||
		s.Term != 2 || len(s.Errors) != 2 {
		t.Fatalf("got %+v", s)
	}
	for name, body := range map[string][]byte{"empty": nil, "no fields": frame(nil),
		"cut frame": whole[:len(whole)-1], "cut field": frame(whole[frameHeader : len(whole)-1]),
		"compressed": append([]byte{1}, whole[1:]...),
		"bad header": frame(appendString(nil, 1, "\xff"))} {
		if decodeFrame(body, &s) {
			t.Errorf("%s: accepted as %+v", name, s)
		}
	}
}

func TestTheErrorOfAnotherGRPCServerIsDecoded(t *testing.T) {
	at := serveGRPC(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Grpc-Status", "14")
		w.Header().Set("Grpc-Message", "100%25 of upstreams are down")
	})
	_, err := newClient(t, Options{}).Status(t.Context(), at)
	if err == nil || !strings.HasSuffix(err.Error(), "refuses: 100% of upstreams are down") ||
		Responded(err) {
		t.Errorf("got %v", err)
	}
}

// TestAChangeIsNeverSentTwice drops the gRPC response to a membership change, and checks that the
// client does not retry the change through the JSON gateway.
func TestAChangeIsNeverSentTwice(t *testing.T) {
	var changes atomic.Int64
	at := serveGRPC(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/etcdserverpb.Maintenance/Status" {
			changes.Add(1)
			panic(http.ErrAbortHandler)
		}
		_, _ = w.Write(frame(encodedStatus()))
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
	})
	err := newClient(t, Options{}).Remove(t.Context(), at, 3)
	if !OutcomeUnknown(err) || changes.Load() != 1 {
		t.Errorf("got %v after %d requests", err, changes.Load())
	}
}

func TestTheOutcomeOfAWriteThatWasNotSentIsKnown(t *testing.T) {
	closed := httptest.NewServer(nil)
	closed.Close()
	if err := newClient(t, Options{}).Put(t.Context(), closed.URL, "k", "v"); err == nil || OutcomeUnknown(err) {
		t.Errorf("got %v", err)
	}
}
