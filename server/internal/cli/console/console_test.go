package console

import (
	"os"
	"strings"
	"testing"
)

func TestOnlyTerminalsGetEscapeCodes(t *testing.T) {
	var out strings.Builder
	p := Progress{Out: &out}
	p.Update("50 %%")
	PrintColoured(&out, Red, "do")
	p.Step("ne")
	p.Clear()
	if out.String() != "done\n" {
		t.Errorf("got %q", out.String())
	}
}

func TestTheNullDeviceIsNotATerminal(t *testing.T) {
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close() //nolint:errcheck // it was not used
	if IsTerminal(null) {
		t.Error("the null device counts as a terminal")
	}
}

func TestAnotherCharacterDeviceIsNotATerminal(t *testing.T) {
	zero, err := os.Open("/dev/zero")
	if err != nil {
		return // Windows has none
	}
	defer zero.Close() //nolint:errcheck // it was not used
	if IsTerminal(zero) {
		t.Error("/dev/zero counts as a terminal")
	}
}
