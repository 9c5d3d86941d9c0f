package operatortest

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// NewestProtocol is the version that the tests of whole nodes run.
const NewestProtocol = types.ProtocolLatest

// OwnTable returns a private copy of a stake table, as a separate process would have. With a shared table, one node's
// cached keys would speed up all the others.
func OwnTable(c *committee.Committee) *committee.Committee { return c.WithEpoch(c.Epoch(), c.Seed()) }

// Window is a slashable window that no test outlasts, in L1 blocks.
const Window = 1 << 40

// Genesis returns the genesis block and the stake tables of epochs 0 and 1.
func Genesis(t testing.TB, protocol types.Protocol, members []committee.Member) (*types.Block, []*committee.Committee) {
	t.Helper()
	var tables []*committee.Committee
	for e := range types.Epoch(2) {
		c, err := committee.New(e, types.Hash{5}, members)
		if err != nil {
			t.Fatal(err)
		}
		tables = append(tables, c.WithTerms(committee.Terms{Expires: c.Expires(), Protocol: protocol}))
	}
	return types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 1, Hash: types.Hash{1}}, TimestampMs: 1,
		Table: tables[0].Commitment(), Seed: types.Hash{5}, EmptyPayload: savoiardi.EmptyCommitment}), tables
}
