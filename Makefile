# Run `make` without arguments to list the targets.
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

.PHONY: help need-go run server-packages build page dev-page site release pictures test check quick e2e bench bench-live bench-lab fuzz soak soak-live crash simtest swarm museum clean

help: ## List these targets.
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | expand -t 14

# Go 1.21 and later fetch the version that go.mod names. Older ones, like that of Debian 12, cannot
# even read the file.
need-go:
	@$(GO) list -m >/dev/null || { echo "Raftarium needs Go 1.27: install it from https://go.dev/dl" \
		"and add its bin directory to PATH" >&2; exit 1; }

run build page dev-page site test check quick e2e: need-go

run: ## Build the web UI and the program, and start a local cluster.
	@echo "Step 1 of 3: compiling the build tool. The first build takes a few minutes."
	@$(GO) list -export ./scripts/build-wasm >/dev/null
	@echo "Step 2 of 3: building the web UI"
	@$(MAKE) -s -j2 dev-page server-packages
	@echo "Step 3 of 3: building the server"
	@$(MAKE) -s build
	./bin/raftarium$(EXE) run

# Downloads and compiles the packages of the server that do not embed the web UI, whenever the build
# of the web UI leaves a processor idle. The target build reports any error.
server-packages:
	@$(GO) list -e -deps -f '{{.ImportPath}} {{join .Deps " "}} ' ./server/cmd/raftarium 2>/dev/null | \
		grep -v '/raftarium/static ' | cut -d' ' -f1 | xargs nice $(GO) build >/dev/null 2>&1 || true

build: ## Build the program as bin/raftarium.
	$(GO) build -o bin/raftarium$(EXE) ./server/cmd/raftarium

page: ## Build the web UI in static/dist, with compressed copies of its files.
	$(GO) run ./scripts/build-wasm -release

dev-page: ## Build the web UI faster, without the compressed copies.
	$(GO) run ./scripts/build-wasm

release: ## Build the release archives and Debian packages in dist. This needs git and npm.
	bash scripts/release.sh

site: ## Build the web UI for a static web host in SITE (default _site). This needs npm.
	$(GO) run ./scripts/build-wasm -release -site $(or $(SITE),_site) $(if $(URL),-address $(URL))

pictures: dev-page build ## Regenerate the README's pictures. This needs Linux, Chromium, npm, fonts-inter, etcd and strace.
	$(GO) test -count=1 -run TestReadme ./scripts/e2e -args -pictures

test: ## Run the fast tests and a sample of the random ones. FULL=1 adds the slow tests.
	@$(GO) run ./scripts/internal/gotest $(if $(RACE),-race) $(if $(FORBID_SKIPS),-forbid-skips) \
		$(if $(FULL),test,short)

check: ## Run all release checks, or some with PARTS="lint race". This installs missing tools.
	@bash scripts/check.sh $(PARTS)

quick: ## Check formatting and structure, and run go vet and the fast unit tests.
	@bash scripts/check.sh format
	$(GO) vet ./...
	@$(GO) run ./scripts/internal/gotest quick

e2e: ## Test the web UI in real browsers. ARGS=-shots saves screenshots in _shots.
	@$(GO) run ./scripts/internal/gotest e2e $(ARGS)

bench: ## Run the Go benchmarks for docs/benchmarks.md.
	bash scripts/bench.sh

bench-live: ## Benchmark real clusters against etcd. Pass flags as ARGS="-cases writes64 -rounds 3".
	$(GO) build -C scripts/bench-live -o ../../bin/bench-live$(EXE) .
	./bin/bench-live$(EXE) $(ARGS)

bench-lab: build ## Measure how well the lab finds known bugs. Pass flags as ARGS="-parts bugs -only vote".
	$(GO) build -o bin/bench-lab$(EXE) ./scripts/bench-lab
	./bin/bench-lab$(EXE) $(ARGS)

fuzz: ## Fuzz each decoder for FOR seconds (default 60).
	bash scripts/fuzz.sh $(or $(FOR),60)

soak: ## Run SEEDS simulations (default 2000) with random faults, for at most 30 minutes.
	SEEDS=$(or $(SEEDS),2000) $(GO) test -count=1 -timeout 30m -run TestFaults -v ./raft/sim

soak-live: build ## Inject faults into SERVERS real servers (default 3) for FOR seconds (default 120).
	$(GO) build -o bin/soak$(EXE) ./scripts/soak
	./bin/soak$(EXE) -for $(or $(FOR),120)s -servers $(or $(SERVERS),3) $(if $(SEED),-seed $(SEED))

crash: ## Test the file store under power loss and corruption for STEPS steps (default 1000).
	HISTORY=$(or $(STEPS),1000) $(GO) test -count=1 -timeout 60m -run TestHistory -v ./internal/logstore

simtest: ## Simulate clusters with file stores on failing disks for FOR seconds (default 600).
	FOR=$(or $(FOR),600) $(GO) test -count=1 -timeout 0 -run TestClusters -v ./internal/testenv/simtest

swarm: build ## Simulate random settings and faults for SECONDS (default 1800); failures go to _swarm.
	./bin/raftarium$(EXE) swarm --seconds $(or $(SECONDS),1800) --jobs $(or $(JOBS),2) --out _swarm

museum: ## Find each historical bug within SEEDS simulations (default 2000), and save the results.
	MUSEUM_SEEDS=$(or $(SEEDS),2000) $(GO) test -count=1 -timeout 60m -run TestGrid -v ./raft/mutant \
		-args -rewrite

clean: ## Delete the built files and the output of tests.
	rm -rf bin dist _trace _shots _swarm _site
	find static/dist -mindepth 1 ! -name .keep -delete
