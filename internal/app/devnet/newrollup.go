package devnet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/newrollup"
	"github.com/espresso-avs/espresso/rollup"
)

// Delays of the devnet's rollup, in L1 blocks. They are raised if the devnet's timing requires more.
const (
	deadlineBlocks   = 15
	outageBlocks     = 300
	haltOutageBlocks = 20 // with --halt, so that the scenario finishes quickly
	exitBlocks       = 2
	stallBlocks      = 3600
)

// maxAttesters limits the number of attester services, and the gas of each attestation, on a large devnet.
const maxAttesters = 8

// createRollups creates the rollup and the partner rollup that it exchanges ETH with, unless the data directory already
// has a rollup. It uses the code of `espresso rollup new`. An existing rollup keeps its contract and its derivation
// rules.
func (d *Network) createRollups(ctx context.Context) error {
	file := d.path("rollup", rollupGenesis(rollupChain))
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		if err := d.deployRollups(ctx, func(*newrollup.Params) {}); err != nil {
			return fmt.Errorf("create the rollup: %w", err)
		}
	}
	genesis, err := rollup.LoadGenesis(file)
	if err != nil {
		return err
	}
	if d.cfg.Partner && len(genesis.Partners) == 0 {
		return fmt.Errorf("the rollup in %s was created without a partner; use a new --data-dir for --partner", d.dir)
	}
	if t := genesis.Terms; d.cfg.Encrypted != t.Encrypted || d.cfg.FairOrder != t.FairOrder {
		return fmt.Errorf("the rollup in %s was created with --encrypted=%t and --fair-order=%t; pass the same flags, "+
			"or use a new --data-dir", d.dir, t.Encrypted, t.FairOrder)
	}
	d.outageBlocks = genesis.Terms.Silence
	return nil
}

// ensureRollup creates a further rollup unless it exists, and waits until a node can start.
func (d *Network) ensureRollup(ctx context.Context, chain uint64, encrypted bool) error {
	_, err := os.Stat(d.path("rollup", rollupGenesis(chain)))
	if errors.Is(err, fs.ErrNotExist) {
		err = d.deployRollups(ctx, func(p *newrollup.Params) {
			p.Chains = []newrollup.Chain{{ID: chain, Namespace: chain, GenesisFile: rollupGenesis(chain)}}
			p.Encrypted, p.FairOrder = encrypted, false
		})
	}
	if err == nil {
		err = d.awaitFinalHead(ctx) // the node reads the bridge contract at a finalized block
	}
	if err != nil {
		return fmt.Errorf("create the rollup: %w", err)
	}
	return nil
}

// deployRollups creates rollups with the devnet's parameters, after passing those to change.
func (d *Network) deployRollups(ctx context.Context, change func(*newrollup.Params)) error {
	network, err := newrollup.Measure(ctx, d.chain, d.deployment)
	if err != nil {
		return err
	}
	// The network's timing cannot be measured yet, because the aggregator has not started and L1 has only mined blocks
	// in advance. Use the configured timing instead.
	slot := max(d.cfg.BlockTime, time.Second)
	network.SlotSeconds, network.Finality = uint64(slot/time.Second), d.cfg.Finality
	network.CheckpointInterval, network.CheckpointAge = uint64((d.cfg.EveryT+slot-1)/slot), 0
	params := d.rollupParams(&network)
	change(&params)
	plan, err := newrollup.NewPlan(params, network)
	if err != nil {
		return err
	}
	signer := d.signer(accountDeployer)
	if err := errors.Join(os.MkdirAll(d.path("rollup"), 0o700),
		plan.Simulate(ctx, d.l1.Client(), signer.Address)); err != nil {
		return err
	}
	created, err := plan.Deploy(ctx, poster.NewSender(d.l1.Client(), signer, poster.SenderConfig{}))
	if err != nil {
		return err
	}
	return newrollup.WriteGenesis(d.path("rollup"), created)
}

func (d *Network) rollupParams(n *newrollup.Network) newrollup.Params {
	admin := d.l1.Account(accountDeployer).Address
	p := newrollup.Params{Guardian: admin, FeeRecipient: admin, TestBalances: map[common.Address]*big.Int{}}
	p.Encrypted, p.FairOrder = d.cfg.Encrypted, d.cfg.FairOrder
	for _, id := range d.rollupChains() {
		p.Chains = append(p.Chains, newrollup.Chain{ID: id, Namespace: id, GenesisFile: rollupGenesis(id)})
	}
	for i := range d.attesterCount() {
		p.Attesters = append(p.Attesters, d.l1.Account(accountOperators+i).Address)
	}
	for i := accountSpare; i < accountOperators; i++ {
		p.TestBalances[d.l1.Account(i).Address] = devl1.Balance
	}
	for _, a := range testAccounts {
		p.TestBalances[a.Address] = devl1.Balance
	}
	outage := min(outageBlocks, n.SlashableWindow)
	if d.cfg.Halt {
		outage = haltOutageBlocks
	}
	p.Delays = newrollup.Delays{
		Deadline:   n.Duration(deadlineBlocks),
		Outage:     n.Duration(outage),
		Exit:       n.Duration(exitBlocks),
		Stall:      n.Duration(stallBlocks),
		RaiseToMin: true,
	}
	return p
}

// attesterCount returns the number of operators that report the rollup's state roots to its bridge. They are the
// operators with the lowest indexes.
func (d *Network) attesterCount() int { return min(d.cfg.Operators, maxAttesters) }
