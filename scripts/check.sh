#!/usr/bin/env bash
# The one judge: people and CI run this file. With --quick it leaves out what needs a browser or a
# race detector.
set -euo pipefail
cd "$(dirname "$0")/.."
quick=${1:-}
export CGO_ENABLED=0

# What the race detector runs need not run without it too. No test asks for a vet of its own: all is
# vetted at once.
elsewhere='/scripts/(tidy|e2e)$'
if [ "$quick" != "--quick" ] && command -v gcc >/dev/null; then
	elsewhere+='|/raftarium/(server|store)(/|$)'
fi

step() { printf '\n== %s (after %d:%02d)\n' "$*" $((SECONDS / 60)) $((SECONDS % 60)); }

step "format"
unformatted=$(gofmt -l raft store server viz wasm static scripts)
if [ -n "$unformatted" ]; then
	printf 'not formatted (gofmt -w them):\n%s\n' "$unformatted" >&2
	exit 1
fi

step "vet, for the server and for the page"
go vet ./...
GOOS=js GOARCH=wasm go vet ./wasm/... ./viz/... # raft/... has tests that need what no page links

step "the program for Windows and macOS, which is built and not tried"
GOOS=windows go build ./server/cmd/raftarium ./server/client
GOOS=darwin GOARCH=arm64 go build ./server/cmd/raftarium ./server/client

step "linters, for files that are newer than the first release"
bash scripts/lint.sh

step "layers, nevers, style"
go test -vet=off -count=1 ./scripts/tidy

step "an etcd, for the tests that attach to one"
go build -C scripts/bench-live -o "$PWD/bin/etcd" go.etcd.io/etcd/server/v3
export ETCD="$PWD/bin/etcd"

step "unit tests"
go test -vet=off -count=1 -timeout 10m $(go list ./... | grep -vE "$elsewhere")

step "the same schedules through etcd's core (a module of its own)"
(cd server/engine/etcd && go vet . && GOOS=js GOARCH=wasm go vet ./page && go test -vet=off -count=1 -timeout 5m .)

step "programs that use other Raft libraries, and their adapters (modules of their own)"
for module in etcdraft hashicorpraft example; do
	(cd server/adapter/$module && go vet ./... && go test -vet=off -count=1 -timeout 5m ./...)
done

step "what make bench-live calculates (a module of its own)"
(cd scripts/bench-live && go vet . && go test -vet=off -count=1 -timeout 5m .)

if [ "$quick" = "--quick" ]; then
	step "quick: the browser and the race detector were left out"
	exit 0
fi

step "the race detector, where there are goroutines"
if command -v gcc >/dev/null; then
	CGO_ENABLED=1 go test -vet=off -count=1 -race -timeout 10m ./server/... ./store/...
	# Builds with the race detector have no raw system calls.
	go test -vet=off -count=1 -timeout 5m ./server/internal/rawtcp ./server/client
else
	echo "no C compiler: the race detector was left out"
fi

# Its servers wait for the disk and for each other most of the time, so something else runs beside it.
go build -o bin/soak ./scripts/soak
go build -o bin/soaked ./server/cmd/raftarium
bin/soak -program bin/soaked -for 2m >bin/soak.log 2>&1 &
soak=$!
trap 'kill $soak 2>/dev/null || true' EXIT

step "a second of fuzzing for what takes in bytes (make fuzz takes its time)"
bash scripts/fuzz.sh 1 raft raft/trace server/wire store

step "the page and the program"
go run ./scripts/build-wasm
# Without the -trimpath of make build, which would compile all again that the tests have compiled.
go build -o bin/raftarium ./server/cmd/raftarium

step "a real cluster under faults, for two minutes"
wait $soak || { cat bin/soak.log; exit 1; }
trap - EXIT
cat bin/soak.log

step "the page in a browser"
bash scripts/chromium.sh
# A page waits for its frames much of the time: three at once keep two processors busy.
go test -vet=off -count=1 -timeout 25m -parallel 3 -v ./scripts/e2e
