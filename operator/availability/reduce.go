package availability

import (
	"context"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// keepsWhole reports whether this node retains a whole payload for the retention period. With hubs, that depends on the
// era of its block.
func (l *Layer) keepsWhole(k key, e *epoch) bool {
	if !l.cfg.SharesOnly || !e.self.Member {
		return !l.cfg.SharesOnly
	}
	if l.hubs(k.Epoch) == nil {
		return slices.Contains(l.cfg.DACommittee(k.Epoch), e.self.Index)
	}
	b, err := l.cfg.Topology.DecidedWith(k.Epoch, k.Commitment)
	return err != nil || b != nil && l.isHubOf(b) // An error of the store must not delete anything.
}

// Reduce returns what this node must keep of an old payload. If that is its share and only the payload is stored,
// Reduce computes and stores the share. It returns ErrUnknownEpoch if the epoch is not open.
func (l *Layer) Reduce(ctx context.Context, number types.Epoch, commitment types.Hash) (store.Keep, error) {
	e, err := l.epoch(number)
	switch {
	case err != nil:
		return store.KeepPayload, err
	case l.keepsWhole(key{number, commitment}, e):
		return store.KeepPayload, nil
	case !e.self.Member:
		return store.KeepNothing, nil
	}
	if _, err := l.ownShare(ctx, key{number, commitment}, e.self.Index); err != nil {
		return store.KeepPayload, err
	}
	// If the epoch was closed meanwhile, the result above can be wrong, and the share may not have been computed.
	if now, _ := l.epoch(number); now != e {
		return store.KeepPayload, fmt.Errorf("%w: %d", ErrUnknownEpoch, number)
	}
	return store.KeepShare, nil
}
