package calldata

import (
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// AuditPart holds the arguments of TableAuditor.audit for one segment of a stake table. Its calldata is always smaller
// than 100 KiB.
type AuditPart struct {
	Segment int // The argument of TableAuditor.audited, which reports whether the part was already sent.
	Table   bindings.StakeTableTable
	Rows    []bindings.StakeTableRow
	Proof   [][32]byte
}

// Audit prepares the audit that a stake table must pass before its certificates can get an operator slashed. Send the
// parts to the slasher's AUDITOR, in any order and from any account.
func Audit(c *committee.Committee) []AuditPart {
	var parts []AuditPart
	table := Table(c)
	for first := 0; first < c.N(); first += SegmentRows {
		part := AuditPart{Segment: first / SegmentRows, Table: table}
		var indexes []types.OperatorIndex
		for i := types.OperatorIndex(first); int(i) < min(first+SegmentRows, c.N()); i++ {
			member := c.Member(i)
			indexes, part.Rows = append(indexes, i), append(part.Rows, Row(i, &member))
		}
		part.Proof = proof(c, indexes)
		parts = append(parts, part)
	}
	return parts
}
