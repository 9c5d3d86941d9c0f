package registry_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// TestPayoutPaysEachStakerByWeightInBothSets in package steward covers the rewards of such an operator.
func TestOperatorWithoutSocketIsSlashableMember(t *testing.T) {
	f := avstest.New(t, avstest.Options{Operators: 2, Sockets: []string{enroll.NoSocket}, Window: 100})
	w := &testChain{L1: f.L1, t: t, d: f.Deployment, chain: f.Chain, keys: f.Keys}
	must(t, w.Fast(true))
	leaf := types.Address(w.Account(1).Address)
	i := slices.IndexFunc(f.Start.Table, func(m committee.Member) bool { return m.Operator == leaf })
	if i < 0 || f.Start.Sockets[i] != "" || f.Start.Sockets[1-i] == "" {
		t.Fatalf("the genesis has the operator at %d, and the sockets %q", i, f.Start.Sockets)
	}
	w.slash(leaf, 1, f.Start)
	table, err := registry.ReadTable(t.Context(), w.chain, w.d, w.head())
	must(t, err)
	if len(table.LeftOut) > 0 || !slices.Equal(table.Sockets, f.Start.Sockets) {
		t.Fatalf("left out: %v, sockets: %q", table.LeftOut, table.Sockets)
	}
	if before, after := f.Start.Table[i].Weight, table.Members[i].Weight; after >= before {
		t.Errorf("the slash changed the weight from %d to %d", before, after)
	}
}
