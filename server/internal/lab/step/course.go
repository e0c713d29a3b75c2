package step

// A process with the Course interface wraps the student's Raft in a harness, which uses the
// messages below. Like any other process it first gets "init" with node_id and node_ids. It then
// calls Make and sends "init_ok".
//
// An RPC is a message to another server. Its type is the method's name without "Raft.", it has a
// msg_id, and its other fields are the exported fields of the arguments under their Go names. The
// reply has the type with "Reply" appended, in_reply_to, and the fields of the reply. Zero values
// are included. Byte slices are base64 strings.
//
// All other messages are exchanged with Service, and their bodies are CourseBody.

// Service is the name of the lab in messages to and from the harness.
const Service = "lab"

// The types of CourseBody that the lab sends.
const (
	// CourseStart calls Start(Command). The harness responds with CourseStarted.
	CourseStart = "start"
	// CourseFail makes the Call whose request had MsgID return false. A Call has no timeout.
	CourseFail = "fail"
)

// The types of CourseBody that the harness sends.
const (
	// CourseStarted has the results of Start in Index, Term and Leader, and repeats Command.
	CourseStarted = "started"
	// CourseState has the results of GetState in Term and Leader. It is sent when they have
	// changed, at the end of a step in which the program sent or received something.
	CourseState = "state"
	// CourseApplied is an ApplyMsg with CommandValid, with Index and Command. Command is 0 if it is
	// not one that Start was given, as in a leader's empty entry.
	CourseApplied = "applied"
	// CourseInstalled is an ApplyMsg with SnapshotValid that the service has loaded. Index is its
	// SnapshotIndex, and Holds the last index in its bytes, or -1 if they are no snapshot.
	CourseInstalled = "installed"
	// CourseRestored is sent before Make if the persister has a snapshot. Holds is as above.
	CourseRestored = "restored"
	// CourseSnapshot is sent before the service calls Snapshot(Index, ...).
	CourseSnapshot = "snapshot"
	// CourseSnapshotSaved is sent when the persister is given a snapshot that differs from the one
	// it has. Holds is as above, and 0 for an empty one.
	CourseSnapshotSaved = "snapshotSaved"
)

// CourseBody is the body of a message between the lab and the harness.
type CourseBody struct {
	Type    string `json:"type"`
	MsgID   int64  `json:"msg_id,omitempty"`
	Command int64  `json:"command,omitempty"` // at least 1; the program sees it as an int
	Index   int64  `json:"index,omitempty"`
	Term    int64  `json:"term,omitempty"`
	Leader  bool   `json:"leader,omitempty"`
	Holds   int64  `json:"holds,omitempty"`
}

// SnapshotEvery is the name of an additional field of "init". If it is not 0, the service calls
// Snapshot after it has applied an entry whose index is a multiple of that number.
const SnapshotEvery = "snapshot_every"
