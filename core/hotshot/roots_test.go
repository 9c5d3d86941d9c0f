package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// newRootCluster returns a cluster whose next proposal is the root of epoch 0, the block that fixes the stake table of
// epoch 2. The test responds to stake table requests.
func newRootCluster(t *testing.T) (h *cluster, leader *replica) {
	t.Helper()
	h = newEpochCluster(t, 4, nil)
	for i := range h.nodes {
		h.nodes[i].readsByHand = true
	}
	root := h.cfg.Params.Root(0)
	for range root - 1 {
		h.deliverAll()
		h.answerBuild(h.leader().index, 3)
	}
	h.deliverAll()
	l := h.leader()
	if b := h.blockOf(l.build.Parent); b == nil || b.Height != root-1 {
		t.Fatalf("builds on %v", b)
	}
	return h, l
}

func (cl *cluster) answerTableRead(i types.OperatorIndex, table types.Hash) {
	r := cl.nodes[i]
	for _, q := range r.tableReads {
		cl.step(i, "", hotshot.TableRead{Epoch: q.Epoch, L1: q.L1, Table: table})
	}
	r.tableReads = nil
}

// The leader requests the stake table when it starts to build the block that fixes it (the epoch root), and that block
// names the L1 block of that request.
func TestRootProposalWaitsForItsTable(t *testing.T) {
	h, l := newRootCluster(t)
	if want := []hotshot.ReadTable{{Epoch: 2, L1: types.L1Ref{Number: 120, Hash: types.Hash{120}}}}; !slices.Equal(
		l.tableReads, want) {
		t.Fatalf("asked for %v", l.tableReads)
	}
	h.answerBuild(l.index, 3)
	at := l.build.Slot
	if l.record.Proposed.Slot == at {
		t.Fatal("proposed without the table")
	}
	h.finalized(l.index, 121, 130) // the proposal must keep the L1 block of the table request
	h.nowMs += 60_000
	// The leader must ignore a stake table that it did not request.
	h.step(l.index, "", hotshot.TableRead{Epoch: 3, L1: types.L1Ref{Number: 120}, Table: types.Hash{1}})
	h.answerTableRead(l.index, types.Hash{9})
	b := l.record.Proposed
	if b.Slot != at || b.Header.NextTable != (types.Hash{9}) || b.Header.L1.Number != 120 || b.Header.PayloadSize != 3 {
		t.Fatalf("proposed %+v", b.Header)
	}
	if votes(l)[len(votes(l))-1].Slot != at {
		t.Fatal("no vote for its own root")
	}
}

// Before it votes for a block that fixes a future stake table, a node reads that table itself. It rejects a different
// table, and an L1 block that is too old or unknown.
func TestRootVoterReadsTheTableItself(t *testing.T) {
	table := types.Hash{9}
	for name, c := range map[string]struct {
		before func(h *cluster, i types.OperatorIndex)
		answer types.Hash
		voted  bool
		reason verify.Reason
	}{
		"the same table":   {nil, table, true, ""},
		"another table":    {nil, types.Hash{8}, false, verify.HeaderTable},
		"no answer yet":    {nil, types.Hash{}, false, ""},
		"64 blocks behind": {func(h *cluster, i types.OperatorIndex) { h.finalized(i, 121, 184) }, table, true, ""},
		"65 blocks behind": {func(h *cluster, i types.OperatorIndex) { h.finalized(i, 121, 185) }, table, false, ""},
		"sees another branch": {func(h *cluster, i types.OperatorIndex) {
			h.step(i, "", hotshot.L1Finalized{L1: []types.L1Ref{{Number: 500}}})
		}, table, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			h, l := newRootCluster(t)
			h.answerBuild(l.index, 3)
			h.answerTableRead(l.index, table)
			voter := (l.index + 2) % 4
			if c.before != nil {
				c.before(h, voter)
			}
			n := len(votes(h.nodes[voter]))
			h.deliver()
			if len(votes(h.nodes[voter])) != n {
				t.Fatal("voted before it read")
			}
			h.answerTableRead(voter, c.answer)
			// A duplicate response must have no effect.
			h.step(voter, "", hotshot.TableRead{Epoch: 2, L1: l.record.Proposed.Header.L1, Table: c.answer})
			r := h.nodes[voter]
			if got := len(votes(r)) > n; got != c.voted {
				t.Fatalf("voted %v", got)
			}
			if c.reason != "" && !slices.Contains(r.reasons, c.reason) {
				t.Fatalf("rejected for %v", r.reasons)
			}
		})
	}
}

func TestBeaconOutputWithoutInputIsRejected(t *testing.T) {
	h, l := newRootCluster(t)
	h.answerBuild(l.index, 3)
	h.answerTableRead(l.index, types.Hash{9})
	h.deliveries = nil
	b, err := types.DecodeBlock(types.EncodeBlock(l.record.Proposed))
	if err != nil {
		t.Fatal(err)
	}
	e := h.onEvaluateBeacon(hotshot.EvaluateBeacon{Epoch: 2, Input: types.Hash{1}}).(hotshot.BeaconEvaluated)
	r, err := beacon.DecodeResult(e.Result)
	if err != nil {
		t.Fatal(err)
	}
	b.Beacon, b.Header.BeaconOutput, b.Header.BeaconProof = beacon.Output{Input: e.Input, Result: r}.Encode(),
		r.OutputHash(), r.ProofHash()
	voter := (l.index + 2) % 4
	h.receive(l.index, voter, &types.ProposalMsg{Block: b})
	if r := h.nodes[voter]; !slices.Contains(r.reasons, verify.HeaderBeacon) {
		t.Errorf("rejected for %v", r.reasons)
	}
}

// The first leader that has a dealing (the shared secret) of the next epoch's common coin puts its hash in a header. A
// voter without that dealing requests it before it votes (Rule R10).
func TestCoinDealingIsNamedByOneHeader(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(epochBlocks + 2)
	// Only epoch 2 needs a jointly generated common coin, because epochs 0 and 1 use the genesis seed.
	if deals := h.nodes[0].deals; !slices.Equal(deals, []types.Epoch{2}) {
		t.Fatalf("dealt for %v", deals)
	}
	h.deliverAll()
	l := h.leader()
	voter := h.nodes[(l.index+2)%4]
	one, other := types.Hash{1}, types.Hash{2}
	h.step(l.index, "", hotshot.CoinDealt{Epoch: 3, Coin: other}) // the wrong epoch
	h.step(l.index, "", hotshot.CoinDealt{Epoch: 2, Coin: one})
	h.step(voter.index, "", hotshot.CoinDealt{Epoch: 2, Coin: other})
	h.answerBuild(l.index, 3)
	if got := l.record.Proposed.Header.CoinSeed; got != one {
		t.Fatalf("named %s", got)
	}
	n := len(votes(voter))
	h.deliver()
	if want := []hotshot.FetchDealing{{Epoch: 2, Coin: one, By: l.index}}; len(votes(voter)) != n ||
		!slices.Equal(voter.dealingFetches, want) {
		t.Fatalf("voted for a coin that it does not have, or asked for %v", voter.dealingFetches)
	}
	for i := range h.nodes {
		h.step(types.OperatorIndex(i), "", hotshot.CoinDealt{Epoch: 2, Coin: one})
	}
	if len(votes(voter)) == n {
		t.Fatal("no vote")
	}
	h.run(2*epochBlocks + 2)
	h.wantAgreement()
	named := map[types.Epoch]int{}
	for _, d := range h.nodes[0].decided {
		if !d.Block.Header.CoinSeed.IsZero() {
			named[d.Block.Slot.Epoch]++
		}
	}
	opened := h.nodes[0].openEpochs[1].Plan
	if len(named) != 1 || named[1] != 1 || opened.Epoch != 2 || opened.Coin != one || opened.CoinSeed.IsZero() {
		t.Fatalf("named %v, opened %+v", named, opened)
	}
}

// Byzantine leaders name many dealings (shared secrets of a common coin) that do not exist. A voter must still request
// the dealing of an honest proposer in a fallback era, because it proposes only once and the era cannot end without it
// (Rule R10).
func TestInvalidDealingsDoNotDisplaceHonestOne(t *testing.T) {
	h := newClusterOf(t, 4, 160, nil)
	h.silent = true
	h.startEpochs()
	h.run(160 + 2)
	const honest, voter = 1, 2
	for view := range byte(140) {
		h.deliverAll()
		l := h.leader()
		h.answerBuild(l.index, 3)
		if l.index == honest || l.index == voter {
			continue
		}
		b, err := types.DecodeBlock(types.EncodeBlock(l.record.Proposed))
		if err != nil {
			t.Fatal(err)
		}
		b.Header.CoinSeed = types.Hash{1, view}
		h.receive(l.index, voter, &types.ProposalMsg{Block: b})
	}
	h.deliverAll()
	for h.leader().index != honest {
		h.answerBuild(h.leader().index, 3)
		h.deliverAll()
	}
	h.step(honest, "", hotshot.CoinDealt{Epoch: 2, Coin: types.Hash{2}})
	h.answerBuild(honest, 3)
	h.deliverAll()
	if !slices.ContainsFunc(h.nodes[voter].dealingFetches, func(f hotshot.FetchDealing) bool {
		return f.Coin == types.Hash{2}
	}) {
		t.Fatalf("asked for %d coins, and not for the honest one's", len(h.nodes[voter].dealingFetches))
	}
}

func TestCoinDealingIsRejectedInEpochZeroOrIfRepeated(t *testing.T) {
	for epoch := range types.Epoch(2) {
		h := newEpochCluster(t, 4, nil)
		h.run(types.Height(epoch)*epochBlocks + 2)
		for i := range h.nodes {
			h.step(types.OperatorIndex(i), "", hotshot.CoinDealt{Epoch: epoch + 1, Coin: types.Hash{1}})
		}
		h.run(types.Height(epoch)*epochBlocks + 6)
		h.deliverAll()
		l := h.leader()
		h.answerBuild(l.index, 3)
		h.deliveries = nil
		b, err := types.DecodeBlock(types.EncodeBlock(l.record.Proposed))
		if err != nil || !b.Header.CoinSeed.IsZero() {
			t.Fatalf("%v, coin %s", err, b.Header.CoinSeed)
		}
		b.Header.CoinSeed = types.Hash{1}
		voter := (l.index + 2) % 4
		h.receive(l.index, voter, &types.ProposalMsg{Block: b})
		if r := h.nodes[voter]; !slices.Contains(r.reasons, verify.HeaderFields) {
			t.Errorf("epoch %d: rejected for %v", epoch, r.reasons)
		}
	}
}

func TestBeaconInputIsValidIfRootChildSkipsAView(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	root := h.cfg.Params.Root(0)
	for h.nodes[0].height() < root {
		h.deliverAll()
		l := h.leader()
		if b := h.blockOf(l.build.Parent); b != nil && b.Height == root && b.Slot.View+1 == l.Rank().View {
			h.fireAll() // the leader of the block after the one that fixes the stake table is too slow
			continue
		}
		h.answerBuild(l.index, 3)
	}
	h.run(epochBlocks + 2)
	h.wantAgreement()
	for _, d := range h.nodes[0].decided {
		if b := d.Block; b.Height == root+1 {
			if b.TC == nil || b.Words.Justify.View+1 == b.Slot.View || b.Header.BeaconInput != beacon.Input(&b.Cert) {
				t.Fatalf("child of the root at %s, justify %s, input %s", b.Slot, b.Words.Justify, b.Header.BeaconInput)
			}
		}
	}
}

func TestExpiredTableAllowsOnlyEmptyBlocks(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(epochBlocks + 2) // the table of epoch 1 expires 1,000 L1 blocks after the genesis
	h.deliverAll()
	l := h.leader()
	voter := (l.index + 2) % 4
	var refs []types.L1Ref
	for n := uint64(121); n <= 1101; n++ {
		refs = append(refs, types.L1Ref{Number: n, Hash: types.Hash{byte(n)}})
	}
	n := len(votes(h.nodes[voter]))
	h.step(voter, "", hotshot.L1Finalized{L1: refs[:len(refs)-1]}) // 1100 is the last block before the expiry
	h.answerBuild(l.index, 3)
	h.deliverAll()
	if len(votes(h.nodes[voter])) != n+1 {
		t.Fatal("no vote at the last block")
	}
	voted := l.record.Proposed.Height
	for i := range h.nodes {
		h.step(types.OperatorIndex(i), "", hotshot.L1Finalized{L1: refs})
	}
	l = h.leader()
	h.answerBuild(l.index, 3) // The leader requested this payload before the stake table expired.
	h.deliver()
	for i, r := range h.nodes {
		if r != l && votes(r)[len(votes(r))-1].Slot == l.record.Proposed.Slot {
			t.Fatalf("node %d voted for a payload", i)
		}
	}
	for h.nodes[0].Rank().Epoch == 1 {
		h.deliverAll()
		h.answerFetches()
		for _, r := range h.nodes {
			r.build = nil
		}
		h.nowMs += 40_000
		top := h.leader().Rank()
		before := h.leader()
		if before.timers[hotshot.TimerPropose].Slot.Rank() == top && (before.record.Proposed == nil ||
			before.record.Proposed.Slot.Rank() != top) {
			h.fire(before.index, hotshot.TimerPropose)
		} else {
			h.fireAll()
		}
		for i, r := range h.nodes {
			if r.build != nil && r.build.Slot.Epoch == 1 {
				t.Fatalf("node %d asks for a payload", i)
			}
		}
	}
	h.wantAgreement()
	for _, d := range h.nodes[0].decided {
		if d.Block.Height > voted && d.Block.Header.PayloadSize > 0 {
			t.Fatalf("height %d orders %d bytes", d.Block.Height, d.Block.Header.PayloadSize)
		}
	}
}
