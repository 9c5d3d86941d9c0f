package p2p

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// GlobalTopic is the gossip topic of all operators.
	GlobalTopic = "global"
	// announcementTopic carries the announcements of all Config.Topics. Their frames have no nonce.
	announcementTopic = "announcements"

	maxGlobalBody = 1 << 20
	maxGroupBody  = 16 << 10
	nonceBytes    = 8
	// maxUnpublished is the number of this node's messages that can wait for the router. Further ones are dropped.
	maxUnpublished = 1024
)

// validTopics bounds the subscriptions that a neighbor can make this node store.
var validTopics = regexp.MustCompile(`^(` + GlobalTopic + `|` + announcementTopic + `|group/[0-9]{1,3})$`)

// GroupTopic returns the gossip topic of a group of operators.
func GroupTopic(group int) string { return "group/" + strconv.Itoa(group) }

// gossipsub runs libp2p's router over the admitted connections. The router starts with the first topic.
type gossipsub struct {
	network     *Network
	unpublished chan publication
	changed     chan struct{} // Holds a token if topics has changed.
	started     chan struct{} // Closed once host and router are set.
	host        *gossipHost
	router      *pubsub.PubSub
	subscribed  atomic.Bool    // Set while the router has topics.
	validators  sync.WaitGroup // The running calls of validate.

	// Only run uses these maps.
	joined map[string]*pubsub.Topic
	relays map[string]pubsub.RelayCancelFunc

	mu        sync.Mutex // Guards the fields below. It may be locked while Network.mu is held.
	topics    []string
	neighbors map[peer.ID]*neighbor
	closed    bool
}

type publication struct {
	topic string
	frame []byte
}

// serveGossipsub accepts the streams of gossipsub if Config.Gossip is set.
func (n *Network) serveGossipsub() {
	if n.cfg.Gossip == nil {
		return
	}
	n.gossipsub = &gossipsub{
		network: n, unpublished: make(chan publication, maxUnpublished), changed: make(chan struct{}, 1),
		started: make(chan struct{}), joined: map[string]*pubsub.Topic{}, relays: map[string]pubsub.RelayCancelFunc{},
		neighbors: map[peer.ID]*neighbor{},
	}
	n.handle(gossipsubName, n.gossipsub.serve)
}

// SetGossipTopics replaces the topics whose messages this node receives and forwards. Each is GlobalTopic or a result
// of GroupTopic. It never blocks, and does nothing if Config.Gossip is nil.
func (n *Network) SetGossipTopics(topics []string) {
	g := n.gossipsub
	if g == nil {
		return
	}
	if len(topics) > 0 {
		topics = append(slices.Clone(topics), announcementTopic)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.topics = topics
	select {
	case g.changed <- struct{}{}:
	default:
	}
}

// Gossip publishes body in a topic without blocking. Each call creates a new message, even for the same body. Delivery
// is not guaranteed. The message is dropped if it exceeds the topic's limit, or if this node has no topics.
func (n *Network) Gossip(topic string, body []byte) {
	switch {
	case n.gossipsub == nil:
	case len(body) == 0 || len(body) > maxBody(topic):
		n.metrics.gossipDropped(ReasonOversize, 1)
	default:
		var nonce [nonceBytes]byte
		_, _ = rand.Read(nonce[:]) // It never fails.
		n.gossipsub.enqueue(topic, encodeGossipFrame(nonce, body))
	}
}

func (g *gossipsub) enqueue(topic string, frame []byte) {
	select {
	case g.unpublished <- publication{topic, frame}:
	default:
		g.network.metrics.gossipDropped(ReasonQueueFull, 1)
	}
}

// run applies the topics and publishes this node's messages until ctx ends. It returns after all validators have.
func (g *gossipsub) run(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-g.changed:
			if err := g.applyTopics(ctx); err != nil && ctx.Err() == nil {
				g.network.cfg.Log.Error().Err(err).Msg("failed to subscribe to gossip topics")
			}
		case p := <-g.unpublished:
			if g.publish(ctx, p) != nil {
				g.network.metrics.gossipDropped(ReasonNoPeer, 1)
			}
		}
	}
	g.mu.Lock()
	g.closed = true
	g.mu.Unlock()
	g.validators.Wait()
}

func (g *gossipsub) applyTopics(ctx context.Context) error {
	g.mu.Lock()
	topics := g.topics
	g.mu.Unlock()
	if g.router == nil && len(topics) > 0 {
		if err := g.start(ctx); err != nil {
			return fmt.Errorf("start gossipsub: %w", err)
		}
	}
	g.subscribed.Store(len(topics) > 0)
	for name, cancel := range g.relays {
		if !slices.Contains(topics, name) {
			cancel()
			delete(g.relays, name)
		}
	}
	var errs []error
	for _, name := range topics {
		errs = append(errs, g.subscribe(name))
	}
	return errors.Join(errs...)
}

func (g *gossipsub) start(ctx context.Context) (err error) {
	if g.host, err = newGossipHost(g); err != nil {
		return err
	}
	if g.router, err = pubsub.NewGossipSub(ctx, g.host, g.options()...); err != nil {
		return err
	}
	close(g.started)
	for _, l := range g.network.activeLinks() {
		g.admitted(l)
	}
	return nil
}

// subscribe makes the router relay a topic. It needs no pubsub.Subscription, because validate delivers the messages.
func (g *gossipsub) subscribe(name string) error {
	if g.relays[name] != nil {
		return nil
	}
	topic, err := g.join(name)
	if err != nil {
		return err
	}
	cancel, err := topic.Relay()
	if err != nil {
		return fmt.Errorf("relay %s: %w", name, err)
	}
	g.relays[name] = cancel
	return nil
}

func (g *gossipsub) join(name string) (*pubsub.Topic, error) {
	if topic := g.joined[name]; topic != nil {
		return topic, nil
	}
	topic, err := g.router.Join(name)
	if err != nil {
		return nil, fmt.Errorf("join %s: %w", name, err)
	}
	g.joined[name] = topic
	return topic, topic.SetScoreParams(topicScore())
}

func (g *gossipsub) publish(ctx context.Context, p publication) error {
	if !g.subscribed.Load() {
		return ErrNoPeer
	}
	topic, err := g.join(p.topic)
	if err != nil {
		return err
	}
	return topic.Publish(ctx, p.frame)
}

// validate delivers a new message to the node, whose result decides whether the router forwards it.
func (g *gossipsub) validate(ctx context.Context, from peer.ID, m *pubsub.Message) pubsub.ValidationResult {
	if from == g.host.ID() {
		return pubsub.ValidationAccept
	}
	nb := g.beginValidation(from)
	if nb == nil {
		return pubsub.ValidationIgnore
	}
	defer g.validators.Done()
	nb.validating.Add(validationWeight(m.Message))
	defer nb.validating.Add(-validationWeight(m.Message))
	err := g.deliver(ctx, nb.operator, m.GetTopic(), m.GetData())
	switch {
	case err == nil:
		return pubsub.ValidationAccept
	case errors.Is(err, ErrIgnore), ctx.Err() != nil:
		return pubsub.ValidationIgnore
	default:
		g.network.noteRejected(nb.operator, m.GetTopic(), err)
		return pubsub.ValidationReject
	}
}

// beginValidation counts a validator, and returns the neighbor that sent its message. It returns nil during shutdown,
// or if that neighbor was forgotten.
func (g *gossipsub) beginValidation(from peer.ID) *neighbor {
	g.mu.Lock()
	defer g.mu.Unlock()
	nb := g.neighbors[from]
	if g.closed || nb == nil {
		return nil
	}
	g.validators.Add(1)
	return nb
}

func (g *gossipsub) deliver(ctx context.Context, from types.Address, topic string, frame []byte) error {
	if topic == announcementTopic {
		return g.network.acceptAnnouncement(ctx, from, frame)
	}
	_, body, err := decodeGossipFrame(frame, maxBody(topic))
	if err != nil {
		return err
	}
	return g.network.cfg.Gossip(ctx, from, topic, body)
}

func maxBody(topic string) int {
	if topic == GlobalTopic {
		return maxGlobalBody
	}
	return maxGroupBody
}

func encodeGossipFrame(nonce [nonceBytes]byte, body []byte) []byte {
	w := types.Writer{}
	w.U8(types.WireVersion)
	w.Raw(nonce[:])
	w.Var(body)
	return w.Bytes()
}

func decodeGossipFrame(frame []byte, limit int) (nonce [nonceBytes]byte, body []byte, err error) {
	r := types.NewReader(frame)
	r.Version()
	r.Raw(nonce[:])
	if body = r.Var(limit); len(body) == 0 {
		r.Fail("gossip message without a body")
	}
	return nonce, body, r.Finish()
}
