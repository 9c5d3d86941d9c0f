// Package evidencesource decides whether an empty list of evidence from a node means that there was no offense. That is
// only so for a node that follows this network's chain, and that is an operator or relays an operator's evidence.
//
// The result rests on the node's own report, so it detects outages and wrong URLs, but not a node that withholds
// evidence on purpose.
package evidencesource

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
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

// Probe checks one node.
type Probe struct {
	url    string
	client *http.Client
	domain types.Domain
	height *health.Progress
}

// NewProbe returns a probe for the node at a URL. The client may be nil.
func NewProbe(url string, client *http.Client, domain types.Domain) *Probe {
	return &Probe{url: httpx.NodeBase(url), client: client, domain: domain, height: health.NewProgress(time.Now)}
}

// Age returns how long ago the node's evidence was read from an operator, which is 0 if the node is one. It returns an
// error if the node would not have the evidence of a new offense.
func (p *Probe) Age(ctx context.Context) (time.Duration, error) {
	response, err := httpx.Fetch(ctx, p.client, httpx.Request{URL: p.url, Path: "/v0/status"}, maxStatusBytes)
	if err != nil {
		return 0, err
	}
	age, err := p.judge(response)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", httpx.Redact(p.url), err)
	}
	return age, nil
}

func (p *Probe) judge(response *httpx.Response) (time.Duration, error) {
	var status schema.Status
	if response.StatusCode != http.StatusOK || json.Unmarshal(response.Body, &status) != nil {
		return 0, fmt.Errorf("the response (%s) is not the status of a node", response.Status)
	}
	if (types.Domain{ChainID: status.ChainID, AVS: status.AVS}) != p.domain {
		return 0, fmt.Errorf("%w: chain %d, AVS %s", ErrOtherNetwork, status.ChainID, status.AVS)
	}
	p.height.Set(status.Height)
	if idle := max(p.height.Idle().Seconds(), status.SinceLastDecide); idle >= health.ChainTimeout.Seconds() {
		return 0, fmt.Errorf("the node has no block of the last %.0f seconds", idle)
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
