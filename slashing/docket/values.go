package docket

import "github.com/espresso-avs/espresso/slashing/cases"

// Found is an alias for cases.Found.
//
// Deprecated: use cases.Found.
const Found = cases.Found

// Committed is an alias for cases.Committed.
//
// Deprecated: use cases.Committed.
const Committed = cases.Committed

// Revealed is an alias for cases.Revealed.
//
// Deprecated: use cases.Revealed.
const Revealed = cases.Revealed

// Included is an alias for cases.Included.
//
// Deprecated: use cases.Included.
const Included = cases.Included

// Final is an alias for cases.Final.
//
// Deprecated: use cases.Final.
const Final = cases.Final

// Refused is an alias for cases.Refused.
//
// Deprecated: use cases.Refused.
const Refused = cases.Refused

// MaxCases is an alias for cases.MaxCases.
//
// Deprecated: use cases.MaxCases.
const MaxCases = cases.MaxCases

// MaxDetail is an alias for cases.MaxDetail.
//
// Deprecated: use cases.MaxDetail.
const MaxDetail = cases.MaxDetail

// MaxEvidence is an alias for cases.MaxEvidence.
//
// Deprecated: use cases.MaxEvidence.
const MaxEvidence = cases.MaxEvidence

// MaxJoint is an alias for cases.MaxJoint.
//
// Deprecated: use cases.MaxJoint.
const MaxJoint = cases.MaxJoint

// MaxPerOffender is an alias for cases.MaxPerOffender.
//
// Deprecated: use cases.MaxPerOffender.
const MaxPerOffender = cases.MaxPerOffender

// ErrDamaged is an alias for cases.ErrDamaged.
//
// Deprecated: use cases.ErrDamaged.
var ErrDamaged = cases.ErrDamaged

// ErrEnded is an alias for cases.ErrEnded.
//
// Deprecated: use cases.ErrEnded.
var ErrEnded = cases.ErrEnded

// ErrFull is an alias for cases.ErrFull.
//
// Deprecated: use cases.ErrFull.
var ErrFull = cases.ErrFull

// ErrUnknown is an alias for cases.ErrUnknown.
//
// Deprecated: use cases.ErrUnknown.
var ErrUnknown = cases.ErrUnknown

// ErrWrite is an alias for cases.ErrWrite.
//
// Deprecated: use cases.ErrWrite.
var ErrWrite = cases.ErrWrite
