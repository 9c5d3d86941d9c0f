package chain

// Multicall3 is the address at which tests simulate the Multicall3 contract, which combines calls.
var Multicall3 = multicallAddress

// TrustMulticall makes the Chain use the Multicall3 contract without verifying its code.
func (c *Chain) TrustMulticall() { c.multicall.Store(multicallPresent) }
