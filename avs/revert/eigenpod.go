package revert

// podMessages explains the custom errors of EigenPod and of the Merkle proof library, which RewardsCoordinator also
// uses.
var podMessages = map[string]string{
	"BeaconTimestampBeforeLatestCheckpoint()": "the proofs are older than the last EigenPod checkpoint: generate new " +
		"proofs",
	"BeaconTimestampTooFarInPast()": "the pod has newer data about the validator than the proofs: generate " +
		"new proofs",
	"CannotCheckpointTwiceInSingleBlock()": "an EigenPod checkpoint was already made in this block: try again in " +
		"the next block",
	"CheckpointAlreadyActive()": "an EigenPod checkpoint is already in progress: finish it first with " +
		"`espresso operator pod checkpoint`",
	"CredentialsAlreadyVerified()": "the validator is already restaked: nothing to do",
	"EmptyRoot()":                  "the proof has an empty root: generate the proof again",
	"FeeQueryFailed()": "the exit fee could not be read: check that the Pectra fork is active " +
		"on this chain",
	"ForkTimestampZero()": "EigenPods do not accept proofs on this chain yet: EigenLayer's " +
		"administrator must set the timestamp of the Pectra fork",
	"InsufficientFunds()": "the exit fee has increased since it was read: run the command again",
	"InsufficientWithdrawableBalance()": "the amount exceeds the pod's withdrawable ETH: exit a validator, " +
		"then complete an EigenPod checkpoint",
	"InvalidEIP4788Response()": "the beacon block root of the proofs is no longer available, because " +
		"Ethereum only stores it for about a day: generate new proofs",
	"InvalidIndex()": "a proof has an invalid index in the Merkle tree: generate it again",
	"InvalidProof()": "the proofs are invalid, or their block is no longer in the chain: " +
		"generate them again",
	"InvalidProofLength()": "a proof has the wrong length, because it is truncated or for a " +
		"different fork than the contract expects: generate it again with the latest release",
	"InvalidPubKeyLength()": "a validator's public key must be 48 bytes long",
	"InvalidValidatorFieldsLength()": "the proofs are for a different fork than the pod expects: upgrade " +
		"this binary and generate them again",
	"LeavesNotPowerOfTwo()": "the proofs are for a different fork than the pod expects: upgrade " +
		"this binary and generate them again",
	"MsgValueNot32ETH()": "a pod stakes exactly 32 ETH at a time: send larger deposits directly " +
		"to the deposit contract",
	"NoActiveCheckpoint()": "no EigenPod checkpoint is in progress: another transaction has " +
		"already finished it",
	"NoBalanceToCheckpoint()":             "the pod has not received any ETH since its last EigenPod checkpoint",
	"NotEnoughLeaves()":                   "a proof is too short: generate the proofs again",
	"OnlyEigenPodOwner()":                 "only the pod's owner may do this",
	"OnlyEigenPodOwnerOrProofSubmitter()": "only the pod's owner and its proof submitter may do this",
	"PredeployFailed()": "Ethereum's system contract rejected the request, possibly because " +
		"its fee has increased: run the command again",
	"TimestampOutOfRange()": "the proofs are more than a day old: generate new proofs",
	"ValidatorInactiveOnBeaconChain()": "the validator is not active on the beacon chain yet: verify it after " +
		"it has been activated",
	"ValidatorIsExitingBeaconChain()": "the validator is exiting the beacon chain and can no longer be " +
		"restaked",
	"ValidatorNotActiveInPod()":          "the validator is not restaked in this pod",
	"ValidatorNotSlashedOnBeaconChain()": "the beacon chain has not slashed this validator",
	"WithdrawalCredentialsNotForEigenPod()": "the validator's withdrawal credentials do not point to this " +
		"EigenPod, and cannot be changed once they are set to an address",
}
