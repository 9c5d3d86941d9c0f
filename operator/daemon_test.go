package operator_test

import (
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator"
)

// Package daemon imports package operator, so only an external test can pass its function to the other tests.
func init() { operator.RunFullNode = daemon.Node }
