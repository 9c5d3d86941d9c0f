package poster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/backoff"
)

const (
	// A transaction is abandoned after it has been rejected for this many polls in a row, which takes a few seconds. A
	// single rejection is not enough, because a pool can lag behind its chain for a moment.
	maxRejections = 14
	// A used nonce without a receipt counts as taken by another transaction after this many polls. Behind a load
	// balancer, the receipt can appear later than the nonce.
	maxMissingReceipts = 20
	// Errors while waiting are reported after this many polls. A node that is indexing fails briefly all the time.
	quietFailures = 12
)

// watch is what a Sender has observed about one pending nonce while it waits for the transaction.
type watch struct {
	onSend     func(*types.Transaction)
	announced  common.Hash // the last transaction that was passed to onSend
	rejections int
	missing    int
}

func (se *session) watchOf(s *nonceEntry) *watch {
	if se.watches[s] == nil {
		se.watches[s] = new(watch)
	}
	return se.watches[s]
}

// drive runs the Poster's steps until done returns true. While a transaction is in flight, it retries after every
// error except ErrJournal, because the transaction may be mined whether or not the RPC responds.
func (se *session) drive(ctx context.Context, done func() bool) error {
	failures := 0
	for poll := backoff.New(pollFirst, pollLast); ; {
		signed := se.attempts()
		err := se.p.Step(ctx)
		// The step has signed a replacement transaction, which may be mined at once, so poll quickly again.
		if se.attempts() > signed && err == nil {
			poll.Reset()
		}
		if !errors.Is(err, ErrJournal) {
			err = errors.Join(err, se.review(ctx))
		}
		switch {
		case errors.Is(err, ErrJournal):
			return err
		case done() && (err == nil || len(se.failures) > 0):
			return nil
		case err == nil:
			failures = 0
		case failures < quietFailures:
			failures++
		case len(se.inFlight()) == 0:
			return err
		default:
			se.noteOnce("retrying after an error: %v", err)
		}
		if err := poll.Wait(ctx); err != nil {
			if pending := se.inFlight(); len(pending) > 0 {
				return fmt.Errorf("stopped waiting for transaction %s, which may still be mined; run the same "+
					"command again to complete it: %w", pending[0].last().Tx, err)
			}
			return err
		}
	}
}

// attempts returns the number of signed transactions for the pending nonces.
func (se *session) attempts() (n int) {
	for _, s := range se.p.j.Nonces {
		n += len(s.Attempts)
	}
	return n
}

// review checks the pending nonces for problems at which a CLI command gives up, whereas a long-running service would
// retry forever.
func (se *session) review(ctx context.Context) error {
	for _, s := range slices.Clone(se.p.j.Nonces) {
		if err := se.announce(s); err != nil {
			return err
		}
		if s.overtaken {
			se.dropOvertaken(s)
			continue
		}
		se.watchOf(s).missing = 0
		if s.atLimit {
			se.noteOnce("waiting until transaction %s is mined: its fee is at the limit of %s gwei", s.last().Tx,
				decimal(se.cfg.MaxFee, 9))
		}
		if err := se.abandonRejected(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// announce reports a transaction that a pool has accepted, once.
func (se *session) announce(s *nonceEntry) error {
	w := se.watchOf(s)
	if s.pooled == nil || s.pooled.Tx == w.announced {
		return nil
	}
	tx, err := s.pooled.transaction()
	if err != nil {
		return err
	}
	if w.announced != (common.Hash{}) {
		se.notef("transaction %s is stuck; replaced it with %s, for up to %s gwei per gas", w.announced, tx.Hash(),
			decimal(tx.GasFeeCap(), 9))
	}
	if w.announced = tx.Hash(); w.onSend != nil {
		w.onSend(tx)
	}
	return nil
}

// dropOvertaken ends a job whose nonce was used by a transaction that is not in the journal. The job is never sent
// again automatically, because that transaction may be the same call, sped up in a wallet.
func (se *session) dropOvertaken(s *nonceEntry) {
	w := se.watchOf(s)
	if w.missing++; (!s.Abandoned || se.p.j.hasActionFor(s)) && w.missing < maxMissingReceipts {
		return
	}
	se.p.removeNonce(s)
	if !s.Abandoned {
		se.p.j.addOutcome(Outcome{ID: s.Job.ID, State: Superseded, Tx: s.last().Tx, To: s.Job.To})
	}
}

// abandonRejected stops broadcasting a transaction that pools keep rejecting, so that it does not block the account.
func (se *session) abandonRejected(ctx context.Context, s *nonceEntry) error {
	w := se.watchOf(s)
	var response rpc.Error // without a response, the pool may have the transaction
	// Only an error response shows a rejection. If the request got no response, the pool may have the transaction.
	if s.Abandoned || s.underpriced || !errors.As(s.rejection, &response) {
		w.rejections = 0
		return nil
	}
	if w.rejections++; w.rejections < maxRejections {
		return nil
	}
	pending, err := se.chain.PendingNonceAt(ctx, se.signer.Address)
	if err != nil {
		return fmt.Errorf("read the account's pending nonce: %w", err)
	}
	// Do not give up while a pool has an earlier transaction with this nonce, or one with an earlier nonce, because the
	// job may yet be executed.
	if waiting := se.inFlight(); pending > s.Nonce || waiting[0] != s {
		return nil
	}
	s.Abandoned = true
	se.failures[s.Job.ID] = fmt.Errorf("%w, so it was not sent: %w", ErrRejected, revert.Explain(s.rejection))
	return nil
}
