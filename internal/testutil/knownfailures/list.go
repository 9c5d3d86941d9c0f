package knownfailures

// reasons has one entry for each fault of the product that a test reproduces. Remove the entry together with the fault.
var reasons = map[string]string{
	"token-only-operator": "Registration only counts operator set 0. In the sample deployment, that set only has " +
		"native ETH, so an operator that holds a liquid staking token cannot join.",
}
