package cocoa

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Admission: GET /v1/challenge, sign wire.Auth over it with the stake-table key, POST /v1/sessions, and show the token
// from then on. A challenge carries its own time under a secret of this process, so strangers who ask for challenges
// cost no memory; one that admitted somebody is remembered until it is over, so a proof admits once. One pairing buys a
// session, not a request.
const (
	sessionLife = 10 * time.Minute
	maxSessions = 8 // of one operator; the oldest goes
	maxUsed     = 1 << 16
	maxPairings = 4 // at once
)

// account is one operator's budget.
type account struct {
	operator types.Address
	bytes    *rate.Limiter
	requests *rate.Limiter
	uploads  chan struct{}

	tokens []tokenHash // guarded by the gate's mutex; newest last
}

type tokenHash [32]byte

type session struct {
	who  *account
	ends time.Time
}

// admission admits writers and subscribers.
type admission struct {
	relay    string
	domain   types.Domain
	tables   Tables
	now      func() time.Time
	secret   [32]byte
	cfg      *Config
	pairings chan struct{}

	mu       sync.Mutex // guards what follows
	used     map[types.Hash]time.Time
	sessions map[tokenHash]session
	accounts map[types.Address]*account
}

func newAdmission(relay string, domain types.Domain, t Tables, now func() time.Time, cfg *Config) (*admission, error) {
	g := &admission{relay: relay, domain: domain, tables: t, now: now, cfg: cfg, pairings: make(chan struct{},
		maxPairings),
		used: map[types.Hash]time.Time{}, sessions: map[tokenHash]session{}, accounts: map[types.Address]*account{}}
	if _, err := rand.Read(g.secret[:]); err != nil {
		return nil, fmt.Errorf("draw the relay's secret: %w", err)
	}
	return g, nil
}

// newChallenge is a challenge: unix seconds u64 ‖ 8 random bytes ‖ half an HMAC of both.
func (g *admission) newChallenge() (c types.Hash, err error) {
	binary.BigEndian.PutUint64(c[:8], uint64(g.now().Unix()))
	if _, err := rand.Read(c[8:16]); err != nil {
		return c, fmt.Errorf("draw a challenge: %w", err)
	}
	copy(c[16:], g.mac(c[:16]))
	return c, nil
}

func (g *admission) mac(b []byte) []byte {
	m := hmac.New(sha256.New, g.secret[:])
	m.Write(b)
	return m.Sum(nil)[:16]
}

// isOwnChallenge reports whether this process made the challenge lately.
func (g *admission) isOwnChallenge(c types.Hash) bool {
	if !hmac.Equal(c[16:], g.mac(c[:16])) {
		return false
	}
	age := g.now().Sub(time.Unix(int64(binary.BigEndian.Uint64(c[:8])), 0))
	return age >= -time.Second && age <= wire.ChallengeLife
}

var (
	errEpoch         = errors.New("stake table not known")
	errMember        = errors.New("not in the stake table")
	errReplay        = errors.New("this proof was used before")
	errStale         = errors.New("the challenge is not this relay's, or out of date")
	errExpiry        = errors.New("the proof is expired, or valid for too long")
	errTooManyLogins = errors.New("too many log in at once")
)

// openSession opens a session for who signed the challenge.
func (g *admission) openSession(l *wire.Login) (token string, ends time.Time, err error) {
	now := g.now()
	if !g.isOwnChallenge(l.Challenge) {
		return "", ends, errStale
	}
	if l.Expiry > uint64(now.Add(wire.MaxProofLife).Unix()) || l.Expiry < uint64(now.Add(-wire.Skew).Unix()) {
		return "", ends, errExpiry
	}
	com, ok := g.tables.Committee(l.Epoch)
	if !ok {
		return "", ends, fmt.Errorf("%w: epoch %d", errEpoch, l.Epoch)
	}
	i, ok := com.Index(l.Operator)
	if !ok {
		return "", ends, fmt.Errorf("%w of epoch %d: operator %s", errMember, l.Epoch, l.Operator)
	}
	if g.isUsed(l.Challenge) {
		return "", ends, errReplay
	}
	select {
	case g.pairings <- struct{}{}:
		err = bls.Verify(com.Member(i).Key, g.domain.Digest(wire.Auth(g.relay, l.Epoch, l.Expiry, l.Challenge)),
			l.Signature)
		<-g.pairings
	default:
		return "", ends, errTooManyLogins
	}
	if err != nil {
		return "", ends, fmt.Errorf("signature for relay %s: %w", g.relay, err)
	}
	return g.open(l, now.Add(sessionLife))
}

func (g *admission) isUsed(c types.Hash) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, ok := g.used[c]
	return ok
}

func (g *admission) open(l *wire.Login, ends time.Time) (string, time.Time, error) {
	var raw [32]byte
	if _, err := rand.Read(raw[:]); err != nil {
		return "", ends, fmt.Errorf("draw a token: %w", err)
	}
	token := hex.EncodeToString(raw[:])
	key := tokenHash(sha256.Sum256([]byte(token)))
	g.mu.Lock()
	defer g.mu.Unlock()
	g.sweep()
	if _, again := g.used[l.Challenge]; again {
		return "", ends, errReplay
	}
	if len(g.used) >= maxUsed {
		return "", ends, errTooManyLogins
	}
	g.used[l.Challenge] = g.now().Add(wire.ChallengeLife + time.Second)
	a := g.accounts[l.Operator]
	if a == nil {
		a = newAccount(l.Operator, g.cfg)
		g.accounts[l.Operator] = a
	}
	if len(a.tokens) >= maxSessions {
		delete(g.sessions, a.tokens[0])
		a.tokens = a.tokens[1:]
	}
	a.tokens = append(a.tokens, key)
	g.sessions[key] = session{a, ends}
	return token, ends, nil
}

// sweep forgets challenges that are too old to come again; mu is held.
func (g *admission) sweep() {
	now := g.now()
	for c, until := range g.used {
		if now.After(until) {
			delete(g.used, c)
		}
	}
}

func newAccount(operator types.Address, cfg *Config) *account {
	burst := max(cfg.Writers.BytesPerSecond, 2*wire.MaxDocument(cfg.MaxPayload))
	return &account{operator: operator, bytes: rate.NewLimiter(rate.Limit(cfg.Writers.BytesPerSecond), int(burst)),
		requests: rate.NewLimiter(rate.Limit(cfg.Writers.Requests), 2*cfg.Writers.Requests),
		uploads:  make(chan struct{}, cfg.Writers.Uploads)}
}

// session finds the account of a token; nil when it is not valid.
func (g *admission) session(token string) *account {
	key := tokenHash(sha256.Sum256([]byte(token)))
	g.mu.Lock()
	defer g.mu.Unlock()
	found, ok := g.sessions[key]
	if !ok || g.now().After(found.ends) {
		return nil
	}
	return found.who
}

func (s *Server) challenge(w http.ResponseWriter, _ *http.Request) {
	c, err := s.admission.newChallenge()
	if err != nil {
		s.answer(w, broken(err))
		return
	}
	writeJSON(w, http.StatusOK, wire.Challenge{Relay: s.url, Challenge: c})
}

func (s *Server) login(w http.ResponseWriter, r *http.Request) {
	var l wire.Login
	if err := wire.ReadJSON(r.Body, &l); err != nil {
		s.answer(w, refuse(http.StatusBadRequest, BadRequest, "read login: %w", err))
		return
	}
	token, ends, err := s.admission.openSession(&l)
	switch {
	case err == nil:
		s.metrics.logins.Inc()
		writeJSON(w, http.StatusOK, wire.Session{Token: token, Expires: uint64(ends.Unix())})
	case errors.Is(err, errTooManyLogins):
		s.answer(w, later(http.StatusServiceUnavailable, Busy, time.Second, "%w", err))
	case errors.Is(err, errEpoch):
		s.answer(w, refuse(http.StatusForbidden, UnknownEpoch, "%w", err))
	case errors.Is(err, errMember):
		s.answer(w, refuse(http.StatusForbidden, NotMember, "%w", err))
	default:
		s.answer(w, refuse(http.StatusUnauthorized, BadProof, "%w", err))
	}
}
