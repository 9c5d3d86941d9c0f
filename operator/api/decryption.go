package api

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// These constants limit the work of one search for a key.
const (
	maxKeySearchBytes = 128 << 20 // The total size of the payloads that are read.
	maxKeyCandidates  = 64        // The key transactions that are verified.
)

// decryption reports whether a final transaction is still encrypted. It finds the key as any reader would, so full
// nodes give the same result as operators.
func (s *Server) decryption(r *http.Request) (any, error) {
	ctx := r.Context()
	found, err := s.transactionData(r, false)
	if err != nil {
		return nil, err
	}
	data, ok := found.(schema.TransactionData)
	if !ok {
		return nil, errors.New("unexpected type of transaction data")
	}
	if !encrypted.IsCiphertext(data.Transaction.Payload) {
		return decryptionState(schema.DecryptionPlain), nil
	}
	b, err := s.decidedBlock(ctx, types.Height(data.BlockHeight))
	if err != nil {
		return nil, err
	}
	public, err := s.publicKey(ctx, b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	scope := encrypted.Scope{Separator: s.node.Status().Domain.Separator(),
		Namespace: types.NamespaceID(data.Transaction.Namespace)}
	search := keySearch{server: s, block: b, namespace: scope.Namespace, reader: encrypted.NewReader(scope)}
	search.id, _ = encrypted.Identify(scope, b.Slot.Epoch, data.Transaction.Payload) // The reader reports the error.
	if done := search.reader.Next(b.Height, public, [][]byte{data.Transaction.Payload}); len(done) > 0 {
		return search.result(done[0].Transactions[0], b), nil
	}
	return search.run(ctx)
}

func decryptionState(state string) *schema.Decryption {
	return &schema.Decryption{State: state, Plaintext: []byte{}}
}

// publicKey returns an epoch's encryption key, or nil if the epoch has none.
func (s *Server) publicKey(ctx context.Context, e types.Epoch) (*encrypted.PublicKey, error) {
	dealing, err := s.dealingOf(ctx, e)
	if err != nil || len(dealing.Bytes) == 0 {
		return nil, err
	}
	point, err := coin.PublicOf(types.Keccak(dealing.Bytes), dealing.Bytes)
	return &encrypted.PublicKey{Epoch: e, Point: point}, err
}

// keySearch reads the blocks after a ciphertext until it finds the key.
type keySearch struct {
	server     *Server
	block      *types.Block // The block that contains the ciphertext.
	namespace  types.NamespaceID
	id         encrypted.Identity
	reader     *encrypted.Reader
	bytes      uint64
	candidates int
}

func (k *keySearch) run(ctx context.Context) (*schema.Decryption, error) {
	for h := k.block.Height + 1; h <= k.server.node.Tip(); h++ {
		b, err := k.server.node.Block(ctx, h)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		keys, err := k.keysIn(ctx, b)
		if err != nil {
			return nil, err
		}
		if k.candidates += len(keys); k.bytes > maxKeySearchBytes || k.candidates > maxKeyCandidates {
			return decryptionState(schema.DecryptionUnknown), nil
		}
		if done := k.reader.NextIn(b.Padded(), h, nil, keys); len(done) > 0 {
			return k.result(done[0].Transactions[0], b), nil
		}
	}
	return decryptionState(schema.DecryptionWaiting), nil
}

// keysIn returns the key transactions in b that claim to decrypt the ciphertext.
func (k *keySearch) keysIn(ctx context.Context, b *types.Block) (out [][]byte, err error) {
	if b, err = WithTable(ctx, k.server.node, b); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(b.Namespaces, func(n types.Namespace) bool { return n.ID == k.namespace }) {
		return nil, nil
	}
	k.bytes += b.Header.PayloadSize
	proof, err := k.server.node.Prove(ctx, b.Height, k.namespace)
	if errors.Is(err, ErrBadEncoding) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	for tx := range payload.Of(b.Namespaces, k.namespace, proof.Data) {
		if !encrypted.IsKeys(tx) {
			continue
		}
		keys, err := encrypted.ParseKeysIn(b.Padded(), tx)
		if err == nil && keys.Height == k.block.Height && slices.Contains(keys.Identities(), k.id) {
			out = append(out, tx)
		}
	}
	return out, nil
}

// result describes a transaction that the reader delivered at block last.
func (k *keySearch) result(tx encrypted.Transaction, last *types.Block) *schema.Decryption {
	out := decryptionState(schema.DecryptionDone)
	if tx.KeyHeight != 0 {
		height, delay := uint64(tx.KeyHeight), last.Header.TimestampMs-k.block.Header.TimestampMs
		out.KeyHeight, out.DelayMs = &height, &delay
	}
	if tx.Dropped != nil {
		out.State, out.Reason = schema.DecryptionDropped, tx.Dropped.Error()
	} else {
		out.Plaintext = tx.Data
	}
	return out
}
