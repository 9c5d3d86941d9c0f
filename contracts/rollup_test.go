package contracts_test

import (
	"bytes"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	avs "github.com/espresso-avs/espresso/core/types"
)

// payloadProofs creates the proofs for one block's payload.
type payloadProofs struct {
	opening func(avs.NamespaceID) bindings.NamespacesOpening
	absence func(avs.NamespaceID) bindings.NamespacesAbsence
}

// addPayload adds a block with these transactions to the chain.
func (c *chain) addPayload(txs []payload.Transaction) (*avs.Words, payloadProofs) {
	c.w.t.Helper()
	raw, table, err := payload.Build(txs, 1<<22)
	must(c.w.t, err)
	return c.addRawPayload(raw, table)
}

// addRawPayload adds a block with any payload and namespace table to the chain.
func (c *chain) addRawPayload(raw []byte, table []avs.Namespace) (*avs.Words, payloadProofs) {
	t := c.w.t
	t.Helper()
	params, err := savoiardi.NewParams(c.table.Weights())
	must(t, err)
	encoder, err := savoiardi.NewEncoder(params)
	must(t, err)
	claim, err := encoder.Encode(raw, payload.HashTable(table), params.KeepNone())
	must(t, err)
	b := *c.fork().next()
	b.Header.Payload, b.Header.PayloadSize = claim.Commitment, claim.Size
	prove := func(id avs.NamespaceID) *payload.Proof {
		proof, err := payload.Prove(raw, table, params.Code, encoder.ShardRoots(), id)
		must(t, err)
		return proof
	}
	return c.add(b), payloadProofs{
		opening: func(id avs.NamespaceID) bindings.NamespacesOpening {
			out, err := calldata.Opening(table, params.Code, id, prove(id))
			must(t, err)
			return out
		},
		absence: func(id avs.NamespaceID) bindings.NamespacesAbsence {
			out, err := calldata.Absence(table, params.Code, prove(id))
			must(t, err)
			return out
		},
	}
}

func TestNamespaceReaderReturnsExactlyTheNamespace(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	_, tx, reader, err := bindings.DeployNamespaceReader(w.owner, w.client, w.lightClientAt, w.avsAt)
	w.sent("deploy reader", tx, err)
	txs := []payload.Transaction{{Namespace: 3, Data: bytes.Repeat([]byte{3}, 700)},
		{Namespace: 7, Data: bytes.Repeat([]byte{7}, 5000)}, {Namespace: 7, Data: []byte("last")},
		{Namespace: 9, Data: bytes.Repeat([]byte{9}, 90)}}
	block, proofs := c.addPayload(txs)
	tx, err = w.post(c.commit())
	w.sent("checkpoint", tx, err)
	below := calldata.Below(entryOf(t, w, block.Hash()).Uint64(), block, nil)
	statement := avs.Availability{Epoch: block.Slot.Epoch, Payload: block.Header.Payload}
	signers, sig := c.sign(c.table, statement)
	sound, err := calldata.Certificate(c.table, signers, sig, w.domain.Digest(statement))
	must(t, err)
	for _, id := range []avs.NamespaceID{3, 7, 9} {
		got, err := reader.Read(w.call(), calldata.Words(block), below, sound, proofs.opening(id), uint64(id))
		must(t, err)
		var want [][]byte
		for _, tx := range txs {
			if tx.Namespace == id {
				want = append(want, tx.Data)
			}
		}
		i := 0
		for data := range payload.Transactions(got, uint32(len(want))) {
			if !bytes.Equal(data, want[i]) {
				t.Errorf("namespace %d: transaction %d differs", id, i)
			}
			i++
		}
		if i != len(want) {
			t.Errorf("namespace %d: %d transactions, want %d", id, i, len(want))
		}
	}
	for want, spoil := range map[string]func(*bindings.NamespacesOpening){
		"WrongRow":           func(o *bindings.NamespacesOpening) { o.Row = big.NewInt(0) },
		"NotUnderCommitment": func(o *bindings.NamespacesOpening) { o.Covered[2000] ^= 1 },
		"WrongLength":        func(o *bindings.NamespacesOpening) { o.Path = append(o.Path, [32]byte{}) },
	} {
		o := proofs.opening(7)
		o.Covered = bytes.Clone(o.Covered)
		spoil(&o)
		_, err := reader.Read(w.call(), calldata.Words(block), below, sound, o, 7)
		if got := revertName(err); got != want {
			t.Errorf("reverted with %s, want %s", got, want)
		}
	}
	must(t, w.l1.Mine(delay))
	_, err = reader.Read(w.call(), calldata.Words(block), below, sound, proofs.opening(7), 7)
	w.wantRevert("TableExpired", nil, err)
}

// A certificate whose non-signers are recorded in the verifier needs the same weight as one that lists them.
func TestNamespaceReaderAcceptsRecordedNonSigners(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	_, tx, reader, err := bindings.DeployNamespaceReader(w.owner, w.client, w.lightClientAt, w.avsAt)
	w.sent("deploy reader", tx, err)
	at, err := w.light.VERIFIER(w.call())
	must(t, err)
	verifier, err := bindings.NewCertificateVerifier(at, w.client)
	must(t, err)
	block, proofs := c.addPayload([]payload.Transaction{{Namespace: 7, Data: []byte("seven")}})
	tx, err = w.post(c.commit())
	w.sent("checkpoint", tx, err)
	below := calldata.Below(entryOf(t, w, block.Hash()).Uint64(), block, nil)
	read := func(absent ...avs.OperatorIndex) ([]byte, error) {
		statement := avs.Availability{Epoch: block.Slot.Epoch, Payload: block.Header.Payload}
		signers, sig := c.sign(c.table, statement, absent...)
		sound, err := calldata.Certificate(c.table, signers, sig, w.domain.Digest(statement))
		must(t, err)
		short, parts := calldata.Split(c.table, sound)
		if _, err = reader.Read(w.call(), calldata.Words(block), below, short, proofs.opening(7), 7); err == nil {
			t.Error("the reader accepted a certificate whose non-signers are not recorded")
		}
		tx, err := verifier.Record(w.owner, parts[0].Table, parts[0].Rows, parts[0].Proof)
		w.sent("record the non-signers", tx, err)
		return reader.Read(w.call(), calldata.Words(block), below, short, proofs.opening(7), 7)
	}
	if got, err := read(0, 2); err != nil || !bytes.HasSuffix(got, []byte("seven")) {
		t.Errorf("with half of the stake: %q, %v", got, err)
	}
	_, err = read(0, 1, 2)
	w.wantRevert("QuorumMissing", nil, err)
}

func TestNamespaceReaderProvesAbsence(t *testing.T) {
	w, c := startedChain(t, 100)
	_, tx, reader, err := bindings.DeployNamespaceReader(w.owner, w.client, w.lightClientAt, w.avsAt)
	w.sent("deploy reader", tx, err)
	finalize := func(block *avs.Words) func(bindings.NamespacesAbsence, uint64) error {
		tx, err := w.post(c.commit())
		w.sent("checkpoint", tx, err)
		below := calldata.Below(entryOf(t, w, block.Hash()).Uint64(), block, nil)
		return func(proof bindings.NamespacesAbsence, id uint64) error {
			return reader.RequireAbsent(w.call(), calldata.Words(block), below, proof, id)
		}
	}
	block, proofs := c.addPayload([]payload.Transaction{
		{Namespace: 3, Data: []byte{3}}, {Namespace: 7, Data: []byte{7}}})
	requireAbsent, proof := finalize(block), proofs.absence(5)
	must(t, requireAbsent(proof, 5))
	w.wantRevert("NamespacePresent", nil, requireAbsent(proof, 7))
	proof.Table = proof.Table[:16] // Remove the row of namespace 7.
	w.wantRevert("NotUnderCommitment", nil, requireAbsent(proof, 7))
	empty := *c.fork().next()
	empty.Header.PayloadSize = 0
	must(t, finalize(c.add(empty))(bindings.NamespacesAbsence{}, 7))
}

// A rollup's state root needs attestations from more than two thirds of the attesters' stake, regardless of their
// number. They can retract it until withdrawals open.
func TestRollupAcceptsRootsByStake(t *testing.T) {
	w, c := startedChain(t, 500, 100, 100, 100)
	var operators []operator
	var named []common.Address
	for i := range avs.OperatorIndex(4) {
		operators = append(operators, c.operator(i))
		named = append(named, operators[i].From)
	}
	const delay = 10
	_, tx, rollup, err := bindings.DeployRollup(w.owner, w.client, w.avsAt, w.core.PermissionController, named,
		big.NewInt(delay), common.Address{})
	w.sent("deploy rollup", tx, err)
	right, wrong := crypto.Keccak256Hash([]byte("right")), crypto.Keccak256Hash([]byte("wrong"))
	root := func() common.Hash {
		r, err := rollup.Roots(w.call(), 5)
		must(t, err)
		return r.StateRoot
	}
	large := 0
	for i := range operators {
		if c.table.Member(avs.OperatorIndex(i)).Weight > c.table.Member(avs.OperatorIndex(large)).Weight {
			large = i
		}
	}
	for i, op := range operators {
		if i != large {
			tx, err = rollup.Attest(op.TransactOpts, op.From, 5, wrong)
			w.sent("attest", tx, err)
		}
	}
	if root() != (common.Hash{}) {
		t.Error("three operators of four with three eighths of the stake decided")
	}
	largest, other := operators[large], operators[(large+1)%4]
	tx, err = rollup.Attest(largest.TransactOpts, other.From, 5, right)
	w.wantRevert("NotAllowed", tx, err)
	tx, err = rollup.Attest(largest.TransactOpts, largest.From, 5, right)
	w.sent("attest", tx, err)
	tx, err = rollup.Attest(other.TransactOpts, other.From, 5, right)
	w.sent("change an attestation", tx, err)
	if root() != right {
		t.Error("six eighths of the stake did not decide")
	}
	tx, err = rollup.Withdraw(w.owner, new(big.Int), w.owner.From, 1, 5, nil, nil)
	w.wantRevert("NoExit", tx, err)
	tx, err = rollup.Attest(largest.TransactOpts, largest.From, 5, common.Hash{})
	w.sent("retract", tx, err)
	if root() != (common.Hash{}) {
		t.Error("the root is still accepted after its support was retracted")
	}
	tx, err = rollup.Attest(largest.TransactOpts, largest.From, 5, right)
	w.sent("attest again", tx, err)
	must(t, w.l1.Mine(delay))
	tx, err = rollup.Attest(largest.TransactOpts, largest.From, 5, common.Hash{})
	w.wantRevert("Settled", tx, err)
	tx, err = rollup.Prove(w.owner, 5, wrong, nil)
	w.wantRevert("NotProven", tx, err)
}
