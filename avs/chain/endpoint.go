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
)

// endpoint is one RPC provider and what we think of it.
type endpoint struct {
	*ethrpc.Endpoint
	logDepth atomic.Uint64 // the number of recent blocks for which it is known to have logs
	seen     *headers      // of all endpoints
	observe  func(method string, took time.Duration)
	// identifies is true if connect also asks for the client version.
	identifies bool

	mu          sync.Mutex // guards everything below
	chainIDSeen bool       // its chain id was seen
	reason      string     // why it is dropped; empty: live
	retryPause  time.Duration
	retryAt     time.Time // not asked before
	final       types.L1Ref

	client         string // name and version of the endpoint's Ethereum client
	clientVersions int    // how many values client has had
}

func newEndpoint(url string, timeout time.Duration, transport http.RoundTripper, seen *headers) (*endpoint, error) {
	e, err := ethrpc.New(url, ethrpc.Options{Timeout: timeout, Patience: patience(timeout), Transport: transport})
	return &endpoint{Endpoint: e, seen: seen}, err
}

// patience is how long a question of several requests may take, or one whose provider limits requests. A quorum that
// answers earlier is not held up by it.
func patience(timeout time.Duration) time.Duration { return 6 * timeout }

// answerError is an error that an honest endpoint may give about the question itself, such as a revert. It is compared
// like a value.
type answerError struct {
	text string
	data any
}

func (a *answerError) Error() string  { return a.text }
func (a *answerError) ErrorData() any { return a.data }

// noAnswerError is an endpoint's answer that it cannot answer: it does not have the block yet, it limits requests. No
// vote, and no reason to drop it.
type noAnswerError struct {
	text string
	busy bool // it limits requests
}

func (r *noAnswerError) Error() string { return r.text }

// isBusy reports that an endpoint limits requests: it is not asked for now, and no worse than others.
func isBusy(err error) bool {
	var refused *noAnswerError
	return errors.As(err, &refused) && refused.busy
}

// connect checks the chain id, once after each drop.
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
		return nil, fmt.Errorf("it is chain %v, not %d: give an RPC of the right chain", got, chainID)
	}
	if e.identifies {
		e.identify(ctx)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.chainIDSeen = true
	return e.RPC(), nil
}

// classifyError sorts an error of the endpoint.
func (e *endpoint) classifyError(err error) error {
	var outer *url.Error // of go-ethereum's client; it names the endpoint once more
	if errors.As(err, &outer) {
		err = outer.Err
	}
	var busy *ethrpc.RateLimited
	var coded rpc.DataError
	var refused rpc.Error
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no answer in time: %w", context.DeadlineExceeded)
	case errors.Is(err, context.Canceled):
		return context.Canceled
	case errors.As(err, &busy):
		return &noAnswerError{text: busy.Error(), busy: true}
	case errors.As(err, &coded) && isRevert(coded.ErrorData()):
		return &answerError{text: coded.Error(), data: coded.ErrorData()}
	case errors.As(err, &refused):
		return &noAnswerError{text: err.Error()}
	default:
		return err
	}
}

// isRevert tells what a contract returned from what providers put into errors of their own, such as a link to their
// limits.
func isRevert(data any) bool {
	text, ok := data.(string)
	return ok && strings.HasPrefix(text, "0x")
}

// call is one JSON-RPC request.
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

// header asks for a block by number or tag and hashes it here.
func (e *endpoint) header(ctx context.Context, chainID uint64, block rpc.BlockNumber) (types.L1Ref, error) {
	var raw headerReply
	if err := e.call(ctx, chainID, &raw, "eth_getBlockByNumber", block, false); err != nil {
		return types.L1Ref{}, err
	}
	if !raw.isFound() {
		return types.L1Ref{}, fmt.Errorf("it has no block %s", block)
	}
	if computed := raw.Header.Hash(); computed != raw.Hash {
		return types.L1Ref{},
			fmt.Errorf("block %v does not hash to the %s it names (a fork that this program does not know, or a lie)",
				raw.Header.Number, hexutil.Encode(raw.Hash[:4]))
	}
	if block >= 0 && raw.Header.Number.Uint64() != uint64(block) {
		return types.L1Ref{}, fmt.Errorf("it answered block %v when asked for %d", raw.Header.Number, block)
	}
	e.seen.keep(types.Hash(raw.Hash), &raw.Header)
	return types.L1Ref{Number: raw.Header.Number.Uint64(), Hash: types.Hash(raw.Hash)}, nil
}

// drop puts the endpoint aside, for so long at least; it reports whether it was live before.
func (e *endpoint) drop(reason string, now time.Time, least time.Duration) bool {
	e.Close() // begin again with a new connection and a new look at the chain id
	e.mu.Lock()
	defer e.mu.Unlock()
	live := e.reason == ""
	e.retryPause = min(max(2*e.retryPause, least), retryLast)
	e.reason, e.retryAt, e.chainIDSeen = reason, now.Add(e.retryPause), false
	return live
}

// restore marks a good answer; it reports whether the endpoint was dropped before.
func (e *endpoint) restore(final types.L1Ref) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	back := e.reason != ""
	e.reason, e.retryPause, e.retryAt, e.final = "", 0, time.Time{}, final
	return back
}

// isDue reports whether the endpoint may be asked: live, or dropped long enough ago.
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
