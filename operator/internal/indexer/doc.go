// Package indexer retrieves the payloads of decided blocks and indexes their transactions. It works on the newest
// blocks first, and fills the gaps in older ones in the background (docs/operators/syncing.md, "Catching up").
package indexer
