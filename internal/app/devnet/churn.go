package devnet

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"path/filepath"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// The churn: while the chain runs under load, one operator joins, one doubles its stake, one signs twice and is
// slashed, one leaves. Every change must show in the stake table of a later epoch, no view may be lost over it, and the
// light client must learn every epoch's table.
const (
	churnEpochs = 5  // that must have passed when it ends
	churnWithin = 40 // epochs within which every change must show
	epochLimit  = 10 * time.Minute
)

// stakeChange is one thing that happens to one operator.
type stakeChange struct {
	what     string
	operator int
	epoch    types.Epoch // not before
	do       func() error
	shows    func(before, after types.Weight) bool
}

// churnChanges is the story; the joiner is the last operator, who is not in the genesis table.
func (d *Network) churnChanges(ctx context.Context, group *errgroup.Group) []stakeChange {
	joiner := len(d.operators) - 1
	return []stakeChange{
		{"joins", joiner, 0, func() error { return d.joinOperator(ctx, group, joiner) }, func(b, a types.Weight) bool {
			return b == 0 && a > 0
		}},
		{"doubles its stake", 1, 1, func() error { return d.growStake(ctx, 1) }, func(b, a types.Weight) bool {
			return a == 2*b
		}},
		{"signs twice", joiner - 1, 1, func() error { return d.doubleSign(ctx, joiner-1) },
			func(b, a types.Weight) bool { return a > 0 && a < b }},
		{"leaves", 0, 2, func() error { return d.leaveSet(ctx, 0) }, func(b, a types.Weight) bool {
			return b > 0 && a == 0
		}},
	}
}

// unchangedOperators are the operators to whom nothing happens: users talk to them.
func (d *Network) unchangedOperators() []*client.Client {
	if d.cfg.Churn {
		return d.nodes[1 : len(d.nodes)-1]
	}
	if n := d.cfg.absent(); n > 0 {
		return d.nodes[:len(d.nodes)-n]
	}
	if i := d.drained.Load(); i > 0 {
		return slices.Concat(d.nodes[:i-1], d.nodes[i:])
	}
	return d.nodes
}

// playChurn plays the story and proves it.
func (d *Network) playChurn(ctx context.Context, group *errgroup.Group) error {
	story := d.churnChanges(ctx, group)
	for _, c := range story {
		if err := d.awaitEpoch(ctx, c.epoch); err != nil {
			return err
		}
		d.events.tell("change", map[string]any{"operator": d.operators[c.operator].name, "what": c.what}, "%s %s",
			d.operators[c.operator].name, c.what)
		if err := c.do(); err != nil {
			return fmt.Errorf("%s %s: %w", d.operators[c.operator].name, c.what, err)
		}
	}
	first, err := d.tables.Reached(ctx, d.unchangedOperators()[0], 0)
	if err != nil {
		return err
	}
	status, err := d.unchangedOperators()[0].Status(ctx)
	if err != nil {
		return err
	}
	for e := max(status.Epoch, churnEpochs); ; e++ {
		if err := d.awaitEpoch(ctx, e); err != nil {
			return err
		}
		now, err := d.tables.Reached(ctx, d.unchangedOperators()[0], e)
		if err != nil {
			return err
		}
		missing := d.missingChange(story, first, now)
		if missing == nil {
			break
		}
		if e >= status.Epoch+churnWithin {
			return missing
		}
	}
	if err := d.wantNoGap(ctx); err != nil {
		return err
	}
	return d.waitForRoots(ctx)
}

// missingChange is an error while a change does not show in a table; otherwise all are told.
func (d *Network) missingChange(story []stakeChange, first, now *committee.Committee) error {
	weight := func(c *committee.Committee, index int) types.Weight {
		if i, ok := c.Index(types.Address(d.l1.Account(accountOperators + index).Address)); ok {
			return c.Member(i).Weight
		}
		return 0
	}
	for _, c := range story {
		if before, after := weight(first, c.operator), weight(now, c.operator); !c.shows(before, after) {
			return fmt.Errorf("%s %s, but in epoch %d its weight is %d gwei, %d before", d.operators[c.operator].name,
				c.what, now.Epoch(), after, before)
		}
	}
	for _, c := range story {
		before, after := weight(first, c.operator), weight(now, c.operator)
		d.events.tell("shown", map[string]any{"operator": d.operators[c.operator].name, "what": c.what,
			"epoch": now.Epoch(), "before_gwei": before, "after_gwei": after},
			"%s %s: weight %d gwei in epoch 0, %d in epoch %d", d.operators[c.operator].name, c.what, before, after,
			now.Epoch())
	}
	return nil
}

// awaitEpoch waits until the chain is in an epoch, as an operator that stays sees it.
func (d *Network) awaitEpoch(ctx context.Context, e types.Epoch) error {
	if err := waitUntil(ctx, epochLimit, func() (bool, error) {
		s, err := d.unchangedOperators()[0].Status(ctx)
		return err == nil && s.Epoch >= e, nil
	}); err != nil {
		return fmt.Errorf("epoch %d did not begin: %w", e, err)
	}
	return nil
}

// joinOperator gives the last operator its stake, registers it and starts its node, which catches up from nothing.
func (d *Network) joinOperator(ctx context.Context, group *errgroup.Group, index int) error {
	if err := d.mintTo(ctx, index, stakeOf(index)); err != nil {
		return err
	}
	if err := d.enrolOperator(ctx, index, stakeOf(index)); err != nil {
		return err
	}
	// A node believes finalized L1 alone: before that its key belongs to nobody.
	if err := waitUntil(ctx, d.patience(), func() (bool, error) {
		_, err := d.slashedOf(ctx, types.Address(d.l1.Account(accountOperators+index).Address))
		return err == nil, nil
	}); err != nil {
		return fmt.Errorf("registration not final: %w", err)
	}
	s := d.operators[index]
	config := filepath.Join(s.dir, "operator.yaml")
	p := program{s.name, []string{"operator", "run", "--config", config}, func(ctx context.Context) error {
		return daemon.Operator(ctx, config, d.host.Fatal)
	}}
	d.running[s.name] = d.launch(ctx, group, p)
	return nil
}

// growStake doubles an operator's deposit; all of it stays allocated.
func (d *Network) growStake(ctx context.Context, index int) error {
	if err := d.mintTo(ctx, index, stakeOf(index)); err != nil {
		return err
	}
	return d.enrolOperator(ctx, index, new(big.Int).Mul(big.NewInt(2), stakeOf(index)))
}

// leaveSet takes an operator out of the operator set. Its node goes on: it signs until its last epoch is over, and
// serves its shares after it.
func (d *Network) leaveSet(ctx context.Context, index int) error {
	o, err := d.newEnrolment(index, stakeOf(index))
	if err != nil {
		return err
	}
	_, err = o.Deregister(ctx, true)
	return err
}

// mintTo lets an operator give itself tokens, and waits until it has them.
func (d *Network) mintTo(ctx context.Context, index int, amount *big.Int) error {
	token, err := bindings.NewDevToken(d.deployment.Token, d.l1.Client())
	if err != nil {
		return err
	}
	signer, err := d.l1.Signer(accountOperators + index)
	if err != nil {
		return err
	}
	signer.Context = ctx
	balance := func() (*big.Int, error) {
		return token.BalanceOf(&bind.CallOpts{Context: ctx}, signer.From)
	}
	before, err := balance()
	if err != nil {
		return fmt.Errorf("mint stake: %w", err)
	}
	if _, err := token.Mint(signer, signer.From, amount); err != nil {
		return fmt.Errorf("mint stake: %w", err)
	}
	return waitUntil(ctx, d.patience(), func() (bool, error) {
		now, err := balance()
		return err == nil && now.Cmp(before) > 0, err
	})
}

func (d *Network) newEnrolment(index int, stake *big.Int) (*enroll.Operator, error) {
	s := d.operators[index]
	cfg := enroll.Config{Deployment: d.deployment, Wallet: enroll.FromKey(d.account(accountOperators + index)),
		BLS: s.key, Socket: s.socket, Deposit: stake, Magnitude: enroll.FullMagnitude, MetadataURI: "data:,devnet"}
	if d.isValidator(index) {
		cfg.Deposit, cfg.Strategy = nil, pod.Strategy
	}
	o, err := enroll.New(d.l1.Client(), cfg)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.name, err)
	}
	return o, nil
}

// enrolOperator does whatever is missing until an operator has so much at stake in the operator set, with the code that
// `espresso operator register` runs.
func (d *Network) enrolOperator(ctx context.Context, index int, stake *big.Int) error {
	if d.isValidator(index) {
		if err := d.restake(ctx, index, stake); err != nil {
			return fmt.Errorf("restake the ETH of %s: %w", d.operators[index].name, err)
		}
	}
	o, err := d.newEnrolment(index, stake)
	if err != nil {
		return err
	}
	steps, err := o.Run(ctx, true)
	if err != nil {
		return fmt.Errorf("register %s: %w", d.operators[index].name, err)
	}
	if len(steps) > 0 {
		address := d.l1.Account(accountOperators + index).Address
		d.events.tell("registered", map[string]any{"operator": address, "steps": len(steps)},
			"%s registered: %s, stake %d, %d steps", d.operators[index].name, address,
			new(big.Int).Div(stake, big.NewInt(1e18)), len(steps))
	}
	return nil
}

// wantNoGap: no block came later after the one before it than one view timeout. Who joins, leaves, grows or is slashed
// keeps its node running, so no leader is missing: a dead one costs a timeout and a half, for the leader before it
// broadcasts its certificate after half of one (Rule R3), and then R4's begins. While a thief has an operator's
// connection, what its own node says there is lost, which may cost as much.
func (d *Network) wantNoGap(ctx context.Context) error {
	p, err := d.measurePace(ctx)
	if err != nil {
		return err
	}
	d.events.tell("gap", map[string]any{"longest_ms": p.gap.Milliseconds(), "height": p.at, "blocks": p.tip,
		"lost_views": p.lost, "with_thief_ms": p.theftGap.Milliseconds(),
		"view_timeout_ms": d.cfg.Timeout.Milliseconds()},
		"the longest gap between two of %d blocks was %s, at height %d; %d views had no block; a view timeout is %s",
		p.tip, p.gap, p.at, p.lost, d.cfg.Timeout)
	if p.theftGap > 2*d.cfg.Timeout {
		return fmt.Errorf("no block for %s while a thief had an operator's connection; a view timeout is %s",
			p.theftGap, d.cfg.Timeout)
	}
	if p.gap > d.cfg.Timeout {
		return fmt.Errorf("block %d came %s after the one before it; a view timeout is %s", p.at, p.gap, d.cfg.Timeout)
	}
	return nil
}

// chainPace is how steadily the chain grew: the longest time between two blocks by their timestamps, the height of the
// later one, and the views between blocks that have none.
type chainPace struct {
	gap      time.Duration
	at, tip  types.Height
	lost     types.View
	theftGap time.Duration // the longest while a thief had an operator's connection, which is not in gap
}

func (p *chainPace) take(parent, block *types.Words, theft timeSpan) {
	from, until := time.UnixMilli(int64(parent.Header.TimestampMs)), time.UnixMilli(int64(block.Header.TimestampMs))
	gap := until.Sub(from)
	if theft.overlaps(from, until) {
		p.theftGap = max(p.theftGap, gap)
	} else if gap > p.gap {
		p.gap, p.at = gap, block.Height
	}
}

func (d *Network) measurePace(ctx context.Context) (p chainPace, err error) {
	if p.tip, err = d.unchangedOperators()[0].Height(ctx); err != nil {
		return p, err
	}
	var last types.Words
	done := errors.New("that was the last one")
	err = d.unchangedOperators()[0].Headers(ctx, 1, func(h *schema.Header) error {
		words := h.Words()
		if last.Height > 0 {
			p.take(&last, &words, d.theft)
		}
		if words.Slot.Epoch == last.Slot.Epoch && words.Slot.Era == last.Slot.Era {
			p.lost += words.Slot.View - last.Slot.View - 1
		}
		if last = words; words.Height >= p.tip {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) {
		return p, fmt.Errorf("read headers: %w", err)
	}
	return p, nil
}

// waitForRoots waits until the light client holds the table of every epoch up to the current one, and compares each
// with the one that the chain's roots prove.
func (d *Network) waitForRoots(ctx context.Context) error {
	light, err := bindings.NewLightClient(d.deployment.LightClient, d.l1.Client())
	if err != nil {
		return err
	}
	status, err := d.unchangedOperators()[0].Status(ctx)
	if err != nil {
		return err
	}
	for e := types.Epoch(0); e <= status.Epoch; e++ {
		table, err := d.tables.Reached(ctx, d.unchangedOperators()[0], e)
		if err != nil {
			return err
		}
		if err := waitUntil(ctx, d.patience(), func() (bool, error) {
			held, err := light.TableOf(&bind.CallOpts{Context: ctx}, uint64(e))
			if err == nil && held != ([32]byte{}) && types.Hash(held) != table.Commitment() {
				return false, fmt.Errorf("the light client holds %x, the chain proves %s", held, table.Commitment())
			}
			return err == nil && held != ([32]byte{}), err
		}); err != nil {
			return fmt.Errorf("table of epoch %d on the light client: %w", e, err)
		}
	}
	d.events.tell("roots", map[string]any{"epochs": status.Epoch + 1},
		"the light client holds the tables of epochs 0 to %d, each as the chain's roots prove it", status.Epoch)
	return nil
}
