package slasher

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Poster is the part of a poster that the slasher needs.
type Poster interface {
	Address() common.Address
	Submit(ctx context.Context, job poster.Job) error
	Outcome(id common.Hash) (poster.Outcome, bool)
	Changed() <-chan struct{}
	Run(ctx context.Context) error
}

// Settings are the values that New needs of a configuration.
type Settings struct {
	Broadcast bool          // without it nothing is sent
	Reward    bool          // commit to the signatures before they are shown, and claim the reporter's reward
	Poll      time.Duration // how often operators and L1 are asked
	Timeout   time.Duration // of one question
}

// Deps are the parts that a slasher is wired to.
type Deps struct {
	Domain    types.Domain
	Genesis   func(types.Epoch) (*committee.Committee, error) // the tables of epochs 0 and 1
	Tables    []operatorapi.TableSource                       // show later ones; L1 confirms them
	Contracts Contracts
	L1        L1
	Docket    *cases.Store
	Poster    Poster
	Sources   []Source // followed, and asked every Poll for what was missed
	Log       zerolog.Logger
	// Notify, when not nil, hears of every case that moved; slash is set when it became final. It is called from
	// several goroutines and must not block.
	Notify func(c cases.Case, slash *Slash)
}

// Slasher works through an evidence store.
type Slasher struct {
	set             Settings
	d               Deps
	contract        *slasherContract
	tables          *operatorapi.Tables
	woken           chan struct{}         // there is a new case
	waitReasons     map[types.Hash]string // what a case waits for, so that it is logged once
	commitmentSince map[types.Hash]uint64 // L1 block since which a commitment is on its way
	rewardCheckAt   map[types.Hash]uint64 // L1 block until which a reward needs no look
	forks           map[forkKey]bool
	nextComparison  int                   // whom compare begins with
	overSince       map[types.Hash]uint64 // L1 head at which a case was first seen to be over
	finalized       uint64                // L1 block; zero: not asked for yet in this round
	unreachable     atomic.Pointer[error] // set while no operator responds
}

// New asks nobody anything.
func New(set Settings, d Deps) (*Slasher, error) {
	if d.Genesis == nil || d.Docket == nil || d.Poster == nil || d.L1 == nil {
		return nil, errors.New("a slasher needs a stake table, an evidence store, Ethereum and a poster")
	}
	c, err := newSlasherContract(d.Contracts, d.L1)
	if err != nil {
		return nil, err
	}
	tables, err := Tables(d.L1, d.Contracts.LightClient, d.Genesis, d.Tables)
	if err != nil {
		return nil, err
	}
	return &Slasher{
		set: set, d: d, contract: c, tables: tables, woken: make(chan struct{}, 1),
		waitReasons: map[types.Hash]string{}, commitmentSince: map[types.Hash]uint64{},
		rewardCheckAt: map[types.Hash]uint64{},
		forks:         map[forkKey]bool{}, overSince: map[types.Hash]uint64{},
	}, nil
}

// Tables are the committees by epoch as the light client confirms them.
func Tables(l1 L1, lightClient common.Address,
	genesis func(types.Epoch) (*committee.Committee, error), sources []operatorapi.TableSource) (*operatorapi.Tables,
	error) {
	light, err := bindings.NewLightClientCaller(lightClient, l1)
	if err != nil {
		return nil, fmt.Errorf("bind light client: %w", err)
	}
	held := func(ctx context.Context, e types.Epoch) (types.Hash, error) {
		return light.TableOf(&bind.CallOpts{Context: ctx}, uint64(e))
	}
	return operatorapi.NewTables(genesis, held, sources...), nil
}

// Run works until the context ends, and runs the poster beside it. It returns an error only when the evidence store or
// the poster's journal is broken.
func (s *Slasher) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.d.Poster.Run(ctx) })
	group.Go(func() error { return s.loop(ctx) })
	group.Go(func() error { return s.repeat(ctx, s.pollOperators) })
	group.Go(func() error { return s.repeat(ctx, s.checkRewards) })
	for _, from := range s.d.Sources {
		group.Go(func() error { return s.followOperator(ctx, from) })
	}
	return group.Wait()
}

// repeat does something that nobody waits for at each Poll; an error ends the slasher.
func (s *Slasher) repeat(ctx context.Context, do func(context.Context) error) error {
	tick := time.NewTicker(s.set.Poll)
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

// loop works through the evidence store whenever something may have moved. Slow operators and rewards must not hold up
// a slash: they have goroutines of their own.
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

// Judge verifies evidence against the table of its epoch and gives its id and the accused.
func (s *Slasher) Judge(ctx context.Context, e *evidence.Evidence) (types.Hash, types.Address, error) {
	c, err := s.tables.Committee(ctx, e.Epoch())
	if err != nil {
		return types.Hash{}, types.Address{}, fmt.Errorf("find the stake table of epoch %d: %w", e.Epoch(), err)
	}
	if err := e.Verify(s.d.Domain, c); err != nil {
		return types.Hash{}, types.Address{}, err
	}
	operator := c.Member(e.Operator).Operator
	return e.ID(operator), operator, nil
}

// Offer takes evidence from anywhere: verified, then stored. True when the case is new; it is on disk then. What only
// certificates prove is stored as a case of many, too, which the contract judges at once.
func (s *Slasher) Offer(ctx context.Context, e *evidence.Evidence) (bool, error) {
	if s.isKnown(ctx, e) {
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
			e.Kind.String()).Msg("new case")
		s.notify(id, nil)
	}
	if !e.Provable() && e.Kind != evidence.TwoProposals {
		if _, err := s.OfferJoint(ctx, evidence.NewJoint(s.d.Domain, e.A, e.B)); err != nil && errors.Is(err, ErrDisk) {
			return fresh, err
		}
	}
	return fresh, nil
}

// isKnown reports that the evidence store has this very evidence and needs no better one, before anything expensive is
// done: operators tell the same cases again and again.
func (s *Slasher) isKnown(ctx context.Context, e *evidence.Evidence) bool {
	table, err := s.tables.Committee(ctx, e.Epoch())
	if err != nil || !table.Has(e.Operator) || !e.Provable() {
		return false
	}
	known, ok := s.d.Docket.Case(e.ID(table.Member(e.Operator).Operator))
	return ok && bytes.Equal(known.Evidence, e.Encode())
}

func (s *Slasher) wake() {
	select {
	case s.woken <- struct{}{}:
	default:
	}
}

// OfferJoint takes a case of many.
func (s *Slasher) OfferJoint(ctx context.Context, j *evidence.Joint) (bool, error) {
	if err := j.Verify(s.d.Domain, s.tables.At(ctx)); err != nil {
		return false, err
	}
	id := j.ID(s.d.Domain)
	fresh, err := s.add(id, types.Address{}, j.Encode())
	if err != nil || !fresh {
		return false, err
	}
	s.wake()
	s.d.Log.Warn().Stringer("case", id).Int("operators", j.Guilty().Count()).Stringer("slot", j.Slot()).Str("offence",
		j.Kind().String()).Msg("new case of many")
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

// Step moves every open case as far as it goes now, and looks after rewards, for who does not Run. An error is a broken
// disk.
func (s *Slasher) Step(ctx context.Context) error {
	return errors.Join(s.advanceCases(ctx), s.checkRewards(ctx))
}

// advanceCases moves every open case as far as it goes now, what was done last first: an operator can sign offences of
// long ago by the thousand, and each is a question to Ethereum. When another case comes meanwhile it begins anew.
// Faults of others keep a case where it is and are logged once; an error is a broken disk.
func (s *Slasher) advanceCases(ctx context.Context) error {
	select {
	case <-s.woken:
	default:
	}
	s.finalized = 0
	open := slices.DeleteFunc(s.d.Docket.Cases(), func(c cases.Case) bool { return c.State.Ended() })
	slices.SortStableFunc(open, func(a, b cases.Case) int { return cmp.Compare(b.Epoch, a.Epoch) })
	for _, c := range open {
		if len(s.woken) > 0 {
			return nil
		}
		if s.awaitsFinality(ctx, c.ID) {
			continue
		}
		move := s.advanceCase
		if evidence.IsJoint(c.Evidence) {
			move = s.advanceJoint
		}
		if err := move(ctx, c); err != nil {
			if isDiskFault(err) {
				return err
			}
			s.logWaiting(c.ID, err)
		}
	}
	return nil
}

// checkRewards looks after rewards once.
func (s *Slasher) checkRewards(ctx context.Context) error {
	if err := s.claimRewards(ctx); isDiskFault(err) {
		return err
	} else if err != nil && ctx.Err() == nil {
		s.d.Log.Warn().Err(err).Msg("rewards are held up")
	}
	return nil
}

// ErrDisk marks an evidence store that takes nothing any more: what is found would be forgotten, so stop and look.
var ErrDisk = errors.New("slasher: evidence store")

func isDiskFault(err error) bool { return errors.Is(err, ErrDisk) || errors.Is(err, poster.ErrJournal) }

func (s *Slasher) mark(id types.Hash, m cases.Mark, slash *Slash) error {
	before, _ := s.d.Docket.Case(id)
	if before.Mark == m {
		return nil
	}
	if err := s.d.Docket.Mark(id, m); errors.Is(err, cases.ErrUnknown) {
		return nil // it made room for a younger one
	} else if err != nil {
		return fmt.Errorf("%w: %w", ErrDisk, err)
	}
	delete(s.waitReasons, id)
	if m.State.Ended() {
		delete(s.overSince, id)
	}
	s.d.Log.Warn().Stringer("case", id).Stringer("operator", before.Operator).Stringer("state", m.State).Stringer("tx",
		m.Tx).
		Uint64("l1_block", m.Block).Str("detail", m.Detail).Msg("case moved")
	s.notify(id, slash)
	return nil
}

// logWaiting logs what a case waits for, once.
func (s *Slasher) logWaiting(id types.Hash, why error) {
	if s.waitReasons[id] != why.Error() {
		s.waitReasons[id] = why.Error()
		s.d.Log.Warn().Stringer("case", id).Err(why).Msg("case waits")
	}
}

func (s *Slasher) notify(id types.Hash, slash *Slash) {
	if c, ok := s.d.Docket.Case(id); ok && s.d.Notify != nil {
		s.d.Notify(c, slash)
	}
}
