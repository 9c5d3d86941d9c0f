package revert

// openZeppelinMessages explains the custom errors of the OpenZeppelin contracts that this project deploys: proxies,
// ownership, the timelock and the token.
var openZeppelinMessages = map[string]string{
	"ECDSAInvalidSignature()": "the ECDSA signature is invalid: no Ethereum account can be recovered " +
		"from it",
	"ECDSAInvalidSignatureLength(uint256)": "an Ethereum signature must be 65 bytes long, not {0}",
	"ECDSAInvalidSignatureS(bytes32)": "the signature is not in canonical form (its s value is too high): sign " +
		"again",
	"OwnableUnauthorizedAccount(address)": "{0} is not the owner: this call must be made by the owner, which is a " +
		"timelock",
	"OwnableInvalidOwner(address)":      "{0} cannot be an owner",
	"InvalidInitialization()":           "the contract is already initialized: nothing to do",
	"NotInitializing()":                 "this function can only be called while the contract is being initialized",
	"AddressEmptyCode(address)":         "there is no contract at {0}",
	"FailedCall()":                      "an internal call of the contract failed without a reason",
	"SafeERC20FailedOperation(address)": "the transfer of token {0} failed: check the balance and the allowance",
	"InsufficientBalance(uint256,uint256)": "the contract has a balance of {0}, but {1} were requested: try again " +
		"after it has been funded",

	"ERC1967InvalidAdmin(address)":          "{0} cannot administer a proxy",
	"ERC1967InvalidImplementation(address)": "there is no contract at {0}: an implementation must be deployed first",
	"ERC1967NonPayable()":                   "this function does not accept ETH",
	"ERC1967ProxyUninitialized()":           "a proxy requires initialization data",
	"ProxyDeniedAdminAccess()":              "the proxy's admin can only upgrade: call from another account",
	"BeaconInvalidImplementation(address)":  "there is no contract at {0}: an implementation must be deployed first",

	"AccessControlBadConfirmation()":                    "only the holder of a role can renounce it",
	"AccessControlUnauthorizedAccount(address,bytes32)": "{0} lacks the role {1} of the timelock",
	"TimelockInsufficientDelay(uint256,uint256)": "the delay {0} is below the timelock's minimum {1} " +
		"seconds",
	"TimelockInvalidOperationLength(uint256,uint256,uint256)": "the lists of targets, payloads and values differ in " +
		"length ({0}, {1}, {2})",
	"TimelockUnauthorizedCaller(address)": "{0} is not the timelock: this call must be made by the " +
		"timelock, as a scheduled operation",
	"TimelockUnexecutedPredecessor(bytes32)": "operation {0} must be executed first",
	"TimelockUnexpectedOperationState(bytes32,bytes32)": "operation {0} is in an unexpected state: it is not " +
		"scheduled, not ready yet, or already executed",

	"ERC20InsufficientAllowance(address,uint256,uint256)": "{0} has an allowance of {1}, but {2} are required: " +
		"approve the amount first",
	"ERC20InsufficientBalance(address,uint256,uint256)": "{0} has a balance of {1}, but {2} are required (in the " +
		"token's smallest unit): send tokens to it, or deposit less",
	"ERC20InvalidApprover(address)": "{0} cannot approve",
	"ERC20InvalidReceiver(address)": "{0} cannot receive tokens",
	"ERC20InvalidSender(address)":   "{0} cannot send tokens",
	"ERC20InvalidSpender(address)":  "{0} cannot be approved as a spender",
}
