package station

import (
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/posting"
)

// MaxCheckpoint is operatorapi.MaxCheckpoint.
//
// Deprecated: use operatorapi.MaxCheckpoint.
const MaxCheckpoint = operatorapi.MaxCheckpoint

// MaxTable is operatorapi.MaxTable.
//
// Deprecated: use operatorapi.MaxTable.
const MaxTable = operatorapi.MaxTable

// ErrNoTable is operatorapi.ErrNoTable.
//
// Deprecated: use operatorapi.ErrNoTable.
var ErrNoTable = operatorapi.ErrNoTable

// ErrNothing is operatorapi.ErrNothing.
//
// Deprecated: use operatorapi.ErrNothing.
var ErrNothing = operatorapi.ErrNothing

// Hex is operatorapi.Hex.
//
// Deprecated: use operatorapi.Hex.
var Hex = operatorapi.Hex

// NewTables is operatorapi.NewTables.
//
// Deprecated: use operatorapi.NewTables.
var NewTables = operatorapi.NewTables

// Default is posting.Default.
//
// Deprecated: use posting.Default.
var Default = posting.Default
