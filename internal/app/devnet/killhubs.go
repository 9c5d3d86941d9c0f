package devnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// killHubsScenario kills all hubs of an epoch under load, and checks that the other operators continue on their own. It
// never restarts a node, and never submits a transaction again.
var killHubsScenario = scenario{
	enabled:  (*Config).killsHubs,
	validate: (*Config).validateKillHubs,
	run:      (*session).killHubs,
	finite:   true,
	verify:   (*session).verifyHubLoss,
}

// hubLossTimeouts is the number of view timeouts within which finality must resume. The waits for the accepted
// transactions, for their proofs and for a checkpoint each have the same limit. A fallback era ends after about 25 view
// timeouts, and a new epoch can need two more such eras.
const hubLossTimeouts = 120

// hubLoss describes the killed hubs. It is immutable.
type hubLoss struct {
	epoch     types.Epoch
	names     []string
	stake     float64 // the hubs' share of the stake, from 0 to 1
	survivors []*client.Client
}

// isLost reports whether a node is one of the killed hubs.
func (d *Network) isLost(node *client.Client) bool {
	loss := d.hubLoss.Load()
	return loss != nil && !slices.Contains(loss.survivors, node)
}

// killHubs kills the hubs, and waits until finality has resumed and the survivors have served the epoch's payloads.
func (d *session) killHubs(ctx context.Context) error {
	loss, before, err := d.chooseHubs(ctx)
	if err != nil {
		return err
	}
	d.hubLoss.Store(loss)
	d.load.forgetLostNodes()
	for _, name := range loss.names {
		d.running[name].kill()
	}
	for _, name := range loss.names {
		<-d.running[name].ended
	}
	at := time.Now()
	if s, err := loss.survivors[0].Status(ctx); err == nil && s.Epoch != loss.epoch {
		return fmt.Errorf("epoch %d ended before its hubs were killed: increase --epoch-blocks", loss.epoch)
	}
	d.events.emit("hubs_killed", map[string]any{"epoch": loss.epoch, "hubs": loss.names, "stake": loss.stake,
		"survivors": len(loss.survivors)},
		"killed all %d hubs of epoch %d, with %.0f%% of the stake: %s", len(loss.names), loss.epoch, 100*loss.stake,
		strings.Join(loss.names, ", "))
	if err := d.awaitResumption(ctx, loss, at); err != nil {
		return err
	}
	return d.checkOldPayloads(ctx, loss, before)
}

// chooseHubs waits until a quarter of an epoch with hubs has passed. It returns the epoch's hubs, and its blocks with
// transactions so far. It reads no payload, because a node could then serve that from its cache.
func (d *session) chooseHubs(ctx context.Context) (*hubLoss, []fullBlock, error) {
	// Verifying the earlier epochs takes a while, and must not delay the kill.
	if _, err := d.tables.Reached(ctx, d.nodes[0], d.hubsSince); err != nil {
		return nil, nil, err
	}
	var s *schema.Status
	if err := pollUntil(ctx, epochLimit, chainPollEvery, func() (_ bool, err error) {
		if s, err = d.nodes[0].Status(ctx); err != nil {
			return false, nil
		}
		first, quarter := uint64(d.params.First(s.Epoch)), d.params.EpochBlocks/4
		return s.Era.Steady() && s.Height >= first+quarter && s.Height < first+2*quarter, nil
	}); err != nil {
		return nil, nil, fmt.Errorf("wait for the second quarter of an epoch: %w", err)
	}
	before, err := d.fullBlocks(ctx, d.params.First(s.Epoch), types.Height(s.Height))
	if err != nil {
		return nil, nil, err
	}
	if len(before) == 0 {
		return nil, nil, fmt.Errorf("epoch %d has no transactions yet: increase --load", s.Epoch)
	}
	loss, err := d.currentHubs(ctx, s.Epoch)
	return loss, before, err
}

// currentHubs returns the hubs of the current epoch e. It returns an error if the chain could not continue without
// them, which happens if the network was created for another scenario.
func (d *Network) currentHubs(ctx context.Context, e types.Epoch) (*hubLoss, error) {
	table, err := d.tables.Reached(ctx, d.nodes[0], e)
	if err != nil {
		return nil, err
	}
	loss, standby := &hubLoss{epoch: e}, false
	var weight types.Weight
	for i, node := range d.nodes {
		s, err := node.Status(ctx)
		if err != nil {
			return nil, fmt.Errorf("read the role of %s: %w", d.operators[i].name, err)
		}
		if epochs.Role(s.Role) == epochs.RoleHub {
			loss.names, weight = append(loss.names, d.operators[i].name), weight+table.Weights()[s.Index]
		} else {
			loss.survivors, standby = append(loss.survivors, node), standby || len(d.operators[i].listen()) > 0
		}
	}
	if !standby || weight >= table.Blocking() {
		return nil, fmt.Errorf("the network in %s was created without --kill hubs; use a new --data-dir", d.dir)
	}
	loss.stake = float64(weight) / float64(table.Total())
	return loss, nil
}

// awaitResumption waits until every survivor has decided a block that was proposed after the hubs were killed.
func (d *session) awaitResumption(ctx context.Context, loss *hubLoss, killed time.Time) error {
	var first time.Duration
	waiting := slices.Clone(loss.survivors)
	if err := pollUntil(ctx, hubLossTimeouts*d.cfg.Timeout, rolesPollEvery, func() (bool, error) {
		waiting = slices.DeleteFunc(waiting, func(node *client.Client) bool { return hasBlockSince(ctx, node, killed) })
		if first == 0 && len(waiting) < len(loss.survivors) {
			first = time.Since(killed)
		}
		return len(waiting) == 0, nil
	}); err != nil {
		return fmt.Errorf("%d of %d survivors have decided no new block %s after the hubs were killed: %w",
			len(waiting), len(loss.survivors), time.Since(killed).Round(time.Second), err)
	}
	all := time.Since(killed)
	s, err := loss.survivors[0].Status(ctx)
	if err != nil {
		return err
	}
	d.resumedAt = types.Height(s.Height)
	d.events.emit("hubs_replaced", map[string]any{"first_ms": first.Milliseconds(), "all_ms": all.Milliseconds(),
		"view_timeout_ms": d.cfg.Timeout.Milliseconds(), "epoch": s.Epoch, "era": s.Era},
		"finality resumed without a manual step after %.1f s (%.0f view timeouts); all %d survivors took %.1f s",
		first.Seconds(), first.Seconds()/d.cfg.Timeout.Seconds(), len(loss.survivors), all.Seconds())
	d.printRoles(ctx, s.Epoch)
	return nil
}

// checkOldPayloads reads each block from each survivor, and verifies every namespace against the stake table on L1.
func (d *Network) checkOldPayloads(ctx context.Context, loss *hubLoss, blocks []fullBlock) error {
	began, book, verifier := time.Now(), newVerifiedTxs(d, 0), client.NewFollower(d.tables)
	for _, b := range blocks {
		for _, node := range loss.survivors {
			if err := book.block(ctx, verifier, node, b); err != nil {
				return fmt.Errorf("%s does not serve a payload from before the hubs were killed: %w",
					d.operators[slices.Index(d.nodes, node)].name, err)
			}
		}
	}
	d.events.emit("old_payloads", map[string]any{"blocks": len(blocks), "survivors": len(loss.survivors),
		"took_ms": time.Since(began).Milliseconds()},
		"each of the %d survivors served the %d payloads of epoch %d from before the kill, with valid proofs",
		len(loss.survivors), len(blocks), loss.epoch)
	return nil
}

// verifyHubLoss waits until L1 has a checkpoint from after the loss. It then reports the transactions, which verifyRun
// has already found in the chain.
func (d *session) verifyHubLoss(ctx context.Context) error {
	var stats aggregator.Stats
	if err := pollUntil(ctx, hubLossTimeouts*d.cfg.Timeout, chainPollEvery, func() (bool, error) {
		return d.probeAggregator(ctx, &stats) == nil && stats.OnChain >= d.resumedAt, nil
	}); err != nil {
		return fmt.Errorf("L1 has no checkpoint from after the hubs were killed: %w", err)
	}
	if err := d.checkFallbackEras(ctx); err != nil {
		return err
	}
	d.events.emit("hubs_survived", map[string]any{"transactions": d.load.count(),
		"checkpoint_height": stats.OnChain},
		"all %d transactions that a survivor accepted were ordered, and none was submitted again; L1 has a checkpoint "+
			"at height %d, after the kill", d.load.count(), stats.OnChain)
	return nil
}

// checkFallbackEras returns an error if an epoch has needed a third fallback era since the kill. That needs a
// failure of hubs that are all survivors.
func (d *session) checkFallbackEras(ctx context.Context) error {
	const thirdFallbackEra types.Era = 5
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	node, errEnd := d.hubLoss.Load().survivors[0], errors.New("reached the last header")
	tip, err := node.Height(ctx)
	if err != nil {
		return err
	}
	err = node.Headers(ctx, min(d.resumedAt, tip), func(h *schema.Header) error {
		switch words := h.Words(); {
		case words.Slot.Era >= thirdFallbackEra:
			return fmt.Errorf("epoch %d has needed more than two fallback eras", words.Slot.Epoch)
		case words.Height >= tip:
			return errEnd
		}
		return nil
	})
	if errors.Is(err, errEnd) {
		return nil
	}
	return err
}
