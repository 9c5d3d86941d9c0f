package ethrpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/failover"
)

// Pool is several endpoints that stand in for each other. The one that answered last is asked; when it limits requests,
// fails, or does not have what is asked for, the others are, in turn. It believes whom it asks: who cannot, compares
// them first.
//
// What it sends is sent when any endpoint has it, whatever words that is told in: a transaction is known by its hash.
type Pool struct {
	ends   []*Endpoint // at least one
	group  *failover.Group[*Endpoint]
	client *rpc.Client
}

// NewPool puts endpoints together, the best first. The pool closes them.
func NewPool(ends ...*Endpoint) (*Pool, error) {
	if len(ends) == 0 {
		return nil, errors.New("no Ethereum RPC was given")
	}
	members := make([]*failover.Member[*Endpoint], len(ends))
	for i, e := range ends {
		members[i] = &failover.Member[*Endpoint]{Name: e.name, Endpoint: e}
	}
	p := &Pool{ends: ends, group: failover.New(failover.Options{}, members...)}
	var err error
	p.client, err = newClient(ends[0].name, p)
	return p, err
}

// RPC is a client of go-ethereum for which the pool is one endpoint without habits.
func (p *Pool) RPC() *rpc.Client { return p.client }

// Close gives the connections back.
func (p *Pool) Close() {
	for _, e := range p.ends {
		e.Close()
	}
}

func (p *Pool) patience() time.Duration { return p.ends[0].options.Patience }

func (p *Pool) answer(ctx context.Context, calls []call, patience time.Duration) ([]reply, error) {
	if len(calls) == 1 && calls[0].isTransaction() {
		r, err := p.sendTransaction(ctx, calls[0], patience)
		return []reply{r}, err
	}
	return p.ask(ctx, calls, patience)
}

// errTryAnother marks a response that another endpoint may improve on.
var errTryAnother = errors.New("another endpoint may have a better response")

// ask tries each endpoint once without waiting for its rate limit, and then once more with waiting.
func (p *Pool) ask(ctx context.Context, calls []call, patience time.Duration) (replies []reply, err error) {
	var fallback []reply // the first response that another endpoint might have improved on
	for _, patience := range p.rounds(patience) {
		replies, err = failover.First(ctx, p.group, func(ctx context.Context, e *Endpoint) ([]reply, error) {
			replies, err := e.answer(ctx, calls, patience)
			if err != nil || len(p.ends) == 1 || !mayDifferElsewhere(calls, replies) {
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

func (p *Pool) rounds(patience time.Duration) []time.Duration {
	if len(p.ends) == 1 {
		return []time.Duration{patience}
	}
	return []time.Duration{0, patience}
}

// mayDifferElsewhere reports an error that another endpoint may not have: pruned state or logs, a method that is not
// served. What a contract says is the same everywhere. That there is no such transaction may only mean that this
// endpoint is behind.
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

// sendTransaction hands a transaction to one endpoint after the other until one has it.
func (p *Pool) sendTransaction(ctx context.Context, c call, patience time.Duration) (reply, error) {
	replies, err := p.ask(ctx, []call{c}, patience)
	hash := c.transaction()
	switch {
	case hash == nil || err == nil && replies[0].Error == nil:
	case err == nil && Known(replies[0].Error), p.knowsTransaction(ctx, hash):
		return reply{Result: hash}, nil
	case err != nil:
		err = fmt.Errorf("%w\nnobody confirms to have transaction %s: look for it before you send another",
			err, strings.Trim(string(hash), `"`))
	}
	if err != nil {
		return reply{}, err
	}
	return replies[0], nil
}

// knowsTransaction reports that an endpoint knows a transaction: it was taken although the answer got lost, or is mined
// already.
func (p *Pool) knowsTransaction(ctx context.Context, hash json.RawMessage) bool {
	params, err := json.Marshal([]json.RawMessage{hash})
	if err != nil {
		return false
	}
	question := []call{{Version: "2.0", ID: json.RawMessage("1"), Method: "eth_getTransactionByHash", Params: params}}
	for _, e := range p.ends {
		replies, err := e.answer(ctx, question, pauseFirst)
		if err == nil && replies[0].Error == nil && string(replies[0].Result) != "null" {
			return true
		}
	}
	return false
}
