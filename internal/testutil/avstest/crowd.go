package avstest

import (
	"math/big"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Crowd returns a stake table for an epoch that has the fixture's operators in their usual rows, followed by n
// fictitious operators with almost no weight. A certificate that only the former sign has n non-signers.
func (f *Fixture) Crowd(t testing.TB, epoch types.Epoch, n int) *committee.Committee {
	t.Helper()
	members := slices.Clone(f.Start.Table)
	for i := range n {
		number := big.NewInt(int64(i + 1))
		key, err := bls.SecretKeyFromBytes(common.BigToHash(number).Bytes())
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, committee.Member{Operator: types.Address(common.BigToAddress(number)),
			Key: key.Public(), Weight: 1})
	}
	table, err := committee.New(epoch, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	return table
}
