package restaking

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// sidecarTimeout is long because EigenLayer's rewards service (the sidecar) builds a distribution's Merkle tree on
	// the first request for a proof.
	sidecarTimeout     = 5 * time.Minute
	maxSidecarResponse = 8 << 20
)

// ErrSidecarUnavailable means that EigenLayer's rewards service (the sidecar) could not be reached or failed. A later
// attempt may succeed.
var ErrSidecarUnavailable = errors.New("the sidecar is unavailable")

// Sidecar is a client for the HTTP API of EigenLayer's sidecar, the service that calculates rewards. Its responses are
// not trusted: Account.ProofFromSidecar verifies them against the RewardsCoordinator.
type Sidecar struct {
	base *url.URL // may contain an API key, so it never appears in an error
	http *http.Client
}

// NewSidecar returns a client for the base URL, which is the part before /rewards/v1. It sends no request.
func NewSidecar(baseURL string) (*Sidecar, error) {
	base, err := httpx.Parse(baseURL)
	if err != nil {
		return nil, errors.New("the sidecar's URL must start with http:// or https://")
	}
	base.Path = strings.TrimSuffix(strings.TrimRight(base.Path, "/"), "/rewards/v1")
	return &Sidecar{base: base, http: httpx.NewClient(httpx.ClientOptions{Timeout: sidecarTimeout})}, nil
}

// tokenSummary is the sidecar's summary of an earner's rewards in one token. Both amounts are cumulative.
type tokenSummary struct {
	Token  common.Address `json:"token"`
	Earned decimal        `json:"earned"` // includes rewards that cannot be claimed yet
	Active decimal        `json:"active"`
}

func (s *Sidecar) summary(ctx context.Context, earner common.Address) ([]tokenSummary, error) {
	var response struct {
		Rewards []tokenSummary `json:"rewards"`
	}
	err := s.request(ctx, "earners/"+strings.ToLower(earner.Hex())+"/summarized-rewards", nil, &response)
	// A response without the rewards field is an error, because the sidecar sends an empty list if there are no
	// rewards.
	if err == nil && response.Rewards == nil {
		err = errors.New(`invalid response from the sidecar: the key "rewards" is missing; check the URL`)
	}
	return response.Rewards, err
}

// sidecarProof is a claim in the JSON encoding of Protocol Buffers, which writes bytes in base64.
type sidecarProof struct {
	RootIndex       uint32 `json:"rootIndex"`
	EarnerIndex     uint32 `json:"earnerIndex"`
	EarnerTreeProof []byte `json:"earnerTreeProof"`
	EarnerLeaf      struct {
		Earner          common.Address `json:"earner"`
		EarnerTokenRoot []byte         `json:"earnerTokenRoot"`
	} `json:"earnerLeaf"`
	TokenIndices    []uint32 `json:"tokenIndices"`
	TokenTreeProofs [][]byte `json:"tokenTreeProofs"`
	TokenLeaves     []struct {
		Token              common.Address `json:"token"`
		CumulativeEarnings decimal        `json:"cumulativeEarnings"`
	} `json:"tokenLeaves"`
}

// claim requests a claim for the tokens. It checks that the response matches the request, but not the Merkle proofs.
func (s *Sidecar) claim(ctx context.Context, earner common.Address, tokens []common.Address,
	rootIndex uint32) (merkleClaim, error) {
	request := map[string]any{"earnerAddress": earner, "tokens": tokens,
		"rootIndex": strconv.FormatUint(uint64(rootIndex), 10)}
	var response struct {
		Proof sidecarProof `json:"proof"`
	}
	if err := s.request(ctx, "claim-proof", request, &response); err != nil {
		return merkleClaim{}, err
	}
	p := response.Proof
	mismatch := errors.New("invalid response from the sidecar: the proof is not for the requested earner, root " +
		"and tokens")
	if p.RootIndex != rootIndex || p.EarnerLeaf.Earner != earner || len(p.TokenLeaves) != len(tokens) ||
		len(p.EarnerLeaf.EarnerTokenRoot) != common.HashLength {
		return merkleClaim{}, mismatch
	}
	claim := merkleClaim{RootIndex: rootIndex, EarnerIndex: p.EarnerIndex, EarnerTreeProof: p.EarnerTreeProof,
		TokenIndices: p.TokenIndices, TokenTreeProofs: p.TokenTreeProofs}
	claim.EarnerLeaf.Earner, claim.EarnerLeaf.EarnerTokenRoot = earner, [32]byte(p.EarnerLeaf.EarnerTokenRoot)
	missing := map[common.Address]bool{}
	for _, token := range tokens {
		missing[token] = true
	}
	for _, leaf := range p.TokenLeaves {
		if !missing[leaf.Token] || leaf.CumulativeEarnings.value == nil {
			return merkleClaim{}, mismatch
		}
		delete(missing, leaf.Token)
		claim.TokenLeaves = append(claim.TokenLeaves,
			claimLeaf{Token: leaf.Token, CumulativeEarnings: leaf.CumulativeEarnings.value})
	}
	return claim, nil
}

// request sends a GET request, or a POST request if there is a body, and decodes the response into out.
func (s *Sidecar) request(ctx context.Context, path string, body, out any) error {
	method, encoded := http.MethodGet, new(bytes.Buffer)
	if body != nil {
		method = http.MethodPost
		if err := json.NewEncoder(encoded).Encode(body); err != nil {
			return err
		}
	}
	request := httpx.Request{Method: method, URL: s.base.String(), Path: "/rewards/v1/" + path, JSON: encoded.Bytes()}
	response, err := httpx.Fetch(ctx, s.http, request, maxSidecarResponse)
	if errors.Is(err, httpx.ErrTooLarge) {
		return fmt.Errorf("invalid response from the sidecar for /rewards/v1/%s: %w", path, err)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrSidecarUnavailable, httpx.Cause(err))
	}
	if response.StatusCode != http.StatusOK {
		return sidecarStatusError(response.StatusCode, path, response.Body)
	}
	if err := configfile.JSON(response.Body, out); err != nil {
		return fmt.Errorf("invalid response from the sidecar for /rewards/v1/%s: %w", path, err)
	}
	return nil
}

func sidecarStatusError(status int, path string, body []byte) error {
	if status != http.StatusTooManyRequests && status < http.StatusInternalServerError {
		return fmt.Errorf("the sidecar returned HTTP %d for /rewards/v1/%s; check that the URL is the base URL of "+
			"the sidecar's HTTP API", status, path)
	}
	var failure struct{ Message string }
	_ = json.Unmarshal(body, &failure) // a proxy may return something other than JSON
	return fmt.Errorf("%w: HTTP %d for /rewards/v1/%s: %.200q; retry later, and check that it serves this chain",
		ErrSidecarUnavailable, status, path, failure.Message)
}
