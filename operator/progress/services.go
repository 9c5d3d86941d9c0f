package progress

import (
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// Reason names a service of the node in health checks, and what went wrong in its status.
type Reason string

// The services, and what else a status shows.
const (
	Network         Reason = "network"          // This node is not connected with a quorum of the stake.
	Signing         Reason = "signing"          // This node signs nothing: it starts, or its record is lost or old.
	Protocol        Reason = "protocol"         // The network has announced a protocol that this program does not know.
	Membership      Reason = "membership"       // This node is not in the stake table of the current epoch.
	StakeTable      Reason = "stake-table"      // The epoch's stake table expires before the epoch is over.
	Ethereum        Reason = "ethereum"         // No finalized block of Ethereum was read for a long time.
	Era             Reason = "era"              // This node gave the current era up and votes again in the next one.
	Clock           Reason = "clock"            // This node's clock is not that of the other operators.
	Socket          Reason = "socket"           // This node does not answer at its socket in the stake table.
	Chain           Reason = "chain"            // This node has not served a new block for two minutes.
	Storage         Reason = "storage"          // Stored data is damaged and has not been repaired.
	Database        Reason = "database"         // A full node cannot read from or write to PostgreSQL.
	Late            Reason = "late"             // A block was final before this node had it, or its shares of it.
	DataUnavailable Reason = "data_unavailable" // The payload of a decided block is nowhere to be had yet.
)

// Conditions are what the other parts of the node say of themselves.
type Conditions struct {
	Quorum   bool // connected with it
	Signing  bool
	Protocol bool // known to this program
	Member   bool // of the current epoch's committee
	// the first epoch whose known table has a node that is no member, and the blocks until then; 0: none
	Joins      types.Epoch
	JoinsIn    uint64
	TableLasts bool
}

// Services are all parts of the node, each with what is wrong with it and what to do.
func (t *Health) Services(c Conditions) []api.Service {
	t.mu.Lock()
	defer t.mu.Unlock()
	return []api.Service{
		service(Network, "Network", "connected with a quorum of the stake", c.Quorum, api.Down,
			"fewer operators than a quorum are in reach: look at this machine's network, firewall and clock"),
		t.signing(c.Signing),
		service(Protocol, "Protocol", "this program can follow the protocol that the network has announced", c.Protocol,
			api.Down, "install the newest release"),
		service(Membership, "Membership", "in the stake table of the current epoch", c.Member, api.Initializing,
			c.joining()),
		service(StakeTable, "Stake table", "the epoch ends before its stake table does", c.TableLasts, api.Down,
			"the stake table expires before the epoch is over: nothing is ordered from then until the next epoch"),
		t.ethereum(),
		service(Era, "Era", "this node has not given the current era of consensus up, so it votes", t.gaveUpAt == nil,
			api.Down, "this node gave the current era up and votes again in the next one"),
	}
}

// joining says what a node waits for that is in no stake table yet.
func (c *Conditions) joining() string {
	if c.JoinsIn > 0 {
		return fmt.Sprintf("this node votes from epoch %d on, which begins in %d blocks", c.Joins, c.JoinsIn)
	}
	return "register with `espresso operator register`; of who is registered, `espresso operator status` says from " +
		"which epoch on it votes"
}

// signing is down without a good record, and not up before the first view: whoever restarts one machine after the
// other must not take the next one away while this one is still silent. mu is held.
func (t *Health) signing(hasRecord bool) api.Service {
	otherwise, why := api.Initializing, "this node has just started: it votes once it has asked the others about its "+
		"key, and has listened for key.doppelganger"
	if !hasRecord {
		otherwise, why = api.Down, "the safety record is lost or outdated; this node signs again by itself once the "+
			"others have said how far it may have signed"
	}
	return service(Signing, "Signing", "the safety record is there, so this node votes", hasRecord && t.inView,
		otherwise, why)
}

// ethereum is down when nothing was read for long, and not up before the first block. mu is held.
func (t *Health) ethereum() api.Service {
	silent, otherwise := t.now().Sub(t.l1SeenAt), api.Down
	if !t.l1Read && silent < l1Silence {
		otherwise = api.Initializing
	}
	return service(Ethereum, "Ethereum", "finalized blocks keep coming, without which the stake tables expire",
		t.l1Read && silent < l1Silence, otherwise,
		fmt.Sprintf("no finalized block was read for %s: look at the endpoints under l1", silent.Round(time.Second)))
}

func service(id Reason, name, description string, up bool, otherwise api.ServiceStatus, why string) api.Service {
	s := api.Service{ID: string(id), Name: name, Description: description, Status: api.Up}
	if !up {
		s.Status, s.Reason = otherwise, why
	}
	return s
}

// Overall sums services up: without a quorum in reach nothing works; without another one, not everything does.
func Overall(services []api.Service) api.Health {
	health := api.Healthy
	for _, s := range services {
		switch {
		case s.Status == api.Up:
		case s.ID == string(Network):
			return api.Unhealthy
		default:
			health = api.PartiallyHealthy
		}
	}
	return health
}

// NoteServices adds a fault for each service that was up when it was asked last, or never was asked, and is down.
func (s *Progress) NoteServices(services []api.Service) {
	for _, one := range services {
		s.mu.Lock()
		was := s.down[one.ID]
		s.down[one.ID] = one.Status == api.Down
		s.mu.Unlock()
		if one.Status == api.Down && !was {
			s.AddFault(Reason(one.ID), one.Reason)
		}
	}
}
