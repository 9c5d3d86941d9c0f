package ethrpc

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// Codes of JSON-RPC errors that say what a provider does not want; none of them is standard.
const (
	codeInvalidRequest = -32600 // also of a batch that is too large
	codeTooLarge       = -32003 // the answer would be
	codeLimitExceeded  = -32005 // EIP-1474; some also say so of logs that are too many
	codePruned         = 4444   // EIP-4444: history that the node has dropped
)

// limitWords are parts of what providers say when they limit requests, in lower case.
var limitWords = []string{
	"too many requests", "rate limit", "rate exceeded", "limit reached", "usage limit", "capacity exceeded",
	"compute unit", "per second", "request limit", "requests limit", "quota", "throttl", "throughput",
}

// isRateLimit reports that the provider wants fewer requests. It is no answer to the question.
func (f *fault) isRateLimit() bool {
	if f == nil || f.isRevert() {
		return false
	}
	said := strings.ToLower(f.Message)
	if strings.Contains(said, "in-flight transaction limit") { // a pool's limit for an EIP-7702 account
		return false
	}
	for _, words := range limitWords {
		if strings.Contains(said, words) {
			return true
		}
	}
	return f.Code == http.StatusTooManyRequests
}

// isRevert reports what a contract said; its words are its own.
func (f *fault) isRevert() bool {
	return bytes.HasPrefix(f.Data, []byte(`"0x`)) || strings.Contains(f.Message, "execution reverted")
}

// backoff is how long a provider wants to be left alone that says so in the error's data.
func (f *fault) backoff() time.Duration {
	var data struct {
		Rate struct {
			Seconds float64 `json:"backoff_seconds"`
		} `json:"rate"`
	}
	if f == nil || json.Unmarshal(f.Data, &data) != nil || data.Rate.Seconds < 0 {
		return 0
	}
	return time.Duration(min(data.Rate.Seconds, 3600) * float64(time.Second))
}

// isBatchTooLarge reports that a call was refused because of the others in its batch.
func (f *fault) isBatchTooLarge() bool {
	if f == nil {
		return false
	}
	said := strings.ToLower(f.Message)
	return f.Code == codeInvalidRequest || f.Code == codeTooLarge || strings.Contains(said, "batch")
}

// isPruned reports that no smaller range of logs would help.
func (f *fault) isPruned() bool {
	return f.Code == codePruned || strings.Contains(strings.ToLower(f.Message), "pruned")
}

// Error implements error, for Known and Outdated.
func (f *fault) Error() string { return f.Message }

// isFinal reports a refusal that smaller batches do not change.
func (a *answer) isFinal() bool {
	return a.status == http.StatusUnauthorized || a.status == http.StatusForbidden || a.status == http.StatusNotFound
}

// words are what the endpoint said as a whole.
func (a *answer) words() string {
	if len(a.replies) > 0 && a.replies[0].Error != nil {
		return http.StatusText(a.status) + ": " + a.replies[0].Error.Message
	}
	if a.said != "" {
		return a.said
	}
	return http.StatusText(a.status)
}
