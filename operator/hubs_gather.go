package operator

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/gather"
)

// resumeEvery is the minimum time between two collections of Resume signatures through hubs. A public API request
// starts one, and a hub then downloads four copies of every signature.
const resumeEvery = 15 * time.Second

var errNoUpgradeDue = errors.New("no upgrade is due")

// newGatherer adds the node's dependencies to cfg, and returns a service that serves its peers.
func (n *Node) newGatherer(cfg gather.Config) *gather.Service {
	cfg.Self, cfg.Domain, cfg.Sign, cfg.Table = n.self, n.deps.Start.Domain, n.signer.Sign, n.tables.Table
	cfg.Crypto, cfg.Requester, cfg.Now = n.deps.crypto(), n.network, n.deps.Now
	s := gather.New(cfg)
	n.network.Handle(s.Protocol(), s.Serve)
	return s
}

// gatherReady returns the function that collects Ready signatures in an epoch with hubs. Only hubs collect them,
// because leaves do not propose blocks.
func (n *Node) gatherReady(every time.Duration) func(context.Context, types.Ready) (types.Part, error) {
	s := n.newGatherer(gather.Config{Name: "gather-ready", Every: every,
		Statement: func(context.Context) (types.Statement, types.Epoch, error) {
			if ready, ok := n.upgrade.Due(); ok {
				return ready, ready.Epoch, nil
			}
			return nil, 0, errNoUpgradeDue
		}})
	return func(ctx context.Context, ready types.Ready) (types.Part, error) {
		if n.tables.Role(ready.Epoch) != epochs.RoleHub {
			return types.Part{}, nil
		}
		return s.Sum(ctx, ready, ready.Epoch)
	}
}

// gatherResume returns the service that collects Resume signatures in an epoch with hubs.
func (n *Node) gatherResume() *gather.Service {
	return n.newGatherer(gather.Config{Name: "gather-resume", Separate: true, Every: resumeEvery,
		Statement: func(ctx context.Context) (types.Statement, types.Epoch, error) {
			s, err := n.resumption.Statement(ctx)
			return s, s.Epoch, err
		}})
}
