package enroll_test

import (
	"errors"
	"testing"

	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Only an event shows that an allocation delay is pending. Setting the delay again would restart the wait, which takes
// 17.5 days on mainnet.
func TestPlanDoesNotRestartAPendingDelayIfItsLogIsPruned(t *testing.T) {
	testsize.Slow(t)
	w := newTestChainWith(t, deploy.Delays{Deallocation: 100, Configuration: 50, Withdrawal: 100})
	l1 := w.l1
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	w.run(t, cfg)
	cfg.ChangeDelay, cfg.AllocationDelay = true, 7
	w.run(t, cfg)
	if err := l1.Mine(10); err != nil {
		t.Fatal(err)
	}
	for kept, want := range map[uint64]error{5: ethlogs.ErrPruned, 20: nil} {
		client, err := ethclient.Dial(rpctest.New(t, l1.HTTP(), rpctest.Behaviour{LogsKept: kept, Forgets: true}).URL)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		op, err := enroll.New(client, cfg)
		if err != nil {
			t.Fatal(err)
		}
		if steps, err := op.Plan(t.Context()); !errors.Is(err, want) || len(steps) > 0 {
			t.Errorf("with the logs of %d blocks: planned %q, %v", kept, kinds(steps), err)
		}
	}
}
