package timelock_test

import (
	"math/big"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/timelock"
)

// wantWarnings checks that the operation has one warning for each text.
func (n *network) wantWarnings(c timelock.Changes, state timelock.State, want ...string) {
	n.t.Helper()
	got := n.lock.Warnings(n.t.Context(), n.find(c, state))
	if len(got) != len(want) {
		n.t.Fatalf("got the warnings %q, want %q", got, want)
	}
	for i := range want {
		if !strings.Contains(got[i], want[i]) {
			n.t.Errorf("got the warning %q, want %q", got[i], want[i])
		}
	}
}

func (n *network) wantOperatorWeight(gwei uint64) {
	n.t.Helper()
	avs, err := bindings.NewEspressoAVSCaller(n.Deployment.EspressoAVS, n.L1.Client())
	n.must(err)
	if got, err := avs.Weights(nil, []common.Address{n.L1.Account(1).Address}); err != nil || got[0] != gwei {
		n.t.Fatalf("the operator's weight is %v, want %d: %v", got, gwei, err)
	}
}

// The network starts with an AVS that cannot retire strategies, and whose owner has lowered a weight instead.
func TestReleasedImplementationRetiresAStrategyWithItsUpgrade(t *testing.T) {
	n := newReleasedNetwork(t, "0.4.0")
	n.apply(timelock.Changes{UpdateStrategy: n.Strategy, Weight: big.NewInt(1)})
	n.wantRejection(timelock.Changes{RetireStrategy: n.Strategy}, "cannot retire strategies yet")
	n.wantWarnings(timelock.Changes{RemoveStrategy: n.Strategy}, timelock.NotProposed, "is not retired")

	at, steps, err := n.lock.Implementation(t.Context(), n.proposer.From)
	n.send(steps, err)
	n.apply(timelock.Changes{Implementation: at, RetireStrategy: n.Strategy, UpdateStrategy: n.Strategy,
		Weight: big.NewInt(1e18)})
	n.wantOperatorWeight(0)
	n.apply(timelock.Changes{ReinstateStrategy: n.Strategy})
	n.wantOperatorWeight(1e9)
}

func TestRemovalWarnsUnlessTheStrategyWasRetiredForAWindow(t *testing.T) {
	n := newNetwork(t)
	retire, remove := timelock.Changes{RetireStrategy: n.Strategy}, timelock.Changes{RemoveStrategy: n.Strategy}
	n.wantRejection(timelock.Changes{RetireStrategy: n.Strategy, Set: 1}, "not a strategy of operator set 1")
	n.wantRejection(timelock.Changes{ReinstateStrategy: common.Address{1}}, "not a strategy of operator set 0")
	n.propose(remove)
	n.wantWarnings(remove, timelock.Waiting, "is not retired")
	n.apply(retire)
	n.wantWarnings(remove, timelock.Ready, "can be executed before L1 block")
	n.wantRejection(timelock.Changes{RetireStrategy: deploy.NativeETH}, "is the last strategy")
	n.wantRejection(timelock.Changes{RemoveStrategy: deploy.NativeETH}, "is the last strategy")

	n.send(n.lock.Cancel(t.Context(), n.proposer.From, n.find(remove, timelock.Ready)))
	n.wantWarnings(remove, timelock.NotProposed) // The timelock's delay is longer than the window.
	n.propose(remove)
	n.wantWarnings(remove, timelock.Waiting)
	n.Mine(t, 2*window)
	n.wantWarnings(remove, timelock.Ready)
	n.send(n.lock.Execute(n.find(remove, timelock.Ready)))
	n.find(retire, timelock.Done)
}

func TestWeightChangeWarnsOfTheTreasurysPrice(t *testing.T) {
	n := newNetwork(t)
	const price, risk = "is also the price", "AT RISK"
	liquid := n.Deployment.Redistributing[0]
	lower := timelock.Changes{UpdateStrategy: liquid, Weight: big.NewInt(1)}
	n.wantWarnings(lower, timelock.NotProposed, price)

	strategy, err := StrategyBase.NewStrategyBaseCaller(liquid, n.L1.Client())
	n.must(err)
	address, err := strategy.UnderlyingToken(nil)
	n.must(err)
	amount, err := strategy.SharesToUnderlyingView(nil, big.NewInt(8e18))
	n.must(err)
	token, err := bindings.NewDevToken(address, n.L1.Client())
	n.must(err)
	tx, err := token.Mint(n.proposer, n.Deployment.Treasury, amount)
	n.must(err)
	devl1test.Mined(t, n.L1, tx)

	n.wantWarnings(lower, timelock.NotProposed, price, "buys all of them, instead of 8 ETH")
	n.wantWarnings(timelock.Changes{UpdateStrategy: liquid, Weight: big.NewInt(2e18)}, timelock.NotProposed, price)
	n.wantWarnings(timelock.Changes{AddStrategy: liquid, Weight: big.NewInt(1)}, timelock.NotProposed, price, risk)
	n.wantWarnings(timelock.Changes{AddStrategy: liquid, Weight: big.NewInt(1e18)}, timelock.NotProposed)
	n.wantWarnings(timelock.Changes{RetireStrategy: liquid, Set: 1}, timelock.NotProposed)

	n.Deployment.Treasury = common.Address{1} // Operator set 1 still pays the first treasury after a replacement.
	n.wantWarnings(lower, timelock.NotProposed, price, risk)
}
