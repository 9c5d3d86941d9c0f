package hotshot_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// storyFailure is the panic value with which a scripted test reports a violated invariant.
type storyFailure string

// panickingTB turns a test failure into a storyFailure, so that a test can expect it.
type panickingTB struct{ testing.TB }

func (panickingTB) Fatal(args ...any) { panic(storyFailure(fmt.Sprint(args...))) }
func (panickingTB) Fatalf(format string, args ...any) {
	panic(storyFailure(fmt.Sprintf(format, args...)))
}

// brokenBy runs a script with changed rules and returns its failure message, or "" if it passed.
func brokenBy(t *testing.T, change func(*hotshot.Rules, hotshot.Config), story func(h *cluster)) (why string) {
	return brokenUnder(t, types.ProtocolLatest, change, story)
}

// brokenUnder is like brokenBy, and also sets the protocol.
func brokenUnder(t *testing.T, p types.Protocol, change func(*hotshot.Rules, hotshot.Config),
	story func(h *cluster)) (why string) {
	h := newClusterWith(t, 4, epochBlocks, nil, p)
	h.t, h.silent = panickingTB{t}, true
	if change != nil {
		h.newMachine = hotshot.Broken(change)
	}
	for i := range h.nodes {
		h.nodes[i] = h.open(types.OperatorIndex(i), hotshot.DiskState{Record: hotshot.NewRecord(h.genesis.Hash())},
			h.newTableSet())
	}
	defer func() {
		if d, ok := recover().(storyFailure); ok {
			why = string(d)
		}
	}()
	story(h)
	return ""
}

// wantNoDoubleSign fails if an honest key signed two statements for one slot.
func (cl *cluster) wantNoDoubleSign(i types.OperatorIndex) {
	votes, proposals := map[types.Slot]types.Vote{}, map[types.Slot]types.Proposal{}
	for _, s := range cl.nodes[i].signed {
		switch s := s.(type) {
		case types.Vote:
			if o, again := votes[s.Slot]; again && o != s {
				cl.t.Fatalf("two votes at %s", s.Slot)
			}
			votes[s.Slot] = s
		case types.Proposal:
			if o, again := proposals[s.Slot]; again && o != s {
				cl.t.Fatalf("two proposals at %s", s.Slot)
			}
			proposals[s.Slot] = s
		}
	}
}

// ruleMutant is a broken rule, together with a script that detects it.
type ruleMutant struct {
	change func(*hotshot.Rules, hotshot.Config)
	story  func(h *cluster)
}

// dies checks that the script passes with the real rules and fails with the broken one.
func (m ruleMutant) dies(t *testing.T) { m.diesUnder(t, types.ProtocolLatest) }

// diesUnder is like dies, but breaks the rule under protocol p. The real rules must pass under every protocol.
func (m ruleMutant) diesUnder(t *testing.T, p types.Protocol) {
	for each := types.ProtocolBase; each <= types.ProtocolLatest; each++ {
		if why := brokenUnder(t, each, nil, m.story); why != "" {
			t.Fatalf("under the rules of protocol %d: %s", each, why)
		}
	}
	why := brokenUnder(t, p, m.change, m.story)
	if why == "" {
		t.Fatal("the mutant lives")
	}
	t.Log(why)
}

var steadyMutants = map[string]ruleMutant{
	"QC view unchecked": {hotshot.ViewUnchecked, func(h *cluster) {
		h.start()
		b1 := h.child(1, h.genesis, h.tree(), nil)
		b2 := h.child(2, b1, h.tree(b1), nil)
		h.propose(0, b1)
		h.propose(0, b2)
		h.receive(1, 0, &types.QCMsg{QC: certOf(b2)})
		h.propose(0, h.child(3, b1, h.tree(b1), nil))
		if n := len(votes(h.nodes[0])); n != 2 {
			h.t.Fatalf("%d votes, one for a block whose certificate is two views old, with no reason for the gap",
				n)
		}
	}},
	"hand-over ranked by its pair": {hotshot.RankedByPair, func(h *cluster) {
		h.startEpochs()
		h.run(epochBlocks + 3)
		h.wantAgreement()
	}},
	"closing block taken for the chain": {hotshot.ClosingInChain, closeEpochAfterFailedView},
	"gap commit":                        {hotshot.GapCommit, closeEpochAfterFailedView},
	"hand-over not kept in the record": {hotshot.HandOverUnrecorded, func(h *cluster) {
		h.startEpochs()
		h.run(epochBlocks + 3)
		h.restart(1)
		h.step(1, "", hotshot.Start{})
	}},
	"proposal not recorded": {hotshot.ProposalUnrecorded, func(h *cluster) {
		h.start()
		h.answerBuild(1, 3)
		h.restart(1)
		h.step(1, "", hotshot.Start{})
		if b := h.nodes[1].build; b != nil {
			h.answerBuild(1, 4)
		}
		h.wantNoDoubleSign(1)
	}},
	"high QC not raised by a vote": {hotshot.HighNotRaised, func(h *cluster) {
		h.start()
		b1 := h.child(1, h.genesis, h.tree(), nil)
		h.propose(0, b1)
		h.propose(0, h.child(2, b1, h.tree(b1), nil))
		h.fire(0, hotshot.TimerView)
		if got := timeouts(h.nodes[0]); len(got) != 1 || got[0].High != (types.Rank{View: 1}) {
			h.t.Fatalf("gave up %v", got)
		}
	}},
	"lost record": {hotshot.ReturnAtOnce, func(h *cluster) {
		h.start()
		h.propose(0, h.child(1, h.genesis, h.tree(), nil))
		signed := h.nodes[0].signed
		h.nodes[0] = h.open(0, hotshot.DiskState{}, h.newTableSet())
		h.nodes[0].signed = signed
		h.step(0, "", hotshot.Start{})
		h.step(0, "", hotshot.RecordRecovery{Max: types.Rank{View: 1}})
		other := h.child(1, h.genesis, h.tree(), nil)
		other.Header.TimestampMs++
		h.propose(0, other)
		h.wantNoDoubleSign(0)
	}},
}

func TestScriptsDetectSteadyMutants(t *testing.T) {
	for name, m := range steadyMutants {
		t.Run(name, m.dies)
	}
}

// closeEpochAfterFailedView drops the votes for the first empty (closing) block after the epoch's last block, so that
// it takes the next two closing blocks to prove that the epoch has ended.
func closeEpochAfterFailedView(h *cluster) {
	h.startEpochs()
	h.run(epochBlocks - 6)
	for h.nodes[0].Rank().Epoch == 0 {
		h.deliverAll()
		l := h.leader()
		if l.build == nil || l.build.Slot.Rank() != l.Rank() || l.record.Proposed != nil &&
			l.record.Proposed.Slot == l.build.Slot {
			h.fireAll()
			continue
		}
		h.answerBuild(l.index, 3)
		if b := l.record.Proposed; b.Height == epochBlocks && !b.Closing() {
			for range 3 {
				// Deliver the epoch's last block, its votes, and the empty closing block that follows it and carries
				// its certificate.
				h.deliver()
			}
			h.deliveries = nil // drop the votes for the first closing block
			h.fireAll()
		}
	}
	if c := h.nodes[0].handOvers[0].HandOver.Closing; len(c) != 2 {
		h.t.Fatalf("%d closing blocks", len(c))
	}
	h.run(epochBlocks + 2)
	h.wantAgreement()
}

func (cl *cluster) fireAll() {
	for i, r := range cl.nodes {
		if !r.disconnected {
			cl.fire(types.OperatorIndex(i), hotshot.TimerView)
		}
	}
}

func TestRecoveryResumesSigningOnlyAtASafeRank(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(4)
	r := h.open(3, hotshot.DiskState{}, h.newTableSet())
	h.nodes[3] = r
	h.step(3, "", hotshot.Start{})
	h.finalized(3, 100, 120)
	h.step(3, "", hotshot.RecordRecovery{Max: types.Rank{Epoch: 0, View: 9}})
	h.step(3, "", hotshot.RecordRecovery{Max: types.Rank{Epoch: 0, View: 2}}) // a lower rank is ignored
	h.runWithDead(2*epochBlocks-6, 3)
	if len(r.signed) != 0 || r.record != nil {
		t.Fatalf("signed %d, wrote a record %v, in %s", len(r.signed), r.record != nil, r.Rank())
	}
	h.runWithDead(2*epochBlocks+4, 3)
	if r.Rank().Epoch != 2 || len(r.signed) == 0 || r.record == nil {
		t.Fatalf("in %s: signed %d", r.Rank(), len(r.signed))
	}
	h.wantAgreement()
	// A node that lost its safety record never signs unless its peers report how far consensus has advanced.
	h.nodes[3] = h.open(3, hotshot.DiskState{Tip: r.tip, HandOver: r.handOvers[len(r.handOvers)-1]}, r.tables)
	h.step(3, "", hotshot.Start{})
	h.finalized(3, 100, 120)
	h.runWithDead(3*epochBlocks+4, 3)
	if n := len(h.nodes[3].signed); n != 0 {
		t.Fatalf("signed %d", n)
	}
}

// The vault is independent of the state machine, and a statement that it rejects stops the node. The key may have
// signed at the start of the next epoch, even if the others continue this epoch in a later era.
func TestRecoveredNodeSignsOnlyWhatItsVaultAllows(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(3)
	h.deliveries = nil
	r, lostAt := h.open(3, hotshot.DiskState{}, h.newTableSet()), types.Rank{View: 20}
	h.nodes[3] = r
	h.step(3, "", hotshot.Start{})
	h.finalized(3, 100, 120)
	h.step(3, "", hotshot.RecordRecovery{Max: lostAt})
	r.disconnected = true
	h.timeOutEra(0, 1, 2)
	h.deliverAll()
	h.runLanes()
	r.disconnected = false
	h.runWithDead(2*epochBlocks+4, 3)

	protection := recoveringVault(t, lostAt)
	for _, v := range votes(r) {
		var err error
		if protection, err = protection.With(v); err != nil {
			t.Fatal(err)
		}
	}
	if len(votes(r)) == 0 {
		t.Errorf("the node has not voted in %s", r.Rank())
	}
}

// A node that resumes in era 2 of the next epoch must report a QC that its vault accepts in a timeout.
func TestRecoveredNodeResumesAfterFallbackOfNextEpoch(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	r, lostAt := h.open(3, hotshot.DiskState{}, h.newTableSet()), types.Rank{View: 20}
	h.run(3)
	h.nodes[3] = r
	h.step(3, "", hotshot.Start{})
	h.finalized(3, 100, 120)
	h.step(3, "", hotshot.RecordRecovery{Max: lostAt})
	h.runWithDead(epochBlocks+2, 3)
	h.deliveries, r.disconnected = nil, true
	h.timeOutEra(0, 1, 2)
	h.deliverAll()
	h.runLanes()
	r.disconnected = false
	h.runWithDead(h.nodes[0].height()+3, 3)
	h.fire(3, hotshot.TimerView)
	if at := r.Rank(); at.Epoch != 1 || at.Era != 2 || len(votes(r)) == 0 {
		t.Fatalf("%d votes in %s", len(votes(r)), at)
	}
	if _, err := recoveringVault(t, lostAt).WithRecord(hotshot.EncodeRecord(r.record), r.signed...); err != nil {
		t.Error(err)
	}
	if len(timeouts(r)) == 0 {
		t.Error("the node has signed no timeout")
	}
}

// recoveringVault returns the state of a vault whose record was lost at the given rank.
func recoveringVault(t *testing.T, lostAt types.Rank) vault.Protection {
	key, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 1))
	if err != nil {
		t.Fatal(err)
	}
	v, err := vault.Observe(t.TempDir(), key, types.Domain{})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(v.Return(lostAt), v.Close()); err != nil {
		t.Fatal(err)
	}
	return v.Protection()
}

// The disk holds blocks of the next epoch, but the decided chain ends in this one. Those blocks must not be decided
// before the proof that this epoch has ended arrives.
func TestRecoveryStartsInTheEpochOfTheDecidedChain(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(epochBlocks + 4)
	r := h.nodes[0]
	for i := range r.decided {
		if r.decided[i].Block.Height == epochBlocks {
			r.tip = &r.decided[i]
		}
	}
	r.record, r.decided = nil, nil
	kept := h.nodes[1].handOvers[0]
	r = h.restart(0)
	h.step(0, "", hotshot.Start{})
	if r.Rank().Epoch != 0 || len(r.decided) != 0 {
		t.Fatalf("in %s, decided %d blocks of an epoch that it is not in", r.Rank(), len(r.decided))
	}
	h.receive(1, 0, kept)
	if r.Rank().Epoch != 1 {
		t.Fatalf("in %s after the hand-over", r.Rank())
	}
}

func TestMayRecover(t *testing.T) {
	m := types.Rank{Epoch: 5, Era: 2, View: 7}
	at := func(e types.Epoch, era types.Era, view types.View) *hotshot.Record {
		return &hotshot.Record{Epoch: e, Era: era, HighQC: types.QC{Slot: types.Slot{Epoch: e, Era: era, View: view}}}
	}
	for name, c := range map[string]struct {
		rec  *hotshot.Record
		want bool
	}{
		"same era":            {at(5, 2, 900), false},
		"fallback after it":   {at(5, 3, 2), false},
		"the era after":       {at(5, 4, 1), false},
		"a fallback later":    {at(5, 5, 1), false},
		"next epoch, era 0":   {at(6, 0, 9), false},
		"next epoch, era 2":   {at(6, 2, 1), true},
		"its hand-over":       {at(6, 0, 0), false},
		"two epochs on":       {at(7, 0, 0), true},
		"an earlier epoch":    {at(4, 8, 9), false},
		"an era before":       {at(5, 0, 9), false},
		"certificate missing": {&hotshot.Record{Epoch: 6, Era: 2, HighQC: types.QC{Slot: types.Slot{Epoch: 6}}}, false},
	} {
		if got := hotshot.MayRecover(c.rec, m); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
