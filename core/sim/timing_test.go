package sim_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// runTimedEraTimeouts runs seven epochs in which operators 0 and 1 have 0.2% of the stake together. They use Rule R7(e)
// to start a fallback era just before each epoch root:
//
//  1. Operator 0 sends its era timeout only to operators 2 to 4, which have just under a third of the stake. They
//     forward it after the wait, which has no effect yet.
//  2. Operator 1 forwards it when it sees the block two heights below the root. That completes a third.
//
// Neither delays or drops a message of another operator.
func runTimedEraTimeouts(t *testing.T, seed uint64) (hits, kept, expired int) {
	const epochBlocks, epochs = 200, 7
	params := types.Params{EpochBlocks: epochBlocks}
	cfg := sim.Config{Operators: newOperators(t, slices.Concat([]types.Weight{1, 1},
		slices.Repeat([]types.Weight{100}, 9))...)}
	cfg.Protocol, cfg.Busy, cfg.UndealtCoins = types.ProtocolLatest, true, true
	cfg.EpochBlocks, cfg.Blocks, cfg.Twins = epochBlocks, epochs*epochBlocks, []types.OperatorIndex{0, 1}
	cfg.SlowOf = func(i types.OperatorIndex) uint64 { return 10 + uint64(i)*17%41 } // Added to random delays.
	cfg.WindowL1 = 520                                                              // About five epochs.

	timeouts, forwarded := map[types.Epoch]*types.TimeoutMsg{}, map[types.Epoch]bool{}
	times := map[types.Height]uint64{}
	cfg.Drop = func(d sim.Delivery) bool {
		m, ok := d.Message.(*types.TimeoutMsg)
		return ok && d.From == 0 && m.Body.View == types.ViewEra && (d.To < 2 || d.To > 4)
	}
	cfg.ByzantineStep = func(b *sim.ByzantineReplica, m types.Message) {
		p, ok := m.(*types.ProposalMsg)
		if !ok || p.Block.Slot.Era != 0 {
			return
		}
		epoch, qc := p.Block.Slot.Epoch, p.Block.Cert
		times[p.Block.Height] = p.Block.Header.TimestampMs
		blockMs := int(times[p.Block.Height]-times[max(p.Block.Height, 8)-8]) / 8
		switch left := int(params.Root(epoch)) - int(p.Block.Height); {
		case b.Index == 0 && left*blockMs <= 13_000 && timeouts[epoch] == nil: // The wait is 10 seconds.
			body := types.Timeout{Epoch: epoch, View: types.ViewEra, High: qc.Rank()}
			timeouts[epoch] = &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: body, Sig: b.Sign(body)},
				Cert: qc}
			b.Broadcast(timeouts[epoch])
		case b.Index == 1 && left <= 2 && timeouts[epoch] != nil && !forwarded[epoch]:
			forwarded[epoch] = true
			b.Broadcast(timeouts[epoch])
		}
	}
	hit := map[types.Epoch]bool{}
	cfg.Heard = func(m types.Message) {
		if p, ok := m.(*types.ProposalMsg); ok && p.Block.Slot.Lane != 0 && p.Block.Height == params.Root(p.Epoch()) {
			hit[p.Epoch()] = true
		}
	}
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if d.Block.Height == params.Root(d.Block.Slot.Epoch) && d.Block.Header.NextTable.IsZero() {
			kept++
		}
	}
	res := runWithoutViolation(t, cfg, seed)
	return len(hit), kept, res.Expired
}

func TestSmallOperatorsCannotKeepTheStakeTable(t *testing.T) {
	if hits, kept, expired := runTimedEraTimeouts(t, 1); hits < 5 || kept+expired > 0 {
		t.Errorf("lanes reached %d roots, %d roots kept the table, and %d blocks had an expired one", hits, kept,
			expired)
	}
}

// SIM_TIMED sets the number of seeds.
func TestTimedFaultsKeepNoTableAndHideNoBlock(t *testing.T) {
	equal := newOperators(t, 1, 1, 1, 1, 1, 1, 1)
	for name, cfg := range map[string]sim.Config{
		"equal":  {Operators: equal, Twins: []types.OperatorIndex{0, 4}},
		"skewed": {Operators: newOperators(t, 1, 400, 200, 60, 320, 10, 5, 1), Twins: []types.OperatorIndex{0, 4, 7}},
		"hubs":   {Operators: equal, Twins: []types.OperatorIndex{0, 4}, HubsFrom: 1},
	} {
		cfg.TimedFaults, cfg.Quiet, cfg.EpochBlocks, cfg.Blocks, cfg.GapTau = true, true, 48, 200, 200
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seeds := testsize.Of(t, "SIM_TIMED", 8, 2)
			for seed := uint64(0); testsize.More(t, seed < seeds); seed++ {
				runWithoutViolation(t, cfg, seed)
			}
		})
	}
}

// Version 0.5.0 only served proofs that end in a nearby steady commit.
func TestTimedFaultsFindBlocksWithoutANearbyProof(t *testing.T) {
	scenario, _ := sim.Named("timing")
	cfg, err := scenario.Config()
	if err != nil {
		t.Fatal(err)
	}
	for seed := uint64(10); seed < 100; seed++ { // The first seed is near one that finds such a block.
		cfg.Prove = (*finality.Prover).Nearby
		if found := run(t, cfg, seed).Violation; strings.HasPrefix(found, "proofs") {
			t.Logf("seed %d: %s", seed, found)
			cfg.Prove = nil
			runWithoutViolation(t, cfg, seed)
			return
		}
	}
	t.Fatal("no seed has a block without a proof")
}

// Two operators with 2% of the stake have nearly all of the stake with a socket. They never propose the root.
func TestHubsWithLittleStakeCannotKeepTheStakeTable(t *testing.T) {
	root := (&types.Params{EpochBlocks: 16}).Root(0)
	cfg := sim.Config{Operators: newOperators(t, 1000, 1000, 1, 25_000, 25_000, 25_000, 25_000), HubsFrom: 1,
		NoSocket: []types.OperatorIndex{3, 4, 5, 6}, EpochBlocks: 16, Blocks: 14, Quiet: true, GapTau: 200}
	cfg.Drop = func(d sim.Delivery) bool {
		return delayed(d) && d.From < 2 && d.Message.(*types.ProposalMsg).Block.Height == root
	}
	var err error
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if d.Block.Height == root && d.Block.Header.NextTable.IsZero() {
			err = errors.New("the root keeps the table")
		}
	}
	runWithoutViolation(t, cfg, 1)
	knownfailures.Expect(t, "hubs-keep-the-table", "keeps the table", err)
}
