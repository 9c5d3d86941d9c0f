package derive

import (
	"fmt"
	"iter"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rlp"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// group holds about one second of sequencer blocks: those after a boundary (the first block of a new second), up to and
// including the next boundary.
type group struct {
	first, last types.Height
	// blocks holds the sequencer blocks until load decodes their transactions. It is unused if the pipeline has a
	// History function, which reads them again on demand.
	blocks []*client.Namespace

	loaded     bool
	candidates []*candidate
	signatures int // counts toward MaxSignatures
	bytes      int // counts toward MaxGroupBytes
}

// candidate is a sequenced transaction. It remembers the result of its signature check, because go-ethereum only caches
// valid signatures and several blocks try the same transaction.
type candidate struct {
	tx           *gethtypes.Transaction
	checked      bool
	badSignature bool

	// Only version 3 of the rules uses the following fields.
	batch  int            // the number of its labeled batch within the group, starting with 1; zero if it is unlabeled
	from   common.Address // the sender that the label names, or the actual one if it is unlabeled
	usedAt uint64         // a rollup block by the end of which its nonce had been used, or zero
}

// load decodes the group's transactions, unless it has already done so.
func (g *group) load(rules *Rules, history History) error {
	if g.loaded {
		return nil
	}
	if history == nil {
		history = func(h types.Height) (*client.Namespace, error) { return g.blocks[h-g.first], nil }
	}
	loaded := group{first: g.first, last: g.last, loaded: true}
	var labeled selection
	for h := g.first; h <= g.last; h++ {
		b, err := history(h)
		if err != nil {
			return fmt.Errorf("read sequencer block %d: %w", h, err)
		}
		for _, submitted := range b.Transactions {
			if !labeled.add(rules, b.ID, submitted.Data, len(loaded.candidates)) {
				loaded.add(rules, b.ID, submitted.Data)
			}
		}
	}
	loaded.candidates, loaded.bytes = labeled.merge(loaded.candidates), loaded.bytes+labeled.bytes
	*g = loaded
	return nil
}

// add decodes one sequencer transaction and adds the Ethereum transactions in it, within the limits on their number and
// size (rule 5 in doc.go).
func (g *group) add(rules *Rules, namespace types.NamespaceID, data []byte) {
	maxSignatures, maxBytes := MaxSignatures, MaxGroupBytes
	if rules.Version >= Version3 {
		maxSignatures, maxBytes = MaxUnlabeled, maxUnlabeledBytes
	}
	if len(data) < minTransactionBytes || g.signatures == maxSignatures || g.bytes+len(data) > maxBytes {
		return
	}
	g.bytes += len(data)
	if len(rules.Submitters) > 0 && data[0] == signedKind {
		g.signatures++
	}
	for raw := range entriesOf(rules.authorized(namespace, data)) {
		if g.signatures == maxSignatures {
			return
		}
		if len(raw) < minTransactionBytes {
			continue
		}
		g.signatures++
		if tx := decodeTransaction(raw); tx != nil {
			g.candidates = append(g.candidates, &candidate{tx: tx})
		}
	}
}

// entriesOf returns the encoded transactions in a batch without copying them, or the data itself if it is not a batch.
// It returns nothing for a malformed batch.
func entriesOf(data []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		if len(data) == 0 || data[0] != batchKind {
			yield(data)
			return
		}
		for _, list := splitBatch(data[1:]); len(list) > 0; {
			var entry []byte
			entry, list, _ = rlp.SplitString(list) // splitBatch has checked the encoding
			if !yield(entry) {
				return
			}
		}
	}
}

// splitBatch returns the salt and the content of the transaction list in an RLP-encoded Batch. The list is nil if the
// batch is malformed.
func splitBatch(encoded []byte) (salt uint64, list []byte) {
	fields, rest, err := rlp.SplitList(encoded)
	if err != nil || len(rest) > 0 {
		return 0, nil
	}
	if salt, fields, err = rlp.SplitUint64(fields); err != nil {
		return 0, nil
	}
	list, rest, err = rlp.SplitList(fields)
	if err != nil || len(rest) > 0 {
		return 0, nil
	}
	for rest = list; len(rest) > 0; {
		if _, rest, err = rlp.SplitString(rest); err != nil {
			return 0, nil
		}
	}
	return salt, list
}
