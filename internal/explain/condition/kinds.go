package condition

import "github.com/raftarium/raftarium/internal/explain/eventicon"

// Kind is a kind of condition. A lower value is a greater threat to writes, and takes precedence in
// the headline. The values are not stored anywhere, so a new kind can be inserted at its rank.
type Kind uint8

// The kinds. The comments name the fields of assessment.Condition that each sets, besides Servers.
const (
	// LogDeleted: the log files of the servers were deleted, so each loses its data when it stops.
	LogDeleted Kind = iota + 1
	// CorruptAlarm and NoSpaceAlarm: etcd has an active alarm that names the servers.
	CorruptAlarm
	NoSpaceAlarm
	// Restarting: the peer in Peers has seen the server restart Count times within Window.
	Restarting
	// NotResponding: no other server can connect to the servers, and their events do not arrive.
	// Peers have tried, and Why is the reason.
	NotResponding
	ShutDown // it has reported its shutdown, and has not restarted
	// Defragmenting: it is rewriting its database, and cannot apply entries or serve reads.
	Defragmenting
	DiskStuck // a write to its disk has not finished
	DiskFull
	// LinkDown: Peers cannot connect to the servers, for the reason Why.
	LinkDown
	// Unheard: the leader receives no messages from it. Its metrics are not visible, so the cause
	// may be the link or the server.
	Unheard
	// LosesKeepAlives: one of the links to it has failed, and it is not known which one.
	LosesKeepAlives
	// NotReady: it fails its readiness check for the reason Why, which lies outside Raft.
	NotReady
	// Refusing: it has recently been unable to accept connections, for the reason Why.
	Refusing
	// DidNotRun: its process stalled Count times, for Took in total, within Window.
	DidNotRun
	// CatchingUp: the leader in Peers is sending it a snapshot of Bytes.
	CatchingUp
	// WritesFail: at least Count percent of its clients' writes have failed within Window. Why is
	// the latest error. ReadsFail is the same for reads.
	WritesFail
	ReadsFail
	// DiskSlow: an fsync takes Took. Uneven is set if many are fast nevertheless.
	DiskSlow
	// DiskWritesSlow is like DiskSlow, but much of the time is spent outside fsync.
	DiskWritesSlow
	// LinkSlow: a round trip between the peer in Peers and the servers takes up to Took, and all
	// these processes run without stalls. The links carry Bytes a second. Uneven is set if
	// many round trips on one of them are fast nevertheless.
	LinkSlow
	// RepliesSlow is like LinkSlow, but it is not known whether the servers' processes stall.
	RepliesSlow
	// PollsSlow: many of the observer's requests to it take at least Took, for an unknown reason.
	PollsSlow
	// Behind: it lacks entries that the leader in Peers has committed, and no other condition
	// explains that.
	Behind
	// OutOfSync is like NotReady, for a server that lacks a leader or entries. That is usually the
	// effect of another condition.
	OutOfSync
	// Restarted is like Restarting, for a single restart.
	Restarted

	// End is one more than the last kind.
	End
)

const (
	reported        = "{reporter} reported: {why}."
	notReady        = "{servers} {is|are} not ready: {text}."
	connectionsFail = "Connections from {peers} to {servers} fail: {text}."
	roundTripTakes  = "A round trip from {peers} to {servers} " +
		"{takes about|typically takes up to} {took}."
	roundTripDetail = "from {peers} to {servers}: {about|up to} {took}"
)

var kinds = [End]Info{
	LogDeleted: {Name: "logDeleted", Unreliable: true,
		Title: "The log files of {servers} were deleted",
		Long:  "The log files of {servers} were deleted.",
		Short: "Log files deleted", Detail: "loses its data when it stops"},

	CorruptAlarm: {Name: "corruptAlarm", Unreliable: true,
		Title: "etcd has a CORRUPT alarm for {servers}",
		Long: "The CORRUPT alarm for {servers} is etcd's signal that the members' data differs. " +
			"Writes are refused until it is disarmed.",
		Short: "CORRUPT alarm", Detail: "writes are refused",
		Row: Row{Stored: "corruptAlarm", Icon: eventicon.Down,
			Event: "has a CORRUPT alarm",
			Title: "etcd {has} a CORRUPT alarm for {server}."}},

	NoSpaceAlarm: {Name: "noSpaceAlarm", Unreliable: true,
		Title: "etcd has a NOSPACE alarm for {servers}",
		Long: "The NOSPACE alarm for {servers} is etcd's signal that a database has reached its " +
			"quota. New data is refused until it is disarmed.",
		Short: "NOSPACE alarm", Detail: "new data is refused",
		Row: Row{Stored: "noSpaceAlarm", Icon: eventicon.Down,
			Event: "has a NOSPACE alarm",
			Title: "etcd {has} a NOSPACE alarm for {server}."}},

	Restarting: {Name: "restarting", Unreliable: true,
		Title: "{servers} has restarted repeatedly",
		Long:  "{peers} has seen {servers} restart {number} times in the last {window}.",
		Short: "Restarting", Detail: "{number} times in {window}",
		Inferred: Inferred{
			Long: "The process of {servers} has started at least {number} times in the last " +
				"{window}."}},

	NotResponding: {Name: "notResponding", Unreliable: true,
		Title: "{servers} {is|are} not responding",
		Long:  connectionsFail,
		Short: "Unreachable for {age}", Detail: "from {peers}: {text}",
		Row: Row{Stored: "notResponding", Icon: eventicon.Down, Cause: Interrupts,
			Event: "does not respond: {why}",
			Title: "{server} {is} not responding."},
		Inferred: Inferred{
			Long:     "No visible member receives messages from {servers}.",
			Detail:   "from here: {text}",
			Evidence: "Seen from here: {why}."}},

	ShutDown: {Name: "shutDown", Unreliable: true,
		Title: "{servers} has shut down",
		Long:  "{servers} has shut down, and has not restarted.",
		Short: "Shut down"},

	Defragmenting: {Name: "defragmenting", Unreliable: true,
		Title: "{servers} {is|are} being defragmented",
		Long:  "Requests to {servers} wait until the defragmentation has finished.",
		Short: "Defragmenting", Detail: "its requests wait",
		Row: Row{Stored: "defragmenting", Icon: eventicon.Late, Cause: Hinders,
			Event: "is being defragmented",
			Title: "{server} {is} being defragmented."}},

	DiskStuck: {Name: "diskStuck", Unreliable: true,
		Title: "The disk of {servers} is stuck",
		Long:  "A write to the disk of {servers} has not finished for {age}.",
		Short: "Stuck disk", Detail: "one write pending for {age}",
		Row: Row{Stored: "diskStuck", Icon: eventicon.Late, Cause: Blocks,
			Event: "waits for a write to its disk",
			Title: "The disk of {server} {is} stuck."},
		Inferred: Inferred{
			Long: "{servers} has work waiting, but has finished no fsync and sent no message " +
				"for {age}.",
			Detail: "no fsync for {age}",
			Event:  "has work waiting, but finishes no fsync"}},

	DiskFull: {Name: "diskFull", Unreliable: true,
		Title: "The disk of {servers} is full",
		Long:  "{servers} has no disk space for new entries.",
		Short: "Full disk", Detail: "no space for new entries",
		Row: Row{Stored: "diskFull", Icon: eventicon.Down, Cause: Hinders,
			Event: "has no disk space for new entries",
			Title: "The disk of {server} {is} full."}},

	LinkDown: {Name: "linkDown", OfLinks: true, Unreliable: true,
		Title: "{peers} cannot reach {servers}",
		Long:  connectionsFail,
		Short: "No connection for {age}", Detail: "from {peers} to {servers}",
		Row: Row{Stored: "linkDown", Icon: eventicon.Down, Cause: Blocks,
			Event:    "cannot connect to {peer}: {why}",
			Title:    "{server} {cannot} reach {peers}.",
			Evidence: reported},
		Inferred: Inferred{Evidence: "Seen in the metrics: {why}."}},

	Unheard: {Name: "unheard", Unreliable: true,
		Title: "{servers} {is|are} not responding to the leader",
		Long:  "The leader sends messages to {servers}, but receives none.",
		Short: "No response for {age}", Detail: "to the leader",
		Row: Row{Stored: "unheard", Icon: eventicon.Down,
			Event: "is not responding to the leader",
			Title: "{server} {is} not responding to the leader."}},

	LosesKeepAlives: {Name: "losesKeepAlives", Unreliable: true,
		Title: "A link to {servers} loses messages",
		Long: "Some keep-alive messages to {servers} do not arrive. The metrics do not show " +
			"which member sent them.",
		Short: "Messages lost for {age}", Detail: "from an unknown member",
		Row: Row{Stored: "losesKeepAlives", Icon: eventicon.Cut,
			Event: "does not receive all keep-alive messages",
			Title: "{server} {is} not receiving all keep-alive messages."}},

	NotReady: {Name: "notReady", Unreliable: true,
		Title: "{servers} {is|are} not ready",
		Long:  notReady,
		Short: "Not ready for {age}",
		Row: Row{Stored: "notReady", Icon: eventicon.Late,
			Event:    "is not ready: {why}",
			Title:    "{server} {is} not ready.",
			Evidence: reported}},

	Refusing: {Name: "refusing", Unreliable: true,
		Title: "{servers} cannot accept some connections",
		Long:  "{servers} cannot accept some connections: {text}.",
		Short: "Some connections fail",
		Row: Row{Stored: "refusing", Icon: eventicon.Late,
			Event:    "cannot accept some connections: {why}",
			Title:    "{server} {cannot} accept some connections.",
			Evidence: reported}},

	DidNotRun: {Name: "didNotRun",
		Title: "The process of {servers} did not run",
		Long: "{servers} was paused or got no CPU time {once|repeatedly}, for about {took} of " +
			"the last {window}.",
		Short: "Did not run", Detail: "{took} of the last {window}",
		Row: Row{Stored: "stall", Icon: eventicon.Pause, Cause: Interrupts,
			Event:    "did not run for {took}",
			Title:    "The process of {server} did not run for {took}.",
			Evidence: "It was paused or got no CPU time."}},

	CatchingUp: {Name: "catchingUp", Unreliable: true,
		Title: "{servers} is catching up",
		Long:  "{peers} is sending {servers} a snapshot of {bytes}.",
		Short: "Catching up", Detail: "a snapshot of {bytes}",
		Row: Row{Stored: "catchingUp", Icon: eventicon.Late,
			Event: "is receiving a snapshot",
			Title: "{server} {is} receiving a snapshot."},
		Inferred: Inferred{
			Long:   "A snapshot is being sent to {servers}.",
			Detail: "from a snapshot"}},

	WritesFail: {Name: "writesFail", Unreliable: true,
		Title: "Some writes have failed",
		Long: "At least {number} % of the writes sent to {servers} in the last {window} " +
			"failed. The latest error was: {text}.",
		Short: "Failed writes", Detail: "{number} % in the last {window}",
		Row: Row{Stored: "writesFail", Icon: eventicon.Late,
			Event:    "could not complete some writes: {why}",
			Title:    "Some writes sent to {server} failed.",
			Evidence: reported}},

	ReadsFail: {Name: "readsFail", Unreliable: true,
		Title: "Some reads have failed",
		Long: "At least {number} % of the reads sent to {servers} in the last {window} " +
			"failed. The latest error was: {text}.",
		Short: "Failed reads", Detail: "{number} % in the last {window}",
		Row: Row{Stored: "readsFail", Icon: eventicon.Late,
			Event:    "could not complete some reads: {why}",
			Title:    "Some reads sent to {server} failed.",
			Evidence: reported}},

	DiskSlow: {Name: "diskSlow",
		Title: "The disk of {servers} is slow",
		Long:  "{An fsync|Some recent fsyncs} on {servers} {takes|took} about {took}.",
		Short: "Slow disk for {age}", Detail: "{an fsync takes|some fsyncs took} {took}",
		Row: Row{Stored: "diskSlow", Icon: eventicon.Late, Cause: Hinders,
			Event:    "reports that fsyncs take {took}",
			Title:    "The disk of {server} {is} slow.",
			Evidence: "The slow fsyncs took {took}."},
		Inferred: Inferred{Event: "has fsyncs that take {took}"}},

	DiskWritesSlow: {Name: "diskWritesSlow",
		Title: "The disk of {servers} is slow",
		Long:  "{A write|Some recent writes} to the disk of {servers} {takes|took} about {took}.",
		Short: "Slow disk for {age}", Detail: "{a write takes|some writes took} {took}",
		Row: Row{Stored: "diskSlow", Variant: "write", Icon: eventicon.Late, Cause: Hinders,
			Event:    "reports that writes to its disk take {took}",
			Title:    "The disk of {server} {is} slow.",
			Evidence: "The slow writes took {took}."}},

	LinkSlow: {Name: "linkSlow", OfLinks: true,
		Title: "{peers} has {a slow link|slow links} to {servers}",
		Long:  roundTripTakes,
		Short: "Slow {link|links} for {age}", Detail: roundTripDetail,
		Row: Row{Stored: "linkSlow", Icon: eventicon.Late, Cause: Hinders,
			Event:    "reports that round trips to {peer} take {took}",
			Title:    "Network round trips from {server} to {peers} {are} slow.",
			Evidence: "Round trips from {reporter} to {peer} took {took}."},
		Inferred: Inferred{
			Long: "A round trip from {peers} to {servers} took {about|up to} {took} in etcd's " +
				"latest average, which it updates every 30 s.",
			// The link was slow long before the samples showed it, so the mark has no age.
			Short:    "Slow {link|links}",
			Detail:   "from {peers} to {servers}: about {took}",
			Event:    "has round trips to {peer} that take {took}",
			Evidence: "In etcd's moving average, they took {took}."}},

	RepliesSlow: {Name: "repliesSlow", OfLinks: true,
		Title: "{servers} {responds|respond} slowly to {peers}",
		Long:  roundTripTakes,
		Short: "Slow responses for {age}", Detail: roundTripDetail},

	PollsSlow: {Name: "pollsSlow",
		Title: "{servers} {responds|respond} slowly",
		Long: "Many requests from here to {servers} take {took} or longer. The cause is not " +
			"known.",
		Short: "Slow responses for {age}", Detail: "{took} or longer",
		Row: Row{Stored: "pollsSlow", Icon: eventicon.Late, Cause: Hinders,
			Event:    "responds slowly",
			Title:    "{server} {is} slow to respond.",
			Evidence: "The slow requests from here took {took} or longer."}},

	Behind: {Name: "behind", Unreliable: true,
		Title: "{servers} is behind the leader",
		Long:  "{servers} has been missing committed entries for {age}, according to {peers}.",
		Short: "Behind for {age}", Detail: "it lacks committed entries",
		Row: Row{Stored: "behind", Icon: eventicon.Late,
			Event: "finds that {peer} lacks committed entries",
			Title: "{server} {is} behind the leader."}},

	OutOfSync: {Name: "outOfSync", Unreliable: true,
		Title: "{servers} {is|are} not ready",
		Long:  notReady,
		Short: "Not ready for {age}"},

	Restarted: {Name: "restarted",
		Title: "{servers} has restarted",
		Long:  "{peers} has seen {servers} restart in the last {window}.",
		Short: "Restarted", Detail: "in the last {window}",
		Inferred: Inferred{Long: "The process of {servers} started in the last {window}."}},
}
