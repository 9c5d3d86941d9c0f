package remote

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// authority is the interface that a node needs. Both a vault and a Client implement it.
type authority interface {
	Authority
	Observing() bool
	Close() error
}

var (
	_ authority = (*vault.Vault)(nil)
	_ authority = (*Client)(nil)
)

func everyKind() []types.Statement {
	return []types.Statement{vote(3, 1), types.Proposal{Slot: types.Slot{View: 4}, Block: types.Hash{2}},
		types.Timeout{View: types.ViewEra, High: types.Rank{View: 2}},
		types.Complaint{Epoch: 1, Era: 2}, types.Overdue{Epoch: 1, Round: 2, Payload: types.Hash{3}},
		types.Election{Era: 1, Lane: 2},
		types.Coin{Era: 1}, types.Toss{Era: 1}, types.Dealing{Epoch: 2,
			Secret: types.Hash{3}}, types.Vote{Slot: types.Slot{Era: 1, View: 1,
			Lane: 3}, Justify: types.Rank{View: 2}},
		fair.Received{Epoch: 9, Namespace: 2, Transactions: types.Hash{3}, TimeMs: 4},
		blob.Receipt{Epoch: 9, From: 1, Namespace: 2, Commitment: types.Hash{3}, Size: 5, Count: 4},
		fair.Complete{Epoch: 9, Namespace: 2, TimeMs: 3, WindowMs: 4},
		types.Availability{Epoch: 9, Payload: types.Hash{1}}, types.Ready{Epoch: 9,
			Protocol: 2}, types.PeerAuth{PeerIDHash: types.Hash{1}, Epoch: 2, Expiry: 3, Challenge: types.Hash{4}},
		types.Resume{Epoch: 1, Height: 2, Block: types.Hash{3}, TreeRoot: types.Hash{4}, Table: types.Hash{5},
			NextTable: types.Hash{6}, L1: types.L1Ref{Number: 7, Hash: types.Hash{8}}}}
}

func TestClientSignsEveryStatementType(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	c := w.dial(r.address)
	if !c.Public().Equal(w.key.Public()) || c.Observing() {
		t.Fatal("another key, or an observer")
	}
	for _, s := range everyKind() {
		sig, err := c.Sign(s)
		if err != nil {
			t.Fatalf("%T: %v", s, err)
		}
		if _, tosses := s.(types.Toss); tosses {
			if sig != w.key.Toss(domain.Digest(s)) {
				t.Error("another toss than the key's")
			}
		} else if err := bls.Verify(w.key.Public(), domain.Digest(s), sig); err != nil {
			t.Errorf("%T: %v", s, err)
		}
		if c.Protection().Foreign(s) {
			t.Errorf("%T: the client does not know its own signature", s)
		}
	}
	if !reflect.DeepEqual(c.Protection(), r.vault.Protection()) {
		t.Errorf("the client follows %v, the signer is at %v", c.Protection(), r.vault.Protection())
	}
	if st := r.server.Status(); !st.Connected || st.Signed != uint64(len(everyKind())) {
		t.Errorf("status %+v", st)
	}
}

func TestSignerEnforcesSlashingProtection(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	c := w.dial(r.address)
	if err := c.Persist([]byte("one"), vote(3, 1)); err != nil {
		t.Fatal(err)
	}
	var refused *vault.Refusal
	if _, err := c.Sign(vote(3, 2)); !errors.As(err, &refused) || refused.Reason != vault.RefusedConflict {
		t.Errorf("conflict: %v", err)
	}
	if err := c.Persist([]byte("two"), vote(2, 1)); !errors.As(err, &refused) ||
		refused.Reason != vault.RefusedRegression {
		t.Errorf("regression: %v", err)
	}
	if got := string(c.Record()); got != "one" {
		t.Errorf("record %q after a refusal", got)
	}
	if _, err := c.Sign(types.Rank{}); !errors.As(err, &refused) || refused.Reason != vault.RefusedKind {
		t.Errorf("no statement: %v", err)
	}
	if _, err := c.Sign(vote(4, 1)); err != nil {
		t.Errorf("after refusals: %v", err)
	}
	if st := r.server.Status(); st.Refused != 2 {
		t.Errorf("%d refusals told", st.Refused)
	}
}

func TestSignerStoresSafetyRecord(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	first := w.dial(r.address)
	record := bytes.Repeat([]byte{9}, 200<<10) // This spans several TLS records, and makes the vault's file grow.
	if err := first.Persist(record, vote(1, 1)); err != nil {
		t.Fatal(err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	if err := r.stop(); err != nil {
		t.Fatal(err)
	}
	second := w.dial(w.start("127.0.0.1:0").address)
	if !bytes.Equal(second.Record(), record) {
		t.Errorf("%d bytes came back", len(second.Record()))
	}
	if top, _ := second.Protection().Top(); top != (types.Rank{View: 1}) {
		t.Errorf("armed above %s", top)
	}
	if _, err := first.Sign(vote(2, 1)); !errors.Is(err, vault.ErrClosed) {
		t.Errorf("closed client: %v", err)
	}
}

func TestSignerServesOneNodeAtATime(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	first := w.dial(r.address)
	cfg := w.config(r.address)
	cfg.Patience = 50 * time.Millisecond
	if _, err := Dial(t.Context(), cfg); !errors.Is(err, ErrBusy) {
		t.Fatalf("second node: %v", err)
	}
	if _, err := first.Sign(vote(1, 1)); err != nil {
		t.Errorf("the first node was disturbed: %v", err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	w.dial(r.address) // Waits until the signer no longer serves the previous node.
}

func TestSignerFencesOutdatedNode(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	paused := w.dial(r.address)
	if err := paused.Persist([]byte("old"), vote(1, 1)); err != nil {
		t.Fatal(err)
	}
	if err := r.stop(); err != nil { // The paused node does not notice the restart.
		t.Fatal(err)
	}
	r = w.start(r.address)
	other := w.dial(r.address)
	if err := other.Persist([]byte("new"), vote(2, 1)); err != nil {
		t.Fatal(err)
	}
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	if err := paused.Persist([]byte("old"), vote(3, 1)); !errors.Is(err, ErrFenced) && !errors.Is(err, ErrBusy) {
		t.Fatalf("a node with an old record: %v", err)
	}
	if err := r.stop(); err != nil {
		t.Fatal(err)
	}
	v, err := vault.Open(w.dir, w.key, domain)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	if got := string(v.Record()); got != "new" {
		t.Errorf("record %q", got)
	}
}

// The connection breaks at many offsets of the request and the response. Every statement must still be signed, and the
// signer must end up with the latest consensus state.
func TestClientRetriesAfterBrokenConnection(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	s := newCuttingProxy(t, r.address)
	c := w.dial(s.Addr().String())
	view := types.View(0)
	for n := 0; n < 2600; n += 23 { // Covers the connection setup, the first response and part of the second.
		for _, response := range []bool{false, true} {
			view++
			c.exchange.Lock()
			s.after <- cutPoint{n, response}
			c.disconnect() // The next request needs a new connection, which the proxy breaks.
			c.exchange.Unlock()
			record := []byte{byte(view), byte(view >> 8)}
			if err := c.Persist(record, vote(view, 1)); err != nil {
				t.Fatalf("cut after %d: %v", n, err)
			}
			sig, err := c.Sign(vote(view, 1))
			if err != nil {
				t.Fatalf("cut after %d: %v", n, err)
			}
			if again, err := c.Sign(vote(view, 1)); err != nil || again != sig {
				t.Fatalf("asked again: %v", err)
			}
			if !bytes.Equal(r.vault.Record(), record) {
				t.Fatalf("record %x, want %x", r.vault.Record(), record)
			}
		}
	}
	if !reflect.DeepEqual(c.Protection(), r.vault.Protection()) {
		t.Errorf("the client follows %v, the signer is at %v", c.Protection(), r.vault.Protection())
	}
}

// A delayed request on a replaced connection must not restore older consensus state.
func TestSignerDropsRequestFromReplacedConnection(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	c := w.dial(r.address)
	r.server.mu.Lock()
	old := r.server.holder
	r.server.mu.Unlock()
	c.exchange.Lock()
	c.conn = nil // Forget the connection without closing it.
	c.exchange.Unlock()
	if err := c.Persist([]byte("new"), vote(1, 1)); err != nil {
		t.Fatal(err)
	}
	late, err := encodeRequest(&request{kind: requestPersist, record: []byte("old")})
	if err != nil {
		t.Fatal(err)
	}
	if p, _ := r.server.execute(old, late); p.status != replyBad {
		t.Errorf("status %d", p.status)
	}
	if got := string(r.vault.Record()); got != "new" {
		t.Errorf("record %q", got)
	}
}

func TestSignerRejectsUnknownCertificates(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	stranger, strangerDER := newPair(t, "stranger")
	short := func(change func(*ClientConfig)) error {
		cfg := w.config(r.address)
		cfg.Patience = 20 * time.Millisecond
		change(&cfg)
		_, err := Dial(t.Context(), cfg)
		return err
	}
	if err := short(func(c *ClientConfig) { c.Certificate = stranger }); !errors.Is(err, ErrUnreachable) {
		t.Errorf("a stranger's certificate: %v", err)
	}
	if err := short(func(c *ClientConfig) { c.Server = strangerDER }); !errors.Is(err, ErrPeer) {
		t.Errorf("a stranger's signer: %v", err)
	}
	if err := short(func(c *ClientConfig) { c.Domain.ChainID = 1 }); !errors.Is(err, vault.ErrOtherKey) {
		t.Errorf("another chain: %v", err)
	}
	old := pinned(w.node, w.signerDER)
	old.MinVersion, old.MaxVersion = tls.VersionTLS12, tls.VersionTLS12
	if conn, err := tls.Dial("tcp", r.address, old); err == nil {
		_ = conn.Close()
		t.Error("TLS 1.2 was taken")
	}
	bare := pinned(w.node, w.signerDER)
	bare.Certificates = nil
	// In TLS 1.3, the client only sees the rejection later.
	if conn, err := tls.Dial("tcp", r.address, bare); err == nil {
		if _, err := conn.Read(make([]byte, 1)); err == nil {
			t.Error("no certificate was taken")
		}
		_ = conn.Close()
	}
	plain, err := net.Dial("tcp", r.address)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := plain.Write([]byte("GET / HTTP/1.1\r\n\r\n")); err != nil {
		t.Fatal(err)
	}
	_ = plain.SetReadDeadline(time.Now().Add(10 * time.Second))
	if b, _ := readFrame(plain); b != nil {
		t.Errorf("answered in the clear: %q", b)
	}
	_ = plain.Close()
	if _, err := w.dial(r.address).Sign(vote(1, 1)); err != nil {
		t.Errorf("the right node, after strangers: %v", err)
	}
}

func TestSignerRequiresAllowReturnForRecovery(t *testing.T) {
	w := newFixture(t)
	w.dir, w.observe = t.TempDir(), true
	r := w.start("127.0.0.1:0")
	c := w.dial(r.address)
	var refused *vault.Refusal
	if !c.Observing() {
		t.Fatal("signs without a record")
	}
	if _, err := c.Sign(vote(1, 1)); !errors.As(err, &refused) || refused.Reason != vault.RefusedObserver {
		t.Errorf("vote of an observer: %v", err)
	}
	if err := c.Return(types.Rank{Epoch: 3}); !errors.As(err, &refused) {
		t.Errorf("came back without leave: %v", err)
	}
	if err := r.stop(); err != nil {
		t.Fatal(err)
	}
	w.allowReturn = true
	c = w.dial(w.start("127.0.0.1:0").address)
	if err := c.Return(types.Rank{Epoch: 3}); err != nil {
		t.Fatal(err)
	}
	if err := c.Return(types.Rank{Epoch: 3}); err != nil {
		t.Errorf("asked again: %v", err)
	}
	if m, back := c.Protection().Comeback(); !back || m != (types.Rank{Epoch: 3}) || c.Observing() {
		t.Errorf("comeback %v %v", m, back)
	}
	if err := c.Return(types.Rank{Epoch: 2}); err == nil {
		t.Error("came back lower")
	}
	if _, err := c.Sign(types.Vote{Slot: types.Slot{Epoch: 4, View: 1}, Justify: types.Rank{Epoch: 4}}); !errors.As(err,
		&refused) || refused.Reason != vault.RefusedLost {
		t.Errorf("vote of the next epoch: %v", err)
	}
	if _, err := c.Sign(types.Vote{Slot: types.Slot{Epoch: 5, View: 1}, Justify: types.Rank{Epoch: 5}}); err != nil {
		t.Errorf("vote of the epoch after it: %v", err)
	}
}

// A recovery discards the signer's record, which the client must not mistake for a write by another node.
func TestClientRecoversFromAnOutdatedRecord(t *testing.T) {
	w := newFixture(t)
	w.allowReturn = true
	c := w.dial(w.start("127.0.0.1:0").address)
	if err := c.Persist([]byte("outdated"), vote(1, 1)); err != nil {
		t.Fatal(err)
	}
	if err := c.Return(types.Rank{Epoch: 3}); err != nil {
		t.Fatal(err)
	}
	if _, back := c.Protection().Comeback(); !back || len(c.Record()) > 0 {
		t.Errorf("the state is %s, with the record %q", c.Protection(), c.Record())
	}
	c.disconnect()
	if err := c.Persist([]byte("new")); err != nil {
		t.Errorf("after a broken connection: %v", err)
	}
}

// If the vault fails, the signer must exit, so that it reads the state from disk again when it restarts.
func TestServeStopsWhenVaultFails(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	cfg := w.config(r.address)
	cfg.Patience = 20 * time.Millisecond
	c, err := Dial(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := r.vault.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Sign(vote(1, 1)); !errors.Is(err, vault.ErrBroken) && !errors.Is(err, ErrUnreachable) {
		t.Errorf("signed without a vault: %v", err)
	}
	if err := r.stop(); !errors.Is(err, vault.ErrBroken) {
		t.Errorf("the server ended with %v", err)
	}
}

// BenchmarkSign measures a PeerAuth signature over loopback TLS, which needs no disk write.
func BenchmarkSign(b *testing.B) {
	w := newFixture(b)
	c := w.dial(w.start("127.0.0.1:0").address)
	var took []time.Duration
	for b.Loop() {
		began := time.Now()
		if _, err := c.Sign(types.PeerAuth{}); err != nil {
			b.Fatal(err)
		}
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds()), "p50-us")
	b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "p99-us")
}

// BenchmarkSignInProcess measures the same signature without the network.
func BenchmarkSignInProcess(b *testing.B) {
	w := newFixture(b)
	v, err := vault.Open(w.dir, w.key, domain)
	if err != nil {
		b.Fatal(err)
	}
	defer v.Close()
	for b.Loop() {
		if _, err := v.Sign(types.PeerAuth{}); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkVote measures one vote over loopback, with a 2 kB record, an fdatasync and a signature. Package vault has
// the same benchmark without the network.
func BenchmarkVote(b *testing.B) {
	w := newFixture(b)
	c := w.dial(w.start("127.0.0.1:0").address)
	record := make([]byte, 2000)
	view := types.View(0)
	for b.Loop() {
		view++
		if err := c.Persist(record, vote(view, 1)); err != nil {
			b.Fatal(err)
		}
		if _, err := c.Sign(vote(view, 1)); err != nil {
			b.Fatal(err)
		}
	}
}

func TestClientWithUnreachableWaitsBeyondItsPatience(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	cfg, failures := w.config(r.address), 0
	cfg.Patience = time.Nanosecond
	cfg.Unreachable = func(error) error {
		if failures++; failures == 3 {
			w.start(r.address)
		}
		return nil
	}
	c, err := Dial(t.Context(), cfg)
	if err = errors.Join(err, r.stop()); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Sign(vote(1, 1)); err != nil || c.Offline() {
		t.Errorf("after %d failures: %v", failures, err)
	}
}

func TestStopWaitingEndsTheWaitForAnOfflineSigner(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	var c *Client
	cfg := w.config(r.address)
	cfg.Unreachable = func(error) error {
		c.StopWaiting()
		return nil
	}
	c, err := Dial(t.Context(), cfg)
	if err = errors.Join(err, r.stop()); err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Sign(vote(1, 1)); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a cancellation", err)
	}
}
