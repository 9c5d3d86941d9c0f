package aggregator

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// The light client charges gas for each operator that is missing from a certificate, and consensus closes a certificate
// at two thirds of the stake. Operators therefore add late votes to the certificates of regular blocks. This file posts
// those full certificates instead of the latest one.

const (
	// fewSigners is the number of signers, worth about 40,000 gas, that does not justify an older or a later
	// checkpoint.
	fewSigners = 8
	// maxFullWait limits how long a due checkpoint waits for a full certificate. The wait is also at most half a turn,
	// so that it ends before the next aggregator posts.
	maxFullWait = 6 * time.Second
)

// FullSource is a Source that also provides full certificates, which include the votes that arrived late.
type FullSource interface {
	// Full returns the checkpoints with full certificates for the schema.FullWindow heights up to top.
	Full(ctx context.Context, top types.Height) ([]*types.Checkpoint, error)
}

var _ FullSource = Node{}

// Full requests GET /v0/checkpoint/full/{height}.
func (n Node) Full(ctx context.Context, top types.Height) ([]*types.Checkpoint, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/checkpoint/full/%d", top), operatorapi.MaxTable)
	if err != nil {
		return nil, err
	}
	var response schema.FullCertificates
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return response.Decode(top)
}

// postFull posts what is due, with full certificates where they save gas. If one is probably about to arrive, it posts
// nothing until maxFullWait has passed.
func (a *Aggregator) postFull(ctx context.Context, l1 *l1State, decision Decision) error {
	roots := a.pendingRoots(l1)
	expected := a.fillRoots(ctx, roots)
	floor := max(l1.height, a.inFlightHeight(), a.situation(l1).Refused)
	latest := a.best
	if latest != nil && a.isCostly(ctx, latest) {
		// The transaction is built from a.best, so replace that until this function returns.
		defer func() { a.best = latest }()
		all := a.fetchFull(ctx, latest.Parent.Height)
		needsRecent := len(roots) == 0 && !mayBeOld(&latest.Parent, l1)
		all = slices.DeleteFunc(all, func(c *types.Checkpoint) bool {
			return a.isTooOldForFund(&c.Parent, l1) || needsRecent && mayBeOld(&c.Parent, l1)
		})
		switch c := chooseFull(all, floor, latest); {
		case c != nil:
			a.best = c
		case len(roots) > 0 && len(all) > 0:
			a.best = nil // The roots are a recent checkpoint too, so a second, expensive one is not needed.
		default:
			expected = expected || len(all) > 0
		}
	}
	if expected {
		if a.round.fullSince.IsZero() {
			a.round.fullSince = time.Now()
		}
		if time.Since(a.round.fullSince) < min(maxFullWait, a.set.Policy.turn()/2) {
			a.d.Log.Debug().Msg("waiting briefly for a certificate with more signers, which costs less gas")
			return nil
		}
	}
	return a.postDue(ctx, l1, decision)
}

// fillRoots replaces the certificates of epoch roots (blocks that fix a future stake table) by full ones. It reports
// whether a root lacks one although the operators have made others recently.
func (a *Aggregator) fillRoots(ctx context.Context, roots []*Proof) (expected bool) {
	for _, p := range roots {
		if !a.isCostly(ctx, p.Checkpoint) {
			continue
		}
		all, found := a.fetchFull(ctx, p.Checkpoint.Parent.Height), false
		for _, c := range all {
			if c.Cert.Vote() != p.Checkpoint.Cert.Vote() {
				continue
			}
			if found = true; c.Cert.Signers.Count() > p.Checkpoint.Cert.Signers.Count() {
				p.Checkpoint = c
			}
		}
		expected = expected || !found && len(all) > 0
	}
	return expected
}

// isCostly reports whether so many operators are missing from a certificate that a full one could save much gas.
func (a *Aggregator) isCostly(ctx context.Context, c *types.Checkpoint) bool {
	table, err := a.tables.Committee(ctx, c.Child.Slot.Epoch)
	return err == nil && table.N()-c.Cert.Signers.Count() > fewSigners
}

// chooseFull returns the checkpoint to post among the verified full ones above floor and latest. It is the highest that
// has nearly as many signers as the best, so a source cannot raise the cost with a recent certificate that has few. The
// result is nil if there is no full one above floor.
func chooseFull(all []*types.Checkpoint, floor types.Height, latest *types.Checkpoint) (chosen *types.Checkpoint) {
	list := slices.DeleteFunc(slices.Clone(all), func(c *types.Checkpoint) bool { return c.Parent.Height <= floor })
	if len(list) == 0 {
		return nil
	}
	list = append(list, latest)
	slices.SortStableFunc(list, func(a, b *types.Checkpoint) int {
		return b.Cert.Signers.Count() - a.Cert.Signers.Count()
	})
	chosen = list[0]
	for _, c := range list {
		if c.Parent.Height > chosen.Parent.Height && c.Cert.Signers.Count()+fewSigners >= list[0].Cert.Signers.Count() {
			chosen = c
		}
	}
	return chosen
}

// fetchFull returns the valid full certificates that any source has for the heights up to top. A source that fails or
// is too slow is skipped, because the ordinary certificate can always be posted.
func (a *Aggregator) fetchFull(ctx context.Context, top types.Height) (valid []*types.Checkpoint) {
	limited, cancel := context.WithTimeout(ctx, min(a.set.Timeout, maxFullWait/2))
	defer cancel()
	request := func(ctx context.Context, s Source) (list []*types.Checkpoint, err error) {
		if source, ok := s.(FullSource); ok {
			if list, err = source.Full(ctx, top); err != nil {
				a.d.Log.Debug().Err(err).Stringer("operator", s).Msg("failed to get full certificates")
			}
		}
		return list, nil // Missing this short deadline must not count against a source.
	}
	var all []*types.Checkpoint
	for _, got := range failover.All(limited, a.sources, a.sources.Available(), request) {
		all = append(all, got.Value...)
	}
	for _, c := range all {
		known := slices.ContainsFunc(valid, func(v *types.Checkpoint) bool { return v.Cert.Equal(&c.Cert) })
		if !known && c.Parent.Height <= top && a.verifyCheckpoint(ctx, c) == nil {
			valid = append(valid, c)
		}
	}
	return valid
}
