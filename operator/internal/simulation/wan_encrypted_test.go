package simulation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// secretMarker starts every plaintext of these tests, so that they can be searched for on disk.
const secretMarker = "top secret plaintext "

// shareAudit checks each message with key shares against the final blocks in the sender's own store.
type shareAudit struct {
	sent, early atomic.Int64
	withhold    atomic.Bool // If set, all messages are dropped.
}

// install audits node i, and sends its log to a file in its data directory.
func (a *shareAudit) install(w *wan, i int, deps *operator.Dependencies) {
	log, err := os.OpenFile(filepath.Join(w.dirs[i], "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	w.must(err)
	deps.Log = zerolog.New(log)
	inspect.HooksOf(deps).Decryption = func(n *inspect.Node, cfg *decryption.Config) {
		cfg.Network = auditedNetwork{cfg.Network, a, n, cfg.Separator}
	}
}

type auditedNetwork struct {
	decryption.Network
	audit     *shareAudit
	node      *inspect.Node
	separator types.Hash
}

func (a auditedNetwork) SendShares(ctx context.Context, to types.Address, message []byte) error {
	r := types.NewReader(message[1:])
	h := types.Height(r.U64())
	scope := encrypted.Scope{Separator: a.separator, Namespace: types.NamespaceID(r.U64())}
	var final []encrypted.Identity
	if b, err := a.node.Disk.BlockAt(h); err == nil {
		data, err := a.node.Data.Retrieve(ctx, b)
		if err != nil {
			return err
		}
		for tx := range payload.All(data.Payload, data.Namespaces) {
			if id, err := encrypted.Identify(scope, b.Slot.Epoch, tx.Data); err == nil && data.Sound {
				final = append(final, id)
			}
		}
	}
	for range r.U32() {
		if a.audit.sent.Add(1); !slices.Contains(final, encrypted.Identity(r.Hash())) {
			a.audit.early.Add(1)
		}
	}
	if a.audit.withhold.Load() {
		return nil
	}
	return a.Network.SendShares(ctx, to, message)
}

// dial returns a client for node i's API on the simulated network, and a verifier that starts at genesis.
func (w *wan) dial(i int) (*client.Client, *client.Verifier) {
	transport := &http.Transport{DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
		return w.hosts[i].Dial(ctx, address)
	}}
	nodes, err := client.New([]string{"http://" + w.hosts[i].Addr().String() + ":8770"},
		client.WithHTTP(&http.Client{Transport: transport}))
	w.must(err)
	return nodes, client.Trust(w.start.Domain, w.start.Params, operatortest.OwnTable(w.start.Tables[0]))
}

func (w *wan) until(what string, holds func() bool) {
	w.t.Helper()
	for began := time.Now(); !holds(); time.Sleep(wanStep) {
		if time.Since(began) > 3*time.Minute {
			w.t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// awaitEncryptionKey waits for the first epoch with a key. It returns the current height.
func (w *wan) awaitEncryptionKey() types.Height {
	n := w.nodes[0]
	w.until("an epoch with an encryption key", func() bool {
		com, ok := n.Tables.Table(w.start.Params.EpochOf(n.Progress.IndexedHeight()))
		return ok && com.Dealt() != nil
	})
	return n.Progress.IndexedHeight()
}

// decryptedLog holds what a client has received from FollowDecrypted for namespace 42.
type decryptedLog struct {
	mu     sync.Mutex // Guards the fields below.
	texts  []string   // A dropped ciphertext appears as its error.
	blocks []int      // The number of blocks from each ciphertext to its key.
}

func (w *wan) followDecrypted(i int, from types.Height) *decryptedLog {
	log := &decryptedLog{}
	nodes, v := w.dial(i)
	go func() { // The simulation ends with the process.
		_ = nodes.FollowDecrypted(w.t.Context(), v, from, 42, func(b *client.Decrypted) error {
			log.mu.Lock()
			defer log.mu.Unlock()
			for _, c := range b.Ciphertexts {
				text := string(c.Plaintext)
				if errors.Is(c.Dropped, encrypted.ErrEpoch) {
					continue // submitSecret replaces it.
				} else if c.Dropped != nil {
					text = c.Dropped.Error()
				}
				log.texts, log.blocks = append(log.texts, text), append(log.blocks, int(c.KeyHeight)-int(b.Height))
			}
			return nil
		})
	}()
	return log
}

// await waits for n ciphertexts, and returns their plaintexts and the blocks that their keys took.
func (l *decryptedLog) await(w *wan, n int) (texts []string, blocks []int) {
	w.t.Helper()
	w.until(fmt.Sprint(n, " decrypted transactions"), func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		texts, blocks = slices.Clone(l.texts), slices.Clone(l.blocks)
		return len(texts) >= n
	})
	return texts, blocks
}

// submitSecret encrypts a transaction for namespace 42, and waits until node 0 has indexed it. Like a user, it encrypts
// again if the ciphertext is rejected or misses its epochs. It returns the plaintext and the time until it was final.
func (w *wan) submitSecret(nodes *client.Client, v *client.Verifier, number int) (text string, took time.Duration) {
	w.t.Helper()
	text, n := fmt.Sprint(secretMarker, 1000+number), w.nodes[0]
	scope := encrypted.Scope{Separator: w.start.Domain.Separator(), Namespace: 42}
	w.until("a ciphertext in one of its epochs", func() bool {
		tx, err := nodes.NewEncrypter(v, 42, false).Encrypt(w.t.Context(), []byte(text))
		if err != nil {
			return false
		}
		var hash types.Hash
		w.until("node 0 to accept or reject it", func() bool {
			var response *client.Error
			hash, err = nodes.Submit(w.t.Context(), 42, tx)
			return err == nil || errors.As(err, &response) && response.Status == http.StatusBadRequest
		})
		if err != nil {
			return false
		}
		began := time.Now()
		w.until("a final ciphertext", func() bool { return !n.Pool.Waits(hash) })
		took = time.Since(began)
		at, err := n.Disk.Transaction(hash)
		w.must(err)
		_, err = encrypted.Identify(scope, w.start.Params.EpochOf(at.Height), tx)
		return err == nil
	})
	return text, took
}

func (w *wan) checkNoPlaintextOnDisk() {
	w.must(filepath.WalkDir(os.Getenv(operatortest.DirVariable), func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			var raw []byte
			if raw, err = os.ReadFile(path); bytes.Contains(raw, []byte(secretMarker)) {
				w.t.Errorf("%s contains a plaintext", path)
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // The store deletes files while it runs.
			return nil
		}
		return err
	}))
}

// Two random operators of seven stop while a ciphertext waits for its key, so that views fail. The stake changes, and
// an operator leaves. The operators keep only shares of old payloads.
func TestWideAreaDecryptionSurvivesChurn(t *testing.T) {
	testsize.Slow(t)
	var audit shareAudit
	const settings = "n=7,epoch=16,entry=1,storage.shares_only=true,storage.recent_payloads=5s"
	runWANWith(t, settings, audit.install, func(t *testing.T, w *wan) {
		nodes, v := w.dial(0)
		_, err := nodes.SubmitEncrypted(t.Context(), v, 42, []byte("x"))
		if !errors.Is(err, client.ErrNoEncryptionKey) {
			t.Fatalf("in epoch 0: %v", err)
		}
		from, random := w.awaitEncryptionKey(), rand.New(rand.NewPCG(1, 1))
		live := w.followDecrypted(0, from)
		var sent []string
		submit := func() {
			text, _ := w.submitSecret(nodes, v, len(sent))
			sent = append(sent, text)
		}
		for round := range testsize.Choose(4, 1) {
			members := slices.Clone(w.members)
			members[round].Weight += members[round].Weight / 10
			w.l1.SetOperators(members...)
			down := random.Perm(6)[:2]
			submit()
			w.stop(1 + down[0]) // The last ciphertext has no key yet.
			w.stop(1 + down[1])
			submit()
			live.await(w, len(sent))
			w.run(1 + down[0])
			w.run(1 + down[1])
			w.until("the restarted nodes", func() bool {
				tip := w.nodes[0].Disk.Tip().Height
				return w.nodes[1+down[0]].Disk.Tip().Height >= tip && w.nodes[1+down[1]].Disk.Tip().Height >= tip
			})
		}
		w.l1.SetOperators(w.members[:6]...)
		w.until("operator 6 to leave", func() bool { submit(); return w.nodes[0].Tables.Newest().N() == 6 })
		w.stop(6)
		submit()
		texts, blocks := live.await(w, len(sent))
		replayed, _ := w.followDecrypted(3, from).await(w, len(sent))
		if !slices.Equal(texts, sent) || !slices.Equal(replayed, sent) {
			t.Errorf("sent %q, but the readers got %q and %q", sent, texts, replayed)
		}
		if audit.early.Load() > 0 || audit.sent.Load() == 0 {
			t.Errorf("%d of %d key shares were sent too early", audit.early.Load(), audit.sent.Load())
		}
		w.checkNoPlaintextOnDisk()
		t.Logf("%d ciphertexts up to epoch %d; blocks until each key: %v", len(sent), w.status(0).Rank.Epoch, blocks)
	})
}

// All leaders censor the ciphertext, so it is ordered in a fallback era, in which the losing proposals contain it too.
func TestWideAreaDecryptionSurvivesAFallbackEra(t *testing.T) {
	testsize.Slow(t)
	var audit shareAudit
	runWANWith(t, "n=4,epoch=48,consensus.view_timeout=700ms", audit.install, func(t *testing.T, w *wan) {
		live := w.followDecrypted(0, w.awaitEncryptionKey())
		nodes, v := w.dial(0)
		bribed := w.setup
		bribed.bribed = w.setup.operators
		w.current.Store(&bribed)
		hash, err := nodes.SubmitEncrypted(t.Context(), v, 42, []byte(secretMarker))
		w.must(err)
		texts, _ := live.await(w, 1)
		at, err := w.nodes[0].Disk.Transaction(hash)
		w.must(err)
		b, err := w.nodes[0].Disk.BlockAt(at.Height)
		w.must(err)
		if texts[0] != secretMarker || b.Slot.Era == 0 || audit.early.Load() > 0 || audit.sent.Load() == 0 {
			t.Errorf("got %q from slot %s, and %d of %d key shares were sent too early", texts, b.Slot,
				audit.early.Load(), audit.sent.Load())
		}
	})
}

// certifiedBlocks is a mutant that treats a block as final as soon as it has a certificate.
type certifiedBlocks struct {
	decryption.Chain
	n *inspect.Node
}

func (m certifiedBlocks) Read(ctx context.Context, h types.Height) (*types.Block, *availability.Data, error) {
	if err := m.n.Progress.AwaitIndexed(ctx, h-1); err != nil {
		return nil, nil, err
	}
	proof, err := m.n.Disk.Checkpoint(h - 1) // Its certificate is for the child.
	if err != nil {
		return m.Chain.Read(ctx, h)
	}
	b, err := m.n.Disk.Block(proof.Child.Hash())
	if err != nil {
		return m.Chain.Read(ctx, h)
	}
	data, err := m.n.Data.Retrieve(ctx, b)
	return b, data, err
}

func TestWideAreaAuditCatchesSharesBeforeFinality(t *testing.T) {
	testsize.Slow(t)
	var audit shareAudit
	mutate := func(w *wan, i int, deps *operator.Dependencies) {
		audit.install(w, i, deps)
		audited := inspect.HooksOf(deps).Decryption
		inspect.HooksOf(deps).Decryption = func(n *inspect.Node, cfg *decryption.Config) {
			audited(n, cfg)
			cfg.Chain = certifiedBlocks{cfg.Chain, n}
		}
	}
	runWANWith(t, "n=4,epoch=16", mutate, func(t *testing.T, w *wan) {
		w.awaitEncryptionKey()
		nodes, v := w.dial(0)
		for i := 0; i < 8 && audit.early.Load() == 0; i++ {
			w.submitSecret(nodes, v, i)
			time.Sleep(2 * time.Second)
		}
		if audit.early.Load() == 0 {
			t.Error("the audit did not notice the mutant")
		}
	})
}

// While all key shares are withheld, the ciphertext waits, and a different namespace is not delayed. While ciphertexts
// in other namespaces fill the network, keys still take few blocks.
func TestWideAreaDecryptionIsIsolatedBetweenNamespaces(t *testing.T) {
	testsize.Slow(t)
	var audit shareAudit
	runWANWith(t, "n=4,epoch=16,mbit=4", audit.install, func(t *testing.T, w *wan) {
		live := w.followDecrypted(0, w.awaitEncryptionKey())
		nodes, v := w.dial(0)
		audit.withhold.Store(true)
		w.submitSecret(nodes, v, 0)
		if r := w.play("for=4,kB=20,tx=500"); r.MaxLatency == 0 || r.MaxLatency > 3 || audit.sent.Load() == 0 {
			t.Errorf("other namespaces waited up to %.1f s, with %d withheld shares", r.MaxLatency, audit.sent.Load())
		}
		if texts, _ := live.await(w, 0); len(texts) > 0 {
			t.Fatalf("decrypted without key shares: %q", texts)
		}
		w.checkNoPlaintextOnDisk()
		audit.withhold.Store(false)
		live.await(w, 1)

		count := testsize.Choose(1, 0)
		if count == 0 {
			return // The flood takes about 10 seconds of CPU time.
		}
		var rejected atomic.Int64
		go w.floodWithCiphertexts(&rejected)
		w.until("the flood to fill the network", func() bool { return rejected.Load() > 20 })
		for i := range count {
			w.submitSecret(nodes, v, 1+i)
		}
		texts, blocks := live.await(w, 1+count)
		t.Logf("blocks until each key during the flood: %v", blocks[1:])
		if slices.Max(blocks[1:]) > 64 || slices.Min(blocks[1:]) < 1 {
			t.Errorf("got %q", texts)
		}
	})
}

// floodWithCiphertexts submits ciphertexts to namespace 7 at every node, as fast as the nodes accept them.
func (w *wan) floodWithCiphertexts(rejected *atomic.Int64) {
	nodes, v := w.dial(1)
	scope := encrypted.Scope{Separator: w.start.Domain.Separator(), Namespace: 7}
	random, next := rand.NewChaCha8([32]byte{7}), []byte(nil)
	for i := 0; ; i++ {
		time.Sleep(wanStep)
		if next == nil {
			epoch := w.start.Params.EpochOf(w.nodes[1].Disk.Tip().Height + 1)
			key, err := nodes.EncryptionKey(w.t.Context(), v, epoch)
			if err != nil {
				continue
			}
			// The second key is wrong, which no operator can tell.
			next, _ = encrypted.Encrypt(random, scope, []byte("junk"), *key,
				encrypted.PublicKey{Epoch: epoch + 1, Point: key.Point})
		}
		_, err := w.views[i%len(w.views)].Submit(w.t.Context(), payload.Transaction{Namespace: 7, Data: next})
		if err != nil {
			rejected.Add(1)
		}
		if err == nil || i%500 == 0 { // A ciphertext that waits for too long expires.
			next = nil
		}
	}
}

// This measures the delay that encryption adds, for docs/rollups/encryption.md. WAN_ENCRYPTED holds the network's
// settings.
func TestWideAreaDecryptionDelay(t *testing.T) {
	settings := os.Getenv("WAN_ENCRYPTED")
	if settings == "" {
		t.Skip("set WAN_ENCRYPTED, for example to n=16")
	}
	runWAN(t, "epoch=16,"+settings, func(t *testing.T, w *wan) {
		live := w.followDecrypted(0, w.awaitEncryptionKey())
		nodes, v := w.dial(0)
		var ordered, added []time.Duration
		for i := range 15 {
			_, took := w.submitSecret(nodes, v, i)
			final := time.Now()
			live.await(w, i+1)
			ordered, added = append(ordered, took), append(added, time.Since(final))
			time.Sleep(time.Duration(23*i) * time.Millisecond) // Vary the position within a view.
		}
		_, blocks := live.await(w, len(added))
		slices.Sort(ordered)
		slices.Sort(added)
		t.Logf("median until final %v; added until decrypted: median %v, maximum %v; blocks %v", ordered[7], added[7],
			added[14], blocks)
	})
}
