package ethrpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/internal/heads"
	"github.com/espresso-avs/espresso/internal/failover"
)

// Pool fails over between several endpoints. A request goes to the endpoint that last responded. If that endpoint is
// rate limited, fails or lacks the data, the others are tried in turn. While it is in use, a Pool compares the newest
// blocks of its endpoints once per Slot, and leaves out those that are behind. It trusts the first response, so callers
// that cannot trust their endpoints must compare them separately.
//
// A transaction counts as sent if any endpoint knows its hash, even if sending it returned an error.
type Pool struct {
	endpoints []*Endpoint // Never empty.
	group     *failover.Group[*Endpoint]
	client    *rpc.Client
	heads     *heads.Tracker[*Endpoint]
	compared  chan *comparison // Holds one value, which a caller takes while it uses it.
}

// NewPool returns a Pool of the given endpoints, in order of preference. Closing the pool closes the endpoints. It
// returns an error if there are no endpoints.
func NewPool(endpoints ...*Endpoint) (*Pool, error) {
	if len(endpoints) == 0 {
		return nil, errors.New("no Ethereum RPC endpoint was given")
	}
	p := &Pool{endpoints: endpoints, compared: make(chan *comparison, 1),
		group: failover.Of(failover.Options{Skip: failover.DefaultSkip}, endpoints, (*Endpoint).Name)}
	p.heads = heads.NewTracker(p.group, readHeader, func(*failover.Member[*Endpoint], error) {})
	p.compared <- &comparison{}
	var err error
	p.client, err = newClient(endpoints[0].name, p)
	return p, err
}

// RPC returns a go-ethereum client that fails over between the pool's endpoints and handles their limits.
func (p *Pool) RPC() *rpc.Client { return p.client }

// Close releases the connections of all endpoints.
func (p *Pool) Close() {
	for _, e := range p.endpoints {
		e.Close()
	}
}

func (p *Pool) maxWait() time.Duration { return p.endpoints[0].options.Patience }

func (p *Pool) answer(ctx context.Context, calls []call, maxWait time.Duration) ([]reply, error) {
	if len(p.endpoints) > 1 {
		_ = p.compare(ctx, false) // If no endpoint works, the request itself reports why.
	}
	if len(calls) == 1 && calls[0].isTransaction() {
		r, err := p.sendTransaction(ctx, calls[0], maxWait)
		return []reply{r}, err
	}
	return p.query(ctx, calls, maxWait)
}

// errTryAnother means that an endpoint responded, but that another one may have a better response, such as data that
// this one has pruned.
var errTryAnother = errors.New("another endpoint may have a better response")

// query tries each endpoint once without waiting for its rate limit, and then once more with waiting.
func (p *Pool) query(ctx context.Context, calls []call, maxWait time.Duration) (replies []reply, err error) {
	var fallback []reply // the first error or "not found" response, returned if no endpoint has a better one
	for _, maxWait := range p.rounds(maxWait) {
		current := p.group.Current()
		replies, err = failover.FirstOf(ctx, p.group, current, func(ctx context.Context, e *Endpoint) ([]reply, error) {
			replies, err := e.answer(ctx, calls, maxWait)
			if err != nil || len(p.endpoints) == 1 || !mayDifferElsewhere(calls, replies) {
				return replies, err
			}
			if fallback == nil {
				fallback = replies
			}
			return nil, errTryAnother
		})
		switch {
		case errors.Is(ctx.Err(), context.Canceled):
			return nil, context.Canceled
		case err == nil:
			return replies, nil
		case fallback != nil:
			return fallback, nil
		}
	}
	return nil, err
}

func (p *Pool) rounds(maxWait time.Duration) []time.Duration {
	if len(p.endpoints) == 1 {
		return []time.Duration{maxWait}
	}
	return []time.Duration{0, maxWait}
}

// mayDifferElsewhere reports whether another endpoint might return a better response. That is true for errors such as
// pruned data or an unsupported method, and for an unknown transaction, because this endpoint may be lagging. It is not
// true for a revert, which is the same on every endpoint.
func mayDifferElsewhere(calls []call, replies []reply) bool {
	for i := range replies {
		switch calls[i].Method {
		case "eth_getTransactionReceipt", "eth_getTransactionByHash":
			if string(replies[i].Result) == "null" {
				return true
			}
		}
		if f := replies[i].Error; f != nil && !f.isRevert() {
			return true
		}
	}
	return false
}

// sendTransaction sends a transaction to each endpoint in turn until one of them accepts it or already has it.
func (p *Pool) sendTransaction(ctx context.Context, c call, maxWait time.Duration) (reply, error) {
	replies, err := p.query(ctx, []call{c}, maxWait)
	hash := c.transaction()
	switch {
	case hash == nil || err == nil && replies[0].Error == nil:
	case err == nil && Known(replies[0].Error), p.knowsTransaction(ctx, hash):
		return reply{Result: hash}, nil
	case err != nil:
		err = fmt.Errorf("%w\nno endpoint confirms that it received transaction %s: check its status before you send "+
			"another one",
			err, strings.Trim(string(hash), `"`))
	}
	if err != nil {
		return reply{}, err
	}
	return replies[0], nil
}

// knowsTransaction reports whether any endpoint has the transaction. That is the case if it was accepted but the
// response was lost, or if it has already been mined.
func (p *Pool) knowsTransaction(ctx context.Context, hash json.RawMessage) bool {
	_, err := failover.First(ctx, p.group, func(ctx context.Context, e *Endpoint) (tx *struct{}, err error) {
		err = e.read(ctx, &tx, "eth_getTransactionByHash", "["+string(hash)+"]", firstBackoff)
		if err == nil && tx == nil {
			err = errTryAnother
		}
		return tx, err
	})
	return err == nil
}
