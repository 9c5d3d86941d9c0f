package simulation

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Clients use both features through the API. A leader also orders a ciphertext outside any list, which must stay
// secret.
func TestWideAreaFairOrderDecryptsOnlyDeliveredCiphertexts(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,epoch=16,pairings=1", func(t *testing.T, w *wan) {
		from := w.awaitEncryptionKey()
		nodes, v := w.dial(0)
		encrypter := nodes.NewEncrypter(v, fairNamespace, true)
		var mu sync.Mutex // guards got
		var got []string
		go func() { // The simulation ends with the process.
			_ = nodes.FollowProtected(t.Context(), v, from, fairNamespace,
				client.Protection{Encrypted: true, FairOrder: true}, func(b *client.Namespace) error {
					mu.Lock()
					defer mu.Unlock()
					for _, tx := range b.Transactions {
						got = append(got, string(tx.Data))
					}
					return nil
				})
		}()
		outside, err := encrypter.Encrypt(t.Context(), []byte("outside a list"))
		w.must(err)
		tx := payload.Transaction{Namespace: fairNamespace, Data: outside}
		w.must(w.nodes[1].Pool.Add(tx, tx.Hash()))
		want := []string{"first", "second", "third"}
		for i, text := range want {
			ciphertext, err := encrypter.Encrypt(t.Context(), []byte(text))
			w.must(err)
			entry, _ := w.dial(i)
			w.must(entry.SubmitFair(t.Context(), fairNamespace, ciphertext))
			time.Sleep(fairWindow)
		}
		w.until("the plaintexts", func() bool {
			mu.Lock()
			defer mu.Unlock()
			return slices.Equal(got, want)
		})
		ordered, keys := false, map[encrypted.Identity]bool{}
		for h := from; h <= w.views[0].Tip(); h++ {
			txs, _ := w.namespaceAt(h)
			for _, data := range txs {
				ordered = ordered || slices.Equal(data, outside)
				if parsed, err := encrypted.ParseKeysIn(true, data); err == nil {
					for _, id := range parsed.Identities() {
						keys[id] = true
					}
				}
			}
		}
		if !ordered || len(keys) != len(want) {
			t.Errorf("%d ciphertexts have a key, want %d; the one outside a list is ordered: %t", len(keys), len(want),
				ordered)
		}
	})
}
