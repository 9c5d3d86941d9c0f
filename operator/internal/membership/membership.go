// Package membership follows an operator's place in the stake table: which key it has there, whether it has left, and
// whether its node is connected to a quorum.
package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// ErrKeyReplaced means that both the stake table and the registration on L1 have a different key for this operator.
var ErrKeyReplaced = errors.New("the operator has replaced this BLS key: " + newKeyAdvice)

const (
	newKeyAdvice = "set key.keystore, key.password_file and key.vault to the new key (on the signer, if it is " +
		"remote), and restart the node"
	membershipPoll = 2 * time.Second
)

// Tracker compares the stake tables and the registrations on L1 with a node's key. It has no state of its own.
type Tracker struct {
	Self       types.Address
	Key        *bls.PublicKey
	Params     types.Params
	Window     uint64             // The slashable window, in L1 blocks.
	Members    []committee.Member // The operators that were registered when the node started.
	FirstEpoch types.Epoch        // The epoch in which the node started.
	Tables     *epochs.Tables
	Epochs     *epochs.Epochs
	Disk       *store.Store
	Progress   *progress.Progress
	Peers      func() []types.Address // Returns the connected operators.
	Finalized  func() types.L1Ref     // Returns the latest finalized L1 block.
	Log        zerolog.Logger
}

// HasOtherKey reports whether an epoch's stake table lists this operator with a key that this node does not hold.
func (t *Tracker) HasOtherKey(e types.Epoch) bool {
	table, ok := t.Tables.TableOrStored(e)
	if !ok {
		return false
	}
	i, member := table.Index(t.Self)
	return member && !table.Member(i).Key.Equal(t.Key)
}

// keyOf returns an operator's key, or nil if the operator is not among members.
func keyOf(operator types.Address, members []committee.Member) *bls.PublicKey {
	for _, m := range members {
		if m.Operator == operator {
			return m.Key
		}
	}
	return nil
}

// PrecedesKey reports whether the operator used an earlier key in epoch e. EigenLayer never registers a key twice, so
// this node's key cannot have signed in that epoch or before it.
func (t *Tracker) PrecedesKey(e types.Epoch) bool {
	key := keyOf(t.Self, slices.Concat(t.Members, t.Epochs.LastRegisteredMembers()))
	return key != nil && key.Equal(t.Key) && t.HasOtherKey(e)
}

// IsKeyRetired reports whether an operator has replaced the key that it had in epoch e, and that key can no longer
// vote.
func (t *Tracker) IsKeyRetired(operator types.Address, e types.Epoch) bool {
	then, known := t.Tables.TableOrStored(e)
	now, open := t.Tables.Table(t.Progress.Epoch())
	if !known || !open || e >= now.Epoch() {
		return false
	}
	old, voting := keyOf(operator, then.Members()), keyOf(operator, now.Members())
	registered := keyOf(operator, t.Epochs.RegisteredMembers())
	return old != nil && registered != nil && !registered.Equal(old) && (voting == nil || voting.Equal(registered))
}

// Run explains in the log and the health check what the operator must do after it has left or replaced its
// key. It returns ErrKeyReplaced once the operator is expected to vote with the new key.
func (t *Tracker) Run(ctx context.Context) error {
	checked := t.FirstEpoch
	last, wasMember := t.Epochs.LastMembership(checked)
	for previous := ""; ; {
		now, key, advice := t.Progress.Epoch(), keyOf(t.Self, t.Epochs.RegisteredMembers()), ""
		for ; checked < now; checked++ {
			if t.Tables.Membership(checked + 1).Member {
				last, wasMember = checked+1, true
			}
		}
		switch replaced := key != nil && !key.Equal(t.Key); {
		case replaced && t.HasOtherKey(now):
			return health.Permanent(ErrKeyReplaced)
		case replaced:
			advice = "the operator has registered a new BLS key: " + newKeyAdvice
		case wasMember && last < now && keyOf(t.Self, t.Epochs.LastRegisteredMembers()) == nil:
			advice = t.leavingAdvice(last)
		}
		if advice != previous && advice != "" {
			t.Log.Warn().Msg(advice)
		}
		previous = advice
		t.Progress.Health.NoteMembershipAdvice(advice)
		if err := clock.Sleep(ctx, membershipPoll); err != nil {
			return err
		}
	}
}

// leavingAdvice describes how long the node of an operator that has left is still needed. last is its last epoch.
func (t *Tracker) leavingAdvice(last types.Epoch) string {
	left := fmt.Sprintf("the operator left the stake table after epoch %d", last)
	params := &t.Params
	// A blob of the last epoch can be ordered in the next one, and its retention period only starts then.
	end := blob.Receipt{Epoch: last, From: params.Last(last)}.Until(params)
	if end > t.Disk.Tip().Height {
		return fmt.Sprintf("%s; keep this node running, because it serves shares for the slashable window after "+
			"height %d", left, end)
	}
	b, err := t.Disk.BlockAt(end)
	if err != nil {
		return left + "; this node does not store the end of that epoch, and `espresso operator status` shows when " +
			"the slashable window ends"
	}
	if until := b.Header.L1.Number + t.Window; t.Finalized().Number <= until {
		return fmt.Sprintf("%s; keep this node running until L1 block %d, because it serves shares", left, until)
	}
	return left + ", and its shares are no longer needed; this node can be turned off"
}
