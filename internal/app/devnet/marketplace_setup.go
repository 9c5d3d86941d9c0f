package devnet

import (
	"context"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/market"
)

// roundSeconds is the length of the marketplace's rounds, and of Ethereum's slots.
const roundSeconds = 4

// marketplaceTiming returns parameters that are short enough for a demonstration, and that grow on a slower devnet. A
// settlement is final before its period begins. The last rounds of a period are far enough from its settlement for a
// proposer to take them. An idle sequencer checkpoints a round well within the dispute time.
func (c *Config) marketplaceTiming() deploy.MarketplaceConfig {
	block := max(c.BlockTime, time.Second)
	rounds := func(blocks uint64) uint32 {
		return uint32(time.Duration(blocks) * block / (roundSeconds * time.Second))
	}
	return deploy.MarketplaceConfig{
		Padded:        true,
		RoundSeconds:  roundSeconds,
		PeriodRounds:  rounds(36),
		LeadRounds:    rounds(18 + c.Finality),
		Dispute:       35*block + market.Lag*c.Timeout/2 + c.EveryT,
		VoucherNotice: time.Minute,
	}
}

// slotSeconds returns the length of Ethereum's slots, or 0 for one slot per block. Proposers can only take rounds if
// rounds and slots coincide.
func (c *Config) slotSeconds() uint8 {
	if c.Market {
		return roundSeconds
	}
	return 0
}

// deployMarketplace adds the marketplace to the deployment file, with --market, --flood or --builder. It uses
// the slasher's account, so that the contracts of the deployer's account have the same addresses on every devnet.
func (d *Network) deployMarketplace(ctx context.Context) error {
	if !d.cfg.Market && !d.cfg.Flood && d.cfg.Builder == "" || d.deployment.Marketplace != (common.Address{}) {
		return nil
	}
	signer, err := d.l1.Signer(accountSlasher)
	if err != nil {
		return err
	}
	deployer := deploy.DeployerFor(d.l1.Client(), signer)
	if err := deployer.Marketplace(ctx, d.deployment, d.cfg.marketplaceTiming()); err != nil {
		return err
	}
	d.events.emit("marketplace",
		map[string]any{"marketplace": d.deployment.Marketplace, "vouchers": d.deployment.Vouchers},
		"deployed Marketplace %s and Vouchers %s", d.deployment.Marketplace, d.deployment.Vouchers)
	return d.deployment.Save(d.path("deployment.json"))
}
