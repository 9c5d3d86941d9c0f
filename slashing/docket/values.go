package docket

import "github.com/espresso-avs/espresso/slashing/cases"

// Found is cases.Found.
//
// Deprecated: use cases.Found.
const Found = cases.Found

// Committed is cases.Committed.
//
// Deprecated: use cases.Committed.
const Committed = cases.Committed

// Revealed is cases.Revealed.
//
// Deprecated: use cases.Revealed.
const Revealed = cases.Revealed

// Included is cases.Included.
//
// Deprecated: use cases.Included.
const Included = cases.Included

// Final is cases.Final.
//
// Deprecated: use cases.Final.
const Final = cases.Final

// Refused is cases.Refused.
//
// Deprecated: use cases.Refused.
const Refused = cases.Refused

// MaxCases is cases.MaxCases.
//
// Deprecated: use cases.MaxCases.
const MaxCases = cases.MaxCases

// MaxDetail is cases.MaxDetail.
//
// Deprecated: use cases.MaxDetail.
const MaxDetail = cases.MaxDetail

// MaxEvidence is cases.MaxEvidence.
//
// Deprecated: use cases.MaxEvidence.
const MaxEvidence = cases.MaxEvidence

// MaxJoint is cases.MaxJoint.
//
// Deprecated: use cases.MaxJoint.
const MaxJoint = cases.MaxJoint

// MaxPerOffender is cases.MaxPerOffender.
//
// Deprecated: use cases.MaxPerOffender.
const MaxPerOffender = cases.MaxPerOffender

// ErrDamaged is cases.ErrDamaged.
//
// Deprecated: use cases.ErrDamaged.
var ErrDamaged = cases.ErrDamaged

// ErrEnded is cases.ErrEnded.
//
// Deprecated: use cases.ErrEnded.
var ErrEnded = cases.ErrEnded

// ErrFull is cases.ErrFull.
//
// Deprecated: use cases.ErrFull.
var ErrFull = cases.ErrFull

// ErrUnknown is cases.ErrUnknown.
//
// Deprecated: use cases.ErrUnknown.
var ErrUnknown = cases.ErrUnknown

// ErrWrite is cases.ErrWrite.
//
// Deprecated: use cases.ErrWrite.
var ErrWrite = cases.ErrWrite
