package simulation

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime/metrics"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

const (
	wanBlobNamespace = 100
	wanRelayURL      = "http://relay.test"
)

// wanBlobs is the state of the relay, and of the load generator for blobs. A blob counts toward the phase in which it
// becomes final.
type wanBlobs struct {
	stopRelay context.CancelFunc
	encoders  sync.Pool // of *savoiardi.Encoder, for the committee of the genesis
	serial    int
	owed      float64 // The bytes that are due to be submitted.
	peakLive  uint64  // The highest sum of live heap and stacks in this process, in bytes.

	mu          sync.Mutex // Guards the fields below.
	final, read []float64  // The seconds from each submission until the blob was final, and until it was verified.
	rejected    int
}

// wanBlobResult holds the measurements of blobs in one phase, in the units of wanResult.
type wanBlobResult struct {
	Throughput, Latency, MaxLatency float64
	Read, ReadLatency               float64
	Rejected                        int
}

// startRelay runs a Cocoa relay with the given uplink.
func (w *wan) startRelay(mbit float64) {
	host := w.links.AddHost(mbit)
	address := host.Addr().String() + ":8790"
	httpx.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return ctx.Value(simHostKey{}).(*simnet.Host).Dial(ctx, address)
	}
	listener, err := host.Listen(address)
	w.must(err)
	cfg := cocoa.DefaultConfig()
	cfg.URL, cfg.DataDir = wanRelayURL, filepath.Join(os.Getenv(operatortest.DirVariable), "relay")
	relay, err := cocoa.New(cfg, cocoa.Deps{Domain: w.start.Domain, Tables: genesisMembers{w.start.Tables[0]},
		Now: time.Now, Log: zerolog.Nop(), Listen: func() net.Listener { return listener }})
	w.must(err)
	var ctx context.Context
	ctx, w.blobs.stopRelay = context.WithCancel(w.t.Context())
	go func() { _ = relay.Run(ctx) }()
}

// genesisMembers gives a relay the same members for every epoch.
type genesisMembers struct{ table *committee.Committee }

func (g genesisMembers) Committee(e types.Epoch) (*committee.Committee, bool) {
	return g.table.WithEpoch(e, types.Hash{}), true
}

// submitBlob submits a blob with one transaction to node i, as the API does.
func (w *wan) submitBlob(i int, tx []byte) (schema.OrderedBlob, error) {
	data, err := blob.Pack([][]byte{tx})
	w.must(err)
	ctx, cancel := context.WithTimeout(context.WithValue(w.t.Context(), simHostKey{}, w.hosts[i]), 25*time.Second)
	defer cancel()
	return w.views[i].SubmitBlob(ctx, wanBlobNamespace, data)
}

// readBlob reads a blob from node i, and verifies the receipts and the encoding. The stakes must be those of genesis.
func (w *wan) readBlob(i int, at schema.OrderedBlob) ([]byte, error) {
	ctx := context.WithValue(w.t.Context(), simHostKey{}, w.hosts[i])
	h, chain := types.Height(at.Height), w.nodes[i].Blobs.Chain
	w.must(chain.Await(ctx, h))
	opening, err := w.views[i].Blob(ctx, h, wanBlobNamespace, int(at.Index))
	if err != nil {
		return nil, err
	}
	data, table, err := chain.Payload(ctx, h)
	if err != nil {
		return nil, err
	}
	start, end, _ := payload.Find(table, wanBlobNamespace)
	v := blob.Verifier{Separator: w.start.Domain.Separator(), Params: w.start.Params, Crypto: verify.BLS{},
		Committee: func(e types.Epoch) (verify.Committee, error) { return chain.Committee(ctx, e) }}
	ordered := slices.Collect(payload.Of(table, wanBlobNamespace, data[start:end]))
	ref, err := v.Verify(h, wanBlobNamespace, ordered[at.Index])
	if err != nil {
		return nil, err
	}
	encoder, ok := w.blobs.encoders.Get().(*savoiardi.Encoder)
	if !ok {
		encoder = blobtest.Encoder(w.t, w.start.Tables[0].Weights())
	}
	defer w.blobs.encoders.Put(encoder)
	txs, err := blob.Open(encoder, ref.Receipt, opening)
	return bytes.Join(txs, nil), err
}

func randomBlob(size int) []byte {
	tx := make([]byte, size-payload.PrefixSize)
	_, _ = rand.Read(tx)
	return tx
}

// submitDueBlobs submits one step's blobs to the entry nodes in turn. It does not retry a blob that is rejected.
func (w *wan) submitDueBlobs(s *wanSettings) {
	l, size := &w.blobs, float64(s.blobBytes)
	for l.owed += s.blobKB * 1000 * wanStep.Seconds(); l.owed >= size; l.owed -= size {
		l.serial++
		l.peakLive = max(l.peakLive, liveBytes())
		go w.measureBlob(s, l.serial%s.entryNodes)
	}
}

// liveBytes returns the size of the stacks, plus the heap that the last garbage collection found in use.
func liveBytes() uint64 {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() + samples[1].Value.Uint64()
}

// measureBlob submits a blob. If its entry node has a reader, that reader then gets the blob from another node.
func (w *wan) measureBlob(s *wanSettings, entry int) {
	l, began, tx := &w.blobs, time.Now(), randomBlob(s.blobBytes)
	record := func(list *[]float64, err error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if err == nil {
			*list = append(*list, time.Since(began).Seconds())
		} else if l.rejected++; l.rejected == 1 {
			w.t.Logf("node %d rejected a blob: %v", entry, err)
		}
	}
	at, err := w.submitBlob(entry, tx)
	if record(&l.final, err); err != nil || entry >= s.blobReaders {
		return
	}
	for running := s.operators - s.down; ; time.Sleep(10 * wanStep) {
		got, err := w.readBlob((entry+running/2)%running, at)
		if err == nil && bytes.Equal(got, tx) {
			record(&l.read, nil)
			return
		} else if !errors.Is(err, api.ErrUnavailable) {
			w.t.Errorf("the reader did not get the blob at height %d: %v", at.Height, err)
			return
		}
	}
}

// summarize ends a phase, and logs its result if it had blobs.
func (l *wanBlobs) summarize(t testing.TB, s *wanSettings, cpuSeconds float64) (r wanBlobResult) {
	l.mu.Lock()
	defer l.mu.Unlock()
	each := float64(s.blobBytes) / 1000 / s.seconds
	if slices.Sort(l.final); len(l.final) > 0 {
		r.Throughput, r.Latency, r.MaxLatency = each*float64(len(l.final)), l.final[len(l.final)/2], slices.Max(l.final)
	}
	if slices.Sort(l.read); len(l.read) > 0 {
		r.Read, r.ReadLatency = each*float64(len(l.read)), l.read[len(l.read)/2]
	}
	r.Rejected, l.rejected, l.final, l.read = l.rejected, 0, nil, nil
	if s.blobKB > 0 {
		n := float64(s.operators - s.down)
		t.Logf("%v\nmean per operator: %.2f cores, %.0f MiB of live data", r, cpuSeconds/s.seconds/n,
			float64(l.peakLive>>20)/n)
	}
	return r
}

func (r wanBlobResult) String() string {
	return fmt.Sprintf("blobs: %.0f kB/s final, median latency %.2f s, highest %.2f s, %d rejected; "+
		"%.0f kB/s verified after %.2f s", r.Throughput, r.Latency, r.MaxLatency, r.Rejected, r.Read, r.ReadLatency)
}
