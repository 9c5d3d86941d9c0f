package doppelganger

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// newTestDetector returns a detector whose clock advances by one second at each reading.
func newTestDetector(known vault.Protection, listen time.Duration, connected bool) *Detector {
	var looks atomic.Int64
	return New(Config{Listen: listen, Every: time.Millisecond, Log: zerolog.Nop(), Index: index,
		Now:       func() time.Time { return time.Unix(looks.Add(1), 0) },
		Connected: func() bool { return connected },
		Member: func(_ types.Epoch, i types.OperatorIndex) (types.Address, bool) {
			return types.Address{byte(i)},
				true
		},
		Protection: func() vault.Protection { return known }})
}

func TestDetectorKeepsWatchingAfterClearing(t *testing.T) {
	g := newTestDetector(protection(t), 10*time.Second, true)
	done := make(chan error, 1)
	go func() { done <- g.Run(t.Context()) }()
	<-g.Cleared()
	g.Observe(timeoutOf(4, me), nil, types.Address{}) // The node's own timeout.
	g.Observe(timeoutOf(9, 1), nil, types.Address{})  // Another operator's timeout.
	g.Observe(timeoutOf(9, me), []byte("frame"), types.Address{7})
	g.Observe(timeoutOf(10, me), nil, types.Address{8})
	var s *Sighting
	if err := <-done; !errors.As(err, &s) || s.From != (types.Address{7}) {
		t.Fatalf("ended with %v", err)
	}
	q := Question{Asker: types.Address{1}, Challenge: types.Hash{3}}
	b, err := g.Respond(q.Encode(), q.Asker)
	if err != nil {
		t.Fatal(err)
	}
	a, err := DecodeAnswer(b)
	if err != nil || a.Seen == nil || *a.Seen != (types.Rank{View: 9}) || a.Signed == nil ||
		*a.Signed != (types.Rank{View: 5}) {
		t.Errorf("answer %+v, %v", a, err)
	}
}

func TestDetectorNeverClearsWhileDisconnected(t *testing.T) {
	g := newTestDetector(protection(t), time.Second, false)
	ctx, cancel := context.WithCancel(t.Context())
	looked := g.cfg.Now
	looks := 0
	g.cfg.Now = func() time.Time {
		if looks++; looks == 50 {
			cancel()
		}
		return looked()
	}
	if err := g.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	select {
	case <-g.Cleared():
		t.Error("cleared without a connection")
	default:
	}
}

func TestDetectorStillProvesSignaturesOfARetiredKey(t *testing.T) {
	peer, signed := newTestDetector(protection(t), 0, true), timeoutOf(9, me)
	peer.cfg.Retired = func(types.Address, types.Epoch) bool { return true }
	peer.Remember(signed)
	q := Question{Asker: types.Address{byte(me)}}
	response, err := peer.Prove(q.Encode(), q.Asker)
	if err != nil {
		t.Fatal(err)
	}
	answer, proof, err := DecodeProven(response)
	if err != nil || !bytes.Equal(proof, types.EncodeMessage(signed)) {
		t.Errorf("an old backup gets the proof %x (%v)", proof, err)
	}
	if a, err := DecodeAnswer(answer); err != nil || a.Seen != nil {
		t.Errorf("the new key is reported as seen at %v (%v)", a.Seen, err)
	}
}
