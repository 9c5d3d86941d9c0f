package slasher

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"sync"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// A third of the stake can prove its own offense to the contract, and so raise another operator's accident to a fork.
// No node has that evidence, so the slasher also completes the forks that other accounts have proven. It reads them
// from the contract's events, again after a restart, and earns no bounty for them.
//
// The search normally covers one slashable window. A fork's cases can be older, because they have no deadline, and a
// successor contract accepts them long before any slasher reads it. After a slash for a fork, the search therefore
// continues back to the deployment.

const (
	// pollsPerProofScan is the number of polling intervals between two searches for proven cases.
	pollsPerProofScan = 30
	// scansPerRetry is the number of searches after which a search starts over, if it could not read some blocks.
	scansPerRetry = 60
)

// contradictedVote identifies a quorum certificate in the contract.
type contradictedVote struct{ table, vote types.Hash }

// provenCases holds the cases that the contract has verified for any account.
type provenCases struct {
	// Only scanProofs uses these fields.
	next    uint64              // The first L1 block that has not been read, or 0.
	oldest  uint64              // The oldest L1 block that the search has reached.
	deep    bool                // Whether the search has to continue before oldest.
	retryIn int                 // The number of searches until all blocks are read again, or 0 if none is missing.
	seen    map[types.Hash]bool // The IDs of the cases in against.
	against map[contradictedVote][]bindings.CasesCase
	changed map[contradictedVote]bool // The certificates whose offenders have not been weighed since their last case.

	mu sync.Mutex // Guards the fields below.
	// unserved is set while a fork is proven in a stake table that no operator serves and that cannot be rebuilt. Its
	// offenders cannot be slashed, because that needs their rows.
	unserved error
	forks    map[types.Hash]*jointCase // The forks that may have offenders left, by the contract's case ID.
}

// scanProofs reads the newly finalized proofs, and finds the forks among them. It logs errors and returns nil.
func (s *Slasher) scanProofs(ctx context.Context) error {
	if byWeight, err := s.slashesByWeight(ctx); err != nil || !byWeight || !s.set.Broadcast {
		return nil
	}
	if err := errors.Join(s.readProofs(ctx), s.readOlderProofs(ctx)); err != nil && ctx.Err() == nil {
		s.d.Log.Warn().Err(err).Msg("cannot read all cases that other accounts have proven")
	}
	var unserved error
	for _, key := range slices.Collect(maps.Keys(s.proven.changed)) {
		switch err := s.findProvenFork(ctx, key); {
		case err == nil:
			delete(s.proven.changed, key)
		case errors.Is(err, errUnservedFork):
			unserved = err
			s.d.Log.Error().Err(err).Msg("cannot complete a fork that another account has proven")
		default:
			s.d.Log.Debug().Err(err).Msg("cannot weigh the offenders of a proven case yet")
		}
	}
	s.proven.mu.Lock()
	defer s.proven.mu.Unlock()
	s.proven.unserved = unserved
	return nil
}

var errUnservedFork = errors.New("a fork is proven in a stake table that no operator serves")

// err returns the fork that cannot be completed, or nil.
func (p *provenCases) err() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.unserved
}

// readProofs reads the CaseProven events up to the finalized L1 block. It starts one slashable window before that
// block, or as early as the provider has logs.
func (s *Slasher) readProofs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	p := &s.proven
	final, err := s.d.L1.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return fmt.Errorf("read the finalized L1 block: %w", err)
	}
	to := final.Number.Uint64()
	if p.retryIn == 1 {
		p.next = 0
	}
	p.retryIn = max(0, p.retryIn-1)
	if p.next == 0 {
		window, err := s.contract.call.Window(&bind.CallOpts{Context: ctx})
		if err != nil {
			return fmt.Errorf("read the slashable window: %w", err)
		}
		p.next = max(1, s.d.Contracts.Since, to-min(to, window.Uint64()))
		p.oldest, p.deep = p.next, false
	}
	if p.against == nil {
		p.against, p.changed = map[contradictedVote][]bindings.CasesCase{}, map[contradictedVote]bool{}
		p.seen = map[types.Hash]bool{}
	}
	if p.next > to {
		return nil
	}
	logs, first, err := ethlogs.Newest(ctx, p.next, to, func(from, to uint64) ([]gethtypes.Log, error) {
		return s.contract.proofLogs(ctx, from, to)
	})
	if first > to {
		return err
	}
	if first > p.next && p.retryIn == 0 {
		p.retryIn = scansPerRetry
	}
	p.next = to + 1
	s.recordProofs(logs)
	return err
}

// readOlderProofs reads one more range of blocks before the slashable window, if an operator was slashed for a fork.
func (s *Slasher) readOlderProofs(ctx context.Context) error {
	p, deployed := &s.proven, max(1, s.d.Contracts.Since)
	if !p.deep || p.oldest <= deployed {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	from := max(deployed, p.oldest-min(p.oldest, searchedBlocks))
	logs, first, err := ethlogs.Newest(ctx, from, p.oldest-1, func(from, to uint64) ([]gethtypes.Log, error) {
		return s.contract.proofLogs(ctx, from, to)
	})
	s.recordProofs(logs)
	if p.oldest, p.deep = first, err == nil; err != nil && p.retryIn == 0 {
		p.retryIn = scansPerRetry
	}
	return err
}

// recordProofs adds the new cases among the results of proofLogs, and notes whether they include a slash for a fork.
func (s *Slasher) recordProofs(logs []gethtypes.Log) {
	p := &s.proven
	for _, l := range logs {
		if ev, err := s.contract.logs.ParseCaseProven(l); err == nil && !p.seen[ev.CaseId] {
			p.seen[ev.CaseId] = true
			p.add(ev.Verdict)
		} else if ev, err := s.contract.logs.ParseConvicted(l); err == nil && ev.Kind == calldata.KindFork {
			p.deep = true
		}
	}
}

// proofLogs returns the CaseProven and Convicted events of a range of L1 blocks.
func (c *slasherContract) proofLogs(ctx context.Context, from, to uint64) ([]gethtypes.Log, error) {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	q := ethereum.FilterQuery{
		FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(to),
		Addresses: []common.Address{c.at.Slasher},
		Topics:    [][]common.Hash{{contract.Events["CaseProven"].ID, contract.Events["Convicted"].ID}},
	}
	if to-from < ethlogs.Recent {
		return c.l1.FilterLogs(ctx, q)
	}
	return ethlogs.Filter(ctx, c.l1, q)
}

// add lists an ordinary case under each vote that its offenders have contradicted. After an escalation, the cases
// against its votes are weighed again, because their table may not have counted when they were proven.
func (p *provenCases) add(c bindings.CasesCase) {
	for _, key := range []contradictedVote{{c.Table, c.DigestA}, {c.Table, c.DigestB}} {
		if c.Kind == calldata.KindFork && p.against[key] != nil {
			p.changed[key] = true
		}
	}
	votes := map[evidence.Kind][]types.Hash{
		evidence.TwoVotes:     {c.DigestA, c.DigestB},
		evidence.LyingTimeout: {c.DigestA},
	}
	for _, vote := range votes[evidence.Kind(c.Kind)] {
		key := contradictedVote{c.Table, vote}
		p.against[key], p.changed[key] = append(p.against[key], c), true
	}
}

// findProvenFork hands the cases against a certificate to completeForks, if their offenders have more than one third.
func (s *Slasher) findProvenFork(ctx context.Context, key contradictedVote) error {
	list := s.proven.against[key]
	table, err := s.tableOfFork(ctx, key, types.Epoch(list[0].Slot.Epoch))
	if err != nil || table == nil {
		return err
	}
	var offenders types.Bitmap
	forks := map[types.Hash]*jointCase{}
	for _, c := range list {
		t, err := provenFork(c, key.vote, table)
		if err != nil {
			return err
		}
		offenders, forks[t.id] = offenders.Or(t.guilty), t
	}
	for _, t := range forks {
		t.allies = offenders
	}
	if w, err := table.Weight(offenders); err != nil || w < table.Blocking() {
		return err
	}
	s.proven.mu.Lock()
	defer s.proven.mu.Unlock()
	maps.Copy(forks, s.proven.forks)
	s.proven.forks = forks
	return nil
}

// tableOfFork returns the stake table of the cases against a certificate, or nil if they cannot be escalated. A table
// that no operator serves is only rebuilt once the contract has counted a third, because no case is a fork before that.
func (s *Slasher) tableOfFork(ctx context.Context, key contradictedVote, epoch types.Epoch) (*namedTable, error) {
	served, unavailable := s.tables.standing(ctx, epoch)
	if i := slices.IndexFunc(served, func(c *namedTable) bool { return c.Commitment() == key.table }); i >= 0 {
		return served[i], nil
	}
	state, err := s.readForkState(ctx, key, epoch)
	switch {
	case err != nil:
		return nil, err
	case !state.third && (unavailable != nil || served[0].root != nil):
		return nil, errors.Join(unavailable, fmt.Errorf("no operator serves stake table %s", key.table))
	case !state.stands && !state.escalated:
		return nil, nil // Only the weights of the final table count.
	}
	table, err := s.publishedTable(ctx, key.table, epoch, state, served)
	if err != nil {
		return nil, fmt.Errorf("%w (%s, epoch %d), and it cannot be rebuilt from Ethereum: %w; notify the AVS admin, "+
			"and see docs/services/evidence.md", errUnservedFork, key.table, epoch, err)
	}
	return &namedTable{Committee: table}, nil
}

// provenFork returns the fork of a case that is already proven, which therefore needs no evidence.
func provenFork(c bindings.CasesCase, vote types.Hash, table *namedTable) (t *jointCase, err error) {
	t = &jointCase{table: table, proof: c, guilty: types.NewBitmap(calldata.Guilty(c)...), fork: true, vote: vote}
	if t.abi, err = bindings.EquivocationSlasherMetaData.GetAbi(); err != nil {
		return nil, fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	t.id, err = t.caseID(c)
	return t, err
}

// completeForks takes the next step for each fork that is proven in the contract. It only returns disk errors.
func (s *Slasher) completeForks(ctx context.Context) error {
	s.proven.mu.Lock()
	forks := slices.Collect(maps.Values(s.proven.forks))
	s.proven.mu.Unlock()
	submitting := map[types.Epoch]bool{}
	for _, t := range forks {
		epoch := t.table.Epoch()
		if _, known := submitting[epoch]; !known {
			submitting[epoch] = s.isSubmittingFork(epoch)
		}
		if submitting[epoch] || s.awaitsFinality(ctx, t.id) {
			continue
		}
		done, err := s.completeFork(ctx, t)
		switch {
		case isDiskError(err):
			return err
		case err != nil:
			s.logWaiting(t.id, err)
		case done:
			s.forget(t.id)
			s.proven.mu.Lock()
			delete(s.proven.forks, t.id)
			s.proven.mu.Unlock()
		}
	}
	return nil
}

// isSubmittingFork reports whether a stored fork of an epoch has a transaction on its way. The contract's events also
// list the cases of this slasher, which must not be sent twice.
func (s *Slasher) isSubmittingFork(epoch types.Epoch) bool {
	return slices.ContainsFunc(s.storedJoints(epoch), func(c storedJoint) bool {
		return c.Kind() == evidence.Fork && !c.State.Ended() && c.State != cases.Found
	})
}

// completeFork sends the next transaction of a proven fork. It returns true once a finalized block shows that none
// remains, or that none can succeed.
func (s *Slasher) completeFork(ctx context.Context, t *jointCase) (bool, error) {
	remaining := func(at *big.Int) (*caseStep, error) {
		next, err := s.nextStep(ctx, t, at)
		if isPermanentRevert(err) {
			return nil, nil
		}
		if err != nil || next == nil || next.name == slashStep {
			return next, err
		}
		if done, err := s.allPunished(ctx, t, at); err != nil || done {
			return nil, err
		}
		return next, nil
	}
	next, err := remaining(nil)
	if err != nil {
		return false, err
	}
	if next != nil {
		return false, s.postStep(ctx, cases.Case{ID: t.id}, next)
	}
	at, err := s.finalSinceResolved(ctx, t.id)
	if err != nil || at == nil {
		return false, err
	}
	if err := s.requireInCharge(ctx, at); err != nil {
		return false, err
	}
	next, err = remaining(at)
	s.forget(t.id) // If a reorg removed some of the slashes, they are sent again.
	return next == nil && err == nil, err
}
