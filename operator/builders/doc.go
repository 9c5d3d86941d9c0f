// Package builders implements proposer-builder separation. A leader requests offers for its slot from the builders in
// its configuration, and proposes the payload of the highest offer that the builder's escrow covers. If no such offer
// arrives in time, the leader builds its own payload. A builder therefore cannot halt the chain, or include anything
// that a leader could not.
//
// Buyer is the leader's side. Builder and Server form the builder service, which anyone can run. It accepts
// transactions and bundles, and builds payloads from them. A bundle is a set of transactions, possibly for several
// rollups, that is included in one block completely or not at all. The block header records the fee, and the block
// carries the builder's signature. The fee is paid on Ethereum from the builder's escrow (core/market,
// contracts/src/market).
//
// A leader can also sell only the space that its pending transactions leave, at its own price (sell.go). The builder
// buys that space for bundles whose submitters have made a bid (bids.go, space.go). Both payments are vouchers, and the
// leader composes the payload itself (docs/markets/builders.md).
//
// A builder reveals a payload only to the leader of its slot. The leader signs each request, including the builder's
// URL, with its BLS key from the stake table.
package builders
