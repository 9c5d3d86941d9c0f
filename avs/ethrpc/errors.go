package ethrpc

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// JSON-RPC error codes with which providers reject requests. Providers do not use them consistently.
const (
	codeInvalidRequest = -32600 // Also used for a batch that is too large.
	codeTooLarge       = -32003 // The response would be too large.
	codeLimitExceeded  = -32005 // EIP-1474. Some providers also use it for too many logs.
	codePruned         = 4444   // EIP-4444. The node has pruned this history.
)

// rateLimitPhrases are lowercase substrings of the messages with which providers report rate limits.
var rateLimitPhrases = []string{
	"too many requests", "rate limit", "rate exceeded", "limit reached", "usage limit", "capacity exceeded",
	"compute unit", "per second", "request limit", "requests limit", "quota", "throttl", "throughput",
}

// isRateLimit reports whether the error is a rate limit, in which case the call was not executed.
func (r *rpcError) isRateLimit() bool {
	if r == nil || r.isRevert() {
		return false
	}
	message := strings.ToLower(r.Message)
	// This message is not a rate limit. It reports the transaction pool's limit on pending transactions from an
	// EIP-7702 account.
	if strings.Contains(message, "in-flight transaction limit") {
		return false
	}
	for _, words := range rateLimitPhrases {
		if strings.Contains(message, words) {
			return true
		}
	}
	return r.Code == http.StatusTooManyRequests
}

// isRevert reports whether the error is a contract revert. The contract controls the text of a revert, so that text
// must not be interpreted as a provider limit.
func (r *rpcError) isRevert() bool {
	return bytes.HasPrefix(r.Data, []byte(`"0x`)) || strings.Contains(r.Message, "execution reverted")
}

// backoff returns the retry delay that the provider put in the error's data, capped at an hour, or 0 if there is none.
func (r *rpcError) backoff() time.Duration {
	var data struct {
		Rate struct {
			Seconds float64 `json:"backoff_seconds"`
		} `json:"rate"`
	}
	if r == nil || json.Unmarshal(r.Data, &data) != nil || data.Rate.Seconds < 0 {
		return 0
	}
	return time.Duration(min(data.Rate.Seconds, 3600) * float64(time.Second))
}

// isBatchTooLarge reports whether a call was rejected because of the size of its batch.
func (r *rpcError) isBatchTooLarge() bool {
	if r == nil {
		return false
	}
	message := strings.ToLower(r.Message)
	return r.Code == codeInvalidRequest || r.Code == codeTooLarge || strings.Contains(message, "batch")
}

// isPruned reports whether the node has pruned the requested history, in which case a smaller range would not help.
func (r *rpcError) isPruned() bool {
	return r.Code == codePruned || strings.Contains(strings.ToLower(r.Message), "pruned")
}

// Error returns the provider's message, so that an rpcError can be passed to the functions that classify errors by
// their text, such as Known and Outdated.
func (r *rpcError) Error() string { return r.Message }

// isFinal reports whether the request was rejected for a reason that a smaller batch would not fix.
func (a *answer) isFinal() bool {
	return a.status == http.StatusUnauthorized || a.status == http.StatusForbidden || a.status == http.StatusNotFound
}

// words returns the endpoint's error message for the request as a whole.
func (a *answer) words() string {
	if len(a.replies) > 0 && a.replies[0].Error != nil {
		return http.StatusText(a.status) + ": " + a.replies[0].Error.Message
	}
	if a.message != "" {
		return a.message
	}
	return http.StatusText(a.status)
}
