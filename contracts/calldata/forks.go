package calldata

import (
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxWeighed is the number of offenders for which the calldata of EquivocationSlasher.weigh is always smaller than
// 100 KiB.
const MaxWeighed = 256

// WeighCall holds the arguments of EquivocationSlasher.weigh.
type WeighCall struct {
	Case  bindings.CasesCase
	Vote  types.Hash
	Table bindings.StakeTableTable
	Rows  []bindings.StakeTableRow
	Proof [][32]byte
}

// Weigh prepares EquivocationSlasher.weigh, which counts offenders of a proven case against the quorum certificate
// whose vote has the given digest. Pass at most MaxWeighed offenders, in ascending order.
func Weigh(c bindings.CasesCase, vote types.Hash, table *committee.Committee, guilty []types.OperatorIndex) WeighCall {
	call := WeighCall{Case: c, Vote: vote, Table: Table(table), Proof: proof(table, guilty)}
	for _, i := range guilty {
		m := table.Member(i)
		call.Rows = append(call.Rows, Row(i, &m))
	}
	return call
}

// AdmitTableCall holds the arguments of TableAuditor.admitTable.
type AdmitTableCall struct {
	Root        bindings.BlockWords
	Certificate bindings.QuorumCertificate
	Table       types.Hash
}

// AdmitTable prepares TableAuditor.admitTable, which makes a stake table usable as evidence for the second epoch after
// a root. qc certifies the root, and signers is the table of the root's own epoch. named is the commitment in the root,
// or that of the next epoch's table if the root names none.
func AdmitTable(d types.Domain, signers *committee.Committee, root *types.Words, qc *types.QC,
	named types.Hash) (AdmitTableCall, error) {
	certificate, err := Certificate(signers, qc.Signers, qc.Sig, d.Digest(qc.Vote()))
	return AdmitTableCall{Words(root), certificate, named}, err
}
