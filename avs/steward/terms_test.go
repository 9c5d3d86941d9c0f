package steward_test

import (
	"math/big"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

func TestPayoutReadsTheLimitsAndTheFeeFromEigenLayer(t *testing.T) {
	w := newRewardsChain(t)
	w.join(1, 0, 40)
	w.passMidnight()
	r := w.lastDay(tokens(100), w.address(1))
	r.Start, r.Duration = w.midnight-731*day, 731*day
	w.wantRejected(r, "accepts at most 730; split")
	r.Start, r.Duration = w.midnight-168*day, 168*day
	w.wantRejected(r, "at most 168 days in the past")

	r.Start, r.Duration = w.midnight-167*day, 167*day
	mentionsFee := func(warning string) bool { return strings.Contains(warning, "protocol fee") }
	if slices.ContainsFunc(w.payout(r).Warnings, mentionsFee) {
		t.Error("a warning mentions the fee before the AVS has opted in")
	}
	avs, err := bindings.NewEspressoAVS(w.d.EspressoAVS, w.l1.Client())
	w.must(err)
	w.sent(avs.SetProtocolFeeOptIn(w.signer(0), true))
	p := w.payout(r)
	w.send(p.Steps)
	if got := w.balance(w.d.RewardsCoordinator); got.Cmp(tokens(80)) != 0 ||
		!slices.ContainsFunc(p.Warnings, mentionsFee) {
		t.Errorf("%s tokens were submitted, with the warnings %q", new(big.Int).Div(got, tokens(1)), p.Warnings)
	}
}
