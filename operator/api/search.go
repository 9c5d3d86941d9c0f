package api

import (
	"encoding/hex"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// searchPage is the range and size of one page of search results.
type searchPage struct {
	from, until types.Height
	index       int // first transaction index at height from
	limit       int
}

// pageOf parses the query parameters since, before, after and limit. It converts times to heights using the headers,
// which every node has.
func (s *Server) pageOf(r *http.Request) (p searchPage, err error) {
	since, err := query(r, "since", 0)
	if err != nil {
		return p, err
	}
	before, err := query(r, "before", math.MaxUint64)
	if err != nil {
		return p, err
	}
	limit, err := query(r, "limit", uint64(s.limits.Headers))
	if err != nil {
		return p, err
	}
	if limit == 0 || limit > uint64(s.limits.Headers) {
		return p, badRequest("Request several pages, passing each response's `next` as after.",
			"limit %d is not between 1 and %d", limit, s.limits.Headers)
	}
	p.limit = int(limit)
	if p.from, err = FirstSince(r.Context(), s.node, since); err != nil {
		return p, err
	}
	if p.until, err = FirstSince(r.Context(), s.node, before); err != nil {
		return p, err
	}
	return p, p.resumeAfter(r.URL.Query().Get("after"))
}

// query parses a numeric query parameter, and returns otherwise if it is missing.
func query(r *http.Request, name string, otherwise uint64) (uint64, error) {
	text := r.URL.Query().Get(name)
	if text == "" {
		return otherwise, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, badRequest("Use a decimal number. Times are in Unix milliseconds.", "%s %q is not a number", name,
			clip(text))
	}
	return n, nil
}

// resumeAfter moves the start of the page past the cursor from the previous page.
func (p *searchPage) resumeAfter(after string) error {
	if after == "" {
		return nil
	}
	height, index, within := strings.Cut(after, ".")
	h, err := strconv.ParseUint(height, 10, 63)
	i := uint64(0)
	if err == nil && within {
		i, err = strconv.ParseUint(index, 10, 31)
	}
	if err != nil {
		return badRequest("Use the `next` field of the previous page.", "after %q is not a valid cursor", clip(after))
	}
	switch at := types.Height(h); {
	case at < p.from:
	case within:
		p.from, p.index = at, int(i)+1
	default:
		p.from = at + 1
	}
	return nil
}

// searchHeaders lists the headers in a time range.
func (s *Server) searchHeaders(r *http.Request) (any, error) {
	p, err := s.pageOf(r)
	if err != nil {
		return nil, err
	}
	out := schema.FoundHeaders{Headers: []schema.Header{}}
	for h := p.from; h < p.until; h++ {
		if len(out.Headers) == p.limit {
			out.Next = strconv.FormatUint(uint64(h-1), 10)
			break
		}
		b, err := s.node.Block(r.Context(), h)
		if err != nil {
			return nil, err
		}
		out.Headers = append(out.Headers, schema.NewHeader(&b.Words))
	}
	return out, nil
}

// searchTransactions lists a namespace's transactions, filtered by prefix and time range.
func (s *Server) searchTransactions(r *http.Request) (any, error) {
	ns, err := namespaceOf(r)
	if err != nil {
		return nil, err
	}
	sender, err := senderOf(r)
	if err != nil {
		return nil, err
	}
	p, err := s.pageOf(r)
	if err != nil {
		return nil, err
	}
	found, err := FinderOf(s.node).Search(r.Context(), Query{Namespace: ns, Sender: sender, From: p.from,
		Index: p.index, Until: p.until, Limit: p.limit + 1})
	if err != nil {
		return nil, err
	}
	out := schema.FoundTransactions{Transactions: []schema.TransactionSummary{}}
	if len(found) > p.limit {
		found = found[:p.limit]
		last := found[p.limit-1]
		out.Next = fmt.Sprintf("%d.%d", last.Height, last.Index)
	}
	for _, f := range found {
		out.Transactions = append(out.Transactions, schema.TransactionSummary{Hash: schema.TxHash(f.Hash),
			Height: uint64(f.Height), Timestamp: f.TimestampMs, Namespace: uint64(ns), Size: uint64(f.Size),
			Start: f.Start})
	}
	return out, nil
}

func senderOf(r *http.Request) ([]byte, error) {
	text := r.URL.Query().Get("sender")
	b, err := hex.DecodeString(strings.TrimPrefix(text, "0x"))
	if err != nil || len(b) > SenderBytes {
		return nil, badRequest("Use 0x and the transactions' leading bytes in hex.",
			"sender %q is not hex of at most %d bytes", clip(text), SenderBytes)
	}
	return b, nil
}
