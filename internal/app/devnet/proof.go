package devnet

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// checkTranscripts merges the certificates that every operator's chain carries, of votes and of timeouts, and fails
// when a key stands under two things that exclude each other. What entered no certificate was compared by whoever
// received it, as far as it lived long enough (blameless).
func (d *Network) checkTranscripts(ctx context.Context, tip types.Height) error {
	params := d.params
	tables := func(e types.Epoch) (*committee.Committee, error) {
		return d.tables.Reached(ctx, d.unchangedOperators()[0], e)
	}
	for e := types.Epoch(0); params.First(e) <= tip; e++ {
		t := evidence.NewTranscript(d.deployment.Domain(), tables) // no offence spans epochs
		for _, url := range d.urls() {
			from := slasher.Node{Node: &operatorapi.Node{URL: url, Client: http.DefaultClient}}
			for h := params.First(e); h <= min(tip, params.First(e+1)); h++ {
				b, err := from.Block(ctx, h)
				if err == nil {
					err = t.AddBlock(b)
				}
				if err != nil {
					return fmt.Errorf("certificates at height %d: %w", h, err)
				}
			}
		}
		cases, err := t.Cases(e)
		if err != nil {
			return fmt.Errorf("compare the signatures of epoch %d: %w", e, err)
		}
		if len(cases) > 0 {
			return fmt.Errorf("epoch %d: %d cases of conflicting signatures, the first: %s by operator %d at slot %s",
				e, len(cases), cases[0].Kind, cases[0].Operator, cases[0].Slot())
		}
	}
	return nil
}

// chainStart is where the chains stood when the first block was decided: what is proven at the end happened after it.
type chainStart struct {
	at     time.Time
	height types.Height
	l1     uint64
}

// proveRun checks at the end what a user would want to know: everything submitted is decided exactly once and proven,
// all operators agree, checkpoints are on L1, and nobody is accused who did nothing. Only where programs were killed
// may a submission be refused or lost.
func (d *Network) proveRun(ctx context.Context, from chainStart, l *load) error {
	if err := l.wantWhole(); err != nil && d.kills.Load() == 0 {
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
	if err := d.wantAgreement(ctx, book.tip); err != nil {
		return err
	}
	if err := d.wantNoAccusation(ctx); err != nil {
		return err
	}
	now, err := d.takeSnapshot(ctx)
	if err != nil {
		return err
	}
	d.events.tell("proven", map[string]any{
		"height": book.tip, "transactions": len(l.accepted), "refused": l.refused, "resubmitted": len(book.resubmitted),
		"checkpoints": checkpoints, "checkpoint_gas": gas,
		"commit_latency_p50_ms": now.status.LatencyP50, "commit_latency_p99_ms": now.status.LatencyP99,
	}, "proven at height %d: %d transactions decided exactly once, each with a proof that the verifier accepts (%d "+
		"refused at submission, %d submitted again); %d operators agree; %d checkpoints on L1",
		book.tip, len(l.accepted), l.refused, len(book.resubmitted), len(d.nodes), checkpoints)
	return nil
}

// wantAgreement waits until all operators have a height and compares their blocks there, which name all blocks before
// them.
func (d *Network) wantAgreement(ctx context.Context, tip types.Height) error {
	var first string
	for i, node := range d.nodes {
		var hash string
		err := waitUntil(ctx, d.patience(), func() (bool, error) {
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
		if i == 0 {
			first = hash
		}
		if hash != first {
			return fmt.Errorf("operators 0 and %d have different blocks at height %d: %s and %s", i, tip, first, hash)
		}
	}
	return nil
}

// enoughCheckpoints are always enough; a shorter run must have a third of those for which there was time. L1 takes some
// for each, however often they are due.
const (
	enoughCheckpoints = 4
	checkpointTakes   = 5 * time.Second
)

// countCheckpoints counts what L1 accepted from the start until now, when that is final, and what the last one cost.
func (d *Network) countCheckpoints(ctx context.Context, from chainStart) (int, uint64, error) {
	want := min(enoughCheckpoints, int(time.Since(from.at)/(3*max(d.cfg.EveryT, checkpointTakes))))
	head, err := d.l1.Client().BlockNumber(ctx)
	if err != nil {
		return 0, 0, err
	}
	var at types.L1Ref
	var readErr error // a request can time out on a busy machine, so it is retried
	if err := waitUntil(ctx, d.patience(), func() (bool, error) {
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

// wantNoAccusation: no operator's node has evidence against anybody but the one whose key signed twice here, and nobody
// else was slashed.
func (d *Network) wantNoAccusation(ctx context.Context) error {
	for i, node := range d.nodes {
		var cases []schema.Evidence
		if err := waitUntil(ctx, d.patience(), func() (bool, error) {
			return node.Get(ctx, "/v0/evidence", &cases) == nil,
				nil
		}); err != nil {
			return fmt.Errorf("operator %d does not say what evidence it has: %w", i, err)
		}
		for _, c := range cases {
			if c.Operator != d.doubleSigner {
				return fmt.Errorf("operator %d has evidence %s (%s) against %s, which signed nothing twice", i, c.ID,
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
	var faults []error
	for _, o := range operators {
		if slashedPart(&o) > 0 && o.Address != d.doubleSigner {
			faults = append(faults, fmt.Errorf("operator %s was slashed, and did not sign twice", o.Address))
		}
	}
	return errors.Join(faults...)
}
