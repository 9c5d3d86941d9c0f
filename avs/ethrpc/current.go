package ethrpc

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/internal/heads"
)

// This file keeps a pool on the endpoints that are up to date. It needs no goroutine, so an unused pool sends nothing.

// compareTimeout limits how long a comparison of the endpoints can delay a request.
const compareTimeout = 2 * time.Second

// comparison is the result of the last comparison of a pool's endpoints.
type comparison struct {
	at     time.Time
	newest heads.Newest
	err    error
}

// Check returns an error unless an endpoint responds and has a block of the last two minutes. It reuses a successful
// result for one Slot.
func (p *Pool) Check(ctx context.Context) error { return p.compare(ctx, true) }

// compare compares the endpoints' newest blocks if that is due, and returns the same error as Check. Unless the
// comparison is thorough, it leaves most of the time until ctx's deadline to the caller.
func (p *Pool) compare(ctx context.Context, thorough bool) error {
	var last *comparison
	select {
	case last = <-p.compared:
		defer func() { p.compared <- last }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if time.Since(last.at) < Slot && (last.err == nil || !thorough) {
		return last.err
	}
	limit := compareTimeout
	if thorough {
		limit = p.endpoints[0].options.Timeout
	} else if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/3)
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	head, err := p.heads.Compare(limited)
	if err == nil {
		last.newest.Saw(head)
		err = last.newest.Stale()
	}
	if ctx.Err() == nil {
		last.at, last.err = time.Now(), err
	}
	return err
}

// readHeader implements heads.Reader. It only decodes the fields that every EVM chain has.
func readHeader(ctx context.Context, e *Endpoint, number *big.Int) (*types.Header, error) {
	tag := "latest"
	if number != nil {
		tag = hexutil.EncodeBig(number)
	}
	var block *struct{ Number, Timestamp hexutil.Uint64 }
	if err := e.checkChain(ctx, 0); err != nil {
		return nil, err
	}
	if err := e.read(ctx, &block, "eth_getBlockByNumber", fmt.Sprintf("[%q,false]", tag), 0); err != nil {
		return nil, err
	}
	if block == nil {
		return nil, errors.New("the endpoint does not have block " + tag)
	}
	return &types.Header{Number: new(big.Int).SetUint64(uint64(block.Number)), Time: uint64(block.Timestamp)}, nil
}
