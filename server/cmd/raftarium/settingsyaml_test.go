package main

import (
	"maps"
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
		"nodes: 3\n...\nseed: 2\n":             "line 3 starts a second",
		"nodes: 3\n---\n\n--- {seed: 2}\n":     "line 4 starts a second",
		"nodes: 3\u2028---\u2028seed: 2\u2028": "line 2 starts a second",
		"```yaml\n---\nnodes: 3\n```\n":        "it must have lines such as",
		"{nodes: 3}\nseed: 2\n":                "it must have lines such as",
	} {
		if _, err := parseSettings("f", []byte(text)); err == nil ||
			!strings.Contains(err.Error(), says) {
			t.Errorf("%q: got %v, want %q", text, err, says)
		}
	}
}

func TestASettingKeepsTheTextOfItsValue(t *testing.T) {
	for _, value := range []string{
		"yes", "no", "on", "Off", "y", "True", "007", "08", "0o17", "0x1F", "1_000", "1:30", "1e3",
		"1.50", "+1", ".inf", "99999999999999999999999", "2026-01-02", ":7001", "127.0.0.1:7001",
		"1=a:7001,2=b:7002", "~/data", `C:\data\s1`, "a#b",
	} {
		got, err := parseSettings("f", []byte("name: "+value+"\n"))
		if err != nil || got["name"] != setting(value) {
			t.Errorf("%s is read as %q, %v", value, got, err)
		}
	}
}

func TestASettingsFileMayHaveNullsListsAndAnchors(t *testing.T) {
	for text, want := range map[string]string{
		"name:":                          "",
		"name: ~":                        "",
		"name: null":                     "",
		"name: 'null'":                   "null",
		"name: 'it''s' # comment":        "it's",
		"name: >-\n  a\n  b":             "a b",
		"name: []":                       "",
		"name: [a:7001, 007, yes]":       "a:7001,007,yes",
		"name: [a, ~, b]":                "a,,b",
		"name:\n- a\n-\n- b":             "a,,b",
		"other: &x 007\nname: *x":        "007",
		"other: &x a\nname: [*x, b]":     "a,b",
		"other: &x [a, b]\nname: *x":     "a,b",
		"<<: {name: a}":                  "a",
		`{"name": ["a", 1], "other": 2}`: "a,1",
	} {
		got, err := parseSettings("f", []byte(text))
		if value, ok := got["name"]; err != nil || !ok || value.String() != want {
			t.Errorf("%q is read as %q, %v; want %q", text, got, err, want)
		}
	}
}

func TestAnErrorInASettingsFileNamesItsLine(t *testing.T) {
	for _, secondLine := range []string{
		"nodes: 5", "'nodes': 3", " seed: 2", "\tseed: 2", "seed: {a: 1}", "seed: [[1]]",
		"seed: *missing", "listen: [::1]:7001", `data: "C:\Users"`, "data: 'd1'#comment",
	} {
		_, err := parseSettings("f", []byte("nodes: 3\n"+secondLine+"\n"))
		if err == nil || !strings.Contains(err.Error(), "line 2: ") {
			t.Errorf("%q: got %v, want an error for line 2", secondLine, err)
		}
	}
}

func TestTheSettingsThatInitWritesKeepTheirValues(t *testing.T) {
	const text = `# Server S1. Start it with: raftarium serve --config raftarium.yaml
relative-to: file

id: 1
cluster: 12345678-1234-4234-8234-123456789012
peers: "1=db1:7001,2=[::1]:7002"
listen: ":7001"
require-token: true
allow-faults: false
`
	want := map[string]setting{"relative-to": "file", "id": "1", "listen": ":7001",
		"cluster": "12345678-1234-4234-8234-123456789012", "peers": "1=db1:7001,2=[::1]:7002",
		"require-token": "true", "allow-faults": "false"}
	if got, err := parseSettings("f", []byte(text)); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
