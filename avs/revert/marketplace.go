package revert

// marketplaceMessages explains the errors of Marketplace, Lookahead and Vouchers.
var marketplaceMessages = map[string]string{
	"InvalidSchedule()": "the round, the period and the dispute time must not be zero, and the genesis time must " +
		"not be in the future",
	"InvalidGroup()":     "a group needs one to eight different sellers, in ascending order",
	"NotInGroup(uint32)": "group {0} does not list this account as a seller: create a group that does",
	"InvalidBundle()":    "the bundle is empty or contains a lot that is not in the group",
	"WrongPeriod(uint32)": "bidding is open for period {0}: only that period accepts bids, and only earlier periods " +
		"can be settled",
	"BondTooLow(uint256)": "the group requires a bond of {0:eth} on which no notice was given: add to it with " +
		"`espresso marketplace bond`",
	"BidTooLow(uint256)": "the bid is too low: bid at least {0:eth}",
	"PriceAboveLimit(uint256)": "the lottery's price is already {0:eth} for the period: the bid's maximum price " +
		"must be higher",
	"AlreadySettled()": "this sale has already been settled",
	"NotRefundable()":  "the bid cannot be refunded: it won, it was already refunded, or its sale is not settled yet",
	"NotForSale()": "a proposer cannot take this round: the bundle was not sold, the sale is not settled yet, or the " +
		"group's premium is zero",
	"TakeTooLate(uint256)": "it is too late to take this round: that was possible until {0} (Unix time)",
	"AlreadyTaken()":       "this round has already been taken",
	"UrlTooLong()":         "the preconfer's URL must have at most 255 bytes",
	"NotTheAgent(address)": "the proposer's agent is {0}, which is not this account: the validator's withdrawal " +
		"address must run `espresso marketplace appoint`",
	"WrongPrice(uint256)": "the round costs exactly {0:eth}",
	"NotOverridden()": "the announcement is not an offense: the round was not taken, the announcement names the " +
		"proposer, the holder did not sign it, or the holder was already fined",

	"NoNotice()":             "no notice was given: give notice first, and withdraw after the notice period",
	"NoticeNotOver(uint256)": "the notice period ends at {0} (Unix time): withdraw after that time",
	"NothingOwed()":          "this account has nothing to withdraw: check it with `espresso marketplace status`",
	"NothingDue()":           "the voucher pays nothing: it has already been redeemed, or the payer's deposit is empty",

	"DifferentChains()": "the two preconfirmations have different signers or different rounds",
	"NoContradiction()": "the two preconfirmations can be in one chain, so they do not contradict each other",
	"NothingPromised()": "the preconfirmation has no cover, or its number is lower than the challenged one",
	"ChallengeTooLate(uint256)": "it is too late to challenge this round: that was possible until {0} " +
		"(Unix time)",
	"RoundNotCheckpointed()": "the light client has not finalized the end of the round yet: wait for the next " +
		"checkpoint",
	"StakeTooLow(uint256)":   "a challenge needs a stake of at least {0:eth} at the current base fee",
	"AlreadyChallenged()":    "this preconfirmation has already been challenged",
	"NotChallenged()":        "this preconfirmation has no open challenge",
	"ChallengeRuns(uint256)": "the challenge can still be answered until {0} (Unix time): end it after that time",
	"MalformedPreconfirmation()": "the proven bytes are not a preconfirmation that a rollup would execute: check " +
		"the offset and the length",
	"NotInTime()":   "the proof does not show that the preconfirmation was included in time",
	"NotBroken()":   "the preconfirmation has not been proven to be broken: challenge it first",
	"AlreadyPaid()": "the cover of this preconfirmation has already been paid",

	"NoBeaconRoot(uint64)": "Ethereum has no beacon block root for the timestamp {0}: build the proof from a " +
		"recent block",
	"SlotNotInLookahead(uint64,uint64)": "the beacon state of slot {1} does not name the proposer of slot {0}: it " +
		"only covers later slots of its own epoch and the next one",
	"InvalidBeaconProof()": "the proof does not match the beacon block root",
	"NoWithdrawalAddress(bytes32)": "the validator's withdrawal credentials {0} contain no address: change them to " +
		"type 0x01 or 0x02 first",
}
