package devnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// forkScenario lets three of seven operators fork the chain.
var forkScenario = scenario{
	enabled: func(c *Config) bool { return c.Fork },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Operators == forkOperators,
			"fork: requires 7 operators: two honest ones on each side, and three Byzantine ones")
		check(!c.Processes && !c.Churn && !c.DoubleSign && c.Load == 0 && c.For == 0,
			"fork: cannot be combined with --processes, --churn, --double-sign, --load or --for")
	},
	alone: (*session).runFork,
}

// These constants assign the roles in the fork scenario. Three of seven operators are Byzantine and hold more than one
// third of the stake. Each of them runs two nodes with the same key and separate slashing protection, which
// docs/operators/operator.md warns against. The network is partitioned so that each half of the honest operators sees
// one node of each pair, and both halves have a quorum.
const (
	forkOperators   = 7
	firstIsolated   = 2 // operators 0 and 1 are on the side whose checkpoints reach L1
	firstByzantine  = 4 // operators 2 and 3 are on the isolated side, and the rest are Byzantine
	blocksAfterFork = 12
)

// SpeedUpFork changes the defaults so that the fork scenario finishes quickly. It needs two epochs, in which the views
// of the leaders on the other side time out.
func (c *Config) SpeedUpFork() {
	c.Operators, c.Epoch, c.Timeout = forkOperators, 24, time.Second
}

// partition splits the network in two. Nodes find each other through the sockets registered on L1, so it shows each
// node only the sockets of its own side.
type partition struct {
	d          *Network
	duplicates []*Operator // the second node of each Byzantine operator, in order
	healed     atomic.Bool
}

// socketOf returns the address at which a node on the given side reaches an operator.
func (p *partition) socketOf(otherSide bool, to types.Address) string {
	for i, s := range p.d.operators {
		switch {
		case types.Address(p.d.l1.Account(accountOperators+i).Address) != to:
		case i >= firstByzantine && otherSide:
			return p.duplicates[i-firstByzantine].socket
		case i >= firstByzantine, p.healed.Load(), otherSide == (i >= firstIsolated):
			return s.socket
		default:
			return "127.0.0.1:1" // unreachable
		}
	}
	return ""
}

// partitionedL1 is L1 as one side of the partition sees it. Only the operators' sockets differ from the real L1.
type partitionedL1 struct {
	operator.Ethereum
	socketOf func(types.Address) string
}

// Table returns the operator set with the sockets of this side.
func (l partitionedL1) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	members, _, err := l.Ethereum.Table(ctx, at)
	return members, l.sockets(members), err
}

func (l partitionedL1) sockets(members []committee.Member) []string {
	out := make([]string, len(members))
	for i, m := range members {
		out[i] = l.socketOf(m.Operator)
	}
	return out
}

// partitionNetwork adds the duplicate nodes to programs, and makes every operator run on its side of the partition.
func (d *Network) partitionNetwork(programs []program) ([]program, error) {
	v := &partition{d: d}
	d.partition = v
	for i, s := range d.operators {
		at := slices.IndexFunc(programs, func(p program) bool { return p.name == s.name })
		programs[at].run = func(ctx context.Context) error {
			return v.runNode(ctx, s, !v.healed.Load() && i >= firstIsolated && i < firstByzantine)
		}
	}
	for _, s := range d.operators[firstByzantine:] {
		t, err := d.newDuplicate(s)
		if err != nil {
			return nil, fmt.Errorf("create the duplicate of %s: %w", s.name, err)
		}
		v.duplicates = append(v.duplicates, t)
		programs = append(programs, program{name: t.name, run: func(ctx context.Context) error {
			return v.runNode(ctx, t, true)
		}})
	}
	// The aggregator only posts the checkpoints of one side.
	file := d.path("aggregator", "aggregator.yaml")
	c, err := aggregator.LoadConfig(file)
	if err != nil {
		return nil, err
	}
	c.Operators = d.urls()[:firstIsolated]
	return programs, writeYAML(file, c)
}

// newDuplicate creates a second node with the same key as s, but without its record of what it has signed.
func (d *Network) newDuplicate(s *Operator) (*Operator, error) {
	t := &Operator{name: s.name + "-twin", dir: d.path(s.name + "-twin"), key: s.key}
	if err := os.MkdirAll(t.dir, 0o700); err != nil {
		return nil, err
	}
	for _, name := range []string{"bls.json", "bls.password"} {
		b, err := os.ReadFile(filepath.Join(s.dir, name))
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(t.dir, name), b, 0o600); err != nil {
			return nil, err
		}
	}
	if err := vault.Init(filepath.Join(t.dir, "data", "vault"), t.key, d.deployment.Domain()); err != nil {
		return nil, err
	}
	api, err := p2p.Loopback()
	if err != nil {
		return nil, err
	}
	if t.socket, err = p2p.Loopback(); err != nil {
		return nil, err
	}
	return t, t.configure(d, api)
}

// runNode runs an operator on one side of the partition. A node stops when it detects another node that signs with its
// key, so runNode restarts it as an attacker would.
func (p *partition) runNode(ctx context.Context, s *Operator, otherSide bool) error {
	log := daemon.NewLogger(os.Stderr, s.cfg.LogLevel).With().Str("node", s.name).Logger()
	for {
		err := p.runNodeOnce(ctx, s, otherSide, log)
		var heard *doppelganger.Sighting
		if !errors.As(err, &heard) {
			return err
		}
	}
}

func (p *partition) runNodeOnce(ctx context.Context, s *Operator, otherSide bool,
	log zerolog.Logger) (err error) {
	signer, err := daemon.OpenSigner(ctx, &s.cfg, p.d.deployment.Domain(), log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, signer.Close()) }()
	begin, err := daemon.AwaitStart(ctx, p.d.chain, p.d.deployment, log)
	if err != nil {
		return err
	}
	start, err := operator.FromRegistry(begin)
	if err != nil {
		return err
	}
	l1 := partitionedL1{operator.NewEthereum(p.d.chain, p.d.deployment), func(to types.Address) string {
		return p.socketOf(otherSide, to)
	}}
	start.Sockets = l1.sockets(begin.Table)
	node, err := operator.New(s.cfg, operator.Dependencies{Start: start, L1: l1, Members: begin.Table, Keeper: signer,
		Version: daemon.Version(),
		Now:     time.Now, Log: log, Unasked: true})
	if err != nil {
		return err
	}
	return node.Run(ctx)
}

// runFork waits until the two sides have finalized different chains. It then checks that the Byzantine operators lose
// all their stake, that the chain known to L1 continues without them, and that the isolated honest operators rejoin it.
func (d *session) runFork(ctx context.Context) error {
	if err := d.waitForForkEvidence(ctx); err != nil {
		return err
	}
	// Stop the isolated side of the partition. Its honest operators keep their slashing protection records and delete
	// their chain. They restart after the epoch in which they signed has ended.
	for _, s := range slices.Concat(d.operators[firstIsolated:firstByzantine], d.partition.duplicates) {
		d.running[s.name].stop()
	}
	if err := d.waitForSlashes(ctx); err != nil {
		return err
	}
	if err := d.awaitEpoch(ctx, 1); err != nil {
		return err
	}
	d.partition.healed.Store(true)
	for _, s := range d.operators[firstIsolated:firstByzantine] {
		if err := os.RemoveAll(filepath.Join(s.cfg.DataDir, "store")); err != nil {
			return fmt.Errorf("delete the isolated side's chain: %w", err)
		}
		d.running[s.name] = d.launch(ctx, d.group, d.running[s.name].program)
	}
	d.events.emit("healed", nil,
		"the partition has ended; %s and %s deleted their chain, kept their safety records, and sync from the others",
		d.operators[firstIsolated].name, d.operators[firstIsolated+1].name)
	without, err := d.waitForCleanTable(ctx)
	if err != nil {
		return err
	}
	for _, s := range d.operators[firstByzantine:] {
		d.running[s.name].stop()
	}
	if err := d.checkHonestChain(ctx, without); err != nil {
		return err
	}
	return d.waitForRoots(ctx)
}

// byzantineOperators returns the operators whose keys run on two nodes.
func (d *Network) byzantineOperators() []types.Address {
	var out []types.Address
	for i := firstByzantine; i < forkOperators; i++ {
		out = append(out, types.Address(d.l1.Account(accountOperators+i).Address))
	}
	return out
}

// waitForForkEvidence waits until the two sides have decided different blocks, and the slasher has fork evidence
// against exactly the Byzantine operators.
func (d *Network) waitForForkEvidence(ctx context.Context) error {
	table, err := d.tables.Reached(ctx, d.nodes[0], 0)
	if err != nil {
		return err
	}
	height, blocks, err := d.waitForDivergence(ctx)
	if err != nil {
		return err
	}
	want := types.Bitmap{}
	for _, o := range d.byzantineOperators() {
		i, _ := table.Index(o)
		want = want.With(i)
	}
	return d.waitOnChain(ctx, func() (bool, error) {
		stored, err := cases.Read(d.path("slasher", "data", "docket"))
		if err != nil {
			return false, nil // the slasher has not created its store yet
		}
		var offenders types.Bitmap // The groups of a timeout certificate are separate cases.
		for _, c := range stored {
			j, err := evidence.DecodeJoint(c.Evidence)
			if err != nil || j.Kind() != evidence.Fork {
				continue
			}
			for i := range j.Guilty().All() {
				offenders = offenders.With(i)
			}
			if slices.Equal(offenders, want) {
				d.events.emit("fork", map[string]any{"height": height, "one": blocks[0], "other": blocks[1],
					"guilty": d.byzantineOperators(), "case": c.ID},
					"fork: blocks %s and %s at height %d are both final, and three operators with more than one "+
						"third of the stake have contradicted a quorum certificate",
					blocks[0].Short(), blocks[1].Short(), height)
				return true, nil
			}
		}
		return false, nil
	})
}

// waitForDivergence returns the first height at which the two sides have decided different blocks, and their hashes.
func (d *Network) waitForDivergence(ctx context.Context) (height types.Height, blocks [2]types.Hash, err error) {
	for blocks[0] == blocks[1] && err == nil {
		height++
		err = d.waitOnChain(ctx, func() (bool, error) {
			for side := range blocks {
				header, err := d.nodes[side*firstIsolated].Header(ctx, height)
				if err != nil {
					return false, nil // the block is not decided yet
				}
				words := header.Words()
				blocks[side] = words.Hash()
			}
			return true, nil
		})
	}
	return height, blocks, err
}

// waitForSlashes waits until the Byzantine operators have lost all their stake. It returns an error if an honest
// operator was slashed.
func (d *Network) waitForSlashes(ctx context.Context) error {
	byzantine := d.byzantineOperators()
	if err := d.waitOnChain(ctx, func() (bool, error) {
		at, err := d.chain.Finalized(ctx)
		if err != nil {
			return false, nil // retry after the next L1 block
		}
		list, err := registry.Operators(ctx, d.chain, d.deployment, at)
		if err != nil {
			return false, nil
		}
		left := 0
		for i := range list {
			offender, part := slices.Contains(byzantine, list[i].Address), slashedPart(&list[i])
			if !offender && part > 0 {
				return false, fmt.Errorf("honest operator %s lost %.0f %%", list[i].Address, 100*part)
			}
			if offender && part < 1 {
				left++
			}
		}
		return left == 0, nil
	}); err != nil {
		return fmt.Errorf("wait for the Byzantine operators to be slashed: %w", err)
	}
	d.events.emit("slashed", map[string]any{"operators": byzantine, "part": 1.0},
		"%s, %s and %s lost all their stake, and no other operator was slashed", byzantine[0], byzantine[1],
		byzantine[2])
	return nil
}

// waitForCleanTable waits for the first stake table without a Byzantine operator, and returns it.
func (d *Network) waitForCleanTable(ctx context.Context) (*committee.Committee, error) {
	byzantine := d.byzantineOperators()
	for e := types.Epoch(2); ; e++ {
		if err := d.awaitEpoch(ctx, e); err != nil {
			return nil, err
		}
		table, err := d.tables.Reached(ctx, d.nodes[0], e)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(byzantine, func(o types.Address) bool { _, in := table.Index(o); return in }) {
			d.events.emit("table", map[string]any{"epoch": e, "operators": table.N()},
				"the stake table of epoch %d has %d operators, and none of the Byzantine ones", e, table.N())
			return table, nil
		}
	}
}

// checkHonestChain checks that the chain grows without the Byzantine operators, and that all honest operators agree on
// it.
func (d *Network) checkHonestChain(ctx context.Context, table *committee.Committee) error {
	from, err := d.nodes[0].Height(ctx)
	if err != nil {
		return err
	}
	var blocks []schema.BlockHash
	for _, node := range d.nodes[:firstByzantine] {
		var h *schema.Header
		if err := d.waitOnChain(ctx, func() (bool, error) {
			h, err = node.Header(ctx, from+blocksAfterFork)
			return err == nil, nil
		}); err != nil {
			return fmt.Errorf("the chain does not continue without the Byzantine operators: %w", err)
		}
		words := h.Words()
		blocks = append(blocks, schema.BlockHash(words.Hash()))
	}
	if len(slices.Compact(blocks)) != 1 {
		return fmt.Errorf("honest operators differ at height %d", from+blocksAfterFork)
	}
	d.events.emit("goes_on", map[string]any{"from": from, "to": from + blocksAfterFork, "epoch": table.Epoch()},
		"the four honest operators continue on one chain, from height %d to %d", from, from+blocksAfterFork)
	return nil
}
