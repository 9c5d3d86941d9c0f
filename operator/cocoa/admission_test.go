package cocoa_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

func TestLoginRequiresFreshSignatureOfStakedKey(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	other, _ := w.relay(config(t.TempDir()))
	sign := func(l *wire.Login, relay string) {
		l.Signature = w.keys[0].Sign(domain.Digest(wire.Auth(relay, l.Epoch, l.Expiry, l.Challenge)))
	}
	var spent wire.Login
	if status, body := w.login(s, 0, func(l *wire.Login) { spent = *l }); status != http.StatusOK {
		t.Fatalf("an honest operator: status %d, %s", status, body)
	}
	for name, c := range map[string]struct {
		change func(l *wire.Login)
		status int
		reason cocoa.Reason
	}{
		"a proof used before":       {func(l *wire.Login) { *l = spent }, 401, cocoa.BadProof},
		"another operator's key":    {func(l *wire.Login) { l.Operator = address(1) }, 401, cocoa.BadProof},
		"a stranger":                {func(l *wire.Login) { l.Operator = types.Address{9} }, 403, cocoa.NotMember},
		"an unknown epoch":          {func(l *wire.Login) { l.Epoch = 7; sign(l, s.URL()) }, 403, cocoa.UnknownEpoch},
		"another epoch":             {func(l *wire.Login) { l.Epoch = 1 }, 401, cocoa.BadProof},
		"another expiry":            {func(l *wire.Login) { l.Expiry++ }, 401, cocoa.BadProof},
		"a proof for another relay": {func(l *wire.Login) { sign(l, other.URL()) }, 401, cocoa.BadProof},
		"another relay's challenge": {func(l *wire.Login) { l.Challenge = challenge(t, other); sign(l, s.URL()) }, 401,
			cocoa.BadProof},
		"an invented challenge": {func(l *wire.Login) { l.Challenge[3] ^= 1; sign(l, s.URL()) }, 401,
			cocoa.BadProof},
		"an expired proof": {func(l *wire.Login) { l.Expiry -= 120; sign(l, s.URL()) }, 401, cocoa.BadProof},
		"a proof for a year": {func(l *wire.Login) { l.Expiry += 365 * 86400; sign(l, s.URL()) }, 401,
			cocoa.BadProof},
		"no signature": {func(l *wire.Login) { l.Signature = types.Signature{} }, 401, cocoa.BadProof},
		"a p2p proof": {func(l *wire.Login) {
			l.Signature = w.keys[0].Sign(domain.Digest(types.PeerAuth{PeerIDHash: types.Keccak([]byte(s.URL())),
				Expiry: l.Expiry, Challenge: l.Challenge}))
		}, 401, cocoa.BadProof},
		"an old challenge": {func(l *wire.Login) {
			w.clock.add(2 * wire.ChallengeLife)
			l.Expiry = uint64(w.clock.now().Add(time.Minute).Unix())
			sign(l, s.URL())
		}, 401, cocoa.BadProof},
	} {
		status, body := w.login(s, 0, c.change)
		if got := reason(t, body); status != c.status || got != c.reason {
			t.Errorf("%s: status %d, %s, want %d, %s", name, status, body, c.status, c.reason)
		}
	}
}

func TestLoginAcceptsConcurrentReplaysOnce(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	l := wire.Login{Operator: address(0), Expiry: uint64(w.clock.now().Add(time.Minute).Unix()),
		Challenge: challenge(t, s)}
	l.Signature = w.keys[0].Sign(domain.Digest(wire.Auth(s.URL(), l.Epoch, l.Expiry, l.Challenge)))
	b, err := json.Marshal(l)
	must(t, err)
	admitted := make(chan int, 16)
	var racers sync.WaitGroup
	for range cap(admitted) {
		racers.Go(func() {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL()+wire.PathSessions,
				bytes.NewReader(b))
			if err != nil {
				return
			}
			if answer, err := http.DefaultClient.Do(r); err == nil {
				_ = answer.Body.Close()
				admitted <- answer.StatusCode
			}
		})
	}
	racers.Wait()
	close(admitted)
	sessions := 0
	for status := range admitted {
		if status == http.StatusOK {
			sessions++
		}
	}
	if sessions != 1 {
		t.Errorf("one proof opened %d sessions", sessions)
	}
}

func TestUploadRequiresMembershipInEpoch(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	p := w.payload(0, 10_000)
	raw := wire.EncodeDocument(p.doc)
	try := func(name string, session map[string]string, status int, want cocoa.Reason) {
		t.Helper()
		for _, c := range []struct{ method, path string }{
			{http.MethodPut, p.path() + "?epoch=0"}, {http.MethodPost, wire.PathProposals + "?epoch=0"},
			{http.MethodGet, wire.PathStream},
		} {
			if want == cocoa.NotMember && c.path == wire.PathStream {
				continue // it may subscribe for later epochs, but gets no share in this one
			}
			answer, body := do(t, c.method, s.URL()+c.path, bytes.NewReader(raw), session)
			if answer.StatusCode != status || reason(t, body) != want {
				t.Errorf("%s, %s %s: status %d, %s", name, c.method, c.path, answer.StatusCode, body)
			}
		}
	}
	try("nobody", nil, 401, cocoa.NoSession)
	try("an invented token", map[string]string{"Authorization": "Bearer 00"}, 401, cocoa.NoSession)
	session := w.token(s, 0)
	w.clock.add(11 * time.Minute)
	try("a session that is over", session, 401, cocoa.NoSession)

	session = w.token(s, 0)
	w.set(1, nil)
	answer, body := do(t, http.MethodPut, s.URL()+p.path()+"?epoch=1", bytes.NewReader(raw), session)
	if answer.StatusCode != 403 || reason(t, body) != cocoa.UnknownEpoch {
		t.Errorf("an epoch that the relay does not know: status %d, %s", answer.StatusCode, body)
	}
	// An operator that left the committee cannot upload, even with a valid session.
	session = w.token(s, 3)
	w.set(0, newFixture(t, 1, 1, 1).tables[0])
	try("an operator that left", session, 403, cocoa.NotMember)
}

// Each operator has its own limits on bytes, requests and uploads. Anonymous clients at the same address do not use
// them up.
func TestRateLimitsArePerOperator(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	cfg.MaxPayload = 20_000
	cfg.Writers.BytesPerSecond = 1
	cfg.Readers.Requests = 20
	s, _ := w.relay(cfg)
	session := w.token(s, 0)
	burst, sent := 2*wire.MaxDocument(cfg.MaxPayload), int64(0)
	for i := 0; ; i++ {
		p := w.payload(0, 15_000)
		answer, body := do(t, http.MethodPut, s.URL()+p.path()+"?epoch=0", bytes.NewReader(wire.EncodeDocument(p.doc)),
			session)
		if answer.StatusCode == http.StatusTooManyRequests {
			if after, err := strconv.Atoi(answer.Header.Get("Retry-After")); err != nil || after < 1 ||
				reason(t, body) != cocoa.TooMany {
				t.Errorf("%s, %v", body, err)
			}
			if sent+p.doc.Len() <= burst {
				t.Errorf("refused after %d bytes, the burst is %d", sent, burst)
			}
			break
		}
		if sent += p.doc.Len(); sent > burst || answer.StatusCode != http.StatusCreated {
			t.Fatalf("%d bytes were taken of a burst of %d, status %d", sent, burst, answer.StatusCode)
		}
	}
	refused := false
	for range 100 {
		answer, _ := do(t, http.MethodGet, s.URL()+wire.PathHealth, nil, nil)
		refused = refused || answer.StatusCode == http.StatusTooManyRequests
	}
	if !refused {
		t.Error("a stranger's 100 requests within a moment all pass")
	}
	if answer, body := do(t, http.MethodGet, s.URL()+wire.PathHealth, nil,
		session); answer.StatusCode != http.StatusOK {
		t.Errorf("the flood of strangers at its address costs an operator its own budget: %s", body)
	}
	refused = false
	for range 3 * cfg.Writers.Requests {
		answer, _ := do(t, http.MethodGet, s.URL()+wire.PathHealth, nil, session)
		refused = refused || answer.StatusCode == http.StatusTooManyRequests
	}
	if !refused {
		t.Error("an operator's requests have no bound")
	}
}
