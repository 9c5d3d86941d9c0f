package contracts_test

import (
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
)

// resumption returns the statement that restarts the light client from the block at a height, with the stake tables of
// its epoch and the next.
func (c *chain) resumption(height avs.Height, table, next *committee.Committee) avs.Resume {
	b := c.to(height)
	return avs.Resume{
		Epoch: params.EpochOf(height), Height: height, Block: b.Hash(), TreeRoot: b.Header.TreeRoot,
		Table: table.Commitment(), NextTable: next.Commitment(), L1: c.w.l1Ref(1),
	}
}

func (c *chain) resume(snapshot *committee.Committee, r avs.Resume,
	absent ...avs.OperatorIndex) (*types.Transaction, error) {
	c.w.t.Helper()
	signers, sig := c.sign(snapshot, r, absent...)
	call, err := calldata.Resume(c.w.domain, snapshot, r, signers, sig)
	must(c.w.t, err)
	return c.w.resume(call, r)
}

// resume submits a signed Resume, with a consistency proof if the light client requires one.
func (w *fixture) resume(call calldata.ResumeCall, r avs.Resume) (*types.Transaction, error) {
	if w.strict {
		resumed := w.built[r.Block]
		e := w.withProofs(bindings.LightClientCommit{Parent: calldata.Words(&resumed)})
		return w.light.ResumeFrom(w.owner, call.Resumption, call.Certificate, e.previous, e.list[0].Parent, e.paths[0])
	}
	return w.light.Resume(w.owner, call.Resumption, call.Certificate)
}

// snapshot has the light client record the current stake of these operators, and returns it as a stake table.
func (w *fixture) snapshot(operators ...operator) *committee.Committee {
	w.t.Helper()
	tx, err := withMargin(w.owner, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return w.light.Snapshot(o, addresses(operators))
	})
	w.sent("snapshot", tx, err)
	sealed, err := w.light.SealedSnapshot(w.call())
	must(w.t, err)
	return w.tableFromEvents(sealed.Id, avs.Hash{})
}

// forgedResumes lists ways to make the statement that restarts the light client invalid before a quorum signs it. The
// latest final height is 3.
var forgedResumes = map[string]struct {
	change func(*avs.Resume)
	want   string
}{
	"below the final height":        {func(r *avs.Resume) { r.Height, r.Epoch = 2, 0 }, "NotNewer"},
	"another block at that height":  {func(r *avs.Resume) { r.Height, r.Epoch = 3, 0 }, "NotNewer"},
	"another epoch than the height": {func(r *avs.Resume) { r.Epoch++ }, "HeightOutsideEpoch"},
	"no table":                      {func(r *avs.Resume) { r.NextTable = avs.Hash{} }, "UnknownEpoch"},
	"another L1":                    {func(r *avs.Resume) { r.L1.Hash = avs.Hash{1} }, "WrongL1Block"},
}

// After all stake tables have expired, only a quorum of the current stake can restart the light client.
func TestResumeRequiresQuorumOfSnapshot(t *testing.T) {
	t.Run("Strict", func(t *testing.T) { testResumeRequiresQuorum(t, startedChain) })
	t.Run("Plain", func(t *testing.T) { testResumeRequiresQuorum(t, plainChain) })
}

func testResumeRequiresQuorum(t *testing.T, start func(testing.TB, ...int64) (*fixture, *chain)) {
	w, c := start(t, 100, 100, 100, 100)
	c.tableFor(2, 4)
	tx, err := w.post(c.at(3))
	w.sent("checkpoint", tx, err)
	operators := c.operators()
	snapshot := w.snapshot(operators...)
	r := c.resumption(40, c.tableFor(2, 5), c.tableFor(3, 6))
	tx, err = c.resume(snapshot, r)
	w.wantRevert("NotExpired", tx, err)

	must(t, w.l1.Mine(delay/2+1))
	tx, err = w.post(c.at(5))
	w.wantRevert("TableExpired", tx, err)
	must(t, w.l1.Mine(260))
	tx, err = c.resume(snapshot, r)
	w.wantRevert("SnapshotExpired", tx, err)
	snapshot = w.snapshot(operators...)
	r.L1 = w.l1Ref(1)

	for name, f := range forgedResumes {
		forged := r
		f.change(&forged)
		if _, err := c.resume(snapshot, forged); err == nil || revertName(err) != f.want {
			t.Errorf("%s: %v, want %s", name, err, f.want)
		}
	}
	tx, err = c.resume(snapshot, r, 0, 1) // Only half of the stake signs.
	w.wantRevert("QuorumMissing", tx, err)
	_, sig := c.sign(snapshot, avs.Vote{Block: r.Block})
	call, err := calldata.Resume(w.domain, snapshot, r, avs.NewBitmap(0, 1, 2, 3), sig)
	must(t, err)
	tx, err = w.resume(call, r)
	w.wantRevert("InvalidSignature", tx, err)

	tx, err = c.resume(snapshot, r, 3)
	t.Logf("gas: resume %d", w.sent("resume", tx, err).GasUsed)
	w.wantTable(2, c.later[2], r.L1.Number)
	w.wantTable(3, c.later[3], r.L1.Number)
	w.wantNextRoot(2)
	if got, err := w.light.Finalized(w.call()); err != nil || got.Height != 40 || got.BlockHash != r.Block ||
		got.Epoch != 2 {
		t.Fatalf("finalized %+v, %v", got, err)
	}
	tx, err = c.resume(snapshot, r)
	w.wantRevert("NotExpired", tx, err)

	// After the restart, the light client accepts finality proofs again. A skipped epoch counts as expired, and a
	// future epoch does not.
	c.tableFor(4, 4)
	tx, err = w.post(c.at(42))
	w.sent("checkpoint after the resume", tx, err)
	if age, err := w.light.EpochAge(w.call(), 9); err != nil || age.Known || age.Expires == 0 {
		t.Errorf("an epoch to come: %+v, %v", age, err)
	}
}

// The light client records the operators' stake in a snapshot that spans several transactions. An operator that leaves
// or joins meanwhile neither stalls the snapshot nor is omitted from it.
func TestSnapshotHandlesMembershipChanges(t *testing.T) {
	w := newFixture(t, 1)
	var all []operator
	for i := range 4 {
		all = append(all, w.enroll(i+1, 100))
	}
	mark := func(list ...operator) {
		tx, err := w.light.Snapshot(w.owner, addresses(list))
		w.sent("chunk", tx, err)
	}
	sealed := func() bool { s, err := w.light.SealedSnapshot(w.call()); must(t, err); return s.L1Block != 0 }
	mark(all[0])
	w.leave(all[0]) // The snapshot has already processed this operator.
	w.leave(all[1]) // The snapshot has not processed this operator yet.
	late := w.enroll(5, 100)
	mark(all[2])
	mark(all[3])
	if sealed() {
		t.Fatal("sealed without two operators whose stake counts")
	}
	mark(late)
	if sealed() {
		t.Fatal("sealed without an operator that left after the opening")
	}
	mark(all[1])
	if !sealed() {
		t.Fatal("not sealed with everybody marked")
	}
	// The next snapshot contains only the remaining members.
	must(t, w.l1.Mine(1))
	tx, err := w.light.Snapshot(w.owner, addresses([]operator{all[0]}))
	w.wantRevert("NotMember", tx, err)
	if table := w.snapshot(all[2], all[3], late); table.N() != 3 {
		t.Fatalf("%d rows", table.N())
	}
}
