package goal

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/internal/explain/status"
)

// requests returns the receipts of the visitor's writes and reads so far.
func (j *Judge) requests() []receipts.Receipt {
	return slices.DeleteFunc(j.receipts.At(nil, j.next, j.state.At),
		func(r receipts.Receipt) bool { return r.IsAdmin() })
}

// feedback returns the statement about the i-th of the visitor's requests.
func (j *Judge) feedback(i int) status.Statement {
	a := j.Assess()
	return status.Feedback(a, &a.Requests[i])
}

// describeRequest describes the i-th of the visitor's requests.
func (j *Judge) describeRequest(i int) finding {
	r, s := j.requests()[i], j.feedback(i)
	token := "you:" + r.Key
	if !r.IsRead() {
		token += "=" + r.Value
	}
	return finding{at: r.At, stopped: r.Status != receipts.Confirmed && !r.Status.Broken(),
		text: []string{s.Sentence()}, light: []string{token}}
}

// describeLateAnswer describes the response to the i-th request, which belongs to an earlier move.
func (j *Judge) describeLateAnswer(i int) string {
	s := j.feedback(i)
	return s.Short()
}

// Retrying reports whether a client is about to repeat a request that was refused.
func (j *Judge) Retrying() bool {
	return slices.ContainsFunc(j.requests(), func(r receipts.Receipt) bool {
		return r.Status == receipts.Waiting && !r.Open()
	})
}
