# Each target performs its own setup. Run `make help` to list the targets. The tests and checks are the rows of
# .ci/scenarios, which the end of this file turns into targets.

# These settings are those of .ci/run and of the released binary, so each dependency is compiled only once.
export CGO_ENABLED ?= 0
export GOFLAGS += -trimpath -vet=off

FUZZTIME ?= 10s
BENCH ?= .
ROUNDS ?= 3

.PHONY: help build release bench bench-rivals bench-consensus bench-wan bench-tcp
.PHONY: bench-blobs bench-repair bench-hub-batches bench-hubs bench-roles bench-gossip
.PHONY: plot contracts devnet bench-preconfer bench-reservations reasons offered

help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 24
	@.ci/table help

build: ## build the static binary bin/espresso
	CGO_ENABLED=0 go build -trimpath -o bin/espresso ./cmd/espresso

release: ## build binaries, Debian packages, an SBOM and checksums in dist/ (PLATFORMS="amd64 arm64")
	packaging/release.sh

.PHONY: image
image: ## build the container image under the names that the Helm chart and compose.yaml use (needs Docker)
	packaging/image.sh

test:
	go test ./...

# In Go 1.26, all timers of a testing/synctest test share one state in the race detector, which crashes when two threads
# run expired timers at once. -cpu 1 prevents that, and the detector still finds missing synchronization. Code that
# starts one goroutine per core then starts only one, so .ci/run also runs such code without -cpu 1.
race:
	CGO_ENABLED=1 TEST_SIZE=slow go test -race -cpu 1 -timeout 2h ./...

# .ci/install-tools installs this version as a binary. Without that, the first run builds it from source.
LINT_VERSION := 2.12.2
LINT := $(or $(wildcard bin/tools/bin/golangci-lint), \
  go run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(LINT_VERSION))

# Each clone has its own cache. The linter caches findings with their paths, before it applies any exclusion. With the
# paths of another clone, it would report generated code and lines that are marked nolint. GOGC saves processor
# time, and GOMEMLIMIT bounds the memory that this costs.
lint:
	GOGC=400 GOMEMLIMIT=5GiB GOLANGCI_LINT_CACHE="$(CURDIR)/bin/lint-cache" $(LINT) run ./...

# The randomized tests that `make hunt` runs (docs/internals/verification.md). Each entry is PACKAGE:PATTERN, for `go test -run`.
LAWS ?= core/sim:NoForkAndNoFraming core/sim:ErasUnderChaos core/sim:ErasAndEpochs core/sim:EpochsUnderChaos \
  core/sim:TooManyTwins core/sim:CrashAtEvery core/sim:ChainStaysLive core/sim:FallbackErasCommit \
  core/sim:LatencyIsSix core/sim:MessagesPerBlock core/sim:Soak core/sim:SameSeed core/sim:ProviderFaults \
  core/sim:HubsUnderChaos core/sim:TimedFaultsKeep \
  core/hotshot:SimulatorKillsMutants operator/vault:NoCrash avs/registry:ReplayUnderReorgs \
  avs/registry:FaultyProvider avs/poster:ExecutesJobsOnceInSimulation cmd/espresso:OperatorLifeCycle \
  internal/evidencesource/branches:SimulatedFork contracts:SimulatedForks
FOR ?= 30m

hunt:
	@set -e; for law in $(LAWS); do echo "== $$law"; \
	  HUNT_FOR=$(FOR) go test -v -count 1 -parallel 64 -timeout 0 -run "$${law#*:}" "./$${law%:*}"; \
	done

fuzz:
	@set -e; for pkg in $$(go list ./...); do \
	  for target in $$(go test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do \
	    echo "$$pkg $$target"; go test -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1x $$pkg; \
	  done; \
	done

.PHONY: extended-test extended-list
EXTENDED ?= $(shell .ci/table names extended)

extended-test: FOR = 10m
extended-test: ## run the tests that `.ci/run --full` leaves out, which takes hours; select parts with EXTENDED='fuzz hunt'
	FOR=$(FOR) .ci/run --extended $(EXTENDED)

extended-list: ## list the parts of extended-test
	@echo $(EXTENDED)

bench: ## run the benchmarks for docs/internals/performance.md; select them with BENCH=regexp
	go test -run '^$$' -bench '$(BENCH)' -benchtime 2s ./core/... ./operator/... ./avs/enroll ./avs/deploy
	go test -run '^$$' -bench Gas -benchtime 1x ./contracts

bench-hubs: ## model up to 14,000 operators with hubs (10 minutes, 4 GB); select scenarios with HUBS=regexp
	HUBS_BENCH=1 go test -run '^$$' -bench '^BenchmarkHubs$$/$(HUBS)' -benchtime 1x -timeout 0 ./core/sim

.PHONY: bench-faulty-hubs
bench-faulty-hubs: ## model 14,000 operators with faulty hubs (about 2 hours, 18 GB); select with HUBS=regexp
	HUBS_BENCH=1 go test -run '^$$' -bench '^BenchmarkFaultyHubs$$/$(HUBS)' -benchtime 1x -timeout 0 ./core/sim

bench-rivals: ## benchmark the data availability layer against comparable Go modules
	cd bench/rivals && go test -run '^$$' -bench . -benchtime 1s -cpu 1 -timeout 20m

bench-consensus: ## benchmark operator nodes against CometBFT, alternating ROUNDS times (default 3)
	go test -c -o bin/operator.test ./operator
	cd bench/consensus && go test -c -o ../../bin/cometbft.test .
	run() { \
	  echo $$1; \
	  out=$$(bin/$$1.test -test.run '^$$' -test.bench $$2 -test.benchtime $$3) || { echo "$$out"; return 1; }; \
	  echo "$$out" | grep '^Bench'; \
	}; \
	for round in $$(seq $(ROUNDS)); do \
	  run operator 'Views/n=(4|16)$$' 400x && run cometbft 'Views/n=4$$' 100x && \
	  run operator Throughput 40x && run cometbft 'Throughput/n=4$$' 20x && \
	  run operator FullBlocks 150x || exit 1; \
	done

# The scenarios of `make bench-wan`, separated by spaces. docs/internals/performance.md explains the settings.
WAN_LOAD := for=3,kB=1000;for=5,kB=1000;for=5,kB=8000,tx=16384;for=8,kB=8000,tx=16384
WAN ?= $(foreach n,16 32 64,$(foreach entry,1 4,n=$(n),entry=$(entry);$(WAN_LOAD)))

bench-wan: ## benchmark real nodes on simulated wide-area links; select scenarios with WAN='n=16;for=10,kB=1000'
	WAN='$(WAN)' go test -v -count 1 -timeout 0 -run '^TestWideAreaBenchmark$$' ./operator/internal/simulation

bench-reservations: ## measure reserved rates during floods; select scenarios with FLOODS=regexp
	WAN_RESERVATIONS=1 go test -v -count 1 -timeout 0 -run '^TestWideAreaReservationBenchmark$$/$(FLOODS)' ./operator/internal/simulation

bench-blobs: ## benchmark blobs on simulated wide-area links; the last scenario measures CPU time and memory
	$(MAKE) bench-wan WAN='$(foreach network,$(BLOBS),$(network);for=8;for=10)'

.PHONY: bench-hub-blobs
bench-hub-blobs: ## model blobs among 14,000 operators with hubs (1 minute)
	go test -run '^$$' -bench '^BenchmarkBlobsThroughHubs$$' -benchtime 1x ./operator/internal/blobs

bench-repair: ## measure the time and traffic with which an operator restores its shares of blobs
	WAN_REPAIR=1 go test -v -count 1 -timeout 0 -run '^TestWideAreaRepairBenchmark$$' ./operator/internal/simulation

HUB_BATCHES ?= $(foreach seed,1 2 3,hubs=256,leaves=219,authors=4,kB=1000,p2p=0,seed=$(seed))

bench-hub-batches: ## measure how long batches need among hubs; a scenario of 256 takes 5 minutes and 5 GB
	HUB_BATCHES='$(HUB_BATCHES)' go test -v -count 1 -timeout 0 -run '^TestHubsBenchmark$$' ./operator/batches

GOSSIP_LAYOUTS = dialable=219,grouped=0,burst=900 dialable=32,grouped=0,burst=900 dialable=219,grouped=1,burst=300
GOSSIP ?= $(foreach layout,$(GOSSIP_LAYOUTS),$(foreach seed,1 2 3,hosts=219,$(layout),seed=$(seed)))

bench-gossip: ## measure gossipsub among 219 hosts on simulated wide-area links (10 minutes)
	GOSSIP='$(GOSSIP)' go test -v -count 1 -timeout 0 -run '^TestGossipBenchmark$$' ./operator/p2p

ROLES ?= $(foreach role,leaf hub,$(foreach seed,1 2 3,$(role),operators=14000,blocks=96,seed=$(seed),slow=1))

bench-roles: ## measure a real leaf, hub and leader among 14,000 simulated operators (10 minutes, needs Linux)
	ROLES='$(ROLES)' go test -v -count 1 -timeout 0 -run '^TestRolesBenchmark$$' ./operator/internal/rolebench

BLOBS ?= n=16,entry=16,readers=16,blobkB=13000 n=32,entry=32,readers=32,blobkB=26000 n=64,entry=64,blobkB=52000 \
  n=16,entry=16,readers=16,skew=1,blobkB=13000 n=16,entry=1,blobkB=1500 n=16,entry=1,relay=1000,blobkB=4000 \
  n=64,entry=64,blobkB=52000,tls=1,pairings=1

# Two cores can run this scenario in real time. Every second phase is compared, and the others warm up.
TCP_BLOBS = entry=6,blobkB=1200,blob=200000,readers=0
TCP_FULL = for=15,kB=800,tx=16384;for=25,kB=800,tx=16384
TCP ?= n=6,epoch=600,mbit=8,entry=2;for=5,kB=150;for=10,kB=150;for=5,$(TCP_BLOBS);for=15,$(TCP_BLOBS);$(TCP_FULL)

# The namespaces hold the test's networks, and end all of its processes. ip, tc and nft are often in /usr/sbin.
TCP_BINARY ?= $(CURDIR)/bin/espresso
TCPBENCH = TCP_BINARY=$(TCP_BINARY) PATH="$$PATH:/usr/sbin:/sbin" \
  unshare --map-root-user --net --pid --fork --kill-child --mount-proc bin/tcpbench.test -test.v -test.timeout 30m

bench-tcp: build ## compare bench-wan with processes over real TCP (needs Linux, unshare, ip, tc and /dev/net/tun)
	rm -f bin/simulated.json
	WAN_JSON=$(CURDIR)/bin/simulated.json $(MAKE) bench-wan WAN='$(TCP)'
	go test -c -o bin/tcpbench.test ./internal/testutil/tcpbench
	WAN_JSON=bin/simulated.json $(TCPBENCH) -test.run TestSimulationMatchesTCP

bench-preconfer: ## measure the latency of preconfirmed receipts at PRECONFER_RATE transactions per second (default 200)
	go test -run '^$$' -bench PreconfirmationLatency -benchtime 1x ./cmd/espresso

plot: ## regenerate docs/images/scaling.svg from docs/images/scaling.csv
	go test ./internal/testutil/plot -update

contracts: ## compile and test the contracts, and regenerate artifacts and bindings (needs npm)
	contracts/build.sh
	contracts/build.sh --check

devnet: ## run four restaked operators on a private L1
	go run ./cmd/espresso devnet

OP_MODULE := internal/testutil/launchtest/testdata/opstack

bin/opstack/op-node: PACKAGE = github.com/ethereum-optimism/optimism/op-node/cmd
bin/opstack/op-batcher: PACKAGE = github.com/ethereum-optimism/optimism/op-batcher/cmd
bin/opstack/op-geth: PACKAGE = github.com/ethereum/go-ethereum/cmd/geth
bin/opstack/%: $(OP_MODULE)/go.mod
	go build -C $(OP_MODULE) -pgo=off -o "$(CURDIR)/$@" $(PACKAGE)
	touch $@

.PHONY: op-programs
op-programs: bin/opstack/op-node bin/opstack/op-batcher bin/opstack/op-geth ## build the OP Stack in bin/opstack

ETHEREUM := internal/testutil/ethereumtest
BEACON := $(ETHEREUM)/testdata/beacon

$(BEACON)/node_modules/.package-lock.json: $(BEACON)/package-lock.json
	npm ci --ignore-scripts --prefix $(BEACON)

$(BEACON)/dist/main.js: $(BEACON)/node_modules/.package-lock.json $(wildcard $(BEACON)/src/*.ts)
	npm run build --prefix $(BEACON)

# Profile-guided optimization would recompile all packages that geth shares with this project.
bin/ethereum/geth: $(ETHEREUM)/testdata/geth/go.mod
	CGO_ENABLED=0 go build -C $(<D) -trimpath -pgo=off -o "$(CURDIR)/$@" github.com/ethereum/go-ethereum/cmd/geth

.PHONY: anvil
anvil:
	ls contracts/node_modules/@foundry-rs/anvil-*/bin/anvil >/dev/null 2>&1 || ! command -v npm || npm ci --prefix contracts

client/typescript/node_modules:
	npm ci --prefix client/typescript

WALLETS := rollup/testdata/wallets/node_modules/.bin/cast

$(WALLETS):
	npm ci --prefix rollup/testdata/wallets

# The sources and the binaries of versions 0.3.0, 0.4.0 and 0.5.0.
RELEASES := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/espresso
RELEASED ?= $(RELEASES)/d7212b97
RELEASED_040 ?= $(RELEASES)/47a06f80
RELEASED_050 ?= $(RELEASES)/a0404d49
# The commit of the last release is in the first row of the changelog's table.
LAST_COMMIT := $(shell awk -F'`' '/^\| [0-9]/ { print $$2; exit }' CHANGELOG.md)
LAST_RELEASE ?= $(RELEASES)/$(LAST_COMMIT)

$(RELEASED)/espresso: COMMIT = d7212b97
$(RELEASED_040)/espresso: COMMIT = 47a06f80
$(RELEASED_050)/espresso: COMMIT = a0404d49
$(LAST_RELEASE)/espresso: COMMIT = $(LAST_COMMIT)
$(addsuffix /espresso,$(sort $(RELEASED) $(RELEASED_040) $(RELEASED_050) $(LAST_RELEASE))):
	@git cat-file -e '$(COMMIT)^{commit}' || { echo "this clone lacks $(COMMIT); fetch the whole history" >&2; exit 1; }
	mkdir -p "$(@D)"
	git archive $(COMMIT) | tar x -C "$(@D)"
	go build -C "$(@D)" -o espresso ./cmd/espresso

OLD ?= $(RELEASED)/espresso

reasons: ## regenerate docs/reference/reasons.md from the code
	go test ./cmd/espresso -run TestReasonsDocument -update

reference: reasons ## regenerate docs/reference from the code and the sample configurations
	go test ./cmd/espresso ./internal/testutil/doccheck -run ReferenceIsCurrent -update

offered: ## record the public API of a new release in compat/offered
	go test ./compat ./cmd/espresso ./aggregator ./operator ./operator/cocoa -run WasOffered -update

# The generators of the site. Without micromamba, install them with `cargo install --locked NAME@VERSION`.
SITE_TOOLS := mdbook=0.5.2 mdbook-mermaid=0.17.0
SITE_PATH := PATH="$(CURDIR)/bin/site-tools/bin:$$PATH"

site:
	@for tool in $(SITE_TOOLS); do \
	  $(SITE_PATH) $${tool%=*} --version 2>/dev/null | grep -q "[ v]$${tool#*=}$$" || \
	    micromamba create -qy -p "$(CURDIR)/bin/site-tools" -c conda-forge $(SITE_TOOLS) || \
	    { echo "install micromamba, or run: cargo install --locked $(subst =,@,$(SITE_TOOLS))" >&2; exit 1; }; \
	done
	$(SITE_PATH) go run ./docs/site

# The rows of .ci/scenarios use these definitions.
TRIALS ?= .
SOAK ?= 50m
RUN := go test -v -count 1
GUIDES := ./internal/testutil/launchtest
SIMULATION := ./operator/internal/simulation
CONSENSUS := core/(hotshot|sim|model|verify)
# These tests have their own rows, because 32 operators need the whole machine.
LARGE_DEVNETS := TestDevnet(WithHubsRuns32|SurvivesTheLossOfItsHubs)
# Reports of races need no DWARF. Instrumenting package sha3 is slow, and types.Keccak never shares a hash state.
RACE := -race -gcflags=all=-dwarf=false -gcflags=golang.org/x/crypto/sha3=-race=false
# $(call packages,PATTERN,REGEXP) lists the packages of a pattern, except for those whose directory matches.
packages = $$(go list -e $(1) | grep -vxE "$$(go list -m)/($(2))")

# $(shell) replaces line breaks, so .ci/table prints a marker for them.
define newline


endef
$(eval $(subst <newline>,$(newline),$(shell .ci/table rules)))
