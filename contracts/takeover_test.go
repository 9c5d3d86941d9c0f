package contracts_test

import (
	"errors"
	"math/big"
	"os"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
)

// deployCode deploys a contract. If released is set, it uses the creation code of version 0.2.0 with that name.
func (w *fixture) deployCode(meta *bind.MetaData, released string, args ...any) common.Address {
	w.t.Helper()
	parsed, err := meta.GetAbi()
	must(w.t, err)
	code := meta.Bin
	if released != "" {
		raw, err := os.ReadFile("testdata/0.2.0/" + released + ".hex")
		must(w.t, err)
		code = strings.TrimSpace(string(raw))
	}
	at, tx, _, err := bind.DeployContract(w.owner, *parsed, common.FromHex(code), w.client, args...)
	w.sent("deploy", tx, err)
	return at
}

// nextLightClient deploys a strict light client for the same chain, or else the named one of version 0.2.0, and makes
// the fixture use it. It returns the address of the previous one.
func (w *fixture) nextLightClient(released string) (previous common.Address) {
	w.t.Helper()
	if released != "" {
		return w.nextLightClientOf(bindings.LightClientMetaData, released)
	}
	return w.nextLightClientOf(bindings.StrictLightClientMetaData, "")
}

func (w *fixture) nextLightClientOf(meta *bind.MetaData, released string) (previous common.Address) {
	w.t.Helper()
	p, err := w.light.Parameters(w.call())
	must(w.t, err)
	previous, w.strict = w.lightClientAt, meta == bindings.StrictLightClientMetaData
	w.lightClientAt = w.deployCode(meta, released, w.avsAt, w.core.AllocationManager,
		w.core.DelegationManager, w.core.KeyRegistrar, p, w.owner.From)
	w.light, err = bindings.NewLightClient(w.lightClientAt, w.client)
	must(w.t, err)
	return previous
}

// nextSlasher deploys a slasher for the fixture's light client and makes the fixture use it.
func (w *fixture) nextSlasher(released string) {
	w.t.Helper()
	var err error
	w.slasherAt = w.deployCode(bindings.EquivocationSlasherMetaData, released, w.avsAt, w.core.AllocationManager,
		w.core.DelegationManager, w.lightClientAt, w.treasuryAt, big.NewInt(share))
	w.slasher, err = bindings.NewEquivocationSlasher(w.slasherAt, w.client)
	must(w.t, err)
}

// appoint makes an address the slasher of these operator sets.
func (w *fixture) appoint(slasher common.Address, sets ...uint32) {
	w.t.Helper()
	for _, set := range sets {
		tx, err := w.avs.UpdateSlasher(w.owner, set, slasher)
		w.sent("update the slasher", tx, err)
	}
	must(w.t, w.l1.Mine(2))
}

// checkpointAt posts the checkpoint of a height, and returns a proof that block 1 is final.
func (c *chain) checkpointAt(height avs.Height) bindings.ILightClientBlockProof {
	c.w.t.Helper()
	tx, err := c.w.post(c.at(height))
	c.w.sent("checkpoint", tx, err)
	return calldata.Below(entryOf(c.w.t, c.w, c.leaves[height]).Uint64(), &c.blocks[height],
		avs.TreeProof(c.leaves[:height], 1))
}

// A light client takes over from the released contract, and another one takes over from it. Each continues with the
// next checkpoint, and still answers for everything before.
func TestLightClientTakesOverRunningChain(t *testing.T) {
	w := newFixture(t, 1)
	unstarted := w.nextLightClient("LightClient")
	c := w.run(100, 100, 100, 100)
	for e := avs.Epoch(2); e <= 4; e++ {
		c.tableFor(e, 4)
	}
	_, _, err := certparts.Fit(t.Context(), w.client, w.lightClientAt,
		func() ([]byte, error) { return make([]byte, poster.MaxData+1), nil })
	if !errors.Is(err, certparts.ErrUnsupported) {
		t.Errorf("a large call to the released contract: %v", err)
	}
	proofs := []bindings.ILightClientBlockProof{c.checkpointAt(params.Root(0))}
	for _, height := range []avs.Height{params.Root(1), params.First(2) + 1} {
		proofs = append(proofs, c.checkpointAt(height))
		old := w.light
		previous := w.nextLightClient("")
		tx, err := w.light.TakeOver(signer(t, w.l1, 9), previous, 1)
		w.wantRevert("OwnableUnauthorizedAccount", tx, err)
		tx, err = w.light.TakeOver(w.owner, unstarted, 1)
		w.wantRevert("NotStarted", tx, err)
		tx, err = w.light.TakeOver(w.owner, previous, 1)
		r := w.sent("take over", tx, err)
		t.Logf("gas: takeover %d", r.GasUsed)
		if got, err := w.light.Predecessor(w.call()); err != nil || got.LightClient != previous ||
			got.Height != uint64(height) || got.L1Block != r.BlockNumber.Uint64() {
			t.Errorf("predecessor %+v, %v", got, err)
		}
		w.wantSameState(old)
		for _, p := range proofs {
			w.wantVerified(p, 1, c.leaves[1], true)
		}
		tx, err = w.light.TakeOver(w.owner, previous, 1)
		w.wantRevert("AlreadyStarted", tx, err)
		tx, err = w.light.Start(w.owner, 1)
		w.wantRevert("AlreadyStarted", tx, err)
		tx, err = w.post(c.at(height))
		w.wantRevert("NotNewer", tx, err)
	}
	if entry := c.checkpointAt(params.Root(2)).Entry; entry.Uint64() != 4 {
		t.Errorf("the fourth checkpoint is in entry %d", entry)
	}
	w.wantNextRoot(3)
}

// wantSameState compares the fixture's light client with its predecessor.
func (w *fixture) wantSameState(old *bindings.LightClient) {
	w.t.Helper()
	read := func(light *bindings.LightClient) (state []any) {
		add := func(v any, err error) {
			must(w.t, err)
			state = append(state, v)
		}
		add(light.Finalized(w.call()))
		add(light.NextRoot(w.call()))
		add(light.PROTOCOL(w.call()))
		for e := range uint64(6) {
			add(light.TableOf(w.call(), e))
			add(light.EpochAge(w.call(), e))
		}
		return state
	}
	want := read(old)
	for i, got := range read(w.light) {
		if got != want[i] {
			w.t.Errorf("value %d is %+v, but %+v in the predecessor", i, got, want[i])
		}
	}
}

// If the predecessor has accepted a false block, the successor starts at an earlier block that the owner names. Its
// stake tables have expired by then, so a Resume continues from there.
func TestLightClientTakesOverAtAnchor(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	c.tableFor(2, 4)
	c.checkpointAt(params.Root(0))
	root := c.blocks[params.Root(0)].Header.L1.Number
	anchor := bindings.LightClientAnchor{Height: 20, BlockHash: c.to(20).Hash(), Table: c.table.Commitment(),
		TableL1Block: root, NextTable: c.later[2].Commitment(), NextTableL1Block: root, TrustedEpochs: 1}
	forged := c.fork()
	forged.tableFor(3, 5)
	forged.checkpointAt(params.Root(1))
	must(t, w.l1.Mine(delay/2))

	stranger := w.deployCode(bindings.LightClientMetaData, "", common.Address{1}, w.core.AllocationManager,
		w.core.DelegationManager, w.core.KeyRegistrar, bindings.ILightClientChainParameters{EpochBlocks: 16, RootLag: 1,
			BeaconSteps: 1, MinWeight: 1, MaxPayload: 1, DaDraws: 1, DaPercent: 80}, w.owner.From)
	previous := w.nextLightClient("")
	for _, from := range []common.Address{stranger, w.lightClientAt} {
		tx, err := w.light.TakeOverAt(w.owner, from, anchor, 1)
		w.wantRevert("WrongPredecessor", tx, err)
	}
	trusting := anchor
	trusting.TrustedEpochs = 4
	tx, err := w.light.TakeOverAt(w.owner, previous, trusting, 1)
	w.wantRevert("InvalidAnchor", tx, err)
	tx, err = w.light.TakeOverAt(w.owner, previous, anchor, 1)
	w.sent("take over", tx, err)
	for epoch, want := range map[uint64]avs.Hash{0: c.table.Commitment(), 2: c.later[2].Commitment(), 3: {}} {
		if got, err := w.light.TableOf(w.call(), epoch); err != nil || got != want {
			t.Errorf("table of epoch %d: %x, %v", epoch, got, err)
		}
	}
	tx, err = w.post(c.at(21))
	w.wantRevert("TableExpired", tx, err)

	// A second snapshot in another order does not invalidate the signatures for the first.
	snapshot := w.snapshot(c.operator(0), c.operator(1), c.operator(2), c.operator(3))
	w.snapshot(c.operator(3), c.operator(2), c.operator(1), c.operator(0))
	tx, err = c.resume(snapshot, c.resumption(40, c.later[2], c.tableFor(3, 4)))
	w.sent("resume", tx, err)
	c.checkpointAt(41)
}

// A new slasher does not repeat the slashes of the released one, and completes those that it left unfinished.
func TestSlasherReplacementSlashesEachOffenseOnce(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	w.nextLightClient("LightClient")
	w.announceLightClient()
	w.nextSlasher("EquivocationSlasher")
	w.appoint(w.slasherAt, 0, 1)
	c := w.run(100, 100, 100, 100)
	done, pending, half := c.operator(0), c.operator(1), c.operator(2)
	tx, err := w.joinSetOne(half)
	w.sent("join set 1", tx, err)
	tx, err = w.proveVotes(w.owner, w.twoVotes(done, avs.Slot{View: 3}))
	w.sent("slash before the change", tx, err)
	a, b := forked(c)
	qcA, qcB := a.certify(&a.blocks[4]), b.certify(&b.blocks[4])
	tx, err = w.proveCertificates(c, qcA, qcB)
	verdict := w.proven(w.sent("two certificates", tx, err))
	w.appoint(w.owner.From, 1)
	tx, err = w.execute(c, verdict, 2)
	w.sent("slash in set 0 only", tx, err)

	w.nextSlasher("") // It has its own verifier, because the released light client has none.
	tx, err = w.proveCertificates(c, qcA, qcB)
	w.sent("two certificates again", tx, err)
	w.appoint(w.slasherAt, 1)
	tx, err = w.execute(c, verdict, 1, 2)
	w.wantRevert("PredecessorInCharge", tx, err)
	w.appoint(w.slasherAt, 0)
	tx, err = w.execute(c, verdict, 0, 1, 2)
	w.sent("slash after the change", tx, err)

	second := w.slasherAt
	w.nextSlasher("")
	w.appoint(w.slasherAt, 0, 1)
	if got, err := w.slasher.PREDECESSOR(w.call()); err != nil || got != second {
		t.Errorf("predecessor %s, %v", got, err)
	}
	tx, err = w.proveVotes(w.owner, w.twoVotes(done, avs.Slot{View: 3}))
	w.wantRevert("AlreadyPunished", tx, err)
	tx, err = w.proveCertificates(c, qcA, qcB)
	w.sent("two certificates a third time", tx, err)
	tx, err = w.execute(c, verdict, 0, 1, 2)
	w.wantRevert("NothingSlashed", tx, err)
	for _, op := range []operator{done, pending, half} {
		w.wantMagnitudes(op, 4.5e17)
	}
	if got, err := w.allocation.GetAllocation(w.call(), half.From, w.setOne(), w.lsts[0]); err != nil ||
		got.CurrentMagnitude != 4.5e17 {
		t.Errorf("allocation in set 1: %d, %v", got.CurrentMagnitude, err)
	}
}

// A new slasher is in charge before its light client takes over. It must reject old evidence in that time too.
func TestSlasherRejectsOldEvidenceBeforeTheTakeover(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	w.nextLightClient("")
	w.nextSlasher("")
	w.appoint(w.slasherAt, 0, 1)
	tx, err := w.proveVotes(w.owner, w.twoVotes(c.operator(0), avs.Slot{View: 3}))
	w.sent("slash a recent offense", tx, err)
	must(t, w.l1.Mine(delay))
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(1), avs.Slot{View: 3}))
	w.wantRevert("EvidenceTooOld", tx, err)
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(1), avs.Slot{Epoch: 5, View: 3}))
	w.sent("slash an offense in an epoch that no light client has reached", tx, err)
}

// A stranger's deposit of 1 wei in the old escrow must not keep a builder out of the new one.
func TestSuccessorEscrowAcceptsAForcedDeposit(t *testing.T) {
	w, c := startedChain(t, 100)
	old := c.deployEscrow(3)
	next, err := bindings.NewSuccessorEscrow(
		w.deployCode(bindings.SuccessorEscrowMetaData, "", w.lightClientAt, w.avsAt, uint64(3), old.at), w.client)
	must(t, err)
	builder := old.builder.From
	tx, err := old.Deposit(paying(w.owner, big.NewInt(1)), builder)
	w.sent("a stranger deposits 1 wei", tx, err)
	tx, err = next.ForceDeposit(paying(w.owner, gwei(5))) // This only credits the stranger.
	w.sent("a stranger forces a deposit", tx, err)
	tx, err = next.Deposit(paying(old.builder, gwei(200)), builder)
	w.wantRevert("BalanceInPredecessor", tx, err)
	tx, err = next.ForceDeposit(paying(old.builder, gwei(200)))
	w.sent("force a deposit", tx, err)
	if got, err := next.Accounts(w.call(), builder); err != nil || got.Balance.Cmp(gwei(200)) != 0 {
		t.Errorf("the builder's account is %+v, %v", got, err)
	}
}

// A builder pays each fee once, although its offer is valid in an escrow and in the escrow's successor.
func TestSuccessorEscrowChargesNoFeeTwice(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	const notice = 3
	old := c.deployEscrow(notice)
	next := *old
	next.at = w.deployCode(bindings.SuccessorEscrowMetaData, "", w.lightClientAt, w.avsAt, uint64(notice), old.at)
	var err error
	next.BuilderEscrow, err = bindings.NewBuilderEscrow(next.at, w.client)
	must(t, err)
	tx, err := old.Deposit(paying(old.builder, gwei(200)), old.builder.From)
	w.sent("deposit", tx, err)
	first, firstSig := c.sell(50, 70)
	second, secondSig := c.sell(50, 70)
	c.next()
	tx, err = w.post(c.commit())
	w.sent("checkpoint", tx, err)
	tx, err = old.settle(first, first.Header.Proposer, firstSig)
	w.sent("settle in the old escrow", tx, err)

	tx, err = next.Deposit(paying(old.builder, gwei(200)), old.builder.From)
	w.wantRevert("BalanceInPredecessor", tx, err)
	tx, err = old.Leave(old.builder, gwei(200))
	w.sent("announce the withdrawal", tx, err)
	must(t, w.l1.Mine(notice))
	tx, err = old.Withdraw(old.builder, old.builder.From)
	w.sent("withdraw", tx, err)
	tx, err = next.Deposit(paying(old.builder, gwei(200)), old.builder.From)
	w.sent("deposit in the successor", tx, err)

	tx, err = next.settle(first, first.Header.Proposer, firstSig)
	w.wantRevert("AlreadySettled", tx, err)
	tx, err = next.settle(second, second.Header.Proposer, secondSig)
	w.sent("settle in the successor", tx, err)
	tx, err = old.settle(second, second.Header.Proposer, secondSig)
	w.wantRevert("NotCovered", tx, err)
	tx, err = c.deployEscrow(notice).settle(first, first.Header.Proposer, firstSig)
	w.wantRevert("BeforeDeployment", tx, err) // This escrow does not know its predecessors.
}
