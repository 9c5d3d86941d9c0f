package revert

// coreMessages explains the custom errors of AllocationManager, DelegationManager and KeyRegistrar. If two contracts
// share an error signature, its message covers both.
var coreMessages = map[string]string{
	// AllocationManager
	"AlreadyMemberOfSet()": "the operator is already registered for this operator set, or it left and is " +
		"still slashable: after leaving, wait until the deallocation delay has passed (`espresso operator status` " +
		"shows the remaining blocks)",
	"NotMemberOfSet()": "the operator is not registered for this operator set, so it cannot leave it",
	"InsufficientMagnitude()": "the operator has less unallocated magnitude than requested (1e18 is its entire " +
		"stake, and slashing reduces it): allocate less, or deallocate from another operator set first",
	"SameMagnitude()": "the allocation already has this magnitude: nothing to do",
	"ModificationAlreadyPending()": "an earlier change to this allocation is still pending: wait until it takes " +
		"effect (`espresso operator status` shows the remaining blocks), then try again",
	"UninitializedAllocationDelay()": "the operator's allocation delay is not set or not in effect yet: set it " +
		"with setAllocationDelay and wait for the configuration delay (126,000 blocks on mainnet)",
	"InvalidOperator()": "the address is not a registered EigenLayer operator: register it first " +
		"(registerAsOperator)",
	"InvalidOperatorSet()": "the AVS has no such operator set: check espresso_avs in the deployment file, and check " +
		"that the file is for this chain",
	"InvalidAVSRegistrar()": "the registrar does not serve this AVS: check espresso_avs in the " +
		"deployment file",
	"InvalidCaller()": "this account is not authorized to act for the operator: use the key of the operator or " +
		"of an appointee",
	"InvalidPermissions()": "this account is not authorized to act for the operator (or the AVS): use its own key, " +
		"or have an admin appoint this account in the PermissionController. Once an operator has admins, its own key " +
		"only works if it is one of them",
	"InvalidStrategy()": "the strategy cannot be used here: native ETH and EIGEN cannot be in a " +
		"redistributing set",
	"StrategyNotInOperatorSet()": "the strategy does not belong to the operator set: allocate one of the " +
		"set's strategies",
	"StrategyAlreadyInOperatorSet()":     "the strategy already belongs to the operator set: nothing to do",
	"StrategiesMustBeInAscendingOrder()": "the strategies must be sorted by address, without duplicates",
	"InvalidWadToSlash()":                "the fraction to slash must be greater than 0 and at most 1e18",
	"OperatorNotSlashable()": "the operator is not slashable in this operator set: it never joined, or " +
		"it left and the deallocation delay has passed",
	"NonexistentAVSMetadata()": "the AVS has no metadata yet: it must call updateAVSMetadataURI before it " +
		"creates operator sets",
	"InvalidRedistributionRecipient()": "the recipient of slashed funds is not valid",
	"SlasherNotSet()":                  "the operator set has no slasher yet: migrate it with migrateSlashers",
	"OperatorSetAlreadyMigrated()":     "the operator set already has a slasher: nothing to do",
	"InvalidSnapshotOrdering()": "an EigenLayer snapshot was written out of order: this should never " +
		"happen, so please report it",
	"Empty()":       "an EigenLayer queue is unexpectedly empty: there is nothing to clear",
	"OutOfBounds()": "an index into an EigenLayer list is out of bounds",
	"InputArrayLengthMismatch()": "the input lists have different lengths: this binary is not compatible " +
		"with the deployed contracts",
	"InputArrayLengthZero()": "an input list is empty: provide at least one element",
	"InputAddressZero()":     "an address is zero: check the deployment file",
	"CurrentlyPaused()": "EigenLayer has paused this function, which is not a problem with the " +
		"operator: wait until it is unpaused",
	"InvalidNewPausedStatus()": "the new pause status is not valid",
	"OnlyPauser()":             "only EigenLayer's pauser may do this",
	"OnlyUnpauser()":           "only EigenLayer's unpauser may do this",

	// DelegationManager
	"ActivelyDelegated()": "the address is already delegated to an operator, or is an operator " +
		"itself and therefore cannot delegate: undelegate first, or use a different address",
	"NotActivelyDelegated()": "the address is not delegated to any operator, so it cannot undelegate",
	"OperatorNotRegistered()": "the address is not a registered EigenLayer operator: register it " +
		"first (registerAsOperator)",
	"OperatorsCannotUndelegate()": "an operator is permanently delegated to itself and cannot undelegate: " +
		"withdraw the stake instead",
	"CallerCannotUndelegate()": "only the staker, its operator or the operator's approver may undelegate",
	"FullySlashed()": "the operator's (or staker's) stake in this strategy was fully " +
		"slashed, and cannot be topped up: use a different strategy or operator",
	"InvalidDepositScalingFactor()": "the deposit cannot be recorded because the operator was slashed " +
		"almost completely",
	"SaltSpent()":                            "this signature has already been used: sign again with a new salt",
	"SignatureExpired()":                     "the signature has expired: sign again with a later expiry",
	"OnlyAllocationManager()":                "only EigenLayer's AllocationManager may call this",
	"OnlyEigenPodManager()":                  "only EigenLayer's EigenPodManager may call this",
	"OnlyDelegationManager()":                "only EigenLayer's DelegationManager may call this",
	"OnlyStrategyManagerOrEigenPodManager()": "only EigenLayer's StrategyManager or EigenPodManager may call this",
	"OnlyStrategyManager()": "only EigenLayer's StrategyManager may call this: deposit through " +
		"depositIntoStrategy",
	"WithdrawalDelayNotElapsed()": "the withdrawal is queued, but the withdrawal delay has not passed: wait (100,800 " +
		"blocks on mainnet)",
	"WithdrawalNotQueued()": "no such withdrawal is queued: it was already completed, or its details differ " +
		"from those that were queued",
	"WithdrawerNotCaller()": "only the withdrawer named in the withdrawal may complete it",
	"InvalidShortString()": "a short string in the contract is corrupt: this should never happen, so please " +
		"report it",
	"StringTooLong(string)": "the string {0} is longer than 31 bytes",

	// KeyRegistrar. LightClient, DelegationManager and StrategyManager also use InvalidSignature.
	"InvalidSignature()": "the signature is invalid. To register a key, it must be the " +
		"proof of possession of that BLS key for this operator, AVS and chain. To post a checkpoint, it must be the " +
		"aggregate signature of exactly the listed signers",
	"KeyAlreadyRegistered()": "this BLS key was registered before, by any operator for any " +
		"AVS, and a key can only ever be registered once: generate a new key with `espresso keys new`",
	"OperatorAlreadyRegistered()": "the operator already has a key for this operator set: to " +
		"rotate it, leave the set, wait for the deallocation delay, deregister the old key and register a new one",
	"OperatorSetNotConfigured()": "the AVS has not configured a key type for this operator " +
		"set: check espresso_avs in the deployment file",
	"OperatorStillSlashable((address,uint32),address)": "{1} is still slashable in operator set {0}: its key can " +
		"only be deregistered after it has left and the deallocation delay has passed",
	"KeyNotFound((address,uint32),address)": "{1} has no key registered for set {0}: nothing to deregister",
	"ConfigurationAlreadySet()": "the key type of the operator set is already configured: " +
		"nothing to do",
	"InvalidCurveType()": "the operator set does not use BN254 keys: check " +
		"espresso_avs in the deployment file",
	"InvalidKeyFormat()": "the key is not a 192-byte pair of BN254 G1 and G2 points: " +
		"this binary is not compatible with the deployed contracts",
	"InvalidKeypair()": "the G1 and G2 points do not belong to the same secret key: " +
		"the keystore is corrupt",
	"ZeroPubkey()": "the public key is the point at infinity: generate a valid " +
		"key with `espresso keys new`",
	"ZeroAddress()": "an address is zero: check the deployment file",
	"ECAddFailed()": "a point is not on the BN254 curve: the key or signature is " +
		"corrupt",
	"ECMulFailed()": "a point is not on the BN254 curve: the key or signature is " +
		"corrupt",
	"ECPairingFailed()": "a point is not on the BN254 curve or not in its subgroup: " +
		"the key or signature is corrupt",
	"ExpModFailed()": "the modular exponentiation ran out of gas: raise the gas " +
		"limit",
}

// strategyMessages explains the custom errors of StrategyManager, the strategies and EigenPodManager.
var strategyMessages = map[string]string{
	"StrategyNotWhitelisted()": "EigenLayer does not accept deposits into this strategy: check strategies in " +
		"the deployment file",
	"StrategyNotFound()": "the staker has no shares in this strategy",
	"MaxStrategiesExceeded()": "the staker has deposits in the maximum number of strategies: withdraw from " +
		"one of them first",
	"StakerAddressZero()":       "the staker's address is zero",
	"SharesAmountZero()":        "the amount is zero or too small for one share",
	"SharesAmountTooHigh()":     "the amount exceeds the staker's shares",
	"OnlyStrategyWhitelister()": "only EigenLayer's whitelister may do this",
	"SlashResolutionDelayNotElapsed()": "slashed funds can only be released 50,400 blocks after the slash: wait " +
		"until then",
	"StrategyAlreadyInSlash()": "this strategy is already included in this slash",
	"BalanceExceedsMaxTotalDeposits()": "the strategy has reached its total deposit limit: deposit less, or use a " +
		"different strategy",
	"MaxPerDepositExceedsMax()": "the deposit is above the strategy's limit per deposit: deposit in " +
		"smaller parts",
	"NewSharesZero()": "the deposit is too small for one share: deposit more",
	"OnlyUnderlyingToken()": "the strategy uses a different token: check token and strategies in " +
		"the deployment file",
	"TotalSharesExceedsMax()":                "the strategy has reached its limit of shares: use another strategy",
	"WithdrawalAmountExceedsTotalDeposits()": "the withdrawal exceeds the strategy's total shares",
	"EigenPodAlreadyExists()":                "this address already has an EigenPod: use the existing one",
	"LegacyWithdrawalsNotCompleted()": "withdrawals from before EigenLayer's slashing release must be " +
		"completed first",
	"OnlyEigenPod()":             "only the EigenPod itself may call this",
	"OnlyProofTimestampSetter()": "only EigenLayer's proof timestamp setter may do this",
	"SharesNegative()": "the EigenPod has negative shares because of losses on the beacon chain: restore a " +
		"positive balance before allocating",
	"SharesNotMultipleOfGwei()": "native ETH shares must be a multiple of 1 gwei: round the amount",
}

// permissionMessages explains the custom errors of PermissionController.
var permissionMessages = map[string]string{
	"AdminAlreadyPending()":  "this address is already a pending admin: it must accept with acceptAdmin",
	"AdminAlreadySet()":      "this address is already an admin: nothing to do",
	"AdminNotPending()":      "this address is not a pending admin: an admin must call addPendingAdmin first",
	"AdminNotSet()":          "this address is not an admin: nothing to remove",
	"AppointeeAlreadySet()":  "this appointee already has the permission: nothing to do",
	"AppointeeNotSet()":      "this appointee does not have the permission: nothing to remove",
	"CannotHaveZeroAdmins()": "the last admin cannot be removed: add another admin first",
	"NotAdmin()":             "this account is not an admin of the operator: use an admin's key",
}
