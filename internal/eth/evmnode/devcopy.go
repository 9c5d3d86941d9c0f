package evmnode

import "context"

// StartCopy starts a new, independent chain from a copy. It returns a *devl1.L1 with the Config of the original.
type StartCopy func(ctx context.Context) (l1 any, err error)

// CopyDevChain copies a *devl1.L1 that is kept in memory and has no validators. No block may be mined during the call.
// Package devl1 sets this variable, so that test fixtures can use the function although it is not in the public API.
var CopyDevChain func(l1 any) (StartCopy, error)
