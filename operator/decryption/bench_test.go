package decryption

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
)

// BenchmarkOrdinaryBlock measures what encryption and fair ordering cost an operator if no rollup uses them. The block
// has 8,000 transactions of 512 bytes. For comparison, it also measures hashing them, which is one part of the work
// that every operator does for every block. See docs/rollups/encryption.md.
func BenchmarkOrdinaryBlock(b *testing.B) {
	random, txs := rand.NewChaCha8([32]byte{}), make([]payload.Transaction, 8000)
	for i := range txs {
		txs[i] = payload.Transaction{Namespace: types.NamespaceID(i % 10), Data: make([]byte, 512)}
		_, _ = random.Read(txs[i].Data) // This never fails.
	}
	raw, table, err := payload.Build(txs, 4<<20)
	if err != nil {
		b.Fatal(err)
	}
	block, data := &types.Block{}, &availability.Data{Sound: true, Payload: raw, Namespaces: table}
	keys, order := New(Config{}), fairorder.New(fairorder.Config{})
	b.Run("encryption and fair ordering", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			keys.scanBlock(block, data)
			order.NotePayload(1, raw, table)
		}
	})
	b.Run("hashing", func(b *testing.B) {
		for b.Loop() {
			payload.HashAll(raw, table)
		}
	})
}
