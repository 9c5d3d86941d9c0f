package daemon

import (
	"errors"
	"net/http"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// bodyLimits are sizes above which a service is certain to reject a request once it has started. Its exact limits may
// be lower, because they also depend on the route and on the chain's parameters. Zero means no limit.
type bodyLimits struct {
	body, blob  int64
	transaction int
}

// limitBodies makes the runner reject oversized requests with 413 instead of 503 while the service is starting.
func (r *Runner) limitBodies(l bodyLimits) { r.bodies.Store(&l) }

// guardBodies wraps the handler of a service that is starting, which reads no bodies.
func (r *Runner) guardBodies(starting http.Handler) http.Handler {
	return httpx.NewBodies().Guard(starting, func(request *http.Request) httpx.BodyRule {
		switch l := r.bodies.Load(); {
		case l == nil:
			return httpx.BodyRule{}
		case strings.HasPrefix(request.URL.Path, "/v0/submit/blob/"):
			return httpx.BodyRule{Limit: l.blob}
		default:
			return httpx.BodyRule{Limit: l.body, DataLimit: l.transaction}
		}
	}, func(w http.ResponseWriter, _ *http.Request, status int, err error) {
		response := schema.Error{Error: err.Error(), Reason: schema.ReasonBodyLarge, Hint: "Send less data."}
		if _, ok := errors.AsType[*httpx.DataSizeError](err); ok {
			response.Reason = string(mempool.TooLarge)
		}
		_ = httpx.WriteJSON(w, status, response) // This type can always be encoded.
	})
}
