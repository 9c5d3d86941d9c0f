package capacity

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func TestHubBudgetSetsAsideItsLeavesAndCopiesPayloadsToAllHubs(t *testing.T) {
	home := forHub(HomeLink(50), 256, 14_000)
	if votes, rate := home.Votes(), home.OrderRate(true); votes < 2e6 || votes > 2.4e6 || rate < 2e6 || rate > 2.4e6 {
		t.Errorf("%.0f B/s are set aside, and %d B/s can be ordered, want about 2.2 MB/s each", votes, rate)
	}
	if total, each := home.ReservableTotal(1<<20), home.Reservable(1<<20); each < 4000 || float64(256*each) > total {
		t.Errorf("all sellers may promise %.0f B/s, and each %d B/s, want at least 4 kB/s", total, each)
	}
	for _, b := range []Budget{home, forHub(Link{}, 256, 14_000)} {
		if upload := b.SendTime(255 * b.PayloadBytes(2*time.Second)); upload.Round(time.Millisecond) != copiesBurst {
			t.Errorf("the copies of a payload take %v", upload)
		}
	}
}

func TestMaySellSelectsTheLargestStakesInAllGroupsAndEpochs(t *testing.T) {
	members, random := make([]committee.Member, 600), rand.NewChaCha8([32]byte{})
	for i := range members {
		key, err := bls.NewSecretKey(random)
		if err != nil {
			t.Fatal(err)
		}
		members[i] = committee.Member{Key: key.Public(), Weight: 1 + types.Weight(i/590)}
		_, _ = random.Read(members[i].Operator[:]) // It never fails.
	}
	mesh, err := committee.New(0, types.Hash{1}, members)
	if err != nil {
		t.Fatal(err)
	}
	c := mesh.WithTerms(committee.Terms{Dialable: committee.Dialable([]string{"socket"})})
	next, sellers, groups := c.WithEpoch(1, types.Hash{2}), 0, map[int]bool{}
	for i, m := range members {
		sells := MaySell(c, m.Operator)
		if sells != MaySell(next, m.Operator) || m.Weight > 1 && !sells || !MaySell(mesh, m.Operator) {
			t.Errorf("operator %d has the weight %d, and may sell: %t", i, m.Weight, sells)
		}
		if sells {
			sellers, groups[c.Hubs().GroupOf(types.OperatorIndex(i))] = sellers+1, true
		}
	}
	if sellers != maxSellers || len(groups) != c.Hubs().Groups() || MaySell(mesh, types.Address{}) {
		t.Errorf("%d sellers in %d groups, or an outsider may sell", sellers, len(groups))
	}
}
