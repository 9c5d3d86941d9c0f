package revert

// espressoMessages explains the custom errors of this project's contracts.
var espressoMessages = map[string]string{
	// EspressoAVS
	"NotAllocationManager()": "only EigenLayer's AllocationManager may call this: register with " +
		"`espresso operator register`",
	"WrongAVS(address)": "this registrar serves only its own AVS, not {0}: check espresso_avs " +
		"in the deployment file",
	"NotOperator(address,address)": "{1} is not authorized to act for operator {0}: use the operator's " +
		"key, or have the operator appoint {1} in the PermissionController",
	"MustJoinSetZero(address)": "{0} is not in operator set 0: register for set 0 first, because all " +
		"other sets require it",
	"KeyNotRegistered(address)": "{0} has no BLS key in the KeyRegistrar for this operator set: " +
		"register one with `espresso operator register`",
	"StakeBelowMinimum(address,uint64,uint64)": "{0} has {1} gwei of slashable stake, but {2} are required: deposit " +
		"more or allocate a larger magnitude to operator set 0, and wait until the allocation takes effect",
	"CapacityReached(uint32)": "the operator set is full, or the capacity is above the limit ({0} " +
		"members): wait until an operator leaves or the owner raises the capacity",
	"InvalidSocket()": "the socket is empty or longer than 255 bytes: provide the address at which peers can reach " +
		"the node",
	"InvalidRegistrationData()": "the registration data must be abi.encode(string socket): register with " +
		"`espresso operator register`",
	"InvalidMultiplier(address)": "the multiplier of strategy {0} is zero: every strategy in the " +
		"operator set needs a positive multiplier",
	"LengthMismatch()":   "the lists have different lengths: provide one multiplier per strategy",
	"NotJoined(address)": "{0} has never joined this AVS: register first",
	"NotSteward(address)": "{0} is not the AVS admin (steward): use the admin's account, or ask " +
		"the owner to appoint a new admin",
	"NotCanceler(address)": "{0} may not remove a rewards appointee: use the account of the " +
		"timelock's proposer",
	"NoGrounds(address)": "{0} has enough stake, so only the AVS admin (steward) can start its " +
		"ejection, and not shortly after an ejection was contested",
	"EjectionUnderWay(address,uint64)": "the ejection of {0} is already pending and can be completed after " +
		"block {1}",
	"EjectionTooEarly(address,uint64)": "{0} can contest its ejection until block {1}: complete the ejection " +
		"after that block",
	"NoEjection(address)": "{0} has no pending ejection: nothing to do",
	"StillBelowMinimum(address,uint64,uint64)": "{0} has a weight of {1} gwei, but {2} are required: deposit or " +
		"allocate more, then contest the ejection",
	"WeightOverflow(address)": "the stake of {0} overflows a 64-bit weight in gwei: the multiplier " +
		"of a strategy is too large",
	"InvalidPart()": "a part of a reward payment must have exactly one submission, with at least one operator",

	// BuilderEscrow and SuccessorEscrow
	"BeforeDeployment(uint64,uint64)": "the block at height {0} was final before this escrow was deployed, which " +
		"starts at height {1}: settle the fee in the previous escrow",
	"OtherChain(address)": "the escrow {0} belongs to a different AVS, so it cannot be the predecessor",
	"BalanceInPredecessor(address,uint256)": "the builder still has {1:eth} in the previous escrow {0}, which could " +
		"charge the same fees again: withdraw that balance first, or accept losing it with " +
		"`espresso builder escrow deposit --despite-old-balance`",
	"NoFee(bytes32)":          "block {0} has no builder fee: there is nothing to settle",
	"AlreadySettled(bytes32)": "the fee of block {0} has already been paid",
	"NotFinal(bytes32)":       "the light client has not finalized block {0} yet: wait for the next checkpoint",
	"NotOffered(address,address)": "the offer was signed by {0}, but the block's builder is {1}: the signature " +
		"belongs to a different block",
	"AlreadyPaid(address,uint64)": "the operators have already been paid in token {0} for all days before {1} (Unix " +
		"time): each day is paid once, in chronological order",
	"NotTheProposer(bytes32)": "block {0} was not proposed by the given operator, or the light client does not " +
		"have the stake table of its epoch",
	"NotCovered(address,uint256,uint256)": "builder {0} has {1} wei left and owes {2}: settle again when it has " +
		"deposited more",
	"NothingToWithdraw()": "this account has nothing to withdraw: check its balance with " +
		"`espresso builder escrow show`",
	"NoticeRuns(uint256)": "the deposit is locked until block {0} to cover open offers: withdraw after that block",

	// SequencingMarket
	"NotForSale(address,uint64)": "{0} does not sell the right to order namespace {1}",
	"Closed(uint64,uint64)": "auction period (tenure) {0} has already started, and the current one is {1}: bid " +
		"for a later period",
	"TooEarly(uint64,uint64)": "auction period (tenure) {0} is too far in the future or has not started yet: the " +
		"latest period that can be used now is {1}",
	"BidTooLow(uint256,uint256)": "the bid of {0:eth} is too low: bid at least {1:eth}",

	// Errors of LightClient while it records the operators' stake and starts
	"NoOperators()":          "the list of operators is empty: provide the members of operator set 0",
	"AlreadyMarked(address)": "{0} is already in this snapshot: send each operator only once",
	"NotMember(address)":     "{0} is not a member of operator set 0: leave it out of the snapshot",
	"TooManyMembers()":       "the operator set has more members than a committee can hold",
	"KeyMissing(address)":    "{0} is a member but has no BN254 key, so it cannot be in a stake table",
	"SnapshotNotSealed(uint256,uint256)": "the snapshot has only {0} of {1} members: add the remaining members, then " +
		"start the light client",
	"SnapshotExpired(uint256)": "the snapshot has expired because it was opened in block {0}, more than " +
		"256 blocks ago: open a new snapshot",
	"AlreadyStarted()": "the light client has already started: nothing to do",
	"NotStarted()": "the light client has not started yet: the owner must seal a snapshot and " +
		"start it first",
	"StakeTooLow(uint64,uint64)": "the stake table has a total weight of {0} gwei, but {1} are required: " +
		"wait for more operators to join",

	// LightClient: takeover
	"WrongPredecessor(address)": "cannot take over from {0}: it must be a started light client of the same AVS, " +
		"with the same chain parameters",
	"InvalidAnchor()": "the block for the takeover is invalid: it needs a hash and two stake tables from past L1 " +
		"blocks, and the number of trusted epochs must not exceed its epoch",

	// CertificateVerifier
	"SegmentNotRecorded(uint256)": "the certificate's non-signers in segment {0} of the stake table have not been " +
		"recorded: send all parts of the certificate first",
	"InvalidBitmap()": "the bitmap of the non-signers has the wrong length for this stake table",

	// LightClient: checkpoints
	"UnknownEpoch(uint64)": "the light client does not have the stake table of epoch {0}: post the root " +
		"of an earlier epoch first",
	"TableExpired(uint64,uint64)": "the stake table of epoch {0} expired in block {1}: resume the light client " +
		"from a new snapshot with `espresso aggregator resume`",
	"HeightOutsideEpoch(uint64,uint64)": "height {0} is outside epoch {1}: the block's slot and height are " +
		"inconsistent",
	"RootSkipped(uint64,uint64)": "the root of epoch {0} (height {1}) precedes this block and has not been " +
		"posted: post it first, or prove it in the same transaction",
	"NotTheRoot(uint64,uint64)": "height {0} is not the epoch root that the light client expects next, which " +
		"is at height {1}",
	"NotAnAncestor(uint64)": "the block at height {0} is not proven to be an ancestor of the final " +
		"block: the Merkle path or the intermediate headers do not match",
	"ConsistencyProofRequired()": "this light client requires proof that each checkpoint extends the previous one: " +
		"upgrade the aggregator",
	"OldBlockTooSoon(uint256)": "the block is over 5 minutes old, and so was the last checkpoint: post a recent " +
		"block or an epoch root, or wait until Unix time {0}",
	"WrongPreviousBlock(uint64)": "the proof does not start at the light client's latest block, which has height " +
		"{0}: another checkpoint was probably posted first",
	"NotAnExtension(uint64,uint64)": "the block at height {0} does not extend the final block at height {1}: the " +
		"proof is wrong, or the chain has forked",
	"TableChanged(uint64)": "the light client already has a different stake table for epoch {0}: resume in a later " +
		"epoch",
	"OlderL1Block(uint64,uint64)": "the stake table was read at L1 block {0}, but an earlier epoch's table was read " +
		"at block {1}: a table must not be older than the one before it",
	"NothingToPost()": "the list of checkpoints is empty",
	"InvalidParameters()": "a chain parameter is out of range: check each parameter against the " +
		"documentation",
	"NotExpired(uint64,uint64)": "the stake table of epoch {0} is valid until block {1}: the light client " +
		"can only be resumed after all stake tables have expired",
	"WrongL1Block(uint64,bytes32)": "L1 block {0} does not have the hash {1}, is in the future, or is too old " +
		"to be checked",
	"EpochMismatch()": "the child block is in a different epoch than its parent: post a block " +
		"whose child is in the same epoch, or opens the next one if the light client has OPENINGS",
	"NotSteady()": "the block is from a fallback era: post its first descendant from a steady " +
		"era",
	"ViewNotConsecutive()": "the child's view does not directly follow the parent's view, so it does " +
		"not finalize the parent: post two blocks with consecutive views",
	"JustifyMismatch()": "the child was not built on the parent's certificate, so it does not " +
		"finalize the parent: post the block that the child's certificate is for",
	"ParentMismatch()": "the child's parent hash does not match the given parent block",
	"ClosingParent()": "the parent is a closing block, which is not part of the chain: post two " +
		"ordinary blocks",
	"NotNewer(uint64,uint64)": "height {0} is not above the finalized height {1}: another aggregator " +
		"posted first, so no action is needed",
	"WrongTable(bytes32)": "the given stake table (commitment {0}) does not belong to the block's " +
		"epoch: the calldata was built from a different table",
	"QuorumMissing(uint256,uint256)": "the signers have a weight of {0} gwei, but a quorum requires {1}: the " +
		"certificate is not valid for this epoch's stake table",
	"InvalidMultiproof()": "the Merkle proof of the non-signers does not match the stake table: check " +
		"that it is for this epoch and in ascending order",
	"InvalidPoint()": "a point is not on the curve, or a coordinate exceeds the field size: the " +
		"key or signature is corrupt",
	"InvalidHint()": "the square root hint for hash-to-curve is wrong: the calldata was built " +
		"for a different digest",
	"ReentrancyGuardReentrantCall()": "the contract rejected a reentrant call: send the transaction from an " +
		"externally owned account",

	// EquivocationSlasher
	"InvalidShare(uint256)": "the fraction to slash, {0}, must be greater than 0 and at most 1e18 (100%)",
	"NotConflicting()": "the two messages do not conflict, because they are identical or for " +
		"different slots: this is not an offense",
	"NotCanonical()":           "the two messages are in the wrong order: the smaller digest must come first",
	"AlreadyPunished(bytes32)": "this offense has already been punished (case {0}): nothing to do",
	"EpochCapReached(bytes32)": "the operator's penalties for this kind of offense have reached the cap for " +
		"the epoch (mark {0}): nothing to do",
	"WrongKey(address)": "the given key is not the current signing key of {0}: evidence for an " +
		"earlier key cannot be proven with this function",
	"BeforeJoining(uint64,uint64)": "the messages are from epoch {0}, but the operator joined in epoch {1}, so " +
		"it did not sign them as a member",
	"EvidenceTooOld(uint256,uint256)": "the evidence has expired: it is from L1 block {0} and was valid until block " +
		"{1}",
	"NotSlashable(address)": "{0} is no longer slashable: it has left and its slashable window has ended",
	"NoLie()": "the timeout does not under-report the high QC: the vote is from a different " +
		"epoch, came later, has a justify that is not higher, or is from a part of a fallback era that this slasher " +
		"contract cannot verify",
	"PredecessorInCharge()": "the previous slasher is still the slasher of an operator set: wait until the " +
		"replacement has taken effect in both sets",
	"NobodyGuilty()":         "no operator signed both certificates",
	"AlreadyProven(bytes32)": "case {0} has already been proven: execute it",
	"NotProven(bytes32)": "case {0} has not been proven: prove it first, and pass the values from its " +
		"event",
	"UnknownTable(uint64)": "the light client does not have the stake table of epoch {0}, so " +
		"certificates from that epoch cannot be verified",
	"TableNotAudited(bytes32)": "stake table {0} has not passed its audit, so its certificates convict no " +
		"operator: `espresso slasher` performs the audit",
	"WrongCaseVerifier(address)": "the slasher's case verifier is not at {0}: run the command that deployed the " +
		"slasher again",
	"NotASegment()": "the rows are not one complete segment of the stake table",
	"KeyNotProven(uint32)": "the key in row {0} was never registered in EigenLayer, so the stake table is false " +
		"and its certificates convict no operator",
	"NotAFinalRoot(uint64)": "the block at height {0} is not an epoch root, or the proof does not show that it is " +
		"final",
	"NotARoot(uint64)":       "the block at height {0} is not the root of its epoch",
	"TableNotNamed(bytes32)": "the epoch root does not name stake table {0}",
	"OtherVote(bytes32)":     "the offenders of this case have not contradicted the vote {0}",
	"ThirdNotProven()": "the case is not a fork yet: the operators that are known to have contradicted its " +
		"certificate have at most one third of the weight",
	"TableNotFinal(bytes32)": "the case is not a fork, because its stake table {0} differs from the one that the " +
		"light client has for the epoch",
	"LaneNotElected()": "the timeout certificate does not show that a quorum named the block's lane as elected",
	"NoFork()": "the two blocks are not a fork: they are identical, or have different " +
		"heights or epochs",
	"TooManyOperators(uint256)": "invalid number of operators or keys ({0}): a transaction takes at most 25 " +
		"operators, each with its key",
	"NotGuilty(uint32)": "entry {0} of the stake table is not an offender in this case",
	"InvalidSignatures()": "the evidence is invalid: the two signatures do not verify with the " +
		"operator's key",
	"AlreadyCommitted(bytes32)": "commitment {0} already exists: nothing to do",
	"NothingToClaim(bytes32)": "pot {0} has no reward: no stake was slashed, no claim was made in time, or " +
		"the pot is already settled",
	"ClaimsClosed(bytes32,uint256)": "the claim period for {0} ended in block {1}",
	"ClaimsOpen(bytes32,uint256)":   "the claim period for {0} lasts until block {1}: settle after that block",
	"NotCommittedInTime(bytes32)": "commitment {0} is not eligible for the reward, because it was not made in a " +
		"block before the slash",
	"OlderCommitment(address)": "{0} committed earlier and is entitled to the reward",
	"NotSlasher(address)": "{0} is not the registered slasher contract, which is the only contract that " +
		"can grant rewards",
	"NotOwed(address,uint256,uint256)": "{0} requested {2}, but is only owed {1}",
	"UnknownStrategy(address)":         "strategy {0} has no multiplier in this AVS: its token cannot be priced",
	"NothingSlashed(address)":          "{0} has no allocated stake to slash: the case stays open until it has some",

	// LightClientView
	"NotTheLastFinalBlock(bytes32,bytes32)": "the light client's latest block is {1}, not {0}, because a new " +
		"checkpoint has just been posted: run the command again",
	"OutdatedState()": "this finalized block has already been recorded: wait for the next " +
		"checkpoint",
	"InvalidHotShotBlockForCommitmentCheck()": "no recorded block is above this height: run " +
		"`espresso deploy record` after the next checkpoint",
	"InsufficientSnapshotHistory()": "the recorded history does not show whether the chain was lagging at this L1 " +
		"block: query a block after the last checkpoint",
}
