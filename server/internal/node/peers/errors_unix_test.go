//go:build unix

package peers

import (
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
)

func TestSystemErrorsAreDescribedAndClassified(t *testing.T) {
	for _, c := range []struct {
		text, reason string
		causes       []error
	}{
		{errcode.PeerRefused, observation.Refused, []error{syscall.ECONNREFUSED}},
		{errcode.PeerClosed, observation.Closed, []error{syscall.ECONNRESET, syscall.EPIPE,
			syscall.ENOTCONN, syscall.ECONNABORTED, syscall.ENETRESET, io.ErrUnexpectedEOF}},
		{"there is no route to it", observation.NoAnswer, []error{syscall.EHOSTUNREACH,
			syscall.EHOSTDOWN, syscall.ENETUNREACH, syscall.ENETDOWN}},
		{"no answer within 2s", observation.NoAnswer, []error{syscall.ETIMEDOUT,
			os.ErrDeadlineExceeded}},
	} {
		for _, cause := range c.causes {
			err := fmt.Errorf("the connection: %w",
				&net.OpError{Op: "write", Err: os.NewSyscallError("write", cause)})
			text, reason := DescribeError(err), failureReason(err)
			if text != c.text || reason != c.reason {
				t.Errorf("%v: got %q and %q, want %q and %q", cause, text, reason, c.text, c.reason)
			}
		}
	}
}
