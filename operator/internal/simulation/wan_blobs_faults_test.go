package simulation

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// orderBlob submits a random blob to node i. It also returns a function that checks that a node serves the blob.
func (w *wan) orderBlob(i, size int) (at schema.OrderedBlob, readFrom func(node int)) {
	w.t.Helper()
	tx := randomBlob(size)
	at, err := w.submitBlob(i, tx)
	w.must(err)
	return at, func(node int) {
		w.t.Helper()
		if got, err := w.readBlob(node, at); err != nil || !bytes.Equal(got, tx) {
			w.t.Fatalf("node %d serves %d of %d bytes at height %d: %v", node, len(got), len(tx), at.Height, err)
		}
	}
}

// blobRequests counts the requests for blobs.
type blobRequests struct {
	http.RoundTripper
	count atomic.Int32
}

func (b *blobRequests) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.Contains(r.URL.Path, "/blob/") {
		b.count.Add(1)
	}
	return b.RoundTripper.RoundTrip(r)
}

func TestBlobIsReadAlthoughItsRetrievalOutlastsARequest(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4"+smallDisk, func(t *testing.T, w *wan) {
		at, _ := w.orderBlob(0, 4_000_000)
		w.play("for=1,mbit=2")
		requests := &blobRequests{RoundTripper: dialFrom(w.links.AddHost(1000))}
		nodes, err := client.New([]string{w.apiURL(1)}, client.WithHTTP(&http.Client{Transport: requests}))
		w.must(err)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		v := client.Trust(w.start.Domain, w.start.Params, operatortest.OwnTable(w.start.Tables[0]))
		got := 0
		err = nodes.FollowBlobs(ctx, v, types.Height(at.Height), wanBlobNamespace, func(b *client.Namespace) error {
			got = len(b.Transactions)
			return context.Canceled
		})
		if n := requests.count.Load(); got != 1 || n < 2 {
			t.Errorf("got %d transactions after %d requests, want one after a retry: %v", got, n, err)
		}
	})
}

func TestBlobFloodDoesNotStallASlowUplinkOfUnknownSpeed(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=6,mbit=8,entry=6,kB=20,blobkB=6000"+smallDisk, func(t *testing.T, w *wan) {
		w.play("for=2,blobkB=0")
		r := w.play("for=20")
		if r.LongestGap > 2 || r.BlocksPerSecond < 4 || r.Blobs.Throughput < 1000 {
			t.Error("want a block every 2 s, and on average at least 4 blocks/s and 1000 kB/s of blobs")
		}
		if r.Blobs.Rejected < 30 {
			t.Error("want most of the excess to be rejected, and not to wait")
		}
	})
}

func TestBlobReadsSpareTheLargestOperator(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,skew=-1,entry=3,readers=3,blobkB=400,blob=100000"+smallDisk, func(t *testing.T, w *wan) {
		if r := w.play("for=6"); r.Blobs.Read < 250 || r.Nodes[6].Upload > 150 {
			t.Errorf("it uploads %.0f kB/s, want at most 150 for reads of at least 250", r.Nodes[6].Upload)
		}
	})
}

// The author has a far larger disk than the other operators.
func TestFreeBlobsLeaveQuotaForReservationsOnEveryDisk(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWANWith(t, "n=4,blobs.disk_gb=0.0016,"+wanSelling+smallDisk, acceptVouchers, func(t *testing.T, w *wan) {
		w.stop(1)
		w.setup.config["blobs.disk_gb"] = "1"
		w.run(1)
		time.Sleep(10 * time.Second)
		for _, size := range []int{10, 100_000} { // Small blobs must also leave space for large ones.
			w.orderBlob(1, size)
			w.until("the end of the free quota", func() bool {
				_, err := w.submitBlob(1, randomBlob(size))
				return errors.Is(err, api.ErrBlobQuota)
			})
		}
		tenant := w.openAPIs().newTenant(0, 50, 1)
		_, err := tenant.nodes.SubmitBlob(t.Context(), nil, tenant.ns, [][]byte{randomBlob(200_000)})
		w.must(err)
	})
}

// Operator 3 replaces its key. In the end, a quorum needs its receipt, and a reader needs its shares.
func TestBlobsSurviveAKeyRotation(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,pairings=1,epoch=16,p2p.refresh=1s"+smallDisk, func(t *testing.T, w *wan) {
		_, readOld := w.orderBlob(3, 5000)
		w.leaveFor(0)
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{2}))
		w.must(err)
		w.stop(3)
		w.members = slices.Clone(w.members)
		w.keys[3], w.members[3].Key = key, key.Public()
		w.l1.SetOperators(w.members...)
		dir := filepath.Join(w.dirs[3], "vault")
		w.must(errors.Join(os.RemoveAll(dir), vault.Init(dir, key, w.start.Domain)))
		w.run(3)
		w.until("a vote with the new key", func() bool { _, ok := w.nodes[3].Signer.Protection().Top(); return ok })
		time.Sleep(time.Second)
		w.stop(1)
		_, readNew := w.orderBlob(0, 5000)
		w.stop(2)
		readOld(0)
		readNew(0)
	})
}

// excludingPeers sends no batches to one operator.
type excludingPeers struct {
	batches.Peers
	excluded types.Address
}

func (p excludingPeers) Send(to types.Address, class p2p.Class, body []byte) bool {
	return to == p.excluded || p.Peers.Send(to, class, body)
}

// Operator 3 misses every batch, and every leader declines to send it, even if it is certified.
func TestBlobIsOrderedIfLeadersDeclineItsBatch(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	exclude := func(w *wan, _ int, deps *operator.Dependencies) {
		inspect.HooksOf(deps).Peers = func(p batches.Peers) batches.Peers {
			return excludingPeers{p, w.members[3].Operator}
		}
	}
	runWANWith(t, "n=4"+smallDisk, exclude, func(t *testing.T, w *wan) {
		var declined atomic.Int32
		decline := func(context.Context, p2p.Caller, []byte) ([]byte, error) {
			declined.Add(1)
			return make([]byte, 12), nil // This names operator 0 of epoch 0 as the author.
		}
		for _, n := range w.nodes {
			n.Network.Handle(batches.Protocol(batches.Fetch), decline)
		}
		for i := range 8 {
			_, readFrom := w.orderBlob(i%4, 5000)
			readFrom(3)
		}
		if declined.Load() == 0 {
			t.Error("no batch was declined, so there is nothing to test")
		}
	})
}
