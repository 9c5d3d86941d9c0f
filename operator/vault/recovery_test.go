package vault

import (
	"errors"
	"regexp"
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
// slots, and can store a record that stops the node. No documented way to recover may allow a second vote there.
func TestRecoveryKeepsProtectionOfFutureVotes(t *testing.T) {
	key := newKey(t, 1)
	at := func(epoch types.Epoch, block byte) types.Vote {
		return types.Vote{Slot: types.Slot{Epoch: epoch, View: 1}, Block: types.Hash{block},
			Justify: types.Rank{Epoch: epoch}}
	}
	check := func(v *Vault, err error) *Vault {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	for name, remedy := range map[string]func(dir string){
		"comeback": func(dir string) {
			v := check(Open(dir, key, domain))
			check(v, errors.Join(v.Return(types.Rank{Epoch: 3}), v.Close()))
		},
		"import without the record": func(dir string) { importWithoutRecord(t, dir) },
	} {
		dir := t.TempDir()
		check(nil, Init(dir, key, domain))
		v := check(Open(dir, key, domain))
		check(v, errors.Join(v.Persist([]byte("unreadable"), at(9, 1), at(1000, 1)), v.Close()))
		remedy(dir)
		v = check(Open(dir, key, domain))
		if lostAt, back := v.Protection().Comeback(); !back || lostAt.Epoch != 1000 || len(v.Record()) > 0 {
			t.Errorf("%s: the state is %q, with the record %q", name, v.Protection(), v.Record())
		}
		for _, epoch := range []types.Epoch{9, 1000} {
			if _, err := v.Sign(at(epoch, 2)); !errors.As(err, new(*Refusal)) {
				t.Errorf("%s: a second vote in epoch %d: %v", name, epoch, err)
			}
		}
		check(v, v.Close())
	}
}

// importWithoutRecord follows "If the node cannot read its safety record" in docs/operators/keys.md.
func importWithoutRecord(t *testing.T, dir string) {
	key := newKey(t, 1)
	v, err := OpenForMaintenance(dir, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	data, errExport := v.Export()
	text, errEncode := EncodeInterchange(data, domain)
	text = regexp.MustCompile(`"record": ".+"`).ReplaceAll(text, []byte(`"record": ""`))
	data, _, errDecode := DecodeInterchange(text, key.Public(), domain)
	errRetire := v.Retire()
	_, _, err = v.Import(data, true)
	if err := errors.Join(errExport, errEncode, errDecode, errRetire, err, v.Close()); err != nil {
		t.Fatal(err)
	}
}
