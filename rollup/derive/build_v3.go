package derive

import (
	"context"

	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/core/types"
)

// recoverEvery is the number of executed transactions that earn as many signature checks in advance, on other cores.
const recoverEvery = 16

// builderV3 executes sequenced transactions under version 3 of the rules (rule 13 in doc.go). Each signature that it
// checks in a labeled batch belongs to a transaction that pays for gas, or ends the batch or the block.
//
// The fields of a candidate only save work. A node that has restarted lacks them, and must build the same block.
type builderV3 struct {
	*builder
	done  types.Height         // the groups up to this height are retried
	early map[position][]trial // the transactions whose nonce is too high; a label can be false, so all are kept
	full  bool
}

// attempt is one block's attempt to execute a group.
type attempt struct {
	retry    bool
	rejected map[int]bool // by the number of the labeled batch
}

// trial is a transaction, and the attempt that it belongs to.
type trial struct {
	*candidate
	*attempt
}

func (t trial) isRejected() bool {
	return t.rejected[t.batch] || t.retry && len(t.rejected) >= maxRetryRejected
}

// applyGroup tries to execute the transactions of a group. It returns false if the block became full.
func (b *builderV3) applyGroup(ctx context.Context, g *group) bool {
	a, number := &attempt{retry: g.last <= b.done, rejected: map[int]bool{}}, b.header.Number.Uint64()
	waiting, executed := 0, 0
	for i, c := range g.candidates {
		if b.full || a.retry && waiting == maxRetryWaiting {
			break
		}
		t := trial{c, a}
		if c.usedAt != 0 && c.usedAt < number || t.isRejected() || c.batch == 0 && !b.isSigned(c) {
			continue
		}
		switch at, nonce := (position{c.from, c.tx.Nonce()}), b.state.GetNonce(c.from); {
		case at.nonce < nonce:
			c.usedAt = number
		case at.nonce > nonce:
			b.early[at], waiting = append(b.early[at], t), waiting+1
		case !b.try(ctx, t):
			waiting++
		default:
			if executed++; executed%recoverEvery == 0 {
				b.recoverAhead(g.candidates[min(i+1+recoverEvery, len(g.candidates)):])
			}
			b.applySuccessors(ctx, at)
		}
	}
	return !b.full
}

// applySuccessors executes the transactions that were waiting for the one at a position.
func (b *builderV3) applySuccessors(ctx context.Context, at position) {
	for executed := true; executed; {
		at.nonce, executed = b.state.GetNonce(at.from), false
		for _, t := range b.early[at] {
			if executed = b.try(ctx, t); executed || b.full {
				break
			}
		}
		delete(b.early, at)
	}
}

// try reports whether it has executed a transaction, whose nonce must be its sender's next one.
func (b *builderV3) try(ctx context.Context, t trial) bool {
	// A transaction pool cannot rule these cases out, so they do not count against the batch.
	if t.isRejected() || b.cannotPay(t.tx) || b.exceedsEmptyBlock(t.tx) || b.sold && hasTie(t.tx) ||
		b.state.GetBalance(t.from).CmpBig(t.tx.Cost()) < 0 {
		return false
	}
	if b.isSigned(t.candidate) {
		err := b.apply(ctx, t.tx)
		if b.full = b.isFull(err); err == nil || b.full {
			return err == nil
		}
	}
	if t.batch != 0 {
		t.rejected[t.batch] = true
	}
	return false
}

// exceedsEmptyBlock reports whether the block is empty and still lacks the gas for a transaction. That happens to valid
// transactions after a sequencer outage, when blocks are only filled up to the gas target.
func (b *builderV3) exceedsEmptyBlock(tx *gethtypes.Transaction) bool {
	return len(b.body.Transactions) == 0 && tx.Gas() > b.gas.Available(false)
}

// isSigned reports whether a transaction has a valid signature that matches its label. It sets the sender of an
// unlabeled transaction.
func (b *builderV3) isSigned(c *candidate) bool {
	if c.badSignature {
		return false
	}
	from, err := gethtypes.Sender(b.signer, c.tx)
	if c.batch == 0 {
		c.from = from
	}
	c.checked, c.badSignature = true, err != nil || from != c.from
	return !c.badSignature
}

// recoverAhead starts to recover the senders of the first recoverEvery candidates.
func (b *builderV3) recoverAhead(candidates []*candidate) {
	var unchecked []*gethtypes.Transaction
	for _, c := range candidates[:min(len(candidates), recoverEvery)] {
		if !c.checked {
			c.checked, unchecked = true, append(unchecked, c.tx)
		}
	}
	core.SenderCacher().Recover(b.signer, unchecked)
}
