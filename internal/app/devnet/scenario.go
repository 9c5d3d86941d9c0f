package devnet

import (
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator"
)

// scenario is something that the devnet can demonstrate. To add one, declare it in a file of its own, list it in
// scenarios, and give it a setting and a flag. All fields except enabled are optional.
type scenario struct {
	// enabled reports whether the configuration selects the scenario.
	enabled func(*Config) bool
	// validate calls check for each of the scenario's requirements on the configuration.
	validate func(c *Config, check func(ok bool, text string))
	// override changes an operator's node that runs in this process.
	override func(*Network, *Operator, *operator.Dependencies)

	// alone replaces the load, the steps of all scenarios and the final verification.
	alone step
	// beforeLoad runs in the background, and delays the load until it returns.
	beforeLoad step
	// run is the main step. It starts when that of the previous scenario has finished.
	run step
	// finite ends the devnet after the main steps, unless the user has chosen another end.
	finite bool
	// extend starts further work after the main steps. It returns a channel that replaces end.
	extend func(d *session, ctx context.Context, end <-chan time.Time) <-chan time.Time
	// background starts after the main steps, and must return once session.ending is closed.
	background step
	// verify runs last, after the checks that every run must pass.
	verify step
}

// step is one phase of a scenario. It is usually a method of session.
type step func(*session, context.Context) error

// scenarios lists all scenarios, in the order in which their steps run.
var scenarios = []*scenario{
	&forkScenario,
	&upgradeScenario,
	&hubsScenario,
	&upgradeHubsScenario,
	&doubleSignScenario,
	&builderScenario,
	&marketplaceScenario,
	&newestProtocolScenario,
	&encryptionScenario,
	&rollupScenario,
	&partnerScenario,
	&secondChainScenario,
	&frontRunScenario,
	&floodScenario,
	&censorScenario,
	&haltScenario,
	&bribedLeadersScenario,
	&offlineScenario,
	&churnScenario,
	&chaosScenario,
	&killScenario,
	&killHubsScenario,
	&relayScenario,
}

// selectedScenarios returns the scenarios that the configuration enables.
func (c *Config) selectedScenarios() []*scenario {
	return slices.DeleteFunc(slices.Clone(scenarios), func(s *scenario) bool { return !s.enabled(c) })
}

// nodeOverrides returns the changes that the selected scenarios make to an operator in this process.
func (d *Network) nodeOverrides(o *Operator) (out []func(*operator.Dependencies)) {
	for _, s := range d.cfg.selectedScenarios() {
		if s.override != nil {
			out = append(out, func(node *operator.Dependencies) { s.override(d, o, node) })
		}
	}
	return out
}
