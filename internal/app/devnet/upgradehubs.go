package devnet

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// upgradeHubsScenario continues an upgrade once the chain has hubs, with the steps of docs/running/hubs.md. All
// programs except the operators still run the older release.
var upgradeHubsScenario = scenario{
	enabled: (*Config).upgradesToHubs,
	run:     (*session).useUpgradedHubs,
	verify:  (*session).verifyOldPrograms,
}

// Defaults of an upgrade with hubs. An epoch lasts about four view timeouts, which is enough to collect the signatures
// for a change.
const (
	upgradeHubsLoad     = 10 // transactions per second
	upgradeHubsTimeout  = 4 * time.Second
	upgradeHubsInterval = 500 * time.Millisecond
	upgradeHubsEpoch    = 32 // blocks
)

// socketEpochs is the number of epochs after which a final change of a socket applies to the draw of hubs.
const socketEpochs = 3

func (c *Config) upgradesToHubs() bool { return c.Hubs && c.UpgradeFrom != "" }

// upgradeToHubs runs the AVS admin's commands that activate the protocol with hubs, and that then select them.
func (d *session) upgradeToHubs(ctx context.Context) error {
	switch newest, err := d.newestProtocol(ctx); {
	case err != nil:
		return err
	case newest < types.ProtocolElected:
		return errors.New("the older release's slasher contract does not allow hubs; use version 0.4.0 or later")
	}
	binary, err := binaryOrSelf("")
	if err != nil {
		return err
	}
	admin, err := d.newParticipant("the AVS admin", d.path("admin"), accountDeployer)
	if err != nil {
		return err
	}
	announce := func(flag string, value int) error {
		return d.sendAs(ctx, admin, nil, "admin", "release", flag, strconv.Itoa(value), "--release", daemon.Version(),
			"--deadline", time.Now().UTC().Format(time.DateOnly), "--file", binary)
	}
	if err := announce("--protocol", int(types.ProtocolHubs)); err != nil {
		return err
	}
	if err := d.awaitProtocol(ctx, types.ProtocolHubs); err != nil {
		return err
	}
	return announce("--hubs-from", d.cfg.Operators)
}

// useUpgradedHubs turns half of the operators into leaves without a port. It then requires the older release's clients,
// slasher and aggregator to work with them.
func (d *session) useUpgradedHubs(ctx context.Context) error {
	if err := d.removeSockets(ctx); err != nil {
		return err
	}
	if err := d.closePorts(ctx); err != nil {
		return err
	}
	status, err := d.nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	if err := d.runOldClients(ctx); err != nil {
		return err
	}
	if err := d.doubleSign(ctx, d.cfg.Operators-1); err != nil {
		return err
	}
	return d.awaitOldAggregator(ctx, status.Epoch+1)
}

// removeSockets runs the command that removes an operator's socket for the second half of the operators. It waits until
// they are leaves, and cannot be drawn as hubs any longer.
func (d *session) removeSockets(ctx context.Context) error {
	var commands errgroup.Group
	for i := d.cfg.dialable(); i < d.cfg.Operators; i++ {
		commands.Go(func() error {
			owner, err := d.newParticipant(d.operators[i].name, d.operators[i].dir, accountOperators+i)
			if err != nil {
				return err
			}
			return d.sendAs(ctx, owner, nil, "operator", "socket", "--socket", enroll.NoSocket)
		})
	}
	if err := commands.Wait(); err != nil {
		return err
	}
	if err := d.awaitFinalHead(ctx); err != nil {
		return err
	}
	status, err := d.nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	from := status.Epoch + socketEpochs
	for i := d.cfg.dialable(); i < d.cfg.Operators; i++ {
		if err := pollUntil(ctx, epochLimit, rolesPollEvery, func() (bool, error) {
			s, err := d.nodes[i].Status(ctx)
			return err == nil && s.Epoch >= from && epochs.Role(s.Role) == epochs.RoleLeaf, nil
		}); err != nil {
			return fmt.Errorf("%s did not become a leaf: %w", d.operators[i].name, err)
		}
	}
	return nil
}

// closePorts restarts each operator that has removed its socket, with a configuration that accepts no connections.
func (d *session) closePorts(ctx context.Context) error {
	var sockets []string
	for i, o := range d.operators {
		if !d.cfg.hasSocket(i) {
			cfg := o.cfg
			o.socket, cfg.P2P.Socket, cfg.P2P.Listen = enroll.NoSocket, enroll.NoSocket, nil
			if err := writeYAML(operatorFile(d.dir, i), cfg); err != nil {
				return err
			}
			if _, _, err := d.restartOperator(ctx, d.group, i); err != nil {
				return fmt.Errorf("restart %s without a port: %w", o.name, err)
			}
			d.events.emit("port_closed", map[string]any{"operator": o.name}, "%s no longer listens for peers", o.name)
		}
		sockets = append(sockets, o.socket)
	}
	return d.storeSockets(sockets)
}
