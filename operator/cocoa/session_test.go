package cocoa

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Two copies of a login can pass the signature check concurrently, but only the first gets a session. An operator's old
// sessions are evicted.
func TestAdmissionUsesChallengeOnce(t *testing.T) {
	cfg, now := DefaultConfig(), time.Unix(1_700_000_000, 0)
	g, err := newAdmission("http://relay", types.Domain{}, nil, func() time.Time { return now }, &cfg)
	if err != nil {
		t.Fatal(err)
	}
	var first string
	for i := range maxSessions + 1 {
		l := &wire.Login{Operator: types.Address{1}, Challenge: types.Hash{byte(i)}}
		token, _, err := g.open(l, now.Add(sessionLifetime))
		if err != nil || g.session(token) == nil {
			t.Fatalf("session %d: %v", i, err)
		}
		if _, _, err := g.open(l, now.Add(sessionLifetime)); !errors.Is(err, errReplay) {
			t.Fatalf("the same challenge again: %v", err)
		}
		if i == 0 {
			first = token
		}
	}
	if g.session(first) != nil || len(g.sessions) != maxSessions {
		t.Errorf("an operator holds %d sessions", len(g.sessions))
	}
	now = now.Add(wire.ChallengeLife + 2*time.Second)
	if _, _, err := g.open(&wire.Login{Challenge: types.Hash{99}}, now); err != nil || len(g.used) != 1 {
		t.Errorf("%d old challenges are remembered, %v", len(g.used), err)
	}
}
