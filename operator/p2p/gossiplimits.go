package p2p

import (
	"crypto/sha256"
	"log/slog"
	"slices"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// These limits fit a fallback era of 14,000 operators. Within a second or two, it has about 900 small messages in each
// group's topic, and several hundred in the global one.
const (
	// One neighbor may send neighborRate messages per second, including duplicates, after a burst of neighborBurst.
	neighborRate  = 2000
	neighborBurst = 4096
	// neighborValidations limits the validationWeight of one neighbor's messages that are being validated.
	neighborValidations = 1024
	// maxValidations limits the messages of all neighbors that wait for validation, and those that are being validated.
	maxValidations = 16 * neighborValidations
	// maxUnsent is the length of the send queue for one neighbor. If it is full, new messages are dropped.
	maxUnsent = 4096
	// maxGrafts limits the topics for which one RPC can ask to join the mesh. The router responds to each of them.
	maxGrafts = 256

	messageIDBytes = 20
	meshDegree     = 4
	heartbeat      = 700 * time.Millisecond
	meshBackoff    = 5 * time.Second
)

// A neighbor with a negative score is not in the mesh, but still exchanges message IDs. Below ignoredScore, all of its
// messages are dropped. Invalid messages count with the square of their number, which halves in 7 seconds.
const (
	lazyScore    = -1
	ignoredScore = -maxInvalidGossip * maxInvalidGossip
	scoreDecay   = 0.9
)

func (g *gossipsub) options() []pubsub.Option {
	asVersion12 := func(f pubsub.GossipSubFeature, _ protocol.ID) bool {
		return pubsub.GossipSubDefaultFeatures(f, pubsub.GossipSubID_v12)
	}
	return []pubsub.Option{
		pubsub.WithLogger(slog.New(slog.DiscardHandler)),
		pubsub.WithGossipSubProtocols([]protocol.ID{g.protocol()}, asVersion12),
		pubsub.WithGossipSubParams(routerParams()),
		pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign),
		pubsub.WithNoAuthor(),
		pubsub.WithMessageIdFn(messageID),
		pubsub.WithSeenMessagesTTL(time.Minute),
		pubsub.WithMaxMessageSize(maxGlobalBody + 1<<10),
		pubsub.WithSubscriptionFilter(pubsub.NewRegexpSubscriptionFilter(validTopics)),
		pubsub.WithAppSpecificRpcInspector(g.inspect),
		pubsub.WithDefaultValidator(g.validate, pubsub.WithValidatorConcurrency(maxValidations)),
		pubsub.WithValidateQueueSize(maxValidations),
		pubsub.WithValidateThrottle(maxValidations),
		pubsub.WithValidateWorkers(1), // The worker only starts a goroutine for each message.
		pubsub.WithPeerOutboundQueueSize(maxUnsent),
		pubsub.WithPeerScore(g.peerScore(), &pubsub.PeerScoreThresholds{
			GossipThreshold: ignoredScore, PublishThreshold: ignoredScore, GraylistThreshold: ignoredScore,
			AcceptPXThreshold: 1, // No score is positive, so addresses from neighbors are never used.
		}),
		pubsub.WithRawTracer(&gossipTracer{metrics: g.network.metrics, mesh: map[peer.ID][]string{}}),
	}
}

// routerParams returns the parameters of the mesh. A node never prunes a large mesh, because operators without an open
// port can only join through the few gateways that they have dialed. The topology bounds the size instead.
func routerParams() pubsub.GossipSubParams {
	p := pubsub.DefaultGossipSubParams()
	p.D, p.Dlo, p.Dout, p.Dhi = meshDegree, meshDegree, 1, maxPeers
	p.GossipFactor, p.HeartbeatInterval = 0.5, heartbeat
	p.PruneBackoff, p.UnsubscribeBackoff, p.GraftFloodThreshold = meshBackoff, meshBackoff, time.Second
	p.Connectors, p.MaxPendingConnections = 0, 0
	return p
}

// peerScore penalizes neighbors that break the protocol much more often than an overloaded one does. It ignores IP
// addresses, because many operators can share one.
func (g *gossipsub) peerScore() *pubsub.PeerScoreParams {
	return &pubsub.PeerScoreParams{
		Topics:                    map[string]*pubsub.TopicScoreParams{},
		AppSpecificScore:          g.topologyScore,
		AppSpecificWeight:         1,
		BehaviourPenaltyWeight:    -1,
		BehaviourPenaltyThreshold: 20,
		BehaviourPenaltyDecay:     scoreDecay,
		DecayInterval:             time.Second,
		DecayToZero:               0.1,
		SeenMsgTTL:                time.Minute,
	}
}

// topicScore penalizes invalid messages. It expects no rate of deliveries, because topics are usually silent.
func topicScore() *pubsub.TopicScoreParams {
	return &pubsub.TopicScoreParams{
		TopicWeight:                    1,
		TimeInMeshQuantum:              time.Second,
		InvalidMessageDeliveriesWeight: -1,
		InvalidMessageDeliveriesDecay:  scoreDecay,
	}
}

func (g *gossipsub) topologyScore(id peer.ID) float64 {
	nb, n := g.live(id), g.network
	n.mu.Lock()
	defer n.mu.Unlock()
	if nb != nil && n.known[nb.operator].OutsideOverlay {
		return lazyScore
	}
	return 0
}

// messageID covers the topic and the whole frame, including its nonce.
func messageID(m *pb.Message) string {
	h := sha256.New()
	h.Write(append([]byte(m.GetTopic()), 0))
	h.Write(m.GetData())
	return string(h.Sum(nil)[:messageIDBytes])
}

// validationWeight counts a large message as several small ones, which bounds the memory of those being validated.
func validationWeight(m *pb.Message) int64 { return 1 + int64(len(m.GetData())/maxGroupBody) }

// inspect removes the messages that exceed a neighbor's limits from its RPC. That must happen before the router marks
// them as seen, or a neighbor could suppress the copies of other neighbors.
func (g *gossipsub) inspect(from peer.ID, rpc *pubsub.RPC) error {
	nb := g.live(from)
	if nb == nil || len(rpc.GetControl().GetGraft()) > maxGrafts {
		return ErrIgnore
	}
	for _, s := range rpc.GetSubscriptions() {
		if s.GetTopicid() == announcementTopic {
			nb.announcements.Store(s.GetSubscribe())
		}
	}
	received, free := len(rpc.Publish), neighborValidations-nb.validating.Load()
	rpc.Publish = slices.DeleteFunc(rpc.Publish, func(m *pb.Message) bool {
		m.ProtoReflect().SetUnknown(nil) // The router would forward any padding.
		free -= validationWeight(m)
		return free < 0 || !nb.messages.Allow()
	})
	g.network.metrics.gossipIn.add(received, 0)
	if dropped := received - len(rpc.Publish); dropped > 0 {
		g.network.metrics.gossipDropped(ReasonRate, dropped)
	}
	return nil
}
