package evidence_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// strayVotes returns unsigned evidence that some operators have voted against the certificate of all but operator 3.
func strayVotes(view types.View, block byte, signers ...types.OperatorIndex) *evidence.Joint {
	vote := func(block byte, signers ...types.OperatorIndex) evidence.SignedStatement {
		return evidence.SignedStatement{Statement: types.Vote{Slot: slot(view), Block: types.Hash{block}},
			Signers: types.NewBitmap(signers...)}
	}
	return evidence.NewJoint(domain, vote(0, 0, 1, 2), vote(block, signers...))
}

func TestForksNeedsMoreThanAThirdAgainstOneCertificate(t *testing.T) {
	type joints = []*evidence.Joint
	even := []types.Weight{10, 10, 10, 10}
	for name, c := range map[string]struct {
		weights []types.Weight
		given   joints
		forks   int
	}{
		"exactly a third":    {[]types.Weight{10, 10, 30, 10}, joints{strayVotes(5, 1, 0), strayVotes(5, 2, 1)}, 0},
		"one gwei more":      {[]types.Weight{11, 10, 29, 10}, joints{strayVotes(5, 1, 0), strayVotes(5, 2, 1)}, 2},
		"two certificates":   {even, joints{strayVotes(5, 1, 0), strayVotes(6, 1, 1)}, 0},
		"one operator twice": {even, joints{strayVotes(5, 1, 0), strayVotes(5, 2, 0)}, 0},
		"a non-signer":       {even, joints{strayVotes(5, 1, 0, 3)}, 0},
		"no quorum":          {[]types.Weight{10, 10, 10, 15}, joints{strayVotes(5, 1, 0, 1)}, 0},
		"two quorums":        {even, joints{strayVotes(5, 1, 1, 2, 3)}, 1},
		"in two views":       {even, joints{strayVotes(5, 1, 0, 1), strayVotes(6, 1, 0, 1)}, 1},
	} {
		equal, _ := table(t, 4)
		members := equal.Members()
		for i, w := range c.weights {
			members[i].Weight = w
		}
		weighted, err := committee.New(epoch, types.Hash{}, members)
		if err != nil {
			t.Fatal(err)
		}
		forks := evidence.Forks(domain, weighted, c.given)
		slices.Reverse(c.given)
		if len(forks) != c.forks || !slices.EqualFunc(forks, evidence.Forks(domain, weighted, c.given), sameEncoding) {
			t.Errorf("%s: %d forks, want %d in either order", name, len(forks), c.forks)
		}
		for _, j := range forks {
			decoded, err := evidence.DecodeJoint(j.Encode())
			if err != nil || decoded.Kind() != evidence.Fork || decoded.ForkTable != weighted.Commitment() ||
				decoded.ID(domain) == j.Ordinary().ID(domain) {
				t.Errorf("%s: the stored fork is %+v, %v", name, decoded, err)
			}
		}
	}
}

func sameEncoding(a, b *evidence.Joint) bool { return bytes.Equal(a.Encode(), b.Encode()) }
