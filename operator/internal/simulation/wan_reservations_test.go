package simulation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// reservedScenario is the load that competes with a rollup at node 1.
type reservedScenario struct {
	name    string
	n, mbit int
	// The flood has 1.6 to 2.2 times the chain's capacity. Without namespaces, there is none.
	namespaces, txBytes int
	fair                bool    // The flood consists of fair submissions.
	shared              bool    // The rollups use the flood's namespace.
	soldOut             bool    // All remaining rates of all operators are sold and used.
	seconds             float64 // The target for the latency, if it is not 2 seconds.
	builder             bool    // A builder buys all the space that it can.
}

// TestWideAreaReservationBenchmark produces the table in docs/internals/reservations.md.
func TestWideAreaReservationBenchmark(t *testing.T) {
	if os.Getenv("WAN_RESERVATIONS") == "" {
		t.Skip("run `make bench-reservations`")
	}
	for _, s := range []reservedScenario{
		{name: "NoLoad"},
		{name: "OneNamespace", namespaces: 1},
		{name: "OwnNamespace", namespaces: 1, shared: true},
		{name: "64Namespaces", namespaces: 64},
		{name: "4096Namespaces", namespaces: 4096},
		{name: "Fair", namespaces: 4, txBytes: 16_000, fair: true, seconds: 4},
		{name: "LargeTransactions", namespaces: 64, txBytes: 200_000, seconds: 4},
		{name: "SoldOut", namespaces: 4096, soldOut: true},
		{name: "Builder", namespaces: 4096, soldOut: true, builder: true},
		{name: "16Operators", n: 16, mbit: 50, namespaces: 1 << 30, txBytes: 4000},
		{name: "16SoldOut", n: 16, mbit: 50, namespaces: 1 << 30, txBytes: 4000, soldOut: true},
		{name: "64Operators", n: 64, mbit: 50, namespaces: 1 << 30, txBytes: 16_000},
	} {
		t.Run(s.name, func(t *testing.T) {
			warmUp, length := 8*time.Second, 20500*time.Millisecond
			if s.n > 4 { // A simulated second takes several seconds of CPU time.
				warmUp, length = 5*time.Second, 6*time.Second
			}
			s.run(t, warmUp, length, cmp.Or(s.seconds, 2))
		})
	}
}

func TestWideAreaReservationIsServedDuringFlood(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	reservedScenario{namespaces: 1, txBytes: 8000, shared: true}.run(t, 4*time.Second, 3*time.Second, 3)
}

// run requires that all reserved transactions become final, and 99% of them within the given number of seconds.
func (s reservedScenario) run(t *testing.T, warmUp, length time.Duration, seconds float64) {
	s.n, s.mbit, s.txBytes = cmp.Or(s.n, 4), cmp.Or(s.mbit, 10), cmp.Or(s.txBytes, 1000)
	settings := fmt.Sprintf("%s,n=%d,mbit=%d,p2p.uplink_mbit=%[3]d", wanSelling, s.n, s.mbit)
	if s.builder { // The builder shares a host with node 0, so that host has bandwidth which the node does not use.
		settings += fmt.Sprintf(",mbit=1000,slow=%d,slowmbit=%d,builders.patience=250ms,builders.urls=[%q]", s.n-1,
			s.mbit, wanBuilderURL)
	}
	runWANWith(t, settings, func(w *wan, i int, deps *operator.Dependencies) {
		deps.Escrow, deps.Vouchers = operatortest.BuilderAccount{}, operatortest.RichPayers{}
		inspect.HooksOf(deps).Builders = w.toBuilder(i)
	}, func(t *testing.T, w *wan) {
		apis := w.openAPIs()
		paying, free := apis.newTenant(0, 11, 1), apis.newTenant(1, 0, 1)
		if s.shared {
			paying.ns, free.ns = firstFloodNamespace, firstFloodNamespace
		}
		free.timeout = min(free.timeout, length/2)
		others := s.otherTenants(apis)
		m := s.startLoad(w)
		time.Sleep(warmUp)
		var ofPaying, ofFree, ofOthers tenantResults
		var tenants sync.WaitGroup
		tenants.Go(func() { w.runTenant(paying, length, &ofPaying) })
		tenants.Go(func() { w.runTenant(free, length, &ofFree) })
		for _, other := range others {
			tenants.Go(func() { w.runTenant(other, length, &ofOthers) })
		}
		before, began := w.status(1).Bytes, time.Now()
		tenants.Wait()
		t.Logf("chain: %.0f kB/s, CPU %.0f s\nreserved: %v\nfree: %v\nother reservations: %v",
			float64(w.status(1).Bytes-before)/1000/time.Since(began).Seconds(), processSeconds(), &ofPaying, &ofFree,
			&ofOthers)
		if !ofPaying.meets(seconds) || len(others) > 0 && !ofOthers.meets(seconds) {
			t.Errorf("want all reserved transactions to be final, and 99%% within %v s", seconds)
		}
		if s.builder && m.payer.SignedGwei() == 0 || s.shared && ofFree.meets(ofPaying.percentile(99)) {
			t.Error("the other load had no effect")
		}
	})
}

// otherTenants buys the scenario's other reservations.
func (s reservedScenario) otherTenants(a *wanAPIs) (tenants []*wanTenant) {
	add := func(node int, rate uint64, size int) {
		t := a.newTenant(2+len(tenants), rate, node)
		t.size, t.interval = size, time.Duration(size+mempool.Overhead)*time.Millisecond/time.Duration(rate)
		tenants = append(tenants, t)
	}
	if s.n == 16 {
		add(1, 32, 32_000)
	}
	for i := 0; s.soldOut && i < s.n; i++ {
		add(i, a.nodes[i].Reservations.Offer().UnsoldKBPerSecond, 8000)
	}
	return tenants
}

// startLoad starts the flood. If the scenario has a builder, it also starts and returns that.
func (s reservedScenario) startLoad(w *wan) *wanMarket {
	if s.namespaces > 0 {
		w.floodNodes(map[int]int{10: 1600, 50: 6000}[s.mbit], s.txBytes, s.namespaces, s.fair)
	}
	if !s.builder {
		return nil
	}
	m := w.startMarket()
	whale := m.submitter(nsWhale)
	go func() {
		for ; w.t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
			whale.Submit(w.t.Context(), []payload.Transaction{m.transaction(nsWhale, 15_000)},
				bundles.Bid{GweiPerKiB: 300, Blocks: 16})
		}
	}()
	return m
}

func acceptVouchers(_ *wan, _ int, deps *operator.Dependencies) {
	deps.Vouchers = operatortest.RichPayers{}
}

func TestWideAreaReservationSurvivesStopAndRestartOfSeller(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWANWith(t, "n=4,"+wanSelling, acceptVouchers, func(t *testing.T, w *wan) {
		apis := w.openAPIs()
		tenant := apis.newTenant(0, 11, 1, 2)
		tenant.observer, tenant.timeout = w.nodes[0], time.Minute
		held := func() string {
			r := w.nodes[1].Reservations.Reservation(t.Context(), tenantAccount(0).Address())
			return fmt.Sprint(r.KBPerSecond, r.Terms, r.ReceivedGwei)
		}
		var r tenantResults
		w.runTenant(tenant, time.Second, &r)
		before := held()
		apis.stopNode(1)
		w.runTenant(tenant, time.Second, &r)
		if apis.runNode(1); held() != before {
			t.Errorf("the reservation changed from %s to %s", before, held())
		}
		w.until("the seller to return", func() bool {
			return tenant.buyer.Status()[0].Active && w.views[1].Tip() >= w.views[0].Tip()
		})
		apis.stopNode(2)
		w.runTenant(tenant, time.Second, &r)
		t.Log(&r)
		if sent, free := tenant.buyer.Submissions(); int(sent) != r.offered || free > 0 || len(r.waits) < r.offered {
			t.Errorf("%d submissions were reserved, and %d were free", sent, free)
		}
	})
}

// post sends a request to node 1, and returns the reason for its rejection.
func (a *wanAPIs) post(path, header string, body, out any) string {
	text, _ := json.Marshal(body)
	request := httptest.NewRequest(http.MethodPost, "http://node:1"+path, bytes.NewReader(text))
	request.Header = http.Header{"Content-Type": {"application/json"}, reserved.HeaderName: {header}}
	response, err := a.RoundTrip(request)
	a.must(err)
	var rejection schema.Error
	if response.StatusCode != http.StatusOK {
		out = &rejection
	}
	a.must(json.NewDecoder(response.Body).Decode(out))
	return rejection.Reason
}

func TestReservedSubmissionsPassAddressLimitAndChargeOnce(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	settings := "n=4,api.rate_per_second=0.001,api.burst=10," + wanSelling
	runWANWith(t, settings, acceptVouchers, func(t *testing.T, w *wan) {
		apis, account := w.openAPIs(), tenantAccount(0)
		apis.newTenant(0, 1, 1)
		seller := reserved.Seller{Domain: w.start.Domain, Operator: w.nodes[1].Self}
		var r schema.Reservation
		purchase := schema.ReservationPurchase{SignedMillis: uint64(time.Now().UnixMilli())}
		w.must(seller.SignPurchase(&purchase, account))
		apis.post(reserved.Path, "", purchase, &r)
		tx := payload.Transaction{Namespace: 1, Data: make([]byte, 1000)}
		sign := func() string {
			time.Sleep(time.Millisecond)
			h, err := seller.SignHeader(account, *r.Secret, tx.Hash(), time.Now())
			w.must(err)
			return h.String()
		}
		expect := func(times int, header func() string, want string) {
			t.Helper()
			for range times {
				if got := apis.post("/v0/submit/submit", header(), schema.NewTransaction(tx), new(any)); got != want {
					t.Fatalf("got %q, want %q", got, want)
				}
			}
		}
		first, forged := sync.OnceValue(sign), reserved.Header{Account: account.Address(), Hash: tx.Hash()}.String
		expect(1, first, "")
		expect(1, first, schema.ReasonReservationReplayed)
		expect(8, forged, schema.ReasonReservationInvalid)
		expect(200, forged, schema.ReasonRate)
		expect(5, sign, string(mempool.Duplicate))
		for i := 0; ; i++ { // After this, the namespace accepts no free data.
			junk := payload.Transaction{Namespace: 1, Data: strconv.AppendInt(make([]byte, 64<<10), int64(i), 10)}
			if _, err := w.views[1].Submit(t.Context(), junk); err != nil {
				break
			}
		}
		tx.Data[0]++
		expect(1, sign, "")
		expect(1, sign, string(mempool.Duplicate))
		tx.Data[0]++
		expect(1, sign, string(mempool.Busy))
		if reason := apis.post(reserved.Path, sign(), purchase, &r); reason != "" {
			t.Errorf("a holder's purchase got %s", reason)
		}
	})
}

func TestOperatorOffersOnlyItsShareOfTheCommittee(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	settings := "n=4,entry=1,epoch=16,kB=2,tx=200,p2p.refresh=1s," + wanSelling
	runWANWith(t, settings, acceptVouchers, func(t *testing.T, w *wan) {
		staying, leaving := w.nodes[0].Reservations, w.nodes[3].Reservations
		w.l1.SetOperators(w.members[:3]...)
		w.loadUntil("sales to stop", func() bool { return leaving.Offer().UnsoldKBPerSecond == 0 })
		if rate := leaving.Offer().TotalKBPerSecond; rate != 458 {
			t.Errorf("before it leaves, one of four operators delivers %d kB/s", rate)
		}
		w.loadUntil("the shares of three operators", func() bool {
			return leaving.Offer().TotalKBPerSecond == 0 && staying.Offer().TotalKBPerSecond == 612
		})
	})
}

func TestOperatorSellsNoRateBeforeProtocol3(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for _, protocol := range []int{2, 3} {
		t.Run(fmt.Sprint(protocol), func(t *testing.T) {
			settings := fmt.Sprintf("n=4,protocol=%d,%s", protocol, wanSelling)
			runWANWith(t, settings, acceptVouchers, func(t *testing.T, w *wan) {
				w.until("a block", func() bool { return w.views[0].Tip() > 0 })
				if unsold := w.nodes[0].Reservations.Offer().UnsoldKBPerSecond; (unsold > 0) != (protocol == 3) {
					t.Errorf("the operator offers %d kB/s", unsold)
				}
			})
		})
	}
}
