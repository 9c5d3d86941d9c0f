package p2p

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxGossip is the maximum size of a gossiped message (an announcement). Block payloads are never gossiped.
	maxGossip = 64 << 10
	maxTopic  = 64
	// The last maxSeen announcements are recognized as duplicates. The last maxRecent are sent to newly connected
	// peers.
	maxSeen   = 8192
	maxRecent = 256
	// maxInvalidGossip is the burst of invalid announcements that a peer may send. After that, it may send one per
	// second.
	maxInvalidGossip = 16
)

// ErrIgnore is returned by a validator to drop an old or known announcement without penalizing the peer.
var ErrIgnore = errors.New("ignore this message")

// Topic is a type of small announcement that every operator relays once.
type Topic struct {
	Name    string
	MaxSize int
	// Validate is called once for each new announcement from a peer, and is the only place where the node receives it.
	// The from argument is the peer that relayed it. If Validate returns nil, the announcement is relayed. ErrIgnore
	// drops it, and any other error drops it and counts against the peer.
	Validate func(ctx context.Context, from types.Address, body []byte) error
}

// gossip spreads small announcements over the admitted links. A node that sees one for the first time validates it. It
// forwards it through gossipsub if it has gossip topics, and sends it directly to all peers that have none. Newly
// connected operators receive the recent ones, so an announcement is not lost if no peer was connected.
type gossip struct {
	topics map[string]Topic

	mu     sync.Mutex // Guards the fields below.
	seen   map[types.Hash]bool
	order  []types.Hash // The keys of seen, oldest first.
	recent [][]byte     // The most recent frames, oldest first.
}

func newGossip(topics []Topic) *gossip {
	g := &gossip{topics: map[string]Topic{}, seen: map[types.Hash]bool{}}
	for _, t := range topics {
		g.topics[t.Name] = t
	}
	return g
}

// first records an announcement, and reports whether it is new.
func (g *gossip) first(frame []byte) bool {
	h := types.Keccak(frame)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.seen[h] {
		return false
	}
	g.seen[h] = true
	if g.order = append(g.order, h); len(g.order) > maxSeen {
		delete(g.seen, g.order[0])
		g.order = g.order[1:]
	}
	return true
}

// keep stores a frame for peers that connect later.
func (g *gossip) keep(frame []byte) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.recent = append(g.recent, frame); len(g.recent) > maxRecent {
		g.recent[0] = nil
		g.recent = g.recent[1:]
	}
}

func (g *gossip) latest() [][]byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	return append([][]byte(nil), g.recent...)
}

// Publish sends body to all connected operators, and to those that connect later. The topic must be in Config.Topics.
// It never blocks.
func (n *Network) Publish(_ context.Context, topic string, body []byte) error {
	t, ok := n.gossip.topics[topic]
	switch {
	case !ok:
		return fmt.Errorf("publish: unknown topic %q", topic)
	case len(body) == 0 || len(body) > t.MaxSize:
		return fmt.Errorf("publish on %s: %d bytes, limit %d", topic, len(body), t.MaxSize)
	}
	frame := encodeGossip(topic, body)
	if n.gossip.first(frame) {
		n.flood(frame, func(*link) bool { return true }) // This node's mesh may not have formed yet.
		n.gossipAnnouncement(frame)
	}
	return nil
}

// flood sends a frame directly to the selected operators.
func (n *Network) flood(frame []byte, selected func(*link) bool) {
	n.gossip.keep(frame) // Store it first, so that a peer that is connecting right now cannot miss it.
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range n.operators {
		if selected(l) {
			n.push(l, classGossip, frame)
		}
	}
}

// gossipAnnouncement publishes a frame through gossipsub, if this node has gossip topics.
func (n *Network) gossipAnnouncement(frame []byte) {
	if g := n.gossipsub; g != nil && g.subscribed.Load() {
		g.enqueue(announcementTopic, frame)
	}
}

// sendRecent sends the recent gossip messages to a newly connected operator.
func (n *Network) sendRecent(l *link) {
	for _, frame := range n.gossip.latest() {
		n.pushTo(l, classGossip, frame)
	}
}

// receiveAnnouncement handles an announcement from a peer. An occasional invalid one is tolerated, because different
// releases may disagree. Many are an offense, because validation costs pairings and honest operators only relay what
// they have validated.
func (n *Network) receiveAnnouncement(ctx context.Context, l *link, frame []byte) error {
	switch err := n.acceptAnnouncement(ctx, l.operator, frame); {
	case err == nil:
		n.gossipAnnouncement(frame)
	case reasonOf(err) != "":
		return err
	case !errors.Is(err, ErrIgnore):
		n.noteRejected(l.operator, announcementTopic, err)
		if !l.invalidGossip.Allow() {
			return offense(ReasonGossip, "more than %d invalid announcements", maxInvalidGossip)
		}
	}
	return nil
}

// acceptAnnouncement validates a frame, and sends it to the operators that gossipsub does not reach. It returns a
// protocol violation if the frame is malformed, and ErrIgnore if it is known.
func (n *Network) acceptAnnouncement(ctx context.Context, from types.Address, frame []byte) error {
	topic, body, err := decodeGossip(frame)
	if err != nil {
		return offense(ReasonGossip, "%v", err)
	}
	t, ok := n.gossip.topics[topic]
	if !ok {
		return ErrIgnore // The peer may run another version.
	}
	if len(body) > t.MaxSize {
		return offense(ReasonOversize, "announcement of %d bytes on %s, limit %d", len(body), topic, t.MaxSize)
	}
	if !n.gossip.first(frame) {
		return ErrIgnore
	}
	if err := t.Validate(ctx, from, body); err != nil {
		return fmt.Errorf("%s: %w", topic, err)
	}
	n.flood(frame, func(l *link) bool { return l.operator != from && !n.gossipsub.carriesAnnouncements(l) })
	return nil
}

func (n *Network) noteRejected(from types.Address, topic string, err error) {
	n.metrics.gossipRefused()
	n.cfg.Log.Debug().Err(err).Str("topic", topic).Stringer("operator", from).Str("reason", string(ReasonGossip)).
		Msg("rejected gossip message")
}

func encodeGossip(topic string, body []byte) []byte {
	w := types.Writer{}
	w.U8(types.WireVersion)
	w.Var([]byte(topic))
	w.Var(body)
	return w.Bytes()
}

func decodeGossip(frame []byte) (topic string, body []byte, err error) {
	r := types.NewReader(frame)
	r.Version()
	topic = string(r.Var(maxTopic))
	body = r.Var(maxGossip)
	return topic, body, r.Finish()
}
