package aggregator_test

import (
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	ethparams "github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// transferPrice is the gas price of the test's own transfers.
const transferPrice = 5 * ethparams.GWei

// transfer sends wei from an account, and mines the transaction.
func (tc *testChain) transfer(t *testing.T, from int, to common.Address, wei *big.Int) {
	t.Helper()
	nonce := tc.Nonce(t, from)
	tx := types.MustSignNewTx(tc.L1.Account(from).Key, types.LatestSignerForChainID(big.NewInt(int64(tc.L1.ChainID()))),
		&types.LegacyTx{Nonce: nonce, GasPrice: big.NewInt(transferPrice), Gas: ethparams.TxGas, To: &to, Value: wei})
	if err := tc.L1.Client().SendTransaction(t.Context(), tx); err != nil {
		t.Fatal(err)
	}
	avstest.Until(t, func() bool {
		tc.Mine(t, 1)
		return tc.Nonce(t, from) > nonce
	})
}

func (p *process) wantResponse(path string, status int, text string) {
	p.t.Helper()
	got := httptest.NewRecorder()
	p.aggregator.Handler().ServeHTTP(got, httptest.NewRequestWithContext(p.t.Context(), http.MethodGet, path, nil))
	if got.Code != status || !strings.Contains(got.Body.String(), text) {
		p.t.Fatalf("%s returned %d, want %d and %q:\n%s", path, got.Code, status, text, got.Body)
	}
}

func TestAggregatorWithoutEtherIsUnhealthyAndPaysTheUsualPriceAfterARefill(t *testing.T) {
	w := newTestChainWith(t, 0)
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	w.growTo(t, 3)
	p.step()
	p.steps(2)
	usual := p.aggregator.Stats()
	balance, err := w.L1.Client().BalanceAt(t.Context(), p.address(), nil)
	if err != nil {
		t.Fatal(err)
	}
	w.transfer(t, p.account, common.Address{1}, balance.Sub(balance, big.NewInt(transferPrice*int64(ethparams.TxGas))))

	for range 8 {
		w.growTo(t, w.height()+2)
		p.passInterval()
		p.decide()
		if err := p.poster.Step(t.Context()); !errors.Is(err, poster.ErrInsufficientFunds) {
			t.Fatalf("got %v", err)
		}
		p.wantResponse("/healthz", http.StatusServiceUnavailable, "insufficient funds: account "+p.address().Hex())
	}
	p.wantResponse("/metrics", http.StatusOK, `espresso_l1_account_balance_ether{account="`+p.address().Hex()+`"} 0`)

	w.transfer(t, w.Payer(), p.address(), new(big.Int).Mul(usual.LastCost, big.NewInt(100)))
	p.steps(3)
	p.wantResponse("/healthz", http.StatusOK, "ok")
	price := func(s aggregator.Stats) uint64 { return s.LastCost.Uint64() / s.LastGas }
	if s := p.aggregator.Stats(); s.Accepted < 2 || price(s) > price(usual) {
		t.Fatalf("after the refill: %+v; before: %+v", s, usual)
	}
}
