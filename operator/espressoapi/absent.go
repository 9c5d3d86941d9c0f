package espressoapi

import (
	"net/http"

	"github.com/espresso-avs/espresso/operator/api"
)

// absent lists the routes of Espresso's API that have no equivalent on this chain, each with an explanation and an
// alternative. They return 404, which Espresso's clients treat as an optional feature that is missing.
var absent = []struct{ path, what, instead string }{
	{"/catchup/{rest...}", "operators catch up over the peer-to-peer network, and this chain has no account trees",
		"Sync the chain with `espresso node`."},
	{"/state-signature/{rest...}", "operators sign blocks, not light client states",
		"/v0/checkpoint/latest has a block's certificate."},
	{"/light-client/{rest...}", "this chain uses a different light client",
		"See /v0/checkpoint/{height} and the Go package client."},
	{av + "/state-cert/{epoch}", "epochs do not end with a light client state certificate",
		"/v0/checkpoint/{height} has a block's certificate."},
	{av + "/state-cert-v2/{epoch}", "epochs do not end with a light client state certificate",
		"/v0/checkpoint/{height} has a block's certificate."},
	{av + "/cert2/{height}", "blocks are finalized by a certified child, not by a second certificate",
		"/v0/checkpoint/{height} has a block's certificate."},
	{av + "/incorrect-encoding-proof/{height}/{namespace}",
		"incorrect encoding is proven for a whole payload, not for one namespace",
		"/v0/availability/block/{height}/namespace/{namespace} returns the proof for an incorrectly encoded payload."},
	{"/node/vid/share/{rest...}", "shares are only sent to operators", "Request the payload instead."},
	{"/node/validators/{epoch}", "operators and their delegators are registered in EigenLayer",
		"/v0/node/stake-table/{epoch} has operators, keys and weights."},
	{"/node/all-validators/{epoch}/{offset}/{limit}", "operators and their delegators are registered in EigenLayer",
		"/v0/node/stake-table/{epoch} has operators, keys and weights."},
	{"/node/participation/{rest...}", "participation is counted by operator, not by key",
		"/v0/explorer/operator/{operator} has it."},
	{"/fee-state/{rest...}", "the fee tree is empty", "Fees are settled on Ethereum."},
	{"/reward-state/{rest...}", "the reward tree is empty", "EigenLayer pays operators."},
	{"/reward-state-v2/{rest...}", "the reward tree is empty", "EigenLayer pays operators."},
	{"/token/{rest...}", "this chain has no token", "Operators restake other tokens."},
	{"/config/{rest...}", "a node's configuration is private", "/v0/status has the public settings."},
}

func absentRoutes() (rows []api.Route) {
	for _, a := range absent {
		respond := func(*http.Request) (any, error) { return nil, api.NotHere(a.instead, a.what) }
		rows = append(rows, api.Route{Path: a.path, Answer: respond})
	}
	return append(rows, api.Route{Method: http.MethodPost, Path: absent[0].path, Answer: rows[0].Answer})
}
