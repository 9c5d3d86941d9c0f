package doppelganger

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// others holds the responses of three peers with equal stake. Each value is the latest view in which the peer has seen
// this key sign, or nil for none. A peer without an entry does not respond.
type others map[types.Address]*types.Rank

func (o others) check(t *testing.T, own vault.Protection) *Check {
	t.Helper()
	return &Check{
		Recovery: Recovery{
			Self: types.Address{9}, Every: time.Millisecond, Log: zerolog.Nop(),
			Peers: func() []types.Address { return []types.Address{{1}, {2}, {3}} },
			Ask: func(_ context.Context, to types.Address, question []byte) ([]byte, error) {
				q, err := DecodeQuestion(question)
				saw, answers := o[to]
				if err != nil || !answers {
					return nil, errors.Join(err, errors.New("silent"))
				}
				return (&Answer{Question: q, Signed: &types.Rank{View: 90}, Seen: saw}).Encode(), nil
			},
		},
		Own: own, Patience: 5 * time.Millisecond,
		Quorum:   func(operators []types.Address) bool { return len(operators) >= 2 },
		Blocking: func(operators []types.Address) bool { return len(operators) >= 2 },
		Proven:   func() bool { return false },
	}
}

// In this test, the key's saved voting state shows signatures up to view 5.
func TestCheckDecidesFromPeerResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		newer, known := &types.Rank{View: 6}, &types.Rank{View: 5}
		for name, c := range map[string]struct {
			responses others
			proven    bool
			outdated  bool
		}{
			"nobody saw anything":             {responses: others{{1}: nil, {2}: nil, {3}: nil}},
			"everybody saw what is known":     {responses: others{{1}: known, {2}: known, {3}: known}},
			"everybody saw more":              {responses: others{{1}: newer, {2}: newer, {3}: newer}, outdated: true},
			"two saw more, one is silent":     {responses: others{{1}: newer, {2}: newer}, outdated: true},
			"one says so, and proves nothing": {responses: others{{1}: newer, {2}: nil, {3}: known}},
			"one proves it": {responses: others{{1}: newer, {2}: nil, {3}: known}, proven: true,
				outdated: true},
			"connected, and nobody answers":    {responses: others{}},
			"one answers, and the rest is off": {responses: others{{3}: known}},
		} {
			check := c.responses.check(t, protection(t))
			check.Proven = func() bool { return c.proven }
			if outdated, err := check.Run(t.Context()); err != nil || outdated != c.outdated {
				t.Errorf("%s: outdated %v, %v", name, outdated, err)
			}
		}
	})
}

// If too few peers respond and one reports a later signature, the check must keep waiting.
func TestCheckWaitsAfterUnprovenClaim(t *testing.T) {
	var rounds atomic.Int64
	check := others{{1}: {View: 6}}.check(t, protection(t))
	ctx, cancel := context.WithCancel(t.Context())
	peers := check.Peers
	check.Peers = func() []types.Address {
		if rounds.Add(1) == 50 {
			cancel()
		}
		return peers()
	}
	if _, err := check.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("decided: %v", err)
	}
}

// An isolated node must not treat the lack of responses as confirmation that its saved voting state is current.
func TestCheckWaitsWithoutPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var rounds atomic.Int64
		check := others{{1}: {View: 6}, {2}: {View: 6}}.check(t, protection(t))
		peers := check.Peers
		check.Peers = func() []types.Address {
			if rounds.Add(1) < 50 {
				return nil
			}
			return peers()
		}
		if outdated, err := check.Run(t.Context()); err != nil || !outdated {
			t.Errorf("outdated %v, %v", outdated, err)
		}
	})
}

// A peer's response includes a signed message as proof. It must make the operator that signed it notice the signature,
// and no other operator.
func TestProveReturnsProofOfSignature(t *testing.T) {
	peer, own := newTestDetector(protection(t), 0, true), New(Config{Asks: true, Log: zerolog.Nop(), Index: index,
		Member: newTestDetector(protection(t), 0, true).cfg.Member, Protection: func() vault.Protection {
			return protection(t)
		}})
	frame := types.EncodeMessage(timeoutOf(9, me))
	peer.Observe(timeoutOf(9, me), frame, types.Address{byte(me)})
	q := Question{Asker: types.Address{byte(me)}, Challenge: types.Hash{3}}
	b, err := peer.Prove(q.Encode(), q.Asker)
	if err != nil {
		t.Fatal(err)
	}
	answer, proof, err := DecodeProven(b)
	if err != nil || string(proof) != string(frame) || len(b) > MaxProven {
		t.Fatalf("proof %x: %v", proof, err)
	}
	if a, err := DecodeAnswer(answer); err != nil || a.Seen == nil || *a.Seen != (types.Rank{View: 9}) {
		t.Errorf("answer %+v, %v", a, err)
	}
	m, err := types.DecodeMessage(proof)
	if err != nil {
		t.Fatal(err)
	}
	own.Observe(m, proof, types.Address{1})
	if !own.Heard() {
		t.Error("a signature that the record does not show is no news")
	}
}

// A signature that the saved voting state lacks may be the node's own past signature if it is seen before the startup
// check ends (Settle). If it is seen afterward, it comes from another instance.
func TestDetectorIgnoresSightingsBeforeSettle(t *testing.T) {
	known := protection(t)
	g := newTestDetector(known, 0, true)
	g.checkingRecord, g.settled = true, make(chan struct{})
	done := make(chan error, 1)
	go func() { done <- g.Run(t.Context()) }()
	g.Observe(timeoutOf(9, me), nil, types.Address{7})
	select {
	case <-g.Cleared():
		t.Error("cleared before the answers")
	case err := <-done:
		t.Fatalf("stopped before the answers: %v", err)
	default:
	}
	g.Settle(true)
	<-g.Cleared()
	if !g.Outdated() || g.Heard() {
		t.Error("the sighting was not taken for the own past")
	}
	// With outdated voting state, no signature is blamed on another instance until recovery has bounded what the key
	// signed.
	g.Observe(timeoutOf(10, me), nil, types.Address{8})
	if g.Heard() {
		t.Error("an outdated record knows better")
	}
	g.Settle(false)
	g.Observe(timeoutOf(11, me), nil, types.Address{8})
	var s *Sighting
	if err := <-done; !errors.As(err, &s) {
		t.Errorf("ended with %v", err)
	}
}

// In this test, the three peers are hubs with almost no stake.
func TestCheckWithHubsOnlyTrustsProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		newer := &types.Rank{View: 6}
		for name, c := range map[string]struct {
			responses       others
			proven, blocked bool
		}{
			"one hub works":                {responses: others{{3}: nil}},
			"all but one hub lie":          {responses: others{{1}: newer, {2}: newer, {3}: nil}},
			"one hub has a proof":          {responses: others{{1}: newer, {2}: nil}, proven: true},
			"all hubs report a later vote": {responses: others{{1}: newer, {2}: newer, {3}: newer}, blocked: true},
			"no hub responds":              {responses: others{}, blocked: true},
		} {
			check, never := c.responses.check(t, protection(t)), func([]types.Address) bool { return false }
			check.Blocking, check.Confirms = never, func(operators []types.Address) bool { return len(operators) > 0 }
			check.Follows, check.Proven = func() bool { return true }, func() bool { return c.proven }
			check.Every, check.Patience = time.Second, 0
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			if outdated, err := check.Run(ctx); outdated != c.proven || (err != nil) != c.blocked {
				t.Errorf("%s: outdated %v, %v", name, outdated, err)
			}
			cancel()
		}
	})
}
