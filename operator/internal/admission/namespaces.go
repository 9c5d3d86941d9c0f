package admission

import (
	"github.com/espresso-avs/espresso/core/types"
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

// AdmitNamespace rejects a free transaction if its namespace exceeds newNamespaceRate.
func (g *Gate) AdmitNamespace(ns types.NamespaceID) error {
	_, err := g.namespaces.Admit(ns, g.Now(), newNamespaceRate(g.Uplink(), g.Tables.Newest().N()))
	return err
}
