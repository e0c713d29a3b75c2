package trace

// NewHistory reports that a watched cluster was restored, wiped or replaced. The servers, terms and
// indexes of later events are unrelated to those of earlier events.
type NewHistory struct {
	Why string // what was observed, such as "the term went back from 7 to 2"
}

// Kind implements Body.
func (NewHistory) Kind() Kind { return KindNewHistory }
