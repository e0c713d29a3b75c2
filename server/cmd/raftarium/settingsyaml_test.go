package main

import (
	"strings"
	"testing"
)

func TestASettingsFileHasOneDocument(t *testing.T) {
	for _, text := range []string{
		"nodes: 3", "---\nnodes: 3\n", "%YAML 1.1\n--- # job\nnodes: 3\n...\n",
		"nodes: 3\n---\n", "nodes: 3\n...\n---\n# none\n", "---\n# none\n---\nnodes: 3\n",
		"nodes: 3\nlink: |\n  ---\n  x\n", "--- {nodes: 3}\n",
	} {
		if got, err := parseSettings("f", []byte(text)); err != nil || got["nodes"] != "3" {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}

	for text, says := range map[string]string{
		"---\nnodes: 3\n---\nseed: 2\n":        "line 3 starts a second",
		"nodes: 3\n...\nseed: 2\n":             "line 2 starts a second",
		"nodes: 3\n---\n\n--- {seed: 2}\n":     "line 4 starts a second",
		"nodes: 3\u2028---\u2028seed: 2\u2028": "a second YAML document",
		"```yaml\n---\nnodes: 3\n```\n":        "it must have lines such as",
		"{nodes: 3}\nseed: 2\n":                "it must have lines such as",
	} {
		if _, err := parseSettings("f", []byte(text)); err == nil ||
			!strings.Contains(err.Error(), says) {
			t.Errorf("%q: got %v, want %q", text, err, says)
		}
	}
}
