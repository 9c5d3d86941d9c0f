package evmnode

import (
	"cmp"
	"context"
	"errors"
	"math/big"
	"net/netip"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/eth"
	"github.com/ethereum/go-ethereum/eth/filters"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// filterTimeout is how long a filter exists without being polled.
	filterTimeout = 5 * time.Minute
	// logStep is the number of blocks that a log query reads before it checks the size of its result.
	logStep = 8
	// logBytes and topicBytes are lower bounds for the JSON encoding of a log without data, and of a topic.
	logBytes, topicBytes = 300, 68
)

// limitedFilters is go-ethereum's API for logs, filters and subscriptions, with an Endpoint's limits.
type limitedFilters struct {
	geth    *filters.FilterAPI
	backend *eth.EthAPIBackend
	limits  Endpoint
	metrics *metrics
	active  *httpx.Counter // subscriptions and filters

	mu        sync.Mutex // guards installed
	installed map[rpc.ID]*installedFilter
}

type installedFilter struct {
	client   netip.Prefix
	criteria *filters.FilterCriteria // nil if it is not a log filter
	expiry   *time.Timer
}

func newLimitedFilters(geth *filters.FilterAPI, backend *eth.EthAPIBackend, e Endpoint, m *metrics) *limitedFilters {
	return &limitedFilters{geth: geth, backend: backend, limits: e, metrics: m,
		active:    httpx.NewCounter(e.Subscriptions, fullClients*e.Subscriptions),
		installed: map[rpc.ID]*installedFilter{}}
}

// GetLogs is eth_getLogs. It reads a range in steps, so that it can stop before an oversized result is in memory.
func (f *limitedFilters) GetLogs(ctx context.Context, query filters.FilterCriteria) ([]*types.Log, error) {
	from, fromKnown := f.resolve(ctx, query.FromBlock)
	to, toKnown := f.resolve(ctx, query.ToBlock)
	if query.BlockHash != nil || !fromKnown || !toKnown || from > to {
		return f.geth.GetLogs(ctx, query) // a single block, or an error that go-ethereum describes
	}
	if limit := f.limits.LogBlocks; limit > 0 && to-from >= limit {
		return nil, f.metrics.count(exceeded("log_blocks", "exceed maximum block range %d", limit))
	}
	out, size := []*types.Log{}, 0
	for first := from; first <= to; first += logStep {
		query.FromBlock = new(big.Int).SetUint64(first)
		query.ToBlock = new(big.Int).SetUint64(min(to, first+logStep-1))
		logs, err := f.geth.GetLogs(ctx, query)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		for _, log := range logs {
			size += logBytes + topicBytes*len(log.Topics) + 2*len(log.Data)
		}
		if size > f.limits.ResponseBytes {
			return nil, f.metrics.count(exceeded("response_bytes",
				"response too large: the limit is %d bytes; request a smaller block range", f.limits.ResponseBytes))
		}
		out = append(out, logs...)
		if first > f.backend.CurrentHeader().Number.Uint64() {
			break
		}
	}
	return out, nil
}

// resolve returns the number of a block that may be given as a tag. It reports false for "pending", and for a tag
// that has no block yet.
func (f *limitedFilters) resolve(ctx context.Context, block *big.Int) (uint64, bool) {
	tag := rpc.LatestBlockNumber
	if block != nil {
		tag = rpc.BlockNumber(block.Int64())
	}
	switch {
	case tag >= 0:
		return uint64(tag), true
	case tag == rpc.PendingBlockNumber:
		return 0, false
	}
	header, err := f.backend.HeaderByNumber(ctx, tag)
	if err != nil || header == nil {
		return 0, false
	}
	return header.Number.Uint64(), true
}

// acquire counts a new subscription or filter toward the calling client's limit.
func (f *limitedFilters) acquire(ctx context.Context) (netip.Prefix, error) {
	client := httpx.ClientOf(rpc.PeerInfoFromContext(ctx).RemoteAddr)
	if !f.active.Acquire(client) {
		return client, f.metrics.count(exceeded("subscriptions",
			"too many subscriptions and filters: the limit is %d per client", f.limits.Subscriptions))
	}
	f.metrics.subscriptions.Inc()
	return client, nil
}

func (f *limitedFilters) release(client netip.Prefix) {
	f.active.Release(client)
	f.metrics.subscriptions.Dec()
}

func (f *limitedFilters) subscribe(ctx context.Context,
	start func() (*rpc.Subscription, error)) (*rpc.Subscription, error) {
	client, err := f.acquire(ctx)
	if err != nil {
		return nil, err
	}
	subscription, err := start()
	if err != nil {
		f.release(client)
		return nil, err
	}
	go func() {
		<-subscription.Err() // The channel closes when the client unsubscribes or disconnects.
		f.release(client)
	}()
	return subscription, nil
}

// NewHeads implements eth_subscribe("newHeads").
func (f *limitedFilters) NewHeads(ctx context.Context) (*rpc.Subscription, error) {
	return f.subscribe(ctx, func() (*rpc.Subscription, error) { return f.geth.NewHeads(ctx) })
}

// Logs implements eth_subscribe("logs").
func (f *limitedFilters) Logs(ctx context.Context, query filters.FilterCriteria) (*rpc.Subscription, error) {
	return f.subscribe(ctx, func() (*rpc.Subscription, error) { return f.geth.Logs(ctx, query) })
}

// NewPendingTransactions implements eth_subscribe("newPendingTransactions").
func (f *limitedFilters) NewPendingTransactions(ctx context.Context, full *bool) (*rpc.Subscription, error) {
	return f.subscribe(ctx, func() (*rpc.Subscription, error) { return f.geth.NewPendingTransactions(ctx, full) })
}

// TransactionReceipts implements eth_subscribe("transactionReceipts").
func (f *limitedFilters) TransactionReceipts(ctx context.Context,
	query *filters.TransactionReceiptsQuery) (*rpc.Subscription, error) {
	return f.subscribe(ctx, func() (*rpc.Subscription, error) { return f.geth.TransactionReceipts(ctx, query) })
}

func (f *limitedFilters) install(ctx context.Context, criteria *filters.FilterCriteria,
	create func() (rpc.ID, error)) (rpc.ID, error) {
	client, err := f.acquire(ctx)
	if err != nil {
		return "", err
	}
	id, err := create()
	if err != nil {
		f.release(client)
		return "", err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.installed[id] = &installedFilter{client, criteria, time.AfterFunc(filterTimeout, func() { f.forget(id) })}
	return id, nil
}

// forget stops counting a filter toward its client's limit, once it was uninstalled or go-ethereum removes it because
// it expired.
func (f *limitedFilters) forget(id rpc.ID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if filter := f.installed[id]; filter != nil {
		delete(f.installed, id)
		filter.expiry.Stop()
		f.release(filter.client)
	}
}

func (f *limitedFilters) find(id rpc.ID) (*installedFilter, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if filter := f.installed[id]; filter != nil {
		return filter, nil
	}
	return nil, errFilterNotFound
}

var errFilterNotFound = errors.New("filter not found")

// NewFilter is eth_newFilter.
func (f *limitedFilters) NewFilter(ctx context.Context, query filters.FilterCriteria) (rpc.ID, error) {
	return f.install(ctx, &query, func() (rpc.ID, error) { return f.geth.NewFilter(query) })
}

// NewBlockFilter is eth_newBlockFilter.
func (f *limitedFilters) NewBlockFilter(ctx context.Context) (rpc.ID, error) {
	return f.install(ctx, nil, func() (rpc.ID, error) { return f.geth.NewBlockFilter(), nil })
}

// NewPendingTransactionFilter is eth_newPendingTransactionFilter.
func (f *limitedFilters) NewPendingTransactionFilter(ctx context.Context, full *bool) (rpc.ID, error) {
	return f.install(ctx, nil, func() (rpc.ID, error) { return f.geth.NewPendingTransactionFilter(full), nil })
}

// UninstallFilter is eth_uninstallFilter.
func (f *limitedFilters) UninstallFilter(id rpc.ID) bool {
	f.forget(id)
	return f.geth.UninstallFilter(id)
}

// GetFilterChanges is eth_getFilterChanges.
func (f *limitedFilters) GetFilterChanges(id rpc.ID) (any, error) {
	filter, err := f.find(id)
	if err != nil {
		return nil, err
	}
	filter.expiry.Reset(filterTimeout)
	return f.geth.GetFilterChanges(id)
}

// GetFilterLogs is eth_getFilterLogs.
func (f *limitedFilters) GetFilterLogs(ctx context.Context, id rpc.ID) ([]*types.Log, error) {
	filter, err := f.find(id)
	if err != nil || filter.criteria == nil {
		return nil, errFilterNotFound
	}
	return f.GetLogs(ctx, *filter.criteria)
}
