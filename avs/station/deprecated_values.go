package station

import (
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/posting"
)

// MaxCheckpoint is an alias for operatorapi.MaxCheckpoint.
//
// Deprecated: use operatorapi.MaxCheckpoint.
const MaxCheckpoint = operatorapi.MaxCheckpoint

// MaxTable is an alias for operatorapi.MaxTable.
//
// Deprecated: use operatorapi.MaxTable.
const MaxTable = operatorapi.MaxTable

// ErrNoTable is an alias for operatorapi.ErrNoTable.
//
// Deprecated: use operatorapi.ErrNoTable.
var ErrNoTable = operatorapi.ErrNoTable

// ErrNothing is an alias for operatorapi.ErrNothing.
//
// Deprecated: use operatorapi.ErrNothing.
var ErrNothing = operatorapi.ErrNothing

// Hex is an alias for operatorapi.Hex.
//
// Deprecated: use operatorapi.Hex.
var Hex = operatorapi.Hex

// NewTables is an alias for operatorapi.NewTables.
//
// Deprecated: use operatorapi.NewTables.
var NewTables = operatorapi.NewTables

// Default is an alias for posting.Default.
//
// Deprecated: use posting.Default.
var Default = posting.Default
