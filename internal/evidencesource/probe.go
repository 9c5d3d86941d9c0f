// Package evidencesource decides whether an empty list of evidence from a node means that there was no offense. That is
// only so for a node that follows this network's chain, and that is an operator or relays an operator's evidence.
//
// The result rests on the node's own report, so it detects outages and wrong URLs, but not a node that withholds
// evidence on purpose.
package evidencesource

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// AgeHeader is the header of a full node's response to GET /v0/status that holds the number of seconds since its
// evidence was read from an operator. Full nodes that only read from each other therefore cannot appear current.
const AgeHeader = "Espresso-Evidence-Age"

const maxStatusBytes = 1 << 20

// ErrOtherNetwork means that a node follows a different network.
var ErrOtherNetwork = errors.New("the node belongs to another network")

// ErrUnverified means that evidence may be valid, but its stake table or the offender's key could not be read.
var ErrUnverified = errors.New("cannot verify the evidence at the moment")

// Probe checks one node.
type Probe struct {
	url    string
	client *http.Client
	domain types.Domain
	newest atomic.Int64 // The timestamp of the last header that was read, in Unix milliseconds.
}

// NewProbe returns a probe for the node at a URL. The client may be nil.
func NewProbe(url string, client *http.Client, domain types.Domain) *Probe {
	return &Probe{url: httpx.NodeBase(url), client: client, domain: domain}
}

// Age returns how long ago the node's evidence was read from an operator, which is 0 if the node is one. It returns an
// error if the node would not have the evidence of a new offense.
func (p *Probe) Age(ctx context.Context) (time.Duration, error) {
	response, err := httpx.Fetch(ctx, p.client, httpx.Request{URL: p.url, Path: "/v0/status"}, maxStatusBytes)
	if err != nil {
		return 0, err
	}
	age, err := p.judge(ctx, response)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", httpx.Redact(p.url), err)
	}
	return age, nil
}

func (p *Probe) judge(ctx context.Context, response *httpx.Response) (time.Duration, error) {
	var status schema.Status
	if response.StatusCode != http.StatusOK || json.Unmarshal(response.Body, &status) != nil {
		return 0, fmt.Errorf("the response (%s) is not the status of a node", response.Status)
	}
	if (types.Domain{ChainID: status.ChainID, AVS: status.AVS}) != p.domain {
		return 0, fmt.Errorf("%w: chain %d, AVS %s", ErrOtherNetwork, status.ChainID, status.AVS)
	}
	if err := p.checkNewest(ctx, &status); err != nil {
		return 0, err
	}
	if status.Member || status.Operator != (types.Address{}) {
		return 0, nil
	}
	seconds, err := strconv.ParseUint(response.Header.Get(AgeHeader), 10, 31)
	if age := time.Duration(seconds) * time.Second; err == nil && age < health.ChainTimeout {
		return age, nil
	}
	return 0, errors.New("this full node relays no evidence, because it reaches no operator or runs version 0.3.0 " +
		"or earlier")
}

// checkNewest returns an error unless the node has a recent block. The status does not show that, because an operator
// that is syncing also decides blocks. The header is read again early, so that one failed request does no harm.
func (p *Probe) checkNewest(ctx context.Context, status *schema.Status) (err error) {
	age := func() time.Duration { return time.Since(time.UnixMilli(p.newest.Load())) }
	if age() >= health.ChainTimeout/4 {
		err = p.readHeader(ctx, status.Height)
	}
	idle := max(age().Seconds(), status.SinceLastDecide)
	if idle < health.ChainTimeout.Seconds() {
		return nil
	}
	return cmp.Or(err, fmt.Errorf("the node has no block of the last %.0f seconds", idle))
}

func (p *Probe) readHeader(ctx context.Context, height uint64) error {
	request := httpx.Request{URL: p.url, Path: fmt.Sprintf("/v0/availability/header/%d", height)}
	response, err := httpx.Fetch(ctx, p.client, request, maxStatusBytes)
	if err != nil {
		return err
	}
	var header schema.Header
	if response.StatusCode != http.StatusOK || json.Unmarshal(response.Body, &header) != nil {
		return fmt.Errorf("the response (%s) is not the node's newest header", response.Status)
	}
	p.newest.Store(min(int64(header.Fields.TimestampMillis), time.Now().UnixMilli()))
	return nil
}
