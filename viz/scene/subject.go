package scene

// subject is a set of topics whose details are drawn only when they matter.
type subject uint8

const (
	subjectDisk    subject = 1 << iota // what is on disk, and what is only in memory
	subjectSerials                     // the serial numbers of writes
	subjectMembers                     // configurations and their majorities
)

// subjectNames has the names that a "show:" token of a spotlight accepts.
var subjectNames = map[string]subject{
	"disk": subjectDisk, "serials": subjectSerials, "members": subjectMembers,
}
