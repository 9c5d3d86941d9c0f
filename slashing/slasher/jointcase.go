package slasher

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// jointCase holds what is needed to submit evidence against several operators. The contract first verifies the two
// conflicting certificates, then escalates the offense if it is a fork, and finally slashes the offenders in batches.
type jointCase struct {
	id     types.Hash
	table  *namedTable
	abi    *abi.ABI
	proof  bindings.CasesCase // The record of the offense that the contract stores once the certificates are proven.
	guilty types.Bitmap
	allies types.Bitmap // The offenders that are weighed together with guilty, including those.
	fork   bool
	vote   types.Hash // The digest of the vote in the quorum certificate.

	// These fields are zero if another account has proven the certificates.
	j      *evidence.Joint
	domain types.Domain
	tables tableFunc
}

// newJointCase prepares evidence that has been verified with table.
func newJointCase(d types.Domain, tables tableFunc, table *namedTable, j *evidence.Joint) (*jointCase, error) {
	contract, err := bindings.EquivocationSlasherMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the slasher contract's ABI: %w", err)
	}
	words := make([]*big.Int, (table.N()+255)/256)
	for i := range words {
		words[i] = new(big.Int)
	}
	for i := range j.Guilty().All() {
		words[i/256].SetBit(words[i/256], int(i%256), 1)
	}
	t := &jointCase{
		id: j.ID(d), table: table, abi: contract, guilty: j.Guilty(), allies: j.Guilty(),
		fork: j.Kind() == evidence.Fork, j: j, domain: d, tables: tables,
		proof: bindings.CasesCase{
			Kind: uint8(j.Offence()), Slot: calldata.Slot(j.Ordinary().Slot()),
			DigestA: d.Digest(j.A.Statement), DigestB: d.Digest(j.B.Statement),
			Table: table.Commitment(), Signatures: signaturesOf(&j.A, &j.B), Guilty: words,
		},
	}
	if votes := j.QuorumVotes(d, table.Committee); len(votes) > 0 {
		t.vote = votes[0]
	}
	return t, nil
}

// openJoint finds the stake table of stored evidence, and prepares the evidence.
func (s *Slasher) openJoint(ctx context.Context, j *evidence.Joint) (*jointCase, error) {
	table, err := s.tables.ofJoint(ctx, j)
	if err != nil {
		return nil, err
	}
	return newJointCase(s.d.Domain, s.tables.besides(ctx, table.Committee), table, j)
}

// executedCase returns the contract's record of the offense to slash for.
func (j *jointCase) executedCase() bindings.CasesCase {
	c := j.proof
	if j.fork {
		c.Kind, c.Slot = calldata.KindFork, bindings.Slot{Epoch: c.Slot.Epoch}
	}
	return c
}

// evidenceID returns the ID with which the contract records that it has slashed an operator for this case.
func (j *jointCase) evidenceID(operator types.Address) types.Hash {
	if j.fork {
		return calldata.EvidenceID(calldata.KindFork, operator, types.Slot{Epoch: j.table.Epoch()})
	}
	return calldata.EvidenceID(j.proof.Kind, operator, j.j.Slot())
}

// needsAuditor reports whether only a contract with an auditor accepts the evidence. Earlier ones need two quorums for
// a double vote, and do not know elected lanes.
func (j *jointCase) needsAuditor() bool {
	return j.j.NamesLanes() ||
		j.j.Offence() == evidence.TwoVotes && len(j.j.QuorumVotes(j.domain, j.table.Committee)) < 2
}

// caseID returns the key under which the contract stores its record of an offense, which is keccak256(abi.encode(c)).
func (j *jointCase) caseID(c bindings.CasesCase) (types.Hash, error) {
	packed, err := j.abi.Methods["claimCase"].Inputs[:1].Pack(c)
	if err != nil {
		return types.Hash{}, fmt.Errorf("encode case: %w", err)
	}
	return types.Hash(crypto.Keccak256Hash(packed)), nil
}
