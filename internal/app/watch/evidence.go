package watch

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/offense"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Accusation is one offense of the watched operator in the output of `slasher watch`.
type Accusation struct {
	ID      types.Hash `json:"id"`
	Offence string     `json:"offence"`
	Slot    string     `json:"slot"`
	Source  string     `json:"source"` // An operator's URL, or "L1" if the operator has already been slashed.
	Tx      types.Hash `json:"tx"`
	Note    string     `json:"note"`
}

// reorgDepth is the number of recent L1 blocks that a reorg can still change. Each poll reads them again.
const reorgDepth = 96

// Evidence watches for evidence against one operator. It queries L1 and all configured nodes, because the operator's
// own node may not have received the evidence.
type Evidence struct {
	cfg     *slasher.Config
	eth     *daemon.Ethereum
	accused common.Address
	nodes   *failover.Group[watchedNode]
	onFound func(Accusation) error

	seen     uint64                 // The L1 block from which the next poll reads slashings.
	reported map[[2]types.Hash]bool // By case and transaction, because L1 and several nodes can report the same case.
	offenses map[types.Hash]bool
}

// NewEvidence returns a watch that calls onFound once for each offense, and again when the offense has been slashed.
func NewEvidence(cfg *slasher.Config, eth *daemon.Ethereum, accused common.Address,
	onFound func(Accusation) error) *Evidence {
	return &Evidence{
		cfg:      cfg,
		eth:      eth,
		accused:  accused,
		nodes:    watchedNodes(cfg, eth.Start.Domain),
		onFound:  onFound,
		reported: map[[2]types.Hash]bool{},
		offenses: map[types.Hash]bool{},
	}
}

// Once polls once. It returns an error if it finds evidence, or if it cannot rule that out.
func (w *Evidence) Once(ctx context.Context) error {
	found, failed := w.poll(ctx)
	if err := w.report(found); err != nil {
		return err
	}
	if len(found) > 0 {
		return fmt.Errorf("operator %s is accused of %d offenses: stop its node, preserve its disk, and check whether "+
			"its key is in use elsewhere", w.accused, len(w.offenses))
	}
	if failed == nil {
		failed = w.eth.Check(ctx)
	}
	return inconclusive(failed)
}

// Run polls until ctx ends, and reports the health of each poll to job.
func (w *Evidence) Run(ctx context.Context, job *health.Job) error {
	tick := time.NewTicker(w.cfg.Poll)
	defer tick.Stop()
	for poll := 1; ; poll++ {
		if poll%daemon.PollsPerAddressCheck == 0 {
			if err := w.eth.UpdateContracts(ctx); err != nil {
				w.eth.Log.Warn().Err(err).Msg("failed to check whether a contract was replaced; check l1_rpc")
			}
		}
		found, failed := w.poll(ctx)
		if !errors.Is(failed, errCannotWatch) {
			failed = w.eth.Check(ctx)
		}
		job.Report(failed)
		if err := w.report(found); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// poll queries every source. It can return results together with an error.
func (w *Evidence) poll(ctx context.Context) ([]Accusation, error) {
	found, l1Err := slashingsOf(ctx, w.eth, w.accused, &w.seen)
	responses := failover.Poll(ctx, w.nodes,
		func(ctx context.Context, n watchedNode) ([]Accusation, error) {
			return n.accusations(ctx, w.cfg, w.eth, w.accused)
		})
	var failed []error
	for _, got := range responses {
		if found = append(found, got.Value...); got.Err != nil {
			failed = append(failed, got.Err)
		}
	}
	err := pollError(l1Err, failed, len(responses))
	if err != nil {
		w.eth.Log.Warn().Err(err).Msg("failed to ask some operators for slashing evidence")
	}
	return found, err
}

func (w *Evidence) report(found []Accusation) error {
	for _, a := range found {
		w.offenses[a.ID] = true
		if key := [2]types.Hash{a.ID, a.Tx}; !w.reported[key] {
			w.reported[key] = true
			if err := w.onFound(a); err != nil {
				return err
			}
		}
	}
	return nil
}

// inconclusive gives a failed check a different exit code than evidence has. It returns nil if err is nil.
func inconclusive(err error) error {
	if err == nil || errors.Is(err, ethlogs.ErrPruned) { // Only a different endpoint fixes that.
		return err
	}
	return daemon.RuntimeError{Err: fmt.Errorf("cannot rule out evidence against the operator: %w", err)}
}

// slashingsOf returns the slashings of accused on L1 since block *seen, and advances *seen. It can return results
// together with an error.
func slashingsOf(
	ctx context.Context, eth *daemon.Ethereum, accused common.Address, seen *uint64,
) (out []Accusation, err error) {
	head, err := eth.Client.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read L1 head: %w", err)
	}
	contracts := eth.Contracts()
	contracts.Since = max(contracts.Since, *seen)
	slashings, l1Err := slasher.Convictions(ctx, eth.Client, contracts, head.Number.Uint64(), accused)
	// Also advance past pruned logs. A retry cannot bring them back, so they are reported only once.
	if l1Err == nil || errors.Is(l1Err, ethlogs.ErrPruned) {
		*seen = head.Number.Uint64() - min(head.Number.Uint64(), reorgDepth)
	}
	for _, k := range slashings {
		slot := types.Slot{Epoch: types.Epoch(k.Slot.Epoch), Era: types.Era(k.Slot.Era), View: types.View(k.Slot.View),
			Lane: types.Lane(k.Slot.Lane)}
		out = append(out, Accusation{
			ID: k.EvidenceId, Offence: slasher.KindName(k.Kind), Slot: slot.String(), Source: "L1",
			Tx: types.Hash(k.Raw.TxHash), Note: "the operator has been slashed",
		})
	}
	return out, l1Err
}

// watchedNode is a source of evidence.
type watchedNode struct {
	source slasher.Source
	probe  *evidencesource.Probe
}

func watchedNodes(cfg *slasher.Config, domain types.Domain) *failover.Group[watchedNode] {
	var nodes []watchedNode
	for _, n := range cfg.Nodes() {
		nodes = append(nodes, watchedNode{slasher.Node{Node: n}, evidencesource.NewProbe(n.URL, n.Client, domain)})
	}
	return failover.Of(failover.Options{}, nodes, nil) // Each request has the configured timeout.
}

// accusations returns the node's valid evidence against accused. It also returns an error if that may be incomplete,
// because the node is behind or a stake table is not available.
func (n watchedNode) accusations(ctx context.Context, cfg *slasher.Config, eth *daemon.Ethereum,
	accused common.Address) (out []Accusation, incomplete error) {
	cases, err := n.source.Evidence(ctx)
	if err != nil {
		return nil, err
	}
	_, incomplete = n.probe.Age(ctx)
	for _, e := range cases {
		switch j, err := offense.Verify(ctx, cfg, eth, offense.Proof{Single: e}); {
		case err == nil && common.Address(j.Operators[0]) == accused:
			out = append(out, Accusation{ID: j.ID, Offence: j.Offence, Slot: j.Slot, Source: n.source.String(),
				Note: "the evidence is valid, and any slasher can submit it"})
		case incomplete == nil && errors.Is(err, evidencesource.ErrUnverified):
			incomplete = fmt.Errorf("%s: %w", n.source, err)
		}
	}
	return out, incomplete
}

// errCannotWatch marks a poll that could not read Ethereum, or that reached none of the operators.
var errCannotWatch = errors.New("cannot watch for accusations")

// pollError joins the errors of one poll. failed has one error for each operator that did not respond.
func pollError(l1 error, failed []error, operators int) error {
	err := errors.Join(l1, errors.Join(failed...))
	if l1 != nil && !errors.Is(l1, ethlogs.ErrPruned) || operators > 0 && len(failed) == operators {
		return fmt.Errorf("%w: %w", errCannotWatch, err)
	}
	return err
}
