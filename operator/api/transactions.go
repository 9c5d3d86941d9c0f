package api

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/explorer"
)

const (
	defaultPageSize = 25
	maxPageSize     = 100
	maxNameLength   = 40
)

// NamespaceNames are the names that the web page shows for namespaces.
type NamespaceNames map[uint64]string

// UnmarshalYAML implements yaml.Unmarshaler. It also accepts a decimal ID in quotes, because JSON and Helm write every
// key as a string.
func (n *NamespaceNames) UnmarshalYAML(node *yaml.Node) error {
	for i := 0; i < len(node.Content); i += 2 {
		key := node.Content[i]
		if id, err := strconv.ParseUint(key.Value, 10, 64); err == nil && strconv.FormatUint(id, 10) == key.Value {
			key.Tag, key.Style = "!!int", 0
		}
	}
	return node.Decode((*map[uint64]string)(n))
}

// Check returns an error if a name is empty or too long.
func (n NamespaceNames) Check() error {
	for _, entry := range n.sorted() {
		if length := utf8.RuneCountInString(entry.Name); length == 0 || length > maxNameLength {
			return fmt.Errorf("the name of namespace %d must have 1 to %d characters", entry.ID, maxNameLength)
		}
	}
	return nil
}

func (n NamespaceNames) sorted() (out []schema.NamespaceName) {
	for _, id := range slices.Sorted(maps.Keys(n)) {
		out = append(out, schema.NamespaceName{ID: id, Name: n[id]})
	}
	return out
}

// NameNamespaces sets the names that the web page shows. Call it before Serve.
func (s *Server) NameNamespaces(names NamespaceNames) { s.names = names.sorted() }

// scanRoutes are the explorer's routes that read many blocks. They are exempt from the concurrency limit for large
// responses (Limits.Heavy), because they wait in the explorer's own queues and must not use up the capacity that
// rollups need for their proofs.
func (s *Server) scanRoutes() []route {
	const get, prefix = http.MethodGet, "/v0/explorer"
	return []route{
		{method: get, path: prefix + "/transactions", answer: s.listTransactions},
		{method: get, path: prefix + "/rollup-transaction/{hash}", answer: s.findRollupTransaction},
		{method: get, path: prefix + "/batch/{hash}", answer: s.decodeBatch},
		{method: get, path: prefix + "/history", answer: s.history},
	}
}

// scanRange reads the parameters before, lowest and namespace, and limits the range to the payloads that are retained.
func (s *Server) scanRange(r *http.Request) (out explorer.Range, err error) {
	out.Before = math.MaxInt64
	if text := r.URL.Query().Get("before"); text != "" {
		height, partial, found := strings.Cut(text, ".")
		h, err := strconv.ParseUint(height, 10, 63)
		n := uint64(0)
		if err == nil && found {
			n, err = strconv.ParseUint(partial, 10, 31)
		}
		if err != nil {
			return out, badRequest("Use a height, or the next field of the previous response.",
				"before %q is not a valid cursor", clip(text))
		}
		out.Before, out.Partial = types.Height(h), int(n)
	}
	namespace, err := query(r, "namespace", 0)
	if err != nil {
		return out, err
	}
	out.Namespace, out.Filtered = types.NamespaceID(namespace), r.URL.Query().Get("namespace") != ""
	lowest, err := query(r, "lowest", 0)
	if err != nil {
		return out, err
	}
	out.Lowest = types.Height(lowest)
	if partial, ok := s.node.(explorer.PartialArchive); ok && len(partial.KeptNamespaces()) > 0 {
		// KeepsFrom covers complete payloads only, so it does not limit a node that stores selected namespaces.
		return out, nil
	}
	retained, err := FinderOf(s.node).KeepsFrom(r.Context())
	out.Lowest = max(out.Lowest, retained)
	return out, err
}

func (s *Server) listTransactions(r *http.Request) (any, error) {
	blocks, err := s.scanRange(r)
	if err != nil {
		return nil, err
	}
	limit, err := query(r, "limit", defaultPageSize)
	if err != nil {
		return nil, err
	}
	if limit == 0 || limit > maxPageSize {
		return nil, badRequest("Request several pages instead.", "limit %d is not between 1 and %d", limit, maxPageSize)
	}
	return s.scanner.List(r.Context(), blocks, int(limit))
}

func (s *Server) findRollupTransaction(r *http.Request) (any, error) {
	hash, err := txHashOf(r)
	if err != nil {
		return nil, err
	}
	blocks, err := s.scanRange(r)
	if err != nil {
		return nil, err
	}
	return s.scanner.Find(r.Context(), blocks, hash)
}

func (s *Server) decodeBatch(r *http.Request) (any, error) {
	from, err := query(r, "from", 0)
	if err != nil {
		return nil, err
	}
	return s.scanner.Decode(r.Context(), func() ([]byte, error) {
		found, err := s.transactionData(r, false)
		if err != nil {
			return nil, err
		}
		data, ok := found.(schema.TransactionData)
		if !ok {
			return nil, errors.New("unexpected type of transaction data")
		}
		return data.Transaction.Payload, nil
	}, from)
}

func (s *Server) history(r *http.Request) (any, error) {
	text := cmp.Or(r.URL.Query().Get("last"), "24h")
	if !slices.Contains([]string{"1h", "24h", "168h"}, text) {
		return nil, badRequest("Use last=1h, 24h or 168h.", "last %q is not a supported period", clip(text))
	}
	period, err := time.ParseDuration(text)
	if err != nil {
		return nil, err
	}
	return s.recent.History(r.Context(), period)
}
