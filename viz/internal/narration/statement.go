package narration

// The stage makes no claim of its own. It chooses statements of package status, and this file puts
// them into words.

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft/trace"
)

// server returns the assessment of a server.
func (t *Narrator) server(n *trace.NodeState) *assessment.Server {
	return t.Assessment.Server(n.ID)
}

// first returns the statement of the first kind that is true of a server.
func (t *Narrator) first(n *trace.NodeState, kinds ...*status.Kind) status.Statement {
	return status.First(t.Assessment, status.Subject{Server: t.server(n)}, kinds...)
}

// short returns the short wording of the first kind that is true of a server, or "".
func (t *Narrator) short(n *trace.NodeState, kinds ...*status.Kind) string {
	subject := status.Subject{Server: t.server(n)}
	for _, k := range kinds {
		if k.Holds(t.Assessment, subject) {
			return t.word(k.About(t.Assessment, subject)).Short
		}
	}
	return ""
}

// word returns the wording of a statement, which is empty for the zero Statement.
func (t *Narrator) word(s status.Statement) (w status.Wording) {
	if s.Kind == nil {
		return w
	}
	w = s.Kind.Templates()
	if strings.Contains(w.Long, "{") || strings.Contains(w.Short, "{") ||
		strings.Contains(w.Detail, "{") {
		key := s
		key.At, key.Span = 0, 0 // the stage words no times, and they would defeat the cache
		var ok bool
		if w, ok = t.wordings[key]; !ok {
			w = t.wordAnew(key)
		}
	}
	if t.OnStatement != nil {
		t.OnStatement(s, w)
	}
	return w
}

// maxWordings bounds the cache of wordings. A full cache is cleared.
const maxWordings = 1024

// wordAnew is separate from word, because its argument escapes to the heap.
//
//go:noinline
func (t *Narrator) wordAnew(s status.Statement) status.Wording {
	if t.wordings == nil || len(t.wordings) >= maxWordings {
		t.wordings = map[status.Statement]status.Wording{}
	}
	w := s.Wording(excerpts{&t.Words})
	t.wordings[s] = w
	return w
}

// excerpts shortens the keys and values in a statement as those of entries are.
type excerpts struct{ *Words }

func (e excerpts) Key(key string) string     { return e.key(key) }
func (e excerpts) Value(value string) string { return e.excerpt(value) }
