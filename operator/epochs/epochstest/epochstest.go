// Package epochstest provides stake table members and a genesis state for tests.
package epochstest

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Members returns n operators with distinct keys and similar weights.
func Members(t testing.TB, n int) []committee.Member {
	t.Helper()
	var out []committee.Member
	for i := range n {
		scalar := make([]byte, 32)
		scalar[31] = byte(i + 1)
		key, err := bls.SecretKeyFromBytes(scalar)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, committee.Member{Operator: types.Address{byte(i + 1)}, Key: key.Public(),
			Weight: types.Weight(10 + i)})
	}
	return out
}

// Genesis is the initial state of a test chain, including the operators' secret keys.
type Genesis struct {
	Keys    []*bls.SecretKey
	Members []committee.Member
	Tables  []*committee.Committee // The stake tables of epochs 0 and 1.
	Domain  types.Domain
	Params  types.Params
	Block   *types.Block
}

// NewGenesis returns a genesis state with n operators of equal weight.
func NewGenesis(t testing.TB, n int) *Genesis {
	t.Helper()
	g := &Genesis{Domain: types.Domain{ChainID: 31337, AVS: types.Address{0xe5}}}
	for i := range n {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{1, byte(i)}))
		if err != nil {
			t.Fatal(err)
		}
		g.Keys = append(g.Keys, key)
		g.Members = append(g.Members, committee.Member{Operator: types.Address{0xa0, byte(i)}, Key: key.Public(),
			Weight: 1000})
	}
	g.Begin(t, types.DefaultParams(), n)
	return g
}

// Begin rebuilds the genesis block and stake tables from the first n operators.
func (g *Genesis) Begin(t testing.TB, p types.Params, n int) {
	t.Helper()
	g.Params, g.Tables = p, nil
	for e := range types.Epoch(2) {
		c, err := committee.New(e, types.Hash{5}, g.Members[:n])
		if err != nil {
			t.Fatal(err)
		}
		terms := committee.Terms{Expires: c.Expires(), Protocol: types.ProtocolLatest}
		g.Tables = append(g.Tables, c.WithTerms(terms))
	}
	g.Block = types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 1, Hash: types.Hash{1}}, TimestampMs: 1,
		Table: g.Tables[0].Commitment(), Seed: types.Hash{5}, EmptyPayload: savoiardi.EmptyCommitment})
}
