package rolebench

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	modeledBlockTime = 450 * time.Millisecond
	warmUp           = 4  // The views that are not measured.
	guests           = 64 // The further operators that dial the node after the last view.
	guestPlaces      = 32
)

// scenario describes one run. The role is "leaf" or "hub", and a hub also leads some views.
type scenario struct {
	Role      string
	Operators int
	Blocks    types.View
	Seed      uint64
	Slow      int // Multiplies the block time and the view timeout, so that a busy machine can keep up.
	BlockTime time.Duration
}

const scenarioFormat = "%s operators=%d blocks=%d seed=%d slow=%d"

func (s scenario) String() string {
	return strings.ReplaceAll(fmt.Sprintf(scenarioFormat, s.Role, s.Operators, s.Blocks, s.Seed, s.Slow), " ", ",")
}

// result holds the measurements of a run.
type result struct {
	ordinary  mean // The CPU time of a view, if the node leads neither that view nor the next one.
	leading   mean // The CPU time of a view that the node leads, together with the view before it.
	viewTime  mean
	proposed  []uint64 // The payload sizes of the node's own blocks.
	connected int      // The connections before the guests dial.
	gateways  int      // Those of them that only carry gossip.
	last      usage
}

type mean struct {
	sum   time.Duration
	count int
}

func (m mean) value() time.Duration { return m.sum / time.Duration(max(1, m.count)) }

// leader returns the CPU time per view of a hub that would lead every view. It has the extra work of both views.
func (r result) leader() time.Duration { return r.leading.value() - r.ordinary.value() }

// TestRolesBenchmark runs the scenarios in the variable ROLES (`make bench-roles`), and checks the limits of each role.
func TestRolesBenchmark(t *testing.T) {
	scenarios := strings.Fields(os.Getenv("ROLES"))
	if len(scenarios) == 0 {
		t.Skip("run `make bench-roles`")
	}
	for _, text := range scenarios {
		var s scenario
		fields := strings.ReplaceAll(text, ",", " ")
		_, err := fmt.Sscanf(fields, scenarioFormat, &s.Role, &s.Operators, &s.Blocks, &s.Seed, &s.Slow)
		if err != nil || s.Role != "leaf" && s.Role != "hub" || s.Operators < 128 || s.Blocks > 512 {
			t.Fatalf("invalid scenario %q, want a leaf or a hub, at least 128 operators and at most 512 blocks: %v",
				text, err)
		}
		s.BlockTime = modeledBlockTime * time.Duration(s.Slow)
		t.Run(text, func(t *testing.T) { report(t, s, run(t, s)) })
	}
}

func report(t *testing.T, s scenario, r result) {
	percent := func(cpu time.Duration) float64 { return 100 * cpu.Seconds() / modeledBlockTime.Seconds() }
	t.Logf("%s: %.1f%% of a core, %d MiB, %d connections and %d with guests; a view took %d ms", s.Role,
		percent(r.ordinary.value()), r.last.PeakBytes>>20, r.connected, r.last.Connections,
		r.viewTime.value().Milliseconds())
	if len(r.proposed) > 0 {
		t.Logf("leader: %.1f%% of a core, from blocks of %v bytes", percent(r.leader()), r.proposed)
	}
	connections := map[string]int{"leaf": 50, "hub": 520}[s.Role] + r.gateways
	if max(r.ordinary.value(), r.leader()) >= modeledBlockTime || r.last.PeakBytes >= 2<<30 ||
		r.last.Connections > connections {
		t.Errorf("the node needs more than one core, 2 GiB or %d connections", connections)
	}
}

// The driver checks that the node does all the work of its role. CPU time is not checked, because machines differ.
func TestRolesWorkAmongSimulatedPeers(t *testing.T) {
	testsize.Slow(t)
	for _, role := range []string{"leaf", "hub"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			r := run(t, scenario{Role: role, Operators: 128, Blocks: 4, Seed: 1, Slow: 20})
			if role == "hub" && !slices.ContainsFunc(r.proposed, func(size uint64) bool { return size > 0 }) {
				t.Error("the hub has proposed no transactions")
			}
		})
	}
}

func run(t *testing.T, s scenario) (r result) {
	d := newDriver(t, s)
	d.connect()
	d.addBatch()
	d.awaitBatches()
	for v := types.View(1); v <= warmUp; v++ {
		d.playView(v)
	}
	r.last = d.node.usage()
	for v := types.View(warmUp + 1); v <= warmUp+s.Blocks; v++ {
		began, before := time.Now(), r.last
		d.playView(v)
		r.last, r.viewTime = d.node.usage(), mean{r.viewTime.sum + time.Since(began), r.viewTime.count + 1}
		r.connected = max(r.connected, r.last.Connections)
		switch cpu := r.last.CPU - before.CPU; d.self {
		case d.leader(v):
			r.leading = mean{r.leading.sum + cpu, r.leading.count + 1}
			r.proposed = append(r.proposed, d.tip.Header.PayloadSize)
		case d.leader(v + 1):
			r.leading.sum += cpu
		default:
			r.ordinary = mean{r.ordinary.sum + cpu, r.ordinary.count + 1}
		}
	}
	d.poll("index the final blocks", func() bool { return d.node.usage().Indexed+3 >= d.tip.Height })
	r.last, r.gateways = d.addGuests(), d.gateways
	return r
}

// addGuests lets more operators dial the node than it has places for, and returns its usage with the most connections.
func (d *driver) addGuests() (busiest usage) {
	before, groups := len(d.peers), d.hubs.GossipGroups(d.self)
	isShared := func(group int) bool { return slices.Contains(groups, group) }
	for i := types.OperatorIndex(0); d.table.Has(i) && len(d.peers) < before+guests; i++ {
		if d.peers[i] == nil && !slices.ContainsFunc(d.hubs.GossipGroups(i), isShared) {
			d.addPeer(i, p2p.PeeringDial)
		}
	}
	full := min(len(d.peers), before+guestPlaces)
	var until time.Time
	d.poll("accept guests", func() bool {
		if u := d.node.usage(); u.Connections >= busiest.Connections {
			busiest = u
		}
		if until.IsZero() && busiest.Connections >= full {
			until = time.Now().Add(4 * d.BlockTime)
		}
		return !until.IsZero() && time.Now().After(until)
	})
	return busiest
}
