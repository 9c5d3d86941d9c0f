package rollup

import (
	"math/big"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

func TestContractSourceReadsHoldersAtABlockWhoseStateIsPruned(t *testing.T) {
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true})
	reader, err := chain.New(chain.Config{ChainID: l1.ChainID(),
		URLs: []string{rpctest.New(t, l1.HTTP(), rpctest.Behaviour{StateKept: 4}).URL}})
	ok(t, err)
	defer reader.Close()
	nextPeriod := func(_ any, err error) types.L1Ref {
		ok(t, err)
		ok(t, l1.Mine(1))
		ok(t, l1.Skip(100*time.Second))
		head, err := l1.Client().HeaderByNumber(t.Context(), nil)
		ok(t, err)
		return types.L1Ref{Number: head.Number.Uint64(), Hash: types.Hash(head.Hash())}
	}
	account, err := l1.Signer(0) // It is both the seller and the buyer.
	ok(t, err)
	first, err := l1.Client().HeaderByNumber(t.Context(), nil)
	ok(t, err)
	address, tx, m, err := bindings.DeployMarketplace(account, l1.Client(),
		bindings.MarketplaceParameters{Genesis: first.Time, Round: 1, Period: 100, Dispute: 1})
	nextPeriod(tx, err)
	nextPeriod(m.Form(account, marketplace.Group{Sellers: []common.Address{account.From}, Bond: new(big.Int)}))
	nextPeriod(m.Offer(account, 1, new(big.Int)))
	const period = 4
	paying := *account
	paying.Value = big.NewInt(1)
	before := nextPeriod(m.Bid(&paying, 1, period, 1))
	after := nextPeriod(m.Settle(account, 1, period))
	ok(t, l1.Mine(10))

	contract, err := marketplace.Open(t.Context(), l1.Client(), l1.ChainID(), address)
	ok(t, err)
	source := &contractSource{l1: &Ethereum{chain: reader, genesis: &Genesis{}}, sale: SaleIn(contract, account.From)}
	source.l1.genesis.Terms.L1Chain = l1.ChainID()
	for at, want := range map[types.L1Ref]types.Address{before: {}, after: types.Address(account.From)} {
		got, _, err := source.holding(t.Context(), contract.FirstRound(period), at)
		if err != nil || got.Holder != want {
			t.Errorf("the holder at block %d is %s, want %s (%v)", at.Number, got.Holder, want, err)
		}
	}
	for _, number := range []uint64{after.Number, 1000} {
		if _, _, err := source.holding(t.Context(), 0, types.L1Ref{Number: number, Hash: types.Hash{1}}); err == nil {
			t.Errorf("an endpoint that lacks the finalized block %d shows a round as unsold", number)
		}
	}
}
