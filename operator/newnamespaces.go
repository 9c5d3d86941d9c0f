package operator

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/places"
)

const (
	// rowBytes is the size of a row of a block's namespace table.
	rowBytes = 16
	// rowPart is the part of a leader's uplink, as a divisor, that the rows of new namespaces may use.
	rowPart = 4
	// fastUplink is the assumed speed, in bytes per second, of an uplink that the node has never filled.
	fastUplink = 125_000_000
)

// newNamespaceRate returns the number of namespaces per second that free transactions may open at one operator. However
// small such a transaction is, it adds a row to a proposal, which the leader uploads to every operator.
func newNamespaceRate(uplink, operators int) float64 {
	if uplink == 0 {
		uplink = fastUplink
	}
	return float64(uplink) / rowPart / float64(rowBytes*operators) / float64(operators)
}

// newNamespaceLimit returns a function that rejects a free transaction if its namespace exceeds newNamespaceRate.
func (n *Node) newNamespaceLimit() func(types.NamespaceID) error {
	table := places.New()
	return func(ns types.NamespaceID) error {
		_, err := table.Admit(ns, n.deps.Now(), newNamespaceRate(n.network.Uplink(), n.tables.Newest().N()))
		return err
	}
}
