package native

import (
	"iter"
	"os/exec"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"

	"github.com/raftarium/raftarium/internal/system/childproc"
)

const sampleInterval = 100 * time.Millisecond

// group is a Windows job object.
type group struct{ job windows.Handle }

func startGroup(cmd *exec.Cmd) (*group, error) {
	job, err := childproc.StartInJob(cmd)
	if err != nil {
		return nil, err
	}
	return &group{job: job}, nil
}

func (g *group) kill()    { _ = windows.TerminateJobObject(g.job, 1) }
func (g *group) release() { _ = windows.CloseHandle(g.job) }

// Job objects have no signals, so these methods do nothing. As a result, a busy loop in Node.js is
// reported without a line number, and a real-time process keeps running between steps.
func (g *group) interrupt() {}
func (g *group) suspend()   {}
func (g *group) resume()    {}

func (g *group) usage() usage {
	accounting := childproc.JobAccounting(g.job)
	var info windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	_ = windows.QueryInformationJobObject(g.job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)), nil)
	return usage{cpu: time.Duration(accounting.UserTime+accounting.KernelTime) * 100,
		memory: int64(info.PeakJobMemoryUsed)}
}

// reaper does nothing on Windows, because closing the job object already kills the processes.
type reaper struct{}

func startReaper() (*reaper, error) { return &reaper{}, nil }

func (*reaper) remove(string)          {}
func (*reaper) watch(iter.Seq[*group]) {}
func (*reaper) stop()                  {}
