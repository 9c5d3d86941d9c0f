package devnet

import "context"

// newestProtocolScenario activates the protocol that is not released yet, if the devnet uses a feature that it changes.
// The contracts start the chain with the released one, so the switch happens during the run.
var newestProtocolScenario = scenario{
	enabled: func(c *Config) bool { return (c.Encrypted || c.FairOrder || c.FrontRun) && c.UpgradeFrom == "" },
	run: func(s *session, ctx context.Context) error {
		return s.announceProtocol(ctx, s.deployment.Domain().NewestProtocol())
	},
}
