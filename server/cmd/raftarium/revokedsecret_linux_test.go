package main

import (
	"context"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/apitest"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
)

func TestRunEndsTheStreamsOfARevokedSecret(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	const oldSecret, newSecret = "the-old-secret-0123456789", "the-new-secret-9876543210"
	dir, api := t.TempDir(), apitest.New(t)
	file := writeFile(t, filepath.Join(dir, "secret"), oldSecret)
	p := startLimited(t, nil, "run", "--listen", "127.0.0.1:0", "--nodes", "1", "--data", dir,
		"--rotation-grace", "1ms")
	p.awaitOutput("live cluster")
	url := regexp.MustCompile(`http://[\d.:]+`).FindString(p.output.String())
	api.Must("PUT", url+"/v1/kv/x", "1")

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	signer := &hmacauth.Signer{Secret: oldSecret}
	events, _, err := websocket.Dial(ctx, url+"/v1/watch", &websocket.DialOptions{
		HTTPClient: &http.Client{Transport: signer.Over(&http.Transport{DisableKeepAlives: true})}})
	if err != nil {
		t.Fatal(err)
	}
	defer events.CloseNow()
	events.SetReadLimit(framing.MaxDown)
	remote := framing.NewRemote(1, func(frame []byte) {
		_ = events.Write(ctx, websocket.MessageBinary, frame) // a failure also fails the next read
	})
	remote.Hello("")
	remote.Open("")
	if _, _, err := events.Read(ctx); err != nil {
		t.Fatalf("the event stream before the revocation: %v", err)
	}

	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, url+"/v1/watch?prefix=x", nil)
	request.Header.Set("Authorization", "Bearer "+oldSecret)
	changes, err := http.DefaultClient.Do(request)
	if err != nil || changes.StatusCode != http.StatusOK {
		t.Fatalf("the watch before the revocation: %v, %v", changes, err)
	}
	defer changes.Body.Close()

	writeFile(t, file, newSecret)
	if err := p.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	for err == nil {
		_, _, err = events.Read(ctx)
	}
	_, _ = io.Copy(io.Discard, changes.Body) // returns when the connection is closed
	if ctx.Err() != nil {
		t.Fatal("a stream has outlasted its secret")
	}
	api.Must("PUT", url+"/v1/kv/x", "2", "Authorization", "Bearer "+newSecret)
}
