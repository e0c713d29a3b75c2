package peers

import (
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/observation"
)

func TestOnlyARunningPeerCausesAnErrorMessage(t *testing.T) {
	for err, want := range map[error]string{
		ErrPingTimeout: observation.NoAnswer,
		&net.DNSError{Name: "s3", IsTimeout: true}: observation.NoAnswer,
		&net.DNSError{Name: "s3"}:                  observation.Unresolved,
		io.EOF:                                     observation.Closed,
		errWrongSecret:                             errWrongSecret.Error(),
	} {
		got := failureReason(fmt.Errorf("dialing: %w", err))
		if got != want || observation.IsMessage(got) != (err == errWrongSecret) {
			t.Errorf("the reason for %q is %q, want %q", err, got, want)
		}
	}
}
