package devnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// checkTranscripts merges the quorum and timeout certificates in every operator's chain, and returns an error if a key
// signed conflicting messages. Signatures that are in no certificate were compared by the nodes that received them,
// which checkNoFalseEvidence covers.
func (d *Network) checkTranscripts(ctx context.Context, tip types.Height) error {
	params := d.params
	tables := func(e types.Epoch) (*committee.Committee, error) {
		return d.tables.Reached(ctx, d.stableOperators()[0], e)
	}
	for e := types.Epoch(0); params.First(e) <= tip; e++ {
		t := evidence.NewTranscript(d.deployment.Domain(), tables) // one per epoch is enough, as no offense spans two
		for _, url := range d.urls() {
			from := slasher.Node{Node: &operatorapi.Node{URL: url}}
			for h := params.First(e); h <= min(tip, params.First(e+1)); h++ {
				b, err := from.Block(ctx, h)
				if errors.Is(err, operatorapi.ErrPruned) {
					continue // The operator joined later, and started from a checkpoint.
				}
				if err == nil {
					err = t.AddBlock(b)
				}
				if err != nil {
					return fmt.Errorf("read the certificates at height %d: %w", h, err)
				}
			}
		}
		cases, err := t.Cases(e)
		if err != nil {
			return fmt.Errorf("compare the signatures of epoch %d: %w", e, err)
		}
		if len(cases) > 0 {
			return fmt.Errorf("epoch %d has %d conflicting signatures; the first is a %s by operator %d at slot %s",
				e, len(cases), cases[0].Kind, cases[0].Operator, cases[0].Slot())
		}
	}
	return nil
}

// chainStart records the sequencer's height and the L1 block number when the first block was decided. The final
// verification covers everything after that.
type chainStart struct {
	at     time.Time
	height types.Height
	l1     uint64
}

// verifyRun performs the final checks. Every accepted transaction must be decided exactly once and have a valid proof,
// all operators must agree, L1 must have checkpoints, and there must be no evidence against an honest operator. A
// submission may only be rejected or lost if its node may have been killed.
func (d *Network) verifyRun(ctx context.Context, from chainStart, l *load) error {
	if err := l.checkComplete(); err != nil && (d.kills.Load() == 0 || d.cfg.killsHubs()) {
		return err
	}
	checkpoints, gas, err := d.countCheckpoints(ctx, from)
	if err != nil {
		return err
	}
	book := newVerifiedTxs(d, from.height)
	if err := book.waitForAll(ctx, l); err != nil {
		return err
	}
	if err := d.checkAgreement(ctx, book.tip); err != nil {
		return err
	}
	if err := d.checkNoFalseEvidence(ctx); err != nil {
		return err
	}
	now, err := d.takeSnapshot(ctx, nil)
	if err != nil {
		return err
	}
	agreeing := len(slices.DeleteFunc(slices.Clone(d.nodes), d.isLost))
	d.events.emit("proven", map[string]any{
		"height": book.tip, "transactions": len(l.accepted), "refused": l.rejected,
		"resubmitted": len(book.resubmitted),
		"checkpoints": checkpoints, "checkpoint_gas": gas,
		"commit_latency_p50_ms": now.status.LatencyP50, "commit_latency_p99_ms": now.status.LatencyP99,
	}, "proven at height %d: %d transactions were decided exactly once, each with a valid proof (%d rejected at "+
		"submission, %d resubmitted); %d operators agree; %d checkpoints on L1",
		book.tip, len(l.accepted), l.rejected, len(book.resubmitted), agreeing, checkpoints)
	return nil
}

// checkAgreement waits until all operators have the block at tip, and compares its hash, which also commits to all
// earlier blocks.
func (d *Network) checkAgreement(ctx context.Context, tip types.Height) error {
	var first string
	for i, node := range d.nodes {
		if d.isLost(node) {
			continue
		}
		var hash string
		err := d.waitOnChain(ctx, func() (bool, error) {
			h, err := node.Header(ctx, tip)
			if err != nil {
				return false, nil
			}
			words := h.Words()
			hash = words.Hash().String()
			return true, nil
		})
		if err != nil {
			return fmt.Errorf("operator %d does not reach height %d: %w", i, tip, err)
		}
		if first = cmp.Or(first, hash); hash != first {
			return fmt.Errorf("operator %d has block %s at height %d, but the ones before it have %s", i, hash, tip,
				first)
		}
	}
	return nil
}

// These constants determine how many checkpoints a run must have posted. It needs one third of those that there was
// time for, but never more than enoughCheckpoints. Posting one takes up to checkpointLatency, however short the
// configured interval is.
const (
	enoughCheckpoints = 4
	checkpointLatency = 5 * time.Second
)

// countCheckpoints returns the number of checkpoints that L1 accepted during the run, and the gas of the last one. It
// first waits until the current L1 block is final, and returns an error if there are too few.
func (d *Network) countCheckpoints(ctx context.Context, from chainStart) (int, uint64, error) {
	want := min(enoughCheckpoints, int(time.Since(from.at)/(3*max(d.cfg.EveryT, checkpointLatency))))
	head, err := d.l1.Client().BlockNumber(ctx)
	if err != nil {
		return 0, 0, err
	}
	var at types.L1Ref
	var readErr error // a request can time out on a busy machine, so it is retried
	if err := d.waitOnChain(ctx, func() (bool, error) {
		at, readErr = d.chain.Finalized(ctx)
		return readErr == nil && at.Number >= head, nil
	}); err != nil {
		return 0, 0, fmt.Errorf("L1 block %d does not become final: %w", head, errors.Join(err, readErr))
	}
	list, err := registry.Checkpoints(ctx, d.chain, d.deployment, from.l1, at)
	if err != nil {
		return 0, 0, err
	}
	if len(list) < want {
		return 0, 0, fmt.Errorf("L1 accepted %d checkpoints in %s, want %d", len(list),
			time.Since(from.at).Round(time.Second), want)
	}
	if len(list) == 0 {
		return 0, 0, nil
	}
	receipt, err := d.l1.Client().TransactionReceipt(ctx, [32]byte(list[len(list)-1].Tx))
	if err != nil {
		return 0, 0, fmt.Errorf("receipt of the last checkpoint: %w", err)
	}
	return len(list), receipt.GasUsed, nil
}

// checkNoFalseEvidence returns an error if a node has evidence against an honest operator, or if an honest operator was
// slashed.
func (d *Network) checkNoFalseEvidence(ctx context.Context) error {
	for i, node := range d.nodes {
		if d.isLost(node) {
			continue
		}
		var cases []schema.Evidence
		if err := d.waitOnChain(ctx, func() (bool, error) {
			return node.Get(ctx, "/v0/evidence", &cases) == nil,
				nil
		}); err != nil {
			return fmt.Errorf("read the evidence of operator %d: %w", i, err)
		}
		for _, c := range cases {
			if c.Operator != d.doubleSigner {
				return fmt.Errorf("operator %d has evidence %s (%s) against %s, which did not sign twice", i, c.ID,
					c.Kind, c.Operator)
			}
		}
	}
	at, err := d.chain.Finalized(ctx)
	if err != nil {
		return err
	}
	operators, err := registry.Operators(ctx, d.chain, d.deployment, at)
	if err != nil {
		return err
	}
	var errs []error
	for _, o := range operators {
		if slashedPart(&o) > 0 && o.Address != d.doubleSigner {
			errs = append(errs, fmt.Errorf("operator %s was slashed, although it did not sign twice", o.Address))
		}
	}
	return errors.Join(errs...)
}
