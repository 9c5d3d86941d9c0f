package derive

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
)

// fillV2 executes a block's L1 inbox entries and sequenced transactions under version 2 of the derivation rules. It
// returns the block's cursor, which records how far those inputs have been consumed.
func (b *builder) fillV2(ctx context.Context, a *Attributes) (Cursor, error) {
	return b.applySequenced(ctx, a, b.applyEntriesV2(ctx, a))
}

// applySequenced executes the sequenced transactions and credits the base fees. at is the cursor after the inbox
// entries.
func (b *builder) applySequenced(ctx context.Context, a *Attributes, at Cursor) (Cursor, error) {
	var reserved uint64
	// While the rollup catches up on the transactions left over from a sequencer outage, fill blocks only up to the
	// EIP-1559 gas target, so that the base fee does not rise above their fee caps (rule 7 in doc.go).
	if a.replay {
		target := b.header.GasLimit / b.chain.Config().ElasticityMultiplier()
		reserved = min(b.gas.Available(false), b.header.GasLimit-target)
	}
	if err := b.gas.CheckGasLegacy(reserved); err != nil {
		return Cursor{}, fmt.Errorf("reserve gas: %w", err)
	}
	early := map[position]*gethtypes.Transaction{}
	apply := func(ctx context.Context, g *group) bool { return b.applyGroup(ctx, g, early) }
	if a.labeled {
		apply = (&builderV3{builder: b, done: at.Done, early: map[position][]trial{}}).applyGroup
	}
	for _, g := range a.groups {
		if !apply(ctx, g) {
			break
		}
		at.Done = max(at.Done, g.last)
	}
	if err := b.gas.ChargeGasLegacy(reserved, 0); err != nil {
		return Cursor{}, fmt.Errorf("release the reserved gas: %w", err)
	}
	if at.Done == at.Height {
		at.Replay = 0
	}
	at.Height = max(at.Height, a.dependsOn)
	b.creditBaseFees(a)
	return at, nil
}

// applyEntriesV2 executes the deposits and forced transactions from the L1 inbox (rule 3 in doc.go), and returns the
// cursor (the position in the inputs) after them.
//
// Deposits are credited as EIP-4895 withdrawals, which go-ethereum applies at the end of a block. A forced transaction
// therefore has to wait one block for an earlier deposit. The deposits after it are credited at once. Otherwise each
// pair of entries would take a block.
func (b *builder) applyEntriesV2(ctx context.Context, a *Attributes) Cursor {
	at, entries := a.Cursor, a.Entries[:min(len(a.Entries), MaxSignatures)]
	done := len(entries)
	for i := range entries {
		e := &entries[i]
		if i < done && e.Transaction != nil && (len(b.body.Withdrawals) > 0 || b.isFull(b.apply(ctx, e.Transaction))) {
			done = i
		}
		if e.AmountGwei > 0 && uint64(i) >= at.Credited {
			b.body.Withdrawals = append(b.body.Withdrawals, e.deposit())
		}
	}
	at.Entry += uint64(done)
	at.Credited = max(at.Credited, uint64(len(entries))) - uint64(done)
	if done < len(a.Entries) {
		at.L1 = a.Entries[done].L1 - 1
	}
	return at
}

// isFull reports whether a transaction failed only because of the transactions that are already in the block.
func (b *builder) isFull(err error) bool {
	return errors.Is(err, core.ErrGasLimitReached) && len(b.body.Transactions) > 0
}

// applyGroup tries to execute the transactions of a group, which is about one second of sequencer blocks (rule 4 in
// doc.go). It returns false if the block became full. early holds the transactions whose nonce is still too high.
func (b *builder) applyGroup(ctx context.Context, g *group, early map[position]*gethtypes.Transaction) bool {
	var unchecked []*gethtypes.Transaction
	for _, c := range g.candidates {
		if !c.checked && !b.cannotPay(c.tx) {
			c.checked, unchecked = true, append(unchecked, c.tx)
		}
	}
	core.SenderCacher().Recover(b.signer, unchecked) // recover the senders in parallel
	for _, c := range g.candidates {
		if c.badSignature || b.cannotPay(c.tx) {
			continue
		}
		from, err := gethtypes.Sender(b.signer, c.tx)
		if c.badSignature = err != nil; c.badSignature {
			continue
		}
		at, nonce := position{from, c.tx.Nonce()}, b.state.GetNonce(from)
		if at.nonce > nonce && early[at] == nil {
			early[at] = c.tx
		}
		if at.nonce == nonce && !b.applyWithSuccessors(ctx, c.tx, at, early) {
			return false
		}
	}
	return true
}

// applyWithSuccessors executes a transaction, and then the sender's later transactions that were waiting for its nonce.
// It returns false if the block became full.
func (b *builder) applyWithSuccessors(ctx context.Context, tx *gethtypes.Transaction, at position,
	early map[position]*gethtypes.Transaction) bool {
	for tx != nil {
		if err := b.apply(ctx, tx); err != nil {
			return !b.isFull(err)
		}
		at.nonce++
		tx = early[at]
		delete(early, at)
	}
	return true
}

// creditBaseFees pays the base fees that go-ethereum has burned to the fee recipient (rule 2 in doc.go). It rounds
// down, so it never credits more than was burned.
func (b *builder) creditBaseFees(a *Attributes) {
	gwei := new(big.Int).SetUint64(b.gas.Used())
	gwei.Mul(gwei, b.header.BaseFee).Div(gwei, big.NewInt(params.GWei))
	if gwei.Sign() > 0 && gwei.IsUint64() {
		b.body.Withdrawals = append(b.body.Withdrawals, &gethtypes.Withdrawal{
			Index:     b.header.Number.Uint64(),
			Validator: b.chain.Config().ChainID.Uint64(),
			Address:   a.feeRecipient,
			Amount:    gwei.Uint64(),
		})
	}
}
