#!/usr/bin/env bash
# The figures of docs/benchmarks.md. Machines differ and are noisy: read ratios and
# medians.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0
goroot=$(go env GOROOT)

echo "== what the page weighs (bytes)"
go run ./scripts/build-wasm -release
go run ./scripts/bench

echo "== the core and the simulator, natively"
go test -run '^$' -bench 'BenchmarkRun' -benchmem ./raft/sim
go test -run '^$' -bench . -benchmem ./internal/traces/world ./raft/branch ./raft/check ./raft/trace
go test -run '^$' -bench . -benchmem ./viz/draw ./viz/panel
go test -run '^$' -bench . -benchmem ./internal/logstore
go test -run '^$' -bench . ./server

echo "== the core against etcd's, in turns: medians"
(cd internal/runs/etcdengine && go test -run '^$' -bench SpeedRatio -benchtime 9x .)

echo "== the same in WebAssembly (Node)"
if command -v node >/dev/null; then
	for bench in ./raft/sim:BenchmarkRun ./internal/traces/world:BenchmarkSeekMillion \
		./raft/branch:BenchmarkFork; do
		GOOS=js GOARCH=wasm go test -exec "$goroot/lib/wasm/go_js_wasm_exec" -run '^$' \
			-bench "${bench#*:}" "${bench%%:*}"
	done
	(cd internal/runs/etcdengine && GOOS=js GOARCH=wasm go test -run '^$' -bench SpeedRatio -benchtime 5x \
		-exec "$goroot/lib/wasm/go_js_wasm_exec" .)
else
	echo "there is no node; left out"
fi

echo "== the page"
go build -trimpath -o "bin/raftarium$(go env GOEXE)" ./server/cmd/raftarium
bash scripts/prerequisites.sh chromium
go test -run '^$' -bench 'Start|Frame' -benchtime 5x -timeout 20m ./scripts/e2e
go test -run '^$' -bench 'Rest|Hour|Build|FPS' -benchtime 1x -timeout 20m ./scripts/e2e
