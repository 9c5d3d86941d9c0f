package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// HubsSelected reports whether the AVS admin's newest selection of hubs, up to the L1 block final, turns them on. It
// returns an error if that selection could be in blocks whose logs the endpoints do not have.
func HubsSelected(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, final uint64) (bool, error) {
	if final < d.DeployedAtBlock {
		return false, nil
	}
	found, _, err := ethlogs.Newest(ctx, d.DeployedAtBlock, final, func(from, to uint64) ([]registry.Release, error) {
		return registry.Releases(ctx, l1, d, from, to)
	})
	for _, r := range slices.Backward(found) {
		if size := r.HubsFrom(); size != 0 {
			return size != types.NoHubs, nil
		}
	}
	return false, err
}

// hasHubs reports whether a node with this role is in an epoch with hubs.
func hasHubs(role string) bool {
	return role == string(epochs.RoleHub) || role == string(epochs.RoleLeaf)
}

// hasNoSocket reports whether the operator has chosen to accept no connections. Its registration takes precedence over
// its configuration.
func (c *checker) hasNoSocket() bool {
	if c.status != nil && c.status.Socket != "" {
		return c.status.Socket == enroll.NoSocket
	}
	socket := strings.TrimSpace(c.cfg.P2P.Socket)
	return socket == enroll.NoSocket || socket == "" && len(c.cfg.P2P.Listen) == 0
}

// checkRole finds out whether the network uses hubs, and reports the node's role. It reports nothing for an operator
// with a socket on a network without hubs.
func (c *checker) checkRole(ctx context.Context) {
	var err error
	if c.hubs = c.node != nil && hasHubs(c.node.Role); !c.hubs && c.ethereum != nil {
		c.hubs, err = HubsSelected(ctx, c.l1, c.deployment, c.final.Number)
	}
	c.reportRole(c.hubs || c.ethereum != nil && err == nil)
}

// reportRole reports the node's role. known is false if it is unknown whether the network uses hubs.
func (c *checker) reportRole(known bool) {
	const check = "role"
	var now string
	if c.node != nil && c.node.Role != "" {
		now = fmt.Sprintf("%s in epoch %d; ", c.node.Role, c.node.Epoch)
	}
	switch {
	case c.hubs && c.hasNoSocket():
		c.ok(check, now+"without a socket, the node needs no open port and is never a hub")
	case c.hubs:
		c.ok(check, now+"with a socket, the node can be drawn as a hub in any epoch")
	case !c.hasNoSocket():
	case !known:
		c.unknown(check, "the node has no socket, and the network's selection of hubs cannot be read")
	default:
		c.record(check, Fault, "the node has no socket, but this network has not selected hubs",
			"open a port, set p2p.listen and p2p.socket, and register the address with `espresso operator socket`")
	}
}

// reportHubLink reports whether an uplink of up bytes per second could carry a hub.
func (c *checker) reportHubLink(up float64) {
	const check = "hub link"
	if limit := c.cfg.P2P.UplinkMbit * 1e6 / 8; limit > 0 && limit < min(up, homeUplink) {
		c.record(check, Warning, "p2p.uplink_mbit allows "+megabits(limit)+", but a hub needs 50 Mbit/s",
			"raise p2p.uplink_mbit, or stay a leaf with `espresso operator socket --socket none`")
		return
	}
	if up < homeUplink {
		c.record(check, Warning, megabits(up)+" up is too slow for a hub, which needs 50 Mbit/s",
			"use a faster connection, or stay a leaf with `espresso operator socket --socket none`")
		return
	}
	c.ok(check, "the uplink could carry a hub")
}
