package derive

import (
	"context"
	"errors"
	"slices"

	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
)

// fillV1 executes a block's L1 inbox entries and sequenced transactions under version 1 of the derivation rules. It
// returns the block's cursor, which records how far those inputs have been consumed.
func (b *builder) fillV1(ctx context.Context, a *Attributes) Cursor {
	at := b.applyEntriesV1(ctx, a)
	core.SenderCacher().Recover(b.signer, slices.DeleteFunc(slices.Clone(a.Transactions), b.cannotPay))
	early := earlyV1{txs: map[position]*gethtypes.Transaction{}, unpaid: map[uint64][]*gethtypes.Transaction{}}
	for _, tx := range a.Transactions {
		if b.gas.Available(false) < params.TxGas {
			break
		}
		for tx != nil {
			tx = b.applySequencedV1(ctx, tx, early)
		}
	}
	return at
}

// applyEntriesV1 executes the L1 deposits and forced transactions that fit into the block (rule 3 in doc.go), and
// returns the cursor (the position in the inputs) after them.
func (b *builder) applyEntriesV1(ctx context.Context, a *Attributes) Cursor {
	at := a.Cursor
	for i := range a.Entries {
		e := &a.Entries[i]
		full := len(b.body.Withdrawals) == MaxDeposits
		if e.Transaction != nil && errors.Is(b.apply(ctx, e.Transaction), core.ErrGasLimitReached) {
			// Postpone the transaction only if the block has others. One that does not fit into an empty block never
			// will.
			full = full || len(b.body.Transactions) > 0
		}
		if full {
			at.L1 = e.L1 - 1
			return at
		}
		if e.AmountGwei > 0 {
			b.body.Withdrawals = append(b.body.Withdrawals, e.deposit())
		}
		at.Entry = e.Number + 1
	}
	return at
}

// earlyV1 holds the transactions whose nonce was too high, until their predecessors have been executed. For each sender
// and nonce, it keeps only the first transaction, even if that one cannot pay for its gas.
type earlyV1 struct {
	txs map[position]*gethtypes.Transaction
	// unpaid holds the transactions that cannot pay for their gas, by nonce. Their senders are only recovered if
	// another transaction with the same nonce also has to wait.
	unpaid map[uint64][]*gethtypes.Transaction
}

// applySequencedV1 tries to execute a transaction. If that succeeds, it returns the sender's next transaction, if one
// was waiting in early.
func (b *builder) applySequencedV1(ctx context.Context, tx *gethtypes.Transaction,
	early earlyV1) *gethtypes.Transaction {
	if b.cannotPay(tx) {
		if b.hasSpace(tx) {
			early.unpaid[tx.Nonce()] = append(early.unpaid[tx.Nonce()], tx)
		}
		return nil
	}
	from, err := gethtypes.Sender(b.signer, tx)
	if err != nil {
		return nil
	}
	at := position{from, tx.Nonce()}
	switch err := b.apply(ctx, tx); {
	case err == nil:
		at.nonce++
		next := early.txs[at]
		delete(early.txs, at)
		return next
	case errors.Is(err, core.ErrNonceTooHigh):
		for _, earlier := range append(early.unpaid[at.nonce], tx) {
			m, err := core.TransactionToMessage(earlier, b.signer, b.header.BaseFee)
			if err == nil && early.txs[position{m.From, at.nonce}] == nil {
				early.txs[position{m.From, at.nonce}] = earlier
			}
		}
		delete(early.unpaid, at.nonce)
	}
	return nil
}
