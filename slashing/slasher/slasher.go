package slasher

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Poster is the part of the transaction manager that the slasher needs. *poster.Poster implements it.
type Poster interface {
	Address() common.Address
	Submit(ctx context.Context, job poster.Job) error
	Outcome(id common.Hash) (poster.Outcome, bool)
	Changed() <-chan struct{}
	Run(ctx context.Context) error
}

// Settings are the configuration values that New needs.
type Settings struct {
	Broadcast bool          // Whether to send transactions. If false, they are only simulated.
	Reward    bool          // Whether to reserve the reporter's reward before revealing evidence, and claim it.
	Poll      time.Duration // Interval at which operators and L1 are polled.
	Timeout   time.Duration // Timeout of one request.
}

// Deps are the components that a slasher depends on.
type Deps struct {
	Domain  types.Domain
	Genesis func(types.Epoch) (*committee.Committee, error) // Returns the stake tables of epochs 0 and 1.
	// Tables provide the stake tables of epochs after 1, which are verified against L1.
	Tables    []operatorapi.TableSource
	Contracts Contracts
	L1        L1
	Docket    *cases.Store
	Poster    Poster
	Sources   []Source // Operators whose evidence is streamed and polled.
	Log       zerolog.Logger
	// Notify is optional. It is called whenever an offense is stored or changes state, and slash is set when its
	// slashing becomes final. It is called from several goroutines and must not block.
	Notify func(c cases.Case, slash *Slash)
	// Blocked is optional. It is called whenever a case stays open because the current contracts cannot slash it. The
	// case's Detail has the reason. It must not block.
	Blocked func(c cases.Case)
}

// Slasher collects evidence of offenses, stores it, and submits it to Ethereum.
type Slasher struct {
	set             Settings
	d               Deps
	contract        *slasherContract
	tables          *StakeTables
	woken           chan struct{}         // Signals that new evidence was stored.
	waitReasons     map[types.Hash]string // The last logged reason why each offense is not slashed yet.
	commitmentSince map[types.Hash]uint64 // The L1 block since which each reward reservation is pending.
	rewardCheckAt   map[rewardKey]uint64  // The L1 block at which each reward is next checked.
	forks           map[forkKey]int       // The value of nextComparison at which each fork was last read.
	nextComparison  int                   // Rotates the operator that findForks compares with the others.
	resolvedSince   map[types.Hash]uint64 // The L1 head at which each offense first seemed slashed or unslashable.
	// nextOffender is, for each offense of several operators, the first stake table row that may still be slashed.
	nextOffender map[types.Hash]types.OperatorIndex
	finalized    uint64 // The finalized L1 block, cached for one pass over the offenses, or 0.
	operators    *operators
	failing      failingCases
	auditor      *tableAuditor        // Set by openAuditor.
	lastEntry    uint64               // The previous result of historyEntry.
	byWeight     atomic.Pointer[bool] // Set by slashesByWeight.
	proven       provenCases
	posted       postedBlocks
	groups       map[tableAt]map[types.Hash]forkGroup // The results of groupsOf in this pass over the offenses.

	mu sync.Mutex // Guards the fields below.
	// verified has the hashes of evidence that Offer has accepted, because operators report it repeatedly.
	verified map[types.Hash]bool
	// provisional has the epochs whose evidence was weighed while they had no final stake table.
	provisional map[types.Epoch]bool
}

// New returns a Slasher. It makes no network requests.
func New(set Settings, d Deps) (*Slasher, error) {
	if d.Genesis == nil || d.Docket == nil || d.Poster == nil || d.L1 == nil {
		return nil, errors.New("a slasher requires a stake table, an evidence store, an Ethereum client and a " +
			"transaction manager")
	}
	c, err := newSlasherContract(d.Contracts, d.L1)
	if err != nil {
		return nil, err
	}
	tables, err := NewStakeTables(d)
	if err != nil {
		return nil, err
	}
	return &Slasher{
		set: set, d: d, contract: c, tables: tables, woken: make(chan struct{}, 1),
		waitReasons: map[types.Hash]string{}, commitmentSince: map[types.Hash]uint64{},
		rewardCheckAt: map[rewardKey]uint64{},
		forks:         map[forkKey]int{}, resolvedSince: map[types.Hash]uint64{},
		nextOffender: map[types.Hash]types.OperatorIndex{}, verified: map[types.Hash]bool{},
		operators: newOperators(set, d), provisional: map[types.Epoch]bool{},
	}, nil
}

// Run runs the slasher and its transaction manager until the context ends. It returns an error only if the evidence
// store or the transaction journal fails.
func (s *Slasher) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.d.Poster.Run(ctx) })
	group.Go(func() error { return s.loop(ctx) })
	group.Go(func() error { return repeat(ctx, s.set.Poll, s.pollOperators) })
	group.Go(func() error { return repeat(ctx, s.set.Poll, s.checkRewards) })
	group.Go(func() error { return repeat(ctx, s.set.Poll, s.weighAgain) })
	group.Go(func() error { return repeat(ctx, pollsPerProofScan*s.set.Poll, s.scanProofs) })
	group.Go(func() error {
		return repeat(ctx, pollsPerCheckpointScan*s.set.Poll, func(ctx context.Context) error {
			return s.scanCheckpoints(ctx, &s.posted)
		})
	})
	for _, from := range s.d.Sources {
		group.Go(func() error { return s.followOperator(ctx, from) })
	}
	return group.Wait()
}

// repeat calls do once per interval, until the context ends or do returns an error.
func repeat(ctx context.Context, interval time.Duration, do func(context.Context) error) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		if err := do(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// loop processes the evidence store whenever a case may have changed. Operators and rewards are polled in other
// goroutines, so that they cannot delay a slash.
func (s *Slasher) loop(ctx context.Context) error {
	tick := time.NewTicker(s.set.Poll)
	defer tick.Stop()
	for {
		changed := s.d.Poster.Changed()
		if err := s.advanceCases(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-changed:
		case <-s.woken:
		}
	}
}

// Judge verifies evidence, and returns its ID and the accused operator.
func (s *Slasher) Judge(ctx context.Context, e *evidence.Evidence) (types.Hash, types.Address, error) {
	c, err := s.tables.Verify(ctx, s.d.Domain, e)
	if err != nil {
		return types.Hash{}, types.Address{}, err
	}
	operator := c.Member(e.Operator).Operator
	return e.ID(operator), operator, nil
}

// Offer verifies and stores evidence from any source. It returns true if the case is new, once it is on disk. Evidence
// that consists of certificates is also stored as multi-operator evidence, which the contract can verify.
func (s *Slasher) Offer(ctx context.Context, e *evidence.Evidence) (bool, error) {
	hash := types.Keccak(e.Encode())
	if s.isVerified(hash) {
		return false, nil
	}
	id, operator, err := s.Judge(ctx, e)
	if err != nil {
		return false, err
	}
	fresh, err := s.add(id, operator, e.Encode())
	if err != nil {
		return false, err
	}
	if fresh {
		s.wake()
		s.d.Log.Warn().Stringer("case", id).Stringer("operator", operator).Stringer("slot", e.Slot()).Str("offence",
			e.Kind.String()).Msg("found new evidence to slash an operator")
		s.notify(id, nil)
	}
	if !e.Provable() && e.Kind != evidence.TwoProposals {
		if _, err := s.OfferJoint(ctx, e.Joint()); errors.Is(err, ErrDisk) {
			return fresh, err
		} else if err != nil {
			s.d.Log.Debug().Err(err).Stringer("case", id).Msg("the certificates cannot be submitted as evidence")
			return fresh, nil
		}
	}
	s.setVerified(hash)
	return fresh, nil
}

func (s *Slasher) isVerified(hash types.Hash) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.verified[hash]
}

func (s *Slasher) setVerified(hash types.Hash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.verified) >= cases.MaxCases {
		clear(s.verified)
	}
	s.verified[hash] = true
}

func (s *Slasher) wake() {
	select {
	case s.woken <- struct{}{}:
	default:
	}
}

// OfferJoint verifies and stores evidence against several operators, as Offer does for one. If that completes a third
// of the weight against one quorum certificate, it also stores the evidence against that certificate as a fork. It
// ignores j.ForkTable, which is only a claim.
func (s *Slasher) OfferJoint(ctx context.Context, j *evidence.Joint) (bool, error) {
	if !j.ForkTable.IsZero() {
		j = j.Ordinary()
	}
	hash := types.Keccak(j.Encode()) // Nodes list a certificate once for each of its signers.
	if s.isVerified(hash) {
		return false, nil
	}
	if _, err := s.tables.ofJoint(ctx, j); err != nil {
		return false, err
	}
	if j.Kind() != evidence.Fork {
		if err := s.addForks(ctx, j); err != nil {
			return false, err
		}
	}
	fresh, err := s.storeJoint(j)
	if err == nil {
		s.setVerified(hash)
	}
	return fresh, err
}

// storeJoint stores verified evidence against several operators, and returns true if it is new.
func (s *Slasher) storeJoint(j *evidence.Joint) (bool, error) {
	id := j.ID(s.d.Domain)
	fresh, err := s.add(id, types.Address{}, j.Encode())
	if err != nil || !fresh {
		return false, err
	}
	s.wake()
	s.d.Log.Warn().Stringer("case", id).Int("operators", j.Guilty().Count()).Stringer("slot", j.Slot()).Str("offence",
		j.Kind().String()).Msg("found new evidence to slash several operators")
	s.notify(id, nil)
	return true, nil
}

func (s *Slasher) add(id types.Hash, operator types.Address, canonical []byte) (bool, error) {
	fresh, err := s.d.Docket.Add(id, operator, canonical)
	if errors.Is(err, cases.ErrWrite) {
		return false, fmt.Errorf("%w: %w", ErrDisk, err)
	}
	return fresh, err
}

// Step takes the next step in slashing every unfinished offense, and checks the rewards once. It is for callers that do
// not use Run. It only returns an error if the evidence store or the transaction journal fails.
func (s *Slasher) Step(ctx context.Context) error {
	return errors.Join(s.scanProofs(ctx), s.weighAgain(ctx), s.advanceCases(ctx), s.checkRewards(ctx))
}

// advanceCases takes the next step in slashing every unfinished offense, starting with the newest epoch. That order
// matters because an operator can create thousands of expired offenses, and each costs an Ethereum request. It returns
// early if new evidence arrives, so that the caller starts over. Disk errors are returned, and other errors are logged
// once.
func (s *Slasher) advanceCases(ctx context.Context) error {
	select {
	case <-s.woken:
	default:
	}
	s.finalized, s.groups = 0, map[tableAt]map[types.Hash]forkGroup{}
	open := slices.DeleteFunc(s.d.Docket.Cases(), func(c cases.Case) bool { return c.State.Ended() })
	sortCases(open)
	s.failing.retain(open)
	for _, c := range open {
		if len(s.woken) > 0 {
			return nil
		}
		if s.awaitsFinality(ctx, c.ID) {
			s.failing.record(c.ID, nil)
			continue
		}
		move := s.advanceCase
		if evidence.IsJoint(c.Evidence) {
			move = s.advanceJoint
		}
		err := move(ctx, c)
		if errors.Is(err, errBlocked) {
			err = s.postpone(ctx, c, err)
		}
		s.failing.record(c.ID, err)
		if err != nil {
			if isDiskError(err) {
				return err
			}
			s.logWaiting(c.ID, err)
		}
	}
	return s.completeForks(ctx)
}

// sortCases puts the newest epoch first, and within an epoch the cases with the most offenders.
func sortCases(list []cases.Case) {
	offenders := map[types.Hash]int{}
	for _, c := range list {
		offenders[c.ID] = 1
		if j, err := evidence.DecodeJoint(c.Evidence); err == nil {
			offenders[c.ID] = j.Guilty().Count()
		}
	}
	slices.SortStableFunc(list, func(a, b cases.Case) int {
		return cmp.Or(cmp.Compare(b.Epoch, a.Epoch), offenders[b.ID]-offenders[a.ID])
	})
}

// checkRewards calls claimRewards, and logs any error other than a disk error.
func (s *Slasher) checkRewards(ctx context.Context) error {
	if err := s.claimRewards(ctx); isDiskError(err) {
		return err
	} else if err != nil && ctx.Err() == nil {
		s.d.Log.Warn().Err(err).Msg("cannot claim slashing rewards at the moment")
	}
	return nil
}

// ErrDisk means that the evidence store cannot be written. The slasher must stop, because new evidence would be lost.
var ErrDisk = errors.New("slasher: evidence store")

func isDiskError(err error) bool { return errors.Is(err, ErrDisk) || errors.Is(err, poster.ErrJournal) }

// mark stores and logs the progress of a case, if it has changed.
func (s *Slasher) mark(id types.Hash, m cases.Mark, slash *Slash) error {
	return s.markAs(id, m, slash, stateLines[m.State])
}

// markAs is like mark, but logs the given line.
func (s *Slasher) markAs(id types.Hash, m cases.Mark, slash *Slash, line logLine) error {
	before, _ := s.d.Docket.Case(id)
	if before.Mark == m {
		return nil
	}
	if err := s.d.Docket.Mark(id, m); errors.Is(err, cases.ErrUnknown) {
		return nil // The offense was evicted from the full store for a newer one.
	} else if err != nil {
		return fmt.Errorf("%w: %w", ErrDisk, err)
	}
	delete(s.waitReasons, id)
	if m.State.Ended() {
		s.forget(id)
	}
	s.d.Log.WithLevel(line.level).Stringer("case", id).Stringer("operator", before.Operator).
		Stringer("state", m.State).Stringer("tx", m.Tx).Uint64("l1_block", m.Block).Str("detail", m.Detail).
		Msg(line.message)
	s.notify(id, slash)
	return nil
}

// forget discards the progress of a case that is only in memory.
func (s *Slasher) forget(id types.Hash) {
	delete(s.resolvedSince, id)
	delete(s.nextOffender, id)
}

// logWaiting logs why an offense cannot be slashed yet, unless the reason is the same as last time.
func (s *Slasher) logWaiting(id types.Hash, why error) {
	if s.waitReasons[id] != why.Error() {
		s.waitReasons[id] = why.Error()
		s.d.Log.Warn().Stringer("case", id).Err(why).Msg("cannot submit this slashing evidence to Ethereum yet")
	}
}

func (s *Slasher) notify(id types.Hash, slash *Slash) {
	if c, ok := s.d.Docket.Case(id); ok && s.d.Notify != nil {
		s.d.Notify(c, slash)
	}
}
