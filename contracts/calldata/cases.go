package calldata

import (
	"fmt"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxSlashed is the maximum number of operators that one call of EquivocationSlasher.execute slashes. The contract
// calls it CHUNK.
const MaxSlashed = 25

// Certificate converts an aggregate signature of digest to a contract certificate, with the non-signers and their
// multiproof. It returns an error if the signers' keys cannot be aggregated, for example if one is not in the table.
func Certificate(table *committee.Committee, signers types.Bitmap, sig types.Signature,
	digest types.Hash) (bindings.QuorumCertificate, error) {
	key, err := table.AggregateKey(signers)
	if err != nil {
		return bindings.QuorumCertificate{}, fmt.Errorf("aggregate the signers' keys: %w", err)
	}
	rows, indexes := nonSigners(table, signers)
	return bindings.QuorumCertificate{
		Table: Table(table), NonSigners: rows, Proof: proof(table, indexes), Sigma: G1(sig), Key: G2(key.G2()),
		Roots: Hint(digest),
	}, nil
}

// CertificatesCall holds the arguments of EquivocationSlasher.proveCertificates.
type CertificatesCall struct {
	Slot                       bindings.Slot
	A, B                       bindings.OffencesVoteBody
	CertificateA, CertificateB bindings.QuorumCertificate
}

// TwoCertificates prepares EquivocationSlasher.proveCertificates from two conflicting certificates for one slot, in
// either order. Only one must be a quorum. Operators that signed both have voted twice (offense E1).
func TwoCertificates(d types.Domain, table *committee.Committee, a, b *types.QC) (CertificatesCall, error) {
	if d.Digest(a.Vote()).Compare(d.Digest(b.Vote())) > 0 {
		a, b = b, a
	}
	if w, err := table.Weight(a.Signers); err == nil && w < table.Quorum() {
		a, b = b, a // The quorum must be first.
	}
	certA, err := Certificate(table, a.Signers, a.Sig, d.Digest(a.Vote()))
	if err != nil {
		return CertificatesCall{}, err
	}
	certB, err := Certificate(table, b.Signers, b.Sig, d.Digest(b.Vote()))
	if err != nil {
		return CertificatesCall{}, err
	}
	return CertificatesCall{Slot(a.Slot), VoteBody(a.Vote()), VoteBody(b.Vote()), certA, certB}, nil
}

// LyingCertificatesCall holds the arguments of EquivocationSlasher.proveLyingCertificates.
type LyingCertificatesCall struct {
	Slot               bindings.Slot
	Vote               bindings.OffencesVoteBody
	Timeout            bindings.OffencesTimeoutBody
	Certificate, Group bindings.QuorumCertificate
}

// LyingCertificates prepares EquivocationSlasher.proveLyingCertificates, which shows that signers of qc understated
// their highest known quorum certificate in the timeout t (offense E3). The operators in group have signed t as part of
// a timeout certificate, and sig is their aggregate signature.
func LyingCertificates(d types.Domain, table *committee.Committee, qc *types.QC, t types.Timeout, group types.Bitmap,
	sig types.Signature) (LyingCertificatesCall, error) {
	cert, err := Certificate(table, qc.Signers, qc.Sig, d.Digest(qc.Vote()))
	if err != nil {
		return LyingCertificatesCall{}, err
	}
	lie, err := Certificate(table, group, sig, d.Digest(t))
	if err != nil {
		return LyingCertificatesCall{}, err
	}
	return LyingCertificatesCall{Slot(qc.Slot), VoteBody(qc.Vote()), TimeoutBody(t), cert, lie}, nil
}

// Final prepares one of the two conflicting blocks for EquivocationSlasher.proveFork, from the block's finality proof.
// Only the contracts of version 0.4.0 and earlier need it.
func Final(d types.Domain, table *committee.Committee, c *types.Checkpoint) (bindings.CasesFinal, error) {
	call, err := Checkpoint(d, table, c)
	if err != nil {
		return bindings.CasesFinal{}, err
	}
	return bindings.CasesFinal{Child: call.Child, Parent: call.Parent, Certificate: call.Certificate,
		Path: [][32]byte{}}, nil
}

// FinalBelow is like Final, but proves an ancestor of the finalized block, given by its height and hash. The path is a
// types.TreeProof in the tree of all blocks before the checkpoint's parent.
func FinalBelow(d types.Domain, table *committee.Committee, c *types.Checkpoint, height types.Height, block types.Hash,
	path []types.Hash) (bindings.CasesFinal, error) {
	f, err := Final(d, table, c)
	f.Height, f.BlockHash = uint64(height), block
	f.Path = hashes(path)
	return f, err
}

// ExecuteCall holds the arguments of EquivocationSlasher.execute.
type ExecuteCall struct {
	Case  bindings.CasesCase
	Table bindings.StakeTableTable
	Rows  []bindings.StakeTableRow
	Proof [][32]byte
	Keys  []bindings.G2Point
}

// Execute prepares EquivocationSlasher.execute, which slashes up to MaxSlashed offenders of a case, that is, a proven
// offense of several operators. The offenders must be in ascending order.
func Execute(c bindings.CasesCase, table *committee.Committee, guilty []types.OperatorIndex) ExecuteCall {
	call := ExecuteCall{Case: c, Table: Table(table), Proof: proof(table, guilty)}
	for _, i := range guilty {
		m := table.Member(i)
		call.Rows = append(call.Rows, Row(i, &m))
		call.Keys = append(call.Keys, G2(m.Key.G2()))
	}
	return call
}

// Guilty returns the stake table indexes of the operators that a proven offense convicts, in ascending order.
func Guilty(c bindings.CasesCase) (out []types.OperatorIndex) {
	for w, word := range c.Guilty {
		for bit := range 256 {
			if word.Bit(bit) == 1 {
				out = append(out, types.OperatorIndex(256*w+bit))
			}
		}
	}
	return out
}

// Group converts one group of a timeout certificate for an endorsement in EquivocationSlasher.proveFallbackFork.
func Group(d types.Domain, table *committee.Committee, t types.Timeout, signers types.Bitmap,
	sig types.Signature) (bindings.CasesGroup, error) {
	weight, err := table.Weight(signers)
	if err != nil {
		return bindings.CasesGroup{}, fmt.Errorf("add the signers' weights: %w", err)
	}
	cert, err := Certificate(table, signers, sig, d.Digest(t))
	return bindings.CasesGroup{High: Rank(t.High), Weight: uint64(weight), Certificate: cert}, err
}
