package blobs

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

// onePass is long enough for the first pass over the shares.
const onePass = scrubDelay + 10*time.Second

// stoppedChain is a fixture's chain that gets no more blocks.
type stoppedChain struct{ *fixture }

func (c stoppedChain) Await(ctx context.Context, h types.Height) error {
	if h > c.tip {
		<-ctx.Done()
	}
	return ctx.Err()
}

// runScan restarts the service, and runs its scan for the given time.
func (f *fixture) runScan(d time.Duration) {
	f.start(f.Store.dir)
	f.Chain = stoppedChain{f}
	ctx, cancel := context.WithTimeout(f.t.Context(), d)
	defer cancel()
	_ = NewScan(f.Service, 1<<20).Run(ctx) // It only ends with ctx.
}

// newCheckedChain has two segments of checked blocks. Blocks 5 and 6 refer to the returned blobs.
func newCheckedChain(t *testing.T) (f *fixture, first, second *blobtest.Blob) {
	f = newFixture(t)
	first, second = f.newBlob(3, 1), f.newBlob(3, 2)
	f.want(errors.Join(f.send(1, first), f.send(1, second)), nil)
	f.orderAt(5, first)
	f.orderAt(6, second)
	f.advance(2*segmentBlocks, first, second)
	f.runScan(scanSaveInterval + time.Second)
	return f, first, second
}

func (f *fixture) damage(kind, path string) {
	file, err := os.ReadFile(path)
	f.want(errors.Join(err, damages[kind](path, file)), nil)
}

func TestScanFindsDamagedSharesThatNoClientReads(t *testing.T) {
	for kind := range damages {
		synctest.Test(t, func(t *testing.T) {
			f, b, _ := newCheckedChain(t)
			f.damage(kind, f.Store.path(b.ID()))
			f.payloadReads.Store(0)
			f.runScan(onePass)
			if missing, reads := f.Missing(), f.payloadReads.Load(); missing != 1 || reads != 1 {
				t.Fatalf("%s: %d shares are missing after reading %d payloads, want 1 and 1", kind, missing, reads)
			}
			f.serve(b)
			f.want(f.repairAll(t.Context()), nil)
			if share, err := f.Store.Share(b.ID()); !bytes.Equal(share, b.Shares[0]) {
				t.Errorf("%s: the share was not restored: %v", kind, err)
			}
		})
	}
}

func TestScanFindsADamagedShareIfItsListOfReceiptsIsDamagedToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, b, _ := newCheckedChain(t)
		f.damage("changed", f.Store.path(b.ID()))
		f.damage("changed", f.ordered.path(1))
		f.runScan(onePass)
		f.wantMissing(1)
	})
}

// A forged reference has the commitment of a stored share, and a size that the share does not match.
func TestScanListsNoShareBecauseOfAForgedReference(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		b, forged := f.newBlob(3, 1), f.newBlob(3, 1)
		forged.Size++
		f.want(f.send(1, b), nil)
		f.blocks[4] = payload.Transaction{Data: blobtest.Sign(t, types.Hash{1}, forged.Receipt, f.keys)}
		f.orderAt(5, b)
		f.advance(40, b)
		f.runScan(onePass)
		f.wantMissing(0)
		f.damage("changed", f.Store.path(b.ID()))
		f.runScan(onePass)
		if listed, err := f.Service.missing.receipt(b.ID()); listed != b.Receipt {
			t.Errorf("got %+v, want the valid receipt: %v", listed, err)
		}
	})
}

// repeatingChain is a fixture's chain in which each block has its transaction 100 times.
type repeatingChain struct{ *fixture }

func (c repeatingChain) Payload(_ context.Context, h types.Height) ([]byte, []types.Namespace, error) {
	return payload.Build(slices.Repeat([]payload.Transaction{c.blocks[h]}, 100), 1<<20)
}

// A reference to a stored share is not verified, so anyone can fill a block with them.
func TestCheckBlockRecordsOneReceiptForEachBlob(t *testing.T) {
	f := newFixture(t)
	b := f.newBlob(3, 1)
	f.want(f.send(1, b), nil)
	f.orderAt(5, b)
	f.Chain = repeatingChain{f}
	_, err := f.CheckBlock(t.Context(), 5)
	if got := f.ordered.read(1)[5]; err != nil || len(got) != 1 {
		t.Errorf("got %d receipts, want 1: %v", len(got), err)
	}
}

func TestScanContinuesItsPassAfterARestartAndRemovesExpiredReceipts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, b, _ := newCheckedChain(t)
		f.runScan(scrubDelay + 7*minScrubCost*time.Second/scrubRate/2) // It reads two shares and the first segment.
		f.damage("deleted", f.Store.path(b.ID()))
		f.runScan(onePass)
		f.wantMissing(0)
		f.runScan(onePass)
		f.wantMissing(1)
		f.horizon = segmentBlocks + 1
		f.runScan(onePass)
		if files, _ := filepath.Glob(filepath.Join(f.ordered.dir, "*")); len(files) != 1 {
			t.Errorf("got %v, want only the second segment", files)
		}
	})
}
