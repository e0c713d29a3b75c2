package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestRecordAndEventsNeedAValidToken(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	dir := t.TempDir()
	token, file := filepath.Join(dir, "read-token"), filepath.Join(dir, "live.raftrace")
	own := filepath.Join(dir, "clients-token")
	write(t, token, []byte("the-first-read-token"))
	write(t, own, []byte("the-first-read-token"))
	s := serveThree(t, "--read-token-file", token, "--rotation-grace", "1ms", "--groups", "other",
		"--require-token=false")
	s.api.Must("PUT", "http://"+s.addrs[0]+"/v1/groups/other/kv/x", "1")
	proxy := s.publish(1, nil) // its clients count as remote
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	run := func(out *lines, want string, args ...string) {
		root := command()
		root.SetOut(out)
		root.SetErr(out)
		root.SetArgs(append(args, "--endpoints", proxy))
		if err := root.ExecuteContext(ctx); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %q", args, err, want)
		}
	}
	// The recording replaces a file that everyone can read.
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	commands := [][]string{{"record", file, "--force"}, {"events"}, {"events", "--group", "other"}}
	ended := make(chan struct{}, len(commands))
	for _, args := range commands {
		run(&lines{}, "access denied: this needs the token", args...)
		out := &lines{}
		go func() {
			run(out, "has been revoked", append(args, "--token-file", own)...)
			ended <- struct{}{}
		}()
		until(t, "the stream starts", func() bool { return strings.Contains(out.String(), "Watching") })
	}
	until(t, "events are recorded", func() bool {
		info, err := os.Stat(file)
		return err == nil && info.Size() > 0
	})
	write(t, token, []byte("the-second-read-token"))
	for range commands {
		<-ended
	}

	export := filepath.Join(dir, "live.ndjson")
	if _, _, err := call("export", file, "-o", export); err != nil {
		t.Fatalf("the recording is incomplete: %v", err)
	}
	for _, path := range []string{file, export} {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
	}
}

func TestStreamingCommandsOutlastARotationOfTheToken(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	token := filepath.Join(t.TempDir(), "read-token")
	write(t, token, []byte("read-token-number-0"))
	s := serveThree(t, "--read-token-file", token, "--rotation-grace", "1ms", "--require-token=false")
	proxy := s.publish(1, nil) // its clients count as remote
	s.api.Must("PUT", "http://"+s.addrs[0]+"/v1/kv/x", "first")
	reader := *s
	reader.addrs, reader.secret = []string{proxy}, token
	var outputs []*lines
	for _, args := range [][]string{{"events", "--all"}, {"watch", "x"}} {
		out, _, stop := reader.background(args...)
		defer stop()
		outputs = append(outputs, out)
	}
	for n := range 3 {
		if n > 0 {
			write(t, token, fmt.Append(nil, "read-token-number-", n))
			until(t, "the previous token is revoked", func() bool {
				return s.api.Once("GET", proxy+"v1/status", "", "Authorization",
					fmt.Sprint("Bearer read-token-number-", n-1)).Status == http.StatusUnauthorized
			})
		}
		value := fmt.Sprint("value", n)
		until(t, "both commands print "+value, func() bool {
			s.api.Must("PUT", "http://"+s.addrs[0]+"/v1/kv/x", value)
			return strings.Contains(outputs[0].String(), value) &&
				strings.Contains(outputs[1].String(), value)
		})
	}
}
