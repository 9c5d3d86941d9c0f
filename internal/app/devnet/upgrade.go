package devnet

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/rollup"
)

// Defaults of an upgrade.
const (
	upgradeLoad = 100 // transactions a second
	// drain is how long an operator gets no transactions before it is stopped: after a third of a second others hold
	// what it accepted.
	drain = 2 * time.Second
	// nearTip is how many blocks a restarted operator may be behind the others to count as back.
	nearTip = 30
	// upgradeBlockTime makes l1_delay, which is two blocks, longer than the 4 s between two polls of Ethereum by
	// version 0.1.0. Else its operators hold votes for blocks that they have not seen, until the view is lost.
	upgradeBlockTime = 2500 * time.Millisecond
)

// PrepareUpgrade is what an upgrade changes in the defaults.
func (c *Config) PrepareUpgrade() {
	c.Processes, c.Load, c.BlockTime = true, upgradeLoad, max(c.BlockTime, upgradeBlockTime)
}

// startOldRelease lets the older program make the network: its contracts, keys, configuration files and first blocks.
func (c *Config) startOldRelease(ctx context.Context, dir string, say *eventWriter) error {
	if holdsNetwork(dir) {
		return nil
	}
	say.tell("founding", map[string]any{"program": c.UpgradeFrom}, "%s makes the network", c.UpgradeFrom)
	args := []string{"devnet", "--data-dir", dir, "--processes", "--for", "1s", "--operators",
		strconv.Itoa(c.Operators),
		"--epoch-blocks", strconv.FormatUint(c.params().EpochBlocks, 10), "--l1-block-time", c.BlockTime.String(),
		"--l1-port", strconv.Itoa(c.L1Port), "--api-port", strconv.Itoa(c.APIPort), "--view-timeout",
		c.Timeout.String(),
		"--min-block-interval", c.Interval.String(), "--checkpoint-blocks", strconv.FormatUint(c.EveryN, 10),
		"--checkpoint-time", c.EveryT.String(), "--log-level", c.LogLevel}
	if c.Signers {
		args = append(args, "--signers")
	}
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, c.UpgradeFrom, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = &out, &out, ownGroup()
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s %s: %w; it said:\n%s", c.UpgradeFrom, joined(args), err, out.Bytes())
	}
	return nil
}

// absence is when an operator could not lead.
type absence struct {
	operator types.Address
	from, to time.Time
}

// upgrade replaces every program of the older release by this one, one after the other under load. It then announces
// this release, and waits until the network runs its newest protocol, which the older release may run already.
func (d *Network) upgrade(ctx context.Context, group *errgroup.Group) error {
	var before *schema.Status
	if err := waitUntil(ctx, patience, func() (bool, error) {
		var err error
		before, err = d.nodes[0].Status(ctx)
		return err == nil && before.Height > 0, nil
	}); err != nil {
		return fmt.Errorf("read the status of the older release: %w", err)
	}
	for i, s := range d.operators[:d.cfg.Operators] {
		if err := d.replaceOperator(ctx, group, i); err != nil {
			return fmt.Errorf("replace %s: %w", s.name, err)
		}
	}
	for _, name := range []string{"aggregator", "slasher"} {
		d.replace(ctx, group, name)
		d.events.tell("replaced", map[string]any{"program": name}, "%s runs this program", name)
	}
	if err := d.changeProtocol(ctx); err != nil {
		return err
	}
	return d.wantLivingLeaders(ctx, max(before.Upgrade.Protocol, types.ProtocolBase)) // 0.1.0 reports no protocol
}

// replace stops a program and starts this one in its stead.
func (d *Network) replace(ctx context.Context, group *errgroup.Group, name string) {
	old := d.running[name]
	old.stop()
	d.running[name] = d.launch(ctx, group, old.program)
}

// replaceOperator takes an operator out of its users' balancer, replaces its programs, and waits until it is back.
func (d *Network) replaceOperator(ctx context.Context, group *errgroup.Group, i int) error {
	name, node := d.operators[i].name, d.nodes[i]
	d.drained.Store(int32(i) + 1)
	defer d.drained.Store(0)
	if err := clock.Sleep(ctx, drain); err != nil {
		return err
	}
	gone := absence{operator: types.Address(d.l1.Account(accountOperators + i).Address), from: time.Now()}
	if d.cfg.Signers {
		d.replace(ctx, group, signerName(name))
	}
	d.replace(ctx, group, name)
	var last schema.Status
	if err := waitUntil(ctx, patience, func() (bool, error) {
		tip, err := d.unchangedOperators()[0].Height(ctx)
		if err != nil {
			return false, nil
		}
		s, err := node.Status(ctx)
		if err != nil {
			return false, nil
		}
		last = *s
		return s.Upgrade.Speaks == types.ProtocolLatest && s.Height+nearTip >= uint64(tip) && s.Health == "healthy", nil
	}); err != nil {
		return fmt.Errorf("it is at height %d and %s: %w", last.Height, last.Health, err)
	}
	gone.to = time.Now()
	d.absences = append(d.absences, gone)
	d.events.tell("replaced", map[string]any{"program": name, "took_ms": gone.to.Sub(gone.from).Milliseconds(),
		"height": last.Height},
		"%s runs this program, %.1f s after the older one was stopped", name, gone.to.Sub(gone.from).Seconds())
	return nil
}

// changeProtocol announces this release as the AVS's steward, and waits until the network speaks its protocol.
func (d *Network) changeProtocol(ctx context.Context) error {
	avs, err := bindings.NewEspressoAVS(d.deployment.EspressoAVS, d.l1.Client())
	if err != nil {
		return err
	}
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	signer.Context = ctx
	announced := registry.VersionWith(daemon.Version(), types.ProtocolLatest)
	tx, err := avs.AnnounceRelease(signer, announced, types.Keccak([]byte(announced)), uint64(time.Now().Unix()), "")
	if err != nil {
		return fmt.Errorf("announce the release: %w", err)
	}
	if _, err := rollup.Mined(ctx, d.l1.Client(), tx); err != nil {
		return fmt.Errorf("announce the release: %w", err)
	}
	d.events.tell("announced", map[string]any{"release": announced, "tx": tx.Hash()},
		"the steward announced release %s", announced)
	var last schema.Upgrade
	for _, node := range d.nodes {
		if err := waitUntil(ctx, 4*patience, func() (bool, error) {
			s, err := node.Status(ctx)
			if err != nil {
				return false, nil
			}
			last = s.Upgrade
			return last.Protocol == types.ProtocolLatest, nil
		}); err != nil {
			return fmt.Errorf("the network speaks protocol %d, and %d from epoch %d on: %w", last.Protocol, last.Next,
				last.From, err)
		}
	}
	d.events.tell("protocol", map[string]any{"protocol": last.Protocol}, "every operator follows protocol %d",
		last.Protocol)
	return nil
}

// wantLivingLeaders returns an error if a view was lost although its leader was running. It computes the leaders,
// including suspensions, under the protocol that the network ran before the upgrade. That is sufficient because no
// operator is stopped after the protocol changes.
func (d *Network) wantLivingLeaders(ctx context.Context, protocol types.Protocol) error {
	tip, err := d.unchangedOperators()[0].Height(ctx)
	if err != nil {
		return err
	}
	var last types.Words
	var leaders committee.Leaders
	lost := 0
	done := errors.New("that was the last one")
	err = d.unchangedOperators()[0].Headers(ctx, 0, func(h *schema.Header) error {
		words := h.Words()
		table, err := d.tables.Reached(ctx, d.unchangedOperators()[0], words.Slot.Epoch)
		if err != nil {
			return err
		}
		table = table.WithTerms(committee.Terms{Protocol: protocol})
		if words.Slot.Epoch == last.Slot.Epoch && words.Slot.Era == last.Slot.Era {
			for v := last.Slot.View + 1; v < words.Slot.View; v++ {
				lost++
				slot := types.Slot{Epoch: words.Slot.Epoch, Era: words.Slot.Era, View: v}
				leader := table.Operator(leaders.At(table, last.Slot, slot).Of(table, slot))
				if !d.wasStopped(leader, &last, &words) {
					return fmt.Errorf("view %s was lost although its leader %s was running", slot, leader)
				}
			}
		}
		leaders = leaders.Next(table, &last, words.Slot)
		if last = words; words.Height >= tip {
			return done
		}
		return nil
	})
	if !errors.Is(err, done) {
		return fmt.Errorf("read the views of the upgrade: %w", err)
	}
	d.events.tell("views", map[string]any{"lost": lost, "blocks": tip},
		"%d views had no block, each of an operator that was being replaced", lost)
	return nil
}

// wasStopped reports whether an operator was stopped at some time between two blocks.
func (d *Network) wasStopped(operator types.Address, before, after *types.Words) bool {
	from, to := time.UnixMilli(int64(before.Header.TimestampMs)), time.UnixMilli(int64(after.Header.TimestampMs))
	if from.Before(d.resumed) {
		return true // no operator ran between the older release's devnet and this one
	}
	return slices.ContainsFunc(d.absences, func(a absence) bool {
		return a.operator == operator && from.Before(a.to) && to.After(a.from)
	})
}
