#!/usr/bin/env bash
# Runs the named parts of 'make check' in the given order, or all of them, until one fails. Start it
# through make, which sets the build flags. TESTING.md describes the parts.
# A check that is skipped because the machine lacks something is a failure, unless ALLOW_SKIPS=1.
#
# usage: make check [PARTS="PART..."]
set -euo pipefail
cd "$(dirname "$0")/.."
PATH=$PWD/bin/tools/bin:$PATH:/usr/sbin # prerequisites.sh installs some programs there
forbid_skips=1
[ -z "${ALLOW_SKIPS:-}" ] || forbid_skips=

# The compiler flags of scripts/build-wasm. Vet and lint.sh use them too, so that Go compiles the
# standard library for the browser only once.
export WASM_FLAGS="-gcflags=all=-l -gcflags=runtime/...= -gcflags=runtime= \
	-gcflags=internal/runtime/...= -gcflags=math/...= -gcflags=github.com/raftarium/...="

ci_parts="format tidy vet lint tools test slow race released first-load browser"
longer_parts="platforms wine sweeps race-rest upgrades packaging downloads browser-rest fuzz search soak"

# programs_for prints the programs that a part needs besides Go, as prerequisites.sh names them.
programs_for() {
	local for_tests="curl chromium chromium-headless-shell cjk-font python3 node npm git gcc ip"
	case $1 in
	lint) echo git node npm ruff mypy actionlint ;;
	released | upgrades | downloads) echo git node npm ;;
	slow) echo "$for_tests" nginx ;;
	tools | test | race | race-rest | sweeps | browser) echo "$for_tests" ;;
	wine) echo wine x86_64-w64-mingw32-ld script ;;
	packaging) echo "$for_tests" compose kubectl promtool systemd-analyze ;;
	browser-rest) echo "$for_tests" nginx firefox geckodriver WebKitWebDriver Xvfb ;;
	esac
}

# in_each_module runs a command in the directory of each Go module.
in_each_module() {
	find go.mod internal scripts server wasm -name go.mod -not -path '*/testdata/*' | while read -r file; do
		(cd "$(dirname "$file")" && "$@") || { echo "'$*' failed in $(dirname "$file")" >&2; exit 1; }
	done
}

check_format() {
	unformatted=$(gofmt -l internal raft store server viz wasm static scripts)
	if [ -n "$unformatted" ]; then
		printf 'not formatted (gofmt -w them):\n%s\n' "$unformatted" >&2
		exit 1
	fi
}

# vet vets the current module, unless it contains only WebAssembly programs.
vet() {
	[ -n "$(go list ./... 2>/dev/null)" ] || return 0
	[ ! -e checks.work ] || local -x GOWORK=$PWD/checks.work
	go vet "$@" ./...
}

vet_native_and_wasm() {
	local -x GOGC=400 GOMEMLIMIT=3GiB # vet collects garbage less often
	in_each_module vet
	local -x GOOS=js GOARCH=wasm GOFLAGS="${GOFLAGS:-} $WASM_FLAGS"
	# These other packages have benchmarks that scripts/bench.sh runs in WebAssembly.
	go vet ./wasm/... ./viz/... ./raft/sim ./internal/traces/world ./raft/branch
	go vet -C wasm/etcd .
	GOWORK=$PWD/internal/runs/etcdengine/checks.work go vet -C internal/runs/etcdengine .
}

vet_other_platforms() {
	local -x GOGC=400 GOMEMLIMIT=3GiB
	# Vet compiles every imported package, but needs only its types, so optimization is turned off.
	local types_only='-gcflags=all=-N -l -dwarf=false'
	GOOS=windows GOARCH=amd64 in_each_module vet "$types_only"
	GOOS=darwin GOARCH=arm64 in_each_module vet "$types_only"
}

# build_etcd builds the etcd server that tests attach to, unless it is up to date.
build_etcd() { go build -C scripts/bench-live -o "$PWD/bin/tools/bin/etcd" go.etcd.io/etcd/server/v3; }

suite() { go run ./scripts/internal/gotest ${forbid_skips:+-forbid-skips} "$1"; }

# release_go prints the version of Go that releases are built with. Sizes differ between versions.
release_go() { sed -n 's/^version=//p' scripts/release.sh; }

# search_new_seeds runs whole servers in virtual time, from a seed that depends on the clock.
search_new_seeds() {
	local test
	for test in TestSearch TestSearchWithFullDisks; do
		go test ./server/cmd/raftarium -v -timeout 0 -run "^$test\$" \
			-search.seed "$(date +%s)000" -search.duration 5m
	done
}

run_part() {
	case $1 in
	format) check_format ;;
	tidy) in_each_module go mod tidy -diff ;;
	vet) vet_native_and_wasm ;;
	lint) GOGC=400 GOMEMLIMIT=3GiB bash scripts/lint.sh ;;
	tools) build_etcd ;;
	test)
		build_etcd
		make --no-print-directory test FORBID_SKIPS=$forbid_skips
		;;
	slow | race | sweeps | browser | browser-rest)
		build_etcd
		suite "$1"
		;;
	race-rest | released | upgrades | packaging | wine) suite "$1" ;;
	first-load) go run ./scripts/build-wasm -check-budgets ;;
	downloads) GOTOOLCHAIN=$(release_go) go run ./scripts/build-wasm -release -check-budgets ;;
	platforms) vet_other_platforms ;;
	fuzz) bash scripts/fuzz.sh 1 raft raft/trace internal/traces/framing internal/logstore ;;
	search) search_new_seeds ;;
	soak) make --no-print-directory soak-live ;;
	esac
}

elapsed() { printf '%d:%02d' $((SECONDS / 60)) $((SECONDS % 60)); }

# step runs a command, and prints how long it took. If the command fails, the script exits.
step() { # name, command...
	printf '\n== %s\n' "$1"
	SECONDS=0 current=$1
	trap 'echo "== $current FAILED after $(elapsed)" >&2' EXIT
	"${@:2}"
	trap - EXIT
	echo "== $1 passed in $(elapsed)"
}

[ $# -gt 0 ] || set -- $ci_parts $longer_parts
for part in "$@"; do
	if [[ " $ci_parts $longer_parts " != *" $part "* ]]; then
		printf "make check: unknown part '%s'. Name one or more of these, separated by spaces:\n" "$part"
		printf '  %s\n' "$ci_parts" "$longer_parts"
		exit 2
	fi >&2
done
programs=$(for part in "$@"; do programs_for "$part"; done | tr ' ' '\n' | sort -u)
if [ -n "$programs" ]; then
	step prerequisites bash scripts/prerequisites.sh ${ALLOW_SKIPS:+--optional} $programs
fi
for part in "$@"; do step "$part" run_part "$part"; done
