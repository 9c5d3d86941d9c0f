// Package config contains only a deprecated alias. It exists because released function signatures refer to the type by
// this name.
package config

import (
	"github.com/espresso-avs/espresso/internal/configfile"
)

// Faults collects the errors found while validating a configuration. It is an alias of configfile.Faults.
//
// Deprecated: use configfile.Faults.
type Faults = configfile.Faults
