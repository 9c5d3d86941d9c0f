package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// runToEpochEnd runs until the last block of epoch 0 is certified, and leaves no message queued.
func (cl *cluster) runToEpochEnd() {
	cl.t.Helper()
	cl.startEpochs()
	cl.run(epochBlocks - 6)
	for range 100 {
		cl.deliverAll()
		l := cl.leader()
		cl.answerBuild(l.index, 3)
		if b := l.record.Proposed; b.Height == epochBlocks && !b.Closing() {
			for range 3 {
				// Deliver the epoch's last block, its votes, and the empty closing block that follows it and carries
				// its certificate.
				cl.deliver()
			}
			cl.deliveries = nil
			return
		}
	}
	cl.t.Fatal("the epoch does not end")
}

// handOverFromFallback starts a fallback era right after the epoch's last block, so that the proof that the block is
// final (the handover) comes from the fallback.
func handOverFromFallback(h *cluster) {
	h.runToEpochEnd()
	h.timeOutEra(0, 1, 2, 3)
	h.deliverAll()
	h.runLanes()
	if kept := h.nodes[0].handOvers; len(kept) != 1 || kept[0].HandOver.Coin == nil ||
		kept[0].HandOver.Second.Slot.Era != 1 {
		h.t.Fatalf("no hand-over out of era 1: %s", h.heights())
	}
	h.run(epochBlocks + 4)
	h.wantAgreement()
}

// If an epoch ends in a fallback era, the proof of its end includes the common coin, and the next epoch starts at era 0
// (Rule R12).
func TestHandOverFromFallbackEra(t *testing.T) {
	h := newClusterOf(t, 4, epochBlocks, nil)
	h.silent = true
	handOverFromFallback(h)
	for i, r := range h.nodes {
		if got := r.Rank(); got.Epoch != 1 || got.Era != 0 || len(r.record.Coins) != 0 {
			t.Fatalf("node %d in %s with %d coins", i, got, len(r.record.Coins))
		}
		for _, d := range r.decides {
			if last := d.Blocks[len(d.Blocks)-1].Block; last.Height == epochBlocks && d.Child != nil {
				t.Fatal("a lane's pair shown to outsiders")
			}
		}
	}
}

// secondLaneBlock returns the second block of a lane (one operator's chain in a fallback era), on a certificate that
// the test makes up.
func (cl *cluster) secondLaneBlock(lane types.Lane) *types.Block {
	parent := cl.nodes[0].stored[cl.nodes[0].record.HighQC.Block]
	first := &types.Block{Words: types.Words{Slot: types.Slot{Era: 1, View: 1, Lane: lane},
		Height: parent.Height + 1, Parent: parent.Hash(), Justify: parent.Slot}}
	cert := types.QC{Slot: first.Slot, Block: first.Hash(), Justify: parent.Slot.Rank(),
		Signers: types.NewBitmap(0, 1, 2)}
	return &types.Block{Words: types.Words{Slot: types.Slot{Era: 1, View: 2, Lane: lane}, Height: parent.Height + 2,
		Parent: cert.Block, Justify: cert.Slot,
		Header: types.Header{Proposer: types.OperatorIndex(lane - 1), Payload: cl.genesis.Header.Payload,
			Flags: cl.flags()}}, Cert: cert}
}

// coinOf returns the common coin of a fallback era.
func (cl *cluster) coinOf(era types.Era) *types.CoinMsg {
	return &types.CoinMsg{Coin: types.CoinCert{Era: era, Lane: cl.elected(era), Signers: types.NewBitmap(0, 1, 2),
		Sigs: make([]types.Signature, 1)}}
}

// beginEra1 decides three blocks, and then makes all nodes give up on the leaders, which starts the first fallback era.
func (cl *cluster) beginEra1() {
	cl.startEpochs()
	cl.run(3)
	cl.deliveries = nil
	cl.timeOutEra(0, 1, 2, 3)
	cl.deliverAll()
}

// restartWith restarts node 0 with a modified safety record.
func (cl *cluster) restartWith(change func(*hotshot.Record)) {
	record := *cl.nodes[0].record
	change(&record)
	cl.nodes[0].record = &record
	cl.restart(0)
	cl.step(0, "", hotshot.Start{})
}

// eraMutants break the rules of fallback eras.
var eraMutants = map[string]ruleMutant{
	"unendorsed lane":            {hotshot.UnendorsedLane, func(h *cluster) { unendorsedLane(h, false) }},
	"two coins":                  {hotshot.TwoCoins, oneCoinAnEra},
	"hand-over without coins":    {hotshot.TwoCoins, handOverFromFallback},
	"elected lane QC not merged": {hotshot.LaneNotMerged, electedLaneIsMerged},
	"lane-2 vote counted":        {hotshot.LaneTwoCounts, secondLaneVotesWaitForTheCoin},
	"two votes in a lane":        {hotshot.LaneTwice, oneVoteALaneSlot},
	"no era-entry TC":            {hotshot.NoEntryTC, erasOpenWithACertificate},
}

func TestScriptsDetectFallbackMutants(t *testing.T) {
	for name, m := range eraMutants {
		t.Run(name, m.dies)
	}
}

// Starting with protocol 4, a node needs the elected lane of each earlier era (Rule R14), which hides these two mutants
// from their scripts. The rules that they break are the only protection in earlier protocols.
func TestScriptsDetectFallbackMutantsWithoutElectedLanes(t *testing.T) {
	for name, m := range map[string]ruleMutant{
		"any lane":                       {hotshot.AnyLane, func(h *cluster) { unendorsedLane(h, true) }},
		"tables cleared before the coin": {hotshot.TablesCleared, certificatesOutlastTheirEra},
	} {
		t.Run(name, func(t *testing.T) { m.diesUnder(t, types.ProtocolKeptTable) })
	}
}

// unendorsedLane sends a certificate of an operator's fallback chain (lane) that the common coin does not elect, before
// the coin or after it.
func unendorsedLane(h *cluster, coinFirst bool) {
	h.beginEra1()
	cert := h.secondLaneBlock(h.elected(1)%4 + 1).Cert
	if !coinFirst {
		h.receive(1, 0, &types.QCMsg{QC: cert})
	}
	h.receive(1, 0, h.coinOf(1))
	h.receive(1, 0, &types.QCMsg{QC: cert})
	entry := timeoutCert(0, types.HandOverQC(0, h.genesis.Hash()))
	entry.Era = 2
	h.receive(1, 0, &types.TCMsg{TC: *entry})
	h.fire(0, hotshot.TimerView)
	for _, s := range timeouts(h.nodes[0]) {
		if s.High.Era == 1 {
			h.t.Fatalf("gave %d/%d up naming %s, of a lane that is not elected", s.Era, s.View, s.High)
		}
	}
	if n := len(timeouts(h.nodes[0])); n < 3 {
		h.t.Fatalf("%d timeouts", n)
	}
}

func oneCoinAnEra(h *cluster) {
	h.beginEra1()
	h.runLanes()
	h.run(8)
	h.wantAgreement()
}

func electedLaneIsMerged(h *cluster) {
	h.beginEra1()
	b := h.secondLaneBlock(h.elected(1))
	h.answerLaneBuilds()
	h.deliveries = nil
	h.restartWith(func(r *hotshot.Record) {
		// The safety record shows that the node voted for the second block of this fallback chain before it crashed.
		r.LaneQCs = []types.QC{b.Cert}
		r.LaneVotes = append(r.LaneVotes, types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Words.Justify.Rank()})
	})
	h.receive(1, 0, h.coinOf(1))
	if got := h.nodes[0].record; got.HighQC.Slot != b.Cert.Slot || got.Timeout.Body.High != b.Cert.Rank() {
		h.t.Fatalf("entered era 2 with %s", got.HighQC.Slot)
	}
}

func certificatesOutlastTheirEra(h *cluster) {
	h.beginEra1()
	b := h.secondLaneBlock(h.elected(1))
	h.answerLaneBuilds()
	h.restartWith(func(r *hotshot.Record) { r.LaneQCs = []types.QC{b.Cert} })
	h.receive(1, 0, h.coinOf(3))
	if got := h.nodes[0].Rank().Era; got != 1 {
		h.t.Fatalf("in era %d, without the certificate that the coin of era 1 elects", got)
	}
}

func secondLaneVotesWaitForTheCoin(h *cluster) {
	h.beginEra1()
	for range 2 {
		h.answerLaneBuilds()
		h.deliver()
		h.deliver()
		h.deliver()
	}
	r := h.nodes[3].record
	if len(r.LaneQCs) == 0 || r.Era != 1 {
		h.t.Fatalf("recorded %d lane certificates in era %d", len(r.LaneQCs), r.Era)
	}
	if r.HighestJustify.Era == 1 {
		h.t.Fatalf("highest justify %s before the coin", r.HighestJustify)
	}
}

func oneVoteALaneSlot(h *cluster) {
	h.beginEra1()
	h.answerLaneBuilds()
	for _, l := range h.deliveries {
		p, ok := l.msg.(*types.ProposalMsg)
		if !ok || l.from != 2 || l.to != 0 {
			continue
		}
		other, err := types.DecodeBlock(types.EncodeBlock(p.Block))
		if err != nil {
			h.t.Fatal(err)
		}
		other.Header.TimestampMs++
		h.receive(2, 0, p)
		h.receive(2, 0, &types.ProposalMsg{Block: other})
		for range 8 {
			h.receive(2, 0, p)
		}
	}
	if len(votes(h.nodes[0])) < 2 {
		h.t.Fatalf("votes %v", votes(h.nodes[0]))
	}
	h.wantNoDoubleSign(0)
}

func erasOpenWithACertificate(h *cluster) {
	h.beginEra1()
	h.runLanes()
	r := h.nodes[0]
	for i := range h.nodes { // all nodes except node 0 advance
		h.nodes[i].disconnected = i != 0
	}
	parent := h.decidedAt(3)
	b := &types.Block{Words: types.Words{Slot: types.Slot{Era: 2, View: 1}, Height: parent.Height + 1,
		Parent: parent.Hash(), Justify: parent.Slot,
		Header: types.Header{Proposer: 1, Payload: h.genesis.Header.Payload, Flags: h.flags()}}, Cert: certOf(parent)}
	n := len(votes(r))
	h.receive(1, 0, &types.ProposalMsg{Block: b})
	if !slices.Contains(r.reasons, verify.NotJustified) || len(votes(r)) != n {
		h.t.Fatalf("a block without the certificate that opens its era: %v", r.reasons)
	}
}

// decidedAt returns the decided block at a height.
func (cl *cluster) decidedAt(height types.Height) *types.Block {
	return cl.nodes[0].decided[height-1].Block
}
