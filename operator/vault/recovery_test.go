package vault

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// recovering returns a vault whose record was lost at the given rank.
func recovering(t *testing.T, lostAt types.Rank) *Vault {
	t.Helper()
	v := Observer(newKey(t, 1), domain)
	v.disk = newCrashDisk()
	if err := v.Return(lostAt); err != nil {
		t.Fatal(err)
	}
	return v
}

// The lost record may have had a vote that builds on any QC of the excluded eras. A timeout of the same epoch that
// reports a lower QC would be slashable together with that vote (offense E3).
func TestRecoveredVaultRejectsTimeoutBelowItsLostVotes(t *testing.T) {
	lostAt := types.Rank{Epoch: 3, Era: 2, View: 40}
	for _, c := range []struct {
		high  types.Rank
		signs bool
	}{
		{types.Rank{Epoch: 3}, false},
		{types.Rank{Epoch: 3, Era: 2, View: 38}, false},
		{types.Rank{Epoch: 3, Era: 4, View: 1}, true},
		{types.Rank{Epoch: 4}, false},
		{types.Rank{Epoch: 4, View: 9}, false},
		{types.Rank{Epoch: 4, Era: 2, View: 1}, true},
		{types.Rank{Epoch: 5}, true},
	} {
		_, err := recovering(t, lostAt).Sign(types.Timeout{Epoch: c.high.Epoch, Era: 4, View: 2, High: c.high})
		var refusal *Refusal
		if c.signs && err != nil || !c.signs && (!errors.As(err, &refusal) || refusal.Reason != RefusedLowTimeout) {
			t.Errorf("a timeout that reports %s: %v", c.high, err)
		}
	}
}

// A remote signer does not know the chain's epoch, so an attacker who controls the node can obtain votes for future
// slots. Only the record prevents a second vote in those slots, and a recovery must not discard that protection.
func TestRecoveryKeepsProtectionOfFutureVotes(t *testing.T) {
	at := func(epoch types.Epoch, block byte) types.Vote {
		return types.Vote{Slot: types.Slot{Epoch: epoch, View: 1}, Block: types.Hash{block},
			Justify: types.Rank{Epoch: epoch}}
	}
	v := recovering(t, types.Rank{})
	for _, epoch := range []types.Epoch{9, 1000} {
		if _, err := v.Sign(at(epoch, 1)); err != nil {
			t.Fatal(err)
		}
	}
	if err := v.Return(types.Rank{Epoch: 3}); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Sign(at(9, 2)); !errors.As(err, new(*Refusal)) {
		t.Errorf("a second vote after a recovery: %v", err)
	}
	if top, _ := v.Protection().Top(); top.Epoch != 1000 {
		t.Errorf("the vault reports the position %s", top)
	}
}
