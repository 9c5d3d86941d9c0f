package rolebench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// peer is an operator that the driver plays. It has a real connection to the node, and none to other peers.
type peer struct {
	*driver
	index types.OperatorIndex
}

func (p peer) Self() (types.Epoch, types.Address, bool) { return 0, p.table.Operator(p.index), true }

func (peer) Verify(types.Address, types.PeerAuth, types.Signature) error { return nil }

func (p peer) Sign(s types.Statement) (types.Signature, error) {
	return p.keys[p.index].Sign(p.start.Domain.Digest(s)), nil
}

// connect starts the node and the peers that it needs, and waits until all of them are connected.
func (d *driver) connect() {
	setup := nodeSetup{Scenario: d.scenario, Self: d.self, Dir: d.t.TempDir(), Sockets: make([]string, d.Operators)}
	_, err := p2p.LoadIdentity(filepath.Join(setup.Dir, "identity"))
	must(d.t, err)
	id, err := p2p.ReadID(filepath.Join(setup.Dir, "identity"))
	must(d.t, err)
	address, err := p2p.Loopback()
	must(d.t, err)
	d.socket = fmt.Sprintf("/ip4/%s/p2p/%s", strings.Replace(address, ":", "/tcp/", 1), id)
	setup.Sockets[d.self] = d.socket
	for _, i := range d.hubs.Peers(d.self) {
		if d.hubs.Has(i) {
			setup.Sockets[i] = d.addPeer(i, p2p.PeeringAccept, "127.0.0.1:0").Socket()
		}
	}
	gateways := d.addGateways(setup.Sockets)
	d.node = startProcess(d.t, setup)
	d.node.usage() // The leaves may only dial once the node owns its port.
	for _, i := range d.leaves {
		d.addPeer(i, p2p.PeeringDial)
	}
	for _, network := range gateways {
		must(d.t, network.SetPeers([]p2p.Peer{{Operator: d.table.Operator(d.self), Socket: d.socket,
			Peering: p2p.PeeringDial}}))
	}
	d.gateways = len(gateways)
	d.poll("connect to its peers", func() bool {
		for _, network := range d.peers {
			if network.Connected() == 0 {
				return false
			}
		}
		u := d.node.usage()
		return u.Ready && u.Connections == len(d.peers)
	})
}

// addGateways adds the neighbors of a gateway in a network in which every operator has a socket. In each of its groups,
// it dials eight operators, and about as many dial it.
func (d *driver) addGateways(sockets []string) (added []*p2p.Network) {
	for _, group := range d.hubs.GossipGroups(d.self) {
		limit := len(added) + 16
		for _, i := range d.hubs.Gateways(group) {
			if len(added) < limit && i != d.self && d.peers[i] == nil && !slices.Contains(d.leaves, i) {
				added = append(added, d.addPeer(i, p2p.PeeringAccept, "127.0.0.1:0"))
				sockets[i] = d.peers[i].Socket()
			}
		}
	}
	return added
}

func (d *driver) addPeer(i types.OperatorIndex, peering p2p.Peering, listen ...string) *p2p.Network {
	identity, _, err := crypto.GenerateKeyPair(crypto.Ed25519, 0)
	must(d.t, err)
	p := peer{d, i}
	network, err := p2p.New(p2p.Config{Listen: listen, Identity: identity, Domain: d.start.Domain,
		Operator: d.table.Operator(i), Signer: p, Members: p, Handler: p.receive,
		Gossip: func(context.Context, types.Address, string, []byte) error { return p2p.ErrIgnore },
		Log:    zerolog.New(os.Stderr).Level(zerolog.InfoLevel).With().Uint32("peer", uint32(i)).Logger(),
		Uplink: 1 << 30}) // With a known speed, the peer sends no probes.
	must(d.t, err)
	must(d.t, network.SetPeers([]p2p.Peer{{Operator: d.table.Operator(d.self), Socket: d.socket, Peering: peering}}))
	topics := []string{p2p.GlobalTopic}
	for _, group := range d.hubs.GossipGroups(i) {
		topics = append(topics, epochs.GossipTopic(group))
	}
	network.SetGossipTopics(topics)
	d.peers[i] = network
	d.tasks.Go(func() { _ = network.Run(d.t.Context()) }) // It only ends with the test.
	return network
}

// send sends a frame from a peer to the node.
func (d *driver) send(from types.OperatorIndex, class p2p.Class, frame []byte) {
	if !d.peers[from].Send(d.table.Operator(d.self), class, frame) && d.t.Context().Err() == nil {
		d.t.Errorf("the node has disconnected operator %d", from)
	}
}

// receive records a frame from the node.
func (p peer) receive(_ context.Context, _ types.Address, class p2p.Class, frame []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch class {
	case p2p.ClassBulk:
		return p.receiveProposal(frame)
	case p2p.ClassBatch:
		if m, err := twohop.Decode(frame); err == nil && m.Kind == twohop.KindSignature {
			p.certifyBatch(m.ID)
		}
	case p2p.ClassConsensus:
		m, _ := types.DecodeMessage(frame) // The driver ignores frames of other packages.
		switch m := m.(type) {
		case *types.VoteMsg:
			p.seen[m.Body.Slot.View].vote = m.Body
		case *types.GroupVotesMsg:
			seen := &p.seen[m.Body.Slot.View]
			seen.groupVotes = max(seen.groupVotes, m.Signers.Count())
		}
	default:
	}
	return nil
}

func (p peer) receiveProposal(frame []byte) error {
	proposal, err := availability.DecodeProposal(frame, len(frame))
	if err != nil {
		return err
	}
	m, err := types.DecodeMessage(proposal.Message)
	if err != nil {
		return err
	}
	b := m.(*types.ProposalMsg).Block
	if seen := &p.seen[b.Slot.View]; p.hubs.Has(p.index) {
		seen.block, seen.note, seen.hubs = b, proposal.Note, seen.hubs.With(p.index)
	} else if len(proposal.Share) > 0 || b.Header.PayloadSize == 0 {
		seen.leaves = seen.leaves.With(p.index)
	}
	return nil
}
