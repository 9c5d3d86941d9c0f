// Package recovery connects package doppelganger to a node. It asks peers whether the saved voting state (the safety
// record) is current, recovers from a lost or outdated one, and serves the same requests from peers.
package recovery

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/membership"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Both protocols ask a peer for the latest view in which the requester's key may have signed (see
// doppelganger.Question).
var (
	protoRecovery = p2p.Protocol{Name: "comeback",
		MaxRequest: doppelganger.MaxQuestion, MaxResponse: doppelganger.MaxAnswer,
		Timeout: 3 * time.Second, Concurrent: 32, PerPeer: 1, Rate: 5}
	// A protoProven response also includes the signed message that the peer saw from that key.
	protoProven = p2p.Protocol{Name: "proven",
		MaxRequest: doppelganger.MaxQuestion, MaxResponse: doppelganger.MaxProven,
		Timeout: 3 * time.Second, Concurrent: 32, PerPeer: 1, Rate: 5}
)

// Signer is the part of the node's signer that holds the safety record.
type Signer interface {
	Public() *bls.PublicKey
	Protection() vault.Protection
	Observing() bool
	Return(highest types.Rank) error
}

// Config holds what a Service needs from the node.
type Config struct {
	Self        types.Address
	Domain      types.Domain
	Signer      Signer
	Listen      time.Duration // See doppelganger.Config.
	ViewTimeout time.Duration
	Tables      *epochs.Tables
	Epochs      *epochs.Epochs
	Epoch       func() types.Epoch // Returns the current epoch.
	Membership  *membership.Tracker
	Verifier    *verify.Verifier
	Network     *p2p.Network
	Peers       func() []types.Address // Returns the connected operators.
	Now         func() time.Time
	Log         zerolog.Logger

	Tip       func() (*types.Block, error) // Returns the newest decided block.
	Finalized func() types.L1Ref           // Returns the latest finalized L1 block, or zero if it is not known yet.
	// SigningEpoch returns the state machine's epoch. Unlike Epoch, it advances as soon as an epoch has ended.
	SigningEpoch func() types.Epoch
	Deliver      func(context.Context, hotshot.Event) error // Passes an event to the state machine.
	// CheckpointHasHubs reports whether a peer proves that the latest checkpoint on L1 is in an epoch with hubs.
	CheckpointHasHubs func(context.Context) bool
}

// Service checks and recovers the safety record of one node.
type Service struct {
	cfg      Config
	detector *doppelganger.Detector
	// hubsProven is set if the network has hubs, although this node's stake tables are too old to show that.
	hubsProven atomic.Bool
	registered registeredCache
	witnesses  witnessLog
	neighbors  witnessLog // The responses of all members while the chain is stalled.
}

// New returns a service, and registers its protocols with the network.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg}
	s.detector = s.newDetector(cfg.Tables)
	cfg.Network.Handle(protoRecovery, s.serveRecovery)
	cfg.Network.Handle(protoProven, s.serveProven)
	return s
}

// Detector returns the detector that watches for another instance signing with this node's key. The caller runs it.
func (s *Service) Detector() *doppelganger.Detector { return s.detector }

// MustObserve reports whether the node cannot sign votes, proposals or timeouts, because its safety record is lost or
// outdated.
func (s *Service) MustObserve() bool { return s.cfg.Signer.Observing() || s.detector.Outdated() }

func (s *Service) newDetector(t *epochs.Tables) *doppelganger.Detector {
	own := s.cfg.Signer.Public()
	return doppelganger.New(doppelganger.Config{
		Listen: s.cfg.Listen, Now: s.cfg.Now, Protection: s.cfg.Signer.Protection, Asks: true,
		Log:       s.cfg.Log,
		Connected: s.wouldSeeDuplicate,
		Index: func(e types.Epoch) (types.OperatorIndex, bool) {
			entry := t.Membership(e)
			if !entry.Member {
				return 0, false
			}
			com, ok := t.Table(e) // The operator may have used a different key in that epoch.
			return entry.Index, ok && com.Member(entry.Index).Key.Equal(own)
		},
		Member: t.Operator, Retired: s.cfg.Membership.IsKeyRetired,
	})
}

// wouldSeeDuplicate reports whether this node would notice the votes of another instance with its key.
func (s *Service) wouldSeeDuplicate() bool {
	if s.follows() {
		return s.hasWitness()
	}
	return s.reachesQuorum(s.cfg.Tables, s.cfg.Epoch())
}

// reachesQuorum reports whether this node is connected to a quorum of the stake. It accepts either the epoch's stake
// table or the current registrations on L1, because a new node only knows old tables.
func (s *Service) reachesQuorum(t *epochs.Tables, e types.Epoch) bool {
	here := append(s.cfg.Peers(), s.cfg.Self)
	if com, ok := t.Table(e); ok {
		if weight, err := com.Weight(epochs.PresentMembers(com, here)); err == nil && weight >= com.Quorum() {
			return true
		}
	}
	com, err := s.registered.committee(s.cfg.Epochs.RegisteredMembers())
	if err != nil {
		return false
	}
	weight, err := com.Weight(epochs.PresentMembers(com, here))
	return err == nil && weight >= com.Quorum()
}

// newRecovery returns the component that asks peers how far this node's key may have signed.
func (s *Service) newRecovery(t *epochs.Tables) doppelganger.Recovery {
	return doppelganger.Recovery{
		Self: s.cfg.Self, Peers: s.peersToAsk, Log: s.cfg.Log, Ask: s.ask,
		Table: func(e types.Epoch) (doppelganger.Committee, bool) {
			if com, ok := t.Table(e); ok {
				return com, true
			}
			// The epoch's stake table is certified, but its leaders have not been drawn yet.
			com, err := s.cfg.Epochs.PlannedCommittee(e)
			return com, err == nil
		},
	}
}

// queryKeyHistory asks a peer what it has seen from this node's key. It requests a response with proof first, and falls
// back to the protocol that older releases support.
func (s *Service) queryKeyHistory(ctx context.Context, to types.Address, question []byte) ([]byte, error) {
	b, err := s.cfg.Network.Request(ctx, to, protoProven, question)
	if err != nil {
		return s.cfg.Network.Request(ctx, to, protoRecovery, question)
	}
	answer, proof, err := doppelganger.DecodeProven(b)
	if err == nil && len(proof) > 0 {
		s.verifyProof(proof, to)
	}
	return answer, err
}

// verifyProof verifies a message that a peer offers as proof of a signature by this key, and passes it to the detector.
// It ignores a message that cannot be verified.
func (s *Service) verifyProof(frame []byte, from types.Address) {
	m, claim, err := s.cfg.Verifier.Bytes(frame)
	switch {
	case err != nil:
		s.verifyOwnMessage(frame, from) // The message may be from an epoch that this node does not know yet.
		s.cfg.Log.Debug().Err(err).Stringer("operator", from).Msg(
			"peer sent an invalid proof of a signature by this key")
	case claim == nil:
		s.detector.Observe(m.Value(), frame, from)
	default:
		s.verifyOwnMessage(frame, from)
	}
}

// verifyOwnMessage passes a vote or a timeout to the detector if this node's key has signed it.
func (s *Service) verifyOwnMessage(frame []byte, from types.Address) {
	isOwn := func(body types.Statement, sig types.Signature) bool {
		return bls.Verify(s.cfg.Signer.Public(), s.cfg.Domain.Digest(body), sig) == nil
	}
	m, err := types.DecodeMessage(frame)
	if err != nil {
		return
	}
	if v, ok := m.(*types.VoteMsg); ok && isOwn(v.Body, v.Sig) {
		s.detector.HearOwnVote(v, frame, from)
	} else if t, ok := m.(*types.TimeoutMsg); ok && isOwn(t.Body, t.Sig) {
		s.detector.HearOwnTimeout(t, frame, from)
	}
}

// CheckRecord asks peers whether the saved voting state (the safety record) is current, before the node signs anything.
// If it is outdated, the node follows the chain without voting, and recovers as if the record were lost.
func (s *Service) CheckRecord(ctx context.Context) (outdated bool, err error) {
	t := s.cfg.Tables
	if s.cfg.Signer.Observing() {
		s.detector.Settle(false)
		return false, nil
	}
	check := doppelganger.Check{Recovery: s.newRecovery(t), Own: s.cfg.Signer.Protection(), Proven: s.detector.Heard,
		Quorum: func(who []types.Address) bool {
			return s.meetsThreshold(t, append(who, s.cfg.Self),
				(*committee.Committee).Quorum)
		},
		Blocking: func(who []types.Address) bool { return s.meetsThreshold(t, who, (*committee.Committee).Blocking) },
	}
	check.Every, check.Peers, check.Follows, check.Confirms = recordCheckInterval, s.peersToCheck, s.follows, s.confirms
	check.PrecedesKey = func(e types.Epoch) bool {
		// A node that follows the chain never signs in an epoch that it has left, and may have evicted its stake table.
		return s.follows() && e < s.cfg.SigningEpoch() || s.cfg.Membership.PrecedesKey(e)
	}
	if outdated, err = check.Run(ctx); err != nil {
		return false, err
	}
	s.detector.Settle(outdated)
	if !outdated {
		return false, nil
	}
	s.cfg.Log.Error().Stringer("record", s.cfg.Signer.Protection()).
		Msg("safety record is outdated: peers have seen later signatures from this key. The " +
			"record is an old copy, or another machine uses the key. Not signing until recovery completes")
	return true, nil
}

// recordCheckInterval is the time between two rounds of queries, and also the timeout of each query.
const recordCheckInterval = 500 * time.Millisecond

// meetsThreshold reports whether the given operators hold enough stake, according to either the newest known stake
// table or the current registrations on L1.
func (s *Service) meetsThreshold(t *epochs.Tables, operators []types.Address,
	threshold func(*committee.Committee) types.Weight) bool {
	enough := func(com *committee.Committee) bool {
		weight, err := com.Weight(epochs.PresentMembers(com, operators))
		return err == nil && weight >= threshold(com)
	}
	if enough(t.Newest()) {
		return true
	}
	com, err := s.registered.committee(s.cfg.Epochs.RegisteredMembers())
	return err == nil && enough(com)
}

// Run recovers from a lost or outdated safety record, which is the saved voting state
// (docs/internals/protocol.md, section 7). It asks peers how far the key may have signed, and passes the result to the
// signer and then to the state machine. The node does not vote until enough peers have responded.
func (s *Service) Run(ctx context.Context) error {
	var background sync.WaitGroup
	defer background.Wait()
	watch, stop := context.WithCancel(ctx)
	defer stop()
	background.Go(func() { s.watchCheckpoint(watch) })
	background.Go(func() { s.pollWitnesses(watch) })
	if err := s.recoverRecord(ctx); err != nil {
		return err
	}
	background.Wait()
	return nil
}

func (s *Service) recoverRecord(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-s.detector.Settled():
	}
	if !s.MustObserve() {
		return nil
	}
	c := s.newRecovery(s.cfg.Tables)
	highest, err := s.startRecovery(ctx, &c)
	if err != nil {
		return err
	}
	s.detector.Settle(false)
	if m, back := s.cfg.Signer.Protection().Comeback(); back {
		highest = m // Even an outdated safety record may show later signatures than the peers reported.
	}
	if err := s.cfg.Deliver(ctx, hotshot.RecordRecovery{Max: highest}); err != nil {
		return err
	}
	c.Every = duplicateCheckTimeouts * s.cfg.ViewTimeout
	return c.Watch(ctx, func() bool { _, back := s.cfg.Signer.Protection().Comeback(); return back })
}

// startRecovery passes the peers' result to the signer, and returns it. It retries until the signer accepts, because a
// remote signer only does so after a restart with --comeback. Each attempt asks the peers again.
func (s *Service) startRecovery(ctx context.Context, c *doppelganger.Recovery) (types.Rank, error) {
	for {
		c.Fresh = s.newFreshBound()
		highest, err := c.Run(ctx)
		if err != nil {
			return highest, err
		}
		if err = s.cfg.Signer.Return(highest); err == nil {
			return highest, nil
		}
		s.cfg.Log.Error().Err(err).Msg(
			"the signer refused to recover its slashing protection, so this node still does not vote")
		if err := clock.Sleep(ctx, duplicateCheckTimeouts*s.cfg.ViewTimeout); err != nil {
			return highest, err
		}
	}
}

// duplicateCheckTimeouts is the number of view timeouts between two checks, during recovery, for another instance that
// signs with this key.
const duplicateCheckTimeouts = 5

// serveRecovery responds to a peer that asks how far its key may have signed.
func (s *Service) serveRecovery(_ context.Context, from p2p.Caller, body []byte) ([]byte, error) {
	if from.Operator == (types.Address{}) {
		return nil, errors.New("only operators may send this request")
	}
	return s.detector.Respond(body, from.Operator)
}

// serveProven is like serveRecovery, but includes the latest message that this node has seen signed by the peer's key,
// as proof.
func (s *Service) serveProven(_ context.Context, from p2p.Caller, body []byte) ([]byte, error) {
	if from.Operator == (types.Address{}) {
		return nil, errors.New("only operators may send this request")
	}
	return s.detector.Prove(body, from.Operator)
}
