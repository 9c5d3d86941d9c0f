package encrypted

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Deadline is the number of blocks after a ciphertext's block in which its key can be ordered. Readers then drop the
// ciphertext.
const Deadline = 1024

// ShareWindow is the number of blocks after a ciphertext's block during which operators send key shares. It is half of
// Deadline, so that a key that exists has the other half to be ordered.
const ShareWindow = Deadline / 2

// Transaction is a transaction at its final position in a namespace.
type Transaction struct {
	Index     int          // Position in the list that was passed to Reader.Next.
	Data      []byte       // The plaintext, or nil if the transaction was dropped.
	Encrypted bool         // Whether it was ordered as a ciphertext.
	Dropped   error        // Why a ciphertext has no plaintext.
	KeyHeight types.Height // Height of the block that contained its key, or zero.
}

// Block is a namespace's part of a block after decryption. It does not include key transactions.
type Block struct {
	Height       types.Height
	Transactions []Transaction
}

// Reader decrypts the transactions of a namespace. The result for a height depends only on that block and later ones.
// Readers therefore agree wherever they start, and have no state to store: after a restart, create a new Reader and
// start at the first height that was not delivered.
type Reader struct {
	scope   Scope
	pending []*pendingBlock // Undelivered blocks in ascending order, at most Deadline of them.
}

// pendingBlock is a block that waits for keys, or for an earlier block.
type pendingBlock struct {
	Block
	public  *PublicKey
	waiting map[Identity][]position
}

// position is a ciphertext and its index in Block.Transactions.
type position struct {
	index      int
	ciphertext *checked
}

// NewReader returns a Reader that starts at the first block that it is given.
func NewReader(s Scope) *Reader { return &Reader{scope: s} }

// Next is like NextIn, for a block without types.FlagPadded.
func (r *Reader) Next(height types.Height, public *PublicKey, txs [][]byte) (done []Block) {
	return r.NextIn(false, height, public, txs)
}

// NextIn processes the namespace's transactions in the next final block, and returns the blocks that no longer wait for
// a key, in order. It must be called for every height, and it retains txs.
//
// padded states whether the block has types.FlagPadded. public is the key of the block's epoch, or nil if that epoch
// has none. It is only used if txs contains a ciphertext.
func (r *Reader) NextIn(padded bool, height types.Height, public *PublicKey, txs [][]byte) (done []Block) {
	b := &pendingBlock{Block: Block{Height: height}, public: public}
	for i, tx := range txs {
		switch {
		case IsKeys(tx):
			r.applyKeys(padded, height, tx)
		case IsCiphertext(tx):
			dropped := b.await(r.scope, tx)
			b.Transactions = append(b.Transactions, Transaction{Index: i, Encrypted: true, Dropped: dropped})
		default:
			b.Transactions = append(b.Transactions, Transaction{Index: i, Data: tx})
		}
	}
	r.pending = append(r.pending, b)
	for len(r.pending) > 0 && (len(r.pending[0].waiting) == 0 || r.pending[0].Height+Deadline <= height) {
		done = append(done, r.pending[0].Block)
		r.pending[0], r.pending = nil, r.pending[1:]
	}
	return done
}

// Waiting returns the number of ciphertexts that wait for a key.
func (r *Reader) Waiting() (n int) {
	for _, b := range r.pending {
		n += len(b.waiting)
	}
	return n
}

// await records a ciphertext at the next position. It returns the reason for dropping it, which is ErrNoKey if the
// ciphertext is valid and only lacks its key so far.
func (b *pendingBlock) await(s Scope, tx []byte) error {
	if b.public == nil {
		return ErrEpoch
	}
	parsed, err := parse(s, b.public.Epoch, tx)
	if err != nil {
		return err
	}
	c, err := parsed.check()
	if err != nil {
		return err
	}
	if b.waiting == nil {
		b.waiting = map[Identity][]position{}
	}
	b.waiting[c.id] = append(b.waiting[c.id], position{len(b.Transactions), c})
	return ErrNoKey
}

// applyKeys decrypts with the keys of a key transaction at the given height. Keys that no ciphertext waits for are
// ignored. If any other key is invalid, the whole transaction is ignored, so that it never costs more than one batch
// verification.
func (r *Reader) applyKeys(padded bool, height types.Height, tx []byte) {
	keys, err := ParseKeysIn(padded, tx)
	if err != nil {
		return
	}
	at, found := slices.BinarySearchFunc(r.pending, keys.Height, func(b *pendingBlock, h types.Height) int {
		return cmp.Compare(b.Height, h)
	})
	if !found || len(r.pending[at].waiting) == 0 {
		return
	}
	b := r.pending[at]
	if keys = keys.Only(func(id Identity) bool { return b.waiting[id] != nil }); !keys.Verify(*b.public) {
		return
	}
	for _, k := range keys.keys {
		for _, p := range b.waiting[k.id] {
			out := &b.Transactions[p.index]
			out.Data, out.Dropped = p.ciphertext.decrypt(&k.key)
			out.KeyHeight = height
		}
		delete(b.waiting, k.id)
	}
}
