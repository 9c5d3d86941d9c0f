package resume

import (
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// awaitDryRun repeats the dry run until its error contains want, or until it succeeds if want is empty. Nodes need some
// time to connect, and to see new L1 blocks.
func (n *network) awaitDryRun(want string) {
	n.t.Helper()
	var last string
	avstest.Until(n.t, func() bool {
		_, err := Run(n.t.Context(), n.aggregator, false, zerolog.Nop())
		if err != nil && err.Error() != last {
			last = err.Error()
			n.t.Log("dry run:", last)
		}
		return err == nil && want == "" || err != nil && want != "" && strings.Contains(last, want)
	})
}

// aggregatorError returns the reason why the aggregator's health check fails.
func (n *network) aggregatorError() string {
	response, err := http.Get("http://" + n.aggregator.Listen + "/healthz")
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, _ := httpx.ReadAll(response.Body, 1<<16)
	return string(body)
}

// haltSoon lets the chain stop a few blocks into an epoch, at least this many epochs from now. It returns that epoch.
func (n *network) haltSoon(epochs types.Epoch) types.Epoch {
	epoch := n.Start.Params.EpochOf(n.height()) + epochs
	n.faults.change(func() { n.faults.haltIn = epoch })
	avstest.Until(n.t, func() bool {
		waiting := 0
		n.faults.change(func() {
			for _, halted := range n.faults.halted {
				if halted {
					waiting++
				}
			}
		})
		return waiting >= operators/2
	})
	return epoch
}

func (n *network) deregister(i int) {
	manager, err := AllocationManager.NewAllocationManager(n.Deployment.AllocationManager, n.L1.Client())
	must(n.t, err)
	from, err := n.L1.Signer(i + 1)
	must(n.t, err)
	tx, err := manager.DeregisterFromOperatorSets(from, AllocationManager.IAllocationManagerTypesDeregisterParams{
		Operator: from.From, Avs: n.Deployment.EspressoAVS, OperatorSetIds: []uint32{0}})
	must(n.t, err)
	devl1test.Mined(n.t, n.L1, tx)
}

// Only fallback eras commit from the root of epoch 0 on.
func TestLightClientPassesEpochsWithoutASteadyCommit(t *testing.T) {
	testsize.FullOnly(t)
	n := newNetwork(t, 200*time.Millisecond)
	n.faults.fallbackOnly = 100
	n.startNodes(0, 1, 2, 3)
	n.startAggregator()
	for e := range types.Epoch(3) {
		avstest.Until(t, func() bool { return n.posted() >= n.Start.Params.Last(e) })
	}
	if posted := n.posted(); uint64(posted)%n.Start.Params.EpochBlocks != 0 {
		t.Fatalf("block %d has a steady commit", posted)
	}
	n.faults.change(func() { n.faults.fallbackOnly = 0 })
	avstest.Until(t, func() bool { return n.posted() > n.Start.Params.First(5) })
}

// There are only fallback commits from the root of epoch 0 until epoch 2, whose table a light client of version 0.5.0
// cannot learn.
func TestResumePassesEpochsWithoutASteadyCommit(t *testing.T) {
	testsize.FullOnly(t)
	var n *network
	avstest.WithoutOpenings(func() { n = newNetwork(t, 200*time.Millisecond) })
	n.faults.fallbackOnly = 2
	n.startNodes(0, 1, 2, 3)
	avstest.Until(t, func() bool { return n.height() > n.Start.Params.First(2)+3 })
	stop := n.startAggregator()
	avstest.Until(t, func() bool { return strings.Contains(n.aggregatorError(), "if epoch 1 had no steady commit") })
	stop()
	if n.awaitDryRun("needs no recovery"); n.posted() >= n.Start.Params.Root(0) {
		t.Fatalf("the light client has block %d", n.posted())
	}

	n.Mine(t, window/2+int(n.L1.Finality()))
	head, err := n.L1.Client().BlockNumber(t.Context())
	must(t, err)
	avstest.Until(t, func() bool { // The running chain gets a table from after the expiry by itself.
		s, _, err := n.aggregator.Endorsers()[0].Resumption(t.Context())
		return err == nil && s.L1.Number+n.L1.Finality() >= head
	})
	n.awaitDryRun("")
	block, err := Run(t.Context(), n.aggregator, true, zerolog.Nop())
	must(t, err)
	n.startAggregator()
	avstest.Until(t, func() bool { return n.posted() > n.Start.Params.First(types.Epoch(block.Epoch)+2) })
}

// Two of four operators halt the chain and leave. The others resume the light client a window later, or in the full
// check when the tables' L1 block has left Ethereum's history. All four then restart the chain, and the light client
// follows it.
func TestResumeRenewsTheTablesOfAHaltedChain(t *testing.T) {
	testsize.Slow(t)
	n := newNetwork(t, 400*time.Millisecond)
	n.startNodes(0, 1, 2, 3)
	stop := n.startAggregator()
	epoch := n.haltSoon(2)
	avstest.Until(t, func() bool {
		latest, err := n.aggregator.Sources()[0].Latest(t.Context())
		return err == nil && n.posted() >= latest.Parent.Height
	})
	stop()
	for _, stop := range n.stops {
		stop()
	}
	n.faults.change(func() { n.faults.haltIn = 0 })
	n.deregister(2)
	n.deregister(3)
	if n.Mine(t, window); testsize.Full() {
		n.Mine(t, renewal.HistoryBlocks)
	}
	posted := max(n.posted(), n.Start.Params.First(epoch))

	n.startNodes(0, 1)
	for _, node := range n.aggregator.Sources()[:2] {
		avstest.Until(t, func() bool {
			_, err := node.Latest(t.Context())
			return err == nil
		})
	}
	first, firstErr := n.light.EpochAge(&bind.CallOpts{Context: t.Context()}, uint64(epoch))
	next, nextErr := n.light.EpochAge(&bind.CallOpts{Context: t.Context()}, uint64(epoch)+1)
	must(t, errors.Join(firstErr, nextErr))
	if testsize.Full() || posted > n.Start.Params.First(epoch) || first.L1Block < next.L1Block {
		n.awaitDryRun("is too old for the light client")
	} else { // The light client has nothing newer than the statement, which then only fails to renew the tables.
		n.awaitDryRun("")
	}
	n.approveOneByOne()
	block, err := Run(t.Context(), n.aggregator, true, zerolog.Nop())
	must(t, err)
	age, err := n.light.EpochAge(&bind.CallOpts{Context: t.Context()}, uint64(epoch)+1)
	must(t, err)
	head, err := n.L1.Client().BlockNumber(t.Context())
	if must(t, err); types.Height(block.Height) != posted || block.Signers != 2 || age.Expires <= head {
		t.Fatalf("resumed at %s, want block %d; the next table expires at %d of %d", block, posted, age.Expires, head)
	}

	n.startNodes(2, 3)
	n.startAggregator()
	avstest.Until(t, func() bool { return n.posted() > n.Start.Params.First(epoch+3) })
	if failure := n.aggregatorError(); strings.Contains(failure, "false stake table") ||
		strings.Contains(failure, "conflicting") {
		t.Error(failure)
	}
}

// approveOneByOne has the two remaining operators approve the renewal at different L1 blocks.
func (n *network) approveOneByOne() {
	t := n.t
	if _, err := Approve(t.Context(), &n.nodes[0], 49); !errors.Is(err, ErrUnbacked) {
		t.Fatalf("half of the stake has left: %v", err)
	}
	if _, err := os.Stat(renewal.File(n.nodes[0].DataDir)); err == nil {
		t.Fatal("a rejected approval was stored")
	}
	_, err := Approve(t.Context(), &n.nodes[0], 50)
	must(t, err)
	n.Mine(t, 40)
	alone := *n.aggregator
	alone.Operators = alone.Operators[:1]
	var last string
	avstest.Until(t, func() bool {
		_, err := Run(t.Context(), &alone, false, zerolog.Nop())
		if err == nil {
			t.Fatal("an operator has signed without its approval")
		}
		if err.Error() != last {
			last = err.Error()
			t.Log("dry run with one approval:", last)
		}
		return strings.Contains(last, "are needed")
	})
	approved, err := Approve(t.Context(), &n.nodes[1], 50)
	if must(t, err); approved.Tables[0].Percent != 50 || approved.Tables[1].Percent != 50 {
		t.Errorf("approved %+v", approved)
	}
	n.awaitDryRun("")
}
