package devnet

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/rollup"
)

// upgradeScenario upgrades a network that an older release started.
var upgradeScenario = scenario{
	enabled: func(c *Config) bool { return c.UpgradeFrom != "" },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Processes && c.Operators >= 4,
			"upgrade-from: requires --processes, and at least 4 operators "+
				"so that the chain continues while one restarts")
		check(!c.Churn && !c.DoubleSign && !c.Fork && !c.Bribed && !c.Market && !c.Cocoa &&
			c.KillEvery == 0 && c.Kill == "",
			"upgrade-from: cannot be combined with --churn, --double-sign, --fork, --bribed-leaders, "+
				"--market, --cocoa, --kill or --kill-every")
		check(c.Builder == "" && c.DataPrice == 0, "builder, data-price: cannot be combined with --upgrade-from")
	},
	run:    (*session).upgrade,
	finite: true,
}

// Settings of the upgrade scenario.
const (
	upgradeLoad = 100 // transactions per second
	// drain is the time within which the submissions to an operator end, once it gets no new ones.
	drain = 2 * time.Second
	// nearTip is the number of blocks that a restarted operator may be behind and still count as recovered.
	nearTip = 30
	// upgradeBlockTime makes l1_delay, which is two blocks, longer than the 4 s at which version 0.1.0 polls Ethereum.
	// Otherwise its operators delay their votes for unseen L1 blocks until the view times out.
	upgradeBlockTime = 2500 * time.Millisecond
)

// PrepareUpgrade changes the defaults to those of the upgrade scenario. With hubs, the network is slower, so that two
// cores can run its processes.
func (c *Config) PrepareUpgrade() {
	c.Processes, c.Load, c.BlockTime = true, upgradeLoad, max(c.BlockTime, upgradeBlockTime)
	if c.Hubs {
		c.Load, c.Timeout = upgradeHubsLoad, max(c.Timeout, upgradeHubsTimeout)
		c.Interval = max(c.Interval, upgradeHubsInterval)
	}
}

// startOldRelease runs the older binary to create the contracts, keys, configuration files and first blocks, unless dir
// already has a devnet.
func (c *Config) startOldRelease(ctx context.Context, dir string, events *eventWriter) error {
	if containsNetwork(dir) {
		return nil
	}
	events.emit("founding", map[string]any{"program": c.UpgradeFrom}, "creating the network with %s", c.UpgradeFrom)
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
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = &out, &out, newProcessGroup()
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 10 * time.Second
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s %s: %w; its output was:\n%s", c.UpgradeFrom, commandLine(args), err, out.Bytes())
	}
	return nil
}

// downtime is the interval in which an operator was stopped for its upgrade.
type downtime struct {
	operator types.Address
	from, to time.Time
}

// upgrade replaces the older release's programs with this binary, one at a time and under load. It then announces this
// release, and waits until the network runs the newest protocol that its contracts allow. With --hubs, it only
// replaces the operators, and then selects hubs.
func (d *session) upgrade(ctx context.Context) error {
	var before *schema.Status
	if err := waitUntil(ctx, waitTimeout, func() (bool, error) {
		var err error
		before, err = d.nodes[0].Status(ctx)
		return err == nil && before.Height > 0, nil
	}); err != nil {
		return fmt.Errorf("read the status of the older release: %w", err)
	}
	if err := d.startOldFullNodes(ctx); err != nil {
		return err
	}
	for i, s := range d.operators[:d.cfg.Operators] {
		if err := d.replaceOperator(ctx, d.group, i); err != nil {
			return fmt.Errorf("replace %s: %w", s.name, err)
		}
	}
	protocol := max(before.Upgrade.Protocol, types.ProtocolBase) // 0.1.0 reports no protocol
	if d.cfg.Hubs {
		if err := d.checkLostViews(ctx, protocol); err != nil {
			return err
		}
		return d.upgradeToHubs(ctx)
	}
	for _, name := range []string{"aggregator", "slasher"} {
		d.replace(ctx, d.group, name)
		d.events.emit("replaced", map[string]any{"program": name}, "%s now runs this release", name)
	}
	if err := d.changeProtocol(ctx); err != nil {
		return err
	}
	return d.checkLostViews(ctx, protocol)
}

// replace stops a program and restarts it with this binary.
func (d *Network) replace(ctx context.Context, group *errgroup.Group, name string) {
	old := d.running[name]
	old.stop()
	d.running[name] = d.launch(ctx, group, old.program)
}

// replaceOperator upgrades an operator, and records how long it was stopped.
func (d *session) replaceOperator(ctx context.Context, group *errgroup.Group, i int) error {
	gone, status, err := d.restartOperator(ctx, group, i)
	if err != nil {
		return err
	}
	d.downtimes = append(d.downtimes, gone)
	name, took := d.operators[i].name, gone.to.Sub(gone.from)
	d.events.emit("replaced", map[string]any{"program": name, "took_ms": took.Milliseconds(), "height": status.Height},
		"%s now runs this release, %.1f s after the older one was stopped", name, took.Seconds())
	return nil
}

// restartOperator stops sending transactions to an operator, and waits until its pending ones are decided, as
// docs/running/upgrading.md requires. It then restarts its programs with this binary, and waits until it has recovered.
func (d *session) restartOperator(ctx context.Context, group *errgroup.Group,
	i int) (gone downtime, last schema.Status, _ error) {
	name, node := d.operators[i].name, d.nodes[i]
	d.drained.Store(int32(i) + 1)
	defer d.drained.Store(0)
	if err := clock.Sleep(ctx, drain); err != nil {
		return gone, last, err
	}
	for _, tx := range d.load.acceptedBy(node) {
		if _, err := d.nodes[0].Decided(ctx, tx, waitTimeout); err != nil { // The archive finds old ones too.
			return gone, last, fmt.Errorf("wait for its transaction %s: %w", tx, err)
		}
	}
	gone = downtime{operator: types.Address(d.l1.Account(accountOperators + i).Address), from: time.Now()}
	if d.cfg.Signers {
		d.replace(ctx, group, signerName(name))
	}
	d.replace(ctx, group, name)
	if err := waitUntil(ctx, waitTimeout, func() (bool, error) {
		tip, err := d.stableOperators()[0].Height(ctx)
		if err != nil {
			return false, nil
		}
		s, err := node.Status(ctx)
		if err != nil {
			return false, nil
		}
		last = *s
		return s.Upgrade.Speaks >= types.ProtocolLatest && s.Height+nearTip >= uint64(tip) && s.Health == "healthy", nil
	}); err != nil {
		return gone, last, fmt.Errorf("the node is at height %d, and its health is %q: %w", last.Height, last.Health,
			err)
	}
	gone.to = time.Now()
	return gone, last, nil
}

// newestProtocol returns the newest protocol that the network can activate without replacing its slasher contract.
func (d *Network) newestProtocol(ctx context.Context) (types.Protocol, error) {
	opts := &bind.CallOpts{Context: ctx}
	slasher, err := d.deployment.CurrentSlasher(opts, d.l1.Client())
	if err != nil {
		return 0, err
	}
	if current, err := deploy.HasAuditor(opts, d.l1.Client(), slasher); err != nil || current {
		return types.ProtocolLatest, err
	}
	return types.ProtocolElected - 1, nil
}

// changeProtocol announces this release as the AVS admin, and waits until the announcement has had its effect.
func (d *Network) changeProtocol(ctx context.Context) error {
	if err := d.announceProtocol(ctx, types.ProtocolLatest); err != nil {
		return err
	}
	want, err := d.newestProtocol(ctx)
	if err != nil {
		return err
	}
	return d.awaitProtocol(ctx, want)
}

// announceProtocol announces this release with a protocol version that may activate immediately.
func (d *Network) announceProtocol(ctx context.Context, p types.Protocol) error {
	return d.announce(ctx, p, 0)
}

// announce is like announceProtocol, and also selects hubs for committees of at least hubsFrom, unless that is 0.
func (d *Network) announce(ctx context.Context, p types.Protocol, hubsFrom uint16) error {
	avs, err := bindings.NewEspressoAVS(d.deployment.EspressoAVS, d.l1.Client())
	if err != nil {
		return err
	}
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	signer.Context = ctx
	announced := registry.VersionWithHubs(daemon.Version(), p, hubsFrom)
	tx, err := avs.AnnounceRelease(signer, announced, types.Keccak([]byte(announced)), uint64(time.Now().Unix()), "")
	if err != nil {
		return fmt.Errorf("announce the release: %w", err)
	}
	if _, err := rollup.Mined(ctx, d.l1.Client(), tx); err != nil {
		return fmt.Errorf("announce the release: %w", err)
	}
	d.events.emit("announced", map[string]any{"release": announced, "tx": tx.Hash()},
		"the AVS admin announced release %s", announced)
	return nil
}

// awaitProtocol waits until every operator runs want, which is the newest protocol that the contracts allow. The chain
// may already run it, so it also waits for a whole epoch after the announcement, in which no newer protocol may be
// scheduled.
func (d *Network) awaitProtocol(ctx context.Context, want types.Protocol) error {
	var last schema.Upgrade
	var announcedAt uint64 // the height at which a node first reported the announcement
	for _, node := range d.nodes {
		if err := waitUntil(ctx, 4*waitTimeout, func() (bool, error) {
			s, err := node.Status(ctx)
			if err != nil {
				return false, nil
			}
			if last = s.Upgrade; last.Next > want {
				return false, fmt.Errorf("the slasher contract only supports protocol %d", want)
			}
			if last.Release == nil {
				return false, nil
			}
			announcedAt = cmp.Or(announcedAt, s.Height)
			return last.Protocol == want && s.Height > announcedAt+d.params.EpochBlocks, nil
		}); err != nil {
			return fmt.Errorf("the network still runs protocol %d; protocol %d is scheduled for epoch %d: %w",
				last.Protocol, last.Next,
				last.From, err)
		}
	}
	d.events.emit("protocol", map[string]any{"protocol": last.Protocol},
		"every operator runs protocol %d, which is the newest that the network's contracts allow", last.Protocol)
	return nil
}

// checkLostViews returns an error if a view produced no block although its leader was running. It computes the leaders,
// including which ones were suspended from leading, under the protocol that the network ran before the upgrade. That is
// sufficient because no operator is stopped after the protocol changes.
func (d *Network) checkLostViews(ctx context.Context, protocol types.Protocol) error {
	tip, err := d.stableOperators()[0].Height(ctx)
	if err != nil {
		return err
	}
	var last types.Words
	var leaders committee.Leaders
	lost := 0
	done := errors.New("reached the last header")
	err = d.stableOperators()[0].Headers(ctx, 0, func(h *schema.Header) error {
		words := h.Words()
		table, err := d.tables.Reached(ctx, d.stableOperators()[0], words.Slot.Epoch)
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
	d.events.emit("views", map[string]any{"lost": lost, "blocks": tip},
		"%d views had no block, and the leader of each was being replaced", lost)
	return nil
}

// wasStopped reports whether an operator was stopped at some time between two blocks.
func (d *Network) wasStopped(operator types.Address, before, after *types.Words) bool {
	from, to := time.UnixMilli(int64(before.Header.TimestampMs)), time.UnixMilli(int64(after.Header.TimestampMs))
	if from.Before(d.resumed) {
		return true // no operator ran between the older release's devnet and this one
	}
	return slices.ContainsFunc(d.downtimes, func(a downtime) bool {
		return a.operator == operator && from.Before(a.to) && to.After(a.from)
	})
}
