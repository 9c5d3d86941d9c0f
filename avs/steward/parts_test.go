package steward_test

import (
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/common"
	gethparams "github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// wantPaidOnce checks that EigenLayer has one amount for each operator in each set, and all of the tokens.
func (c *rewardsChain) wantPaidOnce(r steward.Rewards) {
	c.Helper()
	events, err := c.coordinator.FilterOperatorDirectedOperatorSetRewardsSubmissionCreated(nil, nil, nil)
	c.must(err)
	paid := [2]map[common.Address]bool{{}, {}}
	for events.Next() {
		set := paid[events.Event.OperatorSet.Id]
		for _, reward := range events.Event.OperatorDirectedRewardsSubmission.OperatorRewards {
			if set[reward.Operator] {
				c.Fatalf("operator %s was paid twice", reward.Operator)
			}
			set[reward.Operator] = true
		}
	}
	c.must(events.Error())
	if got := c.balance(c.d.RewardsCoordinator); got.Cmp(r.Amount) != 0 || len(paid[0]) != len(r.Signed) ||
		len(paid[1]) != len(r.Signed) {
		c.Fatalf("EigenLayer received %v of %v, for %d and %d operators", got, r.Amount, len(paid[0]), len(paid[1]))
	}
}

// Each run sends one transaction and is then interrupted, so the next run only knows what is on the chain.
func TestPayoutInPartsNeverPaysTwice(t *testing.T) {
	testsize.Slow(t)
	w := newRewardsChain(t)
	r := w.madeUp(1900, 2, 5)
	first := w.payout(r)
	w.must(first.Simulate(t.Context(), w.l1.Client(), w.address(0)))
	if len(first.Steps) != 5 || first.Steps[4].Gas == 0 {
		t.Fatalf("%d steps, want an approval and two parts for each set", len(first.Steps))
	}
	for i, planned := range first.Steps {
		p := w.payout(r)
		if len(p.Steps) != 5-i || (len(p.Warnings) == 1) != (i > 1) {
			t.Fatalf("run %d plans %d steps, with the warnings %q", i, len(p.Steps), p.Warnings)
		}
		w.send(p.Steps[:1])
		if i == 0 {
			continue
		}
		err := deploy.Simulate(t.Context(), w.l1.Client(), w.address(0), []deploy.Step{first.Steps[0], planned})
		if err == nil || !strings.Contains(err.Error(), "AlreadyPaid") {
			t.Fatalf("repeating %q: %v", planned.Name, err)
		}
		if i == 3 {
			later := w.payout(w.madeUp(3, 2, 4))
			if len(later.Warnings) != 1 || !strings.Contains(later.Warnings[0], "some operators of set 0") {
				t.Fatalf("a later period is planned with the warnings %q", later.Warnings)
			}
		}
	}
	w.wantRejected(r, "day is paid once")
	w.wantPaidOnce(r)
}

// The EspressoAVS of a release accepts one submission for each set and period.
func TestPayoutWorksWithTheReleasedAVS(t *testing.T) {
	dir := released.All[1].Unpack(t, ".")
	w := &rewardsChain{TB: t, l1: devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 12,
		DataDir: filepath.Join(dir, "l1")})}
	var err error
	w.d, err = deploy.Load(filepath.Join(dir, "deployment.json"))
	w.must(err)
	head, err := w.l1.Client().HeaderByNumber(t.Context(), nil)
	w.must(err)
	w.midnight = uint32(time.Unix(int64(head.Time), 0).Truncate(24 * time.Hour).Unix())
	w.coordinator, err = RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.must(err)
	w.reward, err = bindings.NewDevToken(w.d.Token, w.l1.Client())
	w.must(err)

	w.wantRejected(w.madeUp(2100, 2, 2), "upgrade EspressoAVS")
	r := w.madeUp(1900, 2, 2)
	w.send(w.payout(r).Steps)
	w.wantRejected(r, "day is paid once")
	w.wantPaidOnce(r)
}

// BenchmarkPayoutToFourteenThousandOperators pays every operator in both sets, and reports the gas.
func BenchmarkPayoutToFourteenThousandOperators(b *testing.B) {
	for b.Loop() {
		w := newRewardsChain(b)
		r := w.madeUp(14_000, 2, 5)
		p := w.payout(r)
		w.must(p.Simulate(b.Context(), w.l1.Client(), w.address(0)))
		from, err := w.l1.Client().BlockNumber(b.Context())
		w.must(err)
		w.send(p.Steps)
		w.wantPaidOnce(r)
		to, err := w.l1.Client().BlockNumber(b.Context())
		w.must(err)
		var total, most, largest uint64
		for number := from + 1; number <= to; number++ {
			block, err := w.l1.Client().BlockByNumber(b.Context(), new(big.Int).SetUint64(number))
			w.must(err)
			total, most = total+block.GasUsed(), max(most, block.GasUsed())
			for _, tx := range block.Transactions() {
				if largest = max(largest, tx.Size()); largest >= poster.MaxData || tx.Gas() > gethparams.MaxTxGas {
					b.Fatalf("a transaction has %d bytes and a gas limit of %d", tx.Size(), tx.Gas())
				}
			}
		}
		b.ReportMetric(float64(len(p.Steps)), "transactions")
		b.ReportMetric(float64(total), "total-gas")
		b.ReportMetric(float64(most), "max-gas")
		b.ReportMetric(float64(largest), "max-bytes")
	}
}
