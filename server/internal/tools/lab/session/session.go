// Package session runs the loop of 'raftarium lab': build the user's program, search seeds for a
// violation, minimize and report the failing run, and start again when the sources change.
package session

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/runner/target"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/tools/lab/pageserver"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// Options configures a session. Most fields correspond to flags of 'raftarium lab'.
type Options struct {
	Target target.Target
	Lab    lab.Options
	Level  *levels.Level // nil without --level

	Seconds, Seed, Seeds   uint64
	Shard                  string // as typed: "i/n"
	ShardIndex, ShardCount uint64 // i and n of Shard
	Jobs                   int
	OneSeed                bool // run only Seed
	Timed                  bool // stop searching after Seconds
	CustomSearch           bool // a flag chooses the runs, instead of the page's last test
	ForcePage              bool // serve the page even if the output is not a terminal

	Watch, Play, JSON, NoPage, Verbose bool
	Mapping                            string         // a file path; empty if unused
	JUnit, Record                      outfile.Target // the paths are empty if unused

	// OpenPage starts serving the page. It is called when there is first something to show.
	OpenPage func(context.Context) (*pageserver.Server, error)
}

// session is the state of one 'raftarium lab' command. It runs one round (build, search, report),
// and further rounds after each save with --watch or when the user requests one on the page.
type session struct {
	*Options
	out, log io.Writer
	progress *progress
	page     *pageserver.Server // nil until there is something to show
	program  step.Program       // the build that is being tested or shown
	sources  []string           // the files that --watch monitors
	failing  []uint64           // the seeds that have failed, newest first
	unfixed  *lab.Failure       // the latest failure, until a later build passes it
	// levelFailure is the failure of the previous test of a level, which the next one reruns first.
	levelFailure *leveltest.Failure
}

var errInterrupted = errors.New("the lab was interrupted before it had a result")

// Run tests the program until there is a final result or ctx is done. It writes results to out, and
// progress to log. If a rule was broken, the error has the exit status exit.Violation.
func Run(ctx context.Context, o *Options, out, log io.Writer) error {
	s := &session{Options: o, out: out, log: log,
		sources: append([]string{o.Target.Path, o.Mapping}, o.Target.Command...)}
	s.progress = newProgress(log)
	defer s.progress.start()()
	return runWithStopTimeout(ctx, s.loop, s.close)
}

// loop runs the rounds of the session, and returns the result of the last one.
func (s *session) loop(ctx context.Context) error {
	for {
		round, again := context.WithCancel(ctx)
		if s.Watch {
			sources := s.sources
			was := fingerprint(sources)
			go func() {
				awaitChange(round, sources, was)
				again()
			}()
		}

		s.progress.Restart()
		err := s.round(ctx, round)
		s.progress.Clear()
		if exit.Status(err) != exit.Usage && (s.Watch || s.page != nil) && round.Err() == nil {
			// s.idle prints the details of err, so the returned error is only a summary.
			s.idle(round, err)
			if exit.Status(err) == exit.Failed {
				err = fmt.Errorf("%s could not be tested", s.name())
			}
		}

		again()
		if ctx.Err() != nil || exit.Status(err) == exit.Usage || (!s.Watch && s.page == nil) {
			if errors.Is(err, context.Canceled) {
				return errInterrupted
			}
			return err
		}
	}
}

// idle prints the error of a failed round, and then waits until the sources change, the page
// requests another round, or the user stops the command.
func (s *session) idle(round context.Context, err error) {
	if exit.Status(err) == exit.Failed {
		fmt.Fprintln(s.log, "raftarium:", err)
		if s.page != nil {
			s.page.Show(pageserver.Show{Title: s.name(), Status: err.Error(), Failed: true})
		}
	}
	var again <-chan struct{}
	if s.page != nil {
		again = s.page.Again()
		fmt.Fprintln(s.log, "On the page:", s.page.PrivateURL())
	}
	if s.Watch {
		fmt.Fprintln(s.log, "Waiting for the next save. Ctrl-C ends the lab.")
	} else {
		fmt.Fprintln(s.log, "Ctrl-C ends the lab.")
	}
	select {
	case <-round.Done():
	case <-again:
	}
}

// status replaces the contents of the page with a status message, if the page is being served.
func (s *session) status(text string) {
	if s.page != nil {
		s.page.Show(pageserver.Show{Title: s.name(), Status: text})
	}
}

func (s *session) name() string {
	return cmp.Or(s.Target.Path, strings.Join(s.Target.Command, " "))
}

func (s *session) close() {
	if s.page != nil {
		s.page.Close()
	}
	if s.program != nil {
		s.program.Close()
	}
}

// round builds and tests the program once. Cancelling the round context aborts the build and the
// search; the page is served until ctx is done.
func (s *session) round(ctx, round context.Context) error {
	r, began := &report.Report{Program: s.name(), Shard: s.Shard, Verbose: s.Verbose}, time.Now()
	if s.Level != nil && !s.OneSeed {
		r.Level = &report.LevelTest{Level: *describeLevel(*s.Level)}
	}

	limited, cancel := s.limitLevel(round)
	defer cancel()
	l, err := s.prepare(limited, r)
	if err == nil && s.Play {
		s.progress.Clear()
		seed := max(s.Seed, 1)
		return s.show(ctx, pageserver.Show{Title: l.Program.Info().Name,
			Open: func(ctx context.Context) (trace.Source, error) { return l.Play(ctx, seed) }})
	}

	var failure *lab.Failure
	if err == nil && s.testsLevel() {
		failure, err = s.testLevel(limited, l, r)
	} else if err == nil {
		failure, err = s.search(limited, l, r)
		s.blame(limited, r)
		if err == nil && failure == nil {
			failure, err = s.simulateTests(limited, l, r)
		}
	}
	if err != nil && errors.Is(limited.Err(), context.DeadlineExceeded) {
		err = context.Cause(limited)
	}
	s.progress.Clear()

	_, isScript := s.level()
	if v := r.Verdict; v != nil && v.Check == string(step.Protocol) && !s.Target.Step &&
		!s.Target.RealTime && !isScript {
		fmt.Fprintf(s.log, "Virtual time does not work for this program (%s), so it runs in real "+
			"time.\n", console.Escape(v.Story[len(v.Story)-1].Text))
		s.Target.RealTime = true
		return s.round(ctx, round)
	}

	r.Seconds = time.Since(began).Seconds()
	if err := s.report(r, err); err != nil {
		return err
	}
	if r.Verdict == nil {
		s.status(fmt.Sprintf("No broken rule was found in %s.", humanize.Count(r.Runs, "run")))
		return nil
	}

	if failure == nil {
		s.status("An example failed. The terminal shows it.")
	} else if s.showsFailures() {
		what := pageserver.Show{Title: failure.Verdict.Program, Verdict: &failure.Verdict}
		if failure.HasRun() {
			what.Open = failure.Open
		}
		if err := s.show(ctx, what); err != nil {
			fmt.Fprintln(s.log, "raftarium: the page cannot be shown:", err)
		}
	}

	if r.Verdict.Example != nil {
		return exit.Error{Status: exit.Violation,
			Err: errors.New("the lab found a failing example")}
	}
	return exit.Error{Status: exit.Violation,
		Err: fmt.Errorf("the lab found a failure with seed %d", r.Verdict.Seed)}
}

// showsFailures reports whether a failing run is shown on the page.
func (s *session) showsFailures() bool {
	if s.NoPage || s.JSON {
		return false
	}
	return s.Watch || console.IsTerminal(s.out) || s.ForcePage
}

// report writes the result of a round, and returns the round's error or else an error of writing.
func (s *session) report(r *report.Report, err error) error {
	interrupted := errors.Is(err, context.Canceled)
	if interrupted {
		r.Error = errInterrupted.Error()
	} else if err != nil {
		r.Error = strings.TrimSpace(err.Error())
	}
	if s.JSON && !interrupted {
		err = cmp.Or(err, r.WriteJSON(s.out))
	} else if err == nil {
		r.WriteResult(s.out)
	}
	if s.JUnit.Path != "" {
		var document bytes.Buffer
		_ = r.WriteJUnit(&document) // writing to a buffer cannot fail
		err = cmp.Or(err, s.JUnit.WriteFile(document.Bytes(), outfile.Shared))
	}
	return err
}

func (s *session) show(ctx context.Context, what pageserver.Show) (err error) {
	if s.page == nil {
		if s.page, err = s.OpenPage(ctx); err != nil {
			return err
		}
	}
	what.Source = s.program.Info().Source
	s.page.Show(what)
	return nil
}

// prepare builds the program and does a trial run to detect its message format.
func (s *session) prepare(ctx context.Context, r *report.Report) (l *lab.Lab, err error) {
	if s.Lab.Mapping, err = s.readMapping(); err != nil {
		return nil, err
	}

	// This also closes the page's event sources, which still use the old build.
	s.status("Building and testing the program.")
	if s.program != nil {
		s.program.Close()
		s.program = nil
	}

	r.PackageWarning = s.Target.PackageWarning()
	if !s.JSON {
		r.WritePackageWarning(s.out) // before the build, whose errors do not name the package
	}

	s.progress.Update("Building %s", s.name())
	program, err := s.build(ctx)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}

	s.program = program
	info := program.Info()
	s.sources = append([]string{s.Mapping}, info.Sources...)
	if info.Interface == step.Course {
		r.Package = info.Name
	}

	s.progress.Clear()
	if info.Native {
		fmt.Fprintf(s.log, "%s is not sandboxed: it runs with your rights.\n",
			console.Escape(info.Name))
	}

	s.progress.Update("Making a trial run of %s", info.Name)
	if l, err = lab.New(ctx, program, s.withLimits(s.labOptions())); err != nil {
		return nil, s.explainSlowTrial(err)
	}
	if cfg := s.courseTests(l); cfg != nil {
		l.TryReserved = cfg.TrySeed
	}

	r.Mode = info.Mode
	r.Repeatable = !info.RealTime
	r.Stage = l.Stage()
	r.Recognised = l.Dialect.Describe()
	r.Unsure = l.Dialect.Unsure
	r.NotChecked = l.NotChecked()
	r.Warnings, r.Fields = l.Warnings, l.Fields.Describe()
	if len(r.Unsure) > 0 && s.Mapping == "" {
		r.Draft = s.writeDraft(l.Dialect.Draft())
	}

	s.progress.Clear()
	if !s.JSON {
		r.WriteProgram(s.out)
	}
	s.progress.Update("Testing %s", info.Name)
	return l, nil
}

// writeDraft writes a suggested --mapping file to the cache directory and returns its path, or ""
// on failure. The file name is a hash of the draft. An existing file is not overwritten, because
// the user may have edited it.
func (s *session) writeDraft(draft []byte) string {
	path := filepath.Join(s.Target.CacheDir, "..", fmt.Sprintf("mapping-%08x.json",
		crc32.ChecksumIEEE(draft)))
	if _, err := os.Stat(path); err == nil {
		return path
	}
	if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o777),
		inuse.WriteFile(path, draft, 0o666)); err != nil {
		s.progress.Step("raftarium: writing a draft of the mapping: %v", err)
		return ""
	}
	return path
}
