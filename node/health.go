package node

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpjson"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// wentBack is how many blocks behind this node all sources are who were restored from a backup, and not just slower.
const wentBack = 20

// network is how many blocks the sources say to have that did not fail, and what is wrong with the others.
func (f *follower) network() (count uint64, faults string) {
	var texts []string
	for _, s := range f.sources {
		if !s.fails.Load() {
			count = max(count, s.count.Load())
		}
		if fault := s.fault.Load(); fault != nil {
			texts = append(texts, *fault)
		}
	}
	return count, strings.Join(texts, "; ")
}

// services say what keeps the node from its work, and what helps.
func (v *view) services() []api.Service {
	network := api.Service{ID: "network", Name: "network", Description: "the operators whose API is followed",
		Status: api.Up}
	chain := api.Service{ID: "protocol", Name: "chain", Description: "the chain up to its end", Status: api.Up}
	far, faults := v.network()
	next := uint64(v.next())
	switch {
	case far == 0 && faults == "":
		network.Status, network.Reason = api.Initializing, "no operator has answered yet"
	case far == 0:
		network.Status, network.Reason = api.Down, "no operator answers with the truth; check operators: "+faults
	case far+wentBack < next:
		network.Status, network.Reason = api.Down, fmt.Sprintf("the operators have %d blocks and this node %d: they "+
			"were restored from a backup, or belong to a network that was started anew", far, next)
	}
	if lack := v.lack.Load(); lack != nil {
		chain.Status, chain.Reason = api.Down, *lack
	} else if idle := v.progress.Idle(); idle >= health.ChainTimeout && next > 0 {
		chain.Status, chain.Reason = api.Down, fmt.Sprintf("no new block was stored for %s; check that the operators "+
			"are reachable and that their chain is growing", idle)
	} else if far > next+batchBlocks {
		chain.Status, chain.Reason = api.Initializing, fmt.Sprintf("%d blocks behind; it catches up", far-next)
	} else if next == 0 {
		chain.Status, chain.Reason = api.Initializing, "there is no block here yet"
	}
	return []api.Service{network, chain, v.archiveService()}
}

// archiveService reports damage to an archive on disk, or the outage of one in a database. The database's errors are
// only logged, because they contain host and user names, and the health check is public.
func (v *view) archiveService() api.Service {
	if v.disk != nil {
		return progress.StorageService(v.disk.Problem())
	}
	s := api.Service{ID: string(progress.Database), Name: "Database", Status: api.Up,
		Description: "PostgreSQL accepts reads and writes"}
	if v.unreachable.Load() {
		s.Status, s.Reason = api.Down, "the database is unreachable; the node keeps retrying, and its log has the error"
	} else if v.unwritable.Load() {
		s.Status, s.Reason = api.Down, "the database is unreachable or rejects writes; the node keeps retrying, and "+
			"its log has the error"
	}
	return s
}

// healthy reports whether all services are up.
func (v *view) healthy() bool {
	return !slices.ContainsFunc(v.services(), func(s api.Service) bool { return s.Status != api.Up })
}

// awaitFirst answers in the place of the API as long as there is no block: with what keeps the first one away.
func (v *view) awaitFirst(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if v.next() > 0 {
			next.ServeHTTP(w, r)
			return
		}
		var reasons []schema.CheckReason
		var texts []string
		for _, s := range v.services() {
			if s.Status != api.Up {
				reasons = append(reasons, schema.CheckReason{Reason: s.ID, Detail: s.Reason})
				texts = append(texts, s.Reason)
			}
		}
		var answer any = schema.Error{Error: "this node has no block yet", Reason: schema.ReasonUnavailable,
			Hint: strings.Join(texts, "; ")}
		if r.URL.Path == "/healthz" || r.URL.Path == "/readyz" {
			answer = schema.Checks{Status: "unavailable", Reasons: reasons}
		}
		w.Header().Set("Retry-After", "1")
		_ = httpjson.Write(w, http.StatusServiceUnavailable, answer) // both can be encoded
	})
}
