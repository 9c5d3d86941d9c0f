package marketview_test

import (
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
)

const seller, buyer, rounds = 1, 2, 30

// fixture is a Marketplace contract whose rounds last one second.
type fixture struct {
	t        *testing.T
	l1       *devl1.L1
	address  common.Address
	contract *bindings.Marketplace
	genesis  uint64
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, l1: devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Finality: 1, Seed: t.Name()})}
	f.genesis = must(f.l1.Client().HeaderByNumber(t.Context(), nil)).Time
	address, tx, contract, err := bindings.DeployMarketplace(f.from(0, 0), f.l1.Client(),
		bindings.MarketplaceParameters{
			Avs: common.Address{1}, Namespace: 5, Genesis: f.genesis, Round: 1, Period: rounds, Lead: 1, Dispute: 100})
	f.mined(tx, err)
	f.address, f.contract = address, contract
	return f
}

func (f *fixture) from(account int, wei int64) *bind.TransactOpts {
	opts := *must(f.l1.Signer(account))
	opts.Value = big.NewInt(wei)
	return &opts
}

func (f *fixture) mined(tx *gethtypes.Transaction, err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
	devl1test.Mined(f.t, f.l1, tx)
}

// nextPeriod mines blocks until bidding for another period opens, and returns that period.
func (f *fixture) nextPeriod() uint32 {
	for first := must(f.contract.OpenPeriod(nil)); ; {
		if err := f.l1.Mine(1); err != nil {
			f.t.Fatal(err)
		}
		if open := must(f.contract.OpenPeriod(nil)); open != first {
			return open
		}
	}
}

// contradict reports two different first preconfirmations of the buyer for round 7.
func (f *fixture) contradict() {
	var signed [2]bindings.PreconfirmationsSigned
	for i := range signed {
		p := market.Preconfirmation{Round: 7, Body: types.Hash{byte(i)}}
		digest := p.Digest(types.Domain{ChainID: f.l1.ChainID(), AVS: types.Address(f.address)})
		signature := must(vouchers.Key(f.l1.Account(buyer).Key).Sign(digest))
		signed[i].P.Round, signed[i].P.Body, signed[i].Signature = p.Round, p.Body, signature[:]
	}
	f.mined(f.contract.Contradict(f.from(0, 0), signed[0], signed[1]))
}

// view returns the response to a query during the given round.
func (f *fixture) view(query string, round uint64) (*marketview.Market, error) {
	if err := f.l1.Mine(2); err != nil {
		f.t.Fatal(err)
	}
	l1 := must(chain.New(chain.Config{URLs: []string{f.l1.HTTP()}, ChainID: f.l1.ChainID()}))
	defer l1.Close()
	route := marketview.Routes(marketview.Config{Chain: l1, Contract: f.address, Timeout: devl1test.Limit,
		Now: func() time.Time { return time.Unix(int64(f.genesis+round), 0) }})[0]
	m, err := route.Answer(httptest.NewRequestWithContext(f.t.Context(), http.MethodGet, marketview.Path+query, nil))
	if err != nil {
		return nil, err
	}
	return m.(*marketview.Market), nil
}

func TestMarketShowsHoldersPricesAndBrokenPromises(t *testing.T) {
	f := newFixture(t)
	if m := must(f.view("", 0)); m.Groups != 0 || m.Group != nil || m.Disputes == nil {
		t.Fatalf("a new marketplace is shown as %+v", m)
	}
	sellers, holder := []common.Address{f.from(seller, 0).From}, f.from(buyer, 0).From
	f.mined(f.contract.Form(f.from(seller, 0), bindings.MarketplaceGroup{Bond: big.NewInt(1000), Sellers: sellers}))
	f.mined(f.contract.Offer(f.from(seller, 0), 1, big.NewInt(600)))
	f.mined(f.contract.Bond(f.from(buyer, 1000)))
	period := f.nextPeriod()
	f.mined(f.contract.Bid(f.from(buyer, 900), 1, period, 1))
	f.nextPeriod()
	if r := must(f.view("", uint64(period)*rounds-1)).Group.Rounds; r[0].Unsettled || !r[1].Unsettled {
		t.Errorf("got %+v, want only the period with a bid to await its settlement", r)
	}
	f.mined(f.contract.Settle(f.from(0, 0), 1, period))
	f.contradict()

	// Two rounds before the sold period, the last bids can still be seen.
	first := uint64(period) * rounds
	m := must(f.view("?group=1", first-2))
	g := m.Group
	if len(g.Rounds) != 10 || len(g.Rounds[1].Rights) != 0 || g.Rounds[2].Round != first {
		t.Fatalf("got the rounds %+v, want two unsold ones before round %d", g.Rounds, first)
	}
	for _, r := range g.Rounds[2:] {
		if len(r.Rights) != 1 || r.Rights[0].Holder != holder || r.Rights[0].Price != "30" ||
			!slices.Equal(r.Rights[0].Sellers, sellers) {
			t.Errorf("got %+v, want %s to hold the round for 30 wei", r, holder)
		}
	}
	if g.OpenPeriod != period || len(g.Bids) != 1 || g.Bids[0].Total != "900" || *g.Sellers[0].Reserve != "600" {
		t.Errorf("got the sale %+v", g)
	}
	if len(m.Disputes) == 0 || m.Disputes[0].Kind != "contradicted" || m.Disputes[0].Preconfer != holder ||
		m.Disputes[0].Round != 7 || m.Disputes[0].Amount != "500" {
		t.Errorf("got the disputes %+v", m.Disputes)
	}
	for _, query := range []string{"?group=2", "?group=0", "?group=x"} {
		if _, err := f.view(query, first); err == nil {
			t.Errorf("%s was accepted", query)
		}
	}
}
