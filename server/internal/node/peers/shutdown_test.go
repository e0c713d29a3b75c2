package peers

import (
	"os"
	"testing"
)

// testdata/hello-0.12.json is the last hello that S1 of release 0.12 sent before it shut down.
func TestTheShutdownOfRelease012IsLearned(t *testing.T) {
	text, err := os.ReadFile("testdata/hello-0.12.json")
	if err != nil {
		t.Fatal(err)
	}
	hello, err := decodeHello(text)
	if err != nil {
		t.Fatal(err)
	}

	var s shutdowns
	s.learn(&hello)
	if got, want := s.bootOf(1), uint32(1799419789); got != want {
		t.Errorf("the boot number of the process that has shut down is %d, want %d", got, want)
	}
}
