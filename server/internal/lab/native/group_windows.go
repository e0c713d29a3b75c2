package native

import (
	"iter"
	"os/exec"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

const sampleInterval = 100 * time.Millisecond

// group is a Windows job object. Windows kills the job's processes when the lab's handle to the job
// is closed, which happens even if the lab crashes or is killed.
type group struct{ job windows.Handle }

func startGroup(cmd *exec.Cmd) (*group, error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return nil, err
	}
	g := &group{job: job}
	var info windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	info.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)))
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		g.release()
		return nil, err
	}
	// WithHandle fails if the process has already exited. The caller detects that when the output
	// ends.
	_ = cmd.Process.WithHandle(func(process uintptr) {
		if windows.AssignProcessToJobObject(job, windows.Handle(process)) != nil {
			_ = windows.TerminateProcess(windows.Handle(process), 1)
		}
	})
	return g, nil
}

func (g *group) kill()    { _ = windows.TerminateJobObject(g.job, 1) }
func (g *group) release() { _ = windows.CloseHandle(g.job) }

// Job objects have no signals, so these methods do nothing. As a result, a busy loop in Node.js is
// reported without a line number, and a real-time process keeps running between steps.
func (g *group) interrupt() {}
func (g *group) suspend()   {}
func (g *group) resume()    {}

func (g *group) usage() usage {
	var accounting struct { // JOBOBJECT_BASIC_ACCOUNTING_INFORMATION; times are in 100 ns
		user, kernel int64
		_            [2]int64
		_            [4]uint32
	}
	var info windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	_ = windows.QueryInformationJobObject(g.job, windows.JobObjectBasicAccountingInformation,
		uintptr(unsafe.Pointer(&accounting)), uint32(unsafe.Sizeof(accounting)), nil)
	_ = windows.QueryInformationJobObject(g.job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)), nil)
	return usage{cpu: time.Duration(accounting.user+accounting.kernel) * 100,
		memory: int64(info.PeakJobMemoryUsed)}
}

// reaper does nothing on Windows, because closing the job object already kills the processes.
type reaper struct{}

func startReaper() (*reaper, error) { return &reaper{}, nil }

func (*reaper) remove(string)          {}
func (*reaper) watch(iter.Seq[*group]) {}
func (*reaper) stop()                  {}
