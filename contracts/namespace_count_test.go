package contracts_test

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	avs "github.com/espresso-avs/espresso/core/types"
)

// prefixed returns transactions as a namespace stores them.
func prefixed(txs ...[]byte) (out []byte) {
	for _, tx := range txs {
		out = append(binary.BigEndian.AppendUint32(out, uint32(len(tx))), tx...)
	}
	return out
}

// oddNamespaces returns a payload in which each of several byte strings appears with many counts, one per namespace.
func oddNamespaces() (raw []byte, table []avs.Namespace) {
	two := prefixed([]byte("sequenced"), []byte("second"))
	for _, data := range [][]byte{
		two,
		two[:len(two)-1],                       // The last transaction lacks one byte, which the next namespace has.
		slices.Concat(two, []byte{0, 0, 0}),    // The last length is incomplete.
		slices.Concat(two, []byte{0, 0, 0, 1}), // The last transaction has only its length.
		slices.Concat([]byte{0xff, 0xff, 0xff, 0xff}, two),
		slices.Concat(prefixed([]byte("first")), []byte{0x80, 0, 0, 0}, two),
		prefixed(nil, []byte("after an empty one"), nil),
		prefixed(bytes.Repeat([]byte{7}, 1500), []byte("in another chunk")),
	} {
		for _, count := range []uint32{0, 1, 2, 3, math.MaxUint32} {
			raw = append(raw, data...)
			table = append(table, avs.Namespace{ID: avs.NamespaceID(len(table)), End: uint32(len(raw)), Count: count})
		}
	}
	return raw, table
}

// A leader chooses the count in the namespace table, and voters do not compare it with the bytes. They do reject a
// count that is zero or cannot fit, but the contract must not depend on that.
func TestNamespaceReaderReturnsTheTransactionsThatNodesRead(t *testing.T) {
	w, c := startedChain(t, 100, 100, 100, 100)
	_, tx, reader, err := bindings.DeployNamespaceReader(w.owner, w.client, w.lightClientAt, w.avsAt)
	w.sent("deploy reader", tx, err)
	raw, table := oddNamespaces()
	block, proofs := c.addRawPayload(raw, table)
	tx, err = w.post(c.commit())
	w.sent("checkpoint", tx, err)
	below := calldata.Below(entryOf(t, w, block.Hash()).Uint64(), block, nil)
	statement := avs.Availability{Epoch: block.Slot.Epoch, Payload: block.Header.Payload}
	signers, sig := c.sign(c.table, statement)
	sound, err := calldata.Certificate(c.table, signers, sig, w.domain.Digest(statement))
	must(t, err)

	start := uint32(0)
	for _, row := range table {
		data := raw[start:row.End]
		start = row.End
		got, err := reader.Read(w.call(), calldata.Words(block), below, sound, proofs.opening(row.ID), uint64(row.ID))
		must(t, err)
		if want := prefixed(slices.Collect(payload.Of(table, row.ID, data))...); !bytes.Equal(got, want) {
			t.Errorf("%.40q with the count %d: the contract reads %.40q, and nodes read %.40q", data, row.Count, got,
				want)
		}
	}
}
