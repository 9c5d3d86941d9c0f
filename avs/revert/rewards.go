package revert

// rewardMessages explains the custom errors of RewardsCoordinator, through which the AVS admin pays rewards and
// operators claim them.
var rewardMessages = map[string]string{
	"UnauthorizedCaller()": "this account is not authorized: rewards must be claimed by the " +
		"earner's claimer, which `espresso operator rewards show` prints",
	"InvalidEarner()":      "only an operator or an AVS can set its claimer this way",
	"InvalidAddressZero()": "an address is zero: provide a valid address",
	"InvalidRoot()": "there is no distribution with this root: use the earnings of " +
		"the latest distribution",
	"InvalidRootIndex()": "there is no distribution with this index: use the earnings of " +
		"the latest distribution",
	"InvalidClaimProof()": "the claim does not match the distribution's root: use the " +
		"earnings of the latest distribution",
	"InvalidTokenLeafIndex()": "the claim's index in the token tree does not match its proof: " +
		"build the claim again from the earnings",
	"InvalidEarnerLeafIndex()": "the claim's index in the earner tree does not match its proof: " +
		"build the claim again from the earnings",
	"EarningsNotGreaterThanClaimed()": "all earnings up to this distribution have already been claimed: " +
		"wait for the next distribution",
	"RootDisabled()": "this distribution was disabled: use the earnings of the latest " +
		"distribution",
	"RootNotActivated()": "this distribution is not claimable yet: wait, or use the " +
		"earnings of the previous distribution",
	"RootAlreadyActivated()": "this distribution is already active and can no longer be disabled",
	"NewRootMustBeForNewCalculatedPeriod()": "a distribution already exists for this day: a new distribution " +
		"must be for a later day",
	"RewardsEndTimestampNotElapsed()": "the period of this distribution has not ended yet",
	"StrategiesNotInAscendingOrder()": "the strategies are not sorted by address",
	"OperatorsNotInAscendingOrder()":  "the operators are not sorted by address",
	"AmountIsZero()":                  "the amount is zero: there is nothing to pay",
	"AmountExceedsMax()": "the amount exceeds EigenLayer's maximum for one submission " +
		"(10^38 - 1): split the payment",
	"DurationIsZero()":                 "the reward period is empty: pay for at least one day",
	"DurationExceedsMax()":             "the reward period is longer than EigenLayer allows: split the payment",
	"InvalidDurationRemainder()":       "the reward period is not a whole number of days",
	"InvalidStartTimestampRemainder()": "the reward period does not start at midnight UTC",
	"StartTimestampTooFarInPast()": "the reward period starts further in the past than EigenLayer allows: " +
		"start it later",
	"StartTimestampTooFarInFuture()": "the reward period starts further in the future than EigenLayer " +
		"allows: submit it later",
	"SubmissionNotRetroactive()": "the reward period has not ended yet: wait until it has",
	"SplitExceedsMax()":          "the operator's split exceeds 100% of the rewards",
	"PreviousSplitPending()": "an earlier change to the operator's split is still pending: " +
		"wait until it takes effect, then try again",
	"InvalidGenesisRewardsTimestampRemainder()": "EigenLayer's genesis rewards timestamp is not at the start of a " +
		"day: please report this",
	"InvalidCalculationIntervalSecondsRemainder()": "EigenLayer's rewards interval is not a whole number of days: " +
		"please report this",
}
