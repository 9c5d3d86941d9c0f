package store

import (
	"encoding/binary"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// These are the kinds of key. A key is a kind byte followed by fixed-width big-endian fields, so that iteration is in
// numerical order. Each comment has the form "key fields -> value".
const (
	kindMeta        = 'm' // name -> value
	kindBlock       = 'b' // hash -> block
	kindHeight      = 'h' // height -> hash of the decided block
	kindAtHeight    = 'g' // height, hash -> empty: lists all blocks, decided or not
	kindTable       = 'e' // epoch -> stake table
	kindHandOver    = 'o' // epoch -> finality proof of the previous epoch's last block
	kindSoundness   = 'a' // epoch, commitment -> certificate that the payload is correctly encoded
	kindWanted      = 'w' // epoch, commitment -> empty: the certificate of correct encoding is missing
	kindBadEncoding = 'z' // epoch, commitment -> proof that the payload is badly encoded
	kindShare       = 's' // epoch, commitment -> this node's shares
	kindPayload     = 'p' // epoch, commitment -> payload record
	kindBulk        = 'k' // file, key of a share, payload or proof -> empty: lists the values in a file
	kindUse         = 'u' // height, epoch, commitment -> empty: the height references this payload
	kindUser        = 'v' // epoch, commitment, height -> empty: the same references, by commitment
	kindRun         = 'r' // height -> the block's transactions, sorted by hash
	kindNode        = 'n' // level, position -> root of a perfect subtree of the block tree

	// Version 0.1.0 used these kinds for its index. They are still read until they are pruned.
	kindTransaction = 'x' // transaction hash, height, namespace, index -> empty
	kindContents    = 'y' // height -> the block's transaction keys, for pruning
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

// heightOf returns the height in a key that heightKey created.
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

// dataKey returns the key of a payload's data. It includes the epoch, because the same commitment has different shares
// in different committees.
func dataKey(kind byte, e types.Epoch, commitment types.Hash) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{kind}, uint64(e)), commitment[:]...)
}

func useKey(h types.Height, e types.Epoch, commitment types.Hash) []byte {
	return append(heightKey(kindUse, h), dataKey(0, e, commitment)[1:]...)
}

func userKey(e types.Epoch, commitment types.Hash, h types.Height) []byte {
	return binary.BigEndian.AppendUint64(dataKey(kindUser, e, commitment), uint64(h))
}

// bulkKey returns the key which records that a file holds the value of another key.
func bulkKey(file uint64, of []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{kindBulk}, file), of...)
}

func splitBulkKey(key []byte) (file uint64, of []byte) {
	return binary.BigEndian.Uint64(key[1:]), slices.Clone(key[1+8:])
}

const txKeyBytes = 1 + 32 + 8 + 8 + 4

// order is the database's key comparer, which compares bytewise. It also makes the transaction hash the key prefix that
// Bloom filters use, so that they work without knowing the transaction's position in the chain.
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

// after returns the smallest key that is greater than all keys with this prefix.
func after(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
