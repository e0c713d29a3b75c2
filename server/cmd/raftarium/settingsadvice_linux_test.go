package main

import (
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
)

func TestAnErrorNamesTheFileTheSettingAndTheRemedy(t *testing.T) {
	t.Chdir(t.TempDir())
	mustCall(t, "init", "prod")
	says(t, exit.Usage, strings.Fields("serve --config prod/client/raftarium.yaml"), "settings of a client")
	says(t, exit.Usage, strings.Fields("status --timeout 0 --config prod/s1/raftarium.yaml"), "settings of a server")
	for flag, name := range map[string]string{"secret-file": "secret", "token-file": "token",
		"tls-ca": "ca.crt", "tls-cert": "127.0.0.1.crt", "tls-key": "127.0.0.1.key"} {
		noError(t, os.Rename("prod/s1/"+name, "aside"))
		root := command()
		root.SetArgs(strings.Fields("serve --config prod/s1/raftarium.yaml"))
		cmd, err := root.ExecuteC()
		refusedWith(t, err, exit.Usage, "prod/s1/"+name)
		var advice strings.Builder
		printSettingsAdvice(&advice, cmd, err)
		if !strings.Contains(advice.String(), "prod/s1/raftarium.yaml: "+flag+"\nSet --"+flag) {
			t.Errorf("without %s: %s", name, &advice)
		}
		noError(t, os.Rename("aside", "prod/s1/"+name))
	}
}

func TestALinkedSettingsFileFindsItsFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	mustCall(t, "init", "prod")
	noError(t, os.Symlink("prod/s1/raftarium.yaml", "link.yaml"))
	file := map[string]setting{relativeTo: "file", "token-file": "token", "data": "data"}
	if dir, err := baseDirectory("link.yaml", file); dir != "prod/s1/" {
		t.Errorf("paths start at %q, %v", dir, err)
	}
	noError(t, os.Mkdir("data", 0o700))
	if dir, err := baseDirectory("link.yaml", file); dir != "" {
		t.Errorf("with data beside the link, paths start at %q, %v", dir, err)
	}
}
