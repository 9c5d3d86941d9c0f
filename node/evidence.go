package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// This file relays the slashing evidence of the upstream nodes, so that a slasher can read from a full node. The
// evidence is verified, because one upstream node could otherwise bury that of the others.

const (
	evidenceInterval = 2 * time.Second
	evidenceTimeout  = 30 * time.Second
	// maxRelayed is the number of cases that are read from one response, and that are kept. A slasher reads as many.
	maxRelayed = 1024
	// maxRejected is the number of invalid cases after which the rest of a response is ignored.
	maxRejected = 16
	// tablesPerMinute limits the downloads of stake tables that one upstream node's evidence can cause.
	tablesPerMinute = 4
)

// relay holds the verified evidence of all upstream nodes in memory.
type relay struct {
	cases    *cases.Store
	verified *lru.Cache[types.Hash, struct{}]
	tables   *lru.Cache[types.Epoch, *committee.Committee] // tables that the archive lacks

	mu     sync.Mutex // guards readAt
	readAt time.Time  // when the evidence was last read from an operator
}

func newRelay() *relay {
	return &relay{cases: cases.InMemory(maxRelayed), verified: lru.NewCache[types.Hash, struct{}](cases.MaxCases),
		tables: lru.NewCache[types.Epoch, *committee.Committee](cachedTables)}
}

func (r *relay) markRead(at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if at.After(r.readAt) {
		r.readAt = at
	}
}

// announce adds the age of the evidence to the response to GET /v0/status. It rounds up, so that the age also grows
// between nodes that read from each other.
func (r *relay) announce(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.URL.Path == "/v0/status" {
			r.mu.Lock()
			if !r.readAt.IsZero() {
				w.Header().Set(evidencesource.AgeHeader, strconv.Itoa(int(time.Since(r.readAt).Seconds())+1))
			}
			r.mu.Unlock()
		}
		next.ServeHTTP(w, request)
	})
}

// evidenceReader copies the evidence of one upstream node to the relay.
type evidenceReader struct {
	view      *view
	from      *source
	requested map[types.Epoch]time.Time // the stake tables that were requested in the last minute
}

// relayEvidence polls an upstream node's evidence until ctx ends.
func (v *view) relayEvidence(ctx context.Context, from *source) {
	r := evidenceReader{view: v, from: from, requested: map[types.Epoch]time.Time{}}
	for err := v.Await(ctx, 0); err == nil; err = clock.Sleep(ctx, evidenceInterval) {
		if err := r.poll(ctx); err != nil {
			from.log.Debug().Err(err).Msg("failed to get current slashing evidence from an upstream node")
		}
	}
}

func (r *evidenceReader) poll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, evidenceTimeout)
	defer cancel()
	began := time.Now()
	var list []schema.Evidence
	if err := r.from.nodes.Get(ctx, fmt.Sprintf("/v0/evidence?limit=%d", maxRelayed), &list); err != nil {
		return err
	}
	var unverified error
	rejected := 0
	for _, c := range slices.Backward(list[max(0, len(list)-maxRelayed):]) {
		if err := r.add(ctx, c.Bytes); errors.Is(err, evidencesource.ErrUnverified) {
			unverified = err
		} else if err != nil && !errors.Is(err, archive.ErrNotFound) {
			if rejected++; rejected == maxRejected {
				return err
			}
		}
	}
	age, err := r.from.probe.Age(ctx)
	if err = errors.Join(err, unverified); err == nil {
		r.view.relay.markRead(began.Add(-age))
	}
	return err
}

// add verifies and keeps one case. The error wraps archive.ErrNotFound if its stake table is unavailable, and also
// evidencesource.ErrUnverified if that epoch exists.
func (r *evidenceReader) add(ctx context.Context, raw []byte) error {
	relay, hash := r.view.relay, types.Keccak(raw)
	if relay.verified.Contains(hash) {
		return nil
	}
	e, err := evidence.Decode(raw)
	if err != nil {
		return err
	}
	table, err := r.table(ctx, e.Epoch())
	if _, last, _ := r.view.state(); err != nil && e.Epoch() <= last.Slot.Epoch+1 {
		err = fmt.Errorf("%w: %w", evidencesource.ErrUnverified, err)
	}
	if err != nil {
		return err
	}
	if err := e.Verify(r.view.identity.Domain, table); err != nil {
		return err
	}
	offender := table.Member(e.Operator).Operator
	if _, err := relay.cases.Add(e.ID(offender), offender, e.Encode()); err != nil && !errors.Is(err, cases.ErrFull) {
		return err
	}
	relay.verified.Add(hash, struct{}{})
	return nil
}

// table returns an epoch's stake table. It downloads the table if the epoch is before the node's first block, or is the
// next one.
func (r *evidenceReader) table(ctx context.Context, e types.Epoch) (*committee.Committee, error) {
	if table, ok := r.view.relay.tables.Get(e); ok {
		return table, nil
	}
	table, missing := r.view.tables.get(ctx, e)
	maps.DeleteFunc(r.requested, func(_ types.Epoch, at time.Time) bool { return time.Since(at) > time.Minute })
	_, last, _ := r.view.state()
	if missing == nil || e > last.Slot.Epoch+1 || !r.requested[e].IsZero() || len(r.requested) >= tablesPerMinute {
		return table, missing
	}
	r.requested[e] = time.Now()
	chain, err := r.view.tables.scratchChain(ctx, last)
	if err == nil {
		table, err = chain.Reached(ctx, r.from.nodes, e)
	}
	if err != nil {
		return nil, errors.Join(missing, err)
	}
	r.view.relay.tables.Add(e, table)
	return table, nil
}

// Evidence implements api.Node.
func (v *view) Evidence(context.Context) ([]api.Evidence, error) {
	list := v.relay.cases.Cases()
	slices.SortStableFunc(list, func(a, b cases.Case) int { return cmp.Compare(a.Epoch, b.Epoch) })
	return describeCases(list)
}

// NewEvidence implements api.Node.
func (v *view) NewEvidence(ctx context.Context, n int) ([]api.Evidence, error) {
	for {
		list, more := v.relay.cases.News(n)
		if len(list) > 0 {
			return describeCases(list)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-more:
		}
	}
}

func describeCases(list []cases.Case) (out []api.Evidence, err error) {
	for _, c := range list {
		e, err := evidence.Decode(c.Evidence)
		if err != nil {
			return nil, err
		}
		out = append(out, api.Evidence{ID: c.ID, Kind: e.Kind.String(), Operator: c.Operator, Slot: e.Slot(),
			Bytes: c.Evidence})
	}
	return out, nil
}
