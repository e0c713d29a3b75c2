package hub

import "github.com/raftarium/raftarium/raft/trace"

// BeginHistory reports that a polled cluster was restored, wiped or replaced. why says what was
// observed. Viewers stay connected and keep the earlier events. The new members must be added with
// Join, and their events must have higher boot numbers than all earlier ones.
func (h *Hub) BeginHistory(why string) {
	h.do(func() {
		body := trace.NewHistory{Why: why}
		h.tell(trace.Supervisor, body)
		h.setMembers(nil)
		h.flush()
		for _, v := range h.viewers {
			if v.behind {
				v.missedHistory = &body
			}
		}
	})
}
