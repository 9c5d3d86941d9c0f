package blob

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// An opening is the form in which nodes serve a blob. It starts with one of these bytes.
const (
	OpeningData        = 0 // The blob follows.
	OpeningBadEncoding = 1 // A proof for savoiardi.Params.VerifyBadEncoding follows.
)

// ErrOpening means that a source sent wrong data. It proves nothing about the blob, so try another source.
var ErrOpening = errors.New("the data does not match the blob's reference")

// Pack returns the blob that contains txs. It fails if there are none, or if they exceed the limits of a blob.
func Pack(txs [][]byte) ([]byte, error) {
	if len(txs) == 0 {
		return nil, errors.New("a blob needs at least one transaction")
	}
	list := make([]payload.Transaction, len(txs))
	for i := range txs {
		list[i].Data = txs[i]
	}
	data, _, err := payload.Build(list, MaxSize)
	return data, err
}

// Count returns the number of transactions in a submitted blob. It fails unless Pack can have returned data.
func Count(data []byte) (uint32, error) {
	count, size := uint32(0), 0
	for tx := range payload.Transactions(data, payload.MaxTransactions) {
		count, size = count+1, size+payload.PrefixSize+len(tx)
	}
	if count == 0 || size != len(data) || size > MaxSize {
		return 0, fmt.Errorf("%w: a blob must consist of 1 to %d length-prefixed transactions in at most %d bytes",
			types.ErrMalformed, payload.MaxTransactions, MaxSize)
	}
	return count, nil
}

// SubmissionHash returns keccak256(Magic ‖ namespace u256 ‖ sha256(data)). Unlike the commitment, it does not depend on
// the committee. The holder of a reservation signs it in place of a transaction's hash.
func SubmissionHash(ns types.NamespaceID, data []byte) types.Hash {
	sum := sha256.Sum256(data)
	return types.Keccak([]byte(Magic), word(uint64(ns)), sum[:])
}

// MaxOpening returns an upper bound on the length of the blob's opening. A proof of a bad encoding contains each share
// at most once, or one chunk of each shard with a Merkle proof.
func (r Receipt) MaxOpening(code *savoiardi.Params) int {
	return code.N * (code.ShardSize(uint64(r.Size)) + 2*savoiardi.ChunkSize)
}

// Open verifies an opening, and returns the blob's transactions, which alias it. It returns no transactions and no
// error if the opening proves that the blob is badly encoded. Errors wrap ErrOpening. The encoder must be for the
// committee of the receipt's epoch. A reference inside a blob is an ordinary transaction.
func Open(enc *savoiardi.Encoder, r Receipt, opening []byte) ([][]byte, error) {
	defer enc.Release()
	claim, code := r.Claim(), enc.Params()
	if len(opening) > 0 && opening[0] == OpeningBadEncoding {
		if err := code.VerifyBadEncoding(enc, claim, opening[1:]); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrOpening, err)
		}
		return nil, nil
	}
	if len(opening) != 1+int(r.Size) || opening[0] != OpeningData {
		return nil, fmt.Errorf("%w: wrong kind or length", ErrOpening)
	}
	if got, err := enc.Encode(opening[1:], claim.Table, code.KeepNone()); err != nil || got != claim {
		return nil, errors.Join(ErrOpening, err)
	}
	return slices.Collect(payload.Transactions(opening[1:], r.Count)), nil
}
