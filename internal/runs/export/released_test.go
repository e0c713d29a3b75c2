package export_test

import (
	"os"
	"strings"
	"testing"
)

// Release 0.12 wrote the recordings in testdata/0.12 with "raftarium sim --out", and exported two
// of them as the tests in internal/recorded012. Each of these runs has other events with the
// fixes on.
func TestRecordingsOfRelease012AreExportedWithTheirSettings(t *testing.T) {
	for name, address := range map[string]string{
		"faults": "&fixes=none&faultsUntil=1600000",
		"swarm":  "&fixes=none",
		"link":   "&run=",
	} {
		t.Run(name, func(t *testing.T) {
			data, err := os.ReadFile("testdata/0.12/" + name + ".raftrace")
			if err != nil {
				t.Fatal(err)
			}
			r := open(t, data)

			script := written(t, "scenario", r)
			if !repeatsRecording(script) || !strings.Contains(script, "\nstrictRollback off\n") {
				t.Errorf("the script is\n%s", script)
			}
			test := strings.ReplaceAll(written(t, "gotest", r), "\" +\n\t\"", "")
			if !strings.Contains(test, address) {
				t.Errorf("the test's address lacks %s:\n%.700s", address, test)
			}
		})
	}
}
