package market

// Lineup is the former name of SignedOrdering.
//
// Deprecated: use SignedOrdering.
type Lineup = SignedOrdering

// Order is the former name of OrderReader.
//
// Deprecated: use OrderReader.
type Order = OrderReader

// DecodeLineup is the former name of DecodeOrdering.
//
// Deprecated: use DecodeOrdering.
var DecodeLineup = DecodeOrdering

// IsLineup is the former name of IsOrdering.
//
// Deprecated: use IsOrdering.
var IsLineup = IsOrdering

// NewOrder is the former name of NewOrderReader.
//
// Deprecated: use NewOrderReader.
var NewOrder = NewOrderReader
