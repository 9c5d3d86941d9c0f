# Every target does its own set-up. `make help` lists them.
TOOL := go tool -modfile=tools/go.mod
FUZZTIME ?= 10s
BENCH ?= .
ROUNDS ?= 3

.PHONY: help build release release-check test race lint hunt fuzz bench bench-rivals bench-consensus contracts devnet launch-test rollup-test reasons offered

help: ## this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 16

build: ## bin/espresso, static
	CGO_ENABLED=0 go build -trimpath -o bin/espresso ./cmd/espresso

release: ## dist/: static binaries, Debian packages, list of components, checksums; PLATFORMS="amd64 arm64"
	packaging/release.sh

release-check: ## build a release twice, compare its bytes, install and remove its package
	packaging/check.sh

test: ## every Go test
	go test -timeout 30m ./...

race: ## every Go test under the race detector (needs a C compiler)
	go test -race -timeout 40m ./...

lint: ## formatting, vet, who imports whom
	$(TOOL) golangci-lint run ./...

# The laws of docs/verification.md that play seeds: a package, and its tests.
LAWS ?= core/sim:NoForkAndNoFraming core/sim:ErasUnderChaos core/sim:ErasAndEpochs core/sim:EpochsUnderChaos core/sim:TooManyTwins core/sim:CrashAtEvery \
  core/sim:NobodyStalls core/sim:FallbackErasCommit core/sim:LatencyIsSix core/sim:MessagesPerBlock core/sim:Soak core/sim:SameSeed \
  core/sim:ProviderFaults core/hotshot:SimulatorKillsMutants operator/vault:NoCrash avs/registry:TablesUnderReorg avs/registry:FaultyProvider avs/poster:500Seeds
FOR ?= 30m

hunt: ## every law that plays seeds, each for FOR (30m); LAWS=core/sim:Soak picks
	@set -e; for law in $(LAWS); do echo "== $$law"; \
	  HUNT_FOR=$(FOR) go test -v -count 1 -parallel 64 -timeout 0 -run "$${law#*:}" "./$${law%:*}"; \
	done

fuzz: ## every fuzz target for FUZZTIME (10s)
	@set -e; for pkg in $$(go list ./...); do \
	  for target in $$(go test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do \
	    echo "$$pkg $$target"; go test -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1x $$pkg; \
	  done; \
	done

bench: ## every figure of docs/performance.md; BENCH=regexp picks
	go test -run '^$$' -bench '$(BENCH)' -benchtime 2s ./core/... ./operator/... ./avs/enroll ./avs/deploy
	go test -run '^$$' -bench Gas -benchtime 1x ./contracts

bench-rivals: ## the data layer beside other Go modules that do the same
	cd bench/rivals && go test -run '^$$' -bench . -benchtime 1s -cpu 1 -timeout 20m

bench-consensus: ## whole nodes beside CometBFT's, in turn, ROUNDS times (3)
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

contracts: ## compile and test Solidity, write artifacts and bindings (needs npm)
	contracts/build.sh
	contracts/build.sh --check

devnet: ## four restaked operators on a private L1
	go run ./cmd/espresso devnet

launch-test: ## run docs/launch.md on anvil and under the Amsterdam rules (needs npm for anvil)
	ls contracts/node_modules/@foundry-rs/anvil-*/bin/anvil >/dev/null 2>&1 || ! command -v npm || npm ci --prefix contracts
	LAUNCH_TEST=1 go test -v -count 1 -timeout 40m -run TestLaunchGuide ./internal/launchtest

rollup-test: ## run docs/rollups.md on a devnet, with every service in its own process
	ROLLUP_TEST=1 go test -v -count 1 -timeout 20m -run TestRollupGuide ./internal/launchtest

reasons: ## docs/reasons.md from the code
	go test ./cmd/espresso -run TestReasonsDocument -update

reference: reasons ## regenerate docs/reference from the code and the sample configurations
	go test ./cmd/espresso ./internal/doccheck -run ReferenceIsCurrent -update

offered: ## compat/offered, with what a new release offers to others
	go test ./compat ./cmd/espresso ./aggregator ./operator ./operator/cocoa -run WasOffered -update
