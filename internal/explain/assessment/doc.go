// Package assessment decides what is the case in a cluster at one moment. Assessor.Assess turns
// the state, the run's header, the visitor's receipts and the recent events into an Assessment.
// That is the only answer to the questions below. Package status puts it into words.
//
// Read the files in this order:
//
//   - assessment.go: the input, the result, and the order of the steps
//   - server.go: is a server running, paused, down, gone for good or unknown, and does it vote?
//   - majority.go: which servers does it reach, and can it be elected?
//   - contact.go: what do real servers report about their connections?
//   - service.go: who leads, can it commit, and if not, why?
//   - fault.go, blame.go: which faults are there, and which are the reason for an outage?
//   - side.go: what can each side of a partition do?
//   - late_commit.go: can a leader without a majority still commit an entry that it has?
//   - guarantees.go: do Raft's guarantees hold, and which servers show that they do not?
//   - request.go: what became of each request, and what is it waiting for?
//   - entry.go: where is a log entry, and is it committed?
//   - history.go, history_server.go: the occurrences of a run, recorded from its events
//   - occurrence.go: which of them still matter?
//   - condition.go, condition_link.go: which servers and links of a live cluster have a problem?
//   - health.go, gap.go, outage_length.go: is it known to be healthy, and when was it not?
//   - settings.go, forecast.go, tolerance.go: what will happen, and what could?
//   - list.go: the lists of servers that statements name
//
// Wherever the observer may lack information, the zero value of a type means "unknown".
package assessment
