package derive

import (
	"bytes"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
)

// labelTag starts the last entry of a labeled batch, which is: tag ‖ the sender of each other entry ‖ padding. That
// entry is not a transaction, so earlier versions of the rules ignore it.
const labelTag = "espresso/sender\x01"

// Labeled returns a copy of the batch that names the sender of each transaction, and is padded to MinBatchBytes. Under
// version 3, junk cannot use up the limit on signatures for such a batch (rules 12 and 13 in doc.go). Validate the
// transactions first, as a transaction pool does, because one that can never be valid ends the batch.
func (b *Batch) Labeled(senders []common.Address) *Batch {
	label, missing := []byte(labelTag), MinBatchBytes
	for _, sender := range senders {
		label = append(label, sender[:]...)
	}
	for _, tx := range b.Transactions {
		missing -= len(tx)
	}
	label = append(label, make([]byte, max(0, missing-len(label)))...)
	return &Batch{Salt: b.Salt, Transactions: append(slices.Clone(b.Transactions), label)}
}

// labeledBatch is a labeled batch in a group.
type labeledBatch struct {
	content  []byte // the result of Batch.Encode
	senders  []byte // one address for each transaction
	digest   common.Hash
	priority uint64
	position int // the number of unlabeled transactions before it in its group
}

// sendersOf returns the addresses in the label of an encoded batch, or nil if it is not a labeled batch.
func sendersOf(content []byte) []byte {
	if len(content) < MinBatchBytes {
		return nil
	}
	var last []byte
	size := -common.AddressLength
	for entry := range entriesOf(content) {
		last, size = entry, size+common.AddressLength
	}
	senders, found := bytes.CutPrefix(last, []byte(labelTag))
	if !found || size <= 0 || len(senders) < size {
		return nil
	}
	return senders[:size]
}

// selection holds the labeled batches of a group while it is loaded, in the sequencer's order (rule 12 in doc.go).
type selection struct {
	batches []*labeledBatch
	bytes   int
}

// add keeps a sequencer transaction if it is a labeled batch that counts. It returns false for other kinds of data.
func (s *selection) add(rules *Rules, namespace types.NamespaceID, data []byte, position int) bool {
	if rules.Version < Version3 || len(data) < MinBatchBytes {
		return false
	}
	signed := signedBatch{Batch: data}
	if len(rules.Submitters) > 0 {
		signed = decodeSigned(data)
	}
	b := &labeledBatch{content: signed.Batch, senders: sendersOf(signed.Batch), position: position}
	if b.senders == nil {
		return false
	}
	b.digest = common.Hash(batchDigest(namespace, b.content))
	if slices.ContainsFunc(s.batches, func(other *labeledBatch) bool { return other.digest == b.digest }) {
		return true
	}
	if len(rules.Submitters) > 0 {
		if !rules.isSubmitter(b.digest[:], signed.Signature) {
			return true
		}
		b.priority, _ = splitBatch(b.content[1:])
	}
	s.batches, s.bytes = append(s.batches, b), s.bytes+len(b.content)
	for s.bytes > MaxGroupBytes {
		s.evict()
	}
	return true
}

// evict removes the last of the batches with the lowest priority.
func (s *selection) evict() {
	lowest := 0
	for i, b := range s.batches {
		if b.priority <= s.batches[lowest].priority {
			lowest = i
		}
	}
	s.bytes -= len(s.batches[lowest].content)
	s.batches = slices.Delete(s.batches, lowest, lowest+1)
}

// merge returns the transactions of the batches and the group's unlabeled ones, in the sequencer's order.
func (s *selection) merge(unlabeled []*candidate) (out []*candidate) {
	done := 0
	for i, b := range s.batches {
		out, done = append(out, unlabeled[done:b.position]...), b.position
		senders := b.senders
		for raw := range entriesOf(b.content) {
			if len(senders) == 0 {
				break
			}
			from := common.Address(senders)
			if senders = senders[len(from):]; len(raw) < minTransactionBytes {
				continue
			}
			if tx := decodeTransaction(raw); tx != nil {
				out = append(out, &candidate{tx: tx, from: from, batch: i + 1})
			}
		}
	}
	return append(out, unlabeled[done:]...)
}
