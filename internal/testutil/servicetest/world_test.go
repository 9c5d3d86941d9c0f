//go:build unix

package servicetest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/clock"
)

const foreignChainID = devl1.DefaultChainID + 1

// world holds what all lanes share.
type world struct {
	binary        string
	shared        *network
	idle          chan *member // operators of the shared network that have little stake and no node
	groups        sync.Mutex   // held while a group of sellers is formed, because groups are numbered in order
	deploying     sync.Mutex   // held during a deployment, because many at once would slow down the running trials
	pace          pace
	groupCount    uint32
	foreign       *network
	foreignRollup *rollupChain
}

// newWorld starts what the given trials need.
func newWorld(t *testing.T, plans []plan) *world {
	w := &world{binary: os.Getenv("SERVICES_BINARY")}
	if w.binary == "" {
		w.binary = filepath.Join(t.TempDir(), "espresso")
		build := exec.CommandContext(t.Context(), "go", "build", "-o", w.binary, "../../../cmd/espresso")
		output, err := build.CombinedOutput()
		must(t, require(err == nil, "build the binary: %v\n%s", err, output))
	}
	space := newWorkspace(t, w.binary)
	if slices.ContainsFunc(plans, func(p plan) bool { return p.fault == foreign }) {
		w.foreign = newNetwork(space, networkConfig{chainID: foreignChainID, mined: slashableWindow + 300})
		w.foreign.startSequencer(space)
		w.foreign.startAggregator(space)
	}
	const idle = 12 // Each lane of a slasher or an attester takes one.
	w.shared = newNetwork(space, networkConfig{idle: idle, mined: slashableWindow, marketplace: true})
	w.shared.startSequencer(space)
	w.shared.startAggregator(space)
	if w.foreign != nil {
		go w.keepForeignAhead(t.Context())
	}
	w.idle = make(chan *member, idle)
	for _, m := range w.shared.members[1:] {
		w.idle <- m
	}
	close(w.idle)
	needsRollup := func(p plan) bool { return p.fault == foreign && strings.HasPrefix(p.command, "rollup") }
	if slices.ContainsFunc(plans, needsRollup) {
		owner := space.saveAccount(w.foreign.newAccount())
		w.foreignRollup = newRollup(space, w.foreign, owner, w.foreign.members[0])
		w.foreignRollup.url = w.foreignRollup.startNode(space, w.foreign.api)
	}
	return w
}

// keepForeignAhead speeds the other network up with transactions, so that a service that prefers the highest source
// without verifying it chooses the wrong one.
func (w *world) keepForeignAhead(ctx context.Context) {
	for clock.Sleep(ctx, pollInterval/2) == nil {
		own, _ := w.shared.node.Height(ctx)
		if other, err := w.foreign.node.Height(ctx); err == nil && other < own+3*shortEpoch {
			submit(w.foreign.node, newTransaction())(ctx)
		}
	}
}

// lane runs the trials of one row, one at a time. It owns whatever lets the test attribute a result to the process
// under test, such as an account, a rollup or a whole network.
type lane struct {
	*workspace
	world   *world
	net     *network
	api     string // the URL of a good sequencer node
	account *account

	// Only some rows have these dependencies.
	secondChain *devl1.L1
	rollup      *rollupChain
	signer      string
	payer       *account // pays the sellers
}

func (w *world) runLane(t *testing.T, s *service, queue <-chan plan) {
	l := &lane{workspace: newWorkspace(t, w.binary), world: w, net: w.shared, api: w.shared.api}
	l.account = l.saveAccount(w.shared.newAccount()) // All chains fund the same accounts.
	program := s.open(l)
	for p := range queue {
		w.pace.awaitNextTrial(t.Context())
		t.Run(p.String(), func(t *testing.T) { l.runTrial(t, p, program) })
	}
}

// useOwnNetwork replaces the shared network, for a service that would compete with other lanes or disturb them.
func (l *lane) useOwnNetwork(cfg networkConfig) *network {
	l.world.deploying.Lock()
	defer l.world.deploying.Unlock()
	l.net = newNetwork(l.workspace, cfg)
	l.api = l.net.api
	return l.net
}

func (l *lane) takeIdleOperator() *member {
	m, ok := <-l.world.idle
	must(l.t, require(ok, "the shared network has too few idle operators"))
	return m
}
