package devnet

import (
	"context"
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
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/clock"
)

// churnScenario changes the operator set over several epochs.
var churnScenario = scenario{
	enabled: func(c *Config) bool { return c.Churn },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Operators >= 4, "churn: requires at least 4 operators")
		check(!c.DoubleSign, "churn: cannot be combined with --double-sign, which it includes")
	},
	beforeLoad: (*session).awaitJoiner,
	run:        (*session).runChurn,
	finite:     true,
}

// Limits of the churn scenario. While the chain runs, one operator joins, one doubles its stake, one is slashed for
// signing twice, and one leaves. Every change must appear in a later stake table without stalling the chain, and the
// light client must learn the table of every epoch.
const (
	churnEpochs = 5  // minimum number of epochs that the scenario runs
	churnWithin = 40 // number of epochs within which every change must appear
	epochLimit  = 10 * time.Minute
)

// stakeChange is one change to an operator's stake.
type stakeChange struct {
	what     string
	operator int
	epoch    types.Epoch // earliest epoch in which the change is made
	do       func() error
	shows    func(before, after types.Weight) bool
}

// churnChanges returns the changes of the scenario. The last operator is the one that joins, so it is not in the
// genesis stake table.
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

// stableOperators returns clients of the operators that the scenario neither stops nor changes. The load and the checks
// use these.
func (d *Network) stableOperators() []*client.Client {
	if loss := d.hubLoss.Load(); loss != nil {
		return loss.survivors
	}
	if d.cfg.Churn {
		return d.nodes[1 : len(d.nodes)-1]
	}
	if n := d.cfg.offlineCount(); n > 0 {
		return d.nodes[:len(d.nodes)-n]
	}
	if i := d.drained.Load(); i > 0 {
		return slices.Concat(d.nodes[:i-1], d.nodes[i:])
	}
	return d.nodes
}

// runChurn makes each change, and checks that all of them appear in a stake table. It closes joined once the new
// operator is ready to vote.
func (d *session) runChurn(ctx context.Context) error {
	changes := d.churnChanges(ctx, d.group)
	for _, c := range changes {
		if err := d.awaitEpoch(ctx, c.epoch); err != nil {
			return err
		}
		d.events.emit("change", map[string]any{"operator": d.operators[c.operator].name, "what": c.what}, "%s %s",
			d.operators[c.operator].name, c.what)
		if err := c.do(); err != nil {
			return fmt.Errorf("%s %s: %w", d.operators[c.operator].name, c.what, err)
		}
		if c.operator == len(d.operators)-1 {
			close(d.joined)
		}
	}
	first, err := d.tables.Reached(ctx, d.stableOperators()[0], 0)
	if err != nil {
		return err
	}
	status, err := d.stableOperators()[0].Status(ctx)
	if err != nil {
		return err
	}
	for e := max(status.Epoch, churnEpochs); ; e++ {
		if err := d.awaitEpoch(ctx, e); err != nil {
			return err
		}
		now, err := d.tables.Reached(ctx, d.stableOperators()[0], e)
		if err != nil {
			return err
		}
		missing := d.missingChange(changes, first, now)
		if missing == nil {
			break
		}
		if e >= status.Epoch+churnWithin {
			return missing
		}
	}
	if err := d.checkBlockGaps(ctx); err != nil {
		return err
	}
	return d.waitForRoots(ctx)
}

// missingChange returns an error for the first change that the table now does not reflect. If it reflects all of them,
// missingChange prints them.
func (d *Network) missingChange(changes []stakeChange, first, now *committee.Committee) error {
	weight := func(c *committee.Committee, index int) types.Weight {
		if i, ok := c.Index(types.Address(d.l1.Account(accountOperators + index).Address)); ok {
			return c.Member(i).Weight
		}
		return 0
	}
	for _, c := range changes {
		if before, after := weight(first, c.operator), weight(now, c.operator); !c.shows(before, after) {
			return fmt.Errorf("%s %s, but its weight in epoch %d is %d gwei, and was %d gwei before",
				d.operators[c.operator].name,
				c.what, now.Epoch(), after, before)
		}
	}
	for _, c := range changes {
		before, after := weight(first, c.operator), weight(now, c.operator)
		d.events.emit("shown", map[string]any{"operator": d.operators[c.operator].name, "what": c.what,
			"epoch": now.Epoch(), "before_gwei": before, "after_gwei": after},
			"%s %s: weight %d gwei in epoch 0, %d in epoch %d", d.operators[c.operator].name, c.what, before, after,
			now.Epoch())
	}
	return nil
}

// awaitEpoch waits until a stable operator has reached epoch e.
func (d *Network) awaitEpoch(ctx context.Context, e types.Epoch) error {
	if err := waitUntil(ctx, epochLimit, func() (bool, error) {
		s, err := d.stableOperators()[0].Status(ctx)
		return err == nil && s.Epoch >= e, nil
	}); err != nil {
		return fmt.Errorf("epoch %d did not begin: %w", e, err)
	}
	return nil
}

// joinOperator funds and registers an operator, starts its node, and waits until the node is ready to vote.
func (d *Network) joinOperator(ctx context.Context, group *errgroup.Group, index int) error {
	if !d.isValidator(index) {
		if err := d.mintTo(ctx, index, stakeOf(index)); err != nil {
			return err
		}
	}
	if err := d.enrollOperator(ctx, index, stakeOf(index)); err != nil {
		return err
	}
	// A node only trusts finalized L1 state, so its key is unknown until the registration is final.
	if err := d.waitOnChain(ctx, func() (bool, error) {
		_, err := d.readOperator(ctx, types.Address(d.l1.Account(accountOperators+index).Address))
		return err == nil, nil
	}); err != nil {
		return fmt.Errorf("wait for the registration to become final: %w", err)
	}
	s := d.operators[index]
	if d.cfg.Signers {
		d.running[signerName(s.name)] = d.launch(ctx, group, s.signer())
	}
	config := filepath.Join(s.dir, "operator.yaml")
	p := program{s.name, []string{"operator", "run", "--config", config}, func(ctx context.Context) error {
		return daemon.Operator(ctx, config, d.host.Fatal)
	}}
	d.joinSpan.from = time.Now()
	d.running[s.name] = d.launch(ctx, group, p)
	err := d.awaitCaughtUp(ctx, index)
	if err == nil {
		err = clock.Sleep(ctx, s.cfg.Key.Doppelganger)
	}
	d.joinSpan.until = time.Now()
	return err
}

// awaitJoiner delays the load of a churn scenario with unusually short epochs until joined is closed. Under load, those
// epochs would make the new operator a leader while its node still listens for a second instance.
func (d *session) awaitJoiner(ctx context.Context) error {
	if d.cfg.Epoch > 0 && d.cfg.Epoch < churnLoadedEpoch {
		select {
		case <-ctx.Done():
		case <-d.joined:
		}
	}
	return ctx.Err()
}

// awaitCaughtUp waits until an operator has the block that a stable operator reported just before.
func (d *Network) awaitCaughtUp(ctx context.Context, index int) error {
	s := d.operators[index]
	node, err := client.New([]string{"http://" + s.cfg.API.Listen})
	if err != nil {
		return err
	}
	if err := waitUntil(ctx, epochLimit, func() (bool, error) {
		tip, tipErr := d.stableOperators()[0].Height(ctx)
		at, err := node.Height(ctx)
		return tipErr == nil && err == nil && at >= tip, nil
	}); err != nil {
		return fmt.Errorf("wait for %s to catch up: %w", s.name, err)
	}
	return nil
}

// growStake doubles an operator's stake, all of which stays allocated. With the sample's sets, it adds tokens in set 1.
func (d *Network) growStake(ctx context.Context, index int) error {
	if d.hasSampleSets() {
		return d.joinSecondSet(ctx, index, stakeOf(index))
	}
	if err := d.mintTo(ctx, index, stakeOf(index)); err != nil {
		return err
	}
	return d.enrollOperator(ctx, index, new(big.Int).Mul(big.NewInt(2), stakeOf(index)))
}

// leaveSet deregisters an operator. Its node keeps running, because it signs until its last epoch ends, and afterward
// still serves its erasure-coded shares of past payloads.
func (d *Network) leaveSet(ctx context.Context, index int) error {
	o, err := d.newEnrollment(index, stakeOf(index))
	if err != nil {
		return err
	}
	_, err = o.Deregister(ctx, true)
	return err
}

// mintTo mints tokens from an operator's own account, and waits until its balance includes them.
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
	return d.waitOnChain(ctx, func() (bool, error) {
		now, err := balance()
		return err == nil && now.Cmp(before) > 0, err
	})
}

func (d *Network) newEnrollment(index int, stake *big.Int) (*enroll.Operator, error) {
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

// enrollOperator performs the steps that are still missing for an operator to be registered with the given stake. It
// uses the same code as `espresso operator register`.
func (d *Network) enrollOperator(ctx context.Context, index int, stake *big.Int) error {
	if d.isValidator(index) {
		if err := d.restake(ctx, index, stake); err != nil {
			return fmt.Errorf("restake the ETH of %s: %w", d.operators[index].name, err)
		}
	}
	o, err := d.newEnrollment(index, stake)
	if err != nil {
		return err
	}
	steps, err := o.Run(ctx, true)
	if err != nil {
		return fmt.Errorf("register %s: %w", d.operators[index].name, err)
	}
	if len(steps) > 0 {
		address := d.l1.Account(accountOperators + index).Address
		d.events.emit("registered", map[string]any{"operator": address, "steps": len(steps)},
			"%s registered: %s, stake %d, %d steps", d.operators[index].name, address,
			new(big.Int).Div(stake, big.NewInt(1e18)), len(steps))
	}
	return nil
}

// waitForRoots waits until the light client has the stake table of every epoch up to the current one. It returns an
// error if a table differs from the one that the chain proves with its epoch roots, the blocks that fix future stake
// tables.
func (d *Network) waitForRoots(ctx context.Context) error {
	light, err := bindings.NewLightClient(d.deployment.LightClient, d.l1.Client())
	if err != nil {
		return err
	}
	status, err := d.stableOperators()[0].Status(ctx)
	if err != nil {
		return err
	}
	for e := types.Epoch(0); e <= status.Epoch; e++ {
		table, err := d.tables.Reached(ctx, d.stableOperators()[0], e)
		if err != nil {
			return err
		}
		if err := d.waitOnChain(ctx, func() (bool, error) {
			held, err := light.TableOf(&bind.CallOpts{Context: ctx}, uint64(e))
			if err == nil && held != ([32]byte{}) && types.Hash(held) != table.Commitment() {
				return false, fmt.Errorf("the light client has the commitment %x, but the chain proves %s", held,
					table.Commitment())
			}
			return err == nil && held != ([32]byte{}), err
		}); err != nil {
			return fmt.Errorf("check the light client's stake table of epoch %d: %w", e, err)
		}
	}
	d.events.emit("roots", map[string]any{"epochs": status.Epoch + 1},
		"the light client has the stake tables of epochs 0 to %d, and all match the chain's epoch roots", status.Epoch)
	return nil
}
