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

// To log in, an operator requests GET /v1/challenge, signs wire.Auth over the challenge with its BLS key, and posts the
// signature to /v1/sessions. It then sends the returned token with each request, so the relay needs only one pairing
// per session.
//
// A challenge contains its creation time and an HMAC under a per-process secret, so issuing one needs no memory. A used
// challenge is remembered until it expires, so that a login cannot be replayed.
const (
	sessionLifetime = 10 * time.Minute
	maxSessions     = 8 // per operator, above which the oldest is closed
	maxUsed         = 1 << 16
	maxPairings     = 4 // concurrent signature checks
)

// account holds one operator's rate limits and sessions.
type account struct {
	operator types.Address
	bytes    *rate.Limiter
	requests *rate.Limiter
	uploads  chan struct{}

	tokens []tokenHash // guarded by admission.mu, newest last
}

type tokenHash [32]byte

type session struct {
	acct *account
	ends time.Time
}

// admission authenticates the operators that upload or subscribe.
type admission struct {
	relay    string
	domain   types.Domain
	tables   Tables
	now      func() time.Time
	secret   [32]byte
	cfg      *Config
	pairings chan struct{}

	mu       sync.Mutex // guards the fields below
	used     map[types.Hash]time.Time
	sessions map[tokenHash]session
	accounts map[types.Address]*account
}

func newAdmission(relay string, domain types.Domain, t Tables, now func() time.Time, cfg *Config) (*admission, error) {
	g := &admission{relay: relay, domain: domain, tables: t, now: now, cfg: cfg, pairings: make(chan struct{},
		maxPairings),
		used: map[types.Hash]time.Time{}, sessions: map[tokenHash]session{}, accounts: map[types.Address]*account{}}
	if _, err := rand.Read(g.secret[:]); err != nil {
		return nil, fmt.Errorf("generate the relay's secret: %w", err)
	}
	return g, nil
}

// newChallenge returns Unix seconds u64 ‖ 8 random bytes ‖ the first half of an HMAC of both.
func (ad *admission) newChallenge() (c types.Hash, err error) {
	binary.BigEndian.PutUint64(c[:8], uint64(ad.now().Unix()))
	if _, err := rand.Read(c[8:16]); err != nil {
		return c, fmt.Errorf("generate a challenge: %w", err)
	}
	copy(c[16:], ad.mac(c[:16]))
	return c, nil
}

func (ad *admission) mac(b []byte) []byte {
	m := hmac.New(sha256.New, ad.secret[:])
	m.Write(b)
	return m.Sum(nil)[:16]
}

// isOwnChallenge reports whether this process issued the challenge, and it has not expired.
func (ad *admission) isOwnChallenge(c types.Hash) bool {
	if !hmac.Equal(c[16:], ad.mac(c[:16])) {
		return false
	}
	age := ad.now().Sub(time.Unix(int64(binary.BigEndian.Uint64(c[:8])), 0))
	return age >= -time.Second && age <= wire.ChallengeLife
}

var (
	errEpoch         = errors.New("unknown stake table")
	errMember        = errors.New("not in the stake table")
	errReplay        = errors.New("this challenge was already used")
	errStale         = errors.New("the challenge has expired, or was not issued by this relay")
	errExpiry        = errors.New("the signature has expired, or its expiry is too far in the future")
	errTooManyLogins = errors.New("too many concurrent logins")
)

// openSession verifies a login, and returns the new session's token and expiry.
func (ad *admission) openSession(l *wire.Login) (token string, ends time.Time, err error) {
	now := ad.now()
	if !ad.isOwnChallenge(l.Challenge) {
		return "", ends, errStale
	}
	if l.Expiry > uint64(now.Add(wire.MaxProofLife).Unix()) || l.Expiry < uint64(now.Add(-wire.Skew).Unix()) {
		return "", ends, errExpiry
	}
	com, ok := ad.tables.Committee(l.Epoch)
	if !ok {
		return "", ends, fmt.Errorf("%w: epoch %d", errEpoch, l.Epoch)
	}
	i, ok := com.Index(l.Operator)
	if !ok {
		return "", ends, fmt.Errorf("%w of epoch %d: operator %s", errMember, l.Epoch, l.Operator)
	}
	if ad.isUsed(l.Challenge) {
		return "", ends, errReplay
	}
	select {
	case ad.pairings <- struct{}{}:
		err = bls.Verify(com.Member(i).Key, ad.domain.Digest(wire.Auth(ad.relay, l.Epoch, l.Expiry, l.Challenge)),
			l.Signature)
		<-ad.pairings
	default:
		return "", ends, errTooManyLogins
	}
	if err != nil {
		return "", ends, fmt.Errorf("signature for relay %s: %w", ad.relay, err)
	}
	return ad.open(l, now.Add(sessionLifetime))
}

func (ad *admission) isUsed(c types.Hash) bool {
	ad.mu.Lock()
	defer ad.mu.Unlock()
	_, ok := ad.used[c]
	return ok
}

func (ad *admission) open(l *wire.Login, ends time.Time) (string, time.Time, error) {
	var raw [32]byte
	if _, err := rand.Read(raw[:]); err != nil {
		return "", ends, fmt.Errorf("generate a token: %w", err)
	}
	token := hex.EncodeToString(raw[:])
	key := tokenHash(sha256.Sum256([]byte(token)))
	ad.mu.Lock()
	defer ad.mu.Unlock()
	ad.sweep()
	if _, again := ad.used[l.Challenge]; again {
		return "", ends, errReplay
	}
	if len(ad.used) >= maxUsed {
		return "", ends, errTooManyLogins
	}
	ad.used[l.Challenge] = ad.now().Add(wire.ChallengeLife + time.Second)
	a := ad.accounts[l.Operator]
	if a == nil {
		a = newAccount(l.Operator, ad.cfg)
		ad.accounts[l.Operator] = a
	}
	if len(a.tokens) >= maxSessions {
		delete(ad.sessions, a.tokens[0])
		a.tokens = a.tokens[1:]
	}
	a.tokens = append(a.tokens, key)
	ad.sessions[key] = session{a, ends}
	return token, ends, nil
}

// sweep forgets used challenges that have expired. The caller must hold mu.
func (ad *admission) sweep() {
	now := ad.now()
	for c, until := range ad.used {
		if now.After(until) {
			delete(ad.used, c)
		}
	}
}

func newAccount(operator types.Address, cfg *Config) *account {
	burst := max(cfg.Writers.BytesPerSecond, 2*wire.MaxDocument(cfg.MaxPayload))
	return &account{operator: operator, bytes: rate.NewLimiter(rate.Limit(cfg.Writers.BytesPerSecond), int(burst)),
		requests: rate.NewLimiter(rate.Limit(cfg.Writers.Requests), 2*cfg.Writers.Requests),
		uploads:  make(chan struct{}, cfg.Writers.Uploads)}
}

// session returns the account for a token, or nil if the token is unknown or has expired.
func (ad *admission) session(token string) *account {
	key := tokenHash(sha256.Sum256([]byte(token)))
	ad.mu.Lock()
	defer ad.mu.Unlock()
	found, ok := ad.sessions[key]
	if !ok || ad.now().After(found.ends) {
		return nil
	}
	return found.acct
}

func (s *Server) challenge(w http.ResponseWriter, _ *http.Request) {
	c, err := s.admission.newChallenge()
	if err != nil {
		s.writeError(w, internalError(err))
		return
	}
	writeJSON(w, http.StatusOK, wire.Challenge{Relay: s.url, Challenge: c})
}

func (s *Server) login(w http.ResponseWriter, r *http.Request) {
	var l wire.Login
	if err := wire.ReadJSON(r.Body, &l); err != nil {
		s.writeError(w, newError(http.StatusBadRequest, BadRequest, "read login: %w", err))
		return
	}
	token, ends, err := s.admission.openSession(&l)
	switch {
	case err == nil:
		s.metrics.logins.Inc()
		writeJSON(w, http.StatusOK, wire.Session{Token: token, Expires: uint64(ends.Unix())})
	case errors.Is(err, errTooManyLogins):
		s.writeError(w, retryAfter(http.StatusServiceUnavailable, Busy, time.Second, "%w", err))
	case errors.Is(err, errEpoch):
		s.writeError(w, newError(http.StatusForbidden, UnknownEpoch, "%w", err))
	case errors.Is(err, errMember):
		s.writeError(w, newError(http.StatusForbidden, NotMember, "%w", err))
	default:
		s.writeError(w, newError(http.StatusUnauthorized, BadProof, "%w", err))
	}
}
