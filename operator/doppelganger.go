package operator

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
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

// newDoppelgangerDetector returns the detector that watches for another instance signing with this node's key.
func (n *Node) newDoppelgangerDetector(t *epochs.Tables, s *progress.Progress) *doppelganger.Detector {
	own := n.signer.Public()
	return doppelganger.New(doppelganger.Config{
		Listen: n.cfg.Key.Doppelganger, Now: n.deps.Now, Protection: n.signer.Protection, Asks: true, Log: n.deps.Log,
		Connected: func() bool { return n.reachesQuorum(t, s.Epoch()) },
		Index: func(e types.Epoch) (types.OperatorIndex, bool) {
			membership := t.Membership(e)
			if !membership.Member {
				return 0, false
			}
			com, ok := t.Table(e) // The operator may have used a different key in that epoch.
			return membership.Index, ok && com.Member(membership.Index).Key.Equal(own)
		},
		Member: t.Operator, Retired: n.membership.IsKeyRetired,
	})
}

// reachesQuorum reports whether this node is connected to a quorum of the stake. It accepts either the epoch's stake
// table or the current registrations on L1, because a new node only knows old tables.
func (n *Node) reachesQuorum(t *epochs.Tables, e types.Epoch) bool {
	here := append(n.connectedPeers(), n.self)
	if com, ok := t.Table(e); ok {
		if weight, err := com.Weight(epochs.PresentMembers(com, here)); err == nil && weight >= com.Quorum() {
			return true
		}
	}
	com, err := committee.New(e, types.Hash{}, n.epochs.RegisteredMembers())
	if err != nil {
		return false
	}
	weight, err := com.Weight(epochs.PresentMembers(com, here))
	return err == nil && weight >= com.Quorum()
}

// mustObserve reports whether the node cannot sign votes, proposals or timeouts, because its saved voting state (the
// safety record) is lost or outdated.
func (n *Node) mustObserve() bool { return n.signer.Observing() || n.doppelganger.Outdated() }

// newRecovery returns the component that asks peers how far this node's key may have signed.
func (n *Node) newRecovery(t *epochs.Tables) doppelganger.Recovery {
	return doppelganger.Recovery{
		Self: n.self, Peers: n.connectedPeers, Log: n.deps.Log, Ask: n.queryKeyHistory,
		Table: func(e types.Epoch) (doppelganger.Committee, bool) {
			if com, ok := t.Table(e); ok {
				return com, true
			}
			// The epoch's stake table is certified, but its leaders have not been drawn yet.
			com, err := n.epochs.PlannedCommittee(e)
			return com, err == nil
		},
	}
}

// queryKeyHistory asks a peer what it has seen from this node's key. It requests a response with proof first, and falls
// back to the protocol that older releases support.
func (n *Node) queryKeyHistory(ctx context.Context, to types.Address, question []byte) ([]byte, error) {
	b, err := n.network.Request(ctx, to, protoProven, question)
	if err != nil {
		return n.network.Request(ctx, to, protoRecovery, question)
	}
	answer, proof, err := doppelganger.DecodeProven(b)
	if err == nil && len(proof) > 0 {
		n.verifyProof(proof, to)
	}
	return answer, err
}

// verifyProof verifies a message that a peer offers as proof of a signature by this key, and passes it to the detector.
// It ignores a message that cannot be verified.
func (n *Node) verifyProof(frame []byte, from types.Address) {
	m, claim, err := n.verifier.Bytes(frame)
	switch {
	case err != nil:
		n.deps.Log.Debug().Err(err).Stringer("operator", from).Msg(
			"peer sent an invalid proof of a signature by this key")
	case claim == nil:
		n.doppelganger.Observe(m.Value(), frame, from)
	default:
		if v, ok := claim.Value().(*types.VoteMsg); ok &&
			bls.Verify(n.signer.Public(), n.deps.Start.Domain.Digest(v.Body), v.Sig) == nil {
			n.doppelganger.HearOwnVote(v, frame, from)
		}
	}
}

// checkRecord asks peers whether the saved voting state (the safety record) is current, before the node signs anything.
// If it is outdated, the node follows the chain without voting, and recovers as if the record were lost.
func (n *Node) checkRecord(ctx context.Context) (outdated bool, err error) {
	t := n.tables
	if n.signer.Observing() {
		n.doppelganger.Settle(false)
		return false, nil
	}
	check := doppelganger.Check{Recovery: n.newRecovery(t), Own: n.signer.Protection(), Proven: n.doppelganger.Heard,
		Quorum: func(who []types.Address) bool {
			return n.meetsThreshold(t, append(who, n.self),
				(*committee.Committee).Quorum)
		},
		Blocking: func(who []types.Address) bool { return n.meetsThreshold(t, who, (*committee.Committee).Blocking) },
	}
	check.Every, check.PrecedesKey = recordCheckInterval, n.membership.PrecedesKey
	if outdated, err = check.Run(ctx); err != nil {
		return false, err
	}
	n.doppelganger.Settle(outdated)
	if !outdated {
		return false, nil
	}
	n.deps.Log.Error().Stringer("record",
		n.signer.Protection()).Msg("safety record is outdated: peers have seen later signatures from this key. The " +
		"record is an old copy, or another machine uses the key. Not signing until recovery completes")
	return true, nil
}

// recordCheckInterval is the time between two rounds of queries, and also the timeout of each query.
const recordCheckInterval = 500 * time.Millisecond

// meetsThreshold reports whether the given operators hold enough stake, according to either the newest known stake
// table or the current registrations on L1.
func (n *Node) meetsThreshold(t *epochs.Tables, operators []types.Address,
	threshold func(*committee.Committee) types.Weight) bool {
	enough := func(com *committee.Committee) bool {
		weight, err := com.Weight(epochs.PresentMembers(com, operators))
		return err == nil && weight >= threshold(com)
	}
	if enough(t.Newest()) {
		return true
	}
	com, err := committee.New(t.Newest().Epoch(), types.Hash{}, n.epochs.RegisteredMembers())
	return err == nil && enough(com)
}

// recoverRecord recovers from a lost or outdated safety record, which is the saved voting state
// (docs/internals/protocol.md, section 7). It asks peers how far the key may have signed, and passes the result to the
// signer and then to the state machine. The node does not vote until enough peers have responded.
func (n *Node) recoverRecord(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-n.doppelganger.Settled():
	}
	if !n.mustObserve() {
		return nil
	}
	c := n.newRecovery(n.tables)
	highest, err := n.startRecovery(ctx, &c)
	if err != nil {
		return err
	}
	n.doppelganger.Settle(false)
	if m, back := n.signer.Protection().Comeback(); back {
		highest = m // Even an outdated safety record may show later signatures than the peers reported.
	}
	if err := n.consensus.Deliver(ctx, hotshot.RecordRecovery{Max: highest}); err != nil {
		return err
	}
	c.Every = duplicateCheckTimeouts * n.cfg.Consensus.ViewTimeout
	return c.Watch(ctx, func() bool { _, back := n.signer.Protection().Comeback(); return back })
}

// startRecovery passes the peers' result to the signer, and returns it. It retries until the signer accepts, because a
// remote signer only does so after a restart with --comeback. Each attempt asks the peers again.
func (n *Node) startRecovery(ctx context.Context, c *doppelganger.Recovery) (types.Rank, error) {
	for {
		highest, err := c.Run(ctx)
		if err != nil {
			return highest, err
		}
		if err = n.signer.Return(highest); err == nil {
			return highest, nil
		}
		n.deps.Log.Error().Err(err).Msg(
			"the signer refused to recover its slashing protection, so this node still does not vote")
		if err := clock.Sleep(ctx, duplicateCheckTimeouts*n.cfg.Consensus.ViewTimeout); err != nil {
			return highest, err
		}
	}
}

// duplicateCheckTimeouts is the number of view timeouts between two checks, during recovery, for another instance that
// signs with this key.
const duplicateCheckTimeouts = 5

// serveRecovery responds to a peer that asks how far its key may have signed.
func (n *Node) serveRecovery(_ context.Context, from p2p.Caller, body []byte) ([]byte, error) {
	if from.Operator == (types.Address{}) {
		return nil, errors.New("only operators may send this request")
	}
	return n.doppelganger.Respond(body, from.Operator)
}

// serveProven is like serveRecovery, but includes the latest message that this node has seen signed by the peer's key,
// as proof.
func (n *Node) serveProven(_ context.Context, from p2p.Caller, body []byte) ([]byte, error) {
	if from.Operator == (types.Address{}) {
		return nil, errors.New("only operators may send this request")
	}
	return n.doppelganger.Prove(body, from.Operator)
}
