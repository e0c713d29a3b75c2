package childproc

import (
	"os/exec"
	"unsafe"

	"golang.org/x/sys/windows"
)

// StartInJob starts cmd in a new job object, which will also contain its descendants. Windows kills
// the job's processes when the returned handle is closed, which happens even if this process
// crashes or is killed.
func StartInJob(cmd *exec.Cmd) (windows.Handle, error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0, err
	}
	var info windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	info.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)))
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		_ = windows.CloseHandle(job)
		return 0, err
	}
	// WithHandle fails if the process has already exited, which the caller notices by itself.
	_ = cmd.Process.WithHandle(func(process uintptr) {
		if windows.AssignProcessToJobObject(job, windows.Handle(process)) != nil {
			_ = windows.TerminateProcess(windows.Handle(process), 1)
		}
	})
	return job, nil
}

// Accounting is Windows' JOBOBJECT_BASIC_ACCOUNTING_INFORMATION. Times are in units of 100 ns.
type Accounting struct {
	UserTime, KernelTime int64
	_                    [2]int64
	_                    [2]uint32
	ActiveProcesses      uint32
	_                    uint32
}

// JobAccounting returns the counters of a job, or zeros if they cannot be read.
func JobAccounting(job windows.Handle) (a Accounting) {
	_ = windows.QueryInformationJobObject(job, windows.JobObjectBasicAccountingInformation,
		uintptr(unsafe.Pointer(&a)), uint32(unsafe.Sizeof(a)), nil)
	return a
}
