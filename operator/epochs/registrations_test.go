package epochs

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/store"
)

type statelessL1 struct{}

func (statelessL1) Table(context.Context, types.L1Ref) ([]committee.Member, []string, error) {
	return nil, nil, errors.New("missing trie node")
}

func TestSavedRegistrationsOnlyServeTheirL1Block(t *testing.T) {
	disk, err := store.Open(t.TempDir(), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	want := &tableRows{epochstest.NewGenesis(t, 2).Tables[0].Members(), []string{"a:1", "b:2"}}
	if err := (&Epochs{disk: disk}).storeRegistrations(types.Hash{7}, want); err != nil {
		t.Fatal(err)
	}
	source := savedSource{statelessL1{}, disk}
	members, sockets, err := source.Table(t.Context(), types.L1Ref{Hash: types.Hash{7}})
	if got := (&tableRows{members, sockets}); err != nil || !slices.Equal(got.encode(), want.encode()) {
		t.Errorf("the saved block has %+v (%v)", got, err)
	}
	if _, _, err := source.Table(t.Context(), types.L1Ref{Hash: types.Hash{8}}); err == nil {
		t.Error("the saved operator set was returned for a different block")
	}
	if owner, _ := StoredOwner(disk, 0, want.members[1].Key.Hash(), NewKeyCache()); owner != want.members[1].Operator {
		t.Errorf("the key of a registered operator belongs to %s", owner)
	}
}
