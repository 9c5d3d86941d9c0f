package blobs

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
)

// serve gives the other operators their shares of exactly these blobs.
func (f *fixture) serve(blobs ...*blobtest.Blob) {
	f.served = map[blob.ID]*blobtest.Blob{}
	for _, b := range blobs {
		f.served[b.ID()] = b
	}
}

// check checks the blocks up to the tip for missing shares.
func (f *fixture) check(missing int) {
	f.t.Helper()
	for h := types.Height(1); h <= f.tip; h++ {
		_, err := f.CheckBlock(f.t.Context(), h)
		f.want(err, nil)
	}
	f.wantMissing(missing)
}

func (f *fixture) wantMissing(want int) {
	f.t.Helper()
	if got := f.Missing(); got != want {
		f.t.Fatalf("%d shares are missing, want %d", got, want)
	}
}

func TestRepairRestoresTheSharesOfValidReferences(t *testing.T) {
	f := newFixture(t)
	kept, lost, late, forged := f.newBlob(3, 1), f.newBlob(3, 2), f.newBlob(3, 3), f.newBlob(3, 4)
	f.want(f.send(1, kept), nil)
	for i, b := range []*blobtest.Blob{kept, lost, lost, late, forged} {
		f.orderAt(types.Height(5+i), b)
	}
	f.blocks[9].Data[len(blob.Magic)+blob.ReceiptSize+5] ^= 1
	f.advance(40, kept) // This seals the epoch.
	f.check(2)
	f.serve(lost, forged)
	f.want(f.repairAll(t.Context()), availability.ErrUnavailable)
	f.advance(40, kept, lost)
	f.start(f.Store.dir)
	f.wantMissing(1)
	f.serve(late)
	f.want(f.repairAll(t.Context()), nil)
	f.start(f.Store.dir)
	f.advance(40, kept, lost, late)
	f.check(0)
	f.horizon = 33
	f.advance(40)
}

// An author that has left this node out sends it a later receipt, for which the share is only pending.
func TestRepairIgnoresAPendingShareThatWillBeDeleted(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(3, 1)
	f.orderAt(5, b)
	f.want(f.send(1, f.newBlob(6, 1)), nil)
	f.tip = 6
	f.check(1)
	f.serve(b)
	f.want(f.repairAll(t.Context()), nil)
	f.advance(40, b)
}

func TestRepairDownloadsNothingWithoutSpaceAndForgetsExpiredBlobs(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(3, 1)
	f.orderAt(5, b)
	f.serve(b)
	f.tip, f.free = 40, 1<<20
	f.check(1)
	if f.want(f.repairAll(t.Context()), errNoSpace); f.fetches.Load() > 0 {
		t.Error("a blob was downloaded although its share does not fit")
	}
	f.horizon = 33
	f.want(f.repairAll(t.Context()), nil)
	f.wantMissing(0)
}

// Peers have deleted such shares, so the health check would fail until this node's longer period ends.
func TestRepairForgetsBlobsThatOnlyThisNodeRetains(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(3, 1)
	f.orderAt(5, b)
	f.tip = 40
	f.check(1)
	f.extension = 33
	f.want(f.repairAll(t.Context()), nil)
	f.want(f.read(5), availability.ErrUnavailable)
	f.wantMissing(0)
}

// read requests the blob of a block as a client does, and runs the check that this has queued.
func (f *fixture) read(h types.Height) error {
	_, err := f.Blob(f.t.Context(), h, 0, 0)
	for len(f.reads) > 0 {
		f.want(f.checkRead(f.t.Context(), <-f.reads), nil)
	}
	return err
}

// damages holds the ways to damage a file with the given content.
var damages = map[string]func(path string, file []byte) error{
	"deleted":   func(path string, _ []byte) error { return os.Remove(path) },
	"truncated": func(path string, _ []byte) error { return os.Truncate(path, headerSize) },
	"zeroed":    func(path string, file []byte) error { return os.WriteFile(path, make([]byte, len(file)), 0o600) },
	"changed": func(path string, file []byte) error {
		file[len(file)-1] ^= 1
		return os.WriteFile(path, file, 0o600)
	},
	"unreadable": func(path string, _ []byte) error { return errors.Join(os.Remove(path), os.Symlink(path, path)) },
}

func TestRepairRestoresAShareThatAReadFindsDamaged(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			b, intact := f.newBlob(3, 1), f.newBlob(3, 2)
			f.want(errors.Join(f.send(1, b), f.send(1, intact)), nil)
			f.orderAt(5, b)
			f.orderAt(6, intact)
			f.advance(40, b, intact)
			f.check(0)
			file, err := os.ReadFile(f.Store.path(b.ID()))
			f.want(errors.Join(err, damage(f.Store.path(b.ID()), file)), nil)
			f.serve(b, intact)
			f.want(errors.Join(f.read(5), f.read(6)), nil)
			f.wantMissing(1)
			f.want(f.repairAll(t.Context()), nil)
			f.wantMissing(0)
			if share, err := f.Store.Share(b.ID()); !bytes.Equal(share, b.Shares[0]) {
				t.Errorf("the share was not restored: %v", err)
			}
		})
	}
}

// orderBadBlob orders a badly encoded blob at height 5, of which only the other operators have shares.
func (f *fixture) orderBadBlob() *blobtest.Blob {
	b := blobtest.NewBad(f.t, f.table.Weights(), blob.Receipt{From: 3}, []byte("junk"))
	f.orderAt(5, b)
	f.serve(b)
	f.tip = 40
	f.check(1)
	return b
}

// wantProof checks that this node can prove the bad encoding without other operators.
func (f *fixture) wantProof(b *blobtest.Blob) {
	f.t.Helper()
	f.check(0)
	f.serve()
	opening, err := f.Blob(f.t.Context(), 5, 0, 0)
	f.want(err, nil)
	_, err = blob.Open(blobtest.Encoder(f.t, f.table.Weights()), b.Receipt, opening)
	f.want(err, nil)
}

func TestRepairReportsAProofAsMissingUntilItFits(t *testing.T) {
	f := newFixture(t)
	b := f.orderBadBlob()
	f.Store.limits.Bytes = 2 * minCost
	f.want(f.repairAll(t.Context()), errNoSpace)
	f.wantMissing(1)
	f.serve() // A further download would fail with a different error.
	f.want(f.repairAll(t.Context()), errNoSpace)
	f.serve(b)
	f.Store.limits.Bytes = proofPart * minCost
	f.want(f.repairAll(t.Context()), nil)
	f.wantProof(b)
}

func TestRepairReplacesADamagedProof(t *testing.T) {
	for kind := range damages {
		f := newFixture(t)
		f.Store.limits.Bytes = 100 * minCost
		b := f.orderBadBlob()
		f.want(f.repairAll(t.Context()), nil)
		f.want(f.checkRead(t.Context(), blobRead{b.Receipt, 5}), nil)
		f.wantMissing(0)
		f.damage(kind, f.Store.path(b.ID()))
		f.want(f.checkRead(t.Context(), blobRead{b.Receipt, 5}), nil)
		f.wantMissing(1)
		f.want(f.repairAll(t.Context()), nil)
		f.wantProof(b)
	}
}

func TestServiceChargesOnlyForReceiptsThatCanCauseADownload(t *testing.T) {
	for name, c := range map[string]struct {
		from, ordered []types.Height
		charged       int64
	}{
		"retries that are ordered once":       {[]types.Height{1, 2, 3, 4}, []types.Height{5}, 1},
		"a replay that readers omit":          {[]types.Height{1, 2, 3, 4}, []types.Height{5, 6}, 1},
		"later receipts that are not ordered": {[]types.Height{1, 7, 8, 9}, []types.Height{5}, 1},
		"a later receipt that is ordered too": {[]types.Height{1, 2, 8, 9}, []types.Height{5, 8}, 2},
		"receipts that are never ordered":     {[]types.Height{1, 2}, nil, 0},
	} {
		f := newFixture(t)
		for _, from := range c.from {
			f.want(f.send(1, f.newBlob(from, 1)), nil)
		}
		for _, h := range c.ordered {
			f.orderAt(h, f.newBlob(h, 1))
		}
		for f.tip = 1; f.tip < 40; f.tip++ {
			f.want(f.settle(t.Context(), f.tip), nil)
		}
		share, _ := f.Store.Share(f.newBlob(1, 1).ID())
		if own, _, _ := f.Store.space(types.Address{1}); own != c.charged*minCost || (share != nil) != (own > 0) {
			t.Errorf("%s: %d bytes are charged for a share of %d, want %d receipts", name, own, len(share), c.charged)
		}
	}
}

func TestServiceReportsWhyItSignsNoReceipts(t *testing.T) {
	for want, impair := range map[string]func(*fixture){
		"blobs.keep_free_gb": func(f *fixture) { f.free = 1 << 20 },
		"blobs.disk_gb":      func(f *fixture) { f.Store.limits.Bytes = 1 },
		"its author uses":    func(f *fixture) { f.Store.limits.Bytes = 2 * minCost },
		"not a directory":    func(f *fixture) { f.want(os.WriteFile(f.Store.dir, nil, 0o600), nil) },
		"read the directory": func(f *fixture) {
			f.want(os.WriteFile(f.Store.dir, nil, 0o600), nil)
			_ = f.load() // The problem has its error.
		},
		"old signer": func(f *fixture) {
			f.Sign = func(types.Statement) (sig types.Signature, _ error) { return sig, errors.New("old signer") }
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t)
			f.want(f.ReceiptProblem(f.table), nil)
			impair(f)
			for id := range 2 {
				if time.Sleep(problemDelay); f.send(1, f.newBlob(1, id)) == nil {
					t.Fatalf("%s: a receipt was signed", want)
				}
			}
			if err := f.ReceiptProblem(f.table); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got the problem %v, want %q", err, want)
			}
		})
	}
}

func TestServiceReportsNoProblemThatIsNotItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.want(errors.Join(f.send(2, f.newBlob(1, 1)), f.send(2, f.newBlob(1, 2))), nil)
		for range 2 { // One author with a fifth of the stake has used up its quota.
			f.want(f.send(2, f.newBlob(1, 3)), api.ErrBlobQuota)
			time.Sleep(problemDelay)
		}
		f.want(f.ReceiptProblem(f.table), nil)
		f.free = 0
		f.want(f.ReceiptProblem(f.table.WithTerms(committee.Terms{Protocol: blob.Protocol - 1})), nil)
	})
}
