package blob

import (
	"encoding/binary"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// Protocol is the first protocol version in which operators sign receipts.
	Protocol = types.ProtocolElected
	// MaxSize is the maximum size of a blob in bytes. An entry node can set a lower limit.
	MaxSize = 16 << 20
	// Window is the maximum number of consecutive heights at which a reference is valid.
	Window = 512
	// ReceiptSize is the length of an encoded Receipt.
	ReceiptSize = 64
)

// Receipt is an operator's statement that its share of a blob is on its disk. If the blob is ordered at a height that
// the receipt covers, the operator retains the share for as long as that block's payload. A receipt does not state that
// the blob is encoded correctly, and cannot conflict with another statement.
type Receipt struct {
	Epoch      types.Epoch  // selects the committee and its erasure code
	From       types.Height // the first height at which the blob can be ordered, which must be in Epoch
	Namespace  types.NamespaceID
	Commitment types.Hash
	Size       uint32 // bytes
	Count      uint32 // transactions
}

var receiptType = types.Keccak([]byte(
	"BlobReceipt(uint64 epoch,uint64 from,uint64 namespace,bytes32 commitment,uint32 size,uint32 count)"))

// StructHash implements types.Statement.
func (r Receipt) StructHash() types.Hash {
	return types.Keccak(receiptType[:], word(uint64(r.Epoch)), word(uint64(r.From)), word(uint64(r.Namespace)),
		r.Commitment[:], word(uint64(r.Size)), word(uint64(r.Count)))
}

// word returns the 32-byte EIP-712 encoding of a number.
func word(n uint64) []byte { return binary.BigEndian.AppendUint64(make([]byte, 24, 32), n) }

// ID identifies a blob. It includes the epoch, because the shares depend on the committee.
type ID struct {
	Epoch      types.Epoch
	Commitment types.Hash
}

// ID returns the identifier of the blob. Receipts with different values of From can have the same one.
func (r Receipt) ID() ID { return ID{r.Epoch, r.Commitment} }

// Table returns the blob's namespace table, which has one row.
func (r Receipt) Table() []types.Namespace {
	return []types.Namespace{{ID: r.Namespace, End: r.Size, Count: r.Count}}
}

// Claim returns the values against which the blob's shares are verified.
func (r Receipt) Claim() savoiardi.Claim {
	return savoiardi.Claim{Commitment: r.Commitment, Size: uint64(r.Size), Table: payload.HashTable(r.Table())}
}

// Until returns the last height at which the blob can be ordered. It is in the receipt's epoch or the next one.
func (r Receipt) Until(p *types.Params) types.Height { return min(r.From+Window-1, p.Last(r.Epoch+1)) }

// Covers reports whether the blob can be ordered at height h.
func (r Receipt) Covers(p *types.Params, h types.Height) bool {
	return r.From <= h && p.EpochOf(r.From) == r.Epoch && h <= r.Until(p)
}

// Check returns an error if no blob can have the receipt's size and number of transactions.
func (r Receipt) Check() error {
	if r.Size > MaxSize {
		return fmt.Errorf("%w: blob of %d bytes, limit %d", savoiardi.ErrOversize, r.Size, MaxSize)
	}
	return payload.CheckTable(r.Table(), uint64(r.Size))
}

// Write appends epoch u64 ‖ from u64 ‖ namespace u64 ‖ commitment ‖ size u32 ‖ count u32.
func (r Receipt) Write(w *types.Writer) {
	w.U64(uint64(r.Epoch))
	w.U64(uint64(r.From))
	w.U64(uint64(r.Namespace))
	w.Raw(r.Commitment[:])
	w.U32(r.Size)
	w.U32(r.Count)
}

// ReadReceipt reads the output of Receipt.Write. It does not call Check.
func ReadReceipt(r *types.Reader) Receipt {
	return Receipt{
		Epoch:      types.Epoch(r.U64()),
		From:       types.Height(r.U64()),
		Namespace:  types.NamespaceID(r.U64()),
		Commitment: r.Hash(),
		Size:       r.U32(),
		Count:      r.U32(),
	}
}
