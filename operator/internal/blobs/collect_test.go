package blobs

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestLargeSharesGoToAQuorumFirst(t *testing.T) {
	for name, c := range map[string]struct {
		ownWeight types.Weight
		large     bool
		want      [3]int32 // The requests at first, after a failure, and after a receipt.
	}{
		"equal stakes":  {1, true, [3]int32{6, 7, 9}},
		"small shares":  {1, false, [3]int32{9, 9, 9}},
		"a large stake": {9, true, [3]int32{6, 7, 9}}, // Four would complete a quorum, but all four may be faulty.
	} {
		com := committeeOfTen(t, c.ownWeight)
		synctest.Test(t, func(t *testing.T) {
			var asked atomic.Int32
			results := make(chan error)
			defer close(results)
			go askQuorumFirst(com, 0, c.large, func(types.OperatorIndex) error { asked.Add(1); return <-results })
			for step, result := range []error{p2p.ErrNoPeer, nil, nil} {
				if synctest.Wait(); asked.Load() != c.want[step] {
					t.Errorf("%s, step %d: %d requests, want %d", name, step, asked.Load(), c.want[step])
				}
				results <- result
			}
		})
	}
}

// committeeOfTen returns a committee in which all operators but the first have a weight of 1.
func committeeOfTen(t *testing.T, firstWeight types.Weight) *committee.Committee {
	members := make([]committee.Member, 10)
	for i := range members {
		key, _ := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i)}))
		members[i] = committee.Member{Operator: types.Address{byte(i)}, Key: key.Public(), Weight: 1}
	}
	members[0].Weight = firstWeight
	com, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	return com
}
