package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/lab"
	"github.com/raftarium/raftarium/server/internal/lab/pageserver"
	"github.com/raftarium/raftarium/server/internal/lab/report"
	"github.com/raftarium/raftarium/server/internal/lab/step"
)

// labSession is one run of raftarium lab. It tests one build after another with --watch, and when
// the page asks for that.
type labSession struct {
	*labOptions
	out, log io.Writer
	progress progress
	page     *pageserver.Server // nil until there is something to show
	program  step.Program       // the build that is being tested or shown
	sources  []string           // the files that --watch monitors
	failing  []uint64           // the seeds that have failed, newest first
}

func runLab(cmd *cobra.Command, o *labOptions) error {
	ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	s := &labSession{labOptions: o, out: cmd.OutOrStdout(), log: cmd.ErrOrStderr(),
		sources: append([]string{o.target.Path, o.mapping}, o.target.Command...)}
	s.progress.out = s.log
	defer s.close()
	for {
		round, again := context.WithCancel(ctx)
		if o.watch {
			sources := s.sources
			was := lab.Fingerprint(sources)
			go func() {
				lab.AwaitChange(round, sources, was)
				again()
			}()
		}
		err := s.round(ctx, round)
		s.progress.clear()
		if statusOf(err) != exitUsage && (o.watch || s.page != nil) && round.Err() == nil {
			if s.idle(round, err); statusOf(err) == exitFailed { // which idle has printed
				err = fmt.Errorf("%s could not be tested", s.name())
			}
		}
		again()
		if ctx.Err() != nil || statusOf(err) == exitUsage || !o.watch && s.page == nil {
			if errors.Is(err, context.Canceled) {
				return errors.New("the lab was interrupted before it had a result")
			}
			return err
		}
	}
}

// idle waits until the sources change, the page asks for another round, or the command ends.
func (s *labSession) idle(round context.Context, err error) {
	if statusOf(err) == exitFailed {
		fmt.Fprintln(s.log, "raftarium:", err)
		s.status(err.Error())
	}
	var again <-chan struct{}
	if s.page != nil {
		again = s.page.Again()
		fmt.Fprintln(s.log, "On the page:", s.page.URL())
	}
	if s.watch {
		fmt.Fprintln(s.log, "Waiting for the next save. Ctrl-C ends the lab.")
	} else {
		fmt.Fprintln(s.log, "Ctrl-C ends the lab.")
	}
	select {
	case <-round.Done():
	case <-again:
	}
}

// status replaces what the page shows with a sentence.
func (s *labSession) status(text string) {
	if s.page != nil {
		s.page.Show(pageserver.Show{Title: s.name(), Status: text})
	}
}

func (s *labSession) name() string {
	return cmp.Or(s.target.Path, strings.Join(s.target.Command, " "))
}

func (s *labSession) close() {
	if s.page != nil {
		s.page.Close()
	}
	if s.program != nil {
		s.program.Close()
	}
}

// round builds and tests the program once. The page lives as long as ctx.
func (s *labSession) round(ctx, round context.Context) error {
	r, began := &report.Report{Program: s.name(), Shard: s.shard}, time.Now()
	l, err := s.prepare(round, r)
	if err == nil && s.play {
		seed := max(s.seed, 1)
		return s.show(ctx, pageserver.Show{Title: r.Program,
			Open: func() (trace.Source, error) { return l.Play(seed) }})
	}
	var failure *lab.Failure
	if err == nil {
		failure, err = s.search(round, l, r)
	}
	s.progress.clear()
	if v := r.Verdict; v != nil && v.Check == string(step.Protocol) && !s.target.Step &&
		!s.target.RealTime {
		fmt.Fprintf(s.log, "Virtual time does not work for this program (%s), so it runs in real "+
			"time.\n", trace.PlainText(v.Story[len(v.Story)-1].Text))
		s.target.RealTime = true
		return s.round(ctx, round)
	}
	r.Seconds = time.Since(began).Seconds()
	if s.junit != "" {
		var document bytes.Buffer
		_ = r.WriteJUnit(&document, err) // a buffer takes everything
		err = firstError(err, os.WriteFile(s.junit, document.Bytes(), 0o666))
	}
	if err != nil {
		return err
	}
	if s.json {
		err = r.WriteJSON(s.out)
	} else {
		r.WriteResult(s.out, func(text string) string { return coloured(s.out, red, text) })
	}
	if failure == nil {
		s.status(fmt.Sprintf("No broken rule was found in %s.", count(r.Runs, "run")))
		return err
	}
	if !s.noPage && !s.json && (s.watch || isTerminal(s.out) || s.servesPage) {
		if err := s.show(ctx, pageserver.Show{Title: r.Program, Open: failure.Open,
			Verdict: r.Verdict}); err != nil {
			fmt.Fprintln(s.log, "raftarium: the page cannot be shown:", err)
		}
	}
	return exitError{exitViolation, fmt.Errorf("the lab found a failure with seed %d",
		r.Verdict.Seed)}
}

func (s *labSession) show(ctx context.Context, what pageserver.Show) (err error) {
	if s.page == nil {
		if s.page, err = openLabPage(ctx, s.listen, s.log); err != nil {
			return err
		}
	}
	s.page.Show(what)
	return nil
}

// prepare builds the program and makes its trial run.
func (s *labSession) prepare(ctx context.Context, r *report.Report) (l *lab.Lab, err error) {
	if s.choices.Mapping, err = s.readMapping(); err != nil {
		return nil, err
	}
	s.status("Building and testing the program.") // closes the sources that use the old build
	if s.program != nil {
		s.program.Close()
		s.program = nil
	}
	s.progress.now("Building %s", s.name())
	program, err := s.target.Build(ctx)
	if err != nil {
		return nil, firstError(ctx.Err(), err)
	}
	s.program = program
	info := program.Info()
	s.sources = append([]string{s.mapping}, info.Sources...)
	if s.progress.clear(); info.Native {
		fmt.Fprintf(s.log, "%s is not sandboxed: it runs with your rights.\n",
			trace.PlainText(info.Name))
	}
	s.progress.now("Making a trial run of %s", info.Name)
	if l, err = lab.New(ctx, program, s.choices); err != nil {
		return nil, err
	}
	r.Program, r.Mode, r.Repeatable, r.Stage = info.Name, info.Mode, !info.RealTime, l.Stage()
	r.Recognised, r.Unsure, r.NotChecked = l.Dialect.Describe(), l.Dialect.Unsure, l.NotChecked()
	if len(r.Unsure) > 0 && s.mapping == "" {
		r.Draft = s.writeDraft(l.Dialect.Draft())
	}
	if s.progress.clear(); !s.json {
		r.WriteProgram(s.out)
	}
	return l, nil
}

// writeDraft writes a draft of the mapping outside the user's directory, and returns its path. The
// name depends on the content, and a draft that the user may have edited is kept.
func (s *labSession) writeDraft(draft []byte) string {
	path := filepath.Join(s.target.CacheDir, "..", fmt.Sprintf("mapping-%08x.json",
		crc32.ChecksumIEEE(draft)))
	if _, err := os.Stat(path); err == nil {
		return path
	}
	if err := firstError(os.MkdirAll(filepath.Dir(path), 0o777),
		os.WriteFile(path, draft, 0o666)); err != nil {
		fmt.Fprintln(s.log, "raftarium: writing a draft of the mapping:", err)
		return ""
	}
	return path
}
