package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/page"
)

// These are the maximum lengths of the explorer's lists.
const (
	listedNamespaces   = 100 // namespaces listed per block
	listedTransactions = 100 // transactions listed per block
	latestTransactions = 20  // recent transactions listed per namespace
	listedEvidence     = 100
	startBytes         = 96 // leading bytes of each listed transaction
)

// page serves the explorer's web page.
func (s *Server) page(w http.ResponseWriter, r *http.Request) {
	p, err := page.Load()
	if err != nil {
		s.writeError(w, r, err)
		return
	}
	p.ServeHTTP(w, r)
}

// moment returns the node's current status, as shown on the web page.
func (s *Server) moment() schema.Moment {
	n := s.node.Status()
	if check := s.checkDisk.Load(); check != nil {
		n = withDisk(n, (*check)())
	}
	out := schema.Moment{Now: uint64(max(0, s.now().UnixMilli())), Status: s.statusOf(n), Services: servicesOf(n),
		Reasons: reasonsOf(n, func(Service) bool { return true })}
	out.Status.Upgrade.Programs = []schema.Program{}
	return out
}

// live returns the node's status and the blocks after the height in the query parameter after.
func (s *Server) live(r *http.Request) (any, error) {
	from := uint64(0)
	if text := r.URL.Query().Get("after"); text != "" {
		n, err := strconv.ParseUint(text, 10, 63)
		if err != nil {
			return nil, badRequest("Use the latest height that you have, for example after=42.",
				"after %q is not a height", clip(text))
		}
		from = n + 1
	}
	snapshot, err := s.recent.Snapshot(r.Context())
	if err != nil {
		return nil, err
	}
	return encoded(snapshot.Live(from)), nil
}

// totals returns the totals of recent blocks. With the query parameter limit, it only lists one page of operators.
func (s *Server) totals(r *http.Request) (any, error) {
	var p explorer.Page
	var err error
	if p.Offset, err = query(r, "offset", 0); err != nil {
		return nil, err
	}
	if p.Limit, err = query(r, "limit", 0); err != nil {
		return nil, err
	}
	if p.Also, err = queriedOperators(r); err != nil {
		return nil, err
	}
	snapshot, err := s.recent.Snapshot(r.Context())
	if err != nil {
		return nil, err
	}
	if r.URL.Query().Get("limit") == "" {
		return encoded(snapshot.Totals()), nil
	}
	return encoded(snapshot.TotalsPage(p)), nil
}

// queriedOperators returns the addresses in the query parameter operator, which may be repeated.
func queriedOperators(r *http.Request) ([]types.Address, error) {
	texts := r.URL.Query()["operator"]
	out := make([]types.Address, len(texts))
	for i, text := range texts {
		if err := out[i].UnmarshalText([]byte(text)); err != nil {
			return nil, badRequest("Use an address: 0x and 40 hex digits.", "%q is not a valid address", clip(text))
		}
	}
	return out, nil
}

// spans are the periods for which clients can ask how often an operator signed and proposed. There are only a few, so
// that the node can cache each result for a minute.
var spans = map[string]time.Duration{"1h": time.Hour, "24h": 24 * time.Hour, "168h": 7 * 24 * time.Hour}

// attendance returns how often an operator signed and proposed blocks during the period in the query parameter last.
func (s *Server) attendance(r *http.Request) (any, error) {
	var operator types.Address
	if err := operator.UnmarshalText([]byte(r.PathValue("operator"))); err != nil {
		return nil, badRequest("Use an address: 0x and 40 hex digits.",
			"%q is not a valid address", clip(r.PathValue("operator")))
	}
	text := cmp.Or(r.URL.Query().Get("last"), "24h")
	last, ok := spans[text]
	if !ok {
		return nil, badRequest("Use last=1h, 24h or 168h.", "last %q is not a supported period", clip(text))
	}
	return s.recent.Attendance(r.Context(), operator, last)
}

// summaries returns the summaries of a range of blocks. With the query parameter operator, they list no other signer.
func (s *Server) summaries(r *http.Request) (any, error) {
	from, until, err := s.span(r, s.limits.Headers)
	if err != nil {
		return nil, err
	}
	summarize, err := s.summarizer(r)
	if err != nil {
		return nil, err
	}
	out := []schema.BlockSummary{}
	if from == until {
		return out, nil
	}
	b, err := s.decidedBlock(r.Context(), from)
	for h := from; err == nil && h < until; h++ {
		if b, err = s.withTableIfKept(r.Context(), b); err != nil {
			return nil, err
		}
		var child *types.Block
		if h < s.node.Tip() {
			child, err = s.node.Block(r.Context(), h+1)
		}
		out = append(out, summarize(b, child))
		b = child
	}
	return out, err
}

func (s *Server) summarizer(r *http.Request) (func(b, child *types.Block) schema.BlockSummary, error) {
	only, err := queriedOperators(r)
	if err != nil || len(only) == 0 {
		return explorer.Summary, err
	}
	return func(b, child *types.Block) schema.BlockSummary {
		table, err := s.node.Committee(r.Context(), b.Slot.Epoch)
		if err != nil {
			return explorer.Summary(b, child)
		}
		return explorer.SummaryFor(table, only[0], b, child)
	}, nil
}

// contents returns the first namespaces and transactions of a block.
func (s *Server) contents(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	if b, err = WithTable(r.Context(), s.node, b); err != nil {
		return nil, err
	}
	out := schema.BlockContents{Namespaces: []schema.NamespacePart{}}
	start := uint32(0)
	for _, n := range b.Namespaces[:min(listedNamespaces, len(b.Namespaces))] {
		out.Namespaces = append(out.Namespaces, schema.NamespacePart{
			ID: uint64(n.ID), Transactions: uint64(n.Count), Size: uint64(n.End - start),
		})
		start = n.End
	}
	out.Transactions, err = s.list(r.Context(), b, listedTransactions, nil)
	return out, err
}

// list returns up to limit transactions of a block. If of is not nil, it only includes that namespace.
func (s *Server) list(
	ctx context.Context, b *types.Block, limit int, of *types.NamespaceID,
) ([]schema.TransactionSummary, error) {
	out := []schema.TransactionSummary{}
	raw, err := s.node.Payload(ctx, b.Height)
	if err != nil || uint64(len(raw)) != b.Header.PayloadSize { // an incorrectly encoded payload counts as empty
		return out, err
	}
	if b, err = WithTable(ctx, s.node, b); err != nil {
		return out, err
	}
	for tx := range payload.All(raw, b.Namespaces) {
		if len(out) == limit {
			break
		}
		if of == nil || tx.Namespace == *of {
			out = append(out, schema.TransactionSummary{
				Hash: schema.TxHash(tx.Hash()), Height: uint64(b.Height), Timestamp: b.Header.TimestampMs,
				Namespace: uint64(tx.Namespace), Size: uint64(len(tx.Data)),
				Start: append([]byte{}, tx.Data[:min(startBytes, len(tx.Data))]...),
			})
		}
	}
	return out, nil
}

// activity returns a namespace's recent totals and transactions. It skips unavailable payloads, because the result is
// only for display.
func (s *Server) activity(r *http.Request) (any, error) {
	ns, err := namespaceOf(r)
	if err != nil {
		return nil, err
	}
	snapshot, err := s.recent.Snapshot(r.Context())
	if err != nil {
		return nil, err
	}
	totals, heights := snapshot.Namespace(ns, latestTransactions)
	out := schema.NamespaceActivity{NamespaceTotals: totals, Latest: []schema.TransactionSummary{}}
	for _, h := range heights {
		if len(out.Latest) >= latestTransactions {
			break
		}
		b, err := s.decidedBlock(r.Context(), h)
		if err != nil {
			return nil, err
		}
		txs, err := s.list(r.Context(), b, latestTransactions-len(out.Latest), &ns)
		if err != nil && !errors.Is(err, ErrUnavailable) && !errors.Is(err, ErrPruned) {
			return nil, err
		}
		out.Latest = append(out.Latest, txs...)
	}
	return out, nil
}

// transactionState reports whether a transaction is final, pending or unknown. It checks the mempool before the index,
// because a finalized transaction enters the index before it leaves the mempool. In this order, it cannot be missed in
// both.
func (s *Server) transactionState(r *http.Request) (any, error) {
	hash, err := txHashOf(r)
	if err != nil {
		return nil, err
	}
	out := schema.TransactionState{Hash: schema.TxHash(hash), State: schema.StateUnknown}
	waits := s.node.Waits(hash)
	place, err := s.node.Transaction(r.Context(), hash)
	switch {
	case err == nil:
		height := uint64(place.Height)
		out.State, out.Height = schema.StateDecided, &height
	case !errors.Is(err, ErrNotFound):
		return nil, err
	case waits:
		out.State = schema.StateWaiting
	}
	return out, nil
}

// evidenceSummaries lists the latest evidence, newest first.
func (s *Server) evidenceSummaries(r *http.Request) (any, error) {
	cases, err := s.node.Evidence(r.Context())
	if err != nil {
		return nil, err
	}
	out, slashes := []schema.EvidenceSummary{}, s.node.News().Slashes
	for _, c := range slices.Backward(cases[max(0, len(cases)-listedEvidence):]) {
		at, err := s.recent.TimeOf(r.Context(), c.Slot.Rank())
		if err != nil {
			return nil, err
		}
		e := schema.EvidenceSummary{ID: c.ID, Kind: c.Kind, Operator: c.Operator, Slot: schema.Slot(c.Slot),
			Timestamp: at}
		if slash, ok := slashes[c.ID]; ok {
			e.Slash = &slash
		}
		out = append(out, e)
	}
	return out, nil
}
