package schema_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

// The table is large enough for its keys to be validated in parallel.
func TestStakeTableValidatesEachKeyOnce(t *testing.T) {
	members := epochstest.Members(t, 200)
	table, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	rows := schema.NewStakeTable(types.Domain{}, types.DefaultParams(), table)
	first, err := rows.Committee()
	if err != nil {
		t.Fatal(err)
	}
	if second, err := rows.Committee(); err != nil || second.Member(0).Key != first.Member(0).Key {
		t.Errorf("a key was validated again: %v", err)
	}
	rows.Members[199].G2 = rows.Members[0].G2 // The commitment does not cover this point.
	if _, err := rows.Committee(); !errors.Is(err, schema.ErrForm) {
		t.Errorf("a key with two secrets: %v", err)
	}
}
