package chain

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// endpoint is one RPC provider and its health.
type endpoint struct {
	*ethrpc.Endpoint
	logDepth atomic.Uint64 // the number of recent blocks for which it is known to have logs
	seen     *headerCache  // Header cache, shared by all endpoints.
	observe  func(method string, took time.Duration)
	// identifies is true if connect also asks for the client version.
	identifies bool

	mu          sync.Mutex // Guards the fields below.
	chainIDSeen bool       // Whether its chain ID has been verified.
	reason      string     // Why it was dropped, or empty if it is live.
	failures    int        // Number of times that it was dropped since its last valid response.
	retryAt     time.Time  // A dropped endpoint is not queried before this time.
	failedAt    time.Time  // When a request last failed. It is zero if the endpoint was dropped for another reason.
	final       types.L1Ref

	client         string // name and version of the endpoint's Ethereum client
	clientVersions int    // how often the reported client version has been set to a new value
}

func newEndpoint(url string, timeout time.Duration, transport http.RoundTripper, seen *headerCache) (*endpoint, error) {
	e, err := ethrpc.New(url, ethrpc.Options{Timeout: timeout, Patience: totalTimeout(timeout), Transport: transport})
	return &endpoint{Endpoint: e, seen: seen}, err
}

// totalTimeout returns the time limit of an operation that takes several requests or waits for a rate limit. It does
// not delay a quorum that responds sooner.
func totalTimeout(timeout time.Duration) time.Duration { return 6 * timeout }

// revertError is a contract revert. An honest endpoint can return one, so it is compared between endpoints like a
// value.
type revertError struct {
	text string
	data any
}

func (r *revertError) Error() string  { return r.text }
func (r *revertError) ErrorData() any { return r.data }

// declinedError means that an endpoint declined a request, for example because it does not have the block yet or is
// rate limited. It does not count toward the quorum, and is not a reason to drop the endpoint.
type declinedError struct {
	text string
	busy bool // Whether the endpoint is rate limited.
}

func (d *declinedError) Error() string { return d.text }

// isRateLimited reports whether err means that an endpoint is rate limited, which does not make it faulty.
func isRateLimited(err error) bool {
	var declined *declinedError
	return errors.As(err, &declined) && declined.busy
}

// connect returns the endpoint's client. It verifies the chain ID on first use and after each drop.
func (e *endpoint) connect(ctx context.Context, chainID uint64) (*rpc.Client, error) {
	e.mu.Lock()
	known := e.chainIDSeen
	e.mu.Unlock()
	if known {
		return e.RPC(), nil
	}
	got, err := ethclient.NewClient(e.RPC()).ChainID(ctx)
	if err != nil {
		return nil, e.classifyError(err)
	}
	if !got.IsUint64() || got.Uint64() != chainID {
		return nil, fmt.Errorf("the endpoint serves chain %v, not %d: use an RPC for the right chain", got, chainID)
	}
	if e.identifies {
		e.identify(ctx)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.chainIDSeen = true
	return e.RPC(), nil
}

// classifyError converts an endpoint's error to a timeout, a revertError or a declinedError, if one of them applies.
func (e *endpoint) classifyError(err error) error {
	var outer *url.Error // go-ethereum's client adds the URL, which the caller already reports.
	if errors.As(err, &outer) {
		err = outer.Err
	}
	var busy *ethrpc.RateLimited
	var coded rpc.DataError
	var declined rpc.Error
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("request timed out: %w", context.DeadlineExceeded)
	case errors.Is(err, context.Canceled):
		return context.Canceled
	case errors.As(err, &busy):
		return &declinedError{text: busy.Error(), busy: true}
	case errors.As(err, &coded) && isRevert(coded.ErrorData()):
		return &revertError{text: coded.Error(), data: coded.ErrorData()}
	case errors.As(err, &declined):
		return &declinedError{text: err.Error()}
	default:
		return err
	}
}

// isRevert reports whether an error's data field holds revert data. Providers also use that field for other things,
// such as a link to their rate limits.
func isRevert(data any) bool {
	text, ok := data.(string)
	return ok && strings.HasPrefix(text, "0x")
}

// call makes one JSON-RPC call and decodes the result into out.
func (e *endpoint) call(ctx context.Context, chainID uint64, out any, method string, params ...any) error {
	client, err := e.connect(ctx, chainID)
	if err != nil {
		return err
	}
	sent := time.Now()
	err = client.CallContext(ctx, out, method, params...)
	e.observe(method, time.Since(sent))
	if err != nil {
		return e.classifyError(err)
	}
	return nil
}

// header fetches a block header by number or tag, and verifies its hash.
func (e *endpoint) header(ctx context.Context, chainID uint64, block rpc.BlockNumber) (types.L1Ref, error) {
	var raw headerReply
	if err := e.call(ctx, chainID, &raw, "eth_getBlockByNumber", block, false); err != nil {
		return types.L1Ref{}, err
	}
	if !raw.isFound() {
		return types.L1Ref{}, fmt.Errorf("the endpoint does not have block %s", block)
	}
	if computed := raw.Header.Hash(); computed != raw.Hash {
		return types.L1Ref{},
			fmt.Errorf("block %v does not hash to the reported value %s (either the data is false, or this binary "+
				"does not support the current fork)",
				raw.Header.Number, hexutil.Encode(raw.Hash[:4]))
	}
	if block >= 0 && raw.Header.Number.Uint64() != uint64(block) {
		return types.L1Ref{}, fmt.Errorf("the endpoint returned block %v instead of block %d", raw.Header.Number, block)
	}
	e.seen.keep(types.Hash(raw.Hash), &raw.Header)
	return types.L1Ref{Number: raw.Header.Number.Uint64(), Hash: types.Hash(raw.Hash)}, nil
}

// drop stops using the endpoint for at least the given duration, and reports whether it was live before.
func (e *endpoint) drop(reason string, now time.Time, least time.Duration) bool {
	e.Close() // The retry opens a new connection and verifies the chain ID again.
	e.mu.Lock()
	defer e.mu.Unlock()
	live := e.reason == ""
	e.reason, e.retryAt, e.chainIDSeen = reason, now.Add(backoff.Delay(least, maxBackoff, e.failures)), false
	e.failures, e.failedAt = e.failures+1, time.Time{}
	return live
}

// noteFailure records that the endpoint was dropped for a failed request, and not for a wrong response.
func (e *endpoint) noteFailure(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.failedAt = now
}

// shortenBackoff ends the backoff after a failed request, if it has lasted for firstBackoff.
func (e *endpoint) shortenBackoff(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.failedAt.IsZero() && now.Sub(e.failedAt) >= firstBackoff && now.Before(e.retryAt) {
		e.retryAt = now
	}
}

// restore records a valid response, and reports whether the endpoint had been dropped.
func (e *endpoint) restore(final types.L1Ref) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	back := e.reason != ""
	e.reason, e.failures, e.retryAt, e.final = "", 0, time.Time{}, final
	return back
}

// isDue reports whether the endpoint can be queried, which is when it is live or its backoff has ended.
func (e *endpoint) isDue(now time.Time) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.reason == "" || !now.Before(e.retryAt)
}

func (e *endpoint) isLive() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.reason == ""
}

func (e *endpoint) status() Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	return Status{Endpoint: e.Name(), Live: e.reason == "", Reason: e.reason, Finalized: e.final}
}
