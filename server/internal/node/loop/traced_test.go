package loop

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestViewersRecognizeATruncatedValue(t *testing.T) {
	value := strings.Repeat("v", 2*MaxTracedValue)
	if !receipts.Matches(trace.Invoked{Value: value}, trace.Requested{Value: value[:MaxTracedValue]}) {
		t.Errorf("package receipts does not expect values of %d bytes", MaxTracedValue)
	}
}
