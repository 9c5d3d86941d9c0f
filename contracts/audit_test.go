package contracts_test

import (
	"math/big"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/core/vm"
	"github.com/ethereum/go-ethereum/core/vm/program"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
)

// The values of TableAuditor.Verdict.
const (
	auditIncomplete = iota
	auditPassed
	auditWrongSums
)

func (w *fixture) auditorAt() common.Address {
	w.t.Helper()
	at, err := w.slasher.AUDITOR(w.call())
	must(w.t, err)
	return at
}

func (w *fixture) auditor() *bindings.TableAuditor {
	w.t.Helper()
	auditor, err := bindings.NewTableAuditor(w.auditorAt(), w.client)
	must(w.t, err)
	return auditor
}

// audit sends parts of an audit, and fails the test unless their table then has this verdict.
func (w *fixture) audit(want uint8, parts ...calldata.AuditPart) {
	w.t.Helper()
	for _, p := range parts {
		tx, err := w.auditor().Audit(w.owner, p.Table, p.Rows, p.Proof)
		w.sent("audit", tx, err)
	}
	if got, err := w.auditor().Verdict(w.call(), commitmentOf(parts[0].Table)); err != nil || got != want {
		w.t.Fatalf("verdict %d, %v, want %d", got, err, want)
	}
}

func commitmentOf(t bindings.StakeTableTable) avs.Hash {
	word := func(n *big.Int) []byte { return common.BigToHash(n).Bytes() }
	return avs.Keccak(t.Root[:], word(big.NewInt(int64(t.N))), word(new(big.Int).SetUint64(t.Total)), word(t.Key.X),
		word(t.Key.Y))
}

// markRegistered writes the keys of a table into the storage of the real KeyRegistrar, because thousands of real
// registrations would take too long. It briefly upgrades the registrar to code that sets the slots in its calldata.
func (w *fixture) markRegistered(table *committee.Committee) {
	w.t.Helper()
	const globalKeyRegistry = 2 // The storage slot of the mapping.
	p, loop := program.New().Op(vm.CALLDATASIZE).Jumpdest()
	p.Push(32).Op(vm.SWAP1, vm.SUB).Push(1).Op(vm.DUP2, vm.CALLDATALOAD, vm.SSTORE, vm.DUP1).Push(loop).Op(vm.JUMPI)
	writer, original := w.deployRaw(w.t, p.Bytes()), w.slot(w.core.KeyRegistrar, implementationSlot)
	admin, err := bindings.NewProxyAdmin(w.slot(w.core.KeyRegistrar, adminSlot), w.client)
	must(w.t, err)
	for chunk := range slices.Chunk(table.Members(), 128) { // More new slots exceed the gas cap under Amsterdam.
		var slots []byte
		for _, m := range chunk {
			key := m.Key.G1()
			slot := crypto.Keccak256(crypto.Keccak256(key[:]), common.Hash{31: globalKeyRegistry}.Bytes())
			slots = append(slots, slot...)
		}
		tx, err := admin.UpgradeAndCall(w.owner, w.core.KeyRegistrar, writer, slots)
		w.sent("mark keys as registered", tx, err)
	}
	tx, err := admin.UpgradeAndCall(w.owner, w.core.KeyRegistrar, original, nil)
	w.sent("restore the registrar", tx, err)
}

// proveForged submits two certificates that one key has signed alone, for a table that names it as its aggregate key.
func (w *fixture) proveForged(rows *committee.Committee, table bindings.StakeTableTable, key *bls.SecretKey,
	a, b avs.QC) (*types.Transaction, error) {
	w.t.Helper()
	forge := func(qc avs.QC) bindings.QuorumCertificate {
		digest := w.domain.Digest(qc.Vote())
		c, err := calldata.Certificate(rows, qc.Signers, key.Sign(digest), digest)
		must(w.t, err)
		c.Table, c.Key = table, calldata.G2(key.Public().G2())
		return c
	}
	return w.slasher.ProveCertificates(w.owner, calldata.Slot(a.Slot), calldata.VoteBody(a.Vote()),
		calldata.VoteBody(b.Vote()), forge(a), forge(b))
}

// A quorum certifies a table with the true rows, but with an aggregate key of its own choice. That key alone can then
// sign certificates that name every row as a signer.
func TestSlasherSparesHonestOperatorInFalseTable(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	const honest = 3
	key, part := secretOf(t, "false aggregate key"), calldata.Audit(c.table)[0]
	part.Table.Key = calldata.G1(key.Public().G1())
	c.to(params.Root(0) - 1)
	c.nextWith(func(b *avs.Words) { b.Header.NextTable = commitmentOf(part.Table) })
	tx, err := w.post(c.at(params.Root(0), honest))
	w.sent("root with a false table", tx, err)

	c.later[2] = c.table
	a, b := c.conflict(2)
	tx, err = w.proveForged(c.table, part.Table, key, a.Cert, b.Cert)
	fork := w.escalated(w.proven(w.sent("two certificates", tx, err)))
	call := calldata.Execute(fork, c.table, []avs.OperatorIndex{honest})
	for range 2 { // The first attempt is before the audit.
		tx, err = w.slasher.Execute(w.owner, call.Case, part.Table, call.Rows, call.Proof, call.Keys)
		w.wantRevert("TableNotAudited", tx, err)
		tx, err = w.slasher.ClaimCase(w.owner, call.Case, w.owner.From, avs.Hash{})
		w.wantRevert("TableNotAudited", tx, err)
		w.audit(auditWrongSums, part)
	}

	// The false table does not shield an offender from its own signatures.
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(0), a.Cert.Slot))
	w.sent("two votes in the false table's epoch", tx, err)
	w.wantMagnitudes(c.operator(0), 4.5e17)
	w.wantMagnitudes(c.operator(honest), 5e17)
}

func TestAuditorNeedsEveryRowOnceWithAProvenKey(t *testing.T) {
	l := newLargeChain(t, options(1, 0, delay), calldata.SegmentRows+3, 1)
	w, parts := l.w, calldata.Audit(l.large)
	last := parts[1]
	tx, err := w.auditor().Audit(w.owner, last.Table, last.Rows, last.Proof)
	w.wantRevert("KeyNotProven", tx, err)
	w.markRegistered(l.large)

	partial := [][]avs.OperatorIndex{{1024, 1025}, {1025, 1026}, {1024, 1026}, {0, 1023}, {1023, 1024, 1026}}
	for _, rows := range partial {
		some := calldata.Execute(bindings.CasesCase{}, l.large, rows)
		tx, err = w.auditor().Audit(w.owner, some.Table, some.Rows, some.Proof)
		w.wantRevert("NotASegment", tx, err)
	}
	tx, err = w.auditor().Audit(w.owner, last.Table, lighter(last.Rows), last.Proof)
	w.wantRevert("InvalidMultiproof", tx, err)
	w.audit(auditIncomplete, last, last)
	w.audit(auditPassed, parts[0], last)

	heavier := calldata.Audit(l.table)[0]
	heavier.Table.Total++
	w.audit(auditWrongSums, heavier)
}

func TestLinkedSlasherOnlyUsesTheRealCaseVerifier(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	link := func(verifier common.Address) {
		var err error
		w.slasher, err = bindings.NewEquivocationSlasher(w.deployCode(bindings.LinkedSlasherMetaData, "", w.avsAt,
			w.core.AllocationManager, w.core.DelegationManager, w.lightClientAt, w.treasuryAt, big.NewInt(share),
			verifier), w.client)
		must(t, err)
	}
	link(w.treasuryAt)
	a, b := c.conflict(0)
	tx, err := w.proveCertificates(c, a.Cert, b.Cert)
	w.wantRevert("WrongCaseVerifier", tx, err)
	link(w.deployCode(bindings.CaseVerifierMetaData, ""))
	c.provenFork(0)
}
