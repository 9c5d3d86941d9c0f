package api_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
)

func TestMarketPageInBrowser(t *testing.T) {
	w := start(t, limits())
	sold, unsold, holder := common.Address{0xa1}, common.Address{0xa2}, common.Address{0xb1}
	right := marketview.MarketRight{Sellers: []common.Address{sold}, Holder: holder, Price: "2500000000000000"}
	// Round 0 lasts for centuries, so the result does not depend on a clock.
	m := marketview.Market{L1Block: 77, RoundSeconds: 1e10, Groups: 2, DataPrice: new(uint64(9)),
		Group: &marketview.MarketGroup{ID: 1, Bond: "32000000000000000000", PremiumPercent: 20, OpenPeriod: 3,
			Bundles: 1,
			Sellers: []marketview.MarketLot{{Seller: sold, Reserve: new("500000000000000000")}, {Seller: unsold}},
			Rounds:  []marketview.MarketRound{{Rights: []marketview.MarketRight{right}}},
			Bids:    []marketview.MarketBid{{Sellers: right.Sellers, Total: "750000000000000000", Buyer: holder}}}}
	for _, kind := range []string{"contradicted", "challenged", "answered", "broken", "compensated"} {
		m.Disputes = append(m.Disputes, marketview.MarketDispute{Kind: kind, Amount: "16000000000000000000"})
	}
	node, err := url.Parse(w.base)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/", httputil.NewSingleHostReverseProxy(node))
	mux.HandleFunc(marketview.Path, func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(m) })
	server := httptest.NewServer(mux)
	defer server.Close()
	dom := strings.ReplaceAll(renderPage(t, server.URL+"/#/market"), "&nbsp;", " ")
	for _, want := range []string{
		"(now)", `title="` + strings.ToLower(holder.Hex()), "0.0025 ETH", "not sold", "32 ETH", "20% more", "0.5 ETH",
		"Not for sale", "0.75 ETH", "lost 16 ETH of its bond", "Broke its promises", "Paid 16 ETH", "9 gwei per KiB",
		`href="#/market/2"`,
	} {
		if !strings.Contains(dom, want) {
			t.Errorf("the page does not contain %q:\n%s", want, dom)
		}
	}
}
