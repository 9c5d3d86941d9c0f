package simulation

import (
	"bytes"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// Free ciphertexts in new namespaces arrive twice as fast as the operators can compute key shares. A reserved
// ciphertext, which skips the limits, must still get its key soon.
func TestWideAreaCiphertextFloodDoesNotDelayKeys(t *testing.T) {
	testsize.FullOnly(t)
	var slow slowKeyShares
	runWANWith(t, "n=4,epoch=64", slow.install, func(t *testing.T, w *wan) {
		live := w.followDecrypted(0, w.awaitEncryptionKey())
		nodes, v := w.dial(0)
		go w.submitJunkCiphertexts(keyShareTime / 2)
		time.Sleep(12 * time.Second)
		data, err := nodes.NewEncrypter(v, 42, false).Encrypt(t.Context(), []byte("reserved"))
		w.must(err)
		tx, began := payload.Transaction{Namespace: 42, Data: data}, time.Now()
		w.must(w.nodes[0].Pool.Add(tx, tx.Hash()))
		w.until("the plaintext", func() bool {
			texts, _ := live.await(w, 0)
			return slices.Contains(texts, "reserved") || time.Since(began) > 15*time.Second
		})
		took, jobs := time.Since(began), slow.jobs.Load()
		if t.Logf("the key took %v, after %d jobs", took, jobs); took > 12*time.Second || jobs == 0 {
			t.Error("want the key within 12 s, from workers that were slowed down")
		}
	})
}

// keyShareTime is the time that a slow operator needs for the key shares of one namespace in one block.
const keyShareTime = 50 * time.Millisecond

// slowKeyShares makes the computation of key shares take virtual time. Each such job looks up the committee once.
type slowKeyShares struct{ jobs atomic.Int64 }

func (s *slowKeyShares) install(_ *wan, _ int, deps *operator.Dependencies) {
	inspect.HooksOf(deps).Decryption = func(_ *inspect.Node, cfg *decryption.Config) {
		lookUp := cfg.Committee
		cfg.Workers, cfg.Committee = 1, func(e types.Epoch) (*committee.Committee, bool) {
			if bytes.Contains(debug.Stack(), []byte("(*queue).work")) {
				s.jobs.Add(1)
				time.Sleep(keyShareTime)
			}
			return lookUp(e)
		}
	}
}

// submitJunkCiphertexts submits one ciphertext per interval to the nodes in turn, each in a new namespace.
func (w *wan) submitJunkCiphertexts(interval time.Duration) {
	nodes, v := w.dial(1)
	random := rand.NewChaCha8([32]byte{7})
	for i := 0; ; i++ {
		time.Sleep(interval)
		epoch := w.start.Params.EpochOf(w.nodes[1].Disk.Tip().Height + 1)
		key, err := nodes.EncryptionKey(w.t.Context(), v, epoch)
		if err != nil {
			continue
		}
		scope := encrypted.Scope{Separator: w.start.Domain.Separator(), Namespace: types.NamespaceID(100 + i)}
		data, _ := encrypted.Encrypt(random, scope, []byte("junk"), *key,
			encrypted.PublicKey{Epoch: epoch + 1, Point: key.Point})
		w.views[i%len(w.views)].Submit(w.t.Context(), payload.Transaction{Namespace: scope.Namespace, Data: data})
	}
}
