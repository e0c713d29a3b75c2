package main

import (
	"bufio"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/raftarium/raftarium/server/supervisor"
)

// cluster is three servers on this machine.
type cluster struct {
	program, dir string
	children     *supervisor.Children
	servers      []*server
}

type server struct {
	address, dir string
	args         []string
	cmd          *exec.Cmd
	input        io.Closer
}

// startCluster starts three servers with empty directories.
func startCluster(program, dir string) (*cluster, error) {
	c := &cluster{program: program, dir: dir, children: supervisor.NewChildren()}
	secret := filepath.Join(dir, "secret")
	if err := os.WriteFile(secret, []byte("a secret of a measurement\n"), 0o600); err != nil {
		return nil, err
	}
	addresses, err := supervisor.FreeAddresses(3)
	if err != nil {
		return nil, err
	}
	var peers []string
	for i, address := range addresses {
		c.servers = append(c.servers,
			&server{address: address, dir: filepath.Join(dir, fmt.Sprint(i+1))})
		peers = append(peers, fmt.Sprintf("%d=%s", i+1, address))
	}
	for i, s := range c.servers {
		s.args = []string{"serve", "--id", fmt.Sprint(i + 1), "--peers", strings.Join(peers, ","),
			"--cluster", "5b0f9a4e-6a59-4a0c-9a57-0d8b0c7a4a12", "--secret-file", secret,
			"--data", s.dir, "--with-parent"}
		if err := c.start(s); err != nil {
			c.stop()
			return nil, err
		}
	}
	return c, nil
}

func (c *cluster) start(s *server) error {
	log, err := os.OpenFile(s.dir+".log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close() // the process has its own
	s.cmd = exec.Command(c.program, s.args...)
	s.cmd.Stdout, s.cmd.Stderr = log, log
	s.input, err = c.children.Start(s.cmd)
	return err
}

// end ends a server and waits for that.
func (s *server) end(how syscall.Signal) {
	if s.cmd == nil || s.cmd.Process == nil {
		return
	}
	_ = s.cmd.Process.Signal(how) // it may have ended by itself
	_ = s.cmd.Wait()              // its state does not matter here
	_ = s.input.Close()
	s.cmd = nil
}

func (c *cluster) stop() {
	for _, s := range c.servers {
		s.end(syscall.SIGTERM)
	}
	c.children.Close()
}

func (c *cluster) addresses() (all []string) {
	for _, s := range c.servers {
		all = append(all, s.address)
	}
	return all
}

// printMemory prints what each process holds in memory, now and at most, against the data.
func (c *cluster) printMemory(when string, data int) {
	for i, s := range c.servers {
		now, most := s.memory("VmRSS:"), s.memory("VmHWM:")
		fmt.Printf("S%d %s: %.0f MB in memory, %.2f times the data; at most %.0f MB, %.2f times\n",
			i+1, when, now/1e6, now/float64(data), most/1e6, most/float64(data))
	}
}

// peakMemory returns the most memory that any of the running processes has used, in bytes.
func (c *cluster) peakMemory() (peak float64) {
	for _, s := range c.servers {
		peak = max(peak, s.memory("VmHWM:"))
	}
	return peak
}

// printDisk prints how large the directories of the servers are, against the data.
func (c *cluster) printDisk(data int) {
	for i, s := range c.servers {
		size := int64(0)
		_ = filepath.WalkDir(s.dir, func(_ string, d fs.DirEntry, err error) error {
			if err != nil {
				return nil //nolint:nilerr // a file that has just been removed
			}
			if info, err := d.Info(); err == nil && !d.IsDir() {
				size += info.Size()
			}
			return nil
		})
		fmt.Printf("S%d has %.0f MB on the disk, %.2f times the data\n", i+1, float64(size)/1e6,
			float64(size)/float64(data))
	}
}

// processorTime returns how long the servers have used processors.
func (c *cluster) processorTime() (sum time.Duration) {
	for _, s := range c.servers {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.cmd.Process.Pid))
		if err != nil {
			return 0
		}
		_, rest, _ := strings.Cut(string(stat), ") ") // after the name of the program
		if fields := strings.Fields(rest); len(fields) > 12 {
			var user, system time.Duration
			_, _ = fmt.Sscan(fields[11]+" "+fields[12], &user, &system) // 0 if not known
			sum += (user + system) * tick
		}
	}
	return sum
}

// tick is the unit of the times in /proc.
const tick = 10 * time.Millisecond

func (s *server) memory(field string) (bytes float64) {
	f, err := os.Open(fmt.Sprintf("/proc/%d/status", s.cmd.Process.Pid))
	if err != nil {
		return 0
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if rest, ok := strings.CutPrefix(lines.Text(), field); ok {
			_, _ = fmt.Sscan(rest, &bytes) // 0 says that it is not known
		}
	}
	return bytes * 1024
}

// restart kills each server in turn and prints how long it takes until the next start serves
// clients. It returns the longest of these times, in seconds.
func (c *cluster) restart() (longest float64, err error) {
	for i, s := range c.servers {
		for _, how := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
			s.end(how)
			began := time.Now()
			if err := c.start(s); err != nil {
				return 0, err
			}
			if err := s.ready(); err != nil {
				return 0, err
			}
			longest = max(longest, time.Since(began).Seconds())
			fmt.Printf("S%d serves %.2f s after a start that followed a %v\n", i+1,
				time.Since(began).Seconds(), how)
		}
	}
	return longest, nil
}

// replace starts a server without its data, which then gets a snapshot, and prints how long it
// takes until it serves clients, and its memory.
func (c *cluster) replace(data int) error {
	s := c.servers[len(c.servers)-1]
	s.end(syscall.SIGTERM)
	if err := os.RemoveAll(s.dir); err != nil {
		return err
	}
	began := time.Now()
	if err := c.start(s); err != nil {
		return err
	}
	if err := s.ready(); err != nil {
		return err
	}
	fmt.Printf("S%d serves %.2f s after a start without data, and took %.2f times the data in "+
		"memory\n", len(c.servers), time.Since(began).Seconds(), s.memory("VmHWM:")/float64(data))
	return nil
}

// ready waits until a server can serve clients.
func (s *server) ready() error {
	end := time.Now().Add(time.Minute)
	for ; time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		r, err := http.Get("http://" + s.address + "/readyz")
		if err != nil {
			continue
		}
		_ = r.Body.Close()
		if r.StatusCode == http.StatusOK {
			return nil
		}
	}
	return fmt.Errorf("%s was not ready after a minute: see %s.log", s.address, s.dir)
}
