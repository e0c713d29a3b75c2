package wasi

import (
	"encoding/binary"
	"fmt"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// Error numbers of WASI preview 1.
const (
	errnoAgain   = 6
	errnoBadFile = 8
	errnoNoEntry = 44
	errnoNoSys   = 52
)

// The file descriptors of a process.
const (
	stdinFD   = 0
	stdoutFD  = 1
	stderrFD  = 2
	rootFD    = 3 // an empty directory
	requestFD = 4 // readable when the watchdog wants all stacks, or a pause has ended
	// firstFileFD is the descriptor of the first file that the program creates. Many programs exit
	// if they cannot create a log file. Creating a file therefore succeeds, data written to it is
	// treated as printed output, and nothing can be read back.
	firstFileFD = 5
)

// systemCalls are the implemented functions of WASI preview 1. All other functions return ENOSYS.
var systemCalls = map[string]hostFunction{
	"args_sizes_get":        (*process).argsSizesGet,
	"args_get":              (*process).argsGet,
	"environ_sizes_get":     (*process).environSizesGet,
	"environ_get":           (*process).environGet,
	"clock_time_get":        (*process).clockTimeGet,
	"random_get":            (*process).randomGet,
	"poll_oneoff":           (*process).pollOneoff,
	"sched_yield":           returns(0),
	"proc_exit":             (*process).procExit,
	"fd_read":               (*process).fdRead,
	"fd_write":              (*process).fdWrite,
	"fd_close":              returns(0),
	"fd_sync":               returns(0),
	"fd_fdstat_get":         (*process).fdFdstatGet,
	"fd_fdstat_set_flags":   returns(0),
	"fd_filestat_get":       (*process).fdFilestatGet,
	"fd_filestat_set_size":  returns(0),
	"fd_prestat_get":        (*process).fdPrestatGet,
	"fd_prestat_dir_name":   (*process).fdPrestatDirName,
	"path_open":             (*process).pathOpen,
	"path_create_directory": returns(0),
	"path_filestat_get":     (*process).pathFilestatGet,
	"path_readlink":         returns(errnoNoEntry),
	"path_remove_directory": returns(errnoNoEntry),
	"path_rename":           returns(0),
	"path_unlink_file":      returns(errnoNoEntry),
}

func returns(errno uint64) hostFunction {
	return func(*process, []uint64) uint64 { return errno }
}

// denies returns a host function that fails, and records the operation for step.Failure.Denied.
func denies(operation string, errno uint64) hostFunction {
	return func(p *process, _ []uint64) uint64 {
		p.denied = operation
		return errno
	}
}

func (p *process) clockTimeGet(args []uint64) uint64 {
	nanos := p.clock.read(uint32(args[0]) != 0)
	binary.LittleEndian.PutUint64(p.memory.slice(args[2], 8), uint64(nanos))
	return 0
}

func (p *process) randomGet(args []uint64) uint64 {
	_, _ = p.random.Read(p.memory.slice(args[0], args[1])) // it never fails
	p.consumeFuel(int64(uint32(args[1]) / 8))
	return 0
}

func (p *process) procExit(args []uint64) uint64 {
	p.exit(uint32(args[0]))
	return 0
}

// The layout of the subscriptions and events of poll_oneoff.
const (
	subscriptionSize = 48
	eventSize        = 32
	eventClock       = 0
	eventRead        = 1
)

// pollOneoff implements poll_oneoff. It ends the step unless a timeout has expired or input is
// available. It reports only one event, which is enough because the call is level-triggered.
func (p *process) pollOneoff(args []uint64) uint64 {
	var timer, stdin, requests, ready []byte
	all := p.memory.slice(args[0], uint64(uint32(args[2]))*subscriptionSize)
	for ; len(all) > 0; all = all[subscriptionSize:] {
		switch fd := binary.LittleEndian.Uint32(all[16:]); {
		case all[8] == eventClock:
			timer = all
		case all[8] == eventRead && fd == stdinFD:
			stdin = all
		case all[8] == eventRead && fd == requestFD:
			requests = all
		default:
			ready = all
		}
	}

	wake := step.Never
	if timer != nil {
		// The Go scheduler's poll always includes requestFD. A poll without that descriptor is a
		// short sleep inside the runtime, for example during a panic, and must not end the step.
		wake = p.clock.now
		if timeout := binary.LittleEndian.Uint64(timer[24:]); timeout > 0 && requests != nil {
			wake = p.clock.after(timeout)
		}
	}

	for ready == nil {
		switch {
		case stdin != nil && len(p.input) > 0:
			ready = stdin
		case wake <= p.clock.now:
			ready = timer
		case requests != nil && len(p.pauses.resumed) > 0:
			ready = requests
		case p.notifyIdle():
		case requests != nil && len(p.pauses.active) == 0 &&
			p.watchdog.wantsStacks(stdin == nil && timer == nil):
			ready = requests
		default:
			p.suspend(wake)
		}
	}

	// A WASI event starts with the user data of its subscription, and has its type at offset 10.
	event := p.memory.slice(args[1], eventSize)
	clear(event)
	copy(event, ready[:8])
	event[10] = ready[8]
	p.memory.setUint32(args[3], 1)
	return 0
}

func (p *process) fdRead(args []uint64) uint64 {
	buffer := p.memory.slice(p.memory.uint32(args[1]), p.memory.uint32(args[1]+4))
	n := 0
	switch uint32(args[0]) {
	case stdinFD:
		if len(p.input) == 0 {
			return errnoAgain
		}
		n = copy(buffer, p.input)
		if n == len(p.input) {
			p.input = p.input[:0]
		} else {
			p.input = p.input[n:]
		}
	case requestFD:
		if len(p.pauses.resumed) > 0 {
			n = copy(buffer, []byte{resumeRequest})
			break
		}
		if !p.watchdog.requested {
			return errnoAgain
		}
		p.watchdog.requested, n = false, min(len(buffer), 1)
	default:
		p.denied = "read a file that it had created"
	}

	p.memory.setUint32(args[3], n)
	return 0
}

func (p *process) fdWrite(args []uint64) uint64 {
	total := 0
	for i := range uint64(uint32(args[2])) {
		data := p.memory.slice(p.memory.uint32(args[1]+8*i), p.memory.uint32(args[1]+8*i+4))
		p.write(uint32(args[0]), data)
		total += len(data)
	}
	p.memory.setUint32(args[3], total)
	return 0
}

// fdFdstatGet reports the input descriptors as non-blocking. The Go runtime then parks a goroutine
// that reads them, and keeps running the other goroutines.
func (p *process) fdFdstatGet(args []uint64) uint64 {
	const flagNonBlocking = 4
	stat := p.memory.slice(args[1], 24)
	clear(stat)
	if fd := uint32(args[0]); fd == stdinFD || fd == requestFD {
		stat[2] = flagNonBlocking
	}
	return 0
}

func (p *process) fdFilestatGet(args []uint64) uint64 {
	const typeRegularFile = 4
	stat := p.memory.slice(args[1], 64)
	clear(stat)
	if uint32(args[0]) >= firstFileFD {
		stat[16] = typeRegularFile
	}
	return 0
}

func (p *process) fdPrestatGet(args []uint64) uint64 {
	if uint32(args[0]) != rootFD {
		return errnoBadFile
	}
	p.memory.setUint32(args[1], 0)
	p.memory.setUint32(args[1]+4, len("/"))
	return 0
}

func (p *process) fdPrestatDirName(args []uint64) uint64 {
	copy(p.memory.slice(args[1], args[2]), "/")
	return 0
}

func (p *process) pathFilestatGet(args []uint64) uint64 { return p.noSuchFile(args[2], args[3]) }

func (p *process) noSuchFile(path, size uint64) uint64 {
	p.denied = fmt.Sprintf("read the file %.100q", p.memory.slice(path, size))
	return errnoNoEntry
}

func (p *process) pathOpen(args []uint64) uint64 {
	const flagCreate = 1
	if args[4]&flagCreate == 0 {
		return p.noSuchFile(args[2], args[3])
	}
	p.memory.setUint32(args[8], firstFileFD+p.files)
	p.files++
	return 0
}
