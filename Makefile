# Each target performs its own setup. Run `make help` to list the targets.

# These settings are those of .ci/run and of the released binary, so each dependency is compiled only once.
export CGO_ENABLED ?= 0
export GOFLAGS += -trimpath -vet=off

FUZZTIME ?= 10s
BENCH ?= .
ROUNDS ?= 3

.PHONY: help build release release-check test race lint hunt fuzz bench bench-rivals bench-consensus bench-wan bench-tcp
.PHONY: bench-blobs bench-repair bench-hub-batches bench-hubs bench-roles bench-gossip
.PHONY: plot contracts devnet launch-test rollup-test market-test preconfer-test bench-preconfer encryption-test
.PHONY: bench-reservations flood-test soak-test
.PHONY: node-sim replace-test upgrade-test fork-test released-test contract-mutants reasons offered
.PHONY: services-test guide-test hubs-test hub-loss-test hubs-upgrade-test

help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 16

build: ## build the static binary bin/espresso
	CGO_ENABLED=0 go build -trimpath -o bin/espresso ./cmd/espresso

release: ## build binaries, Debian packages, an SBOM and checksums in dist/ (PLATFORMS="amd64 arm64")
	packaging/release.sh

.PHONY: image
image: ## build the container image under the names that the Helm chart and compose.yaml use (needs Docker)
	packaging/image.sh

release-check: ## check that a release is reproducible, and that its package can be installed and removed
	packaging/check.sh

test: ## run the first tier of the Go tests, which covers every package
	go test ./...

.PHONY: test-slow
test-slow: ## run both tiers of the Go tests, including those that start whole networks
	TEST_SIZE=slow go test -timeout 30m ./...

# In Go 1.26, all timers of a testing/synctest test share one state in the race detector, which crashes when two threads
# run expired timers at once. -cpu 1 prevents that, and the detector still finds missing synchronization. Code that
# starts one goroutine per core then starts only one, so .ci/run also runs such code without -cpu 1.
race: ## run all Go tests with the race detector (needs a C compiler)
	CGO_ENABLED=1 TEST_SIZE=slow go test -race -cpu 1 -timeout 2h ./...

# .ci/install-tools installs this version as a binary. Without that, the first run builds it from source.
LINT_VERSION := 2.12.2
LINT := $(or $(wildcard bin/tools/bin/golangci-lint), \
  go run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(LINT_VERSION))

# Each clone has its own cache. The linter caches findings with their paths, before it applies any exclusion. With the
# paths of another clone, it would report generated code and lines that are marked nolint. GOGC saves processor
# time, and GOMEMLIMIT bounds the memory that this costs.
lint: ## check formatting, coding conventions and import rules
	GOGC=400 GOMEMLIMIT=5GiB GOLANGCI_LINT_CACHE="$(CURDIR)/bin/lint-cache" $(LINT) run ./...

# The randomized tests that `make hunt` runs (docs/internals/verification.md). Each entry is PACKAGE:PATTERN, for `go test -run`.
LAWS ?= core/sim:NoForkAndNoFraming core/sim:ErasUnderChaos core/sim:ErasAndEpochs core/sim:EpochsUnderChaos \
  core/sim:TooManyTwins core/sim:CrashAtEvery core/sim:ChainStaysLive core/sim:FallbackErasCommit \
  core/sim:LatencyIsSix core/sim:MessagesPerBlock core/sim:Soak core/sim:SameSeed core/sim:ProviderFaults \
  core/sim:HubsUnderChaos \
  core/hotshot:SimulatorKillsMutants operator/vault:NoCrash avs/registry:ReplayUnderReorgs \
  avs/registry:FaultyProvider avs/poster:ExecutesJobsOnceInSimulation cmd/espresso:OperatorLifeCycle \
  internal/evidencesource/branches:SimulatedFork contracts:SimulatedForks
FOR ?= 30m

hunt: ## run each randomized test for the duration FOR (default 30m); select tests with LAWS=core/sim:Soak
	@set -e; for law in $(LAWS); do echo "== $$law"; \
	  HUNT_FOR=$(FOR) go test -v -count 1 -parallel 64 -timeout 0 -run "$${law#*:}" "./$${law%:*}"; \
	done

node-sim: ## simulate whole nodes with new seeds for the duration FOR (default 30m)
	HUNT_FOR=$(FOR) go test -v -count 1 -timeout 0 -run '^TestWholeNodeSimulation$$' ./operator/internal/simulation

.PHONY: outage-test
outage-test: ## check that all operators vote again after simulated outages of every length from 1 to 120 seconds
	TEST_SIZE=full OUTAGE_STEP=1 go test -v -count 1 -timeout 0 -run AfterEveryOutage ./operator/internal/simulation

.PHONY: durability-test
durability-test: ## check that the simulation of whole nodes finds each removed sync before a signature
	operator/sync-mutants.sh

.PHONY: lifecycle-mutants-test
lifecycle-mutants-test: ## check that the test of an operator's life cycle finds each mistake that is put into the commands
	cmd/espresso/lifecycle-mutants.sh

fuzz: ## run each fuzz target for FUZZTIME (default 10s)
	@set -e; for pkg in $$(go list ./...); do \
	  for target in $$(go test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do \
	    echo "$$pkg $$target"; go test -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1x $$pkg; \
	  done; \
	done

.PHONY: extended-test extended-list exhaustive-test vulncheck

# The parts of extended-test. They include every target named *-test that `.ci/run --full` does not run.
ALL_TESTS := $(shell sed -n 's/^\([a-z0-9-]*-test\):.*/\1/p' Makefile)
EXTENDED ?= vulncheck \
  $(filter-out extended-test containers-test fork-test hub-loss-test hubs-test hubs-upgrade-test launch-test \
    network-test rollup-test,$(ALL_TESTS)) \
  contract-mutants release-check race fuzz node-sim hunt

extended-test: FOR = 10m
extended-test: ## run the tests that `.ci/run --full` leaves out, which takes hours; select parts with EXTENDED='fuzz hunt'
	.ci/install-tools
	go build -C internal/app/altda/testdata/opclient -o "$(CURDIR)/bin/opclient" .
	REQUIRE_TOOLS=1 ESPRESSO_OP_CLIENT="$(CURDIR)/bin/opclient" PATH="$$PATH:$(CURDIR)/bin/tools/bin" \
	  $(MAKE) --keep-going FOR=$(FOR) $(EXTENDED)

extended-list: ## list the parts of extended-test
	@echo $(EXTENDED)

exhaustive-test: ## run the largest models (needs 8 GB), every Ethereum outage, and the optional wide-area tests
	MODEL_FULL=1 go test -count 1 -timeout 2h ./core/model
	L1_OUTAGES=all WAN_SHARES=1 WAN_ENCRYPTED=n=16 go test -count 1 -timeout 2h \
	  -run 'AfterEthereumOutage|WideAreaSharesOnly|WideAreaDecryptionDelay' ./operator ./operator/internal/simulation

vulncheck: ## report known vulnerabilities in the Go code that this module calls (needs access to vuln.go.dev)
	go run golang.org/x/vuln/cmd/govulncheck@v1.10.0 ./...

bench: ## run the benchmarks for docs/internals/performance.md; select them with BENCH=regexp
	go test -run '^$$' -bench '$(BENCH)' -benchtime 2s ./core/... ./operator/... ./avs/enroll ./avs/deploy
	go test -run '^$$' -bench Gas -benchtime 1x ./contracts

bench-hubs: ## model up to 14,000 operators with hubs (10 minutes, 4 GB); select scenarios with HUBS=regexp
	HUBS_BENCH=1 go test -run '^$$' -bench '^BenchmarkHubs$$/$(HUBS)' -benchtime 1x -timeout 0 ./core/sim

.PHONY: bench-faulty-hubs
bench-faulty-hubs: ## model 14,000 operators with faulty hubs (about 2 hours, 18 GB); select with HUBS=regexp
	HUBS_BENCH=1 go test -run '^$$' -bench '^BenchmarkFaultyHubs$$/$(HUBS)' -benchtime 1x -timeout 0 ./core/sim

.PHONY: hub-certificates-test
hub-certificates-test: ## verify certificates of 14,000 operators on Ethereum and in both clients, for three seeds
	test -d client/typescript/node_modules || npm ci --prefix client/typescript
	TEST_SIZE=full HUB_CERTIFICATE_SEEDS=3 go test -count 1 -v -timeout 30m -run HubCertificatesOf14000 ./aggregator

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

.PHONY: network-test
network-test: build ## cause the faults of home networks; select with SCENARIOS=regexp (needs what bench-tcp does, nft and conntrack)
	go test -c -o bin/tcpbench.test ./internal/testutil/tcpbench
	NETWORK_SCENARIOS='$(or $(SCENARIOS),.)' $(TCPBENCH) -test.run TestNetwork

bench-preconfer: ## measure the latency of preconfirmed receipts at PRECONFER_RATE transactions per second (default 200)
	go test -run '^$$' -bench PreconfirmationLatency -benchtime 1x ./cmd/espresso

plot: ## regenerate docs/images/scaling.svg from docs/images/scaling.csv
	go test ./internal/testutil/plot -update

contracts: ## compile and test the contracts, and regenerate artifacts and bindings (needs npm)
	contracts/build.sh
	contracts/build.sh --check

contract-mutants: ## check that the Foundry invariants find each removed safeguard (needs npm)
	contracts/build.sh --check
	contracts/mutants.sh

devnet: ## run four restaked operators on a private L1
	go run ./cmd/espresso devnet

launch-test: ## run docs/admin/launch.md on anvil (needs npm) and under the Amsterdam rules; CHAINS=anvil selects one
	ls contracts/node_modules/@foundry-rs/anvil-*/bin/anvil >/dev/null 2>&1 || ! command -v npm || npm ci --prefix contracts
	LAUNCH_TEST=1 go test -v -count 1 -timeout 40m -run 'TestLaunchGuide/$(CHAINS)' ./internal/testutil/launchtest

rollup-test: ## run docs/rollups/rollups.md on a devnet, with every service in its own process
	ROLLUP_TEST=1 go test -v -count 1 -timeout 20m -run TestRollupGuide ./internal/testutil/launchtest

OP_MODULE := internal/testutil/launchtest/testdata/opstack

bin/opstack/op-node: PACKAGE = github.com/ethereum-optimism/optimism/op-node/cmd
bin/opstack/op-batcher: PACKAGE = github.com/ethereum-optimism/optimism/op-batcher/cmd
bin/opstack/op-geth: PACKAGE = github.com/ethereum/go-ethereum/cmd/geth
bin/opstack/%: $(OP_MODULE)/go.mod
	go build -C $(OP_MODULE) -pgo=off -o "$(CURDIR)/$@" $(PACKAGE)
	touch $@

.PHONY: op-programs op-test
op-programs: bin/opstack/op-node bin/opstack/op-batcher bin/opstack/op-geth ## build the OP Stack in bin/opstack

op-test: op-programs ## run docs/rollups/op-stack.md with op-node, op-batcher and op-geth (needs curl and jq)
	OP_PROGRAMS="$(CURDIR)/bin/opstack" go test -v -count 1 -timeout 30m -run TestOPStackGuide ./internal/testutil/launchtest

# The namespaces hold the test's machines and mounts, and end all of its processes.
.PHONY: containers-test
containers-test: ## run docs/operators/containers.md in mount namespaces (needs Linux, root, helm and docker-compose)
	go mod download
	CONTAINERS_TEST=1 go test -v -count 1 -timeout 20m -run TestContainersGuide \
	  -exec 'unshare --net --mount --pid --fork --kill-child --mount-proc' ./internal/testutil/launchtest

ETHEREUM := internal/testutil/ethereumtest
BEACON := $(ETHEREUM)/testdata/beacon

$(BEACON)/node_modules/.package-lock.json: $(BEACON)/package-lock.json
	npm ci --ignore-scripts --prefix $(BEACON)

$(BEACON)/dist/main.js: $(BEACON)/node_modules/.package-lock.json $(wildcard $(BEACON)/src/*.ts)
	npm run build --prefix $(BEACON)

# Profile-guided optimization would recompile all packages that geth shares with this project.
bin/ethereum/geth: $(ETHEREUM)/testdata/geth/go.mod
	CGO_ENABLED=0 go build -C $(<D) -trimpath -pgo=off -o "$(CURDIR)/$@" github.com/ethereum/go-ethereum/cmd/geth

.PHONY: ethereum-test
ethereum-test: build bin/ethereum/geth $(BEACON)/dist/main.js ## run the operator guides on geth and Lodestar (needs npm)
	rm -rf bin/ethereum/_artifacts
	PATH="$(CURDIR)/bin:$(CURDIR)/bin/ethereum:$$PATH" ETHEREUM_TEST=1 \
	  go test -v -count 1 -timeout 1h -artifacts -outputdir "$(CURDIR)/bin/ethereum" ./$(ETHEREUM)

TRIALS ?= .

services-test: ## run every service against faulty dependencies; select with TRIALS=regexp, or TRIALS=ci
	SERVICES_TEST='$(TRIALS)' go test -v -count 1 -timeout 0 -run TestServices ./internal/testutil/servicetest

preconfer-test: ## test a preconfer's process with wallets, and kill it PRECONFER_KILLS times (default 3; needs npm)
	test -e rollup/testdata/wallets/node_modules/.bin/cast || npm ci --prefix rollup/testdata/wallets
	PRECONFER_TEST=1 go test -v -count 1 -timeout 30m -run '^TestPreconfer' ./cmd/espresso

guide-test: ## run the operator guide on the sample's sets, from joining over a move until the stake is back
	TEST_SIZE=full go test -v -count 1 -timeout 20m -run TestOperatorGuideLeads ./cmd/espresso

hubs-test: ## run 32 operators with hubs on real contracts and sockets, and slash a leaf; vary it with HUBS_SEED=number
	TEST_SIZE=full go test -v -count 1 -timeout 30m -run TestDevnetWithHubsRuns32 ./cmd/espresso

hub-loss-test: ## run 32 operator processes, kill all hubs under load, and check that the chain continues
	TEST_SIZE=full go test -v -count 1 -timeout 40m -run TestDevnetSurvivesTheLossOfItsHubs ./cmd/espresso

market-test: ## run docs/start/devnet-market.md, with every participant in its own process
	MARKET_TEST=1 go test -v -count 1 -timeout 20m -run TestDevnetMarket ./cmd/espresso

flood-test: ## flood a devnet on which one of two rollups has a reservation, with each participant in its own process
	FLOOD_TEST=1 go test -v -count 1 -timeout 20m -run TestDevnetFlood ./cmd/espresso

encryption-test: ## decrypt on a devnet with churn, kills and offline stake, and compare all readers (needs npm)
	test -d client/typescript/node_modules || npm ci --prefix client/typescript
	npm run build --prefix client/typescript
	ENCRYPTION_TEST=1 go test -v -count 1 -timeout 20m -run TestEncryptionSurvivesFaults ./internal/testutil/launchtest

SOAK ?= 50m

soak-test: ## run a devnet under load for SOAK (default 50m), and check that memory and open files stay bounded
	SOAK_TEST=$(SOAK) go test -v -count 1 -timeout 0 -run TestSoak ./internal/testutil/launchtest

# The sources and the binaries of versions 0.3.0 and 0.4.0.
RELEASED ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/espresso/d7212b97
RELEASED_040 ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/espresso/47a06f80

$(RELEASED)/espresso: COMMIT = d7212b97
$(RELEASED_040)/espresso: COMMIT = 47a06f80
$(RELEASED)/espresso $(RELEASED_040)/espresso:
	mkdir -p "$(@D)"
	git archive $(COMMIT) | tar x -C "$(@D)"
	go build -C "$(@D)" -o espresso ./cmd/espresso

OLD ?= $(RELEASED)/espresso

replace-test: $(OLD) ## replace the light client and the slasher of a devnet that the binary OLD creates (default 0.3.0)
	REPLACE_TEST="$(abspath $(OLD))" go test -v -count 1 -timeout 20m -run TestReplacementGuide ./internal/testutil/launchtest

upgrade-test: $(RELEASED)/espresso ## run docs/running/upgrading.md on a 0.3.0 network under load, then fork it and see the slash
	RELEASED="$(abspath $(RELEASED))" go test -v -count 1 -timeout 30m -run TestUpgradedNetwork ./internal/testutil/launchtest

fork-test: $(RELEASED_040)/espresso ## upgrade a 0.4.0 network under load, then fork an epoch that its light client lacks and see the slash
	RELEASED="$(abspath $(RELEASED_040))" go test -v -count 1 -timeout 30m -run TestForkOfAHiddenEpoch ./internal/testutil/launchtest

hubs-upgrade-test: build $(RELEASED_040)/espresso ## upgrade a 0.4.0 network under load, select hubs, and use its older programs
	bin/espresso devnet --upgrade-from "$(abspath $(RELEASED_040))/espresso" --hubs

released-test: $(RELEASED)/espresso $(RELEASED_040)/espresso ## run the programs of 0.3.0 and 0.4.0 on the contracts of this release, and upgrade those of 0.4.0
	RELEASED="$(abspath $(RELEASED))" go test -v -count 1 -timeout 20m -run TestReleasedPrograms ./internal/testutil/launchtest
	RELEASED="$(abspath $(RELEASED_040))" go test -v -count 1 -timeout 20m -run TestReleased ./internal/testutil/launchtest

reasons: ## regenerate docs/reference/reasons.md from the code
	go test ./cmd/espresso -run TestReasonsDocument -update

reference: reasons ## regenerate docs/reference from the code and the sample configurations
	go test ./cmd/espresso ./internal/testutil/doccheck -run ReferenceIsCurrent -update

offered: ## record the public API of a new release in compat/offered
	go test ./compat ./cmd/espresso ./aggregator ./operator ./operator/cocoa -run WasOffered -update

# The generators of the site. Without micromamba, install them with `cargo install --locked NAME@VERSION`.
SITE_TOOLS := mdbook=0.5.2 mdbook-mermaid=0.17.0
SITE_PATH := PATH="$(CURDIR)/bin/site-tools/bin:$$PATH"

.PHONY: site
site: ## build the manual as a searchable site in dist/site, and check its links (needs micromamba, or mdBook)
	@for tool in $(SITE_TOOLS); do \
	  $(SITE_PATH) $${tool%=*} --version 2>/dev/null | grep -q "[ v]$${tool#*=}$$" || \
	    micromamba create -qy -p "$(CURDIR)/bin/site-tools" -c conda-forge $(SITE_TOOLS) || \
	    { echo "install micromamba, or run: cargo install --locked $(subst =,@,$(SITE_TOOLS))" >&2; exit 1; }; \
	done
	$(SITE_PATH) go run ./docs/site
