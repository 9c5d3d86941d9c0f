package station

import (
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/posting"
)

// Config is an alias for posting.Config.
//
// Deprecated: use posting.Config.
type Config = posting.Config

// Node is an alias for operatorapi.Node.
//
// Deprecated: use operatorapi.Node.
type Node = operatorapi.Node

// TableSource is an alias for operatorapi.TableSource.
//
// Deprecated: use operatorapi.TableSource.
type TableSource = operatorapi.TableSource

// Tables is an alias for operatorapi.Tables.
//
// Deprecated: use operatorapi.Tables.
type Tables = operatorapi.Tables
