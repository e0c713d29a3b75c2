package step

// A process with the Course interface wraps a student's solution of the MIT lab in a harness, which
// exchanges the messages below. Like any other process it first receives "init" with node_id and
// node_ids. It then calls Make and sends "init_ok".
//
// An RPC is a message to another server. Its type is the method name without "Raft.". It has a
// msg_id, and the exported fields of the arguments under their Go names. The reply has the same
// type with "Reply" appended, in_reply_to, and the fields of the reply struct. Zero values are
// included, and byte slices are base64 strings.
//
// All other messages are exchanged with Service, and have a CourseBody.

// Service is the name of the lab in messages to and from the harness.
const Service = "lab"

// The types of CourseBody that the lab sends.
const (
	// CourseStart calls Start(Command). The harness responds with CourseStarted.
	CourseStart = "start"
	// CourseFail makes the labrpc Call with the request ID MsgID return false. The harness never
	// times out a Call by itself.
	CourseFail = "fail"
	// CourseRead is a client's read, which MsgID identifies. Only a program with Info.Reads
	// receives it. It responds, in any later step, with CourseReadAnswered or CourseReadRefused.
	CourseRead = "read"
)

// The types of CourseBody that the harness sends.
const (
	// CourseStarted reports the results of Start in Index, Term and Leader, and echoes Command.
	CourseStarted = "started"
	// CourseState reports the results of GetState in Term and Leader when they have changed. It is
	// sent at the end of a step in which the program sent or received a message.
	CourseState = "state"
	// CourseApplied reports an ApplyMsg with a command, in Index and Command. Command is 0 if
	// the entry did not come from Start, such as a leader's no-op.
	CourseApplied = "applied"
	// CourseInstalled reports that the state machine has loaded an ApplyMsg with a snapshot. The
	// Index field is the message's SnapshotIndex. The Holds field is the last index encoded in the
	// snapshot's data, or -1 if the data is invalid.
	CourseInstalled = "installed"
	// CourseRestored is sent before Make if the persister has a snapshot. The Holds field is the
	// last index that the snapshot covers.
	CourseRestored = "restored"
	// CourseSnapshot is sent just before the harness calls Snapshot with Index.
	CourseSnapshot = "snapshot"
	// CourseSnapshotSaved is sent when the program persists a new snapshot. The Holds field is the
	// last index encoded in the snapshot, 0 if the snapshot is empty, or -1 if it is invalid.
	CourseSnapshotSaved = "snapshotSaved"
	// CourseReadAnswered answers the read MsgID from the state machine. The lab computes the value
	// from the entries and snapshots that the server has reported as applied so far.
	CourseReadAnswered = "readAnswered"
	// CourseReadRefused rejects the read MsgID. The client may retry at another server.
	CourseReadRefused = "readRefused"
	// CourseNote carries a Note.
	CourseNote = "note"
)

// Tester describes the edition of the course's tests that a solution was written for.
type Tester struct {
	Tests []string // the names of the test functions in the solution's package
	// Lab is the number of the Raft lab in that edition, such as "3". It is empty if it is unknown.
	Lab string
	// Remote is true if each server runs in a process of its own, as it does since 2026. Each call
	// of Start is then a blocking RPC.
	Remote bool
	// ReadsSnapshots is true if the tester decodes the saved snapshot when it restarts a server, as
	// it does since 2022. It then expects the entry after that snapshot to be applied next.
	ReadsSnapshots bool
}

// CourseBody is the body of a message between the lab and the harness.
type CourseBody struct {
	Type    string `json:"type"`
	MsgID   int64  `json:"msg_id,omitempty"`
	Command int64  `json:"command,omitempty"` // at least 1; the program sees it as an int
	Index   int64  `json:"index,omitempty"`
	Term    int64  `json:"term,omitempty"`
	Leader  bool   `json:"leader,omitempty"`
	Holds   int64  `json:"holds,omitempty"`
	// More is the number of further calls of Start in CourseStart, with Command+1 and so on. One
	// thread makes them without a pause. Programs with Info.Handlers ignore it.
	More int64 `json:"more,omitempty"`
	// Candidate is set in CourseState if a program with Info.Handlers has that role.
	Candidate bool `json:"candidate,omitempty"`
	Note
}

// SnapshotEvery is the name of an additional field of "init". If the field is not 0, the harness
// calls Snapshot after applying each entry whose index is a multiple of its value.
const SnapshotEvery = "snapshot_every"

// RouteOwnCalls is the name of an additional field of "init". If the field is not 0, the harness
// sends a server's calls to itself as messages, which the course's network may lose like any other.
const RouteOwnCalls = "route_own_calls"
