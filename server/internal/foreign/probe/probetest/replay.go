// Package probetest answers requests as the servers of real clusters did, from recordings of their
// answers.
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

// Recording has the answers of the servers of a cluster at a moment, by the number of the server
// and the path with its query, as "1 /v1/agent/self". Answers name its URL http://server-1.
type Recording map[string]Answer

// Answer is one of them.
type Answer struct {
	Status int
	Header map[string]string
	Body   json.RawMessage
}

// Read returns the recording in a file.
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

	mu    sync.Mutex
	last  http.Header // of the last request
	plays Recording
	hangs int    // the number of the server that hangs; 0 for none
	slow  string // the path at which all servers hang; empty for none
	asked int    // the number of requests so far
	over  chan struct{}

	balancer string // its URL; empty for none
}

// Edit returns a copy of a recording in which texts are replaced, given in pairs of old and new.
func (r Recording) Edit(pairs ...string) Recording {
	edited, replacer := Recording{}, strings.NewReplacer(pairs...)
	for key, a := range r {
		a.Body = json.RawMessage(replacer.Replace(string(a.Body)))
		edited[key] = a
	}
	return edited
}

// Serve answers as a recorded cluster of some servers, until the test ends.
func Serve(t *testing.T, count int, r Recording) *Cluster {
	c := &Cluster{plays: r, over: make(chan struct{})}
	var servers []*httptest.Server
	for i := range count {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			c.answer(strconv.Itoa(i+1), w, r)
		}))
		servers = append(servers, s)
		c.URLs = append(c.URLs, s.URL)
	}
	t.Cleanup(func() {
		close(c.over)
		for _, s := range servers {
			s.Close()
		}
	})
	return c
}

// Balancer returns the URL of a load balancer that sends the requests for each path to the servers
// in turn. Answers name it http://balancer.
func (c *Cluster) Balancer(t *testing.T) string {
	turns := map[string]int{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.mu.Lock()
		server := turns[r.URL.Path]%len(c.URLs) + 1
		turns[r.URL.Path]++
		c.mu.Unlock()
		c.answer(strconv.Itoa(server), w, r)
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
	return c.asked
}

// HangAt lets all servers take requests for a path and not answer; an empty path ends that.
func (c *Cluster) HangAt(path string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.slow = path
}

// Play answers from another recording from now on. A server that has nothing there closes its
// connections, as one does that is down.
func (c *Cluster) Play(r Recording) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.plays = r
}

// Header returns the header of the last request.
func (c *Cluster) Header() http.Header {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.last
}

// Hang lets a server take requests and not answer; 0 lets all answer.
func (c *Cluster) Hang(server int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hangs = server
}

func (c *Cluster) answer(server string, w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	plays, hangs, slow, balancer := c.plays, c.hangs, c.slow, c.balancer
	c.asked++
	c.last = r.Header
	c.mu.Unlock()
	if strconv.Itoa(hangs) == server || r.URL.Path == slow {
		select {
		case <-c.over:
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
	a, known := plays[server+" "+r.URL.RequestURI()]
	if !known {
		http.NotFound(w, r)
		return
	}
	for name, value := range a.Header {
		w.Header().Set(name, value)
	}
	w.WriteHeader(a.Status)
	var text string // of a program that does not answer in JSON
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
