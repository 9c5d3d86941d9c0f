// Package market reads and settles the Ethereum state of builders and sequencing rights. Reader returns a builder's
// available deposit and the holder of the right to order a namespace. It only reads finalized state through package
// chain, so all nodes get the same result for the same block. Settle pays a block's fee to its proposer.
package market
