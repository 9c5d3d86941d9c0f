// Package espressoapi implements the API of Espresso's own nodes, under /v1 and without a version prefix, so that
// Espresso's Go SDK and the integrations built on it work with this chain. It serves the same blocks as package api, in
// Espresso's formats. Fields that have no equivalent on this chain hold empty values
// (docs/rollups/coming-from-espresso.md).
//
// Espresso's multi-node client accepts a response if a majority of nodes return identical bytes. Responses must
// therefore not depend on the node, except for node/sync-status and the oldest block.
package espressoapi
