package aggregator_test

import (
	"context"
	"math/big"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
)

// extendCall returns the calldata that takes the light client from its latest block to height h.
func (tc *testChain) extendCall(t *testing.T, h types.Height, without ...types.OperatorIndex) []byte {
	t.Helper()
	checkpoint, _ := tc.checkpoint(t, h, without...)
	table, err := tc.Start.Committee(0)
	must(t, err)
	call, err := calldata.Checkpoint(tc.Start.Domain, table, checkpoint)
	must(t, err)
	light, err := bindings.LightClientMetaData.GetAbi()
	must(t, err)
	previous := tc.final(t)
	data, err := light.Pack("extend", []bindings.LightClientCommit{call.Commit()}, calldata.Words(&tc.blocks[previous]),
		[][]types.Hash{types.TreeProof(tc.hashes(h), uint64(previous))})
	must(t, err)
	return data
}

// call mines a transaction from a new account. Its high tip puts it before any pending one.
func (tc *testChain) call(t *testing.T, to common.Address, data []byte) *gethtypes.Receipt {
	t.Helper()
	sender, err := tc.L1.Signer(tc.Payer())
	must(t, err)
	sender.GasTipCap, sender.GasLimit = big.NewInt(100e9), 1e6
	tx, err := bind.NewBoundContract(to, abi.ABI{}, nil, tc.L1.Client(), nil).RawTransact(sender, data)
	must(t, err)
	tc.Mine(t, 1)
	return devl1test.Mined(t, tc.L1, tx)
}

func (tc *testChain) postAsRival(t *testing.T, h types.Height) {
	t.Helper()
	tc.call(t, tc.Deployment.LightClient, tc.extendCall(t, h))
}

// wantServed fails the test unless the response to a route of the aggregator contains text.
func (p *process) wantServed(route, text string) {
	p.t.Helper()
	response := httptest.NewRecorder()
	p.aggregator.Handler().ServeHTTP(response, httptest.NewRequest("GET", route, nil))
	if !strings.Contains(response.Body.String(), text) {
		p.t.Fatalf("%s lacks %q:\n%s", route, text, response.Body)
	}
}

func TestAggregatorRebuildsAStaleProofImmediately(t *testing.T) {
	w := newTestChain(t)
	for _, stage := range []string{"Queued", "Pending", "Reverted", "Restarted"} {
		t.Run(stage, func(t *testing.T) {
			p := w.newProcess(t)
			p.start()
			defer p.kill()
			p.passInterval()
			w.growTo(t, w.height()+2)
			p.wire.drop = stage == "Pending"
			if p.decide(); stage != "Queued" {
				p.send()
			}
			w.postAsRival(t, w.height()-1)
			w.wantFinal(t, w.height()-1)
			if stage == "Restarted" {
				p.kill()
				p.start()
			}
			p.send()
			p.wire.drop = false
			p.step()
			w.Mine(t, 1)
			w.wantFinal(t, w.height())
			p.steps(3)
			if s := p.aggregator.Stats(); s.Accepted != 1 || uint64(s.Failed) != p.nonce()-1 || s.Failed > 1 {
				t.Errorf("%d transactions, stats %+v", p.nonce(), s)
			}
		})
	}
}

// prunedOperator no longer has the light client's latest block.
type prunedOperator struct{ *honestOperator }

func (prunedOperator) Header(context.Context, types.Height) (*types.Words, error) {
	return nil, operatorapi.ErrPruned
}

// wrongHeaderOperator returns a header that is not on its own chain.
type wrongHeaderOperator struct{ *honestOperator }

func (wrongHeaderOperator) Header(_ context.Context, h types.Height) (*types.Words, error) {
	return &types.Words{Height: h}, nil
}

func TestAggregatorOnlyPaysForAValidExtension(t *testing.T) {
	w := newTestChain(t)
	honest := &honestOperator{t: t, w: w}
	w.growTo(t, 1)
	fork := *w
	fork.blocks = slices.Clone(w.blocks)
	w.growTo(t, 5)
	p := w.newProcess(t, prunedOperator{honest}, wrongHeaderOperator{honest})
	p.start()
	defer p.kill()
	p.steps(2)
	p.wantServed("/healthz", "add an archive node")
	p.wantServed("/metrics", "\nespresso_aggregator_conflict 0")
	p.kill()
	p.sources = append(p.sources, honest)
	p.start()
	p.steps(4)
	w.wantFinal(t, 5)

	fork.skip()
	for _, height := range []types.Height{5, 7} {
		fork.growTo(t, height)
		q := w.newProcess(t, &honestOperator{t: t, w: &fork})
		q.start()
		q.passInterval()
		q.steps(2)
		q.wantServed("/healthz", "conflicting final blocks")
		q.wantServed("/metrics", "\nespresso_aggregator_conflict 1")
		if q.kill(); q.nonce() != 0 || q.aggregator.Stats().Failed != 0 {
			t.Errorf("a fork of height %d was submitted", height)
		}
	}
}

// An older checkpoint arrives while the parts are recorded, and another one just before the last transaction.
func TestAggregatorKeepsThePartsOfAStaleLargeCheckpoint(t *testing.T) {
	w := newTestChain(t)
	w.later = w.Crowd(t, 2, 1300)
	w.next = w.later.Commitment()
	source := &honestOperator{t: t, w: w}
	p := w.newProcess(t, source)
	p.start()
	defer p.kill()
	w.growTo(t, params.Root(1))
	p.steps(6)
	paid, height := p.nonce(), params.First(2)+1
	w.growTo(t, height)
	p.passInterval()
	p.step()
	w.postAsRival(t, params.Root(1)+1)
	source.without = []types.OperatorIndex{3} // Newer checkpoints need other parts.
	w.grow(t, 1)
	for i := 0; i < 6 && p.aggregator.Stats().InFlight == 0; i++ {
		w.Mine(t, 1)
		p.step()
	}
	w.postAsRival(t, params.Root(1)+2)
	p.steps(2)
	w.wantFinal(t, height)
	if sent := p.nonce() - paid; sent != 4 {
		t.Errorf("%d transactions, want two parts, the stale checkpoint and the new one", sent)
	}
}

func (f *flakyClient) CallContractAtHash(ctx context.Context, call ethereum.CallMsg, at common.Hash) ([]byte, error) {
	if run := f.midRead; run != nil {
		f.midRead = nil
		run()
		return f.CallContract(ctx, call, nil)
	}
	return f.Client.CallContractAtHash(ctx, call, at)
}

// An endpoint reports the final block from after an epoch root was posted, and the next root from before that.
func TestAggregatorRecoversFromAnInconsistentRead(t *testing.T) {
	w := newTestChain(t)
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	root := w.Start.Params.Root(0)
	w.growTo(t, root)
	p.wire.midRead = func() { w.postAsRival(t, root) }
	p.decide()
	w.wantFinal(t, root)
	w.growTo(t, root+2)
	p.passInterval()
	p.step()
	p.steps(2)
	w.wantFinal(t, root+2)
}
