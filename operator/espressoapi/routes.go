package espressoapi

import (
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/operator/api"
)

// server holds the state that the handlers share.
type server struct {
	node   api.Node
	limits api.Limits
}

// Routes returns the routes to pass to api.Server.Mount. Each is served under /v1 and also without a version prefix,
// because WebSocket clients do not follow redirects. They are documented in docs/openapi.yaml.
func Routes(node api.Node, limits api.Limits) []api.Route {
	s := &server{node, limits}
	rows := slices.Concat(s.statusRoutes(), s.nodeRoutes(), s.blockRoutes(), s.payloadRoutes(), s.transactionRoutes(),
		s.explorerRoutes(), s.streamRoutes(), s.emptyStateRoutes(), absentRoutes())
	for i := range rows {
		r := &rows[i]
		r.Path, r.Short, r.Refusal = "/v1"+r.Path, r.Path, formatError
		if r.Method == "" {
			r.Method = http.MethodGet
		}
	}
	return rows
}

const av = "/availability"

func (s *server) statusRoutes() []api.Route {
	count, size := s.sum(countOf), s.sum(sizeOf)
	const sizes = "/node/payloads/size"
	return []api.Route{
		{Path: "/status/block-height", Answer: s.blockCount},
		{Path: "/status/success-rate", Same: "/v0/status/success-rate"},
		{Path: "/status/time-since-last-decide", Same: "/v0/status/time-since-last-decide"},
		{Path: "/status/metrics", Same: "/v0/status/metrics"},
		{Path: "/node/block-height", Answer: s.blockCount},
		{Path: "/node/transactions/count", Answer: s.transactionCount},
		{Path: "/node/transactions/count/{to}", Answer: count},
		{Path: "/node/transactions/count/{from}/{to}", Answer: count},
		{Path: "/node/transactions/count/namespace/{namespace}", Answer: count},
		{Path: "/node/transactions/count/namespace/{namespace}/{to}", Answer: count},
		{Path: "/node/transactions/count/namespace/{namespace}/{from}/{to}", Answer: count},
		{Path: sizes, Answer: s.payloadBytes},
		{Path: "/node/payloads/total-size", Answer: s.payloadBytes},
		{Path: sizes + "/{to}", Answer: size},
		{Path: sizes + "/{from}/{to}", Answer: size},
		{Path: sizes + "/{namespace}/{from}/{to}", Answer: size},
		{Path: sizes + "/namespace/{namespace}", Answer: size},
		{Path: sizes + "/namespace/{namespace}/{to}", Answer: size},
		{Path: sizes + "/namespace/{namespace}/{from}/{to}", Answer: size},
		{Path: av + "/limits", Answer: s.rangeLimits},
	}
}

func (s *server) nodeRoutes() []api.Route {
	rows := []api.Route{
		{Path: "/node/limits", Answer: s.windowLimit},
		{Path: "/node/header/window/{start}/{end}", Answer: s.window},
		{Path: "/node/header/window/from/{height}/{end}", Answer: s.window},
		{Path: "/node/header/window/from/hash/{hash}/{end}", Answer: s.window},
		{Path: "/node/sync-status", Answer: s.syncStatus},
		{Path: "/node/oldest-block", Answer: s.oldestBlock, Heavy: true},
		{Path: "/node/oldest-leaf", Answer: s.oldestLeaf},
	}
	// Espresso has separate stake tables for consensus and for data availability. They are the same here, because every
	// operator stores a part of each payload.
	for _, table := range []string{"/node/stake-table", "/node/da-stake-table"} {
		rows = append(rows, api.Route{Path: table + "/current", Answer: s.currentTable},
			api.Route{Path: table + "/{epoch}", Answer: s.table})
	}
	return rows
}

func (s *server) blockRoutes() []api.Route {
	small, large := s.limits.Headers, s.limits.Blocks
	return []api.Route{
		{Path: av + "/header/{height}", Answer: one(s, s.headerResponse)},
		{Path: av + "/header/hash/{hash}", Answer: one(s, s.headerResponse)},
		{Path: av + "/header/{from}/{until}", Answer: many(s, small, s.headerResponse)},
		{Path: av + "/leaf/{height}", Answer: one(s, s.leafResponse)},
		{Path: av + "/leaf/hash/{hash}", Answer: one(s, s.leafResponse)},
		{Path: av + "/leaf/{from}/{until}", Answer: many(s, small, s.leafResponse)},
		{Path: av + "/block/{height}", Answer: one(s, s.blockResponse), Heavy: true},
		{Path: av + "/block/hash/{hash}", Answer: one(s, s.blockResponse), Heavy: true},
		{Path: av + "/block/{from}/{until}", Answer: many(s, large, s.blockResponse)},
		{Path: av + "/block/summary/{height}", Answer: one(s, s.digest)},
		{Path: av + "/block/summaries/{from}/{until}", Word: "summaries", Answer: many(s, small, s.digest)},
		{Path: av + "/payload/{height}", Answer: one(s, s.payloadResponse), Heavy: true},
		{Path: av + "/payload/block-hash/{hash}", Answer: one(s, s.payloadResponse), Heavy: true},
		{Path: av + "/payload/{from}/{until}", Answer: many(s, large, s.payloadResponse)},
		{Path: av + "/vid/common/{height}", Answer: one(s, s.vidCommon)},
		{Path: av + "/vid/common/hash/{hash}", Answer: one(s, s.vidCommon)},
		{Path: av + "/vid/common/{from}/{until}", Answer: many(s, small, s.vidCommon)},
		{Path: "/block-state/block-height", Answer: s.height},
		{Path: "/block-state/{root}/{height}", Answer: s.blockProof},
		{Path: "/block-state/commit/{commit}/{height}", Answer: s.blockProof},
		{Path: av + "/block/{height}/namespace/{namespace}", Answer: s.namespace, Heavy: true},
		{Path: av + "/block/hash/{hash}/namespace/{namespace}", Answer: s.namespace, Heavy: true},
		{Path: av + "/block/{from}/{until}/namespace/{namespace}", Answer: s.namespaces},
	}
}

// payloadRoutes returns the routes that look up the first block with a given payload commitment.
func (s *server) payloadRoutes() []api.Route {
	const by = "/payload-hash/{payload}"
	return []api.Route{
		{Path: av + "/header" + by, Answer: one(s, s.headerResponse), Heavy: true},
		{Path: av + "/block" + by, Answer: one(s, s.blockResponse), Heavy: true},
		{Path: av + "/block" + by + "/namespace/{namespace}", Answer: s.namespace, Heavy: true},
		{Path: av + "/payload/hash/{payload}", Answer: one(s, s.payloadResponse), Heavy: true},
		{Path: av + "/vid/common" + by, Answer: one(s, s.vidCommon), Heavy: true},
	}
}

func (s *server) transactionRoutes() []api.Route {
	at, byHash := s.transactionAt, s.transactionByHash
	return []api.Route{
		{Path: "/submit/submit", Method: http.MethodPost, Answer: s.submit},
		{Path: "/txn_submit/submit", Method: http.MethodPost, Answer: s.submit},
		{Path: "/txn_submit/batch", Method: http.MethodPost, Answer: s.submitBatch},
		{Path: "/txn_submit/status/{hash}", Answer: s.submitted},
		{Path: av + "/transaction/{height}/{index}", Answer: proven(at), Heavy: true},
		{Path: av + "/transaction/{height}/{index}/proof", Answer: proven(at), Heavy: true},
		{Path: av + "/transaction/{height}/{index}/noproof", Answer: plain(at), Heavy: true},
		{Path: av + "/transaction/hash/{hash}", Answer: proven(byHash), Heavy: true},
		{Path: av + "/transaction/hash/{hash}/proof", Answer: proven(byHash), Heavy: true},
		{Path: av + "/transaction/hash/{hash}/noproof", Answer: plain(byHash), Heavy: true},
	}
}

func (s *server) explorerRoutes() []api.Route {
	const list = "/explorer/transactions"
	rows := []api.Route{
		{Path: "/explorer/explorer-summary", Answer: s.overview, Heavy: true},
		{Path: "/explorer/search/{hash}", Answer: s.search, Heavy: true},
		{Path: "/explorer/block/{height}", Answer: one(s, s.detailOf)},
		{Path: "/explorer/block/hash/{hash}", Answer: one(s, s.detailOf)},
		{Path: "/explorer/blocks/latest/{limit}", Answer: s.blockSummaries},
		{Path: "/explorer/blocks/{from}/{limit}", Answer: s.blockSummaries},
		{Path: "/explorer/transaction/{height}/{index}", Answer: s.explorerTransactionAt, Heavy: true},
		{Path: "/explorer/transaction/hash/{hash}", Answer: s.explorerTransaction, Heavy: true},
	}
	for _, from := range []string{"/latest/{limit}", "/from/{height}/{offset}/{limit}", "/hash/{hash}/{limit}"} {
		for _, only := range []string{"", "/block/{block}", "/namespace/{namespace}"} {
			rows = append(rows, api.Route{Path: list + from + only, Answer: s.transactionList, Heavy: true})
		}
	}
	return rows
}

func (s *server) streamRoutes() []api.Route {
	return []api.Route{
		{Path: av + "/stream/headers/{height}", Stream: s.streamHeaders},
		{Path: av + "/stream/leaves/{height}", Stream: s.streamLeaves},
		{Path: av + "/stream/blocks/{height}", Stream: s.streamBlocks},
		{Path: av + "/stream/blocks/{height}/namespace/{namespace}", Stream: s.streamNamespaceData},
		{Path: av + "/stream/payloads/{height}", Stream: s.streamPayloads},
		{Path: av + "/stream/vid/common/{height}", Stream: s.streamVidCommon},
		{Path: av + "/stream/transactions/{height}", Stream: s.streamTransactions},
		{Path: av + "/stream/transactions/{height}/namespace/{namespace}", Stream: s.streamNamespace},
	}
}

func (s *server) height(*http.Request) (any, error)     { return uint64(s.node.Tip()), nil }
func (s *server) blockCount(*http.Request) (any, error) { return uint64(s.node.Tip()) + 1, nil }

func (s *server) transactionCount(*http.Request) (any, error) {
	return s.node.Status().Transactions, nil
}

func (s *server) rangeLimits(*http.Request) (any, error) {
	return struct {
		Headers int `json:"small_object_range_limit"`
		Blocks  int `json:"large_object_range_limit"`
	}{s.limits.Headers, s.limits.Blocks}, nil
}
