package slasher

import (
	"context"
	"errors"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// advanceCase performs the next step in slashing an offense of one operator.
func (s *Slasher) advanceCase(ctx context.Context, c cases.Case) error {
	job, o, known, err := s.currentJob(ctx, common.Hash(c.ID))
	if err != nil {
		return err
	}
	tx := types.Hash(o.Tx)
	switch {
	case !known:
		return s.postProof(ctx, c, job)
	case o.State == poster.Queued:
		return nil
	case o.State == poster.Sent:
		return s.mark(c.ID, cases.Mark{State: cases.Revealed, Tx: tx}, nil)
	case o.State == poster.Mined:
		return s.mark(c.ID, cases.Mark{State: cases.Included, Tx: tx, Block: o.Block}, nil)
	case o.State == poster.Confirmed:
		return s.closeCase(ctx, c.ID, o.Tx)
	default: // The transaction reverted. Simulate again, because another slasher may have been first.
		return s.postProof(ctx, c, job)
	}
}

// closeCase records what the transaction for an offense slashed, and marks the offense as done once that transaction is
// finalized.
func (s *Slasher) closeCase(ctx context.Context, id types.Hash, tx common.Hash) error {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	slash, err := s.contract.slashed(ctx, map[types.Hash]bool{id: true}, tx)
	if err != nil {
		return err
	}
	final, err := s.finalizedL1(ctx)
	if err != nil {
		return err
	}
	if slash.Block > final {
		return s.mark(id, cases.Mark{State: cases.Included, Tx: types.Hash(tx), Block: slash.Block}, nil)
	}
	return s.mark(id, cases.Mark{State: cases.Final, Tx: types.Hash(tx), Block: slash.Block, Detail: slash.String()},
		slash)
}

// postProof simulates the proof of an offense. If it succeeds, postProof submits it as soon as the commitment that
// reserves the reward is in place.
func (s *Slasher) postProof(ctx context.Context, c cases.Case, job common.Hash) error {
	e, err := evidence.Decode(c.Evidence)
	if err != nil {
		return s.mark(c.ID, cases.Mark{State: cases.Refused, Detail: err.Error()}, nil)
	}
	if e.NamesLanes() {
		if err := s.requireAuditor(ctx); err != nil {
			return err
		}
	}
	data, err := s.simulateCase(ctx, e, c.Operator)
	switch {
	case isPermanentRevert(err) && !c.Tx.IsZero() && c.State != cases.Committed &&
		s.closeCase(ctx, c.ID, common.Hash(c.Tx)) == nil:
		return nil // This slasher's own transaction succeeded, but is no longer in the journal.
	// evidence.ErrOffChain is not permanent, because signatures that the contract can verify may still arrive.
	case isPermanentRevert(err):
		return s.abandon(ctx, c, err, func(at *big.Int) error {
			return simulate(ctx, s.d.L1, s.d.Contracts, s.d.Poster.Address(), data, at)
		})
	case err != nil:
		return err
	case !s.set.Broadcast:
		s.logWaiting(c.ID, errors.New("the operator would be slashed, but nothing is sent because broadcast is off"))
		return nil
	}
	ready, err := s.ensureCommitment(ctx, c, c.ID, signaturesOf(&e.A, &e.B))
	if err != nil || !ready {
		return err
	}
	return s.d.Poster.Submit(ctx, poster.Job{ID: job, To: s.d.Contracts.Slasher, Data: data, Private: true})
}

func signaturesOf(a, b *evidence.SignedStatement) types.Hash {
	return calldata.SignaturesHash(calldata.G1(a.Sig), calldata.G1(b.Sig))
}

// Simulate executes the proof of verified evidence at the head without sending it. It returns the calldata and any
// revert.
func (s *Slasher) Simulate(ctx context.Context, e *evidence.Evidence) ([]byte, error) {
	_, offender, err := s.Judge(ctx, e)
	if err != nil {
		return nil, err
	}
	return s.simulateCase(ctx, e, offender)
}

func (s *Slasher) simulateCase(ctx context.Context, e *evidence.Evidence, offender types.Address) ([]byte, error) {
	if !e.Provable() {
		return nil, evidence.ErrOffChain
	}
	// Allow for a timeout at every operator, so that a slow one cannot hide the tables of the others.
	lookup, stop := context.WithTimeout(ctx, s.set.Timeout*time.Duration(1+2*len(s.d.Tables)))
	defer stop()
	table, err := s.tables.ofCase(lookup, s.d.Domain, e, offender)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	data, err := Calldata(s.d.Domain, table, e)
	if err != nil {
		return nil, err
	}
	return data, simulate(ctx, s.d.L1, s.d.Contracts, s.d.Poster.Address(), data, nil)
}
