package aggregator_test

import (
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// secondChain is a chain with a RemoteLightClient, and the aggregator that posts to it.
type secondChain struct {
	*process
	chain *devl1.L1
	light *remote.LightClient
}

// remoteLifetime is the lifetime of a stake table on the second chain, where each block takes one second.
const remoteLifetime = 200

func (tc *testChain) trusted(t *testing.T) *remote.Trusted {
	t.Helper()
	tc.Mine(t, int(tc.L1.Finality()))
	trusted, err := remote.ReadTrusted(t.Context(), tc.L1.Client(), tc.Deployment)
	must(t, err)
	return trusted
}

func (tc *testChain) startSecondChain(t *testing.T) *secondChain {
	t.Helper()
	trusted := tc.trusted(t)
	s := &secondChain{process: tc.newProcess(t), chain: devl1test.Start(t, devl1.Config{ChainID: 8453, BlockTime: -1,
		Seed: avstest.Seed, Age: time.Since(time.Unix(int64(trusted.Anchor.Tables[0].ReadAt), 0))})}
	owner := s.chain.Account(0).Address
	if _, err := trusted.Deploy(t.Context(), s.chain.Client(), owner, owner, 2*trusted.MaxLifetime()); err == nil {
		t.Fatal("a lifetime of the whole slashable window was accepted")
	}
	steps, err := trusted.DeployStrict(t.Context(), s.chain.Client(), owner, owner, remoteLifetime*time.Second)
	must(t, err)
	must(t, s.sendSteps(steps))
	s.light, err = remote.Open(t.Context(), s.chain.Client(), *steps[0].At)
	must(t, err)
	s.wire.Client, s.remote, s.set.Policy.Blocks = s.chain.Client(), s.light.Address, 1
	s.start()
	t.Cleanup(s.kill)
	return s
}

func (s *secondChain) sendSteps(steps []deploy.Step) error {
	owner, err := s.chain.Signer(0)
	must(s.t, err)
	must(s.t, s.chain.Fast(true))
	defer func() { must(s.t, s.chain.Fast(false)) }()
	return deploy.Send(s.t.Context(), s.chain.Client(), owner, steps)
}

func (s *secondChain) reanchor(trusted *remote.Trusted) error {
	steps, err := trusted.Reanchor(s.light)
	must(s.t, err)
	return s.sendSteps(steps)
}

// settle runs the aggregator for a few blocks, and returns the light client's status.
func (s *secondChain) settle() *remote.Status {
	for range 4 {
		must(s.t, s.chain.Mine(1))
		s.step()
	}
	status, err := s.light.Status(s.t.Context(), s.w.L1.Client(), s.w.Deployment)
	must(s.t, err)
	return status
}

func TestAggregatorKeepsASecondChainCurrent(t *testing.T) {
	w := newTestChain(t)
	first := w.newProcess(t)
	first.set.Policy.Blocks = 1
	first.start()
	defer first.kill()
	w.growTo(t, params.Root(0)+1)
	first.steps(3)
	s := w.startSecondChain(t) // It starts between an epoch's root and its end, and needs three stake tables.
	if status := s.settle(); status.Height != uint64(w.height()) || status.TablesCompared != 3 ||
		status.Reader != remote.ReaderOf(s.light.Address) || s.aggregator.Stats().Accepted != 0 {
		t.Fatalf("after the deployment: %+v", status)
	}

	w.growTo(t, params.First(3)+1)
	first.steps(3)
	if status := s.settle(); status.BlockHash != w.blocks[w.height()].Hash() || status.Conflict != "" ||
		status.TablesCompared != 2 || status.Expired {
		t.Fatalf("after two epoch roots: %+v, %+v", status, s.aggregator.Stats())
	}
	if err := s.reanchor(w.trusted(t)); err == nil || !strings.Contains(err.Error(), "only needs an aggregator") {
		t.Fatalf("restarting a light client that has not expired: %v", err)
	}

	stalled := w.height()
	must(t, s.chain.Mine(remoteLifetime+50))
	w.growTo(t, stalled+1)
	if status := s.settle(); !status.Expired || status.Height != uint64(stalled) ||
		!strings.Contains(s.aggregator.Stats().Error, "espresso remote anchor") {
		t.Fatalf("after the expiry: %+v, %+v", status, s.aggregator.Stats())
	}
	if err := s.reanchor(w.trusted(t)); err == nil || !strings.Contains(err.Error(), "trusted checkpoint expired") {
		t.Fatalf("restarting from old stake tables: %v", err)
	}

	w.Mine(t, remoteLifetime)
	w.growTo(t, params.First(5)+1)
	first.steps(3)
	must(t, s.reanchor(w.trusted(t)))
	w.growTo(t, w.height()+2)
	if status := s.settle(); status.Height != uint64(w.height()) || s.aggregator.Stats().Error != "" {
		t.Fatalf("after the restart: %+v, %+v", status, s.aggregator.Stats())
	}
}

// A certificate with 1,300 non-signers needs two parts, which go to the second chain's own verifier.
func TestAggregatorPostsALargeCheckpointToASecondChainThroughAFund(t *testing.T) {
	testsize.Slow(t)
	w := newTestChain(t)
	w.later = w.Crowd(t, 2, 1300)
	w.next = w.later.Commitment()
	s := w.startSecondChain(t)
	steps, err := deploy.Standalone(t.Context(), s.chain.Client(), s.chain.Account(0).Address, "CheckpointFund",
		bindings.CheckpointFundMetaData, common.Address{}, s.light.Address, fundTerms, s.address())
	must(t, err)
	must(t, s.sendSteps(steps))
	s.kill()
	s.set.Fund.Address = *steps[0].At
	s.start()
	w.growTo(t, params.Root(1))
	s.settle()

	sent := s.wire.sent
	w.growTo(t, params.First(2)+1)
	must(t, s.chain.Mine(int(fundTerms.Interval)))
	s.settle()
	status := s.settle()
	last, _, err := s.chain.Client().TransactionByHash(t.Context(), s.aggregator.Stats().LastTx)
	must(t, err)
	if status.Height != uint64(w.height()) || s.wire.sent-sent < 3 || *last.To() != s.set.Fund.Address {
		t.Fatalf("%d transactions, the last to %s: %+v, %+v", s.wire.sent-sent, last.To(), status, s.aggregator.Stats())
	}
}
