package tablecheck

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/internal/failover"
)

// checkRenewed returns an error if EigenLayer had a table long before the L1 block that it names. A resume of a halted
// chain names such tables (see package renewal). They stay unchecked, because they are neither invented nor current.
// It also returns an error if the endpoints cannot confirm or refute a node's claim of such a block.
func (c *Checker) checkRenewed(ctx context.Context, t Table) error {
	if t.Fallback {
		return nil
	}
	isOld := func(readAt uint64) bool {
		return renewal.CanRenew(c.cfg.Start.Window, c.cfg.Start.Params.RootLag, readAt, t.L1Block)
	}
	c.mu.Lock()
	renewed := slices.ContainsFunc(c.records, func(r *record) bool {
		return r.Result == True && r.Epoch == t.Epoch && r.Commitment == t.Commitment && isOld(r.L1Block)
	})
	c.mu.Unlock()
	renewed = renewed || t.Commitment == c.genesis && isOld(c.cfg.Start.Block.Header.L1.Number)
	var unread error
	if !renewed {
		request := func(ctx context.Context, n *operatorapi.Node) (uint64, error) { return c.fetchReadAt(ctx, n, t) }
		for _, got := range failover.All(ctx, c.nodes, c.nodes.Ordered(), request) {
			if got.Err == nil && isOld(got.Value) {
				// The node is not trusted, so its claim only counts if EigenLayer confirms it.
				found, err := c.commitmentAt(ctx, got.Value)
				renewed, unread = renewed || err == nil && found == t.Commitment, cmp.Or(unread, err)
			}
		}
	}
	if renewed {
		return fmt.Errorf("a resume has renewed this table at L1 block %d, where the stake differs", t.L1Block)
	}
	if unread != nil {
		return fmt.Errorf("a resume may have renewed this table: %w", unread)
	}
	return ctx.Err()
}

// fetchReadAt returns the L1 block of the epoch root that has named a table, according to a node.
func (c *Checker) fetchReadAt(ctx context.Context, n *operatorapi.Node, t Table) (uint64, error) {
	for e := t.Epoch; e >= 2 && t.Epoch-e < maxEpochs; e-- {
		path := fmt.Sprintf("/v0/availability/header/%d", c.cfg.Start.Params.Root(e-2))
		body, err := n.Get(ctx, path, operatorapi.MaxCheckpoint)
		if err != nil {
			return 0, err
		}
		var root schema.Header
		if err := json.Unmarshal(body, &root); err != nil {
			return 0, err
		}
		// A root without a table keeps that of the epoch before.
		if h := root.Words().Header; !h.NextTable.IsZero() {
			return h.L1.Number, nil
		}
	}
	return 0, operatorapi.ErrNothing
}
