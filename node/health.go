package node

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// rollbackThreshold is the number of blocks by which all sources must trail this node before the health check assumes
// that they were restored from a backup.
const rollbackThreshold = 20

// network returns the highest block count that a working source reports, and the sources' current errors.
func (f *follower) network() (count uint64, errs string) {
	var texts []string
	for _, s := range f.sources {
		if s.confirmed.Load() && !s.failing.Load() {
			count = max(count, s.count.Load())
		}
		if lastErr := s.lastErr.Load(); lastErr != nil {
			texts = append(texts, *lastErr)
		}
	}
	return count, strings.Join(texts, "; ")
}

// services returns the health of the node's components, with a reason and a remedy for each unhealthy one.
func (v *view) services() []api.Service {
	network := api.Service{ID: "network", Name: "network", Description: "The operator APIs that this node syncs from " +
		"are reachable",
		Status: api.Up}
	chain := api.Service{ID: "protocol", Name: "chain", Description: "The node is in sync with the chain",
		Status: api.Up}
	far, errs := v.network()
	next := uint64(v.next())
	switch {
	case far == 0 && errs == "":
		network.Status, network.Reason = api.Initializing, "no operator has responded yet"
	case far == 0:
		network.Status, network.Reason = api.Down, "no operator returns valid data; check operators: "+errs
	case far+rollbackThreshold < next:
		network.Status, network.Reason = api.Down, fmt.Sprintf("the operators have %d blocks, but this node has %d: "+
			"they were restored from a backup, or their network was restarted from genesis", far, next)
	}
	if pruneStall := v.pruneStall.Load(); pruneStall != nil {
		chain.Status, chain.Reason = api.Down, *pruneStall
	} else if idle := v.progress.Idle(); idle >= health.ChainTimeout && next > 0 {
		chain.Status, chain.Reason = api.Down, fmt.Sprintf("no new block was stored for %s; check that the operators "+
			"are reachable and that their chain is growing", idle)
	} else if far > next+batchBlocks {
		chain.Status, chain.Reason = api.Initializing, fmt.Sprintf("catching up: %d blocks behind", far-next)
	} else if next == 0 {
		chain.Status, chain.Reason = api.Initializing, "no block has been stored yet"
	} else if problem := v.dealings.problem.Load(); problem != nil {
		chain.Status, chain.Reason = api.Down, *problem
	}
	all := []api.Service{network, chain, v.archiveService()}
	if v.keep.Blocks == 0 {
		all = append(all, v.historyService())
	}
	if v.blobs != nil {
		all = append(all, v.blobs.service())
	}
	return all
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

// awaitFirst responds to every request with 503 and the unhealthy services, until the first block is stored. It still
// serves the metrics, so that monitoring sees an unhealthy node instead of a stopped one.
func (v *view) awaitFirst(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if v.next() > 0 || r.URL.Path == "/metrics" || r.URL.Path == "/v0/status/metrics" {
			next.ServeHTTP(w, r)
			return
		}
		var reasons []schema.CheckReason
		var texts []string
		if err := diskwatch.Check(r.Context()); err != nil {
			reasons = append(reasons, schema.CheckReason{Reason: string(progress.Storage), Detail: err.Error()})
			texts = append(texts, err.Error())
		}
		for _, s := range v.services() {
			if s.Status != api.Up {
				reasons = append(reasons, schema.CheckReason{Reason: s.ID, Detail: s.Reason})
				texts = append(texts, s.Reason)
			}
		}
		var response any = schema.Error{Error: "this node has no block yet", Reason: schema.ReasonUnavailable,
			Hint: strings.Join(texts, "; ")}
		if r.URL.Path == "/healthz" || r.URL.Path == "/readyz" {
			response = schema.Checks{Status: "unavailable", Reasons: reasons}
		}
		w.Header().Set("Retry-After", "1")
		_ = httpx.WriteJSON(w, http.StatusServiceUnavailable, response) // encoding these types cannot fail
	})
}
