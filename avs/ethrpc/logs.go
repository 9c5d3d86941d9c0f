package ethrpc

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
)

// logs executes an eth_getLogs call. It splits the block range into chunks that the endpoint accepts, and concatenates
// the results. A filter without a numeric range is sent unchanged.
func (e *Endpoint) logs(ctx context.Context, c call, maxWait time.Duration) (reply, error) {
	filter, from, to, ok := blockRange(c.Params)
	if !ok {
		return e.logsOnce(ctx, c, maxWait)
	}
	var found []json.RawMessage
	size, halved, span := 0, false, e.blocks.largestOf(to-from+1)
	for from <= to {
		end := min(to, from+span-1)
		var err error
		if c.Params, err = filter.params(from, end); err != nil {
			return reply{}, err
		}
		r, err := e.logsOnce(ctx, c, maxWait)
		switch {
		case err != nil:
			return r, err
		case r.Error != nil && end > from && !r.Error.isPruned():
			span, halved = (end-from+1)/2, true
			continue
		case r.Error != nil:
			return r, nil
		}
		var part []json.RawMessage
		if err := json.Unmarshal(r.Result, &part); err != nil {
			return r, fmt.Errorf("the eth_getLogs result is not a list: %w", err)
		}
		if size += len(r.Result); size > maxResponseBytes {
			return r, fmt.Errorf("the logs exceed %d bytes: request fewer blocks", maxResponseBytes)
		}
		e.blocks.accepted(end-from+1, halved)
		found, halved, from = append(found, part...), false, end+1
	}
	out, err := json.Marshal(append([]json.RawMessage{}, found...))
	return reply{Result: out}, err
}

func (e *Endpoint) logsOnce(ctx context.Context, c call, maxWait time.Duration) (reply, error) {
	replies, err := e.run(ctx, []call{c}, maxWait)
	if err != nil {
		return reply{}, err
	}
	return replies[0], nil
}

// logFilter is the parameter of eth_getLogs.
type logFilter map[string]json.RawMessage

// blockRange parses a log filter. ok is false unless the filter has a numeric range of at least two blocks.
func blockRange(params json.RawMessage) (f logFilter, from, to uint64, ok bool) {
	var list []logFilter
	if json.Unmarshal(params, &list) != nil || len(list) != 1 || list[0] == nil || list[0]["blockHash"] != nil {
		return nil, 0, 0, false
	}
	from, low := blockNumber(list[0]["fromBlock"])
	to, high := blockNumber(list[0]["toBlock"])
	return list[0], from, to, low && high && from < to
}

func blockNumber(raw json.RawMessage) (uint64, bool) {
	n, err := hexutil.DecodeUint64(string(bytes.Trim(raw, `"`)))
	return n, err == nil
}

func (f logFilter) params(from, to uint64) (json.RawMessage, error) {
	f["fromBlock"] = json.RawMessage(`"` + hexutil.EncodeUint64(from) + `"`)
	f["toBlock"] = json.RawMessage(`"` + hexutil.EncodeUint64(to) + `"`)
	return json.Marshal([]logFilter{f})
}
