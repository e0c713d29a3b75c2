package condition

// Info is the declaration of a Kind.
type Info struct {
	// Name identifies the kind in a server's report, and after "condition." in the web UI's API. It
	// must not change.
	Name string
	// OfLinks is set if the condition is about links, and not about the servers at their ends.
	OfLinks bool
	// Unreliable is set if a promise of fault tolerance must not rely on the server or the link.
	Unreliable bool

	// The wording has the placeholders of package status. Title names the condition, and Long
	// states the evidence and can be understood without the title. Short and Detail are the two
	// lines of the condition's mark on the stage.
	Title, Long, Short, Detail string

	Row Row // zero if the history does not record the kind

	Inferred Inferred
}

// Inferred is the wording for a condition that an observer has inferred by polling a cluster. Each
// text that is set replaces the one with the same name in Info or Row, which would present the
// condition as a server's own report, or would state evidence that polling does not provide.
type Inferred struct{ Long, Short, Detail, Event, Evidence string }

// Row says how the history stores and shows a kind of condition.
type Row struct {
	// Stored is the kind of the event in the history. It is written to disk, and must not change.
	// Two kinds may share it if one of them has a Variant, which is stored as the event's reason.
	Stored, Variant string
	Icon            string

	// Event is the text of one server's event. It may contain {peer}, {took} and {why}.
	Event string
	// Title is the first sentence of the episode. It may contain {server} and {peers}. The verbs
	// {is}, {are}, {has} and {cannot} are put into the past tense when the condition is over.
	Title string
	// Evidence follows the title. It has the placeholders of Event, and {reporter}.
	Evidence string

	Cause Cause
}

// Cause says how well a condition of the old leader explains a change of leader.
type Cause uint8

// The values of Cause. Later ones are better explanations.
const (
	NoCause    Cause = iota
	Hinders          // the leader could still work
	Blocks           // it could not commit
	Interrupts       // it did nothing at all
)

// Info returns the declaration of a kind. The caller must not modify it.
func (k Kind) Info() *Info { return &kinds[k] }

// String returns the name of the kind.
func (k Kind) String() string { return kinds[k].Name }

// Named returns the kind that has a name, or 0 if this version knows none.
func Named(name string) Kind {
	for k := Kind(1); k < End; k++ {
		if kinds[k].Name == name {
			return k
		}
	}
	return 0
}

// Stored returns the kind of an event in the history, given the event's own kind and its reason. It
// returns 0 if the event is not about a condition that this version knows.
func Stored(name, why string) (found Kind) {
	for k := Kind(1); k < End && name != ""; k++ {
		switch row := &kinds[k].Row; {
		case row.Stored != name:
		case row.Variant == why:
			return k
		case row.Variant == "":
			found = k
		}
	}
	return found
}
