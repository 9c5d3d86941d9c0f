// Package marketplace reads the Marketplace contract, which sells the right to order a rollup's transactions, and
// encodes its transactions (docs/markets/market.md).
//
// A Contract only reads. Its views take the L1 block to read at, where nil means the latest block. The methods that
// return a poster.Call encode a transaction without simulating or sending it. Package core/market has the messages that
// holders and preconfers publish on the sequencer.
package marketplace
