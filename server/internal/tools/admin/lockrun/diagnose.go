package lockrun

// This file finds out why a command cannot be started. The operating system's errors mislead: for
// example, it reports that a script does not exist if the script's interpreter does not.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

const (
	// headBytes is how much of a program is read to find its format.
	headBytes = 1024
	// unixExec is true where programs have execute permissions and #! lines.
	unixExec = runtime.GOOS != "windows"

	crlfAdvice = "Windows line endings (CRLF); save it with LF line endings, or run dos2unix on it"
)

// shellBuiltins are common commands that exist only inside a shell.
var shellBuiltins = []string{".", ":", "cd", "eval", "exec", "exit", "export", "for", "if", "read",
	"set", "source", "time", "trap", "ulimit", "umask", "unset", "wait", "while"}

// checkCommand returns an error if the command is certain not to start.
func (j *Job) checkCommand() error {
	path, err := exec.LookPath(j.Command[0])
	if err != nil {
		return j.cannotRun(err, j.lookupCause(err))
	}
	head, _ := readHead(path)
	if hidesShebang(head) {
		return j.cannotRun(syscall.ENOEXEC, "the script starts with a byte order mark (BOM) "+
			"instead of #!; save it as UTF-8 without a BOM, and with LF line endings")
	}
	for _, name := range interpreters(head) {
		if _, err := exec.LookPath(name); err != nil && !errors.Is(err, exec.ErrDot) {
			return j.cannotRun(err, interpreterCause(head, name, err))
		}
	}
	return nil
}

// startError returns the error for a command that the operating system has refused to start.
func (j *Job) startError(err error) error {
	head, readable := j.commandHead()
	cause := ""
	switch {
	case !readable:
	case errors.Is(err, syscall.ENOEXEC):
		cause = formatCause(head)
	case errors.Is(err, fs.ErrNotExist):
		cause = "the file exists, but the dynamic loader or interpreter that it needs does not; " +
			"use a build for this system"
	case errors.Is(err, syscall.ETXTBSY):
		cause = "another process has the file open for writing; try again when it has finished"
	}
	// The file may have changed during the wait for the lock.
	return cmp.Or(j.checkCommand(), j.cannotRun(err, cause))
}

// warnOfLineEndings is called after the command has failed. A line such as "#!/bin/sh -e\r" starts
// the interpreter, and only some interpreters reject the carriage return.
func (j *Job) warnOfLineEndings() {
	if head, _ := j.commandHead(); strings.HasSuffix(shebang(head), "\r") {
		j.notify("warning: the script %q has %s", j.Command[0], crlfAdvice)
	}
}

// cannotRun returns an error with the status that a shell would use for err. cause replaces the
// text of err unless it is empty.
func (j *Job) cannotRun(err error, cause string) error {
	status := exit.CannotRun
	if isMissing(err) {
		status = exit.NotFound
	}
	for errors.Unwrap(err) != nil { // the wrappers only repeat the program's name
		err = errors.Unwrap(err)
	}
	return exit.Error{Status: status,
		Err: fmt.Errorf("cannot run %q: %s", j.Command[0], cmp.Or(cause, err.Error()))}
}

func isMissing(err error) bool {
	return errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist)
}

// lookupCause explains an error of exec.LookPath. It returns "" if the error is clear by itself.
func (j *Job) lookupCause(err error) string {
	name := j.Command[0]
	paths := []string{name}
	if filepath.Base(name) == name {
		if info, bad := os.Stat(name); bad == nil && !info.IsDir() {
			return "programs in the current directory need a path; write " +
				humanize.Shell("./"+name)
		}
		paths = nil
		for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}

	for _, path := range paths {
		if cause := fileCause(path); cause != "" && name != "." {
			return cause
		}
	}

	switch {
	case errors.Is(err, fs.ErrPermission):
		return "permission denied for a directory in its path"
	case strings.HasSuffix(name, "\r"):
		return "the name ends with a carriage return, so the calling script may have " + crlfAdvice
	case strings.ContainsAny(name, " \t\n;|&<>$`*?()=~"), slices.Contains(shellBuiltins, name):
		line := strings.TrimSpace(name + " " + humanize.Shell(j.Command[1:]...))
		shell := "sh -c " + humanize.Shell(line)
		if !unixExec {
			shell = "cmd /c " + humanize.Shell(j.Command...)
		}
		return "the program was not found; if this is a line for a shell, write -- " + shell
	}
	return ""
}

// fileCause explains why exec.LookPath has rejected a path. It returns "" if nothing is there.
func fileCause(path string) string {
	info, err := os.Stat(path)
	target, _ := os.Readlink(path) // empty unless it is a symbolic link
	switch {
	case isMissing(err) && target != "":
		return fmt.Sprintf("it is a symbolic link to %q, which does not exist", target)
	case err != nil:
		return ""
	case info.IsDir():
		return "it is a directory; name a program"
	case !unixExec:
		return "Windows cannot run this type of file; put its interpreter in front of it"
	case info.Mode()&0o111 == 0:
		return "it has no execute permission; make it executable with chmod +x " +
			humanize.Shell(path)
	}
	return fmt.Sprintf("this user may not execute it; check its permissions (%v), and whether "+
		"its file system is mounted with noexec", info.Mode())
}

func (j *Job) commandHead() (head []byte, ok bool) {
	path, _ := exec.LookPath(j.Command[0]) // on failure, readHead fails too
	return readHead(path)
}

// readHead returns the start of a regular file, on systems where that decides how it is executed.
func readHead(path string) (head []byte, ok bool) {
	if info, err := os.Stat(path); !unixExec || err != nil || !info.Mode().IsRegular() {
		return nil, false
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, false
	}
	defer f.Close()
	head, err = io.ReadAll(io.LimitReader(f, headBytes))
	return head, err == nil
}

// shebang returns the rest of the first line if that starts with #!, and otherwise "".
func shebang(head []byte) string {
	line, _, _ := strings.Cut(string(head), "\n")
	if rest, ok := strings.CutPrefix(line, "#!"); ok {
		return rest
	}
	return ""
}

// interpreters returns the program in a script's #! line. For "env NAME" it also returns NAME.
func interpreters(head []byte) []string {
	words := strings.FieldsFunc(shebang(head), func(r rune) bool { return r == ' ' || r == '\t' })
	switch {
	case len(words) == 0:
		return nil
	case !strings.Contains(words[0], "/"): // the kernel does not search the PATH
		return []string{"./" + words[0]}
	case len(words) == 2 && filepath.Base(words[0]) == "env" && words[1][0] != '-':
		return words
	}
	return words[:1]
}

func interpreterCause(head []byte, name string, err error) string {
	switch {
	case strings.HasSuffix(name, "\r") && bytes.Contains(head, []byte("\r\n")):
		return "the script has " + crlfAdvice
	case strings.Contains(name, "\r"):
		return "the script's lines end with a carriage return (CR); save it with LF line endings"
	case isMissing(err):
		return fmt.Sprintf("the interpreter %+q in its #! line was not found; install it, or "+
			"correct that line", name)
	}
	return fmt.Sprintf("the interpreter %+q in its #! line is not an executable file; correct "+
		"that line", name)
}

// hidesShebang reports whether a script's #! line follows a byte order mark, where the operating
// system does not find it.
func hidesShebang(head []byte) bool {
	text, err := textfile.DecodeTruncated(head)
	return err == nil && shebang(text) != "" && shebang(head) == ""
}

// formatCause explains why the operating system does not recognize a file as a program.
func formatCause(head []byte) string {
	switch {
	case len(head) == 0:
		return "the file is empty; a script needs a first line such as #!/bin/sh"
	case bytes.HasPrefix(head, []byte("#!")):
		return "its #! line does not name an interpreter that this system can run"
	case bytes.IndexByte(head, 0) >= 0:
		return "it is not a program for this operating system and architecture (" + runtime.GOOS +
			"/" + runtime.GOARCH + "), or it is damaged; a script must be saved as UTF-8"
	case bytes.Contains(head, []byte("\n#!")),
		bytes.HasPrefix(bytes.TrimSpace(head), []byte("#!")):
		return "its #! line must be at the very start of the first line; remove what is before it"
	case bytes.Contains(head, []byte("\r\n")):
		return "the script needs a first line such as #!/bin/sh, and has " + crlfAdvice
	}
	return "the script has no #! line that names its interpreter; add a first line such as " +
		"#!/bin/sh"
}
