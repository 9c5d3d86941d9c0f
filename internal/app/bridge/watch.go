package bridge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
)

const (
	// finalityTimeout is how long an attester may wait for a new finalized rollup block before it is unhealthy. A
	// rollup builds blocks even if it is idle, and every sequencer checkpoint on Ethereum finalizes some of them.
	finalityTimeout = time.Hour
	// aheadTimeout is how long the contract may have a root for a block that the node has not finalized, before the
	// attester reports a problem.
	aheadTimeout = 20 * time.Minute
	// statusInterval is the least time between two reads of the contract's status, which takes about 30 requests,
	// and one or two more for each attester.
	statusInterval = 30 * time.Second
)

var (
	errStarting      = errors.New("the attester is starting")
	errRollupStalled = errors.New("the rollup node has finalized no new block for an hour, so there is nothing to " +
		"attest; check that node's /healthz, and that checkpoints are posted to Ethereum")
	errOtherRollup = errors.New("the rollup node now serves a different rollup")
	errNotAttester = errors.New("the operator is not an attester of this rollup; waiting until it is appointed")
	errWrongRoot   = errors.New("the contract has accepted a state root that the rollup node cannot confirm")
)

// watchState is what the attester remembers in order to report problems.
type watchState struct {
	status     *Status
	statusRead time.Time
	proposal   uint64               // the id of the last proposal that was logged
	ahead      map[uint64]time.Time // since when the node has yet to finalize each accepted block
}

func (a *Attester) checkFinality() error {
	if a.finality.Idle() > finalityTimeout {
		return errRollupStalled
	}
	return nil
}

// watchContract reports whether the operator is an attester, and returns an error if the bridge is not working.
func (a *Attester) watchContract(ctx context.Context) (member bool, err error) {
	contract := a.attestor.contract
	if member, err = contract.shared.Attests(at(ctx), a.cfg.Operator); err != nil {
		return false, fmt.Errorf("read the attesters: %w", err)
	}
	if w := &a.watch; w.status == nil || a.cfg.Now().Sub(w.statusRead) >= statusInterval {
		status, err := contract.Status(ctx)
		if err != nil {
			return member, err
		}
		a.logChanges(status)
		w.status, w.statusRead = status, a.cfg.Now()
		a.metrics.setStatus(status)
	}
	return member, a.statusProblem(member)
}

// logChanges logs a new proposal with each attester's share, and the warnings that the previous status did not have.
func (a *Attester) logChanges(status *Status) {
	w := &a.watch
	if p := status.Proposal; p != nil && p.ID != w.proposal {
		w.proposal = p.ID
		var shares []string
		for i, attester := range p.Attesters {
			shares = append(shares, fmt.Sprintf("%s %.1f%%", attester, 100*p.Share(i)))
		}
		a.cfg.Log.Warn().Uint64("id", p.ID).Bool("recovery", p.Recovery).Uint64("ready_at", p.ReadyAt).
			Strs("shares", shares).
			Msg("new attesters were proposed; review them with `espresso rollup attesters show`")
	}
	for _, warning := range status.Warnings {
		if w.status == nil || !slices.Contains(w.status.Warnings, warning) {
			a.cfg.Log.Warn().Str("problem", warning).Msg("a weight in the bridge may not be backed by stake")
		}
	}
}

func (a *Attester) statusProblem(member bool) error {
	status := a.watch.status
	switch {
	case !member && status.Proposal != nil && slices.Contains(status.Proposal.Attesters, a.cfg.Operator):
		return nil // the operator is in the proposed set, which is not active yet
	case !member:
		return fmt.Errorf("%w: %s", errNotAttester, a.cfg.Operator)
	case slices.ContainsFunc(status.Attesters, func(s AttesterStatus) bool {
		return s.Address == a.cfg.Operator && s.Weight == 0
	}):
		return fmt.Errorf("the operator %s has no stake in the AVS, so its attestations do not count; stake that "+
			"is being deallocated or withdrawn has no weight", a.cfg.Operator)
	case !status.Quorum:
		return errNoQuorum
	case status.Stalled():
		return errors.New("the bridge is stalled because no state root has settled; check that the other attesters " +
			"are running")
	}
	return nil
}

// watchRoots compares the accepted roots with the node's. It returns errWrongRoot for as long as the contract has a
// root that differs, or that the node has not reached in time.
func (a *Attester) watchRoots(ctx context.Context, finalized uint64) error {
	var wrong []uint64
	ahead := map[uint64]time.Time{}
	for number := range a.seen.unchecked {
		root, err := a.attestor.contract.shared.Roots(at(ctx), number)
		if err != nil {
			return fmt.Errorf("read the state root of block %d: %w", number, err)
		}
		switch {
		case root.StateRoot == (common.Hash{}): // the contract has dropped the root
			delete(a.seen.unchecked, number)
		case number > finalized:
			if ahead[number] = a.watch.ahead[number]; ahead[number].IsZero() {
				ahead[number] = a.cfg.Now()
			}
			if a.cfg.Now().Sub(ahead[number]) > aheadTimeout {
				wrong = append(wrong, number)
			}
		default:
			header, err := a.attestor.header(ctx, number)
			if err != nil {
				return err
			}
			if header.Root != root.StateRoot {
				wrong = append(wrong, number)
			} else {
				delete(a.seen.unchecked, number)
			}
		}
	}
	a.watch.ahead = ahead
	a.metrics.unconfirmed.Set(float64(len(wrong)))
	a.metrics.settled.Set(float64(max(a.seen.settled, a.watch.settledBlock())))
	if len(wrong) > 0 {
		return fmt.Errorf("%w: block %d. If your node is correct and in sync, ask the other attesters to retract the "+
			"root before its exit delay ends", errWrongRoot, slices.Min(wrong))
	}
	return nil
}

func (w *watchState) settledBlock() uint64 {
	if w.status == nil {
		return 0
	}
	return w.status.SettledBlock
}
