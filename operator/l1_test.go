package operator

import (
	"context"
	"errors"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// distantL1 is an L1 that has advanced far while the node was offline. It counts the requests.
type distantL1 struct {
	staticL1
	requested int
}

func (d *distantL1) Header(_ context.Context, hash types.Hash) (*gethtypes.Header, error) {
	d.requested++
	n := new(big.Int).SetBytes(hash[:])
	return &gethtypes.Header{Number: n, ParentHash: common.BigToHash(new(big.Int).Sub(n, big.NewInt(1)))}, nil
}

// A node cannot vote until it has read the finalized L1 headers. After an outage of days, it must only read the newest
// ones.
func TestWatchL1LimitsHeadersAfterLongOutage(t *testing.T) {
	const head, days = 3_000_000, 30_000
	l1 := &distantL1{staticL1: staticL1{types.L1Ref{Number: head,
		Hash: types.Hash(common.BigToHash(big.NewInt(head)))}}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var onIndexed []types.L1Ref
	err := watchL1(ctx, l1, head-days, func(types.L1Ref) {}, func(_ context.Context, e hotshot.Event) error {
		onIndexed = e.(hotshot.L1Finalized).L1
		cancel()
		return nil
	}, zerolog.Nop())
	if !errors.Is(err, context.Canceled) || len(onIndexed) == 0 || onIndexed[len(onIndexed)-1] != l1.ref {
		t.Fatalf("%d blocks told, %v", len(onIndexed), err)
	}
	if l1.requested > 600 {
		t.Errorf("%d requests before the first vote", l1.requested)
	}
	if least := int(types.DefaultParams().RootLag) + 256; len(onIndexed) < least {
		t.Errorf("%d blocks: an epoch root may name an older one", len(onIndexed))
	}
}
