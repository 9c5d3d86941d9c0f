package timelock_test

import (
	"context"
	"fmt"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

const window = 20 // the slashable window, in blocks

// network is a started AVS with one operator. Account 0 is the proposer.
type network struct {
	*avstest.Fixture
	t        *testing.T
	lock     *timelock.Timelock
	proposer *bind.TransactOpts
}

func newNetwork(t *testing.T) *network {
	t.Helper()
	return newNetworkWith(t, window)
}

func newNetworkWith(t *testing.T, window uint32) *network {
	t.Helper()
	return newNetworkOf(t, avstest.Options{Window: window})
}

func newNetworkOf(t *testing.T, o avstest.Options) *network {
	t.Helper()
	o.Operators = 1
	n := &network{Fixture: avstest.New(t, o), t: t}
	n.must(n.L1.Fast(true))
	var err error
	n.lock, err = timelock.Open(t.Context(), n.L1.Client(), n.Deployment)
	n.must(err)
	n.proposer, err = n.L1.Signer(0)
	n.must(err)
	return n
}

func (n *network) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *network) send(steps []deploy.Step, err error) {
	n.t.Helper()
	n.must(err)
	n.must(deploy.Simulate(n.t.Context(), n.L1.Client(), n.proposer.From, steps))
	n.must(devl1test.Within(n.t.Context(), devl1test.Limit, func(ctx context.Context) error {
		return deploy.Send(ctx, n.L1.Client(), n.proposer, steps)
	}))
}

func (n *network) find(c timelock.Changes, want timelock.State) *timelock.Operation {
	n.t.Helper()
	op, err := n.lock.Find(n.t.Context(), c)
	n.must(err)
	if op.State != want {
		n.t.Fatalf("%+v is %s, want %s", op.Calls, op.State, want)
	}
	return op
}

func (n *network) propose(c timelock.Changes) {
	n.t.Helper()
	n.send(n.lock.Propose(n.t.Context(), n.proposer.From, c, n.find(c, timelock.NotProposed)))
}

func (n *network) waitForDelay() {
	n.t.Helper()
	delay, err := n.lock.Delay(n.t.Context())
	n.must(err)
	n.must(n.L1.Skip(delay))
}

// apply takes the changes through the timelock. Find reports Done only if the contracts return the new values.
func (n *network) apply(c timelock.Changes) {
	n.t.Helper()
	n.propose(c)
	n.waitForDelay()
	n.send(n.lock.Execute(n.find(c, timelock.Ready)))
	n.find(c, timelock.Done)
}

// newReleasedNetwork deploys the EspressoAVS implementation of a release. Version 0.1.0 has the code of 0.2.0.
func newReleasedNetwork(t *testing.T, version string) *network {
	t.Helper()
	released, err := os.ReadFile("testdata/EspressoAVS-" + version + ".hex")
	if err != nil {
		t.Fatal(err)
	}
	defer func(current string) { bindings.EspressoAVSMetaData.Bin = current }(bindings.EspressoAVSMetaData.Bin)
	bindings.EspressoAVSMetaData.Bin = strings.TrimSpace(string(released))
	return newNetwork(t)
}

func TestUpgradeFromReleasedImplementationKeepsState(t *testing.T) {
	n := newReleasedNetwork(t, "0.2.0")
	avs, err := bindings.NewEspressoAVSCaller(n.Deployment.EspressoAVS, n.L1.Client())
	n.must(err)
	operator := n.L1.Account(1).Address
	state := func() string {
		return fmt.Sprint(fmt.Sprint(avs.CurrentKey(nil, operator)), fmt.Sprint(avs.JoinedAt(nil, operator)),
			fmt.Sprint(avs.SocketOf(nil, operator)), fmt.Sprint(avs.Weights(nil, []common.Address{operator})),
			fmt.Sprint(avs.Steward(nil)), fmt.Sprint(avs.Owner(nil)), fmt.Sprint(avs.Capacity(nil)),
			fmt.Sprint(avs.Memberships(nil)), fmt.Sprint(avs.EjectionDelay(nil)), fmt.Sprint(avs.OperatorSetIds(nil)))
	}
	before := state()
	if _, err := avs.GetOperatorSocket(nil, operator); err == nil {
		t.Fatal("the released implementation already has getOperatorSocket")
	}
	at, steps, err := n.lock.Implementation(t.Context(), n.proposer.From)
	n.send(steps, err)
	if again, steps, err := n.lock.Implementation(t.Context(), n.proposer.From); again != at || len(steps) != 0 {
		t.Fatalf("the second run plans %d steps for %s: %v", len(steps), again, err)
	}
	n.apply(timelock.Changes{Implementation: at})
	if after := state(); after != before {
		t.Errorf("state before the upgrade: %s\nafter: %s", before, after)
	}
	if socket, err := avs.GetOperatorSocket(nil, operator); err != nil || socket != "/ip4/127.0.0.1/tcp/9001" {
		t.Errorf("socket %q, %v", socket, err)
	}
	n.must(n.Deployment.Verify(t.Context(), n.L1.Client()))
}

func TestEveryChangeTakesEffect(t *testing.T) {
	n := newNetwork(t)
	d, other := n.Deployment, n.L1.Account(2).Address
	slasher, tx, _, err := bindings.DeployEquivocationSlasher(n.proposer, n.L1.Client(), d.EspressoAVS,
		d.AllocationManager, d.DelegationManager, d.LightClient, d.Treasury, big.NewInt(2e17))
	n.must(err)
	devl1test.Mined(t, n.L1, tx)
	n.apply(timelock.Changes{MinimumStake: new(uint64(5)), Capacity: new(uint32(7)), Steward: other, Slasher: slasher,
		AddStrategy: n.Strategy, Set: 1, Weight: big.NewInt(2e18)})
	n.apply(timelock.Changes{RemoveStrategy: n.Strategy, Set: 1, UpdateStrategy: n.Strategy,
		Weight: big.NewInt(3e18)})
	for _, capacity := range []uint32{8, 9, 8} { // the same calls need a new id the second time
		n.apply(timelock.Changes{Capacity: &capacity})
	}
	n.apply(timelock.Changes{MetadataURI: "https://example.org/avs.json"})
	n.find(timelock.Changes{MetadataURI: "https://example.org/avs.json", Repeat: true}, timelock.NotProposed)
	n.apply(timelock.Changes{Delay: time.Hour, AddProposer: other, RemoveProposer: n.proposer.From})
}

func TestProposeRejectsHarmfulChanges(t *testing.T) {
	n := newNetwork(t)
	d, stranger := n.Deployment, n.L1.Account(2).Address
	for want, c := range map[string]timelock.Changes{
		"CapacityReached":            {Capacity: new(uint32(16_385))},
		"longer than the slashable":  {Delay: window * time.Second},
		"cannot remove itself":       {RemoveProposer: n.proposer.From},
		"not this release's":         {Implementation: d.LightClient},
		"is a slasher contract":      {Slasher: d.LightClient},
		"no strategy contract":       {AddStrategy: stranger, Weight: big.NewInt(1)},
		"not a strategy of this AVS": {UpdateStrategy: stranger, Weight: big.NewInt(1)},
		"StrategyNotInOperatorSet":   {RemoveStrategy: stranger},
		"is not a proposer":          {RemoveProposer: stranger},
		// The strategy is in operator set 0, so removing it from set 1 reverts.
		"simulate EspressoAVS.remove": {RemoveStrategy: n.Strategy, Set: 1},
	} {
		_, err := n.lock.Propose(t.Context(), n.proposer.From, c, n.find(c, timelock.NotProposed))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestProposeKeepsTheLastStrategyOfSetZero(t *testing.T) {
	n := newNetwork(t)
	n.apply(timelock.Changes{RemoveStrategy: n.Strategy})
	c := timelock.Changes{RemoveStrategy: deploy.NativeETH}
	_, err := n.lock.Propose(t.Context(), n.proposer.From, c, n.find(c, timelock.NotProposed))
	if err == nil || !strings.Contains(err.Error(), "is the last strategy") {
		t.Errorf("removing native ETH: %v", err)
	}
}

func TestPendingIncludesProposalsOfOtherTools(t *testing.T) {
	n := newNetwork(t)
	contract, err := bindings.NewTimelockControllerTransactor(n.Deployment.Timelock, n.L1.Client())
	n.must(err)
	delay, err := n.lock.Delay(t.Context())
	n.must(err)
	tx, err := contract.Schedule(n.proposer, common.Address{9}, common.Big0, []byte{1}, common.Hash{}, common.Hash{7},
		big.NewInt(int64(delay/time.Second)))
	n.must(err)
	devl1test.Mined(t, n.L1, tx)
	n.waitForDelay()
	pending, err := n.lock.Pending(t.Context())
	if err != nil || len(pending) != 1 || !strings.HasSuffix(pending[0].Calls[0].Text, "with data 0x01") {
		t.Fatalf("pending %+v, %v", pending, err)
	}
	n.send(n.lock.Execute(pending[0]))
	if pending, err = n.lock.Pending(t.Context()); err != nil || len(pending) != 0 {
		t.Fatalf("pending %+v, %v", pending, err)
	}
}

func TestPendingFailsIfLogsArePruned(t *testing.T) {
	n := newNetwork(t)
	changes := timelock.Changes{Capacity: new(uint32(5))}
	n.propose(changes)
	n.waitForDelay()
	for _, silently := range []bool{true, false} {
		provider := rpctest.New(t, n.L1.HTTP(), rpctest.Behaviour{LogsKept: 3, Forgets: silently})
		client, err := ethclient.DialContext(t.Context(), provider.URL)
		n.must(err)
		t.Cleanup(client.Close)
		n.lock, err = timelock.Open(t.Context(), client, n.Deployment)
		n.must(err)
		if _, err := n.lock.Pending(t.Context()); err == nil || !strings.Contains(err.Error(), "all logs") {
			t.Errorf("got %v, want an error about missing logs", err)
		}
		n.find(changes, timelock.Ready) // Find must work without any logs
	}
}
