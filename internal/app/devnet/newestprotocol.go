package devnet

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
)

// newestProtocolScenario activates the newest protocol, if the devnet uses a feature that it changes. The contracts
// start the chain with protocol 4, so the switch happens during the run.
var newestProtocolScenario = scenario{
	enabled: func(c *Config) bool { return (c.Encrypted || c.FairOrder || c.FrontRun) && c.UpgradeFrom == "" },
	run:     func(s *session, ctx context.Context) error { return s.announceProtocol(ctx, types.ProtocolLatest) },
}
