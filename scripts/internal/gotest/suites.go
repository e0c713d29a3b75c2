//go:build unix

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/testenv"
)

const module = "github.com/raftarium/raftarium"

var (
	// checkOnly matches the packages that 'make test' leaves to 'make check'. They test
	// compatibility, installation, deployment files and the Windows build.
	checkOnly = regexp.MustCompile(`/scripts/(deploy|install|released?|internal/wine)$`)
	// notQuick matches the packages that 'make quick' also leaves out, because their tests build
	// programs or run clusters in real time.
	notQuick = regexp.MustCompile(
		`/(scripts/(build-wasm|docs)|server(/cmd/raftarium|/internal/tools/supervisor)?)$`)
	// uncacheable matches the packages that 'make quick' always runs. Their tests read the checkout
	// through other programs, such as 'go list' and Node.js, which Go's test cache cannot see.
	uncacheable = regexp.MustCompile(`/raftarium/(scripts/tidy|static)$`)
	// concurrent matches the packages that the race detector runs, except for those that notRaced
	// matches. server/wire starts no goroutines. The lab's tests compile WebAssembly, which takes
	// ten times as long under the race detector.
	concurrent = regexp.MustCompile(`/raftarium/(server|store|scripts/soak|internal/(logstore|` +
		`system/(childproc|hints|timeutil)|testenv/crashfs))(/|$)`)
	notRaced = regexp.MustCompile(`/wire$|/server/internal/tools/lab(/|$)`)
	// sequential matches the packages of the suite "race" that run without the race detector,
	// because neither they nor their tests share data between goroutines.
	sequential = regexp.MustCompile(`/server/internal/(testenv/opsearch|hub/timeseries|` +
		`protocol/ttl|node/(cutlease|founders|groupsync|positions))$`)
	// racedLater matches the concurrent packages that only the suite "race-rest" runs under the
	// race detector.
	racedLater = regexp.MustCompile(`/server/(adapter/(etcd|hashicorp)raft|example(/\w+)?)$|` +
		`/lab/(pageserver|session|runner/native)$`)
	// slowest matches the packages whose tests take longest. They start first, so that the other
	// processors are not idle at the end.
	slowest = regexp.MustCompile(
		`/(logstore|server|server/cmd/raftarium|lab/session|lab/levels|scripts/docs)$`)
)

// buildProgram has the arguments of the go command that builds bin/raftarium.
var buildProgram = []string{"build", "-o", "bin/", "./server/cmd/raftarium"}

// parallelFlag keeps all processors busy while only one package is being tested.
var parallelFlag = fmt.Sprint("-parallel=", packagesAtOnce)

// lessGC makes the simulations, which allocate much and keep little, collect garbage less often.
// The full suites leave it out for the packages that test servers, which then have their own
// default.
const lessGC = "GOGC=400"

// suites maps each suite's name to a function that adds its jobs to a plan. "short" is 'make test',
// and "test" is 'make test FULL=1'. "quick" and "e2e" are targets of the Makefile too, and the
// others are parts of 'make check'.
var suites = map[string]func(*plan) error{
	"test":  (*plan).addAllModules,
	"short": (*plan).addShort,
	"slow":  (*plan).addSlow,
	"race": func(p *plan) error {
		p.race = true
		return p.addMainModule(isRaced)
	},
	"race-rest": (*plan).addRacedLater,
	"sweeps": func(p *plan) error {
		p.env, p.overlap = []string{lessGC}, true
		return errors.Join(p.addMainModule(func(name string) bool {
			return !checkOnly.MatchString(name) && !isRaced(name)
		}), p.addOtherModules())
	},
	"released": func(p *plan) error {
		// With -short, the tests run only some upgrades, and only compile the manual's examples.
		p.summary.fullCommand, p.flags = "make check PARTS=upgrades", []string{"-short", "-run=."}
		return p.addMainModule(isReleased)
	},
	"upgrades":  func(p *plan) error { return p.addMainModule(isReleased) },
	"packaging": (*plan).addPackaging,
	"wine":      func(p *plan) error { return p.addMainModule(isWine) },
	"quick": func(p *plan) error {
		p.summary.fullCommand = "make test FULL=1"
		p.flags, p.env = []string{"-short"}, []string{lessGC}
		err := p.addMainModule(func(name string) bool {
			return !checkOnly.MatchString(name) && !notQuick.MatchString(name) &&
				!uncacheable.MatchString(name)
		})
		for i := range p.jobs {
			p.jobs[i].cached = true
		}
		return errors.Join(err, p.addMainModule(uncacheable.MatchString))
	},
	"e2e":          browserSuite(),
	"browser":      browserSuite("-run=" + ciBrowserPattern),
	"browser-rest": browserSuite("-skip=" + ciBrowserPattern + "|" + shortBrowserTests),
}

func browserSuite(flags ...string) func(*plan) error {
	return func(p *plan) error {
		p.addBrowser(flags...)
		return nil
	}
}

func isRaced(pkg string) bool { return concurrent.MatchString(pkg) && !notRaced.MatchString(pkg) }

func isReleased(pkg string) bool { return pkg == module+"/scripts/released" }

func isWine(pkg string) bool { return pkg == module+"/scripts/internal/wine" }

// plan collects the jobs of a suite.
type plan struct {
	jobs       []job
	summary    *summary // receives what the plan has to leave out
	race       bool
	overlap    bool     // the first job runs at the same time as those without -race
	testFlags  []string // for the test binaries
	flags, env []string // for all jobs
}

func (p *plan) add(dir string, packages []string, flags ...string) {
	if len(packages) > 0 {
		p.jobs = append(p.jobs, job{dir: dir, packages: packages, flags: append(flags, p.flags...),
			testFlags: p.testFlags, env: p.env})
	}
}

// addReduced adds all packages with -short. The suites "short" and "slow" each run a part of that.
func (p *plan) addReduced() error {
	p.summary.fullCommand, p.summary.everyPackage = "make test FULL=1", true
	// scripts/bench-live/etcd_omitted.go explains the tag. The reduced tests compute less but wait
	// as long, so one more package runs at a time.
	p.flags = []string{"-short", "-tags=omitetcd", fmt.Sprint("-p=", packagesAtOnce+1)}
	p.env = []string{lessGC}
	err := p.addAllModules()
	p.useWorkspaces()
	return err
}

// useWorkspaces lets the jobs of nested modules reuse the compiled packages of the main module.
func (p *plan) useWorkspaces() {
	for i, j := range p.jobs {
		workspace, _ := filepath.Abs(filepath.Join(j.dir, "checks.work"))
		if _, err := os.Stat(workspace); err == nil {
			p.jobs[i].env = append(slices.Clone(j.env), "GOWORK="+workspace)
		}
	}
}

// addAllModules adds the packages of 'make test'.
func (p *plan) addAllModules() error {
	selected := func(name string) bool { return !checkOnly.MatchString(name) }
	if err := errors.Join(p.addMainModule(selected), p.addOtherModules()); err != nil {
		return err
	}
	// Several packages' tests need the program, and would otherwise each build it.
	p.jobs[0].before = [][]string{buildProgram}
	p.addBrowser("-run=" + shortBrowserTests)
	p.overlap = true
	return nil
}

// addPackaging adds the tests of installation and deployment. Those of the release run afterwards,
// because 'make release' keeps all processors busy.
func (p *plan) addPackaging() error {
	const release = module + "/scripts/release"
	err := p.addMainModule(func(name string) bool {
		return checkOnly.MatchString(name) && !isReleased(name) && !isWine(name) && name != release
	})

	p.add(".", []string{release})
	p.jobs[len(p.jobs)-1].stall = maxReleaseStall
	return err
}

// addMainModule adds the selected packages of the main module, except for the browser tests.
func (p *plan) addMainModule(selected func(name string) bool) error {
	all, err := packagesWithTests(".")
	if p.race && !hasCCompiler() {
		p.race = false
		p.summary.skip("the race detector", "needs a C compiler")
	}

	var plain, raced, racedAlone []string
	for _, name := range all {
		switch {
		case !selected(name) || name == module+"/scripts/e2e":
		case p.race && name == module+"/server":
			racedAlone = append(racedAlone, name)
		case p.race && isRaced(name) && !sequential.MatchString(name):
			raced = append(raced, name)
		default:
			plain = append(plain, name)
		}
	}

	p.add(".", slowestFirst(plain))
	if len(raced) > 0 && len(plain) > 0 { // the packages that test servers are in other jobs
		last := &p.jobs[len(p.jobs)-1]
		last.env = append(slices.Clone(last.env), lessGC)
	}

	err = errors.Join(err, p.addExempted(slices.Concat(raced, racedAlone)))
	p.add(".", slowestFirst(raced), "-race")
	// The tests of package server run whole clusters in one process, with the product's deadlines.
	// Under the race detector they miss those deadlines if other packages share the processors.
	p.add(".", racedAlone, "-race", parallelFlag)
	return err
}

func slowestFirst(packages []string) []string {
	first := slices.DeleteFunc(slices.Clone(packages), func(name string) bool {
		return !slowest.MatchString(name)
	})
	return append(first, slices.DeleteFunc(packages, slowest.MatchString)...)
}

// addOtherModules adds every nested module that has tests.
func (p *plan) addOtherModules() error {
	return filepath.WalkDir(".", func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() || dir == "." {
			return err
		}
		if name := d.Name(); name == "testdata" || dir == "bin" || name[0] == '.' ||
			name[0] == '_' {
			return fs.SkipDir
		}
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err != nil {
			return nil // not the root of a module
		}
		packages, err := packagesWithTests(dir)
		p.add(dir, packages)
		return err
	})
}

// addBrowser adds the browser tests, and the builds that they need.
func (p *plan) addBrowser(flags ...string) {
	if testenv.Chromium() == "" {
		p.summary.skip("scripts/e2e", "needs Chromium")
		return
	}
	p.add(".", []string{module + "/scripts/e2e"}, append(flags, parallelFlag)...)
	p.jobs[len(p.jobs)-1].before = [][]string{{"run", "./scripts/build-wasm"}, buildProgram}
}

func packagesWithTests(dir string) ([]string, error) {
	out, err := goOutput(dir, "list", "-f",
		"{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", "./...")
	return strings.Fields(out), err
}

func hasCCompiler() bool {
	cmd := exec.Command("go", "build", "runtime/cgo")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=1")
	return cmd.Run() == nil
}

// goOutput runs the go command in dir, and returns its standard output.
func goOutput(dir string, args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("running go %s in %s: %w\n%s", args[0], dir, err, exit.Stderr)
	}
	return string(out), err
}
