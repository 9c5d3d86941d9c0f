package simulation

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
)

// smallDisk lets these tests run with little free disk space.
const smallDisk = ",blobs.keep_free_gb=0.01"

// disperseBadBlob collects the receipts for a badly encoded blob through node 0, and returns the reference.
func (w *wan) disperseBadBlob() (blob.ID, []byte) {
	from := w.nodes[0].Progress.IndexedHeight() + 1
	b := blobtest.NewBad(w.t, w.start.Tables[0].Weights(),
		blob.Receipt{Epoch: w.start.Params.EpochOf(from), From: from, Namespace: wanBlobNamespace}, randomBlob(5000))
	tx, err := w.nodes[0].Blobs.Collect(w.t.Context(), b.Receipt, func(i types.OperatorIndex) []byte {
		return b.Shares[i]
	})
	w.must(err)
	return b.ID(), tx
}

// orderReference puts a reference into the mempool of a faulty operator. A user cannot submit it.
func (w *wan) orderReference(tx []byte) schema.OrderedBlob {
	reference := payload.Transaction{Namespace: wanBlobNamespace, Data: tx}
	hash, err := w.views[0].Submit(w.t.Context(), reference)
	if err == nil {
		w.t.Error("a user submitted a reference")
	}
	w.must(w.nodes[0].Pool.Add(reference, reference.Hash()))
	var at *api.Location
	w.until("the reference", func() bool { at, _ = w.views[0].Transaction(w.t.Context(), hash); return at != nil })
	return schema.OrderedBlob{Height: uint64(at.Height), Index: uint32(at.Index)}
}

// Only five of seven operators ever have shares, and two of those are lost, including the author. Two of the other
// three then leave the committee.
func TestBlobsSurviveAuthorRelayAndAThirdOfTheStake(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,down=2,epoch=16,relay=1000,consensus.view_timeout=500ms,storage.shares_only=true,"+
		"storage.recent_payloads=1s"+smallDisk, func(t *testing.T, w *wan) {
		unreferenced, _ := w.disperseBadBlob()
		_, bad := w.disperseBadBlob()
		want := map[schema.OrderedBlob][]byte{w.orderReference(bad): nil}
		for _, size := range []int{5, 3000, 300_000} {
			tx := randomBlob(size)
			at, err := w.submitBlob(0, tx)
			w.must(err)
			want[at] = tx
		}
		readAll := func(i, peers int) {
			w.until("the peers", func() bool { return w.nodes[i].Network.Connected() == peers })
			for at, tx := range want {
				if got, err := w.readBlob(i, at); err != nil || !bytes.Equal(got, tx) {
					t.Fatalf("node %d: %d of %d bytes at height %d: %v", i, len(got), len(tx), at.Height, err)
				}
			}
		}
		w.blobs.stopRelay()
		for _, i := range []int{0, 1, 2} {
			w.stop(i)
		}
		for _, i := range []int{2, 5, 6} {
			w.run(i)
		}
		readAll(5, 4)
		w.l1.SetOperators(w.members[4:]...)
		last, began := w.nodes[6], w.nodes[4].Progress.Epoch()
		w.until("two epochs and a new committee", func() bool {
			table, ok := last.Tables.Table(last.Progress.Epoch())
			return ok && table.N() == 3 && table.Epoch() >= began+2
		})
		readAll(6, 4)
		if share, err := w.nodes[2].Blobs.Store.Share(unreferenced); share != nil || err != nil {
			t.Errorf("the share of a blob that was never ordered is still stored (%v)", err)
		}
		for _, i := range []int{2, 3, 5, 6} { // Operators 5 and 6 may have restored their shares by now.
			w.stop(i)
		}
		for at := range want {
			if _, err := w.readBlob(4, at); !errors.Is(err, api.ErrUnavailable) {
				t.Errorf("with too few shares, height %d: got %v, want a temporary error", at.Height, err)
			}
		}
	})
}

func TestBlobsAreOrderedOnceAndWithinTheQuota(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,pairings=1,blobs.disk_gb=0.0004"+smallDisk, func(t *testing.T, w *wan) {
		tx := randomBlob(100_000)
		first, err := w.submitBlob(0, tx)
		w.must(err)
		time.Sleep(time.Second)
		for i := range 2 {
			if again, err := w.submitBlob(i, tx); err != nil || again != first {
				t.Errorf("node %d responded to a repetition with %+v and %v, want %+v", i, again, err, first)
			}
		}
		began := time.Now()
		if _, err := w.submitBlob(0, randomBlob(100_000)); !errors.Is(err, api.ErrBlobQuota) || time.Since(began) > 0 {
			t.Errorf("got %v after %v, want an immediate error about the quota", err, time.Since(began))
		}
		_, err = w.submitBlob(1, randomBlob(100_000))
		w.must(err)
		_, forged := w.disperseBadBlob()
		forged[len(blob.Magic)+30] ^= 1
		if _, err := w.readBlob(1, w.orderReference(forged)); !errors.Is(err, api.ErrNotFound) {
			t.Errorf("a forged reference: got %v", err)
		}
	})
}

func TestBlobFloodDelaysNeitherVotesNorTransactions(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,mbit=10,entry=7,kB=50,blobkB=4000,blob=200000,p2p.uplink_mbit=10"+smallDisk,
		func(t *testing.T, w *wan) {
			w.play("for=4")
			if r := w.play("for=4"); r.Latency > 1 || r.BlocksPerSecond < 5 || r.Blobs.Throughput < 1000 {
				t.Error("want a latency of at most 1 s, and at least 5 blocks/s and 1000 kB/s of blobs")
			}
		})
}

// The blobs use half of each uplink, whose speed is not configured.
func TestBurstsOfBlobsDoNotSlowTheChain(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=7,entry=7,kB=20,blobkB=7000,downmbit=200"+smallDisk, func(t *testing.T, w *wan) {
		if r := w.play("for=4"); r.BlocksPerSecond < 6 || r.Blobs.Throughput < 4000 || r.Blobs.Latency > 1.5 {
			t.Error("want at least 6 blocks/s and 4000 kB/s of blobs, which are final after at most 1.5 s")
		}
	})
}

func TestRelaySendsTheSharesOfBlobs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,relay=1000,blobkB=1000,blob=250000"+smallDisk, func(t *testing.T, w *wan) {
		if r := w.play("for=4"); r.Blobs.Read < 500 || r.Nodes[0].Upload > 1500 {
			t.Error("want at least 500 kB/s of blobs, for an upload of at most 1500 kB/s")
		}
	})
}

func TestReservationPaysForBlobs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWANWith(t, "n=4,blobs.reserved_only=true,"+wanSelling+smallDisk, acceptVouchers, func(t *testing.T, w *wan) {
		if _, err := w.submitBlob(1, randomBlob(1000)); !errors.Is(err, api.ErrBlobsOff) {
			t.Errorf("a free blob: got %v", err)
		}
		tenant := w.openAPIs().newTenant(0, 50, 1)
		for i, accepted := range []bool{true, false} { // The first blob uses up ten seconds of the rate.
			_, err := tenant.nodes.SubmitBlob(t.Context(), nil, tenant.ns, [][]byte{randomBlob(500_000)})
			if (err == nil) != accepted {
				t.Errorf("blob %d: got %v", i, err)
			}
		}
	})
}
