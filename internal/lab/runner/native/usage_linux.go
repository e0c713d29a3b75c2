package native

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// sampleInterval is how often the usage of a process is measured.
const sampleInterval = 100 * time.Millisecond

// clockTick is the unit of times in /proc on all architectures that Go supports.
const clockTick = 10 * time.Millisecond

func (g *group) usage() usage {
	var u usage
	u.add(strconv.Itoa(g.pid))
	return u
}

// add adds the usage of a process and its descendants, because the command may be a wrapper script.
func (u *usage) add(pid string) {
	stat, _ := os.ReadFile("/proc/" + pid + "/stat")
	// Split only after the command name, which may contain spaces. fields[0] is field 3 in proc(5).
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(fields) < 22 {
		return
	}
	for _, field := range fields[11:15] { // utime, stime, cutime and cstime
		ticks, _ := strconv.ParseInt(field, 10, 64)
		u.cpu += time.Duration(ticks) * clockTick
	}
	pages, _ := strconv.ParseInt(fields[21], 10, 64)
	u.memory += pages * int64(os.Getpagesize())
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%s/task/%[1]s/children", pid))
	for child := range strings.FieldsSeq(string(children)) {
		u.add(child)
	}
}
