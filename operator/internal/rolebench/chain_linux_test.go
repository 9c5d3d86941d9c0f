package rolebench

import (
	"encoding/binary"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// chain holds the keys and the genesis, which the driver and the node's process both derive from the scenario.
type chain struct {
	start   operator.Start
	table   *committee.Committee
	keys    []*bls.SecretKey
	secrets []fr.Element
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newChain returns a chain of operators with equal stakes. Any of them can be drawn as a hub.
func newChain(t *testing.T, s scenario) *chain {
	c := &chain{secrets: make([]fr.Element, s.Operators)}
	seed := types.Keccak(binary.BigEndian.AppendUint64(nil, s.Seed))
	random := rand.NewChaCha8(seed)
	var members []committee.Member
	var dialable types.Bitmap
	for i := range s.Operators {
		key, err := bls.NewSecretKey(random)
		must(t, err)
		c.keys, dialable = append(c.keys, key), dialable.With(types.OperatorIndex(i))
		c.secrets[i].SetBytes(key.Bytes())
		members = append(members,
			committee.Member{Operator: types.Address{0xa0, byte(i >> 8), byte(i)}, Key: key.Public(), Weight: 32e9})
	}
	table, err := committee.New(0, seed, members)
	must(t, err)
	c.table = table.WithTerms(committee.Terms{Expires: table.Expires(), Protocol: types.ProtocolHubs,
		Dialable: types.SetOf(dialable)})
	c.start = operator.Start{
		Domain: types.Domain{ChainID: 31337, AVS: types.Address{0xe5}},
		Genesis: types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 1, Hash: types.Hash{1}}, TimestampMs: 1,
			Table: table.Commitment(), Seed: seed, EmptyPayload: savoiardi.EmptyCommitment}),
		Params:   types.DefaultParams(),
		Window:   operatortest.Window,
		Tables:   []*committee.Committee{c.table, c.table.WithEpoch(1, seed)},
		Protocol: types.ProtocolHubs,
		HubsFrom: 1,
	}
	return c
}

func (c *chain) leader(v types.View) types.OperatorIndex { return c.table.Leader(types.Slot{View: v}) }

// aggregator returns a function that signs a statement with the sum of some operators' secret keys. The result equals
// the sum of their signatures.
func (c *chain) aggregator(s types.Statement) func(signers ...types.OperatorIndex) types.Part {
	point := bls.MapToG1(c.start.Domain.Digest(s))
	return func(signers ...types.OperatorIndex) types.Part {
		var sum fr.Element
		for _, i := range signers {
			sum.Add(&sum, &c.secrets[i])
		}
		sig := new(bn254.G1Affine).ScalarMultiplication(&point, sum.BigInt(new(big.Int)))
		return types.Part{Signers: types.NewBitmap(signers...), Sig: bls.EncodeG1(sig)}
	}
}
