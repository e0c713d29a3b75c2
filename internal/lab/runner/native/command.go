package native

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// language names an interpreter that has a shim, a preloaded module that provides virtual time.
type language string

const (
	python language = "Python"
	nodeJS language = "Node.js"
)

// command is a command line whose executable has been resolved to a path.
type command struct {
	path string // absolute
	args []string
	env  []string // added to the lab's environment

	// These are set if a shim can run the command.
	language language
	flags    []string // the interpreter's flags
	target   []string // the script's absolute path, or "-m" and a module; then its arguments
}

var (
	pythonName = regexp.MustCompile(`^(py|python(\d(\.\d+t?)?)?)$`)
	// launcherFlag matches the flags with which py, Python's launcher on Windows, selects a
	// version.
	launcherFlag = regexp.MustCompile(`^-(3(\.\d+t?)?(-\w+)?|V:.+)$`)
	// pythonFlag matches the one-word Python flags that are compatible with the shim. -E and -I are
	// excluded, because they make Python ignore PYTHONHASHSEED.
	pythonFlag = regexp.MustCompile(`^-([bBOqsSu]+|[WX].+)$`)

	interpreterOf = map[string]string{
		".py": "python3", ".js": "node", ".mjs": "node", ".cjs": "node",
	}
)

func languageOf(executable string) language {
	name := executableName(executable)
	switch {
	case pythonName.MatchString(name):
		return python
	case name == "node" || name == "nodejs":
		return nodeJS
	}
	return ""
}

// resolve locates the executable of a command line and, for Python and Node.js, also the script.
func resolve(words []string) (command, error) {
	if len(words) == 0 || words[0] == "" {
		return command{}, errors.New("no command was given: write it after --, as in " +
			"raftarium lab -- python3 raft.py")
	}
	interpreter, err := interpreterFor(words[0])
	if err != nil {
		return command{}, err
	}
	words = slices.Concat(interpreter, words)
	path, err := lookPath(words[0], len(interpreter) > 0)
	if err != nil {
		return command{}, err
	}
	c := command{path: path, args: words[1:]}
	switch languageOf(words[0]) {
	case python:
		err = c.findPythonTarget()
	case nodeJS:
		err = c.findNodeTarget()
	}
	return c, err
}

// interpreterFor returns the interpreter command to prepend if name is a Python or Node.js script.
func interpreterFor(name string) ([]string, error) {
	path, err := exec.LookPath(name)
	executable := err == nil
	if !executable {
		path = name
	}
	// An interpreter may itself be a script, as with pyenv.
	if languageOf(name) != "" || !isFile(path) {
		return nil, nil
	}
	line := shebang(path)
	if len(line) > 0 && languageOf(line[0]) != "" && (path == name || isFile(name)) {
		return line, nil
	}
	if interpreter := interpreterOf[filepath.Ext(name)]; interpreter != "" &&
		(!executable || len(line) == 0) {
		return []string{interpreter}, nil
	}
	if executable && len(line) > 0 {
		if _, err := exec.LookPath(line[0]); err != nil {
			return nil, fmt.Errorf("the first line of %s asks for %s, which was not found: "+
				"install it, or name an interpreter before the script", name, line[0])
		}
	}
	return nil, nil
}

// shebang returns the interpreter and its arguments from a script's first line, without env.
func shebang(path string) []string {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 256))
	line, _, _ := bytes.Cut(head, []byte("\n"))
	text, ok := strings.CutPrefix(string(line), "#!")
	words := strings.Fields(text)
	if !ok || len(words) == 0 {
		return nil
	}
	if filepath.Base(words[0]) == "env" {
		words = words[1:]
		if len(words) > 0 && words[0] == "-S" {
			words = words[1:]
		}
		if len(words) > 0 && (strings.HasPrefix(words[0], "-") || strings.Contains(words[0], "=")) {
			return nil
		}
	}
	return words
}

// lookPath returns the absolute path of an executable. implied is true if it is an interpreter that
// the user has not typed.
func lookPath(name string, implied bool) (string, error) {
	find := exec.LookPath
	if implied {
		find = findInterpreter
	}
	path, err := find(name)
	if err == nil {
		return filepath.Abs(path)
	}

	stat, statErr := os.Stat(name)
	bare := filepath.Base(name) == name
	switch {
	case statErr == nil && stat.IsDir():
		return "", fmt.Errorf("%s is a directory: name the command that starts one server", name)
	case statErr == nil && bare:
		return "", fmt.Errorf("%s is not on the PATH: write ./%s to run the file in this directory",
			name, name)
	case errors.Is(err, fs.ErrPermission):
		return "", fmt.Errorf("%s is not executable: run chmod +x on it, or name its interpreter "+
			"before it", name)
	case languageOf(name) != "":
		return "", fmt.Errorf("%s was not found: install %s, or give the path of its interpreter",
			name, languageOf(name))
	case bare:
		return "", fmt.Errorf("%s was not found on the PATH: install it, or give its path", name)
	}
	return "", fmt.Errorf("%s does not exist: build the program, or correct the path", name)
}

func (c *command) findPythonTarget() error {
	for i := 0; i < len(c.args); i++ {
		switch arg := c.args[i]; {
		case arg == "-W" || arg == "-X":
			i++
		case pythonFlag.MatchString(arg), i == 0 && launcherFlag.MatchString(arg):
		case arg == "-m" && i+1 < len(c.args):
			c.language, c.flags, c.target = python, c.args[:i], c.args[i:]
			return nil
		case strings.HasPrefix(arg, "-"):
			return nil
		default:
			return c.setScript(python, i)
		}
	}
	return nil
}

func (c *command) findNodeTarget() error {
	withValue := []string{"-r", "--require", "--import", "--loader", "--experimental-loader", "-C"}
	for i := 0; i < len(c.args); i++ {
		switch arg := c.args[i]; {
		case slices.Contains([]string{"-e", "--eval", "-p", "--print", "-"}, arg):
			return nil
		case slices.Contains(withValue, arg):
			i++
		case !strings.HasPrefix(arg, "-"):
			return c.setScript(nodeJS, i)
		}
	}
	return nil
}

func (c *command) setScript(language language, i int) error {
	script, err := filepath.Abs(c.args[i])
	if err != nil {
		return err
	}
	if _, err := os.Stat(script); err != nil && (language != nodeJS || !isFile(script+".js")) {
		return fmt.Errorf("%s does not exist: correct the path of the script", c.args[i])
	}
	c.language, c.flags = language, c.args[:i]
	c.target = append([]string{script}, absolute(c.args[i+1:])...)
	return nil
}

// absolute converts the arguments that name existing files to absolute paths, so that the command
// can run in another directory.
func absolute(args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		if _, err := os.Stat(arg); err == nil && strings.ContainsAny(arg, `./\`) {
			if path, err := filepath.Abs(arg); err == nil {
				args[i] = path
			}
		}
	}
	return args
}

// sources returns the source files and directories that can be derived from the command line.
func (c *command) sources() []string {
	switch {
	case c.language == nodeJS && isFile(c.target[0]):
		return []string{filepath.Dir(c.target[0])}
	case c.language == python && c.target[0] == "-m":
		return nil
	}
	var paths []string
	for _, arg := range absolute(c.args) {
		if _, err := os.Stat(arg); err == nil && filepath.IsAbs(arg) {
			paths = append(paths, arg)
		}
	}
	if len(paths) == 0 {
		return []string{c.path}
	}
	return paths
}

// inDir returns an exec.Cmd that runs in dir, or in the lab's working directory if dir is empty.
func (c *command) inDir(dir string) *exec.Cmd {
	args := c.args
	if c.language != "" {
		args = slices.Concat(c.flags, c.target)
	} else if dir != "" {
		args = absolute(args)
	}
	cmd := c.withArgs(args, "PYTHONUNBUFFERED=1", "PYTHONDONTWRITEBYTECODE=1")
	cmd.Dir = dir
	return cmd
}

// withArgs returns an exec.Cmd for the executable with other arguments and extra environment
// variables. It also sets RAFTARIUM_LAB, so that a program can detect that it runs in the lab. Only
// there can it persist state by sending a message to "disk"; Maelstrom rejects such messages.
func (c *command) withArgs(args []string, env ...string) *exec.Cmd {
	cmd := exec.Command(c.path, args...)
	cmd.Env = slices.Concat(os.Environ(), c.env, []string{"RAFTARIUM_LAB=1"}, env)
	return cmd
}

func isFile(path string) bool {
	stat, err := os.Stat(path)
	return err == nil && stat.Mode().IsRegular()
}
