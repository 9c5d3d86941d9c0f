package soundness

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// runWithHubs runs nine operators, of which the given ones are hubs. All of them have verified one payload.
func runWithHubs(t *testing.T, hubs ...types.OperatorIndex) (*cluster, types.Availability) {
	cl := newCluster(t, ones(9)...)
	cl.com = cl.com.WithTerms(committee.Terms{Protocol: cl.com.Protocol(),
		Dialable: types.SetOf(types.NewBitmap(hubs...))})
	cl.table = verify.FixedCommittees{cl.com}
	for i := range 9 {
		if cl.make(i, Config{}); !cl.com.Hubs().Has(types.OperatorIndex(i)) {
			cl.acts[types.OperatorIndex(i)] = crashed // No hub can reach a leaf of another group.
		}
	}
	a := types.Availability{Epoch: testEpoch, Payload: types.Hash{1}}
	cl.run(upTo(9)...)
	cl.own(a, upTo(9)...)
	return cl, a
}

func TestHubsWithAThirdOfTheStakeCertifyAmongThemselves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cl, a := runWithHubs(t, 5, 6, 7, 8)
		defer cl.close()
		advanceTime(time.Second)
		for i := 5; i < 9; i++ {
			cl.wantCertificate(i, a)
		}
		if cl.nodes[0].Expects(testEpoch) || len(cl.stores[0].wanted) > 0 {
			t.Error("a leaf waits for a certificate")
		}
	})
}

func TestHubsWithLittleStakeDoNotTryToCertify(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cl, _ := runWithHubs(t, 6, 7, 8)
		defer cl.close()
		if advanceTime(time.Minute); cl.sent+cl.asked > 0 || cl.nodes[8].Expects(testEpoch) {
			t.Errorf("%d signatures and %d requests were sent", cl.sent, cl.asked)
		}
	})
}
