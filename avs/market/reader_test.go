package market_test

import (
	"errors"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// A builder's deposit or an auction's winner must not count while a reorg could still remove it.
func TestReaderUsesOnlyFinalizedState(t *testing.T) {
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Seed: "market", Accounts: 2})
	owner, err := l1.Signer(0)
	must(t, err)
	const tenure, ns = 40, 7
	d := &deploy.Deployment{ChainID: l1.ChainID()}
	var escrow *bindings.BuilderEscrow
	var sale *bindings.SequencingMarket
	d.Escrow, _, escrow, err = bindings.DeployBuilderEscrow(owner, l1.Client(), common.Address{1}, common.Address{2},
		10)
	must(t, err)
	must(t, l1.Mine(0)) // The pool must count the first transaction before the next nonce is read.
	d.Market, _, sale, err = bindings.DeploySequencingMarket(owner, l1.Client(), tenure)
	must(t, err)
	must(t, l1.Mine(int(l1.Finality())+1))
	reader, err := chain.New(chain.Config{URLs: []string{l1.HTTP()}, ChainID: l1.ChainID()})
	must(t, err)
	defer reader.Close()
	r := market.NewReader(reader, d)

	opts := *owner
	opts.Value = big.NewInt(5_000_000_001)
	_, err = escrow.Deposit(&opts, owner.From)
	must(t, err)
	must(t, l1.Mine(0))
	covers := func(want uint64) {
		t.Helper()
		if got, err := r.Available(t.Context(), types.Address(owner.From)); err != nil || got != want {
			t.Fatalf("covers %d gwei, %v, want %d", got, err, want)
		}
	}
	covers(0)
	must(t, l1.Mine(int(l1.Finality())))
	covers(5)
	if settled, err := r.Settled(t.Context(), types.Hash{1}); err != nil || settled {
		t.Fatalf("a fee that nobody settled: %v, %v", settled, err)
	}

	_, err = sale.Offer(owner, ns, owner.From, common.Big1)
	must(t, err)
	must(t, l1.Mine(0))
	now, err := sale.Current(&bind.CallOpts{Context: t.Context()})
	must(t, err)
	opts.Value = big.NewInt(9)
	_, err = sale.Bid(&opts, owner.From, ns, now+1)
	must(t, err)
	holder := func() (types.Address, error) {
		return r.Holder(t.Context(), types.Address(owner.From), ns, now+1)
	}
	if got, err := holder(); !errors.Is(err, chain.ErrUnavailable) {
		t.Fatalf("holder %s, %v, before the tenure", got, err)
	}
	must(t, l1.Mine(tenure+int(l1.Finality())))
	if got, err := holder(); err != nil || got != types.Address(owner.From) {
		t.Fatalf("holder %s, %v", got, err)
	}
	if n, err := r.Tenure(t.Context()); err != nil || n != tenure {
		t.Fatalf("tenure of %d blocks, %v", n, err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
