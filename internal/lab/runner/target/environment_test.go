package target

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestOnlyDebugVariablesAndNamedOnesArePassed(t *testing.T) {
	for name, value := range map[string]string{"VERBOSE": "1", "DEBUG": "", "A": "x", "TOKEN": "y"} {
		t.Setenv(name, value)
	}
	os.Unsetenv("DEBUG")
	for flags, want := range map[string]string{
		"":                     "[VERBOSE=1] <nil>",
		"A B=1,2=3 C=":         "[VERBOSE=1 A=x B=1,2=3 C=] <nil>",
		"VERBOSE=0 A=1 AB=2 A": "[VERBOSE=0 AB=2 A=x] <nil>",
		"DEBUG":                "is not set",
		"A,TOKEN":              "repeat the flag",
		"=1":                   "write NAME or NAME=VALUE",
	} {
		variables, err := Environment(strings.Fields(flags))
		if got := fmt.Sprint(variables, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", flags, got, want)
		}
	}
}
