package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/testenv/ports"
)

// webDriver is a session of a browser that is controlled through the W3C WebDriver protocol. Its
// pages run in real time.
type webDriver struct {
	t   *testing.T
	url string // of the session
}

// startFirefox starts Firefox, with all of its own network traffic turned off.
func startFirefox(t *testing.T) *webDriver {
	firefox := testenv.Program(t, "firefox-esr", "firefox")
	prefs := map[string]any{"network.dns.disabled": true, "network.trr.mode": 5, "network.proxy.type": 0,
		"network.captive-portal-service.enabled": false, "network.connectivity-service.enabled": false,
		"dom.push.connection.enabled": false, "media.gmp-manager.updateEnabled": false,
		// On exit Firefox would abort a frame halfway and still deliver messages, so that Go panics.
		"dom.abort_script_on_child_shutdown": false}
	return startWebDriver(t, testenv.Program(t, "geckodriver"), map[string]any{
		"moz:firefoxOptions": map[string]any{"binary": firefox, "prefs": prefs}})
}

// startWebKit starts the MiniBrowser of WebKitGTK, which the driver finds by itself.
func startWebKit(t *testing.T) *webDriver {
	return startWebDriver(t, testenv.Program(t, "WebKitWebDriver"), map[string]any{})
}

// startWebDriver starts a driver on a virtual display, and opens a session. Without a display neither
// browser offers WebGL.
func startWebDriver(t *testing.T, program string, capabilities map[string]any) *webDriver {
	t.Helper()
	address := ports.MustReserve(t, 1)[0]
	host, port, _ := net.SplitHostPort(address)
	cmd := exec.Command(program, "--host="+host, "--port="+port)
	cmd.Env = append(os.Environ(), "DISPLAY="+startDisplay(t), "HOME="+t.TempDir(),
		"LIBGL_ALWAYS_SOFTWARE=1", "NO_AT_BRIDGE=1", "GIO_USE_PROXY_RESOLVER=dummy",
		"MOZ_CRASHREPORTER_DISABLE=1")
	startGroup(t, cmd)
	w := &webDriver{t: t, url: "http://" + address}
	poll(t, program+" listens", func() bool { return w.request("GET", "/status", nil, nil) == nil })
	var session struct{ SessionID string }
	w.must("/session", map[string]any{"capabilities": map[string]any{"alwaysMatch": capabilities}}, &session)
	w.url += "/session/" + session.SessionID
	t.Cleanup(func() { _ = w.request("DELETE", "", nil, nil) }) // the browser may have crashed
	return w
}

// startDisplay starts Xvfb on a free display, and returns the display's name.
func startDisplay(t *testing.T) string {
	t.Helper()
	cmd := exec.Command(testenv.Program(t, "Xvfb"), "-displayfd", "1", "-screen", "0", "1280x800x24",
		"-nolisten", "tcp")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	startGroup(t, cmd)
	var number int
	if _, err := fmt.Fscanln(out, &number); err != nil {
		t.Fatalf("Xvfb did not report its display: %v", err)
	}
	return fmt.Sprintf(":%d", number)
}

// request sends one command, and decodes the value of its response into result unless that is nil.
func (w *webDriver) request(method, path string, body, result any) error {
	var payload io.Reader
	if body != nil {
		encoded, _ := json.Marshal(body) // maps of strings can always be encoded
		payload = bytes.NewReader(encoded)
	}
	request, err := http.NewRequest(method, w.url+path, payload)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s: %s: %v", method, path, response.Status, text, err)
	}
	return json.Unmarshal(text, &struct{ Value any }{result})
}

func (w *webDriver) must(path string, body, result any) {
	w.t.Helper()
	if err := w.request("POST", path, body, result); err != nil {
		w.t.Fatal(err)
	}
}

func (w *webDriver) navigate(url string) {
	w.t.Helper()
	w.must("/url", map[string]any{"url": url}, nil)
}

// waitFor waits until an expression is true. It ignores errors, which occur while a page loads.
func (w *webDriver) waitFor(what, expression string, args ...any) {
	w.t.Helper()
	script := map[string]any{"script": "return Boolean(" + fmt.Sprintf(expression, args...) + ")", "args": []any{}}
	poll(w.t, what, func() (holds bool) {
		return w.request("POST", "/execute/sync", script, &holds) == nil && holds
	})
}

// click waits until an element is shown, and clicks it with the mouse.
func (w *webDriver) click(selector string) {
	w.t.Helper()
	w.waitFor(selector+" is shown", `document.querySelector(%q)?.checkVisibility({visibilityProperty: true})`, selector)
	var element map[string]string // has one key, which the protocol defines
	w.must("/element", map[string]any{"using": "css selector", "value": selector}, &element)
	for _, id := range element {
		w.must("/element/"+id+"/click", map[string]any{}, nil)
	}
}
