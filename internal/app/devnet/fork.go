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
	"golang.org/x/sync/errgroup"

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

// The fork: seven operators, of whom three have more than a third of the stake and run each key twice, from two
// records: what docs/operator.md warns of. The network is divided, so that each half of the honest ones sees one of
// each pair of twins, and both halves have a quorum. Nothing in the product can do this: a thief copies a key file and
// makes a second vault.
const (
	forkOperators   = 7
	firstOther      = 2 // operators 0 and 1: the side that L1 hears of, and that goes on
	firstForged     = 4 // operators 2 and 3: the other side; the rest is forged
	blocksAfterFork = 12
)

// SpeedUpFork is what a fork changes in the defaults, to be short: it needs two epochs to end, and the views of leaders
// on the other side time out.
func (c *Config) SpeedUpFork() {
	c.Operators, c.Epoch, c.Timeout = forkOperators, 24, time.Second
}

// partition is who sees whom. Nodes find each other by the sockets that L1 shows; each is shown those of its side.
type partition struct {
	d           *Network
	forgedTwins []*Operator // of the forged operators, in order
	healed      atomic.Bool
}

// socketOf is where a node of one side finds an operator.
func (v *partition) socketOf(otherSide bool, to types.Address) string {
	for i, s := range v.d.operators {
		switch {
		case types.Address(v.d.l1.Account(accountOperators+i).Address) != to:
		case i >= firstForged && otherSide:
			return v.forgedTwins[i-firstForged].socket
		case i >= firstForged, v.healed.Load(), otherSide == (i >= firstOther):
			return s.socket
		default:
			return "127.0.0.1:1" // nobody listens there
		}
	}
	return ""
}

// partitionedL1 is L1 as a node of one side sees it: only where the operators listen is another matter.
type partitionedL1 struct {
	operator.Ethereum
	socketOf func(types.Address) string
}

// Table is the operator set with the side's sockets.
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

// partitionNetwork makes the twins and lets every operator run on its side.
func (d *Network) partitionNetwork(programs []program) ([]program, error) {
	v := &partition{d: d}
	d.partition = v
	for i, s := range d.operators {
		at := slices.IndexFunc(programs, func(p program) bool { return p.name == s.name })
		programs[at].run = func(ctx context.Context) error {
			return v.runNode(ctx, s, !v.healed.Load() && i >= firstOther && i < firstForged)
		}
	}
	for _, s := range d.operators[firstForged:] {
		t, err := d.newTwin(s)
		if err != nil {
			return nil, fmt.Errorf("twin of %s: %w", s.name, err)
		}
		v.forgedTwins = append(v.forgedTwins, t)
		programs = append(programs, program{name: t.name, run: func(ctx context.Context) error {
			return v.runNode(ctx, t, true)
		}})
	}
	// L1 hears of one side.
	file := d.path("aggregator", "aggregator.yaml")
	c, err := aggregator.LoadConfig(file)
	if err != nil {
		return nil, err
	}
	c.Operators = d.urls()[:firstOther]
	return programs, writeYAML(file, c)
}

// newTwin is a second operator with the same key and an empty record.
func (d *Network) newTwin(s *Operator) (*Operator, error) {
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

// runNode is `espresso operator run` on one side. A node that hears its twin stops, as it should; a thief starts it
// again.
func (v *partition) runNode(ctx context.Context, s *Operator, otherSide bool) error {
	log := daemon.NewLogger(os.Stderr, s.cfg.LogLevel).With().Str("node", s.name).Logger()
	for {
		err := v.runNodeOnce(ctx, s, otherSide, log)
		var heard *doppelganger.Sighting
		if !errors.As(err, &heard) {
			return err
		}
	}
}

func (v *partition) runNodeOnce(ctx context.Context, s *Operator, otherSide bool,
	log zerolog.Logger) (err error) {
	signer, err := daemon.OpenSigner(ctx, &s.cfg, v.d.deployment.Domain(), log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, signer.Close()) }()
	begin, err := daemon.AwaitStart(ctx, v.d.chain, v.d.deployment, log)
	if err != nil {
		return err
	}
	start, err := operator.FromRegistry(begin)
	if err != nil {
		return err
	}
	l1 := partitionedL1{operator.NewEthereum(v.d.chain, v.d.deployment), func(to types.Address) string {
		return v.socketOf(otherSide, to)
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

// playFork waits until both sides have decided different chains, and shows how that ends: everybody forged is convicted
// and loses everything, the chain that L1 knows goes on without them, and the honest ones of the other side are back on
// it.
func (d *Network) playFork(ctx context.Context, group *errgroup.Group) error {
	if err := d.waitForConviction(ctx); err != nil {
		return err
	}
	// The other side has nothing to add. Its honest operators keep their vaults and forget its chain; they come back
	// when the epoch that they signed in is over.
	for _, s := range slices.Concat(d.operators[firstOther:firstForged], d.partition.forgedTwins) {
		d.running[s.name].stop()
	}
	if err := d.waitForSlashes(ctx); err != nil {
		return err
	}
	if err := d.awaitEpoch(ctx, 1); err != nil {
		return err
	}
	d.partition.healed.Store(true)
	for _, s := range d.operators[firstOther:firstForged] {
		if err := os.RemoveAll(filepath.Join(s.cfg.DataDir, "store")); err != nil {
			return fmt.Errorf("forget the other chain: %w", err)
		}
		d.running[s.name] = d.launch(ctx, group, d.running[s.name].program)
	}
	d.events.tell("healed", nil,
		"the network is whole again; %s and %s forget their chain, keep their vaults, and follow the others",
		d.operators[firstOther].name, d.operators[firstOther+1].name)
	without, err := d.waitForCleanTable(ctx)
	if err != nil {
		return err
	}
	for _, s := range d.operators[firstForged:] {
		d.running[s.name].stop()
	}
	if err := d.wantHonestChain(ctx, without); err != nil {
		return err
	}
	return d.waitForRoots(ctx)
}

// forgedOperators are the operators whose keys run twice.
func (d *Network) forgedOperators() []types.Address {
	var out []types.Address
	for i := firstForged; i < forkOperators; i++ {
		out = append(out, types.Address(d.l1.Account(accountOperators+i).Address))
	}
	return out
}

// waitForConviction waits until the slasher has a case that names all of them, and nobody else, for a fork.
func (d *Network) waitForConviction(ctx context.Context) error {
	table, err := d.tables.Reached(ctx, d.nodes[0], 0)
	if err != nil {
		return err
	}
	want := types.Bitmap{}
	for _, o := range d.forgedOperators() {
		i, _ := table.Index(o)
		want = want.With(i)
	}
	return waitUntil(ctx, d.patience(), func() (bool, error) {
		stored, err := cases.Read(d.path("slasher", "data", "docket"))
		if err != nil {
			return false, nil // not there yet
		}
		for _, c := range stored {
			if !evidence.IsJoint(c.Evidence) {
				continue
			}
			j, err := evidence.DecodeJoint(c.Evidence)
			if err != nil {
				return false, err
			}
			if j.Kind() != evidence.Fork || !slices.Equal(j.Guilty(), want) {
				continue
			}
			b := j.Branches
			d.events.tell("fork", map[string]any{"height": b[0].Height, "one": b[0].Block, "other": b[1].Block,
				"guilty": d.forgedOperators(), "case": c.ID},
				"a fork: blocks %s and %s of height %d are both final; the certificates name the three who signed both",
				b[0].Block.Short(), b[1].Block.Short(), b[0].Height)
			return true, nil
		}
		return false, nil
	})
}

// waitForSlashes waits until AllocationManager has taken everything from the forged operators, and sees that nobody
// else lost anything.
func (d *Network) waitForSlashes(ctx context.Context) error {
	forged := d.forgedOperators()
	if err := waitUntil(ctx, d.patience(), func() (bool, error) {
		at, err := d.chain.Finalized(ctx)
		if err != nil {
			return false, nil // L1 between two blocks
		}
		list, err := registry.Operators(ctx, d.chain, d.deployment, at)
		if err != nil {
			return false, nil
		}
		left := 0
		for i := range list {
			guilty, part := slices.Contains(forged, list[i].Address), slashedPart(&list[i])
			if !guilty && part > 0 {
				return false, fmt.Errorf("honest operator %s lost %.0f %%", list[i].Address, 100*part)
			}
			if guilty && part < 1 {
				left++
			}
		}
		return left == 0, nil
	}); err != nil {
		return fmt.Errorf("not everything was taken: %w", err)
	}
	d.events.tell("slashed", map[string]any{"operators": forged, "part": 1.0},
		"all stake of %s, %s and %s is slashed, nobody else's", forged[0], forged[1], forged[2])
	return nil
}

// waitForCleanTable waits for the first epoch whose table has none of the forged.
func (d *Network) waitForCleanTable(ctx context.Context) (*committee.Committee, error) {
	forged := d.forgedOperators()
	for e := types.Epoch(2); ; e++ {
		if err := d.awaitEpoch(ctx, e); err != nil {
			return nil, err
		}
		table, err := d.tables.Reached(ctx, d.nodes[0], e)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(forged, func(o types.Address) bool { _, in := table.Index(o); return in }) {
			d.events.tell("table", map[string]any{"epoch": e, "operators": table.N()},
				"epoch %d has a table of %d operators: the forged ones are gone", e, table.N())
			return table, nil
		}
	}
}

// wantHonestChain sees the chain grow without the forged, and all honest operators on it.
func (d *Network) wantHonestChain(ctx context.Context, table *committee.Committee) error {
	from, err := d.nodes[0].Height(ctx)
	if err != nil {
		return err
	}
	var blocks []schema.BlockHash
	for _, node := range d.nodes[:firstForged] {
		var h *schema.Header
		if err := waitUntil(ctx, d.patience(), func() (bool, error) {
			h, err = node.Header(ctx, from+blocksAfterFork)
			return err == nil, nil
		}); err != nil {
			return fmt.Errorf("the chain does not go on without the forged: %w", err)
		}
		words := h.Words()
		blocks = append(blocks, schema.BlockHash(words.Hash()))
	}
	if len(slices.Compact(blocks)) != 1 {
		return fmt.Errorf("honest operators differ at height %d", from+blocksAfterFork)
	}
	d.events.tell("goes_on", map[string]any{"from": from, "to": from + blocksAfterFork, "epoch": table.Epoch()},
		"the four honest operators go on together: height %d to %d, one chain", from, from+blocksAfterFork)
	return nil
}
