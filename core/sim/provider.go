package sim

import (
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxL1Gap is the number of finalized blocks that a node reads after a restart or an outage, as in package
	// operator.
	maxL1Gap = 512
	// tableRetryMs is the interval between attempts to read a stake table.
	tableRetryMs = 500
)

// Provider describes the faults of one operator's Ethereum endpoint. The zero value is an archive node that is always
// online and up to date. The simulated Ethereum finalizes four blocks per second.
type Provider struct {
	// LagBlocks is the number of blocks by which the provider's finalized block is behind Ethereum's.
	LagBlocks uint64
	// StateBlocks is the number of finalized blocks whose state the provider retains. Zero retains all of them.
	StateBlocks uint64
	// LogBlocks is the number of finalized blocks whose logs the provider retains. Zero retains all of them. Operators
	// read the release notice from the logs, and only signal readiness for a new protocol if they have seen it.
	LogBlocks uint64

	// OfflineAt is the decided height at which the provider goes offline for OfflineMs milliseconds.
	OfflineAt types.Height
	OfflineMs uint64
	// Restart makes the operator restart when its provider comes back, so that it forgets what it has read.
	Restart bool
}

// provider is the state of a replica's simulated Ethereum endpoint.
type provider struct {
	Provider
	backAtMs  uint64 // the end of the outage; zero until the outage begins
	sawNotice bool   // the operator has read the newest protocol's announcement in the first L1 block
}

// drawProviders generates an Ethereum endpoint (provider) with random faults for each operator. In half of the runs,
// all outages begin at the same height, because operators often share a provider.
func drawProviders(seed uint64, operators int, epochBlocks uint64) map[types.OperatorIndex]Provider {
	rng := rand.New(rand.NewPCG(seed, 0x70726f7669646572))
	drawOutage := func() (types.Height, uint64) {
		return types.Height(rng.Uint64N(2 * epochBlocks)), pick[uint64](rng, 2_000, 25_000, 40_000, 150_000)
	}
	at, lengthMs := drawOutage()
	shared, affected := rng.IntN(2) == 0, pick(rng, 0.3, 0.6, 1)
	providers := map[types.OperatorIndex]Provider{}
	for i := range operators {
		p := Provider{
			LagBlocks:   pick[uint64](rng, 0, 0, 0, 1, 8, 100),
			StateBlocks: pick[uint64](rng, 0, 64, 64),
			LogBlocks:   pick[uint64](rng, 0, 0, 1, 64),
			Restart:     rng.IntN(2) == 0,
		}
		if !shared {
			at, lengthMs = drawOutage()
		}
		if rng.Float64() < affected {
			p.OfflineAt, p.OfflineMs = at, lengthMs
		}
		providers[types.OperatorIndex(i)] = p
	}
	return providers
}

// startOutages takes the Ethereum endpoints offline whose outage begins at the given height.
func (si *Simulation) startOutages(height types.Height) {
	for _, r := range si.replicas {
		p := &r.provider
		if p.OfflineMs == 0 || p.OfflineAt != height {
			continue
		}
		p.backAtMs = si.nowMs + p.OfflineMs
		si.addLineOf(r, "loses Ethereum", "for %d ms", p.OfflineMs)
		si.oracle.noteOutage(p.backAtMs)
		si.after(p.OfflineMs, func() {
			si.addLineOf(r, "reaches Ethereum again", "")
			si.oracle.noteOutageOver()
			if p.Restart && r.machine != nil {
				r.crash()
			}
		})
	}
}

// head returns the newest finalized block that the Ethereum endpoint serves. It returns false if the endpoint is
// offline.
func (p *provider) head(nowMs uint64) (uint64, bool) {
	return max(l1Head(nowMs)-min(p.LagBlocks, l1Start), l1Start), nowMs >= p.backAtMs
}

// serves reports whether the Ethereum endpoint responds to a query about an L1 block, given how many blocks it retains.
func (p *provider) serves(nowMs, number, retained uint64) bool {
	head, online := p.head(nowMs)
	return online && number <= head && (retained == 0 || head <= number+retained)
}

// pollL1 polls the replica's Ethereum endpoint at a fixed interval.
func (r *replica) pollL1() {
	if r.w.cfg.EpochBlocks == 0 {
		return // Without epochs, nothing reads L1.
	}
	r.sendFinalizedL1()
	r.w.after(l1Tick, r.pollL1)
}

// sendFinalizedL1 passes the newly finalized blocks to the machine.
func (r *replica) sendFinalizedL1() {
	p := &r.provider
	head, online := p.head(r.w.nowMs)
	if r.machine == nil || r.w.cfg.EpochBlocks == 0 || !online || head <= r.seenL1 {
		return
	}
	p.sawNotice = p.sawNotice || p.serves(r.w.nowMs, l1Start, p.LogBlocks)
	refs := r.w.l1.between(max(r.seenL1, head-maxL1Gap), head)
	r.seenL1 = head
	r.step("", hotshot.L1Finalized{L1: refs})
}

// hasSeenNotice reports whether an operator knows that the newest protocol was announced.
func (si *Simulation) hasSeenNotice(op types.OperatorIndex) bool {
	for _, r := range si.replicas {
		if r.op == op {
			return r.provider.LogBlocks == 0 || r.provider.sawNotice
		}
	}
	return true
}
