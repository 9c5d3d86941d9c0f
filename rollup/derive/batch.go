package derive

import (
	"crypto/ecdsa"
	"encoding/binary"
	"fmt"
	"slices"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rlp"

	"github.com/espresso-avs/espresso/core/types"
)

// These constants are the first byte of an encoded batch. A signed batch is only recognized on a rollup whose genesis
// restricts who may submit batches.
const (
	batchKind  = 0
	signedKind = 1
)

// Batch is a list of transactions that the sequencer orders as one, so that they keep their order.
type Batch struct {
	// Salt distinguishes a resubmission, because the sequencer drops duplicates. A submitter should use the Unix time
	// in nanoseconds, because version 3 prefers its batches with the highest salt to replayed ones.
	Salt         uint64
	Transactions [][]byte // in the encoding of eth_sendRawTransaction
}

// Encode returns the data to submit to the sequencer.
func (b *Batch) Encode() ([]byte, error) {
	raw, err := rlp.EncodeToBytes(b)
	if err != nil {
		return nil, fmt.Errorf("encode a batch: %w", err)
	}
	return append([]byte{batchKind}, raw...), nil
}

// signedBatch is a batch with the signature of a submitter, which is an account that the genesis allows to submit.
type signedBatch struct {
	Batch     []byte // the result of Encode
	Signature []byte
}

// Sign returns the data to submit to the sequencer if the genesis lists submitters (rule 5 in doc.go).
func (b *Batch) Sign(namespace types.NamespaceID, key *ecdsa.PrivateKey) ([]byte, error) {
	batch, err := b.Encode()
	if err != nil {
		return nil, err
	}
	signature, err := crypto.Sign(batchDigest(namespace, batch), key)
	if err != nil {
		return nil, fmt.Errorf("sign a batch: %w", err)
	}
	raw, err := rlp.EncodeToBytes(&signedBatch{batch, signature})
	if err != nil {
		return nil, fmt.Errorf("encode a signed batch: %w", err)
	}
	return append([]byte{signedKind}, raw...), nil
}

// batchDigest returns the hash that a submitter signs. The signature is only valid for a batch in this namespace.
func batchDigest(namespace types.NamespaceID, batch []byte) []byte {
	return crypto.Keccak256([]byte("\x19Espresso rollup batch\n"),
		binary.BigEndian.AppendUint64(nil, uint64(namespace)), batch)
}

// authorized returns the part of a sequencer transaction that counts for the rollup. If Rules.Submitters restricts who
// may submit, that is the batch that one of those accounts signed, or nil.
func (r *Rules) authorized(namespace types.NamespaceID, data []byte) []byte {
	if len(r.Submitters) == 0 {
		return data
	}
	s := decodeSigned(data)
	if s.Batch == nil || !r.isSubmitter(batchDigest(namespace, s.Batch), s.Signature) {
		return nil
	}
	return s.Batch
}

// decodeSigned returns the zero value if data is not a signed batch.
func decodeSigned(data []byte) (s signedBatch) {
	if len(data) == 0 || data[0] != signedKind || rlp.DecodeBytes(data[1:], &s) != nil {
		return signedBatch{}
	}
	return s
}

// isSubmitter reports whether one of the submitters has signed a digest.
func (r *Rules) isSubmitter(digest, signature []byte) bool {
	key, err := crypto.SigToPub(digest, signature)
	return err == nil && slices.Contains(r.Submitters, crypto.PubkeyToAddress(*key))
}

// Decode returns the Ethereum transactions in a sequencer transaction. It skips everything else (rule 5 in doc.go).
func Decode(data []byte) []*gethtypes.Transaction {
	var out []*gethtypes.Transaction
	for raw := range entriesOf(data) {
		if tx := decodeTransaction(raw); tx != nil {
			out = append(out, tx)
		}
	}
	return out
}

// decodeTransaction returns nil for a blob transaction and for data that is not a transaction.
func decodeTransaction(raw []byte) *gethtypes.Transaction {
	tx := new(gethtypes.Transaction)
	if tx.UnmarshalBinary(raw) != nil || tx.Type() == gethtypes.BlobTxType {
		return nil
	}
	return tx
}
