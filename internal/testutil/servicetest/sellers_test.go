//go:build unix

package servicetest

import (
	"net/http"
	"strings"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client/reserved"
)

// sellers are the operators from which a service buys a reserved rate.
var sellers = dependency{name: "sellers", redundant: 2, fallback: true, connect: connectSeller}

// connectSeller is like connectOperator, but an operator that is behind still reports the rates that it has sold.
func connectSeller(r *trial, f *front) {
	connectOperator(r, f)
	operator := f.http
	f.http = func(s state) http.Handler {
		others, current := operator(s), proxy(r.lane.api)
		return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
			if s != foreign && strings.HasPrefix(request.URL.Path, reserved.Path) {
				current.ServeHTTP(w, request)
			} else {
				others.ServeHTTP(w, request)
			}
		})
	}
}

// offer returns the reservations section of an operator. Without a contract for vouchers, it can only grant a rate.
func (n *network) offer() object {
	if n.deployment.Vouchers == (common.Address{}) {
		return object{"kb_per_second": 1, "grants": []object{{"account": n.members[0].Address, "kb_per_second": 1}}}
	}
	return object{"kb_per_second": 100, "price_per_mb_gwei": 1000}
}

// reservation makes a deposit and returns a service's reservation section, or nil unless sellers are under test.
func (r *trial) reservation() any {
	if r.dependency.name != sellers.name {
		return nil
	}
	l := r.lane
	if l.payer == nil {
		l.payer = l.saveAccount(l.net.newAccount())
		r.espresso(l.payer.sending("vouchers", "deposit", "--amount", "1", "--rpc", l.net.l1.HTTP(),
			"--deployment", l.net.file)...)
	}
	return with(l.payer.keyFiles(), object{
		"operators":             r.urls(sellers.name),
		"kb_per_second":         2,
		"term":                  "1m",
		"max_price_per_mb_gwei": 1000,
		"limit_gwei":            100_000_000,
	})
}
