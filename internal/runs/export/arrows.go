package export

import (
	"strconv"

	"github.com/raftarium/raftarium/raft/trace"
)

// arrows assigns numeric IDs to the messages of a trace. Perfetto draws each message as a flow
// arrow, and drops arrows whose ID is not a hexadecimal number.
type arrows struct {
	open map[arrow]uint64 // IDs of the messages in flight
	last uint64
}

// arrow identifies a message, or one copy of a duplicated message.
type arrow struct {
	msg    trace.EventID
	copied uint32
}

// begin assigns an ID to a message that is being sent, and returns it.
func (a *arrows) begin(w arrow) string {
	if a.open == nil {
		a.open = map[arrow]uint64{}
	}
	a.last++
	a.open[w] = a.last
	return strconv.FormatUint(a.last, 16)
}

// end returns and releases the ID of a message that has arrived. A message that was sent before the
// recording started gets a new ID.
func (a *arrows) end(w arrow) string {
	n, ok := a.open[w]
	if !ok {
		return a.begin(w)
	}
	delete(a.open, w)
	return strconv.FormatUint(n, 16)
}
