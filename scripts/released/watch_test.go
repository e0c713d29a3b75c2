package released

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/scripts/internal/harness"
)

// watchLine is a line of a watch stream, as a client written for release 0.3 reads it. It does not
// use package wire, so that a field that is renamed there is not renamed here too.
type watchLine struct {
	Index   int         `json:"index"`
	Changes []keyChange `json:"changes"`
	Error   string      `json:"error"`
}

type keyChange struct {
	Type        string `json:"type"`
	Key         string `json:"key"`
	KeyBase64   string `json:"keyBase64"`
	Value       string `json:"value"`
	ValueBase64 string `json:"valueBase64"`
}

func parseWatchLine(t *testing.T, text string) (line watchLine) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &line); err != nil {
		t.Fatalf("reading the watch line %q: %v", text, err)
	}
	checkFields(t, "GET /v1/watch", "watch", text)
	return line
}

// watch returns the changes of the group whose routes start with prefix, from the oldest that the
// server retains up to the first line for which done returns true. It omits progress lines. If the
// server ends the stream, for example during an election, watch resumes it.
func (c *cluster) watch(id int, prefix string, done func(watchLine) bool) (lines []watchLine) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), waitTimeout)
	defer cancel()
	from, status := 1, ""
	stream := func() bool {
		url := fmt.Sprintf("http://%s%s/watch?prefix=&from=%d", c.addresses[id-1], prefix, from)
		req, err := http.NewRequestWithContext(ctx, "GET", url, nil)
		if err != nil {
			c.t.Fatal(err)
		}
		resp, err := c.api.HTTP.Do(req)
		if err != nil {
			c.t.Fatal(err)
		}
		defer resp.Body.Close()
		if status = resp.Status; resp.StatusCode == http.StatusGone && from == 1 {
			from, _ = strconv.Atoi(resp.Header.Get("X-Raftarium-Index")) // earlier changes are compacted
		}
		for body := bufio.NewScanner(resp.Body); resp.StatusCode == http.StatusOK && body.Scan(); {
			line := parseWatchLine(c.t, body.Text())
			if line.Error != "" {
				break
			}
			if from = line.Index + 1; len(line.Changes) > 0 {
				lines = append(lines, line)
			}
			if done(line) {
				return true
			}
		}
		return false
	}
	if err := harness.Poll(ctx, pollInterval, stream); err != nil {
		c.t.Fatalf("watching %s at S%d: %v; the last response was %s, and the changes were %+v",
			prefix, id, err, status, lines)
	}
	return lines
}
