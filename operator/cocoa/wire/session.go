package wire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// These are the routes of a relay. A payload's path ends with its commitment, as 0x and 64 hex digits.
const (
	PathChallenge = "/v1/challenge"
	PathSessions  = "/v1/sessions"
	PathPayloads  = "/v1/payloads/"
	PathProposals = "/v1/proposals"
	PathStream    = "/v1/stream"
	PathHealth    = "/healthz"
	PathMetrics   = "/metrics"
)

// ParamEpoch is the query parameter for the epoch of an upload or a proposal.
const ParamEpoch = "epoch"

// These are the limits for logins. The clocks of relay and operator may differ by Skew.
const (
	ChallengeLife = 60 * time.Second
	ProofLife     = 60 * time.Second // the validity that a client signs for
	MaxProofLife  = time.Hour        // the longest validity that a relay accepts
	Skew          = 30 * time.Second
	MaxJSON       = 4096 // maximum size of a JSON request or response
)

// Challenge is the response to GET /v1/challenge. It has the relay's URL and the value to sign.
type Challenge struct {
	Relay     string     `json:"relay"`
	Challenge types.Hash `json:"challenge"`
}

// Login is the body of POST /v1/sessions. It holds the signature and the signed fields, except for the relay's URL.
type Login struct {
	Operator  types.Address   `json:"operator"`
	Epoch     types.Epoch     `json:"epoch"` // an epoch whose stake table has the operator's key
	Expiry    uint64          `json:"expiry"`
	Challenge types.Hash      `json:"challenge"`
	Signature types.Signature `json:"signature"`
}

// Session is the response to a Login. It has a bearer token and its expiry in Unix seconds.
type Session struct {
	Token   string `json:"token"`
	Expires uint64 `json:"expires"`
}

// Refusal is the body of every error response.
type Refusal struct {
	Reason string `json:"reason"`
	Detail string `json:"detail"`
}

// Auth returns the statement that an operator signs to log in. It covers the relay's URL, the epoch, the expiry and the
// challenge. The prefix separates relay URLs from libp2p peer IDs, so that a signature for a relay is never valid for
// an operator, and vice versa.
func Auth(relay string, epoch types.Epoch, expiry uint64, challenge types.Hash) types.PeerAuth {
	return types.PeerAuth{PeerIDHash: types.Keccak([]byte("espresso cocoa relay\n"), []byte(relay)), Epoch: epoch,
		Expiry: expiry, Challenge: challenge}
}

// Canonical returns the form of a relay URL that is signed and verified, with a lowercase scheme and host and no
// trailing slash. It fails unless raw is an HTTP or HTTPS URL without credentials, query or fragment.
func Canonical(raw string) (string, error) {
	u, err := httpx.Parse(raw)
	if err != nil {
		return "", fmt.Errorf("not an http(s) URL: %w", err)
	}
	if u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return "", errors.New("the URL must not have a user name, query or fragment")
	}
	return u.Scheme + "://" + strings.ToLower(u.Host) + strings.TrimRight(u.EscapedPath(), "/"), nil
}

// ReadJSON decodes one JSON value of at most MaxJSON bytes. It rejects unknown fields and trailing data.
func ReadJSON(r io.Reader, v any) error {
	b, err := io.ReadAll(io.LimitReader(r, MaxJSON+1))
	if err != nil {
		return err
	}
	if len(b) > MaxJSON {
		return fmt.Errorf("%w: more than %d bytes", types.ErrMalformed, MaxJSON)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("%w: %w", types.ErrMalformed, err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: more than one value", types.ErrMalformed)
	}
	return nil
}
