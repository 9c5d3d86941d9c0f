package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/offense"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// accusation is one offense of the watched operator in the output of `slasher watch`.
type accusation struct {
	ID      types.Hash `json:"id"`
	Offence string     `json:"offence"`
	Slot    string     `json:"slot"`
	Source  string     `json:"source"` // An operator's URL, or "L1" if the operator has already been slashed.
	Tx      types.Hash `json:"tx"`
	Note    string     `json:"note"`
}

// reorgDepth is the number of recent L1 blocks that a reorg can still change. Each poll reads them again.
const reorgDepth = 96

// watchOperator warns about evidence against one operator. It queries L1 and all configured operators, because the
// accused operator's own node may not have received the evidence.
func watchOperator(c *cli.Context) error {
	if !common.IsHexAddress(c.String("operator")) {
		return fmt.Errorf("--operator %q is not a valid address", c.String("operator"))
	}
	accused := common.HexToAddress(c.String("operator"))
	if !c.Bool("once") {
		return untilStopped(func(c *cli.Context) error { return runSlasherWatch(c, accused) })(c)
	}
	cfg, eth, err := openSlasher(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	if err := watchAccusations(c, cfg, eth, accused, func(error) {}); err != nil {
		return err
	}
	return inconclusive(eth.Check(c.Context))
}

// inconclusive gives a failed check a different exit code than evidence has. It returns nil if err is nil.
func inconclusive(err error) error {
	if err == nil || errors.Is(err, ethlogs.ErrPruned) { // Only a different endpoint fixes that.
		return err
	}
	return daemon.RuntimeError{Err: fmt.Errorf("cannot rule out evidence against the operator: %w", err)}
}

func runSlasherWatch(c *cli.Context, accused common.Address) error {
	cfg, err := slasher.LoadConfig(c.Path("config"))
	if err != nil {
		return err
	}
	log := daemon.NewLogger(os.Stderr, cfg.LogLevel)
	return runService(c, daemon.KindSlasherWatch, log, func(r *daemon.Runner) error {
		eth, err := daemon.OpenEthereum(c.Context, &cfg.Config, true, log)
		if err != nil {
			return err
		}
		defer eth.Close()
		job := r.AddJob("chain", "poll for evidence", cfg.Poll+health.ChainTimeout)
		r.ServeHealth()
		return watchAccusations(c, cfg, eth, accused, func(err error) {
			if err == nil {
				err = eth.Check(c.Context)
			}
			job.Report(err)
		})
	})
}

// watchAccusations polls for evidence against the operator, and prints each offense once. It passes the health of each
// poll to report.
func watchAccusations(
	c *cli.Context, cfg *slasher.Config, eth *daemon.Ethereum, accused common.Address, report func(error),
) error {
	tick := time.NewTicker(cfg.Poll)
	defer tick.Stop()
	printed, offences := map[string]bool{}, map[types.Hash]bool{} // L1 and several operators can report the same case.
	var seen uint64
	nodes := watchedNodes(cfg, eth.Start.Domain)
	for poll := 1; ; poll++ {
		if poll%daemon.PollsPerAddressCheck == 0 {
			if err := eth.UpdateContracts(c.Context); err != nil {
				eth.Log.Warn().Err(err).Msg("failed to check whether a contract was replaced; check l1_rpc")
			}
		}
		found, l1Err := slashingsOf(c.Context, eth, accused, &seen)
		responses := failover.Poll(c.Context, nodes,
			func(ctx context.Context, n watchedNode) ([]accusation, error) {
				return n.accusations(ctx, cfg, eth, accused)
			})
		var failed []error
		for _, got := range responses {
			if found = append(found, got.Value...); got.Err != nil {
				failed = append(failed, got.Err)
			}
		}
		err := pollError(l1Err, failed, len(responses))
		if err != nil {
			eth.Log.Warn().Err(err).Msg("failed to ask some operators for slashing evidence")
		}
		if errors.Is(err, errCannotWatch) {
			report(err)
		} else {
			report(nil)
		}
		for _, a := range found {
			offences[a.ID] = true
			if key := a.ID.String() + a.Tx.String(); !printed[key] {
				printed[key] = true
				if err := a.print(c, accused); err != nil {
					return err
				}
			}
		}
		if c.Bool("once") {
			if len(found) > 0 {
				return fmt.Errorf("operator %s is accused of %d offenses: stop its node, preserve its disk, and "+
					"check whether its key is in use elsewhere", accused, len(offences))
			}
			return inconclusive(err)
		}
		select {
		case <-c.Context.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (a *accusation) print(c *cli.Context, accused common.Address) error {
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(a)
	}
	_, err := fmt.Fprintf(c.App.Writer, "WARNING: operator %s, %s at slot %s (case %s, from %s): %s\n", accused,
		a.Offence, a.Slot, a.ID, a.Source, a.Note)
	return err
}

// slashingsOf returns the slashings of accused on L1 since block *seen, and advances *seen. It can return results
// together with an error.
func slashingsOf(
	ctx context.Context, eth *daemon.Ethereum, accused common.Address, seen *uint64,
) (out []accusation, err error) {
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
		out = append(out, accusation{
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
	accused common.Address) (out []accusation, incomplete error) {
	cases, err := n.source.Evidence(ctx)
	if err != nil {
		return nil, err
	}
	_, incomplete = n.probe.Age(ctx)
	for _, e := range cases {
		switch j, err := offense.Verify(ctx, cfg, eth, offense.Proof{Single: e}); {
		case err == nil && common.Address(j.Operators[0]) == accused:
			out = append(out, accusation{ID: j.ID, Offence: j.Offence, Slot: j.Slot, Source: n.source.String(),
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
