package epochs

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// peerSetter is the part of the network that sets the peers to connect to.
type peerSetter interface {
	SetPeers([]p2p.Peer) error
}

// peerManager decides which operators the network admits. These are the members of all epochs in memory, the members of
// older epochs that still serve their payload shares, and all operators registered on L1. The last group lets a new
// operator catch up before its stake becomes active. The topology decides which of them are kept connected.
type peerManager struct {
	tables    *Tables
	admitted  *p2p.Committees
	network   peerSetter
	l1        TableSource
	every     time.Duration // The minimum time between two reads of L1.
	log       zerolog.Logger
	active    func() []*committee.Committee // See Epochs.activeTables.
	setTopics func([]string)                // See Config.SetGossipTopics.

	applyMu          sync.Mutex // Serializes applyPeers, so that the newest peer list is applied last.
	mu               sync.Mutex // Guards the fields below.
	sockets          map[types.Address]string
	registered       []committee.Member
	saved            []committee.Member // The operator set from before a restart, until L1 has been read.
	former           map[types.Address]formerMember
	finalized        types.L1Ref
	finalizedChanged chan struct{}          // Holds a token if finalized has changed.
	registeredOnly   bool                   // Set by AdmitOnly.
	scouts           []types.Address        // The oldest is first.
	applied          []*committee.Committee // The result of active in the last applyPeers.
	sparse           bool                   // Set if the last applyPeers made guests.
	overlay          overlay
	replaced         *committee.Committee // The current epoch with its previous hubs, for a short time.
	replacedAt       time.Time
}

// formerMember is a member of an old epoch that is no longer in memory. It remains a peer until the L1 block at which
// its payload shares are pruned.
type formerMember struct {
	member committee.Member
	until  uint64
}

func newPeerManager(t *Tables, admitted *p2p.Committees, network peerSetter, l1 TableSource, every time.Duration,
	log zerolog.Logger) *peerManager {
	return &peerManager{tables: t, admitted: admitted, network: network, l1: l1, every: every, log: log,
		sockets: map[types.Address]string{}, active: func() []*committee.Committee { return nil },
		former: map[types.Address]formerMember{}, finalizedChanged: make(chan struct{}, 1)}
}

// learnSockets records the operators' network addresses from a stake table. It does not replace known or removed
// addresses, which may be more recent.
func (p *peerManager) learnSockets(members []committee.Member, sockets []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, m := range members {
		if _, known := p.sockets[m.Operator]; !known && i < len(sockets) && sockets[i] != "" {
			p.sockets[m.Operator] = sockets[i]
		}
	}
}

// retireMembers keeps the members of an unloaded epoch as peers while they store its payloads. The epoch's last
// payloads can reference the L1 block at which its table expires, and they are retained for one slashable window after
// that.
func (p *peerManager) retireMembers(c *committee.Committee, window uint64) {
	p.keepMembers(c.Members(), sharesKeptUntil(c.Expires(), window))
}

// sharesKeptUntil returns the L1 block after which the members of a stake table may have pruned all its shares.
func sharesKeptUntil(expires, window uint64) uint64 {
	return expires + min(window, math.MaxUint64-expires)
}

func (p *peerManager) keepMembers(members []committee.Member, until uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range members {
		if p.former[m.Operator].until <= until {
			p.former[m.Operator] = formerMember{m, until}
		}
	}
}

// setRegistered records the current operator set from L1, and updates the peers.
func (p *peerManager) setRegistered(members []committee.Member, sockets []string) {
	p.mu.Lock()
	p.registered, p.saved = members, nil
	p.replaceSockets(members, sockets)
	p.mu.Unlock()
	p.applyPeers()
}

// setSaved records the operator set from before a restart.
func (p *peerManager) setSaved(rows *tableRows) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.saved = rows.members
	p.replaceSockets(rows.members, rows.sockets)
}

// replaceSockets records the operators' network addresses, including their removal. The caller must hold mu.
func (p *peerManager) replaceSockets(members []committee.Member, sockets []string) {
	for i, m := range members {
		if i < len(sockets) {
			p.sockets[m.Operator] = sockets[i]
		}
	}
}

// registeredMembers returns the operator set that was last read from L1.
func (p *peerManager) registeredMembers() []committee.Member {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.registered
}

// applyPeers passes the current peer list to the network.
func (p *peerManager) applyPeers() {
	p.applyMu.Lock()
	defer p.applyMu.Unlock()
	tables, active := p.tables.All(), p.active()
	p.mu.Lock()
	p.noteReplacedHubs(active)
	p.applied = active
	outside := p.outsiders()
	if p.registeredOnly {
		tables, active, outside = nil, nil, p.registered
	}
	all := p.socketsOf(tables, outside)
	topology := newTopology(p.tables.self, p.withReplacedHubs(active), len(all))
	p.overlay.follow(p.tables.self, active)
	outsideOverlay, topics := p.overlay.addTo(topology), p.overlay.topics
	for _, a := range p.scouts {
		topology.required[a] = min(p2p.PeeringDial, topology.peering(a))
	}
	p.sparse = topology.sparse
	p.mu.Unlock()
	p.admitted.Set(tables...)
	// A former operator that has synced from a checkpoint is in none of these lists, but its peers still admit it.
	p.admitted.Admit(append([]committee.Member{{Operator: p.tables.self}}, outside...))
	peers := make([]p2p.Peer, 0, len(all))
	for operator, socket := range all {
		peers = append(peers, p2p.Peer{Operator: operator, Socket: socket, Peering: topology.peering(operator),
			OutsideOverlay: outsideOverlay[operator]})
	}
	if p.setTopics != nil {
		p.setTopics(topics)
	}
	if err := p.network.SetPeers(peers); err != nil {
		p.log.Warn().Err(err).Msg("cannot dial some operators; they can still connect to this node")
	}
}

// outsiders returns the operators that may connect even if no stake table in memory lists them. Registered ones come
// last, because an operator that registered again may have a new key. The caller must hold mu.
func (p *peerManager) outsiders() []committee.Member {
	var former []committee.Member
	for operator, f := range p.former {
		if f.until < p.finalized.Number {
			delete(p.former, operator)
			continue
		}
		former = append(former, f.member)
	}
	return slices.Concat(former, p.saved, p.registered)
}

// socketsOf returns the socket of each operator in the tables or in outside. The caller must hold mu.
func (p *peerManager) socketsOf(tables []*committee.Committee, outside []committee.Member) map[types.Address]string {
	all := make(map[types.Address]string, len(p.sockets))
	for _, t := range tables {
		for _, m := range t.Members() {
			all[m.Operator] = p.sockets[m.Operator]
		}
	}
	for _, m := range outside {
		all[m.Operator] = p.sockets[m.Operator]
	}
	return all
}

// noteFinalized records the latest finalized L1 block without blocking.
func (p *peerManager) noteFinalized(ref types.L1Ref) {
	p.mu.Lock()
	p.finalized = ref
	p.mu.Unlock()
	select {
	case p.finalizedChanged <- struct{}{}:
	default:
	}
}

// run periodically reads the operator set from L1 and passes it to save, until ctx ends or save fails.
func (p *peerManager) run(ctx context.Context, save func(types.Hash, *tableRows) error) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.finalizedChanged:
		}
		p.mu.Lock()
		at := p.finalized
		p.mu.Unlock()
		members, sockets, err := p.l1.Table(ctx, at)
		if err != nil {
			p.log.Debug().Err(err).Msg("failed to read the operator set from L1")
		} else {
			p.setRegistered(members, sockets)
			if err := save(at.Hash, &tableRows{members, sockets}); err != nil {
				return err
			}
		}
		if err := clock.Sleep(ctx, p.every); err != nil {
			return err
		}
	}
}
