package daemon

import (
	"context"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/buyer"
)

// openReservation opens a service's reservation, and adds it to Health. It returns nil if the service has none. Nothing
// is bought before the service has started, because a start can take hours.
func (r *Runner) openReservation(ctx context.Context, s reservation.Settings, dataDir string,
	d *deploy.Deployment) (*buyer.Buyer, error) {
	if !s.Enabled() {
		return nil, nil
	}
	b, err := buyer.Open(s, dataDir, d.Domain(), types.Address(d.Vouchers), r.Log)
	if err != nil {
		return nil, err
	}
	r.AddCheck(b.Problems)
	r.tasks.Go(func() error {
		select {
		case <-r.startup:
			_ = b.Run(ctx) // It only returns ctx's error.
		case <-ctx.Done():
		}
		return b.Close()
	})
	return b, nil
}
