// Package docket provides deprecated aliases for package cases, which is the evidence store.
package docket

import (
	"github.com/espresso-avs/espresso/slashing/cases"
)

// Case is an alias for cases.Case.
//
// Deprecated: use cases.Case.
type Case = cases.Case

// Docket is an alias for cases.Store.
//
// Deprecated: use cases.Store.
type Docket = cases.Store

// Mark is an alias for cases.Mark.
//
// Deprecated: use cases.Mark.
type Mark = cases.Mark

// State is an alias for cases.State.
//
// Deprecated: use cases.State.
type State = cases.State

// Open is an alias for cases.Open.
//
// Deprecated: use cases.Open.
var Open = cases.Open

// Read is an alias for cases.Read.
//
// Deprecated: use cases.Read.
var Read = cases.Read
