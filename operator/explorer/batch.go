package explorer

import (
	"bytes"
	"iter"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rlp"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

// These are the first bytes of the formats in which a rollup batches its transactions (rollup/derive). That package is
// not imported, because it depends on the EVM, and because its decoder allocates for every entry of a batch.
const (
	batchPrefix       = 0
	signedBatchPrefix = 1
	// labelTag starts the last entry of a labeled batch, which is not a transaction.
	labelTag = "espresso/sender\x01"
)

const (
	// decodedEntries is the number of Ethereum transactions of a rollup batch that one request decodes. Each needs a
	// signature recovery.
	decodedEntries = 50
	// maxDecodedBytes is the size of the largest entry that is decoded.
	maxDecodedBytes = 1 << 20
	// minSignedBytes is smaller than any Ethereum transaction that a wallet signs. A search does not hash shorter
	// entries, so that its cost stays proportional to the size of the payload.
	minSignedBytes = 32
)

// batch is a view of the Ethereum transactions in a sequencer transaction.
type batch struct {
	format    string
	count     uint64
	content   []byte  // the RLP strings of a batch, or the single transaction
	parts     []batch // replaces content in a list or in preconfirmations
	encrypted uint64  // the number of entries that are ciphertexts
}

// parsePlain splits a rollup's data into entries, without copying them. Data that is not a batch is treated as a single
// entry, which may turn out not to be an Ethereum transaction.
func parsePlain(data []byte) batch {
	if list, count, ok := batchEntries(data); ok {
		return batch{format: schema.FormatBatch, count: count, content: list}
	}
	if list, count, ok := batchEntries(signedContent(data)); ok {
		return batch{format: schema.FormatSignedBatch, count: count, content: list}
	}
	single := batch{format: schema.FormatEthereum, count: 1, content: data}
	if encrypted.IsCiphertext(data) {
		single.encrypted = 1
	}
	return single
}

// fieldsOf returns the content of the RLP list that follows a prefix byte, or nil if data has another form.
func fieldsOf(data []byte, prefix byte) []byte {
	if len(data) == 0 || data[0] != prefix {
		return nil
	}
	fields, rest, err := rlp.SplitList(data[1:])
	if err != nil || len(rest) > 0 {
		return nil
	}
	return fields
}

// signedContent returns the rollup batch inside a wrapper that its submitter signed, or nil. It does not check the
// signature, because only the rollup knows its submitters.
func signedContent(data []byte) []byte {
	inner, rest, err := rlp.SplitString(fieldsOf(data, signedBatchPrefix))
	if err != nil {
		return nil
	}
	if _, rest, err = rlp.SplitString(rest); err != nil || len(rest) > 0 {
		return nil
	}
	return inner
}

func batchEntries(data []byte) (list []byte, count uint64, ok bool) {
	// skip the salt, which precedes the batch's transactions
	_, rest, err := rlp.SplitUint64(fieldsOf(data, batchPrefix))
	if err != nil {
		return nil, 0, false
	}
	if list, rest, err = rlp.SplitList(rest); err != nil || len(rest) > 0 {
		return nil, 0, false
	}
	var last []byte
	for rest = list; len(rest) > 0; count++ {
		if last, rest, err = rlp.SplitString(rest); err != nil {
			return nil, 0, false
		}
	}
	if bytes.HasPrefix(last, []byte(labelTag)) {
		count--
	}
	return list, count, true
}

// entries yields each entry with its index.
func (b batch) entries() iter.Seq2[uint64, []byte] {
	return func(yield func(uint64, []byte) bool) {
		if b.format == schema.FormatEthereum {
			yield(0, b.content)
			return
		}
		if b.parts != nil {
			b.yieldParts(yield)
			return
		}
		rest := b.content
		for i := range b.count {
			var entry []byte
			entry, rest, _ = rlp.SplitString(rest) // batchEntries has validated the list
			if !yield(i, entry) {
				return
			}
		}
	}
}

// describe returns the format and the number of entries.
func (b batch) describe() (format string, entries uint64) {
	if b.format == schema.FormatEthereum && unmarshalEntry(b.content) == nil {
		return schema.FormatOther, 0
	}
	return b.format, b.count
}

// unmarshalEntry returns nil if an entry is too large, or is not a transaction that the rollup accepts.
func unmarshalEntry(entry []byte) *gethtypes.Transaction {
	tx := new(gethtypes.Transaction)
	if len(entry) > maxDecodedBytes || tx.UnmarshalBinary(entry) != nil || tx.Type() == gethtypes.BlobTxType {
		return nil
	}
	// A number in RLP can have any length, and printing a huge one in decimal is slow.
	if v, _, _ := tx.RawSignatureValues(); max(v.BitLen(), tx.Value().BitLen(), tx.ChainId().BitLen()) > 256 {
		return nil
	}
	return tx
}

// decodeEntry is like unmarshalEntry, but also recovers the sender.
func decodeEntry(index uint64, entry []byte) *schema.RollupTransaction {
	tx := unmarshalEntry(entry)
	if tx == nil {
		return nil
	}
	out := &schema.RollupTransaction{
		Hash: types.Hash(tx.Hash()), Index: index, ChainID: tx.ChainId().String(), To: (*types.Address)(tx.To()),
		Nonce: tx.Nonce(), Value: tx.Value().String(), Gas: tx.Gas(), DataSize: uint64(len(tx.Data())),
	}
	var signer gethtypes.Signer = gethtypes.HomesteadSigner{}
	if tx.ChainId().Sign() > 0 {
		signer = gethtypes.LatestSignerForChainID(tx.ChainId())
	}
	if from, err := gethtypes.Sender(signer, tx); err == nil {
		out.From = (*types.Address)(&from)
	}
	return out
}

// decodeBatch decodes up to decodedEntries entries of a sequencer transaction, starting at an index.
func decodeBatch(data []byte, from uint64) *schema.RollupBatch {
	b := parseBatch(data)
	out := &schema.RollupBatch{Transactions: []schema.RollupTransaction{}}
	out.Format, out.Entries = b.describe()
	for i, entry := range b.entries() {
		if i < from {
			continue
		}
		if i-from >= decodedEntries {
			break
		}
		if tx := decodeEntry(i, entry); tx != nil {
			out.Transactions = append(out.Transactions, *tx)
		}
	}
	return out
}
