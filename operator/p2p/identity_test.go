package p2p_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestLoadIdentityCreatesPrivateKeyOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node", "identity")
	first, err := p2p.LoadIdentity(path)
	if err != nil {
		t.Fatal(err)
	}
	again, err := p2p.LoadIdentity(path)
	if err != nil || !first.Equals(again) {
		t.Errorf("second load: %v", err)
	}
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
	if err := os.WriteFile(path, []byte("garbage"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := p2p.LoadIdentity(path); err == nil || !strings.Contains(err.Error(), "remove the file") {
		t.Errorf("garbage: %v", err)
	}
}

func TestCommitteesAdmitMembersAndRegisteredOperators(t *testing.T) {
	w := newCluster(t, 3)
	c := p2p.NewCommittees(domain, operatorAddress(1))
	auth := types.PeerAuth{Challenge: types.Hash{1}}
	prove := func(i int) types.Signature { return w.keys[i].Sign(domain.Digest(auth)) }
	if err := c.Verify(operatorAddress(0), auth, prove(0)); err == nil {
		t.Error("admitted without a committee")
	}
	if _, _, ok := c.Self(); ok {
		t.Error("in a committee that is not set")
	}
	members := w.table.Members()
	pair, err := committee.New(4, types.Hash{1}, members[:2])
	if err != nil {
		t.Fatal(err)
	}
	c.Set(pair)
	if err := c.Verify(operatorAddress(0), auth, prove(0)); err != nil {
		t.Errorf("member: %v", err)
	}
	if err := c.Verify(operatorAddress(1), auth, prove(0)); err == nil {
		t.Error("one key admitted for another operator")
	}
	if e, self, ok := c.Self(); e != 4 || self != operatorAddress(1) || !ok {
		t.Errorf("self is %s in epoch %d, %v", self, e, ok)
	}
	if err := c.Verify(operatorAddress(2), auth, prove(2)); err == nil {
		t.Error("admitted although in no committee and not registered")
	}
	c.Admit(members[2:])
	if err := c.Verify(operatorAddress(2), auth, prove(2)); err != nil {
		t.Errorf("registered on L1: %v", err)
	}
	c.Admit(nil)
	if err := c.Verify(operatorAddress(2), auth, prove(2)); err == nil {
		t.Error("admitted after it left L1")
	}
	rotated := committee.Member{Operator: operatorAddress(0), Key: members[2].Key, Weight: 1}
	next, err := committee.New(5, types.Hash{1}, []committee.Member{rotated})
	if err != nil {
		t.Fatal(err)
	}
	c.Set(pair, next)
	for _, key := range []int{0, 2} {
		if err := c.Verify(operatorAddress(0), auth, prove(key)); err != nil {
			t.Errorf("key %d of an operator that changed it: %v", key, err)
		}
	}
}

func TestNewReportsAllConfigurationErrors(t *testing.T) {
	_, err := p2p.New(p2p.Config{Listen: []string{"nowhere"}, Topics: []p2p.Topic{{Name: "x"}}})
	if err == nil {
		t.Fatal("an empty configuration was accepted")
	}
	for _, want := range []string{"no identity", "no signer", "no members", "no handler", "nowhere", `topic "x"`} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q is missing in: %v", want, err)
		}
	}
}
