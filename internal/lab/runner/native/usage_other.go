//go:build unix && !linux

package native

import (
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// sampleInterval is how often the usage of a process is measured. Each sample starts ps.
const sampleInterval = 500 * time.Millisecond

func (g *group) usage() usage {
	out, _ := exec.Command("ps", "-A", "-o", "pgid=", "-o", "rss=", "-o", "time=").Output()
	var u usage
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if len(fields) != 3 || fields[0] != strconv.Itoa(g.pid) {
			continue
		}
		kilobytes, _ := strconv.ParseInt(fields[1], 10, 64)
		u.memory += kilobytes << 10
		seconds := 0.0
		for part := range strings.SplitSeq(fields[2], ":") { // such as 1:02.50
			value, _ := strconv.ParseFloat(part, 64)
			seconds = 60*seconds + value
		}
		u.cpu += time.Duration(seconds * float64(time.Second))
	}
	return u
}
