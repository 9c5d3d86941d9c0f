package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func (s *Server) checkpoint(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	return s.finality(r.Context(), b)
}

// ancestry proves that a block is an ancestor of a later one. LightClient.verifyBlock on Ethereum needs this for a
// block whose own finality proof was not posted there.
func (s *Server) ancestry(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	above, err := number(r, "anchor")
	if err != nil {
		return nil, err
	}
	if types.Height(above) <= b.Height {
		return nil, badRequest("Use a later block as the anchor, for example the latest one.",
			"height %d is not below %d", b.Height, above)
	}
	anchor, err := s.decidedBlock(r.Context(), types.Height(above))
	if err != nil {
		return nil, err
	}
	path, err := s.node.Path(r.Context(), b.Height, anchor.Height)
	if err != nil {
		return nil, err
	}
	return schema.Ancestry{Height: uint64(b.Height), Hash: schema.BlockHash(b.Hash()),
		Anchor: schema.NewHeader(&anchor.Words), Path: append([]types.Hash{}, path...)}, nil
}

// resumption returns the statement that a quorum of the current stake must sign to restart an expired light client.
func (s *Server) resumption(r *http.Request) (any, error) {
	got, err := s.node.Resumption(r.Context())
	if err != nil {
		return nil, err
	}
	return schema.NewResumption(got.Statement, got.Signatures), nil
}

func (s *Server) namespace(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	read, err := s.namespaceReader(r)
	if err != nil {
		return nil, err
	}
	return read(r.Context(), b)
}

// namespaceReader parses a request for a namespace with its proof, and returns the function that builds the response
// for a block. That function must run in inHeavySlot.
func (s *Server) namespaceReader(r *http.Request) (func(context.Context, *types.Block) (*schema.NamespaceData, error),
	error) {
	ns, err := namespaceOf(r)
	if err != nil {
		return nil, err
	}
	wait, err := queryFlag(r, "wait", false)
	if err != nil {
		return nil, err
	}
	listed, err := queryFlag(r, "transactions", true)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, b *types.Block) (*schema.NamespaceData, error) {
		if wait {
			if err := s.sound.checkNamespace(ctx, b, ns); err != nil {
				return nil, err
			}
		}
		data, err := s.namespaceData(ctx, b, ns, true)
		if err == nil && !listed { // The proof contains the same bytes.
			data.Transactions, data.Hashes = []schema.Transaction{}, []schema.TxHash{}
		}
		return data, err
	}, nil
}

// namespaceData returns a namespace's transactions in a block. If prove is true, it includes everything that is needed
// to verify them.
func (s *Server) namespaceData(ctx context.Context, b *types.Block, ns types.NamespaceID,
	prove bool) (*schema.NamespaceData, error) {
	b, err := WithTable(ctx, s.node, b)
	if err != nil {
		return nil, err
	}
	out := &schema.NamespaceData{Transactions: []schema.Transaction{}, Hashes: []schema.TxHash{}}
	proof, err := s.node.Prove(ctx, b.Height, ns)
	switch {
	case errors.Is(err, ErrBadEncoding) && prove:
		out.Proof, err = s.badEncodingProof(ctx, b, ns)
		return out, err
	case errors.Is(err, ErrBadEncoding):
		return out, nil // an incorrectly encoded payload counts as empty
	case err != nil:
		return nil, err
	}
	for data := range payload.Of(b.Namespaces, ns, proof.Data) {
		tx := payload.Transaction{Namespace: ns, Data: data}
		out.Transactions = append(out.Transactions, schema.NewTransaction(tx))
		out.Hashes = append(out.Hashes, schema.TxHash(tx.Hash()))
	}
	if !prove {
		return out, nil
	}
	final, err := s.finality(ctx, b)
	if err != nil {
		return nil, err
	}
	sound, err := s.node.Soundness(ctx, b.Slot.Epoch, b.Header.Payload)
	if err != nil {
		return nil, err
	}
	out.Proof = &schema.NamespaceProof{Height: uint64(b.Height), Namespace: uint64(ns), Finality: *final,
		Table: schema.NewNamespaces(b.Namespaces),
		Proof: payload.EncodeProof(proof), Soundness: schema.NewSoundness(sound)}
	return out, nil
}

// badEncodingProof proves that a block counts as empty because its payload was encoded incorrectly. It returns nil if
// this node has no such proof.
func (s *Server) badEncodingProof(ctx context.Context, b *types.Block,
	ns types.NamespaceID) (*schema.NamespaceProof, error) {
	bad, err := s.node.BadEncoding(ctx, b.Slot.Epoch, b.Header.Payload)
	if err != nil || bad == nil {
		return nil, err
	}
	final, err := s.finality(ctx, b)
	if err != nil {
		return nil, err
	}
	return &schema.NamespaceProof{Height: uint64(b.Height), Namespace: uint64(ns), Finality: *final,
		Table: schema.NewNamespaces(b.Namespaces), Proof: []byte{},
		BadEncoding: bad}, nil
}

func (s *Server) transaction(r *http.Request) (any, error)        { return s.transactionData(r, true) }
func (s *Server) transactionNoProof(r *http.Request) (any, error) { return s.transactionData(r, false) }

func (s *Server) transactionData(r *http.Request, prove bool) (any, error) {
	hash, err := txHashOf(r)
	if err != nil {
		return nil, err
	}
	place, err := s.node.Transaction(r.Context(), hash)
	if errors.Is(err, ErrNotFound) {
		return nil, notFound("It may still be pending, or may never have been submitted. Retry later, or submit it "+
			"again, which is safe.",
			"no decided transaction %s", schema.TxHash(hash))
	}
	if err != nil {
		return nil, err
	}
	b, err := s.decidedBlock(r.Context(), place.Height)
	if err != nil {
		return nil, err
	}
	data, err := s.namespaceData(r.Context(), b, place.Namespace, prove)
	if err != nil {
		return nil, err
	}
	if place.Index < 0 || place.Index >= len(data.Transactions) || data.Hashes[place.Index] != schema.TxHash(hash) {
		return nil, errors.New("the transaction index does not match the block")
	}
	return schema.TransactionData{Transaction: data.Transactions[place.Index], Hash: schema.TxHash(hash),
		Index:     uint64(place.Index),
		BlockHash: schema.BlockHash(b.Hash()), BlockHeight: uint64(b.Height), Proof: data.Proof}, nil
}
