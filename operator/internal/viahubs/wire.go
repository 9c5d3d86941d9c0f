package viahubs

import (
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	wireVersion = 1
	maxTxs      = 2048 // The transactions or hashes in one request.
	txHeader    = 8 + 4
	hashSize    = len(types.Hash{})
	maxProofs   = 32  // The proofs in one response.
	maxPath     = 192 // The hashes in one proof.
	proofSize   = 2*savoiardi.ChunkSize + maxPath*hashSize + 32
)

var (
	// protoSubmit passes transactions from a leaf to a hub. The response has one byte for each, which is 1 if the hub
	// holds the transaction or knows that it is final.
	protoSubmit = p2p.Protocol{Name: "leaf-submit", MaxRequest: 16 + batch.MaxBytes + maxTxs*txHeader,
		MaxResponse: maxTxs, Timeout: 2 * time.Second, Concurrent: 128, PerPeer: 4, Rate: 100}
	// protoLocate requests the heights of final transactions.
	protoLocate = p2p.Protocol{Name: "leaf-locate", MaxRequest: 16 + maxTxs*hashSize,
		MaxResponse: 32 + maxTxs*(1+8+2) + maxProofs*proofSize, Timeout: 2 * time.Second, Concurrent: 512, PerPeer: 32,
		Rate: 100}
)

func newWriter() *types.Writer {
	w := &types.Writer{}
	w.U8(wireVersion)
	return w
}

func newReader(b []byte) *types.Reader {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("unknown version %d", v)
	}
	return r
}

// Submission is the request in which a leaf passes transactions to a hub.
type Submission struct {
	Txs      []payload.Transaction
	Reserved bool
	Unread   types.Height // The first block that the leaf has not searched for all of Txs.
}

func (s *Submission) encode() []byte {
	w := newWriter()
	w.Option(s.Reserved)
	w.U64(uint64(s.Unread))
	w.U32(uint32(len(s.Txs)))
	for _, tx := range s.Txs {
		w.U64(uint64(tx.Namespace))
		w.Var(tx.Data)
	}
	return w.Bytes()
}

func decodeSubmission(b []byte) (*Submission, error) {
	r := newReader(b)
	s := &Submission{Reserved: r.Option(), Unread: types.Height(r.U64())}
	for range r.Count(maxTxs, txHeader) {
		s.Txs = append(s.Txs, payload.Transaction{Namespace: types.NamespaceID(r.U64()), Data: r.Var(batch.MaxBytes)})
	}
	return s, r.Finish()
}

// query is a request of protoLocate.
type query struct {
	prove  bool
	tip    types.Height // The leaf's newest block. The hub briefly waits for it, and proves nothing after it.
	hashes []types.Hash
}

func (q *query) encode() []byte {
	w := newWriter()
	w.Option(q.prove)
	w.U64(uint64(q.tip))
	w.U32(uint32(len(q.hashes)))
	for i := range q.hashes {
		w.Raw(q.hashes[i][:])
	}
	return w.Bytes()
}

func decodeQuery(b []byte) (*query, error) {
	r := newReader(b)
	q := &query{prove: r.Option(), tip: types.Height(r.U64())}
	for range r.Count(maxTxs, hashSize) {
		q.hashes = append(q.hashes, r.Hash())
	}
	return q, r.Finish()
}

// locations is the response to a query.
type locations struct {
	from, through types.Height   // The hub's index is complete for these heights.
	heights       []types.Height // One for each hash of the query. It is 0 if the transaction is not in the index.
	proofs        []inclusion
}

func (l *locations) encode() []byte {
	w := newWriter()
	w.U64(uint64(l.from))
	w.U64(uint64(l.through))
	for _, h := range l.heights {
		if w.Option(h > 0) {
			w.U64(uint64(h))
		}
	}
	w.U32(uint32(len(l.proofs)))
	for _, p := range l.proofs {
		w.U32(p.start)
		w.U32(uint32(len(p.txs)))
		for _, k := range p.txs {
			w.U16(uint16(k))
		}
		w.Var(p.proof.Head)
		w.Var(p.proof.Tail)
		w.U32(uint32(len(p.proof.Path)))
		for i := range p.proof.Path {
			w.Raw(p.proof.Path[i][:])
		}
	}
	return w.Bytes()
}

// decodeLocations decodes the response to a query with count hashes. Each is in at most one proof.
func decodeLocations(b []byte, count int) (*locations, error) {
	r := newReader(b)
	l := &locations{from: types.Height(r.U64()), through: types.Height(r.U64()), heights: make([]types.Height, count)}
	for i := range l.heights {
		if r.Option() {
			l.heights[i] = types.Height(r.U64())
		}
	}
	proven := make([]bool, count)
	for range r.Count(maxProofs, 1) {
		p := inclusion{start: r.U32()}
		for range r.Count(count, 2) {
			if k := int(r.U16()); k < count && !proven[k] {
				proven[k], p.txs = true, append(p.txs, k)
			} else {
				r.Fail("a proof names transaction %d of %d, or names it twice", k, count)
			}
		}
		if len(p.txs) == 0 {
			r.Fail("a proof names no transaction")
		}
		p.proof.Head, p.proof.Tail = r.Var(savoiardi.ChunkSize), r.Var(savoiardi.ChunkSize)
		for range r.Count(maxPath, hashSize) {
			p.proof.Path = append(p.proof.Path, r.Hash())
		}
		l.proofs = append(l.proofs, p)
	}
	return l, r.Finish()
}
