package epochs

import (
	"context"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// protoBeacon passes an output of the randomness beacon to a peer. Version 0.5.0 does not serve it.
var protoBeacon = p2p.Protocol{Name: "beacon-output", MaxRequest: types.MaxBeacon, MaxResponse: 1,
	Timeout: 3 * time.Second, Concurrent: 16, PerPeer: 1, Rate: 5}

// newBeaconEvaluator returns an evaluator that follows the store, and exchanges outputs with peers.
func (e *Epochs) newBeaconEvaluator(cfg *Config) *beaconEvaluator {
	b := &beaconEvaluator{
		self:     cfg.Tables.self,
		path:     filepath.Join(cfg.Dir, "beacon"),
		delay:    beacon.Squarings(cfg.Params.BeaconSteps),
		slowdown: cfg.SquaringDelay,
		task:     e.beaconTask,
		share:    e.shareBeacon,
		log:      cfg.Log,
		changed:  make(chan struct{}, 1),
	}
	cfg.Network.Handle(protoBeacon, func(_ context.Context, from p2p.Caller, raw []byte) ([]byte, error) {
		err := b.accept(raw)
		if err != nil {
			cfg.Network.Cut(from.Operator, p2p.Reason(verify.HeaderBeacon), "invalid output of the randomness beacon")
		}
		return nil, err
	})
	return b
}

// shareBeacon sends an output to all connected operators.
func (e *Epochs) shareBeacon(ctx context.Context, out beacon.Output) {
	var requests errgroup.Group
	requests.SetLimit(askAtOnce)
	body := out.Encode()
	for _, to := range ShuffledPeers("", e.peers()) {
		requests.Go(func() error {
			_, err := e.requester.Request(ctx, to, protoBeacon, body)
			return err
		})
	}
	if err := requests.Wait(); err != nil {
		e.log.Debug().Err(err).Msg("failed to send the randomness beacon's output to a peer")
	}
}
