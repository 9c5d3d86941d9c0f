package aggregator_test

import (
	"bytes"
	"math/big"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/fundgas"
)

// fundTerms are the defaults of `espresso fund deploy`, with an interval of 20 L1 blocks.
var fundTerms = func() bindings.CheckpointFundTerms {
	terms := bindings.CheckpointFundTerms{Interval: 20, MaxGasPrice: 20e9, MaxTip: 2e9}
	terms.ExtraGas, terms.MaxGas = fundgas.For(4)
	return terms
}()

// deployFund deploys a fund with this many wei for the light client on Ethereum.
func (tc *testChain) deployFund(t *testing.T, wei int64) common.Address {
	t.Helper()
	owner, err := tc.L1.Signer(0)
	must(t, err)
	at, _, fund, err := bindings.DeployCheckpointFund(owner, tc.L1.Client(), tc.Deployment.EspressoAVS,
		common.Address{}, fundTerms, owner.From)
	must(t, err)
	tc.Mine(t, 1)
	owner.Value, owner.Nonce = big.NewInt(wei), new(big.Int).SetUint64(tc.Nonce(t, 0))
	tx, err := fund.Fill(owner)
	must(t, err)
	tc.Mine(t, 1)
	devl1test.Mined(t, tc.L1, tx)
	return at
}

func (tc *testChain) balance(t *testing.T, account common.Address) *big.Int {
	t.Helper()
	balance, err := tc.L1.Client().BalanceAt(t.Context(), account, nil)
	must(t, err)
	return balance
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runAgainstFund runs an aggregator whose policy posts every block, while the chain grows by one epoch in 48 L1 blocks.
// It returns the aggregator, and the change in its balance.
func (tc *testChain) runAgainstFund(t *testing.T, fund aggregator.Fund) (*process, *big.Int) {
	t.Helper()
	p := tc.newProcess(t)
	p.set.Policy.Blocks, p.set.Fund = 1, fund
	p.start()
	t.Cleanup(p.kill)
	before := tc.balance(t, p.address())
	for range epochBlocks {
		tc.grow(t, 1)
		p.steps(3)
	}
	p.steps(3)
	if s := p.aggregator.Stats(); s.Failed != 0 || s.Error != "" {
		t.Fatalf("stats %+v", s)
	}
	gain := new(big.Int).Sub(tc.balance(t, p.address()), before)
	t.Logf("%d checkpoints, the last with %d gas; the balance changed by %v wei", p.nonce(),
		p.aggregator.Stats().LastGas, gain)
	return p, gain
}

func TestFund(t *testing.T) {
	w := newTestChain(t)
	t.Run("CoversAnAggregatorThatFollowsItsInterval", func(t *testing.T) {
		fund := w.deployFund(t, 1e18)
		p, gain := w.runAgainstFund(t, aggregator.Fund{Address: fund})
		if gain.Sign() < 0 || p.nonce() < 3 || p.nonce() > 4 || w.table(t, 2).IsZero() {
			t.Fatalf("gained %v wei with %d checkpoints", gain, p.nonce())
		}
		metrics := httptest.NewRecorder()
		p.aggregator.Handler().ServeHTTP(metrics, httptest.NewRequest("GET", "/metrics", nil))
		if want := `fund_balance_ether{fund="` + fund.Hex() + `"} 0.99`; !strings.Contains(metrics.Body.String(),
			want) {
			t.Errorf("the metrics lack %s:\n%s", want, metrics.Body)
		}
	})
	t.Run("DoesNotPayForNeedlessCheckpoints", func(t *testing.T) {
		fund := w.deployFund(t, 1e18)
		p, gain := w.runAgainstFund(t, aggregator.Fund{Address: fund, PostUnpaid: true})
		contract, err := bindings.NewCheckpointFundFilterer(fund, w.L1.Client())
		must(t, err)
		events, err := contract.FilterReimbursed(nil, nil, nil)
		must(t, err)
		payments := 0
		for events.Next() {
			payments++
		}
		if gain.Sign() >= 0 || p.nonce() < 12 || payments < 3 || payments > 4 {
			t.Fatalf("gained %v wei with %d checkpoints, of which %d were paid", gain, p.nonce(), payments)
		}
	})
	t.Run("PaysNothingForPadding", func(t *testing.T) { fundPaysNothingForPadding(t, w) })
	t.Run("PostsCheckpointsWhenEmpty", func(t *testing.T) {
		p := w.newProcess(t)
		p.set.Fund.Address = w.deployFund(t, 0)
		p.start()
		defer p.kill()
		p.passInterval()
		p.steps(3)
		w.wantFinal(t, w.height())
	})
	t.Run("CoversALongProofOfExtension", func(t *testing.T) { fundCoversALongProof(t, w) })
	t.Run("ReportsAWrongAddress", func(t *testing.T) {
		p := w.newProcess(t)
		p.set.Fund.Address = common.Address{1}
		p.start()
		defer p.kill()
		p.step()
		if got := p.aggregator.Stats().Error; !strings.Contains(got, "read the checkpoint fund") {
			t.Fatalf("the aggregator reports %q", got)
		}
	})
}

// An account posts the oldest possible block just before each checkpoint would become due.
func TestAggregatorCatchesUpWhenOldBlocksUseUpTheInterval(t *testing.T) {
	w := newTestChain(t)
	for _, withFund := range []bool{false, true} {
		p, first := w.newProcess(t), w.height()+1
		w.growTo(t, first+1)
		target := w.Deployment.LightClient
		data := w.extendCall(t, first)
		if withFund {
			target = w.deployFund(t, 1e18)
			p.set.Fund.Address = target
			contract, err := bindings.CheckpointFundMetaData.GetAbi()
			must(t, err)
			data, err = contract.Pack("post", data)
			must(t, err)
		}
		w.call(t, target, data)
		p.start()
		p.steps(2)
		w.wantFinal(t, first)

		// Only the sequencer's clock advances, so the fund has paid for a block that is now 5 minutes behind.
		w.clockMs = w.blocks[first].Header.TimestampMs + 300_000
		w.grow(t, 2)
		p.steps(2)
		w.wantFinal(t, w.height())
		p.kill()
	}
}

func TestAggregatorHoldsBackABlockThatIsTooOldForTheFund(t *testing.T) {
	w := newTestChain(t)
	p := w.newProcess(t)
	p.set.Fund.Address = w.deployFund(t, 1e18)
	w.growTo(t, 3)
	must(t, w.L1.Skip(5*time.Minute))
	w.postAsRival(t, 1)
	p.start()
	defer p.kill()
	p.passInterval()
	p.steps(2)
	w.wantFinal(t, 1)
	must(t, w.L1.Skip(3*time.Duration(fundTerms.Interval)*time.Second))
	p.steps(2)
	w.wantFinal(t, 3)
}

// The fund does not measure calldata, so padding can represent the longer path on a chain of a billion blocks.
func fundCoversALongProof(t *testing.T, w *testChain) {
	fund := w.deployFund(t, 1e18)
	contract, err := bindings.CheckpointFundMetaData.GetAbi()
	must(t, err)
	events, err := bindings.NewCheckpointFundFilterer(fund, nil)
	must(t, err)
	var used, paid uint64
	for range 2 { // The first payment also fills a storage slot.
		w.Mine(t, int(fundTerms.Interval))
		w.growTo(t, w.height()+1)
		data, err := contract.Pack("post", append(w.extendCall(t, w.height(), 3), bytes.Repeat([]byte{1}, 28*32)...))
		must(t, err)
		receipt := w.call(t, fund, data)
		payment, err := events.ParseReimbursed(*receipt.Logs[len(receipt.Logs)-1])
		must(t, err)
		used, paid = receipt.GasUsed, payment.Gas.Uint64()
	}
	if t.Logf("%d gas used, and %d reimbursed", used, paid); paid < used || paid > used+used/10 {
		t.Error("the default terms do not match the cost")
	}
}

func fundPaysNothingForPadding(t *testing.T, w *testChain) {
	fund := w.deployFund(t, 1e18)
	w.growTo(t, params.First(2)+1)
	contract, err := bindings.CheckpointFundMetaData.GetAbi()
	must(t, err)
	data := w.extendCall(t, w.height())
	payment := func(padding int, price int64) int64 {
		input, err := contract.Pack("post", append(data, make([]byte, padding)...))
		must(t, err)
		out, err := w.L1.Client().CallContract(t.Context(), ethereum.CallMsg{From: w.L1.Account(0).Address, To: &fund,
			Data: input, Gas: 5e6, GasPrice: big.NewInt(price)}, nil)
		must(t, err)
		return new(big.Int).SetBytes(out).Int64()
	}
	plain := payment(0, 1e9)
	if padded := payment(100_000, 1e9); plain == 0 || padded > plain+plain/1000 {
		t.Errorf("the fund pays %d wei for a checkpoint, and %d with padding", plain, padded)
	}
	if tipped := payment(0, 1000e9); tipped > 3*plain {
		t.Errorf("the fund pays %d wei at 1 gwei, and %d with a tip of 1,000 gwei", plain, tipped)
	}
}
