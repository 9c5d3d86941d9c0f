package contracts_test

import (
	"math/big"
	"testing"

	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// The owner prepares the removal of a strategy as docs/admin/timelock.md describes.
func TestTreasuryKeepsThePriceOfARetiredStrategy(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	tx, err := w.tokens[1].Mint(w.owner, w.treasuryAt, ether(1000_000)) // Stake that was slashed in set 1 earlier.
	w.sent("mint", tx, err)

	// An operator with the minimum stake reports its own double vote. It loses 1 token, and is owed 0.05.
	op, reporter := w.enroll(1, 20), signer(t, w.l1, 40)
	slot := avs.Slot{View: 3}
	votes, id := w.twoVotes(op, slot), calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(op.From), slot)
	w.commit(reporter, id, calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB), reporter.From, avs.Hash{})
	tx, err = w.proveVotes(reporter, votes)
	w.sent("slash", tx, err)
	tx, err = w.claimVotes(reporter, votes, reporter.From, avs.Hash{})
	w.sent("claim", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(reporter, id)
	w.sent("settle", tx, err)
	w.wantOwed(reporter.From, ether(50))

	tx, err = w.avs.SetRetired(w.owner, 1, w.lsts[0], true)
	w.sent("retire", tx, err)
	tx, err = w.treasury.WithdrawToken(reporter, w.lsts[0], reporter.From, ether(20))
	w.sent("withdraw after the retirement", tx, err)
	tx, err = w.avs.RemoveStrategies(w.owner, 1, w.lsts)
	w.sent("remove", tx, err)
	tx, err = w.treasury.WithdrawToken(reporter, w.lsts[0], reporter.From, ether(30))
	w.sent("withdraw after the removal", tx, err)
	got, err := w.tokens[1].BalanceOf(w.call(), reporter.From)
	if want := chaintest.LiquidTokensFor(ether(50)); err != nil || got.Cmp(want) != 0 {
		t.Errorf("the reward bought %v units of the token, want %v: %v", got, want, err)
	}
}

func TestRetiredStrategyHasNoWeightAndStaysSlashable(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	op := w.enroll(1, 100)
	tx, err := w.joinSetOne(op)
	w.sent("join set 1", tx, err)
	tx, err = w.avs.SetRetired(op.TransactOpts, 1, w.lsts[0], true)
	w.wantRevert("OwnableUnauthorizedAccount", tx, err)
	for _, c := range []struct {
		set     uint32
		retired bool
		weight  uint64
	}{{0, true, 100e9}, {1, true, 50e9}, {1, false, 100e9}, {1, true, 50e9}} { // The strategy is only in set 1.
		tx, err = w.avs.SetRetired(w.owner, c.set, w.lsts[0], c.retired)
		w.sent("retire or reinstate", tx, err)
		w.wantWeight(op, c.weight)
	}
	tx, err = w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	w.sent("slash", tx, err)
	if got, want := w.redistributed(), chaintest.LiquidTokensFor(ether(5000)); got.Cmp(want) != 0 {
		t.Errorf("%v units of the retired token were slashed, want %v", got, want)
	}

	tx, err = w.avs.RemoveStrategies(w.owner, 1, w.lsts)
	w.sent("remove", tx, err)
	tx, err = w.avs.AddStrategies(w.owner, 1, w.lsts, []*big.Int{big.NewInt(1e18)})
	w.sent("add again", tx, err)
	w.wantWeight(op, 90e9)
}
