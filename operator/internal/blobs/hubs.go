package blobs

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/api"
)

// An epoch with hubs has no new blobs (docs/adr/0034-blobs-with-hubs.md). The service still serves, checks and restores
// its shares of earlier ones.

// hubReadRate limits the bytes per second at which payloads of an epoch with hubs are searched for references. All
// members of the previous epoch search the same ones, and the leaves among them download those from their hubs.
const hubReadRate = 64 << 10

var errHubs = fmt.Errorf("%w: %w", api.ErrBlobsOff, api.ErrBlobsWithHubs)

// CheckHubs returns an error if no blob can be submitted because the network has hubs, or is about to.
func (s *Service) CheckHubs() error {
	if s.HubsDue != nil && s.HubsDue() {
		return errHubs
	}
	return nil
}

func (s *Service) hasHubs() bool { return s.HasHubs != nil && s.HasHubs() }

// hadHubs reports whether an epoch is known to have hubs.
func (s *Service) hadHubs(ctx context.Context, e types.Epoch) bool {
	com, err := s.Chain.Committee(ctx, e)
	return err == nil && com.Hubs() != nil
}

// spareHubs waits after a payload of this size has been read, if its epoch has hubs.
func (s *Service) spareHubs(ctx context.Context, e types.Epoch, size int) error {
	if !s.hadHubs(ctx, e) {
		return nil
	}
	return clock.Sleep(ctx, time.Duration(size)*time.Second/hubReadRate)
}
