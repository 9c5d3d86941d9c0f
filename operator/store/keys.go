package store

import (
	"encoding/binary"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// The key space: a kind byte and fixed-width big-endian fields, so that iteration is in order of height.
const (
	kindMeta        = 'm' // name -> value
	kindBlock       = 'b' // hash -> block
	kindHeight      = 'h' // height -> hash of the decided block
	kindAtHeight    = 'g' // height, hash -> nothing: every block, decided or not
	kindTable       = 'e' // epoch -> stake table
	kindHandOver    = 'o' // epoch -> the hand-over into it
	kindSoundness   = 'a' // epoch, commitment -> soundness certificate
	kindWanted      = 'w' // epoch, commitment -> nothing: its soundness certificate is not here yet
	kindBadEncoding = 'z' // epoch, commitment -> proof that it is no codeword
	kindShare       = 's' // epoch, commitment -> own shares
	kindPayload     = 'p' // epoch, commitment -> payload record
	kindBulk        = 'k' // file, key of a share, payload or proof -> nothing: what stands in the file
	kindUse         = 'u' // height, epoch, commitment -> nothing: who needs shares and payload
	kindUser        = 'v' // epoch, commitment, height -> nothing: the same, by commitment
	kindRun         = 'r' // height -> its transactions in order of their hashes
	kindNode        = 'n' // level, place -> perfect subtree of the block tree

	// Version 0.1.0 indexed with these. They are read until they are pruned.
	kindTransaction = 'x' // transaction hash, height, namespace, index -> nothing
	kindContents    = 'y' // height -> its transaction keys, for pruning
)

var (
	metaTip    = metaKey("tip")
	metaSchema = metaKey("schema")
)

func metaKey(name string) []byte { return append([]byte{kindMeta}, name...) }

func hashKey(kind byte, h types.Hash) []byte { return append([]byte{kind}, h[:]...) }

func heightKey(kind byte, h types.Height) []byte {
	return binary.BigEndian.AppendUint64([]byte{kind}, uint64(h))
}

// heightOf reads what heightKey wrote.
func heightOf(key []byte) types.Height { return types.Height(binary.BigEndian.Uint64(key[1:])) }

func nodeKey(level int, place uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kindNode, byte(level)}, place)
}

func epochKey(kind byte, e types.Epoch) []byte {
	return binary.BigEndian.AppendUint64([]byte{kind}, uint64(e))
}

func atHeightKey(h types.Height, block types.Hash) []byte {
	return append(heightKey(kindAtHeight, h), block[:]...)
}

// dataKey names a payload's data: one commitment means other shares under another committee.
func dataKey(kind byte, e types.Epoch, commitment types.Hash) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{kind}, uint64(e)), commitment[:]...)
}

func useKey(h types.Height, e types.Epoch, commitment types.Hash) []byte {
	return append(heightKey(kindUse, h), dataKey(0, e, commitment)[1:]...)
}

func userKey(e types.Epoch, commitment types.Hash, h types.Height) []byte {
	return binary.BigEndian.AppendUint64(dataKey(kindUser, e, commitment), uint64(h))
}

// bulkKey notes that a file has the value of another key.
func bulkKey(file uint64, of []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{kindBulk}, file), of...)
}

func splitBulkKey(key []byte) (file uint64, of []byte) {
	return binary.BigEndian.Uint64(key[1:]), slices.Clone(key[1+8:])
}

const txKeyBytes = 1 + 32 + 8 + 8 + 4

// order is bytewise, and lets filters know transactions by their hash, wherever they stand.
var order = func() *pebble.Comparer {
	c := *pebble.DefaultComparer
	c.Name = "espresso.transactions"
	c.Split = func(key []byte) int {
		if len(key) > 1+32 && key[0] == kindTransaction {
			return 1 + 32
		}
		return len(key)
	}
	return &c
}()

func txKey(tx types.Hash, p Location) []byte {
	k := binary.BigEndian.AppendUint64(hashKey(kindTransaction, tx), uint64(p.Height))
	k = binary.BigEndian.AppendUint64(k, uint64(p.Namespace))
	return binary.BigEndian.AppendUint32(k, p.Index)
}

// after is the smallest key above all keys with this prefix.
func after(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
