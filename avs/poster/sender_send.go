package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
)

const (
	// maxPipelined is how many calls may be pending at once. Pools guarantee this many slots per account.
	maxPipelined = 16
	// extraGas is added to every estimate, because a percentage of a small estimate is too little margin.
	extraGas = 24_000
)

// sendAll implements Sender.Send.
func (se *session) sendAll(ctx context.Context, calls []Call) ([]*types.Receipt, error) {
	var receipts []*types.Receipt
	for len(receipts) < len(calls) {
		rest := calls[len(receipts):]
		if o := se.previous(&rest[0]); o != nil {
			receipt, err := se.replay(ctx, o)
			if err != nil {
				return receipts, err
			}
			receipts = append(receipts, receipt)
			continue
		}
		entries, stopped := se.startBatch(ctx, rest)
		for _, s := range entries {
			receipt, err := se.await(ctx, s)
			if err != nil {
				return receipts, err
			}
			receipts = append(receipts, receipt)
		}
		// Pending transactions reserve more ETH than they spend, so the balance may suffice once they are mined.
		if stopped != nil && (len(entries) == 0 || !errors.Is(stopped, ErrInsufficientFunds)) {
			return receipts, stopped
		}
	}
	return receipts, nil
}

// startBatch sends the first call, and as many of the following ones as can be pending together with it. It stops at
// a call that no pool has accepted, because a later nonce could not be mined before that one.
func (se *session) startBatch(ctx context.Context, calls []Call) (entries []*nonceEntry, err error) {
	for i := range calls[:min(len(calls), maxPipelined)] {
		if i > 0 && (calls[i].Gas == 0 || se.previous(&calls[i]) != nil || !entries[i-1].accepted()) {
			break
		}
		s, err := se.start(ctx, &calls[i])
		if err != nil {
			return entries, err
		}
		entries = append(entries, s)
	}
	return entries, nil
}

// start checks a call, signs it, writes it to the journal and broadcasts it once.
func (se *session) start(ctx context.Context, call *Call) (*nonceEntry, error) {
	v, err := se.p.readChain(ctx)
	if err != nil {
		return nil, err
	}
	s, err := se.reserveNonce(ctx, call)
	if err != nil {
		return nil, err
	}
	s.Job = call.job(common.Hash{})
	if s.Gas, err = se.gasLimit(ctx, v, call); err != nil {
		return nil, err
	}
	f := quote(v.head.BaseFee, v.tip)
	if f.cap.Cmp(se.cfg.MaxFee) > 0 {
		return nil, fmt.Errorf("%w: gas costs up to %s gwei now and the limit is %s: try again later, or raise "+
			"--max-fee", ErrFeeLimit, decimal(f.cap, 9), decimal(se.cfg.MaxFee, 9))
	}
	if err := se.p.checkBalance(ctx, v, nil, s.Job.cost(s.Gas, f.cap)); err != nil {
		return nil, err
	}
	s.Job.ID = se.register(call)
	before := se.p.j.Nonces
	others := slices.DeleteFunc(slices.Clone(before), func(o *nonceEntry) bool { return o.Nonce == s.Nonce })
	se.p.j.Nonces = insertNonce(others, s)
	head := v.head.Number.Uint64()
	if err := se.p.sign(ctx, s, f, head); err != nil {
		se.p.j.Nonces = before
		return nil, err
	}
	err = se.p.broadcast(ctx, s, head)
	// Another program has just used the nonce. Outbidding it would cancel a transaction that is not ours.
	if ethrpc.Outdated(s.rejection) || s.underpriced && len(s.Attempts) == 1 {
		s.Abandoned = true
		return nil, ErrNonceUsed
	}
	if errors.Is(err, ErrJournal) {
		return nil, err
	}
	*se.next = s.Nonce + 1
	se.watchOf(s).onSend = call.OnSend
	return s, se.announce(s)
}

// reserveNonce returns a new journal entry for the account's next nonce as of when the call was planned. If
// transactions with that nonce were abandoned earlier, the entry inherits them, so that their receipts are still
// recognized.
func (se *session) reserveNonce(ctx context.Context, call *Call) (*nonceEntry, error) {
	pending, err := se.chain.PendingNonceAt(ctx, se.signer.Address)
	if err != nil {
		return nil, fmt.Errorf("read the account's pending nonce: %w", err)
	}
	s := &nonceEntry{Nonce: *se.next}
	if pending > s.Nonce || call.Nonce != nil && *call.Nonce != s.Nonce {
		return nil, ErrNonceUsed
	}
	for _, old := range se.p.j.Nonces {
		if old.Nonce == s.Nonce && !old.Abandoned {
			return nil, ErrNonceUsed
		}
		if old.Nonce == s.Nonce {
			s.Attempts = slices.Clone(old.Attempts[max(0, len(old.Attempts)-maxAttempts/2):])
		}
	}
	return s, nil
}

// gasLimit returns the call's own gas limit, or an estimate with a margin.
func (se *session) gasLimit(ctx context.Context, v *chainState, call *Call) (uint64, error) {
	if call.Gas > 0 {
		return min(call.Gas, gaslimit.Cap(v.head)), nil
	}
	gas, err := se.p.estimate(ctx, v, call.job(common.Hash{}))
	switch {
	case Reverts(err):
		se.forgetAction() // otherwise, every later run would resume a plan that cannot succeed
		return 0, revertedError{revert.Explain(err)}
	case errors.Is(err, ErrInsufficientFunds):
		return 0, err
	case err != nil:
		return 0, fmt.Errorf("estimate gas: %w", revert.Explain(err))
	case gas == params.TxGas: // a plain transfer runs no code
		return gas, nil
	default:
		return gaslimit.WithMargin(gas+extraGas, v.head), nil
	}
}

// await waits until the job of a nonce has ended, and returns its receipt if it succeeded.
func (se *session) await(ctx context.Context, s *nonceEntry) (*types.Receipt, error) {
	ended := func() bool { return s.Abandoned || !slices.Contains(se.p.j.Nonces, s) }
	if !ended() {
		if err := se.drive(ctx, ended); err != nil {
			return nil, err
		}
	}
	switch m := s.Mined; {
	case m == nil && s.Abandoned:
		return nil, se.failures[s.Job.ID]
	case m == nil:
		se.forgetAction()
		return nil, overtakenError(s.last().Tx)
	case m.Job != s.Job.ID: // a transaction that another command had given up on was mined instead
		return nil, ErrNonceUsed
	case !m.OK:
		se.forgetAction()
		return nil, revertedError{fmt.Errorf("transaction %s reverted in block %d: %w", m.Tx, m.Block,
			se.revertReason(ctx, s))}
	default:
		return m.receipt, nil
	}
}

// replay returns the receipt of a call that an interrupted run sent.
func (se *session) replay(ctx context.Context, o *Outcome) (*types.Receipt, error) {
	if o.State != Confirmed {
		se.forgetAction()
		return nil, overtakenError(o.Tx)
	}
	receipt, err := se.chain.TransactionReceipt(ctx, o.Tx)
	if err != nil {
		return nil, fmt.Errorf("read the receipt of transaction %s, which an interrupted run sent in block %d "+
			"(journal: %s): %w", o.Tx, o.Block, se.path(), err)
	}
	se.notef("not sending again: an interrupted run already did this with transaction %s in block %d", o.Tx, o.Block)
	return receipt, nil
}

func overtakenError(tx common.Hash) error {
	return fmt.Errorf("transaction %s was replaced by another transaction of the account. If you sped it up in a "+
		"wallet, it has been executed. Check the account's history before you run the command again", tx)
}

// revertReason repeats a reverted call to find out why it failed. It tries the state before the transaction's block,
// and then the state after it, in case an earlier transaction of the same block was the cause.
func (se *session) revertReason(ctx context.Context, s *nonceEntry) error {
	call := ethereum.CallMsg{
		From:  se.signer.Address,
		To:    s.Job.recipient(),
		Gas:   s.Gas,
		Data:  s.Job.Data,
		Value: s.Job.Value.ToInt(),
	}
	for _, block := range []uint64{s.Mined.Block - 1, s.Mined.Block} {
		if _, err := se.chain.CallContract(ctx, call, new(big.Int).SetUint64(block)); err != nil {
			return revert.Explain(err)
		}
	}
	return errors.New("the same call succeeds in simulation; run the command again")
}
