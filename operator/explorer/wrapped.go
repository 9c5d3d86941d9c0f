package explorer

import (
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/market"
)

// parseBatch splits a sequencer transaction into entries. It unwraps lists for fair ordering and preconfirmations,
// without checking their signatures.
func parseBatch(data []byte) batch {
	var out batch
	plain := parsePlain(data)
	if fair.IsList(data) {
		if l, err := fair.DecodeList(data); err == nil {
			out.format = schema.FormatList
			for _, tx := range l.Transactions {
				out.addPart(tx)
			}
		}
	} else if plain.format == schema.FormatEthereum { // A preconfirmation can start at any byte.
		end := 0
		for at, p := range market.Preconfirmations(data) {
			if at < end { // Overlapping bodies would multiply the work per byte.
				continue
			}
			out.format, end = schema.FormatPreconfirmation, at+market.PreconfirmationHead+len(p.Data)
			for _, tx := range p.Transactions() {
				out.addPart(tx.Data)
			}
		}
	}
	if out.format == "" || unmarshalEntry(data) != nil { // Call data can contain a preconfirmation.
		return plain
	}
	return out
}

func (b *batch) addPart(data []byte) {
	part := parsePlain(data)
	b.parts, b.count, b.encrypted = append(b.parts, part), b.count+part.count, b.encrypted+part.encrypted
}

// yieldParts yields the entries of all parts, with consecutive indexes.
func (b *batch) yieldParts(yield func(uint64, []byte) bool) {
	var first uint64
	for _, part := range b.parts {
		for i, entry := range part.entries() {
			if !yield(first+i, entry) {
				return
			}
		}
		first += part.count
	}
}
