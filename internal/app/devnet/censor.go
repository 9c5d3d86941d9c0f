package devnet

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/proposer"
)

// bribedLeadersScenario makes all leaders propose empty blocks.
var bribedLeadersScenario = scenario{
	enabled: func(c *Config) bool { return c.Bribed },
	validate: func(c *Config, check func(bool, string)) {
		check(!c.Processes, "bribed-leaders: cannot be combined with --processes")
		check(c.Operators >= 4 && !c.Fork,
			"bribed-leaders: requires at least 4 operators, and cannot be combined with --fork")
	},
	override: censorPayloads,
	run:      (*session).runBribedLeaders,
	finite:   true,
}

const (
	censoredTxs = 3 // number of transactions, which are submitted one at a time
	// maxCensoredEras limits how many fallback eras (periods of leaderless consensus) a censored transaction may need
	// to become final. Under an adversary, 95% need at most three (see docs/internals/verification.md), and the devnet
	// delays no message.
	maxCensoredEras = 5
)

// censorPayloads makes every leader propose empty blocks on time, so that only the leaderless fallback mode includes
// transactions. It only works for nodes in this process, because an operator has no setting for it.
func censorPayloads(_ *Network, _ *Operator, d *operator.Dependencies) {
	d.Composer = func(own proposer.Composer) proposer.Composer { return censor{own} }
}

// censor builds payloads without transactions while consensus is in its normal, leader-based mode.
type censor struct{ proposer.Composer }

// Compose implements proposer.Composer.
func (c censor) Compose(ctx context.Context, r *hotshot.BuildPayload) (*proposer.Payload, bool, error) {
	if r.Slot.Era.Steady() {
		return nil, false, nil
	}
	return c.Composer.Compose(ctx, r)
}

// runBribedLeaders submits transactions that every leader censors, and checks that each is final after a few fallback
// eras, in which all operators propose at once (Rule R7(c) in docs/internals/protocol.md).
func (d *Network) runBribedLeaders(ctx context.Context) error {
	d.events.emit("bribed", nil, "every leader proposes empty blocks on time, and ignores pending transactions")
	for n := range censoredTxs {
		node := d.nodes[n%len(d.nodes)]
		began := time.Now()
		before, err := node.Status(ctx)
		if err != nil {
			return err
		}
		tx, err := node.Submit(ctx, 1, fmt.Appendf(nil, "left out %d %d", n, began.UnixNano()))
		if err != nil {
			return fmt.Errorf("submit a censored transaction: %w", err)
		}
		at, err := d.awaitDecided(ctx, node, tx)
		if err != nil {
			return fmt.Errorf("a censored transaction was not decided: %w", err)
		}
		b, err := node.Block(ctx, types.Height(at.BlockHeight))
		if err != nil {
			return err
		}
		if err := d.waitForProofs(ctx, b.Height); err != nil {
			return err
		}
		eras, took := countFallbacks(types.Rank{Epoch: before.Epoch, Era: before.Era}, b.Slot), time.Since(began)
		if b.Slot.Era.Steady() || eras > maxCensoredEras {
			return fmt.Errorf(
				"transaction %s was ordered in %s after %d fallback eras; expected a fallback era, and at most %d of "+
					"them",
				tx, b.Slot, eras, maxCensoredEras)
		}
		d.events.emit("got_past", map[string]any{"transaction": tx, "height": at.BlockHeight, "era": b.Slot.Era,
			"fallback_eras": eras, "took_ms": took.Milliseconds()},
			"a censored transaction is final at height %d, after %d fallback eras and %s", at.BlockHeight, eras,
			took.Round(time.Millisecond))
	}
	return nil
}

// waitForProofs waits until every operator has a finality proof for a block. A block from the leaderless fallback mode
// only gets one from the first leader-based blocks after it (Rule R6 in docs/internals/protocol.md).
func (d *Network) waitForProofs(ctx context.Context, h types.Height) error {
	for i, node := range d.nodes {
		if err := d.waitOnChain(ctx, func() (bool, error) {
			_, err := node.Finality(ctx, h)
			return err == nil, nil
		}); err != nil {
			return fmt.Errorf("operator %d has no proof of height %d: %w", i, h, err)
		}
	}
	return nil
}

// countFallbacks counts how often consensus entered its leaderless mode (a fallback era) between two positions. to is
// in such an era, which is included. Era numbers restart in each epoch, so the eras of an earlier epoch are not
// counted.
func countFallbacks(from types.Rank, to types.Slot) types.Era {
	eras := (to.Era + 1) / 2
	if from.Epoch == to.Epoch {
		eras -= from.Era / 2
	}
	return eras
}
