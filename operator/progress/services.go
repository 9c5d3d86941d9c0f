package progress

import (
	"cmp"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/api"
)

// Reason identifies a service in the health check, or a problem in the node's status.
type Reason string

// These are the service identifiers and other status reasons.
const (
	Network Reason = "network" // This node is not connected to a quorum of the stake.
	// This node is starting, its safety record is lost or outdated, or it has not voted for 90 seconds.
	Signing Reason = "signing"
	// The network has announced a protocol version that this release does not support.
	Protocol   Reason = "protocol"
	Membership Reason = "membership"  // This node is not in the stake table of the current epoch.
	StakeTable Reason = "stake-table" // The epoch's stake table expires before the epoch is over.
	Ethereum   Reason = "ethereum"    // No new Ethereum block for 2 minutes, or no finalized one for 20 minutes.
	// This node has timed out the current era, and votes again in the next one.
	Era             Reason = "era"
	Clock           Reason = "clock"            // This node's clock differs from the other operators' clocks.
	Socket          Reason = "socket"           // This node is not reachable at its socket in the stake table.
	Chain           Reason = "chain"            // This node has not served a new block for two minutes.
	Storage         Reason = "storage"          // The disk has stalled or fails, or stored data is damaged.
	Blobs           Reason = "blobs"            // This node signs no receipts for blobs, or lacks shares of them.
	Database        Reason = "database"         // A full node cannot read from or write to PostgreSQL.
	Archive         Reason = "archive"          // An archive lacks a part of the history that it should keep.
	Late            Reason = "late"             // A block was finalized before this node received it or its shares.
	DataUnavailable Reason = "data_unavailable" // The payload of a decided block could not be retrieved yet.
)

// Conditions holds the health inputs that come from other components.
type Conditions struct {
	Quorum   bool // The node is connected to a quorum of the stake, directly or through hubs.
	Signing  bool
	Protocol bool // This release supports the network's protocol version.
	Member   bool // The node is in the current epoch's committee.
	// Joins is the first known epoch whose stake table includes this node, and JoinsIn is the number of blocks until it
	// begins. Both are zero if the node is already a member or no such epoch is known.
	Joins      types.Epoch
	JoinsIn    uint64
	TableLasts bool
}

// Services returns the status of each service. A service that is not up includes the cause and the remedy.
func (h *Health) Services(c Conditions) []api.Service {
	h.mu.Lock()
	defer h.mu.Unlock()
	return []api.Service{
		service(Network, "Network", "connected to a quorum of the stake", c.Quorum, api.Down,
			"not connected to a quorum of operators: check this machine's network, firewall and clock"),
		h.signing(c.Signing),
		service(Protocol, "Protocol", "this release supports the protocol version that the network has announced",
			c.Protocol,
			api.Down, "install the newest release"),
		service(Membership, "Membership", "in the stake table of the current epoch", c.Member, api.Initializing,
			cmp.Or(h.advice, c.joining())),
		service(StakeTable, "Stake table", "the stake table stays valid until the epoch ends", c.TableLasts, api.Down,
			"the stake table may expire before the epoch ends; if it does, ordering stops until the next epoch"),
		h.ethereum(),
		service(Era, "Era", "this node has not timed out the current consensus era", h.eraTimeoutAt == nil,
			api.Down, "this node timed out the current era, and votes again in the next one"),
	}
}

// joining explains what a node that is not in the current stake table is waiting for.
func (c *Conditions) joining() string {
	if c.JoinsIn > 0 {
		return fmt.Sprintf("this node votes starting with epoch %d, which begins in %d blocks", c.Joins, c.JoinsIn)
	}
	return "if you have registered, `espresso operator status` shows the epoch in which voting starts; otherwise " +
		"register with `espresso operator register`"
}

// signing returns the health check's signing entry. It is down without valid saved voting state, and initializing until
// the first vote. A rolling restart can therefore wait until this node votes before it stops the next one. The caller
// must hold mu.
func (h *Health) signing(hasRecord bool) api.Service {
	otherwise, reason := api.Initializing,
		"this node has just started: it votes after checking its safety record with "+
			"peers and listening for key.doppelganger"
	firstVoteDue := h.voteDue && !h.voted
	if firstVoteDue {
		reason = "this node has not voted yet: it is catching up, or waits for a proposal"
	}
	overdue := h.voteDue && h.now().Sub(h.votedAt) >= voteTimeout
	if overdue {
		otherwise, reason = api.Down, fmt.Sprintf("this node is in the stake table, but has not voted for %s: it is "+
			"catching up, receives no proposals that it can vote for, or waits for a later epoch because its safety "+
			"record was lost", h.now().Sub(h.votedAt).Round(time.Second))
	}
	if !hasRecord {
		otherwise, reason = api.Down,
			"the safety record is lost or outdated; this node can only sign again after a quorum of operators has "+
				"responded and the chain has advanced, so it cannot recover on a chain that has stalled or has no "+
				"block yet (docs/operators/keys.md)"
	}
	return service(Signing, "Signing", "the safety record is intact and this node votes",
		hasRecord && h.inView && !firstVoteDue && !overdue, otherwise, reason)
}

// ethereum returns the status of the connection to Ethereum. It is initializing until the first finalized block is
// read, and down if none was read within l1Timeout or the latest block has stalled. The caller must hold mu.
func (h *Health) ethereum() api.Service {
	elapsed, otherwise := h.now().Sub(h.l1SeenAt), api.Down
	if !h.l1Read && elapsed < l1Timeout {
		otherwise = api.Initializing
	}
	s := service(Ethereum, "Ethereum",
		"new finalized blocks are being read, which keeps the stake tables from expiring",
		h.l1Read && elapsed < l1Timeout, otherwise,
		fmt.Sprintf("no finalized block was read for %s: check the endpoints in l1_rpc", elapsed.Round(time.Second)))
	idle := min(elapsed, h.now().Sub(h.l1AdvancedAt))
	if s.Status == api.Up && !h.l1AdvancedAt.IsZero() && idle >= health.ChainTimeout {
		s.Status, s.Advisory = api.Down, true // The node can still serve rollups.
		s.Reason = fmt.Sprintf("no new Ethereum block was seen for %s: check the endpoints in l1_rpc",
			idle.Round(time.Second))
	}
	return s
}

func service(id Reason, name, description string, up bool, otherwise api.ServiceStatus, reason string) api.Service {
	s := api.Service{ID: string(id), Name: name, Description: description, Status: api.Up}
	if !up {
		s.Status, s.Reason = otherwise, reason
	}
	return s
}

// Overall returns the node's overall health. It is unhealthy if the network service is not up, and partially healthy if
// any other service is not.
func Overall(services []api.Service) api.Health {
	overall := api.Healthy
	for _, s := range services {
		switch {
		case s.Status == api.Up:
		case s.ID == string(Network):
			return api.Unhealthy
		default:
			overall = api.PartiallyHealthy
		}
	}
	return overall
}

// NoteServices records a problem for each service that has gone down since the previous call.
func (p *Progress) NoteServices(services []api.Service) {
	for _, one := range services {
		p.mu.Lock()
		was := p.down[one.ID]
		p.down[one.ID] = one.Status == api.Down
		p.mu.Unlock()
		if one.Status == api.Down && !was {
			p.AddFault(Reason(one.ID), one.Reason)
		}
	}
}
