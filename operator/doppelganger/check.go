package doppelganger

import (
	"context"
	"slices"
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
	// Follows reports whether this node cannot expect to reach a quorum, and follows the chain to find the peers that
	// receive its votes. It may be nil.
	Follows func() bool
	// Confirms replaces Quorum and Patience for such a node. It reports whether the responses so far are enough, given
	// the operators that have reported no later signature.
	Confirms func([]types.Address) bool
}

const (
	// followerTimeout is the minimum timeout of a round if Check.Follows is true, because that check needs a response.
	followerTimeout = 2 * time.Second
	// followerLogRounds is the number of rounds per log message in that case, because catching up can take hours.
	followerLogRounds = 60
)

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
	for round := 0; ; round++ {
		follows, limit := c.Follows != nil && c.Follows(), every
		if follows {
			limit = max(every, followerTimeout)
		}
		if err := c.queryRound(ctx, t, limit); err != nil {
			return false, err
		}
		outdated, sure := c.verdict(t, follows, spent >= timeout)
		if sure {
			return outdated, nil
		}
		if !follows || round%followerLogRounds == 0 {
			_, newer := c.claims(t)
			c.Log.Info().Int("answers", len(t.seen)).Int("unproven_claims", len(newer)).
				Msg("before signing, asking peers whether the slashing protection record is up to date")
		}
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
func (c *Check) verdict(t *Tally, follows, late bool) (outdated, sure bool) {
	all, newer := c.claims(t)
	switch {
	case c.Proven() || c.Blocking(newer):
		return true, true
	case follows:
		hasClaim := func(a types.Address) bool { return slices.Contains(newer, a) }
		return false, c.Confirms(slices.DeleteFunc(all, hasClaim))
	case c.Quorum(all) || late && len(newer) == 0:
		if len(newer) > 0 {
			c.Log.Warn().Any("operators",
				newer).Msg("ignoring a minority's unproven claims that the slashing protection record is outdated")
		}
		return false, true
	}
	return false, false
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
