package devnet

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// hubsScenario runs a network in which half of the operators accept no connections (docs/internals/hubs.md). The steps
// of the other scenarios start with the first epoch that has hubs.
var hubsScenario = scenario{
	enabled:  func(c *Config) bool { return c.Hubs },
	validate: (*Config).validateHubs,
	run:      (*session).awaitHubs,
	extend:   (*session).awaitEpochsWithHubs,
	verify:   (*session).verifyHubs,
}

const (
	// hubsOperators is the default number of operators with hubs. It gives four hubs and four leaves in two groups.
	hubsOperators = 8
	// hubsEpochs is the number of whole epochs with hubs that a run must have before it ends.
	hubsEpochs = 2
	// hubsStartLimit is the number of epochs within which hubs must start. It takes two to activate their protocol, and
	// two more to select them. The others allow for signatures that arrive too late in a short epoch.
	hubsStartLimit = 16
	// rolesPollEvery is the interval at which the devnet checks for a new epoch.
	rolesPollEvery = 250 * time.Millisecond
)

// PrepareHubs changes the defaults to those of a devnet with hubs.
func (c *Config) PrepareHubs() { c.Operators = max(c.Operators, hubsOperators) }

func (c *Config) validateHubs(check func(bool, string)) {
	check(c.Operators >= 2, "hubs: requires at least 2 operators")
	reject := func(set bool, flags, reason string) {
		check(!set, "hubs: cannot be combined with "+flags+", because "+reason)
	}
	reject(c.Encrypted || c.FrontRun, "--encrypted or --front-run", "decryption needs responses from most operators")
	reject(c.FairOrder, "--fair-order", "fair ordering needs responses from most operators")
	reject(c.Market, "--market", "preconfirmations need soundness certificates, which blocks with hubs may lack")
	reject(c.Builder != "", "--builder", "builders accept no submissions while the chain has hubs")
	reject(c.Kill == killCommittee, "--kill committee", "an epoch with hubs has no DA committee")
	reject(c.Cocoa, "--cocoa", "the hubs distribute the payloads")
	reject(c.Bribed, "--bribed-leaders", "that scenario checks the fallback of a mesh")
	reject(c.Fork, "--fork", "that scenario needs a socket for every operator")
}

// hasSocket reports whether operator i of a new devnet accepts connections.
func (c *Config) hasSocket(i int) bool { return !c.Hubs || i < c.dialable() }

// checkStoredSockets returns an error if the sockets of a resumed devnet do not fit the configuration.
func (c *Config) checkStoredSockets(dir string, sockets []string) error {
	switch created := slices.Contains(sockets, enroll.NoSocket); {
	case created && !c.Hubs:
		return fmt.Errorf("the network in %s was created with --hubs; pass that flag again", dir)
	case !created && c.Hubs && c.UpgradeFrom == "":
		return fmt.Errorf("the network in %s was created without --hubs; use a new --data-dir", dir)
	}
	return nil
}

// selectHubs announces, as the AVS admin, that every committee has hubs. It does nothing without --hubs, or if the
// operators must be upgraded first.
func (d *Network) selectHubs(ctx context.Context) error {
	if !d.cfg.Hubs || d.cfg.UpgradeFrom != "" {
		return nil
	}
	return d.announce(ctx, types.ProtocolLatest, 1)
}

// awaitHubs starts to print the roles, and waits until the chain is in an epoch with hubs.
func (d *session) awaitHubs(ctx context.Context) error {
	d.group.Go(func() error {
		d.watchRoles(ctx)
		return nil
	})
	var first *types.Epoch
	err := pollUntil(ctx, hubsStartLimit*epochLimit, rolesPollEvery, func() (bool, error) {
		s, err := d.stableOperators()[0].Status(ctx)
		if err != nil {
			return false, nil
		}
		if first == nil {
			first = &s.Epoch
		}
		if d.hubsSince = s.Epoch; s.Epoch > *first+hubsStartLimit {
			return false, fmt.Errorf("epoch %d runs protocol %d, and has none", s.Epoch, s.Upgrade.Protocol)
		}
		return s.Upgrade.Hubs != nil && s.Upgrade.Hubs.Active, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the first epoch with hubs: %w", err)
	}
	d.events.emit("hubs", map[string]any{"epoch": d.hubsSince}, "epoch %d has hubs", d.hubsSince)
	return nil
}

// awaitEpochsWithHubs delays the end of the run until hubsEpochs epochs with hubs have passed, unless the
// hubs are killed.
func (d *session) awaitEpochsWithHubs(ctx context.Context, end <-chan time.Time) <-chan time.Time {
	if end == nil || d.cfg.killsHubs() {
		return end
	}
	later := make(chan time.Time, 1)
	d.group.Go(func() error {
		select {
		case <-ctx.Done():
			return nil
		case <-end:
		}
		err := d.awaitEpoch(ctx, d.hubsSince+hubsEpochs)
		later <- time.Now()
		return err
	})
	return later
}

// watchRoles prints the roles in each new epoch, until ctx is canceled.
func (d *Network) watchRoles(ctx context.Context) {
	for next := types.Epoch(0); clock.Sleep(ctx, rolesPollEvery) == nil; {
		if s, err := d.stableOperators()[0].Status(ctx); err == nil && s.Epoch >= next {
			d.printRoles(ctx, s.Epoch)
			next = s.Epoch + 1
		}
	}
}

// printRoles prints the role that each node reports in an epoch. It omits the nodes that do not reach that epoch within
// a view timeout, or that have already left it.
func (d *Network) printRoles(ctx context.Context, e types.Epoch) {
	names, peers := map[epochs.Role][]string{}, map[epochs.Role]int{}
	deadline := time.Now().Add(d.cfg.Timeout)
	for i, node := range d.nodes {
		s, err := node.Status(ctx)
		for err == nil && s.Epoch < e && time.Now().Before(deadline) && clock.Sleep(ctx, pollEvery) == nil {
			s, err = node.Status(ctx)
		}
		if err == nil && s.Epoch == e {
			role := epochs.Role(s.Role)
			names[role], peers[role] = append(names[role], d.operators[i].name), max(peers[role], s.Peers)
		}
	}
	var parts []string
	for _, role := range []epochs.Role{epochs.RoleMesh, epochs.RoleHub, epochs.RoleLeaf} {
		if len(names[role]) > 0 {
			parts = append(parts, string(role)+": "+strings.Join(names[role], ", "))
		}
	}
	if len(parts) > 0 {
		d.events.emit("roles", map[string]any{"epoch": e, "roles": names, "most_peers": peers},
			"roles in epoch %d: %s", e, strings.Join(parts, "; "))
	}
}
