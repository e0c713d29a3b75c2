#!/usr/bin/env bash
# Runs all checks; both developers and CI use this script. A test that is skipped because the machine
# lacks something fails the run, unless ALLOW_SKIPS=1. With --quick it only checks the formatting,
# vets, and runs the structure tests and the short unit tests of the main module.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0
# With the same flags everywhere, also in the builds that tests start, each package is compiled once.
# -trimpath lets the cache serve other checkouts too, such as those of earlier releases.
GOFLAGS="$(go env GOFLAGS) -trimpath"
export GOFLAGS

step() { printf '\n== %s (after %d:%02d)\n' "$*" $((SECONDS / 60)) $((SECONDS % 60)); }

# gotest is go test with a watchdog in place of the timeout. All is vetted in a step of its own.
gotest() { "$root/bin/gotest" -vet=off -count=1 "$@"; }
root=$PWD
PATH=$root/bin/tools/bin:$PATH:/usr/sbin # prerequisites.sh installs some programs there

# Each check that is skipped appends a line to this file, which begins with "intended" or "unexpected".
export SKIP_LOG=$root/bin/skipped.log
mkdir -p bin
: >"$SKIP_LOG"

# report_skips lists the skipped checks, and fails if one of them should have run.
report_skips() {
	step "skipped checks"
	sort -u "$SKIP_LOG"
	if [ -z "${ALLOW_SKIPS:-}" ] && grep -q ^unexpected "$SKIP_LOG"; then
		echo "Checks were skipped unexpectedly. Install what they need, or set ALLOW_SKIPS=1." >&2
		exit 1
	fi
}

step "format"
unformatted=$(gofmt -l internal raft store server viz wasm static scripts)
if [ -n "$unformatted" ]; then
	printf 'not formatted (gofmt -w them):\n%s\n' "$unformatted" >&2
	exit 1
fi
go build -o bin/gotest ./scripts/internal/gotest

if [ "${1:-}" = --quick ]; then
	step "vet"
	go vet ./...
	step "structure tests and short unit tests"
	# The tests of these packages build and run whole programs.
	slow='/(scripts/(build-wasm|deploy|docs|e2e|install|released?)|server/(cmd/raftarium|supervisor))$'
	# Many of the other tests mostly wait for timers, so run four packages at once.
	GOROOT=$(go env GOROOT) gotest -short -p 4 $(go list ./... | grep -vE "$slow")
	step "the quick checks have passed; make test runs the rest"
	exit 0
fi

step "what this machine needs"
bash scripts/prerequisites.sh curl chromium python3 node ${ALLOW_SKIPS:+--optional} git npm gcc \
	nginx ip compose kubectl promtool systemd-analyze ruff mypy

# What the race detector runs need not run without it too. It would find nothing in server/wire and
# store/simtest, which start no goroutines, and would make them ten times slower. The lab's tests run
# without it too, because they compile WebAssembly, which takes ten times as long under it.
packages=$(go list ./... | grep -vE '/scripts/(tidy|e2e)$')
raced=
if CGO_ENABLED=1 go build runtime/cgo 2>/dev/null; then
	raced=$(grep -E '/raftarium/(server|store)(/|$)' <<<"$packages" |
		grep -vE '/(wire|simtest)$|/server/internal/lab(/|$)')
	packages=$(grep -vxF "$raced" <<<"$packages")
	# Packages start in this order. The store's takes long on one processor, so it must not be last.
	raced=$(grep /store <<<"$raced"; grep -v /store <<<"$raced")
fi

# The cluster under faults mostly waits, so the next steps run beside it. None of them listens on a
# port, which could be that of a server that is down at the moment.
step "start a real cluster under faults"
go build -o bin/soak ./scripts/soak
go build -o bin/soaked ./server/cmd/raftarium
bin/soak -program bin/soaked -for 2m >bin/soak.log 2>&1 &
soak=$!
trap 'kill $soak 2>/dev/null || true' EXIT

step "vet, for the server and for the page"
go vet ./...
GOOS=js GOARCH=wasm go vet ./wasm/... ./viz/... # raft/... has tests that need what no page links

step "the program for Windows and macOS, which is built and not tried"
GOOS=windows go build ./server/cmd/raftarium ./server/client
GOOS=darwin GOARCH=arm64 go build ./server/cmd/raftarium ./server/client

step "linters, for files that are newer than the first release"
bash scripts/lint.sh

step "layers, nevers, style"
GOROOT=$(go env GOROOT) gotest ./scripts/tidy # it reads the sources of the standard library

step "an etcd, for the tests that attach to one"
go build -C scripts/bench-live -o "$PWD/bin/etcd" go.etcd.io/etcd/server/v3
export ETCD="$PWD/bin/etcd"

step "the same schedules through etcd's core (a module of its own)"
(cd server/engine/etcd && go vet . && gotest . && GOOS=js GOARCH=wasm go vet -C ../../../wasm/etcd .)

step "what make bench-live calculates (a module of its own)"
(cd scripts/bench-live && go vet . && gotest .)

step "a second of fuzzing for what takes in bytes (make fuzz takes its time)"
bash scripts/fuzz.sh 1 raft raft/trace server/wire store

step "the result of two minutes of a real cluster under faults"
wait $soak || { cat bin/soak.log; exit 1; }
trap - EXIT
cat bin/soak.log

step "unit tests"
gotest $packages

step "programs that use other Raft libraries, and their adapters (modules of their own)"
for module in etcdraft hashicorpraft example; do
	(cd server/adapter/$module && go vet ./... && gotest ./...)
done

step "the race detector, where there are goroutines"
if [ -n "$raced" ]; then
	# By default each process sleeps for a second before it exits, and the tests start hundreds.
	export GORACE="atexit_sleep_ms=0 ${GORACE:-}"
	CGO_ENABLED=1 gotest -race $raced
else
	echo "unexpected: the race detector: there is no C compiler" | tee -a "$SKIP_LOG"
fi

step "the page and the program"
go run ./scripts/build-wasm
go build -o bin/raftarium ./server/cmd/raftarium

step "the page in a browser"
# A page waits for its frames much of the time: three at once keep two processors busy.
gotest -parallel 3 ./scripts/e2e

report_skips
step "all checks have passed"
