package branches

import (
	"bytes"
	"encoding/binary"

	"github.com/espresso-avs/espresso/core/types"
)

// The layout of a checkpoint in the ABI, in 32-byte words. Every function of the light client has the child, the parent
// and the offset of the certificate next to each other.
const (
	wordBytes       = 32
	parentHashWord  = 5 // In a block.
	tableSizeWord   = 1 // This and the following are in a certificate.
	nonSignersWord  = 5
	proofWord       = 6
	signatureWord   = 7
	wordsPerRow     = 3
	bitsPerWord     = 8 * wordBytes
	certificateWord = 2 * types.WordCount
)

// Posted returns the candidates for the checkpoint of a block in the input of an Ethereum transaction. The call of the
// light client can be anywhere in the input, so other contracts may wrap it. The caller must verify the results.
func Posted(input []byte, block types.Hash) (found []*types.Checkpoint) {
	for next := 0; ; next++ {
		i := bytes.Index(input[next:], block[:])
		if i < 0 {
			return found
		}
		next += i
		call := abiData{input, next - parentHashWord*wordBytes}
		c := &types.Checkpoint{Child: call.block(), Parent: call.skip(types.WordCount).block()}
		if c.Parent.Hash() != block {
			continue
		}
		certificate := call.follow(certificateWord)
		x, y := certificate.word(signatureWord), certificate.word(signatureWord+1)
		c.Cert = types.QC{Slot: c.Child.Slot, Block: c.Child.Hash(), Justify: c.Child.Justify.Rank(),
			Signers: certificate.signers(), Sig: types.Signature(append(x[:], y[:]...))}
		found = append(found, c)
	}
}

// abiData is a position in calldata. A general decoder is unsuitable, because offenders choose the input, and arrays
// that overlap could make it allocate without bounds.
type abiData struct {
	input []byte
	at    int
}

// word returns zero outside the input, as the EVM does.
func (d abiData) word(i int) (w types.Hash) {
	if at := d.skip(i).at; at >= 0 && at < len(d.input) {
		copy(w[:], d.input[at:])
	}
	return w
}

func (d abiData) number(i int) uint64 {
	w := d.word(i)
	return binary.BigEndian.Uint64(w[wordBytes-8:])
}

func (d abiData) skip(words int) abiData { return abiData{d.input, d.at + words*wordBytes} }

// follow returns the position that the offset in a word refers to.
func (d abiData) follow(i int) abiData { return abiData{d.input, d.at + int(d.number(i))} }

func (d abiData) slot() types.Slot {
	return types.Slot{Epoch: types.Epoch(d.number(0)), Era: types.Era(d.number(1)), View: types.View(d.number(2)),
		Lane: types.Lane(d.number(3))}
}

// block is the inverse of types.Words.List.
func (d abiData) block() types.Words {
	account := d.word(19)
	return types.Words{
		Slot: d.slot(), Height: types.Height(d.number(4)), Parent: d.word(parentHashWord), Justify: d.skip(6).slot(),
		Header: types.Header{
			Flags: d.number(10), Payload: d.word(11), PayloadSize: d.number(12), DACert: d.word(13),
			L1: types.L1Ref{Number: d.number(14), Hash: d.word(15)}, TimestampMs: d.number(16), TreeRoot: d.word(17),
			Proposer: types.OperatorIndex(d.number(18)), FeeAccount: types.Address(account[12:]),
			FeeGwei: d.number(20), NextTable: d.word(21), CoinSeed: d.word(22), BeaconInput: d.word(23),
			BeaconOutput: d.word(24), BeaconProof: d.word(25),
		},
	}
}

// signers returns the signers of a certificate. It lists its non-signers, or has their bitmap in place of the proof if
// they were recorded in advance.
func (d abiData) signers() types.Bitmap {
	n := int(min(d.number(tableSizeWord), types.MaxOperators))
	rows, bitmap := d.follow(nonSignersWord), d.follow(proofWord)
	absent := map[int]bool{}
	for i := range int(min(rows.number(0), uint64(n))) {
		row := rows.word(1 + i*wordsPerRow)
		absent[int(binary.BigEndian.Uint32(row[:]))] = true
	}
	recorded := len(absent) == 0 && bitmap.number(0) > 0
	var signers []types.OperatorIndex
	for i := range n {
		bits := bitmap.word(1 + i/bitsPerWord)
		if !absent[i] && (!recorded || bits[wordBytes-1-i%bitsPerWord/8]>>(i%8)&1 == 0) {
			signers = append(signers, types.OperatorIndex(i))
		}
	}
	return types.NewBitmap(signers...)
}
