// Package gaslimit decides how much gas one Ethereum transaction may use under the rules of the current fork.
package gaslimit

import (
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
)

// Cap returns the highest gas limit that a transaction may have in the block after head.
//
// Before Amsterdam, EIP-7825 caps the limit at 2^24. Amsterdam charges separately for new state (EIP-8037) and applies
// that cap to execution gas only, so the limit may be as high as the block's. Under both forks, a transaction must fit
// in a block.
func Cap(head *types.Header) uint64 {
	if IsAmsterdam(head) {
		return head.GasLimit
	}
	return min(params.MaxTxGas, head.GasLimit)
}

// IsAmsterdam reports whether a block follows the Amsterdam rules, which add a slot number to the header (EIP-7843).
func IsAmsterdam(head *types.Header) bool { return head.SlotNumber != nil }

// WithMargin returns the gas limit to sign for an estimate. It adds 25%, because the state can change before the
// transaction is mined, but does not exceed Cap.
func WithMargin(estimate uint64, head *types.Header) uint64 {
	limit := Cap(head)
	// The next proposer may lower the block gas limit by 1/1024, which would leave a transaction at the limit pending.
	safe := min(limit, head.GasLimit-head.GasLimit/64)
	estimate = min(estimate, limit)
	return max(estimate, min(estimate+estimate/4, safe))
}
