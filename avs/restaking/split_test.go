package restaking_test

import (
	"errors"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// Only an event shows that a change to the operator's part of the rewards (its split) is pending. Without the event, a
// request to keep the current split would be reported as done although the split is about to change.
func TestSplitsReportsAProviderThatHasPrunedAPendingChange(t *testing.T) {
	w := newWorld(t)
	coordinator, err := RewardsCoordinator.NewRewardsCoordinator(w.d.RewardsCoordinator, w.l1.Client())
	w.must(err)
	w.sent(coordinator.SetActivationDelay(w.owner, 7*86_400))
	_, err = w.do(1, func(a *restaking.Account) ([]enroll.Step, error) { return a.SetSplit([]uint32{0}, 300) })
	w.must(err)
	w.must(w.l1.Mine(10))

	account := w.at(nil)
	splits, err := account.Splits()
	if err != nil || splits[0].Pending == nil {
		t.Fatalf("with all logs: %+v, %v", splits, err)
	}
	pruned, err := ethclient.Dial(rpctest.New(t, w.l1.HTTP(), rpctest.Behaviour{LogsKept: 5, Forgets: true}).URL)
	w.must(err)
	defer pruned.Close()
	account.Chain = pruned
	if got, err := account.Splits(); !errors.Is(err, ethlogs.ErrPruned) || len(got) != len(splits) {
		t.Errorf("with pruned logs: %+v, %v", got, err)
	}
	if _, err := account.SetSplit([]uint32{0}, splits[0].Bips); !errors.Is(err, ethlogs.ErrPruned) {
		t.Errorf("keeping the current split with pruned logs: %v", err)
	}
}
