package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

// ErrKeyReplaced means that both the stake table and the registration on L1 have a different key for this operator.
var ErrKeyReplaced = errors.New("the operator has replaced this BLS key: " + newKeyAdvice)

const (
	newKeyAdvice = "set key.keystore, key.password_file and key.vault to the new key (on the signer, if it is " +
		"remote), and restart the node"
	membershipPoll = 2 * time.Second
)

// hasOtherKey reports whether an epoch's stake table lists this operator with a key that this node does not hold.
func (n *Node) hasOtherKey(e types.Epoch) bool {
	table, ok := n.tables.TableOrStored(e)
	if !ok {
		return false
	}
	i, member := table.Index(n.self)
	return member && !table.Member(i).Key.Equal(n.signer.Public())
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

// precedesKey reports whether the operator used an earlier key in epoch e. EigenLayer never registers a key twice, so
// this node's key cannot have signed in that epoch or before it.
func (n *Node) precedesKey(e types.Epoch) bool {
	key := keyOf(n.self, slices.Concat(n.deps.Members, n.epochs.LastRegisteredMembers()))
	return key != nil && key.Equal(n.signer.Public()) && n.hasOtherKey(e)
}

// isKeyRetired reports whether an operator has replaced the key that it had in epoch e, and that key can no longer
// vote.
func (n *Node) isKeyRetired(operator types.Address, e types.Epoch) bool {
	then, known := n.tables.TableOrStored(e)
	now, open := n.tables.Table(n.progress.Epoch())
	if !known || !open || e >= now.Epoch() {
		return false
	}
	old, voting := keyOf(operator, then.Members()), keyOf(operator, now.Members())
	registered := keyOf(operator, n.epochs.RegisteredMembers())
	return old != nil && registered != nil && !registered.Equal(old) && (voting == nil || voting.Equal(registered))
}

// watchMembership explains in the log and the health check what the operator must do after it has left or replaced its
// key. It returns ErrKeyReplaced once the operator is expected to vote with the new key.
func (n *Node) watchMembership(ctx context.Context) error {
	checked := n.tip.Slot.Epoch
	last, wasMember := n.epochs.LastMembership(checked)
	for previous := ""; ; {
		now, key, advice := n.progress.Epoch(), keyOf(n.self, n.epochs.RegisteredMembers()), ""
		for ; checked < now; checked++ {
			if n.tables.Membership(checked + 1).Member {
				last, wasMember = checked+1, true
			}
		}
		switch replaced := key != nil && !key.Equal(n.signer.Public()); {
		case replaced && n.hasOtherKey(now):
			return health.Permanent(ErrKeyReplaced)
		case replaced:
			advice = "the operator has registered a new BLS key: " + newKeyAdvice
		case wasMember && last < now && keyOf(n.self, n.epochs.LastRegisteredMembers()) == nil:
			advice = n.leavingAdvice(last)
		}
		if advice != previous && advice != "" {
			n.deps.Log.Warn().Msg(advice)
		}
		previous = advice
		n.progress.Health.NoteMembershipAdvice(advice)
		if err := clock.Sleep(ctx, membershipPoll); err != nil {
			return err
		}
	}
}

// leavingAdvice describes how long the node of an operator that has left is still needed. last is its last epoch.
func (n *Node) leavingAdvice(last types.Epoch) string {
	left := fmt.Sprintf("the operator left the stake table after epoch %d", last)
	params := &n.deps.Start.Params
	// A blob of the last epoch can be ordered in the next one, and its retention period only starts then.
	end := blob.Receipt{Epoch: last, From: params.Last(last)}.Until(params)
	if end > n.disk.Tip().Height {
		return fmt.Sprintf("%s; keep this node running, because it serves shares for the slashable window after "+
			"height %d", left, end)
	}
	b, err := n.disk.BlockAt(end)
	if err != nil {
		return left + "; this node does not store the end of that epoch, and `espresso operator status` shows when " +
			"the slashable window ends"
	}
	if until := b.Header.L1.Number + n.deps.Start.Window; n.l1Events.Finalized().Number <= until {
		return fmt.Sprintf("%s; keep this node running until L1 block %d, because it serves shares", left, until)
	}
	return left + ", and its shares are no longer needed; this node can be turned off"
}
