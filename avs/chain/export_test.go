package chain

// Multicall3 is the address at which tests simulate the contract.
var Multicall3 = multicallAddress

// TrustMulticall skips the verification of the contract's code.
func (c *Chain) TrustMulticall() { c.multicall.Store(multicallPresent) }
