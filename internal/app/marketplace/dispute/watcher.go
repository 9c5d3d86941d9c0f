package dispute

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// requestTimeout limits one step of the watcher, which may read all blocks of a round.
	requestTimeout = 2 * time.Minute
	// reorgDepth is the number of recent L1 blocks whose events are read again in each poll.
	reorgDepth = 64
	// minLookback is the minimum number of L1 blocks whose events are read at the start.
	minLookback = 1024
	// staleAfter is the time without a new sequencer block after which the watcher is unhealthy.
	staleAfter = 2 * time.Minute
)

// Poster is the part of the transaction manager that a Watcher needs. *poster.Poster implements it.
type Poster interface {
	Address() common.Address
	Submit(ctx context.Context, job poster.Job) error
	Outcome(id common.Hash) (poster.Outcome, bool)
}

// Settings configures a Watcher.
type Settings struct {
	File      string // Stores the open cases and the progress.
	Broadcast bool   // If false, transactions are only simulated.
	Poll      time.Duration
	// MinCoverGwei is the lowest payment that is worth a transaction. It applies to covers, and to half of a bond.
	MinCoverGwei uint64
	// MaxStakeGwei limits the sum of the stakes in the watcher's open challenges. If it is 0, the watcher raises none.
	MaxStakeGwei uint64
}

// Watcher follows the marketplace's namespace and contract. It reports contradictions, challenges promises that were
// not included in time, has their covers paid, and answers false challenges.
type Watcher struct {
	set     Settings
	prover  *Prover
	poster  Poster
	log     zerolog.Logger
	inbox   *inbox
	metrics *metrics

	// Only the goroutine that calls Step uses these fields.
	cases      []*Case
	challenges map[marketplace.Position]*Record  // The open challenges. A record is nil until it has been read.
	closedAt   map[marketplace.Position]uint64   // The L1 block at which a challenge was first found not to be open.
	stakes     map[marketplace.Position]*big.Int // The stakes of this account's open and submitted challenges.
	jobs       map[stepKey]common.Hash           // The last job that was submitted for each step.
	eventsFrom uint64                            // The first L1 block whose events are still needed, or 0.
	saved      []byte                            // The content of the file.

	mu      sync.Mutex // mu guards failure.
	failure error      // The result of the last step.
}

// NewWatcher loads the state that an earlier run stored. It makes no request.
func NewWatcher(set Settings, prover *Prover, p Poster, log zerolog.Logger) (*Watcher, error) {
	w := &Watcher{set: set, prover: prover, poster: p, log: log, metrics: newMetrics(),
		challenges: map[marketplace.Position]*Record{}, closedAt: map[marketplace.Position]uint64{},
		stakes: map[marketplace.Position]*big.Int{}, jobs: map[stepKey]common.Hash{}}
	w.inbox = newInbox(prover.Contract, w.hasBond, w.metrics)
	return w, w.load()
}

// Run watches until the context ends. It returns an error only if its file or the transaction journal fails.
func (w *Watcher) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	// Blocks are only followed after the first step has read which accounts have a bond.
	follow := sync.OnceFunc(func() { group.Go(func() error { w.follow(ctx); return nil }) })
	group.Go(func() error {
		for {
			if err := w.Step(ctx); errors.Is(err, errDisk) || errors.Is(err, poster.ErrJournal) {
				return err
			}
			if w.eventsFrom != 0 {
				follow()
			}
			if clock.Sleep(ctx, w.set.Poll) != nil {
				return nil
			}
		}
	})
	return group.Wait()
}

func (w *Watcher) follow(ctx context.Context) {
	for {
		if height, err := w.prover.Sequencer.Height(ctx); err == nil && height == 0 {
			w.log.Debug().Msg("waiting for the sequencer's first block") // the genesis block has no finality proof yet
		} else if err := w.Follow(ctx); ctx.Err() == nil {
			w.log.Warn().Err(err).Msg("cannot read the marketplace's namespace from the sequencer")
			w.prover.Sequencer.Rotate()
		}
		if clock.Sleep(ctx, w.set.Poll) != nil {
			return
		}
	}
}

// Follow reads the sequencer's blocks until the context ends or an error occurs. It is for callers that do not use Run.
// It continues where it stopped, but skips rounds that can no longer be challenged. Without earlier progress, it starts
// with the current round.
func (w *Watcher) Follow(ctx context.Context) error {
	c, s := w.prover.Contract, w.prover.Sequencer
	latest, err := s.Height(ctx)
	if err != nil {
		return fmt.Errorf("read the sequencer's height: %w", err)
	}
	head, err := s.Block(ctx, latest)
	if err != nil {
		return fmt.Errorf("read block %d: %w", latest, err)
	}
	now, from := head.TimestampMs/1000, w.inbox.nextHeight()
	oldest := now - min(now, c.Dispute+uint64(c.Round))
	if from == 0 {
		from, err = firstAt(ctx, s, c.Start(c.RoundAt(now)))
	} else if last, failed := s.Block(ctx, from-1); failed != nil || last.TimestampMs/1000 < oldest {
		var first types.Height
		first, err = firstAt(ctx, s, oldest)
		from = max(from, first)
	}
	if err != nil {
		return err
	}
	return s.Follow(ctx, from, func(b *client.Namespace) error { w.inbox.add(ctx, b); return nil })
}

// Step polls Ethereum once, and submits the transactions that are due. It is for callers that do not use Run.
func (w *Watcher) Step(ctx context.Context) error {
	step, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := w.step(step)
	if ctx.Err() != nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.prover.Sequencer.Rotate()
		if w.failure == nil || w.failure.Error() != err.Error() {
			w.log.Warn().Err(err).Msg("cannot advance the disputes in the marketplace")
		}
	}
	w.failure = err
	return err
}

// step handles challenges first, because an unanswered challenge costs an honest preconfer its bond. A case is stored
// before its first transaction is submitted.
func (w *Watcher) step(ctx context.Context) error {
	head, err := w.prover.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return fmt.Errorf("read Ethereum's latest block: %w", err)
	}
	w.inbox.refill()
	errs := errors.Join(w.readEvents(ctx, head.Number.Uint64()), w.advanceChallenges(ctx, head), w.judge(ctx))
	if err := w.save(); err != nil {
		return err
	}
	return errors.Join(errs, w.advanceCases(ctx, head), w.withdraw(ctx, head))
}

// readEvents adds the new challenges, and the accounts that may sign preconfirmations.
func (w *Watcher) readEvents(ctx context.Context, head uint64) error {
	c, from := w.prover.Contract, w.eventsFrom
	if from == 0 {
		from = head - min(head, max(2*c.Dispute/uint64(c.Round), minLookback))
	}
	events, err := c.Disputes(ctx, w.prover.L1, from, head)
	if err != nil {
		return err
	}
	for _, e := range events {
		if _, known := w.challenges[e.Position]; e.Kind == marketplace.Challenged && !known {
			w.challenges[e.Position] = nil
		}
	}
	buyers, err := c.Buyers(ctx, w.prover.L1, from, head)
	if err != nil {
		return err
	}
	for buyer := range buyers {
		if err := w.inbox.consider(ctx, buyer); err != nil {
			return err
		}
	}
	w.eventsFrom = max(from, head-min(head, reorgDepth), 1)
	return nil
}

// judge opens the cases of the rounds that have ended. The inbox may have missed messages, so a suspicious round is
// read again. That happens for one round per step, which limits what replayed messages can cost.
func (w *Watcher) judge(ctx context.Context) error {
	suspect := w.inbox.nextSuspect(w.set.MinCoverGwei)
	if suspect == nil {
		return nil
	}
	record, err := w.prover.Read(ctx, *suspect)
	if err != nil {
		w.inbox.postpone(*suspect)
		return err
	}
	w.inbox.moveTo(record)
	c := record.Judge(w.set.MinCoverGwei)
	if c == nil {
		return nil
	}
	w.log.Warn().Stringer("preconfer", c.Preconfer).Uint64("round", c.Round).Int("promises", len(c.Promises)).
		Bool("contradiction", c.Contradiction != nil).Msg("found a broken round in the marketplace")
	if i := slices.IndexFunc(w.cases, func(open *Case) bool { return open.Key == c.Key }); i >= 0 {
		record.addCase(w.cases[i])
		w.cases[i] = record.Judge(w.set.MinCoverGwei)
	} else {
		w.cases = append(w.cases, c)
	}
	return nil
}

// hasBond reports whether an account's bond is large enough to pay the minimum cover.
func (w *Watcher) hasBond(ctx context.Context, account common.Address) (bool, error) {
	bond, err := w.prover.Contract.Bond(ctx, nil, account)
	return err == nil && bond.Amount.Sign() > 0 && new(big.Int).Rsh(bond.Amount, 1).Cmp(gwei(w.set.MinCoverGwei)) >= 0,
		err
}

// Health returns nil if the watcher follows the sequencer and its last step succeeded.
func (w *Watcher) Health() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	var errs []error
	if w.failure != nil {
		errs = append(errs, fmt.Errorf("cannot advance the disputes in the marketplace: %w", w.failure))
	}
	if idle := w.inbox.idle(); idle > staleAfter {
		errs = append(errs, fmt.Errorf("no sequencer block was read for %v, so broken preconfirmations are not "+
			"found", idle.Round(time.Second)))
	}
	return errors.Join(errs...)
}

func gwei(amount uint64) *big.Int {
	return new(big.Int).Mul(new(big.Int).SetUint64(amount), big.NewInt(1e9))
}
