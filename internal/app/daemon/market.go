package daemon

import (
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
)

// marketRoutes returns the API route with the marketplace's state, for a node with the given builders.
func marketRoutes(l1 *chain.Chain, d *deploy.Deployment, builders operator.Builders, log zerolog.Logger) []api.Route {
	cfg := marketview.Config{Chain: l1, Contract: d.Marketplace, Now: time.Now, Log: log}
	if len(builders.URLs) > 0 {
		cfg.DataPrice = &builders.PricePerKiBGwei
	}
	return marketview.Routes(cfg)
}
