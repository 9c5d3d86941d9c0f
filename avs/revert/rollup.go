package revert

// rollupMessages explains the errors of Rollup, RollupBridge, Outbox and the Namespaces library.
var rollupMessages = map[string]string{
	// Deposits and forced transactions
	"WrongAmount(uint256)": "the amount of {0} wei is not allowed: it must be a positive multiple of 1 gwei " +
		"(0.000000001 ETH)",
	"WrongSize(uint256)": "a forced transaction must have between 1 and 131072 bytes, and this one has {0}",
	"NotADeposit()": "the rollup's contract rejects plain transfers, because they credit no account: use " +
		"`espresso rollup deposit`",
	"DepositsClosed()": "deposits are closed, because the attesters have stopped or have too little stake: run " +
		"`espresso rollup attesters show`",

	// Withdrawals
	"NoWay(uint256)": "chain {0} is neither Ethereum nor a partner of this rollup: `espresso rollup status` lists " +
		"the partners",
	"NoExit(uint64,uint256)": "rollup block {0} has no settled state root. Its exit delay ends in L1 block {1}; if " +
		"that is 0, no root has been accepted",
	"NotSent(uint256)":          "the proof does not show withdrawal {0} with this recipient and amount",
	"AlreadyWithdrawn(uint256)": "withdrawal {0} has already been paid",
	"TrieProofTraversalError(uint8)": "the Merkle proof does not match the accepted state root (error {0}): check " +
		"that the rollup node is on the correct chain",
	"RLPInvalidEncoding()": "the Merkle proof contains invalid RLP",

	// State roots
	"NotAllowed(address,address)": "{0} is not an attester of this rollup, or {1} is not its appointee for this " +
		"function: run `espresso rollup attesters show`",
	"Settled(uint64)":   "the state root of rollup block {0} has passed its exit delay and can no longer change",
	"NotProven(uint64)": "the validity proof for rollup block {0} is invalid, or the contract has no verifier",

	// Errors of the deployment, and of changes to the operators that report state roots (attesters)
	"InvalidChainId(uint64)": "{0} cannot be the rollup's chain id: it must not be 0 or Ethereum's",
	"InvalidDelays()": "the exit delay must be at least 1 block, and the stall and replacement delays must each be " +
		"at least twice as long",
	"NamedTwice(address)":   "the attester {0} is listed twice",
	"WithoutStake(address)": "{0} cannot be an attester, because it has no stake in the AVS: register it first",
	"NotSorted()":           "the attesters must be listed in ascending order of their addresses, without duplicates",
	"MissingGuardian()":     "the guardian must not be the zero address",
	"InvalidAttesterCount(uint256,uint256,uint256)": "the set has {0} attesters, but must have between {1} and {2}: " +
		"list the complete new set",
	"NotStalled(uint256)": "the bridge is not stalled: recovery opens in L1 block {0} if no state root settles " +
		"until then",
	"RecoveryNotSupported(uint256,uint256)": "a recovery needs the guardian, or votes from more than one third of " +
		"the weight; this set has {0} of {1} gwei",
	"ProposalPending(uint64)":        "proposal {0} is pending: activate or veto it first",
	"ProposalNotPending(uint64)":     "proposal {0} is not pending: run `espresso rollup attesters show`",
	"ProposalNotReady(uint256)":      "the proposal cannot be activated before L1 block {0}",
	"NotGuardianOfRecovery(address)": "{0} is not the guardian, or the pending proposal is not a recovery",

	// Errors of the Namespaces library, which proves a rollup's part of a sequencer block
	"NotUnderCommitment(bytes32)": "the proof does not match the payload commitment {0}",
	"WrongRow(uint64)":            "the proof points to a row of the namespace table that is not namespace {0}",
	"WrongLength()":               "the namespace proof has too many or too few hashes or bytes",
	"NamespacePresent(uint64)":    "the block contains namespace {0}",
}
