package simulation

import (
	"context"
	"encoding/binary"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	fullnode "github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// tipReader reads namespace 1 on a host of its own.
type tipReader struct {
	host      *simnet.Host
	transport http.RoundTripper

	mu       sync.Mutex // Guards the fields below.
	payloads int        // The number of requests for whole payloads.
	height   types.Height
	bytes    int
	ages     []time.Duration // For each block with data, the time from its proposal to its delivery.
}

func (r *tipReader) RoundTrip(request *http.Request) (*http.Response, error) {
	if strings.Contains(request.URL.Path, "/availability/payload/") {
		r.mu.Lock()
		r.payloads++
		r.mu.Unlock()
	}
	return r.transport.RoundTrip(request)
}

func (r *tipReader) deliver(b *client.Namespace) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.height, r.bytes = b.Height, r.bytes+len(b.Bytes); len(b.Bytes) > 0 {
		r.ages = append(r.ages, time.Since(time.UnixMilli(int64(b.TimestampMs))))
	}
	return nil
}

// readFunc has the signature of client.Client.Follow.
type readFunc func(*client.Client, context.Context, *client.Verifier, types.Height, types.NamespaceID,
	func(*client.Namespace) error) error

// pollBlocks reads like the TypeScript client, with one request for each block.
func pollBlocks(c *client.Client, ctx context.Context, v *client.Verifier, h types.Height,
	ns types.NamespaceID, deliver func(*client.Namespace) error) error {
	for {
		b, err := c.Verified(ctx, v, h, ns)
		if err == nil {
			h, err = h+1, deliver(b)
		} else {
			err = clock.Sleep(ctx, 250*time.Millisecond)
		}
		if err != nil {
			return err
		}
	}
}

func (w *wan) apiURL(i int) string { return "http://" + w.hosts[i].Addr().String() + ":8770" }

func dialFrom(host *simnet.Host) *http.Transport {
	return &http.Transport{DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
		return host.Dial(ctx, address)
	}}
}

func (w *wan) startReader(url string, read readFunc) *tipReader {
	r := &tipReader{host: w.links.AddHost(1000)}
	r.transport = dialFrom(r.host)
	nodes, err := client.New([]string{url}, client.WithHTTP(&http.Client{Transport: r}))
	w.must(err)
	v := client.Trust(w.start.Domain, w.start.Params, operatortest.OwnTable(w.start.Tables[0]))
	go read(nodes, w.t.Context(), v, 1, 1, r.deliver)
	return r
}

// startFullNode starts a full node that follows one operator, and returns its URL.
func (w *wan) startFullNode(source int) string {
	host := w.links.AddHost(1000)
	httpx.DialContext = dialFrom(host).DialContext
	disk, err := archive.OpenDisk(w.t.TempDir(), zerolog.Nop(), func(err error) { w.t.Error(err) })
	w.must(err)
	cfg := fullnode.DefaultConfig()
	cfg.Operators = []string{w.apiURL(source)}
	full, err := fullnode.New(cfg, fullnode.Dependencies{Archive: disk, Now: time.Now, Log: zerolog.Nop(),
		Trust: fullnode.Trust{Domain: w.start.Domain, Params: w.start.Params,
			Table: operatortest.OwnTable(w.start.Tables[0])}})
	w.must(err)
	listener, err := host.Listen(host.Addr().String() + ":8780")
	w.must(err)
	go full.Run(w.t.Context(), listener)
	return "http://" + host.Addr().String() + ":8780"
}

// loadTenNamespaces gives each of ten namespaces a tenth of the load. It returns the accepted bytes.
func (w *wan) loadTenNamespaces(kBPerSecond int, d time.Duration) (total int) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		for ns := range 10 {
			w.load.serial++
			data := make([]byte, kBPerSecond*1000/20/10)
			binary.BigEndian.PutUint64(data, w.load.serial)
			_, err := w.views[ns%w.setup.entryNodes].Submit(w.t.Context(),
				payload.Transaction{Namespace: types.NamespaceID(ns), Data: data})
			w.must(err)
			total += len(data)
		}
	}
	return total
}

// The download of a reader includes HTTP, the proofs, and the empty blocks before and after the load. Operator 0
// collects the signatures for soundness certificates, and operator 4 usually has to fetch them.
func TestReaderAtTheTipDownloadsLessThanAFifthOfTenNamespaces(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=7,entry=7,mbit=1000", func(t *testing.T, w *wan) {
		full := w.startFullNode(5)
		readers := map[string]*tipReader{
			"a stream from a collector":    w.startReader(w.apiURL(0), (*client.Client).Follow),
			"a stream from an operator":    w.startReader(w.apiURL(4), (*client.Client).Follow),
			"a stream from a full node":    w.startReader(full, (*client.Client).Follow),
			"blobs from an operator":       w.startReader(w.apiURL(4), (*client.Client).FollowBlobs),
			"single requests, an operator": w.startReader(w.apiURL(6), pollBlocks),
			"single requests, a full node": w.startReader(full, pollBlocks),
		}
		total := w.loadTenNamespaces(2000, 4*time.Second)
		time.Sleep(2 * time.Second)
		for name, r := range readers {
			r.check(t, name, total)
			if share := float64(r.host.Traffic().Received) / float64(total); share >= 0.2 {
				t.Errorf("%s: downloaded %.1f%% of all payload bytes", name, 100*share)
			}
		}
	})
}

// check requires that the reader has a tenth of the total, and has not requested a whole payload.
func (r *tipReader) check(t *testing.T, name string, total int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.bytes < total/10 || r.payloads > 0 {
		t.Errorf("%s: has %d of %d bytes, and requested %d whole payloads", name, r.bytes, total/10, r.payloads)
	}
	if len(r.ages) == 0 {
		return
	}
	slices.Sort(r.ages)
	received := r.host.Traffic().Received
	t.Logf("%s: %d bytes (%.1f%%) for %d blocks, %d with data; from proposal to delivery: median %v, highest %v",
		name, received, 100*float64(received)/float64(total), r.height, len(r.ages),
		r.ages[len(r.ages)/2].Round(time.Millisecond), slices.Max(r.ages).Round(time.Millisecond))
}

func TestRemoteReaderStaysAtTheTip(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,entry=7", func(t *testing.T, w *wan) {
		readers := []*tipReader{w.startReader(w.apiURL(0), (*client.Client).Follow),
			w.startReader(w.apiURL(4), (*client.Client).Follow)}
		total := w.loadTenNamespaces(100, 3*time.Second)
		time.Sleep(2 * time.Second)
		for _, r := range readers {
			r.check(t, "stream", total)
			r.mu.Lock()
			if oldest := slices.Max(append(r.ages, 0)); oldest > 1200*time.Millisecond {
				t.Errorf("a block was delivered %v after its proposal", oldest)
			}
			r.mu.Unlock()
		}
	})
}

func TestResubmittedCopiesAreOrderedOnce(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,mbit=10", func(t *testing.T, w *wan) {
		nodes, err := client.New([]string{w.apiURL(0), w.apiURL(1), w.apiURL(2)},
			client.WithHTTP(&http.Client{Transport: dialFrom(w.links.AddHost(1000))}))
		w.must(err)
		counts := map[types.Hash]int{}
		for i := range 12 {
			hash, err := nodes.Resubmit(t.Context(), 1, append(make([]byte, 30<<i), byte(i)))
			w.must(err)
			counts[hash] = 0
		}
		time.Sleep(4 * time.Second)
		for h := types.Height(1); h <= w.views[0].Tip(); h++ {
			_, txs := w.transactionsAt(h)
			for _, tx := range txs {
				counts[tx.Hash()]++
			}
		}
		for hash, count := range counts {
			if count != 1 {
				t.Errorf("transaction %s was ordered %d times", hash.Short(), count)
			}
		}
	})
}
