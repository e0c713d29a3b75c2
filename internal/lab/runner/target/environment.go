package target

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// debugVariables are the variables that programs commonly read to turn on their debug output.
var debugVariables = []string{"VERBOSE", "DEBUG"}

// Environment returns the variables that a program receives even in the sandbox, each as
// NAME=VALUE. These are VERBOSE and DEBUG if they are set, and the values of --env, which have the
// form NAME or NAME=VALUE. If a name occurs twice, its last value is used.
func Environment(flags []string) ([]string, error) {
	var variables []string
	for i, flag := range slices.Concat(debugVariables, flags) {
		name, value, isSet := strings.Cut(flag, "=")
		if name == "" || strings.ContainsAny(name, ", \t\r\n") {
			return nil, fmt.Errorf("--env %q: write NAME or NAME=VALUE, and repeat the flag for "+
				"each variable", flag)
		}
		if !isSet {
			value, isSet = os.LookupEnv(name)
		}
		if isSet {
			variables = append(slices.DeleteFunc(variables, func(v string) bool {
				return strings.HasPrefix(v, name+"=")
			}), name+"="+value)
		} else if i >= len(debugVariables) {
			return nil, fmt.Errorf("--env %s: the variable is not set; export it, or write "+
				"--env %[1]s=VALUE", name)
		}
	}
	return variables, nil
}

// withEnvironment is a sandboxed program whose processes all have the same environment variables.
type withEnvironment struct {
	step.Program
	env []string
}

func (p withEnvironment) Start(boot step.Boot) (step.Process, error) {
	boot.Env = p.env
	return p.Program.Start(boot)
}
