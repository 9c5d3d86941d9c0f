//go:build unix

package servicetest

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// service is a row of the table. A command has several rows if some of its dependencies need a different setup.
type service struct {
	command string
	// open prepares a lane, and lanes is the number of lanes that run this row's trials at the same time.
	open         func(*lane) program
	lanes        int
	dependencies []dependency
}

// lanesPerCore limits the open lanes. On a busy machine, only some of them run a trial (see pace).
const lanesPerCore = 28

var table = []service{
	{"operator run", openOperator, 4, []dependency{ethereum, disk, logOutput}},
	{"operator run", openOperatorWithSigner, 1, []dependency{remoteSigner}},
	{"operator run", openLeader, 2, []dependency{relays, blockBuilders, traceCollector}},
	{"signer run", openSigner, 1, []dependency{signerClient, disk, logOutput}},
	{"node", openFullNode, 3, []dependency{ethereum.needed(atStartup), operators, postgres, disk, logOutput}},
	{"node", openBlobArchive, 2, []dependency{blobOperators}},
	{"altda", openAltDAWithBlobs, 2, []dependency{blobOperators}},
	{"aggregator run", openAggregator, 7, []dependency{ethereum, operators, web3signer, kms, privateRelay,
		disk, logOutput}},
	{"aggregator run", openRemoteAggregator, 3, []dependency{secondChain}},
	{"slasher run", openSlasher, 6, []dependency{ethereum, operators, web3signer, kms, privateRelay, disk, logOutput}},
	{"slasher watch", openSlasherWatch, 6, []dependency{ethereum, operators, disk, logOutput}},
	{"cocoa", openRelay, 8, []dependency{ethereum, operators, disk, logOutput}},
	{"builder run", openBuilder, 8, []dependency{ethereum, operators, disk, logOutput}},
	{"altda", openAltDA, 4, []dependency{ethereum.needed(atStartup), operators, sellers, disk, logOutput}},
	{"rollup run", openRollup, 5, []dependency{ethereum, operators, sellers, disk, logOutput}},
	{"rollup run", openSyncingRollup, 1, []dependency{stateSource}},
	{"rollup run", openRollupWithGateway, 2, []dependency{gateway}},
	{"rollup attest", openAttester, 4, []dependency{ethereum, rollupNode, web3signer, kms, disk, logOutput}},
	{"preconfer run", openPreconfer, 7, []dependency{ethereum, operators, privateRelay, paidBuilder, sellers,
		disk, logOutput}},
	{"operator pod watch", openPodWatch, 4, []dependency{ethereum, beaconNode, web3signer, kms, disk, logOutput}},
}

// omitted lists the connections that have no row, and single trials that do not apply, with the reason.
var omitted = map[string]string{
	"operator-run/peers":   "the simulations in core/sim and operator cover the faults of peers",
	"rollup-run/preconfer": "its URL comes from the chain, and `make preconfer-test` covers its faults",
	"rollup-run/account":   "during an outage, the node uses it to run the code of `aggregator run`",

	"aggregator-run/second-chain/foreign/alone": "no chain ID is configured, so this looks like a wrong address",
}

// inCI lists the trials that every change must pass.
var inCI = []string{
	"operator-run/ethereum/stale/1-of-3",
	"operator-run/signer/closes/alone",
	"operator-run/disk/hangs/alone",
	"signer-run/node/refuses/alone",
	"node/operators/refuses/alone",
	"node/operators/foreign/1-of-2",
	"node/log/hangs/alone",
	"node/blob-operators/404/1-of-2",
	"aggregator-run/ethereum/stale/3-of-3",
	"aggregator-run/operators/hangs/1-of-2",
	"slasher-run/ethereum/syncing/alone",
	"slasher-run/operators/stale/2-of-2",
	"slasher-watch/operators/404/alone",
	"cocoa/operators/hangs/1-of-2",
	"builder-run/ethereum/foreign/1-of-3",
	"altda/operators/stale/1-of-2",
	"altda/sellers/refuses/alone",
	"rollup-run/operators/syncing/1-of-2",
	"rollup-attest/ethereum/closes/3-of-3",
	"preconfer-run/ethereum/404/2-of-3",
	"operator-pod-watch/beacon/syncing/alone",
}

// plans returns all trials of a row. Those without a good source come first, because they take longest.
func (s *service) plans() []plan {
	var alone, withSpare []plan
	for _, state := range faults {
		for _, d := range s.dependencies {
			if d.skip[state] != "" || d.only != nil && !slices.Contains(d.only, state) {
				continue
			}
			alone = append(alone, plan{s.command, d, state, 0, 1})
			for position := range d.redundant {
				withSpare = append(withSpare, plan{s.command, d, state, position, d.redundant})
			}
		}
	}
	return slices.DeleteFunc(append(alone, withSpare...), func(p plan) bool { return omitted[p.String()] != "" })
}

func TestTableHasEveryService(t *testing.T) {
	for _, want := range daemon.Services {
		if !slices.ContainsFunc(table, func(s service) bool { return s.command == want.Command && s.plans() != nil }) {
			t.Errorf("`espresso %s` has no row in the table", want.Command)
		}
	}
}

func TestSubsetForCICoversEveryServiceAndFault(t *testing.T) {
	var subset []plan
	for _, s := range table {
		subset = append(subset, selectPlans(t, &s, "ci")...)
	}
	if len(subset) != len(inCI) {
		t.Errorf("only these trials of the subset exist: %v", subset)
	}
	for _, s := range table {
		if !slices.ContainsFunc(subset, func(p plan) bool { return p.command == s.command }) {
			t.Errorf("no trial runs `espresso %s`", s.command)
		}
	}
	for _, fault := range faults {
		if !slices.ContainsFunc(subset, func(p plan) bool { return p.fault == fault }) {
			t.Errorf("no trial has the fault %q", fault)
		}
	}
}

// selectPlans returns the trials of a row that match a regular expression, or those in inCI if selection is "ci".
func selectPlans(t *testing.T, s *service, selection string) []plan {
	if selection == "ci" {
		selection = "^(" + strings.Join(inCI, "|") + ")$"
	}
	pattern, err := regexp.Compile(selection)
	must(t, err)
	return slices.DeleteFunc(s.plans(), func(p plan) bool { return !pattern.MatchString(p.String()) })
}

func TestServicesWorkOrReportWhyNot(t *testing.T) {
	selection := os.Getenv("SERVICES_TEST")
	if selection == "" {
		t.Skip("run `make services-test`")
	}
	logOmissions(t)
	var selected [][]plan
	for _, s := range table {
		selected = append(selected, selectPlans(t, &s, selection))
	}
	all := slices.Concat(selected...)
	if len(all) == 0 {
		t.Fatalf("no trial matches %q", selection)
	}
	t.Logf("running %d trials", len(all))
	// This process plays dozens of servers. With few threads, the services' processes would starve it.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(max(runtime.NumCPU(), 8)))
	defer debug.SetGCPercent(debug.SetGCPercent(300))
	newWorld(t, all).runLanes(t, selected)
}

// runLanes runs the selected trials of each row. It starts with the last rows, because their services cost more as the
// shared network's history grows.
func (w *world) runLanes(t *testing.T, selected [][]plan) {
	go w.shared.watchLoad(t.Context())
	// The lanes mostly wait, so they do not use t.Parallel, which would run only one for each core.
	var lanes errgroup.Group
	lanes.SetLimit(lanesPerCore * runtime.NumCPU())
	for i, s := range slices.Backward(table) {
		queue := make(chan plan, len(selected[i]))
		for _, p := range selected[i] {
			queue <- p
		}
		close(queue)
		for range min(s.lanes, len(queue)) {
			w.pace.openLane(t.Context())
			lanes.Go(func() error {
				defer w.pace.open.Add(-1)
				if len(queue) > 0 {
					t.Run("lane", func(t *testing.T) { w.runLane(t, &s, queue) })
				}
				return nil
			})
		}
	}
	lanes.Wait()
}

func logOmissions(t *testing.T) {
	reasons := maps.Clone(omitted)
	for _, s := range table {
		for _, d := range s.dependencies {
			for state, reason := range d.skip {
				reasons[fmt.Sprintf("*/%s/%s", d.name, state)] = reason
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		t.Logf("omitting %s: %s", name, reasons[name])
	}
}
