package contracts_test

import (
	"testing"

	"github.com/ethereum/go-ethereum/common"
)

// The Rollup contract cannot be upgraded, and docs/running/upgrading.md lists this weakness with its remedy.
func TestRollupNeedsMoreStakeAfterDelegatorLeaves(t *testing.T) {
	w := newFixture(t, 1)
	all := []operator{w.enroll(1, 100), w.enroll(2, 100)}
	delegator := signer(t, w.l1, 30)
	w.delegate(delegator, all[0], 100)
	_, rollup := w.deployRollup(1, 0, all...)
	tx, err := w.delegation.Undelegate(delegator, delegator.From)
	w.sent("undelegate", tx, err)
	root := common.Hash{1}
	if w.attest(rollup, 1, root, all...) {
		t.Fatal("the root was accepted without the delegator's stake")
	}
	w.deposit(all[1].TransactOpts, 100)
	if !w.attest(rollup, 1, root, all[1]) {
		t.Fatal("an attester added the missing stake, but the root was not accepted")
	}
}
