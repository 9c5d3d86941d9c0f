// Package fundgas chooses the gas terms of a checkpoint fund for the size of a committee
// (docs/services/checkpoint-fund.md).
package fundgas

const (
	// The terms for a small committee. They cover a certificate that lacks up to smallAbsent operators, and the
	// proof of extension that a strict light client requires.
	smallExtra, smallMax, smallAbsent = 125_000, 600_000, 3

	// calldataGas pays for the calldata of one further absent operator.
	calldataGas = 5_000
	// floorGas is the allowance per absent operator in a large committee. Ethereum then charges the transaction by its
	// size alone (EIP-7623), which costs more.
	floorGas = 7_000
	// proofFloorGas is the allowance for the proof of extension at that price.
	proofFloorGas = 50_000
	// baseGas and absentGas are upper bounds for a checkpoint without absent operators, and for each absent one.
	baseGas, absentGas = 350_000, 12_000
)

// For returns the flat allowance and the gas limit with which a fund pays for a checkpoint in full under the Osaka
// rules, if 2% of this many operators are offline.
func For(operators uint64) (extraGas, maxGas uint32) {
	absent := uint32(max((operators+49)/50, smallAbsent))
	return max(smallExtra+(absent-smallAbsent)*calldataGas, proofFloorGas+absent*floorGas),
		max(smallMax, baseGas+absent*absentGas)
}
