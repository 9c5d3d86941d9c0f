package httpx

import (
	"cmp"
	"net/http"
	"time"
)

// trackedClients is how many clients have their own rate limit at one time.
const trackedClients = 1 << 16

// RequestLimits configures Limit.
type RequestLimits struct {
	Rate          float64          // Requests per second and client. Zero means no limit.
	Burst         int              // The default is one second's worth of requests.
	Concurrent    int              // Requests in progress per client. The default is 64.
	AllConcurrent int              // Requests in progress in total. The default is 16 times Concurrent.
	Reject        http.HandlerFunc // Responds to a request above a limit. The default is status 429 with plain text.
}

// Limit rejects the requests of a client that exceeds the limits, and passes all others to next.
func Limit(next http.Handler, l RequestLimits) http.Handler {
	each := cmp.Or(l.Concurrent, 64)
	running := NewCounter(each, cmp.Or(l.AllConcurrent, fullClients*each))
	rates := NewRates(l.Rate, cmp.Or(l.Burst, max(1, int(l.Rate))), trackedClients)
	if l.Reject == nil {
		l.Reject = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "1")
			http.Error(w, "too many requests", http.StatusTooManyRequests)
		}
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client := ClientOf(r.RemoteAddr)
		if l.Rate > 0 && !rates.Allow(client, time.Now()) || !running.Acquire(client) {
			l.Reject(w, r)
			return
		}
		defer running.Release(client)
		next.ServeHTTP(w, r)
	})
}
