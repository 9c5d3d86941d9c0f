package operator_test

import (
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator"
)

// Package daemon imports package operator, so only an external test can pass its functions to the simulation.
func init() {
	operator.SimDaemon.AwaitStart, operator.SimDaemon.AwaitNode = daemon.AwaitStart, daemon.AwaitNode
	operator.SimDaemon.FullNode, operator.SimDaemon.Relay = daemon.Node, daemon.Relay
}
