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

const (
	censoredTxs = 3 // given one after the other
	// maxCensoredEras bounds the fallback eras that one of them needs: 95 of 100 need three at most under an adversary
	// (G8 in docs/verification.md), and here nobody delays a message.
	maxCensoredEras = 5
)

// censorPayloads makes every leader of a steady era propose empty blocks, on time. It is done here, to nodes that run
// in this process: no file or flag of an operator can.
func censorPayloads(d *operator.Dependencies) {
	d.Composer = func(own proposer.Composer) proposer.Composer { return censor{own} }
}

// censor leaves everything out in steady eras.
type censor struct{ proposer.Composer }

// Compose implements proposer.Composer.
func (c censor) Compose(ctx context.Context, r *hotshot.BuildPayload) (*proposer.Payload, bool, error) {
	if r.Slot.Era.Steady() {
		return nil, false, nil
	}
	return c.Composer.Compose(ctx, r)
}

// nodeChanges is what this devnet does to the operators that it runs itself.
func (d *Network) nodeChanges() []func(*operator.Dependencies) {
	var out []func(*operator.Dependencies)
	if d.cfg.Bribed {
		out = append(out, censorPayloads)
	}
	if d.cfg.Censor {
		out = append(out, d.leaveOutAccount)
	}
	return out
}

// submitPastCensors submits transactions that every steady leader leaves out, and shows that each is final after a few
// fallback eras (Rule R7(c)).
func (d *Network) submitPastCensors(ctx context.Context) error {
	d.events.tell("bribed", nil, "every leader proposes empty blocks, on time, whatever waits")
	for n := range censoredTxs {
		node := d.nodes[n%len(d.nodes)]
		began := time.Now()
		before, err := node.Status(ctx)
		if err != nil {
			return err
		}
		tx, err := node.Submit(ctx, 1, fmt.Appendf(nil, "left out %d %d", n, began.UnixNano()))
		if err != nil {
			return fmt.Errorf("submit past bribed leaders: %w", err)
		}
		at, err := node.Decided(ctx, tx, patience)
		if err != nil {
			return fmt.Errorf("a transaction did not get past bribed leaders: %w", err)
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
				"transaction %s was ordered in %s, after %d fallback eras; at most %d are allowed, and no steady one",
				tx, b.Slot, eras, maxCensoredEras)
		}
		d.events.tell("got_past", map[string]any{"transaction": tx, "height": at.BlockHeight, "era": b.Slot.Era,
			"fallback_eras": eras, "took_ms": took.Milliseconds()},
			"a transaction that they leave out is final at height %d: %d fallback eras, %s", at.BlockHeight, eras,
			took.Round(time.Millisecond))
	}
	return nil
}

// waitForProofs waits until every operator can prove a block to others: what a fallback era decided is proven by the
// first steady blocks after it (Rule R6).
func (d *Network) waitForProofs(ctx context.Context, h types.Height) error {
	for i, node := range d.nodes {
		if err := waitUntil(ctx, patience, func() (bool, error) {
			_, err := node.Finality(ctx, h)
			return err == nil, nil
		}); err != nil {
			return fmt.Errorf("operator %d has no proof of height %d: %w", i, h, err)
		}
	}
	return nil
}

// countFallbacks counts the fallback eras from a rank up to a slot of a fallback era, that one included. Eras begin
// anew with an epoch; those of the epoch before do not count.
func countFallbacks(from types.Rank, to types.Slot) types.Era {
	eras := (to.Era + 1) / 2
	if from.Epoch == to.Epoch {
		eras -= from.Era / 2
	}
	return eras
}
