package dispute

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
)

const (
	// maxJobs is the maximum number of unfinished transactions, so that disputes cannot crowd out the slashing of
	// operators, which uses the same account. Answers have a second allowance of this size.
	maxJobs = 4
	// answerBudget multiplies the fee budget of an answer, which can cost ten times as much gas as a slashing.
	answerBudget = 10
)

type stepKey struct {
	action string
	marketplace.Position
}

// advanceChallenges answers the false challenges, and ends this account's own ones when their time is over.
func (w *Watcher) advanceChallenges(ctx context.Context, head *gethtypes.Header) error {
	var errs []error
	unanswered := 0
	for at := range w.challenges {
		c, err := w.prover.Contract.Challenge(ctx, nil, at)
		if err == nil && !c.Open() {
			w.noteClosed(at, head)
			continue
		}
		if err == nil {
			w.noteOpen(at, c)
			err = w.answer(ctx, head, at)
		}
		switch {
		case !errors.Is(err, ErrNoAnswer):
			unanswered++
		case head.Time <= c.Until:
			err = nil
		case c.Challenger == w.poster.Address():
			var call poster.Call
			if call, err = w.prover.Contract.Expire(at); err == nil {
				err = w.send(ctx, head, &Step{Action: Expire, Position: at, Call: call})
			}
		default:
			err = nil
			delete(w.challenges, at)
		}
		if err != nil && !errors.Is(err, ErrNotCheckpointed) {
			errs = append(errs, fmt.Errorf("challenge of %s in round %d: %w", at.Preconfer, at.Round, err))
		}
	}
	w.metrics.unanswered.Set(float64(unanswered))
	return errors.Join(errs...)
}

// noteOpen records the stake of an open challenge if this account raised it.
func (w *Watcher) noteOpen(at marketplace.Position, c marketplace.Challenge) {
	delete(w.closedAt, at)
	delete(w.stakes, at)
	if c.Challenger == w.poster.Address() {
		w.stakes[at] = c.Stake
	}
}

// noteClosed forgets a challenge that has not been open for reorgDepth blocks. Until then, a reorganization can remove
// another account's answer, or the response may have come from an endpoint that is behind.
func (w *Watcher) noteClosed(at marketplace.Position, head *gethtypes.Header) {
	if w.set.Broadcast && w.pending(stepKey{Challenge, at}, head) {
		return
	}
	delete(w.stakes, at)
	w.challenges[at] = nil
	if since, found := w.closedAt[at]; !found {
		w.closedAt[at] = head.Number.Uint64()
	} else if head.Number.Uint64() > since+reorgDepth {
		delete(w.closedAt, at)
		delete(w.challenges, at)
	}
}

// answer submits the answer to an open challenge. It returns ErrNoAnswer if the challenge is correct.
func (w *Watcher) answer(ctx context.Context, head *gethtypes.Header, at marketplace.Position) (err error) {
	if w.pending(stepKey{Answer, at}, head) {
		return nil
	}
	if w.challenges[at] == nil {
		if w.challenges[at], err = w.prover.Read(ctx, Key{Preconfer: at.Preconfer, Round: at.Round}); err != nil {
			return err
		}
	}
	call, parts, err := w.prover.Answer(ctx, w.challenges[at], at.Number)
	if err != nil {
		return err
	}
	if len(parts) > 0 && w.set.Broadcast {
		_, err = certparts.Submit(ctx, w.prover.L1, w.poster, parts, head.Number.Uint64(), 1)
	}
	if len(parts) > 0 {
		return err
	}
	return w.send(ctx, head, &Step{Action: Answer, Position: at, Call: call})
}

// advanceCases submits the next transaction of each case, and drops the finished cases.
func (w *Watcher) advanceCases(ctx context.Context, head *gethtypes.Header) error {
	var errs []error
	w.cases = slices.DeleteFunc(w.cases, func(c *Case) bool {
		finished, err := w.advanceCase(ctx, head, c)
		if err != nil && !errors.Is(err, ErrChallengeRuns) && !errors.Is(err, ErrNotCheckpointed) {
			errs = append(errs, fmt.Errorf("case of %s in round %d: %w", c.Preconfer, c.Round, err))
		}
		return finished && err == nil
	})
	w.metrics.cases.Set(float64(len(w.cases)))
	return errors.Join(errs...)
}

func (w *Watcher) advanceCase(ctx context.Context, head *gethtypes.Header, c *Case) (finished bool, err error) {
	if bonded, err := w.hasBond(ctx, c.Preconfer); !bonded {
		return true, err
	}
	step, err := w.prover.Next(ctx, c)
	if err != nil || step == nil {
		return true, err
	}
	if step.Action == Challenge {
		if w.set.MaxStakeGwei == 0 {
			return false, nil
		}
		if err := w.checkStake(step); err != nil {
			return false, err
		}
	}
	return false, w.send(ctx, head, step)
}

// checkStake returns an error if a challenge would raise the sum of the stakes above the limit. A preconfer with a tiny
// bond can break a promise in every round, and the stakes would otherwise take all ETH of the slasher's account.
func (w *Watcher) checkStake(s *Step) error {
	others := new(big.Int)
	for at, stake := range w.stakes {
		if at != s.Position {
			others.Add(others, stake)
		}
	}
	if new(big.Int).Add(others, s.Call.Value).Cmp(gwei(w.set.MaxStakeGwei)) > 0 {
		return fmt.Errorf("a challenge needs a stake of %v wei and open challenges hold %v wei, which together exceed "+
			"marketplace.max_stake_gwei", s.Call.Value, others)
	}
	return nil
}

// withdraw collects the rewards and the returned stakes.
func (w *Watcher) withdraw(ctx context.Context, head *gethtypes.Header) error {
	owed, err := w.prover.Contract.Owed(ctx, nil, w.poster.Address())
	if err != nil || owed.Sign() == 0 || owed.Cmp(gwei(w.set.MinCoverGwei)) < 0 {
		return err
	}
	call, err := w.prover.Contract.Withdraw(w.poster.Address())
	if err != nil {
		return err
	}
	return w.send(ctx, head, &Step{Action: Withdraw, Call: call})
}

// pending reports whether a step has a job that is unfinished, or whose effect is not in the given L1 block yet.
// Without Settings.Broadcast, it reports whether the step has been simulated.
func (w *Watcher) pending(key stepKey, head *gethtypes.Header) bool {
	id, found := w.jobs[key]
	if !found || !w.set.Broadcast {
		return found
	}
	o, known := w.poster.Outcome(id)
	if known && (!o.State.Final() || o.Block > head.Number.Uint64()) {
		return true
	}
	delete(w.jobs, key)
	return false
}

// send simulates a step and submits it, unless it is pending or too many others are. The contract rejects a step that
// has already been taken, so a duplicate after a restart has no effect.
func (w *Watcher) send(ctx context.Context, head *gethtypes.Header, s *Step) error {
	key, running := stepKey{s.Action, s.Position}, 0
	for other := range w.jobs {
		if w.set.Broadcast && w.pending(other, head) && (other.action == Answer) == (s.Action == Answer) {
			running++
		}
	}
	if w.pending(key, head) || running >= maxJobs {
		return nil
	}
	if w.set.Broadcast || s.Call.Value == nil { // In a dry run, the account does not need to have the stake.
		call := ethereum.CallMsg{From: w.poster.Address(), To: s.Call.To, Data: s.Call.Data, Value: s.Call.Value}
		if _, err := w.prover.L1.CallContract(ctx, call, nil); err != nil {
			return fmt.Errorf("simulate %s: %w", s.Action, revert.Explain(err))
		}
	}
	job := poster.Job{
		ID:    common.Hash(types.Keccak([]byte("espresso/dispute/v1"), head.Hash().Bytes(), s.Call.Data)),
		To:    *s.Call.To,
		Data:  s.Call.Data,
		Value: (*hexutil.Big)(s.Call.Value),
	}
	if s.Action == Answer {
		job.Deeds = answerBudget
	}
	if w.set.Broadcast {
		if err := w.poster.Submit(ctx, job); err != nil {
			return fmt.Errorf("submit %s to the transaction manager: %w", s.Action, err)
		}
		w.metrics.transactions.WithLabelValues(s.Action).Inc()
		if s.Action == Challenge {
			w.challenges[s.Position], w.stakes[s.Position] = nil, s.Call.Value
		}
	}
	w.jobs[key] = job.ID
	w.log.Info().Str("action", s.Action).Stringer("preconfer", s.Preconfer).Uint64("round", s.Round).
		Uint32("number", s.Number).Bool("broadcast", w.set.Broadcast).Msg("prepared a transaction to the marketplace")
	return nil
}
