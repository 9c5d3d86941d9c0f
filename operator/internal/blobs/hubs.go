package blobs

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// An epoch with hubs has no blobs, because each one needs a receipt from a quorum. The service still serves and prunes
// its shares, but it reads no payloads and restores no shares, because a leaf only downloads its own share of a block.

var (
	errHubs   = fmt.Errorf("%w: a network with hubs does not support them", api.ErrBlobsOff)
	errPaused = errors.New("shares are not checked while the network has hubs")
)

func (s *Service) isPaused() bool { return s.HasHubs != nil && s.HasHubs() }

// hadHubs reports whether an epoch is known to have hubs.
func (s *Service) hadHubs(ctx context.Context, e types.Epoch) bool {
	com, err := s.Chain.Committee(ctx, e)
	return err == nil && com.Hubs() != nil
}
