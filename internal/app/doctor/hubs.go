package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// HubNotice is the AVS admin's newest selection of hubs. Ethereum does not show whether the chain has applied it.
type HubNotice struct {
	size       uint16 // The committee size at which hubs start.
	deadline   time.Time
	superseded bool // A later notice has a protocol but no selection, which cancels this one unless it was scheduled.
}

// ReadHubNotice returns the newest selection of hubs up to the L1 block final, or the zero value if there is none.
// It returns an error if that selection could be in blocks whose logs the endpoints do not have.
func ReadHubNotice(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, final uint64) (HubNotice, error) {
	if final < d.DeployedAtBlock {
		return HubNotice{}, nil
	}
	found, _, err := ethlogs.Newest(ctx, d.DeployedAtBlock, final, func(from, to uint64) ([]registry.Release, error) {
		return registry.Releases(ctx, l1, d, from, to)
	})
	if notice := newestHubNotice(found); notice.size != 0 {
		return notice, nil
	}
	return HubNotice{}, err
}

func newestHubNotice(releases []registry.Release) HubNotice {
	superseded := false
	for _, r := range slices.Backward(releases) {
		if size := r.HubsFrom(); size != 0 {
			return HubNotice{size: size, deadline: r.Time(), superseded: superseded}
		}
		superseded = superseded || r.Protocol != 0
	}
	return HubNotice{}
}

func turnsHubsOn(size uint16) bool { return size != 0 && size != types.NoHubs }

// TurnsHubsOn reports whether there is a selection, and it does not turn hubs off.
func (n HubNotice) TurnsHubsOn() bool { return turnsHubsOn(n.size) }

// MeshReason returns why a network with this many operators may be a mesh although the notice turns hubs on. It returns
// "" if Ethereum shows no such reason.
func (n HubNotice) MeshReason(now time.Time, operators int) string {
	switch {
	case n.superseded:
		return "a later release notice has canceled the selection of hubs, unless the chain had already scheduled it"
	case now.Before(n.deadline):
		return "the selection of hubs does not apply before " + n.deadline.Format(time.RFC3339)
	case operators < int(n.size):
		return fmt.Sprintf("hubs start at %d operators, but only %d were found", n.size, operators)
	}
	return ""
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
	var notice HubNotice
	var err error
	if c.ethereum != nil && (c.node == nil || !hasHubs(c.node.Role)) {
		notice, err = ReadHubNotice(ctx, c.l1, c.deployment, c.final.Number)
	}
	c.reportRole(notice, c.ethereum != nil && err == nil)
}

// findHubs sets c.hubs and c.hubsSelected. If hubs are selected but may not be in use, it returns the reason. The
// running node's status takes precedence over the notice.
func (c *checker) findHubs(notice HubNotice) (meshReason string) {
	if c.node != nil && hasHubs(c.node.Role) {
		c.hubs, c.hubsSelected = true, true
		return ""
	}
	isMesh := c.node != nil && c.node.Role == string(epochs.RoleMesh)
	if isMesh && notice.superseded {
		if h := c.node.Upgrade.Hubs; h == nil || !turnsHubsOn(h.Next) {
			return "" // The selection was canceled before the chain scheduled it.
		}
		notice = HubNotice{size: c.node.Upgrade.Hubs.Next}
	}
	if c.hubsSelected = notice.TurnsHubsOn(); !c.hubsSelected {
		return ""
	}
	if meshReason = notice.MeshReason(c.Machine.Now(), len(c.members)); meshReason == "" && isMesh {
		meshReason = "the selected hubs have not started yet"
	}
	c.hubs = meshReason == ""
	return meshReason
}

// reportRole reports the node's role. known is false if the notice could not be read.
func (c *checker) reportRole(notice HubNotice, known bool) {
	const check = "role"
	const remedy = "open a port, set p2p.listen and p2p.socket, and register the address with " +
		"`espresso operator socket`"
	meshReason := c.findHubs(notice)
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
	case c.hubsSelected:
		c.record(check, Warning, now+"the node has no socket, so peers must relay its connections in a mesh; "+
			meshReason, "unless hubs are active or start soon, "+remedy)
	case !known:
		c.unknown(check, "the node has no socket, and the network's selection of hubs cannot be read")
	default:
		c.record(check, Fault, "the node has no socket, but this network has not selected hubs", remedy)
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
