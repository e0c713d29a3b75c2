package childproc

import (
	"os"
	"syscall"

	"golang.org/x/sys/windows"
)

// Windows has no SIGSTOP, but ntdll can suspend and resume all threads of a process.
var (
	kernel        = windows.NewLazySystemDLL("ntdll.dll")
	suspendAll    = kernel.NewProc("NtSuspendProcess")
	resumeAll     = kernel.NewProc("NtResumeProcess")
	suspendResume = uint32(0x0800) // PROCESS_SUSPEND_RESUME
)

// Suspend suspends a process if stop is true, and resumes it otherwise.
func Suspend(p *os.Process, stop bool) error {
	h, err := windows.OpenProcess(suspendResume, false, uint32(p.Pid))
	if err != nil {
		return err
	}
	defer windows.CloseHandle(h)
	do := resumeAll
	if stop {
		do = suspendAll
	}
	if status, _, _ := do.Call(uintptr(h)); status != 0 {
		return windows.NTStatus(status)
	}
	return nil
}

// attributes puts a child in its own process group, so that Ctrl-C in a console signals only the
// parent. The child must exit by itself when its standard input is closed.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}
