package api

import (
	"math"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Archiver is a Node that can be configured never to prune.
type Archiver interface {
	// Archived returns the data that the node never prunes, or nil if there is none.
	Archived() *schema.Archive
}

func (s *Server) status(*http.Request) (any, error) { return s.statusOf(s.node.Status()), nil }

func (s *Server) statusOf(n Status) schema.Status {
	out := schema.Status{
		Name: n.Name, Version: n.Version, ChainID: n.Domain.ChainID, AVS: n.Domain.AVS, Operator: n.Operator,
		Index: n.Index, Member: n.Member, Role: n.Role,
		Epoch: n.Rank.Epoch, Era: n.Rank.Era, View: n.Rank.View, Height: uint64(n.Height), Transactions: n.Transactions,
		Bytes:   n.Bytes,
		Pending: n.Pending, PendingBytes: n.PendingBytes, SinceLastDecide: s.seconds(n.LastDecide),
		LatencyP50: millis(n.LatencyP50), LatencyP99: millis(n.LatencyP99), Peers: n.Peers,
		ClockOffset: n.ClockOffset.Seconds(), Health: string(n.Health),
		Faults: []schema.Fault{}, Upgrade: n.Upgrade,
	}
	if out.Upgrade.Programs == nil {
		out.Upgrade.Programs = []schema.Program{}
	}
	if archiver, ok := s.node.(Archiver); ok {
		out.Archive = archiver.Archived()
	}
	for _, f := range n.Faults {
		out.Faults = append(out.Faults, schema.Fault{At: f.At.UTC().Format(time.RFC3339Nano), Reason: f.Reason,
			Detail: f.Detail})
	}
	return out
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// seconds returns the seconds since t, or 0 if t is zero.
func (s *Server) seconds(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return since(s.now(), t)
}

func (s *Server) height(*http.Request) (any, error) { return uint64(s.node.Tip()), nil }

// blockCount returns the number of blocks, which is the latest height plus one, as Espresso's node/block-height does.
func (s *Server) blockCount(*http.Request) (any, error) { return uint64(s.node.Tip()) + 1, nil }

func (s *Server) transactionCount(*http.Request) (any, error) {
	return s.node.Status().Transactions, nil
}
func (s *Server) payloadSize(*http.Request) (any, error) { return s.node.Status().Bytes, nil }

func (s *Server) successRate(*http.Request) (any, error) {
	n := s.node.Status()
	if n.Views == 0 {
		return 0.0, nil
	}
	return min(1, float64(n.Blocks)/float64(n.Views)), nil
}

func (s *Server) sinceDecide(*http.Request) (any, error) {
	return uint64(s.seconds(s.node.Status().LastDecide)), nil
}

func (s *Server) tableCurrent(r *http.Request) (any, error) {
	return s.tableOf(r, s.node.Status().Rank.Epoch)
}

func (s *Server) table(r *http.Request) (any, error) {
	epoch, err := number(r, "epoch")
	if err != nil {
		return nil, err
	}
	return s.tableOf(r, types.Epoch(epoch))
}

func (s *Server) tableOf(r *http.Request, epoch types.Epoch) (any, error) {
	c, err := s.node.Committee(r.Context(), epoch)
	if err != nil {
		return nil, err
	}
	status := s.node.Status()
	return schema.NewStakeTable(status.Domain, status.Params, c), nil
}

func (s *Server) evidence(r *http.Request) (any, error) {
	limit, err := query(r, "limit", math.MaxUint64)
	if err != nil {
		return nil, err
	}
	cases, err := s.node.Evidence(r.Context())
	if err != nil {
		return nil, err
	}
	out := []schema.Evidence{}
	for _, e := range cases[len(cases)-int(min(limit, uint64(len(cases)))):] {
		out = append(out, e.schema())
	}
	return out, nil
}

func (e *Evidence) schema() schema.Evidence {
	return schema.Evidence{ID: e.ID, Kind: e.Kind, Operator: e.Operator, Slot: schema.Slot(e.Slot), Bytes: e.Bytes}
}

// healthcheck responds in Espresso's format. The status is 503 if the node is unhealthy, for load balancers.
func (s *Server) healthcheck(w http.ResponseWriter, r *http.Request) {
	status, body := http.StatusOK, schema.Health{Status: "Available"}
	if s.healthStatus(r.Context()).Health == Unhealthy {
		status, body.Status = http.StatusServiceUnavailable, "Unavailable"
	}
	if err := writeJSON(w, status, body); err != nil {
		s.writeError(w, r, err)
	}
}
