package batches

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// receivedBatch delivers a batch from author to a node, and returns a certificate by the given signers.
func (cl *cluster) receivedBatch(to *replica, author types.OperatorIndex, txs []payload.Transaction,
	signers ...types.OperatorIndex) (hashes []types.Hash, cert []byte) {
	cl.t.Helper()
	b, err := makeBatch(batch.Author{Operator: author}, 1, txs)
	must(cl.t, err)
	_, err = to.x.Serve(cl.t.Context(), Disperse, address(author), b.Encode())
	must(cl.t, err)
	c := &types.AvailabilityCert{Payload: b.Digest(), Signers: types.NewBitmap(0, 1, 2)}
	var sigs []types.Signature
	for _, i := range signers {
		sigs = append(sigs, cl.nodes[i].key.Sign(domain.Digest(batch.Statement(0, c.Payload))))
	}
	c.Sig, err = to.Aggregate(sigs)
	must(cl.t, err)
	return b.Hashes(), batch.EncodeCertificate(c)
}

// numbered returns n distinct transactions.
func numbered(from, n int) (txs []payload.Transaction) {
	for i := range n {
		txs = append(txs, tx(1, fmt.Sprint(from+i)))
	}
	return txs
}

// A node only verifies a batch's certificate when it puts the batch into its own proposal, and then verifies all such
// certificates in one multi-pairing.
func TestCertificatesAreVerifiedLazily(t *testing.T) {
	w := newCluster(t, 4)
	a := w.nodes[3]
	var txs []types.Hash
	for author := range types.OperatorIndex(3) {
		hashes, cert := w.receivedBatch(a, author, numbered(int(author), 1), 0, 1, 2)
		_, err := a.x.Serve(t.Context(), Announce, address(author), cert)
		must(t, err)
		txs = append(txs, hashes...)
	}
	must(t, a.x.NoteDecided(types.Hash{1}, txs[:1]))
	if _, certified, _ := a.x.Size(); certified != 2 || a.checks != 0 {
		t.Errorf("%d certificates wait, %d checks", certified, a.checks)
	}
	r, _, err := a.x.Propose(nil, 1<<20)
	if err != nil || r == nil || len(r.Txs) != 2 || a.checks != 1 {
		t.Errorf("proposed %+v, %v with %d checks", r, err, a.checks)
	}
	if got, err := a.x.Waiting(9); len(got) != 2 || err != nil || a.checks != 1 || !a.x.HasCertified(txs[2]) ||
		a.x.HasCertified(txs[0]) {
		t.Errorf("%v wait, %v, %d checks", got, err, a.checks)
	}
}

// An invalid certificate is detected when this node needs it. Its author is reported, other certificates are
// unaffected, and a valid one for the same batch is still accepted.
func TestInvalidCertificateReportsAuthor(t *testing.T) {
	w := newCluster(t, 4)
	a := w.nodes[3]
	good, cert := w.receivedBatch(a, 0, numbered(0, 1), 0, 1, 2)
	_, err := a.x.Serve(t.Context(), Announce, address(0), cert)
	must(t, err)
	late, forged := w.receivedBatch(a, 1, numbered(1, 1), 0, 1)
	_, err = a.x.Serve(t.Context(), Announce, address(1), forged)
	must(t, err)
	if a.x.HasCertified(late[0]) {
		t.Error("a bad certificate makes its transaction a duplicate")
	}
	_, err = a.x.Serve(t.Context(), Announce, address(1), forged)
	must(t, err)
	r, _, err := a.x.Propose(nil, 1<<20)
	if err != nil || r == nil || !slices.Equal(r.Txs, good) || !slices.Equal(a.blamed, []types.OperatorIndex{1, 1}) {
		t.Errorf("proposed %+v, %v; blamed %v", r, err, a.blamed)
	}
	_, cert = w.receivedBatch(a, 1, numbered(1, 1), 0, 1, 2)
	_, err = a.x.Serve(t.Context(), Announce, address(2), cert)
	must(t, err)
	if got, err := a.x.Waiting(9); !slices.Equal(got, slices.Concat(good, late)) || err != nil {
		t.Errorf("%v wait, %v", got, err)
	}
}

// A batch can contain a transaction that was finalized so long ago that only the index has it.
func TestProposeSkipsIndexedTransactions(t *testing.T) {
	w := newCluster(t, 4)
	a := w.nodes[3]
	txs := numbered(0, 3)
	a.decided[txs[1].Hash()] = true
	hashes, cert := w.receivedBatch(a, 0, txs, 0, 1, 2)
	_, err := a.x.Serve(t.Context(), Announce, address(0), cert)
	must(t, err)
	r, _, err := a.x.Propose(nil, 1<<20)
	if err != nil || r == nil || !slices.Equal(r.Txs, []types.Hash{hashes[0], hashes[2]}) {
		t.Errorf("proposed %+v, %v", r, err)
	}
}
