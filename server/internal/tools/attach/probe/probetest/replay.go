// Package probetest provides fake servers that replay HTTP responses recorded from real clusters.
package probetest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// Recording holds the responses of all servers of a cluster at one point in time. A key is a server
// number and a request URI, such as "1 /v1/agent/self". In response bodies, http://server-1 is a
// placeholder for the URL of server 1.
type Recording map[string]Answer

// Answer is one recorded HTTP response.
type Answer struct {
	Status int
	Header map[string]string
	Body   json.RawMessage
}

// Read loads a recording from a JSON file.
func Read(t *testing.T, file string) (r Recording) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return r
}

// Cluster has one HTTP server for each server of a recording.
type Cluster struct {
	URLs []string

	mu         sync.Mutex
	last       http.Header // headers of the last request
	recording  Recording
	hangServer int    // the number of the server that does not respond; 0 for none
	hangPath   string // the path at which no server responds; empty for none
	requests   int    // the number of requests so far
	done       chan struct{}
	allowed    func(*http.Request) bool // nil if all requests are allowed

	balancer string // the URL of the load balancer; empty for none
}

// Edit returns a copy of the recording with replacements in the response bodies. pairs alternates
// old and new strings, as for strings.NewReplacer.
func (r Recording) Edit(pairs ...string) Recording {
	edited, replacer := Recording{}, strings.NewReplacer(pairs...)
	for key, a := range r {
		a.Body = json.RawMessage(replacer.Replace(string(a.Body)))
		edited[key] = a
	}
	return edited
}

// Serve starts count servers that replay a recording until the test ends.
func Serve(t *testing.T, count int, r Recording) *Cluster {
	c := &Cluster{recording: r, done: make(chan struct{})}
	var servers []*httptest.Server
	for i := range count {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			c.serve(strconv.Itoa(i+1), w, r)
		}))
		servers = append(servers, s)
		c.URLs = append(c.URLs, s.URL)
	}
	t.Cleanup(func() {
		close(c.done)
		for _, s := range servers {
			s.Close()
		}
	})
	return c
}

// Balancer starts a round-robin load balancer for the servers and returns its URL. In recorded
// responses, http://balancer is a placeholder for this URL.
func (c *Cluster) Balancer(t *testing.T) string {
	turns := map[string]int{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.mu.Lock()
		server := turns[r.URL.Path]%len(c.URLs) + 1
		turns[r.URL.Path]++
		c.mu.Unlock()
		c.serve(strconv.Itoa(server), w, r)
	}))
	t.Cleanup(s.Close)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.balancer = s.URL
	return s.URL
}

// Requests returns how many requests the servers have received.
func (c *Cluster) Requests() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.requests
}

// HangAt makes all servers accept requests for path and never respond. An empty path restores
// normal behaviour.
func (c *Cluster) HangAt(path string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hangPath = path
}

// Restrict makes all servers respond with status 403 to the requests that allowed rejects.
func (c *Cluster) Restrict(allowed func(*http.Request) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.allowed = allowed
}

// Play switches to another recording. A server with no responses in that recording simulates being
// down by closing each connection.
func (c *Cluster) Play(r Recording) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recording = r
}

// Header returns the header of the last request.
func (c *Cluster) Header() http.Header {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.last
}

// Hang makes the server with the given number accept requests and never respond. Zero restores
// normal behaviour.
func (c *Cluster) Hang(server int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hangServer = server
}

func (c *Cluster) serve(server string, w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	plays, hangs, slow, balancer := c.recording, c.hangServer, c.hangPath, c.balancer
	allowed := c.allowed
	c.requests++
	c.last = r.Header
	c.mu.Unlock()

	if strconv.Itoa(hangs) == server || r.URL.Path == slow {
		select {
		case <-c.done:
		case <-r.Context().Done():
		}
		return
	}

	up := false
	for key := range plays {
		up = up || key[:1] == server
	}
	if !up {
		panic(http.ErrAbortHandler)
	}

	if allowed != nil && !allowed(r) {
		http.Error(w, "Permission denied", http.StatusForbidden)
		return
	}
	a, known := plays[server+" "+r.URL.RequestURI()]
	if !known {
		http.NotFound(w, r)
		return
	}

	for name, value := range a.Header {
		w.Header().Set(name, value)
	}
	w.WriteHeader(a.Status)

	var text string // a JSON string in a recording stands for a plain-text response
	if json.Unmarshal(a.Body, &text) == nil {
		_, _ = io.WriteString(w, text)
		return
	}

	body := strings.ReplaceAll(string(a.Body), "http://balancer", balancer)
	for i, at := range c.URLs {
		body = strings.ReplaceAll(body, fmt.Sprintf("http://server-%d", i+1), at)
	}
	_, _ = io.WriteString(w, body)
}
