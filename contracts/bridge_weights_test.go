package contracts_test

import (
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// recoveryPassesVetoes has the guardian propose four attesters of its own in a stall. The given attesters veto that. It
// reports whether the proposal was activated anyway.
func (w *fixture) recoveryPassesVetoes(bridge testBridge, own, vetoing []operator) bool {
	w.t.Helper()
	must(w.t, w.l1.Mine(bridgeStallDelay))
	sorted := slices.SortedFunc(slices.Values(addresses(own)), common.Address.Cmp)
	tx, err := bridge.Recover(w.owner, sorted, w.owner.From)
	w.sent("recover", tx, err)
	for _, op := range vetoing {
		if tx, err = bridge.Veto(op.TransactOpts, op.From, 1); revertName(err) != "ProposalNotPending" {
			w.sent("veto", tx, err)
		}
	}
	must(w.t, w.l1.Mine(bridgeReplacementDelay))
	if tx, err = bridge.Activate(w.owner, 1); err == nil {
		w.sent("activate", tx, err)
	}
	return err == nil
}

// The guardian delegates to all four attesters before their caps are fixed, and undelegates afterward. The attesters
// are honest and online, and never touch their own stake.
func TestRollupBridgeAttestersKeepWeightWhenDelegatorsLeave(t *testing.T) {
	testsize.Slow(t)
	w := newFixture(t, 1)
	var honest, own []operator
	var stakers []*bind.TransactOpts
	for i := range 4 {
		honest, own = append(honest, w.enroll(1+i, 100)), append(own, w.enroll(11+i, 20))
		stakers = append(stakers, signer(t, w.l1, 21+i))
		w.delegate(stakers[i], honest[i], 201)
	}
	bridge := w.deployBridge(honest...)
	tx, err := bridge.Deposit(paying(w.owner, gwei(1e9)), w.owner.From)
	w.sent("deposit", tx, err)
	for _, staker := range stakers {
		tx, err := w.delegation.Undelegate(staker, staker.From)
		w.sent("undelegate", tx, err)
	}
	if !w.attest(bridge.shared, 5, common.Hash{1}, honest...) {
		t.Error("all four attesters agree on a root, and the bridge does not accept it")
	}
	must(t, w.l1.Mine(bridgeExitDelay))
	if w.recoveryPassesVetoes(bridge, own, honest) {
		w.payOut(bridge.shared, exit{common.Address{0x66}, 11e9}, own[:3]...)
		t.Error("the guardian replaced the attesters against all four vetoes, and withdrew all 11 ETH")
	}
}

func TestRollupBridgeAttesterKeepsVetoAfterLeaving(t *testing.T) {
	testsize.Slow(t)
	w := newFixture(t, 1)
	var honest, own []operator
	for i := range 4 {
		honest, own = append(honest, w.enroll(1+i, 100)), append(own, w.enroll(11+i, 20))
	}
	bridge := w.deployBridge(honest...)
	w.leave(honest[0])
	w.leave(honest[1])
	if w.recoveryPassesVetoes(bridge, own, honest[:2]) {
		t.Error("a recovery passed against the vetoes of two of four attesters")
	}
}
