package doppelganger

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Check asks peers whether they have seen this key sign something that is missing from its saved voting state (the
// safety record). It runs at startup, before the first signature. If they have, the record is an old copy (such as a
// restored backup or a cloned disk) or another machine uses the key. Signing from that record could be slashable.
type Check struct {
	Recovery
	Own      vault.Protection
	Quorum   func([]types.Address) bool // Reports whether these operators and this node hold a quorum of the stake.
	Blocking func([]types.Address) bool // Reports whether these operators hold more than one third of the stake.
	// Proven reports whether a verified message has shown a signature by this key that is missing from the saved voting
	// state.
	Proven func() bool
	// PrecedesKey reports whether the operator still used an earlier key in an epoch. Peers report signatures by
	// operator, so those of such an epoch are ignored. It may be nil.
	PrecedesKey func(types.Epoch) bool
	Patience    time.Duration // How long to wait for connected peers that do not respond. The default is 20 s.
	// WithHubs reports whether the network has hubs, so that this node cannot reach a quorum. It may be nil.
	WithHubs func() bool
	// Witnessed reports whether these operators include enough of the hubs that receive this node's votes.
	Witnessed func([]types.Address) bool
}

// hubPatience replaces Check.Patience in a network with hubs, where one working hub must be enough to vote.
const hubPatience = 2 * time.Second

// Run reports whether the saved voting state is outdated, as soon as a quorum has responded or one message proves it.
// After Patience, it accepts the state if no peer has contradicted it. Time without any connected peer does not count.
func (c *Check) Run(ctx context.Context) (outdated bool, err error) {
	every, timeout := c.Every, c.Patience
	if every == 0 {
		every = time.Second
	}
	if timeout == 0 {
		timeout = 20 * time.Second
	}
	t, spent := NewTally(c.Self), time.Duration(0)
	timer := time.NewTimer(every)
	defer timer.Stop()
	for {
		if err := c.queryRound(ctx, t, every); err != nil {
			return false, err
		}
		verdict, late := c.verdict, spent >= timeout
		if c.WithHubs != nil && c.WithHubs() {
			verdict, late = c.verdictWithHubs, spent >= min(timeout, hubPatience)
		}
		if outdated, sure := verdict(t, late); sure {
			return outdated, nil
		}
		c.Log.Info().Int("answers", len(t.seen)).
			Msg("before signing, asking peers whether the slashing protection record is up to date")
		timer.Reset(every)
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-timer.C:
		}
		if len(c.Peers()) > 0 {
			spent += every
		}
	}
}

// queryRound queries all peers once, and waits at most limit for their responses.
func (c *Check) queryRound(ctx context.Context, t *Tally, limit time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err := c.round(limited, t); err != nil && limited.Err() == nil {
		return err
	}
	return ctx.Err()
}

// verdict decides from the responses so far whether the saved voting state is outdated. One signed message that the
// state lacks is enough. Claims without such proof need more than one third of the stake, so that Byzantine peers
// cannot stop an operator from signing.
func (c *Check) verdict(t *Tally, late bool) (outdated, sure bool) {
	all, newer := c.claims(t)
	switch {
	case c.Proven() || c.Blocking(newer):
		return true, true
	case c.Quorum(all) || late && len(newer) == 0:
		if len(newer) > 0 {
			c.Log.Warn().Any("operators",
				newer).Msg("ignoring a minority's unproven claims that the slashing protection record is outdated")
		}
		return false, true
	}
	return false, false
}

// verdictWithHubs is like verdict for a node that only reaches a few hubs. Their unproven claims never make it discard
// its state. It keeps waiting while all responses have such a claim, because an old copy may lack the stake table to
// verify the proof. That gives a dishonest hub no power, because the node needs an honest one to vote anyway.
func (c *Check) verdictWithHubs(t *Tally, late bool) (outdated, sure bool) {
	all, newer := c.claims(t)
	switch {
	case c.Proven() || c.Blocking(newer):
		return true, true
	case len(newer) == len(all) && len(all) > 0:
		if late {
			c.Log.Error().Any("operators", newer).Msg("not signing, because all peers report later signatures from " +
				"this key, without a proof that this node can verify; if its record is an old copy, follow " +
				"\"An old copy of the record\" in docs/operators/keys.md")
		}
		return false, false
	}
	return false, c.Quorum(all) || len(all) > 0 && (late || c.Witnessed(all))
}

// claims returns the peers that have responded, and those that report a signature which the saved voting state lacks.
func (c *Check) claims(t *Tally) (all, newer []types.Address) {
	for a, saw := range t.seen {
		all = append(all, a)
		if saw != nil && !c.Own.Reaches(*saw) && (c.PrecedesKey == nil || !c.PrecedesKey(saw.Epoch)) {
			newer = append(newer, a)
		}
	}
	return all, newer
}
