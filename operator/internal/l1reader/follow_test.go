package l1reader

import (
	"context"
	"errors"
	"math/big"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// distantL1 is an L1 that has advanced far while the node was offline. It counts the requests.
type distantL1 struct {
	operatortest.StaticL1
	requested int
}

func (d *distantL1) Header(_ context.Context, hash types.Hash) (*gethtypes.Header, error) {
	d.requested++
	n := new(big.Int).SetBytes(hash[:])
	return &gethtypes.Header{Number: n, ParentHash: common.BigToHash(new(big.Int).Sub(n, big.NewInt(1)))}, nil
}

// A node cannot vote until it has read the finalized L1 headers. After an outage of days, it must only read the newest
// ones.
func TestFollowLimitsHeadersAfterLongOutage(t *testing.T) {
	const head, days = 3_000_000, 30_000
	l1 := &distantL1{StaticL1: operatortest.StaticL1{Ref: types.L1Ref{Number: head,
		Hash: types.Hash(common.BigToHash(big.NewInt(head)))}}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var onIndexed []types.L1Ref
	err := Follow(ctx, l1, head-days, func(types.L1Ref) {}, func(_ context.Context, e hotshot.Event) error {
		onIndexed = e.(hotshot.L1Finalized).L1
		cancel()
		return nil
	}, zerolog.Nop())
	if !errors.Is(err, context.Canceled) || len(onIndexed) == 0 || onIndexed[len(onIndexed)-1] != l1.Ref {
		t.Fatalf("%d blocks told, %v", len(onIndexed), err)
	}
	if l1.requested > 600 {
		t.Errorf("%d requests before the first vote", l1.requested)
	}
	if least := int(types.DefaultParams().RootLag) + 256; len(onIndexed) < least {
		t.Errorf("%d blocks: an epoch root may name an older one", len(onIndexed))
	}
}

// The state machine accepts no event until peers are connected. The node must follow L1 meanwhile, because a later
// operator set can have the registration or the sockets that it needs to connect.
func TestFollowNotesBlocksWhileTheStateMachineWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l1 := &operatortest.ChangingL1{StartedAt: time.Now(), Every: time.Second}
		var noted, delivered atomic.Uint64
		started := make(chan struct{})
		go Follow(t.Context(), l1, 1, func(ref types.L1Ref) { noted.Store(ref.Number) },
			func(_ context.Context, e hotshot.Event) error {
				<-started
				for _, ref := range e.(hotshot.L1Finalized).L1 {
					if want := delivered.Add(1); ref != l1.Ref(want) {
						t.Errorf("delivered block %d, want %d", ref.Number, want)
					}
				}
				return nil
			}, zerolog.Nop())
		if time.Sleep(9500 * time.Millisecond); noted.Load() != 10 {
			t.Errorf("noted block %d, want 10", noted.Load())
		}
		close(started)
		if synctest.Wait(); delivered.Load() != 10 {
			t.Errorf("delivered %d blocks, want 10", delivered.Load())
		}
	})
}
