package simulation

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// wanSelling makes every operator sell all that it can, for 1 gwei per kB.
const wanSelling = "reservations.kb_per_second=100000,reservations.price_per_mb_gwei=1000"

// firstFloodNamespace is above the namespaces of the tenants.
const firstFloodNamespace = 1000

// wanAPIs passes a request for http://node:i to the API of node i, without a delay. All requests have the same source
// address. A node that is starting or stopping is unreachable. A response only arrives when it is complete, so
// streams do not work.
type wanAPIs struct {
	*wan
	handlers sync.Map
}

func (w *wan) openAPIs() *wanAPIs {
	a := &wanAPIs{wan: w}
	for i, n := range w.nodes {
		a.handlers.Store(strconv.Itoa(i), n.Server.Handler())
	}
	return a
}

func (a *wanAPIs) stopNode(i int) {
	a.handlers.Delete(strconv.Itoa(i))
	a.stop(i)
}

func (a *wanAPIs) runNode(i int) {
	a.run(i)
	a.handlers.Store(strconv.Itoa(i), a.nodes[i].Server.Handler())
}

func (a *wanAPIs) RoundTrip(r *http.Request) (*http.Response, error) {
	handler, running := a.handlers.Load(r.URL.Port())
	if !running {
		return nil, errors.New("connection refused")
	}
	response := httptest.NewRecorder()
	handler.(http.Handler).ServeHTTP(response, r.Clone(r.Context()))
	return response.Result(), nil
}

// floodNodes submits free transactions to all nodes that are running now, until the test ends.
func (w *wan) floodNodes(kB, size, namespaces int, ordered bool) {
	views := slices.Clone(w.views)
	go func() {
		for serial, owed := 0, 0; w.t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
			for owed += kB * 10; owed >= size; owed, serial = owed-size, serial+1 {
				data := make([]byte, size)
				if binary.BigEndian.PutUint64(data, uint64(serial)); ordered {
					data = fair.Submission(data)
				}
				ns := types.NamespaceID(firstFloodNamespace + serial/len(views)%namespaces)
				views[serial%len(views)].Submit(w.t.Context(), payload.Transaction{Namespace: ns, Data: data})
			}
		}
	}()
}

func tenantAccount(id int) vouchers.Account {
	key := types.Hash{30: 1, 31: byte(id)}
	return vouchers.Key(crypto.ToECDSAUnsafe(key[:]))
}

// wanTenant is a rollup that submits at a steady rate with the Go client, and does not retry.
type wanTenant struct {
	id       int
	ns       types.NamespaceID
	size     int
	interval time.Duration
	timeout  time.Duration      // How long it waits for finality after its last submission.
	buyer    *reservation.Buyer // Nil without a reservation.
	nodes    *client.Client
	observer *inspect.Node // The node at which the latency is measured.
}

// newTenant returns a tenant that sends 2 kB five times per second. It buys and renews a rate, unless that is 0.
func (a *wanAPIs) newTenant(id int, rate uint64, sellers ...int) *wanTenant {
	var urls []string
	for _, i := range sellers {
		urls = append(urls, fmt.Sprint("http://node:", i))
	}
	t := &wanTenant{id: id, ns: types.NamespaceID(200 + id), size: 2000, interval: 203 * time.Millisecond,
		timeout: 6 * time.Second, observer: a.nodes[sellers[0]]}
	transport := &http.Client{Transport: a}
	options := []client.Option{client.WithHTTP(transport)}
	var err error
	if rate > 0 {
		t.buyer, err = reservation.Open(reservation.Config{
			Settings: reservation.Settings{Operators: urls, KBPerSecond: rate, Term: 30 * time.Second,
				MaxPricePerMBGwei: 1000, LimitGwei: 1e8},
			Account: tenantAccount(id), Domain: a.start.Domain, Vouchers: operatortest.RichPayers{}.Contract().Address,
			Dir: filepath.Join(os.Getenv(operatortest.DirVariable), "tenant", strconv.Itoa(id)), HTTP: transport})
		a.must(err)
		a.must(t.buyer.Refresh(a.t.Context()))
		go t.buyer.Run(a.t.Context())
		options = append(options, client.WithReservation(t.buyer))
	}
	t.nodes, err = client.New(urls, options...)
	a.must(err)
	return t
}

// tenantResults counts the transactions of one or more tenants.
type tenantResults struct {
	mu                sync.Mutex // Guards the fields below while tenants are running.
	offered, accepted int
	waits             []float64 // The latencies of the final transactions in seconds, sorted.
}

// runTenant submits for the given time, and then waits for the remaining transactions.
func (w *wan) runTenant(t *wanTenant, length time.Duration, r *tenantResults) {
	pending, next := map[types.Hash]time.Time{}, time.Now().Add(t.interval*time.Duration(t.id%16)/16)
	var height types.Height
	for end := time.Now().Add(length); next.Before(end) || len(pending) > 0 && time.Since(end) < t.timeout; {
		for ; next.Before(end) && !next.After(time.Now()); next = next.Add(t.interval) {
			data := make([]byte, t.size)
			copy(data, fmt.Sprint(t.id, next.UnixNano()))
			hash, err := t.nodes.Submit(w.t.Context(), t.ns, data)
			r.mu.Lock()
			if r.offered++; err == nil {
				r.accepted, pending[hash] = r.accepted+1, next
			}
			r.mu.Unlock()
		}
		if time.Sleep(10 * time.Millisecond); height == t.observer.Progress.IndexedHeight() {
			continue
		}
		height = t.observer.Progress.IndexedHeight()
		for hash, at := range pending {
			if _, err := t.observer.Disk.Transaction(hash); err == nil {
				r.addWait(time.Since(at).Seconds())
				delete(pending, hash)
			}
		}
	}
}

func (r *tenantResults) addWait(seconds float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at, _ := slices.BinarySearch(r.waits, seconds)
	r.waits = slices.Insert(r.waits, at, seconds)
}

// meets reports whether all transactions became final, and 99% of them within the given time.
func (r *tenantResults) meets(seconds float64) bool {
	return r.offered > 0 && len(r.waits) == r.offered && r.percentile(99) <= seconds
}

func (r *tenantResults) percentile(p int) float64 {
	if len(r.waits) == 0 {
		return 0
	}
	return r.waits[(p*len(r.waits)+99)/100-1]
}

func (r *tenantResults) String() string {
	return fmt.Sprintf("%d offered, %d accepted, %d final; median %.2f s, 99%% %.2f s", r.offered, r.accepted,
		len(r.waits), r.percentile(50), r.percentile(99))
}
