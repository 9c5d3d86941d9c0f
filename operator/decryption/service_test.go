package decryption

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

func count(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	return families[0].GetMetric()[0].GetCounter().GetValue()
}

// order decides a block with one ciphertext, and returns how many blocks later its key is final.
func (w *network) order(text string) int {
	w.t.Helper()
	got, blocks := w.read(testScope, w.decide(true, w.Encrypt(testScope, []byte(text))))
	if string(got[0].Data) != text {
		w.t.Fatalf("%q was not decrypted: %v", text, got[0].Dropped)
	}
	return blocks
}

func TestServiceOrdersOneKeyTransactionPerRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, 4)
		w.start()
		var txs [][]byte
		for i := range encrypted.MaxKeys + 1 {
			txs = append(txs, w.Encrypt(testScope, fmt.Append(nil, i)))
		}
		got, blocks := w.read(testScope, w.decide(true, txs...))
		if blocks != 1 || string(got[encrypted.MaxKeys].Data) != "16" {
			t.Fatalf("after %d blocks: %+v", blocks, got[encrypted.MaxKeys])
		}
		if extra := w.idle(200); extra != 0 || w.messages() != 2*3 || w.service(0).waiting() != 0 {
			t.Errorf("%d further transactions and %d messages", extra, w.messages())
		}
	})
}

// One operator of seven is offline. Another one sends invalid key shares and, as a collector, submits invalid keys.
func TestServiceToleratesFaultyOperators(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, 7)
		w.change = func(i int, cfg *Config) {
			if submit := cfg.Submit; i == 0 {
				cfg.Submit = func(tx payload.Transaction) error {
					copy(tx.Data[60:], w.Secrets[0].KeyShares([]encrypted.Identity{{1}}))
					return submit(tx)
				}
			}
		}
		w.intercept = func(from, _ int, message []byte) []byte {
			if from == 0 {
				copy(message[len(message)-encrypted.KeyBytes:], w.Secrets[0].KeyShares([]encrypted.Identity{{1}}))
			}
			return message
		}
		w.start(0, 1, 2, 3, 4, 5)
		var delays []int
		for i := range 12 {
			delays = append(delays, w.order(fmt.Sprint(i)))
		}
		if slowest := slices.Max(delays); slowest < 25 || slowest > 90 {
			t.Errorf("the keys took %v blocks; want a failover, and at most three attempts", delays)
		}
		found := 0.0
		for i := range 6 {
			n := count(t, w.service(i).metrics.offenders)
			if found += n; n > 1 {
				t.Errorf("operator %d counted %v offenders", i, n)
			}
		}
		if found == 0 {
			t.Error("no collector noticed the invalid key shares")
		}
	})
}

func TestServiceResumesAfterAllOperatorsRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, 4)
		w.start()
		w.order("before")
		for _, stop := range w.stops {
			stop()
		}
		txs := w.decide(true, w.Encrypt(testScope, []byte("during")))
		w.start(1, 2, 3)
		before := w.messages()
		if got, _ := w.read(testScope, txs); string(got[0].Data) != "during" {
			t.Fatal(got[0].Dropped)
		}
		if w.idle(100); w.messages()-before > 3*3 || w.service(1).waiting() != 0 {
			t.Errorf("%d messages after the restart", w.messages()-before)
		}
	})
}

// Every collector's first key transaction is lost, as it can be if the mempools are full.
func TestServiceSubmitsLostKeysAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, 4)
		var lost atomic.Int32
		w.change = func(_ int, cfg *Config) {
			submit := cfg.Submit
			cfg.Submit = func(tx payload.Transaction) error {
				if lost.Add(1) <= 4 {
					return nil
				}
				return submit(tx)
			}
		}
		w.start()
		txs := w.decide(true, w.Encrypt(testScope, []byte("secret")))
		reader := encrypted.NewReader(testScope)
		reader.Next(w.Tip(), &w.Public, txs)
		time.Sleep(3 * resubmitAfter)
		txs = w.decide(true)
		if done := reader.Next(w.Tip(), &w.Public, txs); len(done) == 0 {
			t.Errorf("no key was ordered after %d submissions", lost.Load())
		}
	})
}

// withoutReencoding is a mutant that trusts a payload before it is known to be encoded correctly.
type withoutReencoding struct{ Chain }

func (m withoutReencoding) Read(ctx context.Context, h types.Height) (*types.Block, *availability.Data, error) {
	b, data, err := m.Chain.Read(ctx, h)
	if data != nil {
		data = &availability.Data{Payload: data.Payload, Namespaces: data.Namespaces, Sound: true}
	}
	return b, data, err
}

func TestServiceSendsNothingForABadlyEncodedPayload(t *testing.T) {
	for _, mutant := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newNetwork(t, 4)
			w.change = func(_ int, cfg *Config) {
				if mutant {
					cfg.Chain = withoutReencoding{cfg.Chain}
				}
			}
			w.start()
			w.decide(false, w.Encrypt(testScope, []byte("secret")))
			if leaked := w.idle(100)+w.messages() > 0; leaked != mutant {
				t.Errorf("mutant: %v, key shares were sent: %v", mutant, leaked)
			}
		})
	}
}

func TestServiceStopsSendingAfterTheWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, 4)
		var last atomic.Uint64
		w.intercept = func(int, int, []byte) []byte {
			last.Store(uint64(w.Tip()))
			return nil
		}
		w.start()
		at := w.Tip() + 1
		got, blocks := w.read(testScope, w.decide(true, w.Encrypt(testScope, []byte("secret"))))
		if !errors.Is(got[0].Dropped, encrypted.ErrNoKey) || blocks != encrypted.Deadline {
			t.Errorf("after %d blocks: %+v", blocks, got[0])
		}
		s := w.service(0)
		if after := last.Load() - uint64(at); after > encrypted.ShareWindow || after < encrypted.ShareWindow-64 {
			t.Errorf("the last key shares were sent %d blocks after the ciphertext", after)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if count(t, s.metrics.expired) != 1 || len(s.runs)+len(s.collections)+len(s.bySender) > 0 {
			t.Error("the ciphertext was not counted as expired, or its state remains")
		}
	})
}

func TestServiceRetriesAFailedSigner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newNetwork(t, 4)
		w.change = func(_ int, cfg *Config) {
			decrypt, failed := cfg.DecryptShare, false
			cfg.DecryptShare = func(public [64]byte, share [128]byte) ([128]byte, error) {
				if !failed {
					failed = true
					return [128]byte{}, errors.New("the signer is unreachable")
				}
				return decrypt(public, share)
			}
		}
		w.start()
		if w.order("secret"); count(t, w.service(0).metrics.signerErrors) != 1 {
			t.Error("the failure was not counted")
		}
	})
}

func TestServiceDecryptsFairCiphertextsOnlyAfterRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, scope := newNetwork(t, 4), testScope
		scope.Fair = true
		w.start()
		txs := w.decide(true, w.Encrypt(scope, []byte("secret")))
		if w.idle(50)+w.messages() > 0 {
			t.Fatal("key shares were sent before the release")
		}
		b := blockAt(w.Tip())
		for i := range 3 {
			w.service(i).Release(b, scope.Namespace, txs)
		}
		if got, _ := w.read(scope, txs); string(got[0].Data) != "secret" {
			t.Fatal(got[0].Dropped)
		}
		w.idle(2)
		w.service(3).Release(b, scope.Namespace, txs) // This operator has already read the keys.
		if w.idle(2); w.service(3).waiting() != 0 {
			t.Error("the late operator still waits for the keys")
		}
	})
}

func TestQueueServesNamespacesInTurn(t *testing.T) {
	q, order := newQueue(), ""
	for _, name := range "aaaaabcb" {
		q.push(types.NamespaceID(name), job{do: func(context.Context) { order += string(name) }})
	}
	for j, ok := q.pop(); ok; j, ok = q.pop() {
		j.do(t.Context())
	}
	if order != "abcabaaa" || len(q.jobs) != 0 {
		t.Fatal(order)
	}
}

func TestAdmitRejectsCiphertextsThatWouldNotBeDecrypted(t *testing.T) {
	w := newNetwork(t, 4)
	s, tx := w.newService(0), w.Encrypt(testScope, []byte("secret"))
	s.scanned = w.Tip()
	stale, err := encrypted.Encrypt(w.Random, testScope, tx, encrypted.PublicKey{Epoch: 1, Point: w.Public.Point})
	if err := errors.Join(err, s.Admit(42, tx, false), s.Admit(42, []byte("plain"), false)); err != nil {
		t.Fatal(err)
	}
	s.queue.push(7, job{height: w.Tip() - maxNamespaceBacklog - 1})
	if err := s.Admit(42, tx, false); err != nil {
		t.Errorf("a backlog in a different namespace: %v", err)
	}
	s.queue.push(42, job{height: w.Tip() - maxNamespaceBacklog - 1})
	for want, err := range map[error]error{ErrBacklog: s.Admit(42, tx, false),
		encrypted.ErrSignature: s.Admit(43, tx, false), encrypted.ErrEpoch: s.Admit(42, stale, false)} {
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	for want, terms := range map[string]committee.Terms{"need protocol version 3": {Coin: w.Coin, Protocol: 2},
		"has no encryption key": {Protocol: 3}, "with hubs": {Protocol: 5, Dialable: "\x01"}} {
		w.table = w.table.WithTerms(terms)
		if err := s.Admit(42, tx, false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestAdmitLimitsNewNamespacesAndCheckHasNoLimits(t *testing.T) {
	w := newNetwork(t, 4)
	s, now := w.newService(0), time.Now()
	s.scanned, s.cfg.Now = w.Tip(), func() time.Time { return now }
	own := w.Encrypt(testScope, []byte("secret"))
	if err := errors.Join(s.Admit(42, own, false), s.Admit(42, own, false)); err != nil {
		t.Fatal(err)
	}
	scope, tx := testScope, own
	for s.Admit(scope.Namespace, tx, false) == nil {
		if scope.Namespace++; scope.Namespace > 60 {
			t.Fatal("ciphertexts can open any number of namespaces at once")
		}
		tx = w.Encrypt(scope, []byte("junk"))
	}
	if err := s.Admit(42, own, false); err != nil {
		t.Errorf("the established namespace: %v", err)
	}
	s.queue.push(scope.Namespace, job{height: w.Tip() - maxNamespaceBacklog - 1})
	if err := s.Check(scope.Namespace, tx, false); err != nil {
		t.Errorf("a reserved ciphertext: %v", err)
	}
}

func TestAdmitLimitsTheFreeWorkBeforeAReservedCiphertext(t *testing.T) {
	w := newNetwork(t, 4)
	tx := w.Encrypt(testScope, []byte("secret"))
	for _, namespaces := range []types.NamespaceID{1, 16} {
		s, queued := w.newService(0), 0
		for s.scanned = w.Tip(); s.Admit(42, tx, false) == nil; queued += int(namespaces) {
			if queued >= maxJobsAhead {
				t.Fatalf("a free ciphertext was accepted after %d jobs in %d namespaces", queued, namespaces)
			}
			for ns := range namespaces {
				s.queue.push(42+ns, job{height: w.Tip()})
			}
		}
		other := w.Encrypt(encrypted.Scope{Separator: testScope.Separator, Namespace: 7}, []byte("secret"))
		if err := errors.Join(s.Check(42, tx, false), s.Admit(7, other, false)); err != nil || queued != maxJobsAhead {
			t.Errorf("after %d jobs, a reserved ciphertext and an idle namespace got %v", queued, err)
		}
	}
}

func TestReceiveLimitsEachSenderSeparately(t *testing.T) {
	w := newNetwork(t, 7)
	s, shares := w.newService(0), make([]byte, encrypted.KeyBytes)
	wanted := description{w.Tip(), 42, []encrypted.Identity{{1}}}
	err := errors.Join(s.Receive(types.Address{1}, wanted.encode(shares)),
		s.Receive(types.Address{2}, wanted.encode(shares)))
	for ns := range types.NamespaceID(2 * maxMessages / 7) {
		invented := description{w.Tip(), 100 + ns, wanted.ids}
		err = errors.Join(err, s.Receive(types.Address{1}, invented.encode(shares)))
	}
	kept := s.collections[wanted.id()]
	if err != nil || len(s.collections) != maxMessages/7+1 || kept == nil || kept.shares[2] == nil {
		t.Fatalf("%d collections, %v", len(s.collections), err)
	}
	for name, err := range map[string]error{
		"not a member":   s.Receive(types.Address{9}, wanted.encode(shares)),
		"wrong length":   s.Receive(types.Address{3}, wanted.encode(shares[1:])),
		"distant height": s.Receive(types.Address{3}, (&description{w.Tip() + 999, 42, wanted.ids}).encode(shares)),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

// FuzzDecodeMessage checks that a message has only one encoding.
func FuzzDecodeMessage(f *testing.F) {
	f.Add((&description{7, 42, []encrypted.Identity{{1}, {2}}}).encode([]byte("shares")))
	f.Fuzz(func(t *testing.T, message []byte) {
		if d, shares, err := decodeMessage(message); err == nil && !bytes.Equal(d.encode(shares), message) {
			t.Fatal("the message is not canonical")
		}
	})
}
