package sequencetest

// This file translates texts with the page's own code and catalog.

import (
	"encoding/json"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// language is a translation for sequencesvg.View. Its function is nil for English.
type language struct {
	code      string
	translate func(string) string
}

var englishOnly = []language{{code: "en"}}

// pageLanguages returns the page's languages. Their functions can be called concurrently.
func pageLanguages(t *testing.T) []language {
	hasNode := false
	t.Run("translations", func(t *testing.T) { hasNode = testenv.Node(t) != "" })
	if !hasNode { // only the subtest is skipped
		return englishOnly
	}
	return []language{{code: "en"}, startTranslator(t, "de"), startTranslator(t, "zh")}
}

func startTranslator(t *testing.T, code string) language {
	cmd := exec.Command(testenv.Node(t), "testdata/translate.mjs", "../../../static", code)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = in.Close() // which ends the process
		if err := cmd.Wait(); err != nil {
			t.Errorf("translating into %s: %v", code, err)
		}
	})
	var mutex sync.Mutex
	requests, responses, known := json.NewEncoder(in), json.NewDecoder(out), map[string]string{}
	translate := func(english string) string {
		mutex.Lock()
		defer mutex.Unlock()
		if text, ok := known[english]; ok {
			return text
		}
		var text string
		if requests.Encode(english) != nil || responses.Decode(&text) != nil {
			return english // the cleanup reports why the process has ended
		}
		known[english] = text
		return text
	}
	if translate("vote granted") == "vote granted" {
		t.Fatalf("the catalog for %s was not loaded", code)
	}
	return language{code, translate}
}
