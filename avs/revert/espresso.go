package revert

// espressoSentences are the custom errors of this project's contracts.
var espressoSentences = map[string]string{
	// EspressoAVS
	"NotAllocationManager()": "only EigenLayer's AllocationManager may call this: register with " +
		"`espresso operator register`",
	"WrongAVS(address)": "this registrar serves only its own AVS, not {0}: check espresso_avs " +
		"in the deployment file",
	"NotOperator(address,address)": "{1} may not act for operator {0}: use the operator's key, or let " +
		"the operator appoint {1} in the PermissionController",
	"MustJoinSetZero(address)": "{0} is not in operator set 0: register for set 0 first, all other " +
		"sets require it",
	"KeyNotRegistered(address)": "{0} has no BLS key in the KeyRegistrar for this operator set: " +
		"register it first (`espresso operator register` does)",
	"StakeBelowMinimum(address,uint64,uint64)": "{0} weighs {1} gwei of slashable stake and {2} are needed: deposit " +
		"more or allocate a larger magnitude to operator set 0, and wait until the allocation takes effect",
	"CapacityReached(uint32)": "the operator set is full, or the capacity is above the limit ({0} " +
		"members): wait until an operator leaves or the owner raises the capacity",
	"InvalidSocket()": "the socket is empty or longer than 255 bytes: give the address at " +
		"which peers reach the node",
	"InvalidRegistrationData()": "the registration data must be abi.encode(string socket): register with " +
		"`espresso operator register`",
	"InvalidMultiplier(address)": "the multiplier of strategy {0} is zero: a strategy in the set must " +
		"weigh something",
	"LengthMismatch()":   "the lists differ in length: give one multiplier per strategy",
	"NotJoined(address)": "{0} has never joined this AVS: register first",
	"NotSteward(address)": "{0} is not the steward of this AVS: ask the steward, or the owner " +
		"to name another",
	"NoGrounds(address)": "{0} has enough stake, and only the steward may start an ejection " +
		"for another reason, not soon after one was contested",
	"EjectionUnderWay(address,uint64)": "the ejection of {0} runs already and may be completed after block {1}",
	"EjectionTooEarly(address,uint64)": "{0} may contest its ejection until block {1}: complete it after that",
	"NoEjection(address)":              "no ejection of {0} is under way: nothing to do",
	"StillBelowMinimum(address,uint64,uint64)": "{0} weighs {1} gwei and {2} are needed: deposit or allocate more, " +
		"then contest",
	"WeightOverflow(address)": "the stake of {0} does not fit a 64-bit weight in gwei: the " +
		"multiplier of a strategy is too large",

	// BuilderEscrow
	"NoFee(bytes32)":          "block {0} names no fee: there is nothing to settle",
	"AlreadySettled(bytes32)": "the fee of block {0} was paid already",
	"NotFinal(bytes32)":       "L1 does not know yet that block {0} is final: wait for the next checkpoint",
	"NotOffered(address,address)": "{0} signed the offer and the block names {1}: the signature is another " +
		"block's",
	"AlreadyPaid(address,uint64)": "the operators were paid in token {0} for all days before {1} (unix " +
		"seconds): a day is paid once, the earlier ones first",
	"NotTheProposer(bytes32)": "block {0} was proposed by another operator than the one that was given, " +
		"or L1 does not know the stake table of its epoch",
	"NotCovered(address,uint256,uint256)": "builder {0} has {1} wei left and owes {2}: settle again when it has " +
		"deposited more",
	"NothingToWithdraw()": "nothing is there for this account: look with `espresso market show`",
	"NoticeRuns(uint256)": "the deposit covers offers until block {0}: withdraw after that",

	// SequencingMarket
	"NotForSale(address,uint64)": "{0} does not sell the right to order namespace {1}",
	"Closed(uint64,uint64)":      "tenure {0} has begun (it is tenure {1} now): bid for a later one",
	"TooEarly(uint64,uint64)": "tenure {0} is too far ahead, or not over its beginning: the latest that can be " +
		"used now is {1}",
	"BidTooLow(uint256,uint256)": "{0} wei are not enough: bid {1} or more",

	// LightClient: snapshot and start
	"NoOperators()":          "the list of operators is empty: name the members of operator set 0",
	"AlreadyMarked(address)": "{0} is in this snapshot already: send each operator once",
	"NotMember(address)":     "{0} is not a member of operator set 0: leave it out of the snapshot",
	"TooManyMembers()":       "the operator set has more members than a committee can hold",
	"KeyMissing(address)":    "{0} is a member without a BN254 key: it cannot be in a stake table",
	"SnapshotNotSealed(uint256,uint256)": "the snapshot has {0} of {1} members: send the others in the same way, " +
		"then start",
	"SnapshotExpired(uint256)": "the snapshot was opened in block {0}, more than 256 blocks ago: begin a " +
		"new one",
	"AlreadyStarted()": "the light client has started already: nothing to do",
	"NotStarted()": "the light client has not started yet: the owner seals a snapshot and " +
		"starts it first",
	"StakeTooLow(uint64,uint64)": "the stake table weighs {0} gwei and {1} were asked for: wait for more " +
		"operators",

	// LightClient: checkpoints
	"UnknownEpoch(uint64)": "the contract does not know the stake table of epoch {0}: post the root of " +
		"an earlier epoch first",
	"TableExpired(uint64,uint64)": "the stake table of epoch {0} expired in block {1}: the light client must " +
		"be resumed from a fresh snapshot, see `espresso aggregator resume`",
	"HeightOutsideEpoch(uint64,uint64)": "height {0} is no height of epoch {1}: the block's slot and height do not " +
		"fit together",
	"RootSkipped(uint64,uint64)": "the root of epoch {0} (height {1}) is below this block and L1 does not " +
		"know it: post it first, or prove it in the same transaction",
	"NotTheRoot(uint64,uint64)": "height {0} is not the epoch root that L1 waits for, which has height {1}",
	"NotAnAncestor(uint64)": "the block of height {0} is not shown to be below the final block: the path " +
		"or the headers between do not fit",
	"NothingToPost()":     "the list of checkpoints is empty",
	"InvalidParameters()": "a parameter of the chain is out of its bounds: see docs for each",
	"NotExpired(uint64,uint64)": "the table of epoch {0} counts until block {1}: a Resume is only for when " +
		"all have expired",
	"WrongL1Block(uint64,bytes32)": "L1 block {0} does not have the hash {1}, is still to come, or is too old " +
		"to be checked",
	"EpochMismatch()": "the child is of another epoch than its parent: post a block whose child is " +
		"in the same epoch",
	"NotSteady()": "the block is of a fallback era: post its first steady descendant",
	"ViewNotConsecutive()": "the child's view is not the parent's plus one, so it commits nothing: post " +
		"a pair of consecutive views",
	"JustifyMismatch()": "the child was not built on the parent's certificate, so it commits " +
		"nothing: post the block that it justifies",
	"ParentMismatch()": "the child's parent hash is not the parent's hash: the two blocks do not " +
		"belong together",
	"ClosingParent()": "the parent is a closing block, which is no block of the chain: post an " +
		"ordinary pair",
	"NotNewer(uint64,uint64)": "height {0} is not above the final height {1}: another aggregator was " +
		"faster, nothing is lost",
	"WrongTable(bytes32)": "the stake table given (commitment {0}) is not the one of the block's " +
		"epoch: the calldata was made from another table",
	"QuorumMissing(uint256,uint256)": "the signers weigh {0} gwei and a quorum is {1}: the certificate is not one " +
		"of this epoch's table",
	"InvalidMultiproof()": "the Merkle proof of the non-signers does not fit the stake table: was it " +
		"made for another epoch, or not in ascending order?",
	"InvalidPoint()": "a coordinate is not on the curve or not below the field size: the key or " +
		"signature is damaged",
	"InvalidHint()": "the square root given for the hash-to-curve is wrong: the calldata was " +
		"made for another digest",
	"ReentrancyGuardReentrantCall()": "the contract was called from inside its own call: send the transaction " +
		"from an ordinary account",

	// EquivocationSlasher
	"InvalidShare(uint256)": "the share {0} to slash must be above 0 and at most 1e18 (all of it)",
	"NotConflicting()": "the two messages do not conflict: they are equal or of different slots, " +
		"which is no offence",
	"NotCanonical()":           "the two messages stand in the wrong order: the smaller digest comes first",
	"AlreadyPunished(bytes32)": "this offence was punished already (case {0}): nothing to do",
	"EpochCapReached(bytes32)": "the operator's punishments of this kind have reached the cap of the epoch " +
		"(mark {0}): nothing to do",
	"WrongKey(address)": "the key given is not the one that {0} signs with now: evidence under an " +
		"earlier key cannot be proven here",
	"BeforeJoining(uint64,uint64)": "the messages are of epoch {0} and the operator joined in epoch {1}: it " +
		"cannot have signed them as a member",
	"EvidenceTooOld(uint256,uint256)": "the evidence is of L1 block {0} and could be used until block {1}: it is " +
		"too late",
	"NotSlashable(address)": "{0} is not slashable any more: it left and its window is over",
	"NoLie()": "the timeout hides nothing: the vote is of another epoch or lane, came " +
		"later, or was justified no higher",
	"NobodyGuilty()":         "nobody signed both certificates",
	"AlreadyProven(bytes32)": "case {0} stands already: execute it",
	"NotProven(bytes32)":     "case {0} was not proven: prove it first, and give it as its event says",
	"UnknownTable(uint64)":   "L1 does not know the table of epoch {0}: certificates of it cannot be judged",
	"NoFork()": "the two blocks are no fork: they are of different heights or epochs, or the " +
		"same block",
	"TooManyOperators(uint256)": "{0} operators or keys do not fit: at most 25 operators in a transaction, " +
		"each with its key",
	"NotGuilty(uint32)":         "row {0} of the table is not guilty in this case",
	"InvalidSignatures()":       "the two signatures do not verify under the operator's key: this is no evidence",
	"AlreadyCommitted(bytes32)": "commitment {0} was made already: nothing to do",
	"NothingToClaim(bytes32)": "there is no reward in pot {0}: nothing was slashed, nobody claimed in time, " +
		"or it is settled",
	"ClaimsClosed(bytes32,uint256)":    "claims for {0} were open until block {1}: it is too late",
	"ClaimsOpen(bytes32,uint256)":      "claims for {0} are open until block {1}: settle after that",
	"NotCommittedInTime(bytes32)":      "commitment {0} was not made in a block before the slash: no reward",
	"OlderCommitment(address)":         "{0} committed earlier: the reward is theirs",
	"NotSlasher(address)":              "{0} is not the slasher of record: only that may owe rewards",
	"NotOwed(address,uint256,uint256)": "{0} is owed {1} and asked for {2}",
	"UnknownStrategy(address)":         "strategy {0} has no multiplier in this AVS: its token cannot be priced",
	"NothingSlashed(address)": "{0} has nothing allocated to slash (any more): the case stays open until it " +
		"has",

	// LightClientView
	"NotTheLastFinalBlock(bytes32,bytes32)": "{1} is the last block that the light client has, not {0}: " +
		"a checkpoint came in this moment; run the command again",
	"OutdatedState()": "this final block is recorded already: wait for the next checkpoint",
	"InvalidHotShotBlockForCommitmentCheck()": "no recorded block is above this height: run " +
		"`espresso deploy record` after the next checkpoint",
	"InsufficientSnapshotHistory()": "nothing recorded tells whether the chain lagged at this L1 block: ask about " +
		"one behind the last checkpoint",
}
