package rolebench

import (
	"encoding/binary"
	"slices"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// The load is 1.02 MB/s at the modeled block time. The number of batches is the highest that hubs can reach.
const (
	batchesPerBlock = 28
	txsPerBatch     = 4
	txBytes         = 4096
	authors         = 8
)

// sentBatch is a batch that waits for the node's signature.
type sentBatch struct {
	*batch.Batch
	certificate []byte
}

// addBatch creates the next batch. A hub gets it in pieces, and a leaf only gets its share of the payload.
func (d *driver) addBatch() {
	d.batches++
	txs := make([]payload.Transaction, txsPerBatch)
	for i := range txs {
		txs[i].Namespace = types.NamespaceID(1 + i)
		for range txBytes / 8 {
			txs[i].Data = binary.BigEndian.AppendUint64(txs[i].Data, d.random.Uint64())
		}
	}
	own, isHub := slices.BinarySearch(d.hubs.All(), d.self)
	author := batch.Author{Operator: types.OperatorIndex((own + 1 + int(d.batches%authors)) % len(d.hubs.All()))}
	b, err := batch.MakeHashed(types.ProtocolHubs, author, d.batches, txs, payload.Hashes(txs))
	must(d.t, err)
	if isHub {
		d.sendPieces(b, types.OperatorIndex(own))
	} else {
		d.certified = append(d.certified, b)
	}
}

// sendPieces sends the node what the author and the forwarders would send it in the first round. own is the node's
// position among the hubs.
func (d *driver) sendPieces(b *batch.Batch, own types.OperatorIndex) {
	all, encoded := d.hubs.All(), b.Encode()
	others := d.shuffled(0, types.OperatorIndex(len(all)), b.Author.Operator)
	stakes := twohop.Stakes{Weights: d.holders.Weights(), Quorum: d.holders.Quorum(), Hubs: true}
	plan := twohop.NewPlan(stakes, others, len(encoded))
	pieces, err := twohop.Encode(b.Author, b.Digest(), encoded, plan)
	must(d.t, err)
	d.mu.Lock()
	d.sent[pieces.Header.ID()] = sentBatch{b, d.batchCertificate(b, own)}
	d.mu.Unlock()
	request, class := twohop.Message{Kind: twohop.KindRequest, Header: pieces.Header}, p2p.ClassBatch
	if at := slices.Index(plan.First, own); at >= 0 {
		request.Piece, class = pieces.Piece(at), p2p.ClassPiece
	}
	d.send(all[b.Author.Operator], class, request.Encode())
	for _, at := range d.random.Perm(len(plan.First)) {
		if forwarder := plan.First[at]; forwarder != own {
			piece := twohop.Message{Kind: twohop.KindPiece, ID: pieces.Header.ID(), Piece: pieces.Piece(at)}
			d.send(all[forwarder], p2p.ClassPiece, piece.Encode())
		}
	}
}

// batchCertificate returns the encoded certificate of a random quorum of the other hubs.
func (d *driver) batchCertificate(b *batch.Batch, own types.OperatorIndex) []byte {
	positions := d.shuffled(0, types.OperatorIndex(d.holders.N()), own)[:d.holders.Quorum()]
	var signers []types.OperatorIndex
	for _, at := range positions {
		signers = append(signers, d.hubs.All()[at])
	}
	return batch.EncodeCertificate(&types.AvailabilityCert{Payload: b.Digest(), Signers: types.NewBitmap(positions...),
		Sig: d.aggregator(batch.Statement(0, b.Digest()))(signers...).Sig})
}

// certifyBatch announces the certificate of a batch that the node has signed. The caller must hold mu.
func (d *driver) certifyBatch(id types.Hash) {
	if b, ok := d.sent[id]; ok {
		delete(d.sent, id)
		d.certified = append(d.certified, b.Batch)
		announcement := twohop.Message{Kind: twohop.KindCertificate, Certificate: b.certificate}
		d.send(d.hubs.All()[b.Author.Operator], p2p.ClassBatch, announcement.Encode())
	}
}

// takeCertified returns the batches that the next leader may propose, and the references to them.
func (d *driver) takeCertified() (list []*batch.Batch, refs []batch.Ref) {
	d.mu.Lock()
	defer d.mu.Unlock()
	list, d.certified = d.certified, nil
	for _, b := range list {
		refs = append(refs, batch.Ref{Digest: b.Digest()})
	}
	return list, refs
}

// dropProposed removes the batches that the note of the node's own proposal references.
func (d *driver) dropProposed(encoded []byte) {
	note, err := batch.DecodeNote(encoded)
	must(d.t, err)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.certified = slices.DeleteFunc(d.certified, func(b *batch.Batch) bool {
		return slices.ContainsFunc(note.Refs, func(r batch.Ref) bool { return r.Digest == b.Digest() })
	})
}
