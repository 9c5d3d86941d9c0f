package poster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// The polling interval grows from pollFirst, which suits a devnet that mines instantly, to pollLast.
const (
	pollFirst = 500 * time.Microsecond
	pollLast  = time.Second
)

// commandConfig is how a Sender configures the Poster that does its work.
var commandConfig = Config{Confirmations: 1, BumpAfter: 4, CallTimeout: time.Minute}

// session is one method call of a Sender, during which it holds the journal's lock.
type session struct {
	*Sender
	p        *Poster
	watches  map[*nonceEntry]*watch
	failures map[common.Hash]error // why jobs were given up, by job ID
	lastNote string
}

// withJournal locks and loads the journal, runs work, and saves the journal.
func (s *Sender) withJournal(ctx context.Context, work func(*session) error) (err error) {
	if s.chainID == nil {
		if s.chainID, err = s.chain.ChainID(ctx); err != nil {
			return fmt.Errorf("read the chain ID: %w", err)
		}
	}
	j, store := &s.memory, disk(nil)
	if s.cfg.Dir != "" {
		held, err := s.lock(ctx)
		if err != nil {
			return err
		}
		defer func() { _ = held.Close() }() // nothing was written to the lock file
		store = file(s.path())
		if j, err = loadJournal(store); err != nil {
			return err
		}
		if len(j.Settled) == 0 {
			j.Settled = s.memory.Settled
		}
	}
	j.ChainID = s.chainID.Uint64()
	p := newPoster(commandConfig, s.chain, s.signer, store, j, zerolog.Nop())
	p.chainID, p.feeLimit = s.chainID, s.cfg.MaxFee
	x := &session{Sender: s, p: p, watches: map[*nonceEntry]*watch{}, failures: map[common.Hash]error{}}
	err = work(x)
	if saveErr := x.close(); err == nil {
		return saveErr
	}
	return err
}

// path returns the journal's file. There is one per chain and account, shared by all commands.
func (s *Sender) path() string {
	return filepath.Join(s.cfg.Dir, fmt.Sprintf("%d-%s.json", s.chainID, s.signer.Address))
}

// lock waits until no other command uses the journal.
func (s *Sender) lock(ctx context.Context) (io.Closer, error) {
	if err := atomicfile.MkdirAll(s.cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the directory of the transaction journal: %w", err)
	}
	for first := true; ; first = false {
		held, err := lockJournal(s.path() + ".lock")
		if !errors.Is(err, errLocked) {
			return held, err
		}
		if first {
			s.notef("waiting for another command that is sending from %s", s.signer.Address)
		}
		if err := clock.Sleep(ctx, pollLast/10); err != nil {
			return nil, err
		}
	}
}

// close saves the journal, or removes its file if nothing is unfinished. Without the file, a later command never
// resends a finished command's transaction, for example on a devnet that was reset.
func (se *session) close() error {
	j := se.p.j
	j.pruneActions()
	j.Outcomes, se.memory.Settled = nil, j.Settled
	if len(j.Actions) > 0 || len(j.Nonces) > 0 || se.p.store == nil {
		return se.p.save()
	}
	if err := os.Remove(se.path()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%w: %w", ErrJournal, err)
	}
	return nil
}

// settle waits until the account has no pending transactions. It implements Sender.Settle.
func (se *session) settle(ctx context.Context) error {
	for _, s := range se.inFlight() {
		se.notef("completing transaction %s of an interrupted run", s.last().Tx)
	}
	for poll := backoff.New(pollFirst, pollLast); ; {
		mined, err := se.chain.NonceAt(ctx, se.signer.Address, nil)
		if err != nil {
			return fmt.Errorf("read the account's nonce: %w", err)
		}
		// Wait for the journal's transactions only after reading the nonce. That reveals a transaction that was given
		// up because pools rejected it, but was mined after all.
		if err := se.drive(ctx, se.resolved); err != nil {
			return err
		}
		pending, err := se.chain.PendingNonceAt(ctx, se.signer.Address)
		if err != nil {
			return fmt.Errorf("read the account's pending nonce: %w", err)
		}
		// Count the journal's mined transactions too. Behind a load balancer, the node that reported the pending nonce
		// may not have seen them yet.
		for _, s := range se.p.j.Settled {
			pending = max(pending, s.Nonce+1)
		}
		if mined >= pending {
			se.next = &mined
			return nil
		}
		if se.p.firstFreeNonce(mined) < pending {
			se.noteOnce("waiting until %d earlier transactions of %s are mined (if nonce %d is stuck, replace it in "+
				"your wallet)", pending-mined, se.signer.Address, mined)
		}
		if err := poll.Wait(ctx); err != nil {
			return err
		}
	}
}

// resolved reports whether no transaction is in flight, and no used nonce is still waiting for its receipt.
func (se *session) resolved() bool {
	return len(se.inFlight()) == 0 && !slices.ContainsFunc(se.p.j.Nonces,
		func(s *nonceEntry) bool { return s.overtaken })
}

// inFlight returns the nonces whose transactions are still being broadcast.
func (se *session) inFlight() (entries []*nonceEntry) {
	for _, s := range se.p.j.Nonces {
		if !s.Abandoned && len(s.Attempts) > 0 {
			entries = append(entries, s)
		}
	}
	return entries
}

// noteOnce reports progress, unless the message is the same as the previous one.
func (se *session) noteOnce(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); text != se.lastNote {
		se.lastNote = text
		se.cfg.Note(text)
	}
}
