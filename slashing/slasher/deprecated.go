package slasher

// Posts is the former name of Poster.
//
// Deprecated: use Poster.
type Posts = Poster

// InFlight is the former name of MaxInFlight.
//
// Deprecated: use MaxInFlight.
const InFlight = MaxInFlight

// Parse is the former name of ParseEvidence.
//
// Deprecated: use ParseEvidence.
var Parse = ParseEvidence

// TryCall is the former name of SimulateCall.
//
// Deprecated: use SimulateCall.
var TryCall = SimulateCall
