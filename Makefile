# Raftarium. `make` alone explains itself.
GO ?= go
export CGO_ENABLED ?= 0
# All builds, including those started by tests, use the same flags, so that Go compiles each package
# once. -trimpath lets other checkouts share the build cache. -dwarf=false and -w omit debug
# information, which stack traces and profiles do not need. Your own GOFLAGS take precedence,
# except for -mod=mod, which Go refuses in a workspace.
BUILD_FLAGS = -trimpath -gcflags=all=-dwarf=false -ldflags=-w
export GOFLAGS := $(BUILD_FLAGS) $(filter-out $(BUILD_FLAGS) -mod=mod,$(shell $(GO) env GOFLAGS 2>/dev/null))
# The suffix of programs: .exe on Windows, where Go refuses to start a file without one.
EXE = $(shell $(GO) env GOEXE)

.PHONY: help need-go run build page dev-page site release pictures test check quick e2e bench bench-live bench-lab fuzz soak soak-live crash simtest swarm museum clean

help: ## what there is
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 14

# Go 1.21 and later fetch the version that go.mod names. Older ones, like that of Debian 12, cannot
# even read the file.
need-go:
	@$(GO) list -m >/dev/null || { echo "Raftarium needs Go 1.26: install it from https://go.dev/dl" \
		"and add its bin directory to PATH" >&2; exit 1; }

run build page dev-page site test check quick e2e: need-go

run: ## build the web UI and the server, then start a local cluster and serve the UI
	@echo "Step 1 of 3: compiling the build tool. The first build takes a few minutes."
	@$(GO) list -export ./scripts/build-wasm >/dev/null
	@echo "Step 2 of 3: building the web UI"
	@$(MAKE) -s dev-page
	@echo "Step 3 of 3: building the server"
	@$(MAKE) -s build
	./bin/raftarium$(EXE) run

build: ## the program, at bin/raftarium
	$(GO) build -o bin/raftarium$(EXE) ./server/cmd/raftarium

page: ## the page into static/dist, with .br and .gz beside each file
	$(GO) run ./scripts/build-wasm -release

dev-page: ## the same page without them, for now
	$(GO) run ./scripts/build-wasm

release: ## archives, packages and the site, for others, into dist/; needs npm
	bash scripts/release.sh

site: ## the web UI as files for a static web host, in the folder SITE (default _site); needs npm
	$(GO) run ./scripts/build-wasm -release -site $(or $(SITE),_site) $(if $(URL),-address $(URL))

pictures: dev-page build ## the README's film and pictures; needs Linux, Chromium, npm and the font Inter
	$(GO) test -count=1 -run TestReadme ./scripts/e2e -args -pictures

test: ## the Go tests of every part, without the slowest unless FULL=1; needs only Go
	@$(GO) run ./scripts/internal/gotest $(if $(RACE),-race) $(if $(FORBID_SKIPS),-forbid-skips) \
		$(if $(FULL),test,short)

check: ## all checks for a release, or some: PARTS="lint race"; installs missing programs if it can
	@bash scripts/check.sh $(PARTS)

quick: ## format, vet, structure tests and short unit tests
	@bash scripts/check.sh format
	$(GO) vet ./...
	@$(GO) run ./scripts/internal/gotest quick

e2e: ## the page in real browsers: ARGS=-shots saves screenshots in _shots
	@$(GO) run ./scripts/internal/gotest e2e $(ARGS)

bench: ## the figures of docs/benchmarks.md
	bash scripts/bench.sh

bench-live: ## Raftarium and etcd, three processes each, compared: ARGS="-cases writes64 -rounds 3"
	$(GO) build -C scripts/bench-live -o ../../bin/bench-live$(EXE) .
	./bin/bench-live$(EXE) $(ARGS)

bench-lab: build ## raftarium lab on planted bugs and correct programs: ARGS="-parts bugs -only vote"
	$(GO) build -o bin/bench-lab$(EXE) ./scripts/bench-lab
	./bin/bench-lab$(EXE) $(ARGS)

fuzz: ## every decoder for FOR seconds (default 60) each
	bash scripts/fuzz.sh $(or $(FOR),60)

soak: ## simulations with every fault, SEEDS of them (default 2000), at most half an hour
	SEEDS=$(or $(SEEDS),2000) $(GO) test -count=1 -timeout 30m -run TestFaults -v ./raft/sim

soak-live: build ## a real cluster under faults for FOR seconds (default 120): SERVERS=5 SEED=7
	$(GO) build -o bin/soak$(EXE) ./scripts/soak
	./bin/soak$(EXE) -for $(or $(FOR),120)s -servers $(or $(SERVERS),3) $(if $(SEED),-seed $(SEED))

crash: ## the file store: power lost at each call of 1000 steps, each write torn, each bit flipped
	HISTORY=$(or $(STEPS),1000) $(GO) test -count=1 -timeout 60m -run TestHistory -v ./store

simtest: ## simulated clusters on file stores whose disks fail, for FOR seconds (default 600)
	FOR=$(or $(FOR),600) $(GO) test -count=1 -timeout 0 -run TestClusters -v ./store/simtest

swarm: build ## simulated clusters with all that a seed draws, for SECONDS (default 1800)
	./bin/raftarium$(EXE) swarm --seconds $(or $(SECONDS),1800) --jobs $(or $(JOBS),2) --out _swarm

museum: ## hunts every historical bug anew, SEEDS of them at most (default 2000), for the grid
	MUSEUM_SEEDS=$(or $(SEEDS),2000) $(GO) test -count=1 -timeout 60m -run TestGrid -v ./raft/mutant \
		-args -rewrite

clean: ## what was built
	rm -rf bin dist _trace _shots _swarm _site
	find static/dist -mindepth 1 ! -name .keep -delete
