package dispute

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/market"
)

// ErrChallengeRuns means that a case must wait until the time to answer its challenge is over.
var ErrChallengeRuns = errors.New("the challenge can still be answered")

// Case is the evidence that a preconfer broke a round. Its preconfirmations have no bodies.
type Case struct {
	Key
	// Contradiction holds two messages that cannot be in one chain, with the lowest numbers that are known. It may be
	// nil.
	Contradiction []*market.Preconfirmation `json:"contradiction,omitempty"`
	// Missing is the lowest number for which no message was included in time.
	Missing uint32 `json:"missing"`
	// Promises are the messages that have a cover and that rollups did not execute, in ascending order of number.
	Promises []*market.Preconfirmation `json:"promises,omitempty"`
}

// The actions that advance a dispute. They are the names of the contract's functions.
const (
	Contradict = "contradict"
	Challenge  = "challenge"
	Answer     = "answer"
	Expire     = "expire"
	Compensate = "compensate"
	Withdraw   = "withdraw"
)

// Step is a transaction that advances a dispute.
type Step struct {
	Action string
	marketplace.Position
	Call poster.Call
}

// Next returns the next transaction of a case, according to the latest L1 block, and removes the promises that need no
// further transaction. It returns nil if the case is finished. ErrChallengeRuns and ErrNotCheckpointed mean that the
// next transaction is not possible yet.
func (p *Prover) Next(ctx context.Context, c *Case) (*Step, error) {
	fault, err := p.Contract.Fault(ctx, nil, c.Preconfer, c.Round)
	if err != nil {
		return nil, err
	}
	if pair := c.Contradiction; pair != nil && (!fault.Contradicted || !fault.Breaks(pair[1].Number)) {
		call, err := p.Contract.Contradict(pair[0], pair[1])
		return c.step(Contradict, pair[1].Number, call), err
	}
	for i := 0; i < len(c.Promises); {
		promise := c.Promises[i]
		if !fault.Breaks(promise.Number) {
			i++
			continue
		}
		paid, err := p.Contract.Paid(ctx, nil, c.Preconfer, promise.Digest(p.Contract.Domain))
		if err != nil {
			return nil, err
		}
		if !paid {
			call, err := p.Contract.Compensate(promise)
			return c.step(Compensate, promise.Number, call), err
		}
		c.Promises = slices.Delete(c.Promises, i, i+1)
	}
	return p.nextOfChallenge(ctx, c)
}

// nextOfChallenge returns the next step for the promises that are not proven to be broken yet.
func (p *Prover) nextOfChallenge(ctx context.Context, c *Case) (*Step, error) {
	if len(c.Promises) == 0 || c.Promises[len(c.Promises)-1].Number < c.Missing {
		return nil, nil
	}
	missing := marketplace.Position{Preconfer: c.Preconfer, Round: c.Round, Number: c.Missing}
	challenge, err := p.Contract.Challenge(ctx, nil, missing)
	if err != nil {
		return nil, err
	}
	head, err := p.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read Ethereum's latest block: %w", err)
	}
	switch {
	case challenge.Open() && head.Time <= challenge.Until:
		return nil, fmt.Errorf("%w until %d (Unix time)", ErrChallengeRuns, challenge.Until)
	case challenge.Open():
		call, err := p.Contract.Expire(missing)
		return c.step(Expire, c.Missing, call), err
	case challenge.Until != 0:
		// The challenge has ended. If that happened after the caller read the fault, the covers are still unpaid.
		fault, err := p.Contract.Fault(ctx, nil, c.Preconfer, c.Round)
		if err == nil && fault.Breaks(c.Missing) {
			err = ErrChallengeRuns
		}
		return nil, err
	case head.Time > p.Contract.Start(c.Round+1)+p.Contract.Dispute:
		return nil, nil
	default:
		call, err := p.Challenge(ctx, c.Promises[len(c.Promises)-1], c.Missing)
		return c.step(Challenge, c.Missing, call), err
	}
}

func (c *Case) step(action string, number uint32, call poster.Call) *Step {
	at := marketplace.Position{Preconfer: c.Preconfer, Round: c.Round, Number: number}
	return &Step{Action: action, Position: at, Call: call}
}
