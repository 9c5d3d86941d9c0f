package blobs

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
)

func TestReceiptsDoNotQueueAtTheSigner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, release := newFixture(t), make(chan struct{})
		var calls atomic.Int32
		f.Sign = func(types.Statement) (types.Signature, error) {
			calls.Add(1)
			<-release
			return types.Signature{}, nil
		}
		var requests errgroup.Group
		for i := range 4 {
			b := f.newBlob(1, i)
			requests.Go(func() error { return f.send(1, b) })
		}
		if synctest.Wait(); calls.Load() != 1 {
			t.Errorf("a vote would wait for %d receipts, want 1", calls.Load())
		}
		close(release)
		f.want(requests.Wait(), nil)
	})
}
