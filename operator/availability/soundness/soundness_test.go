package soundness

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

var statement = types.Availability{Epoch: testEpoch, Payload: types.Hash{0xAB, 2, 3}}

func TestCollectorCertifiesWithFewMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(16)...)
		defer w.close()
		w.run(upTo(16)...)
		w.own(statement, upTo(16)...)
		advanceTime(2 * time.Second)
		for i := range 16 {
			w.wantCertificate(i, statement)
		}
		if w.sent > 11*3 { // Only a quorum of 11 operators signs, and each sends its signature to 3 collectors.
			t.Errorf("%d signatures were sent for 16 operators", w.sent)
		}
		if len(w.reports) != 0 {
			t.Errorf("somebody was blamed: %v", w.reports)
		}
		// Only the first six of the eleven signatures are used, so that many certificates have the same signers.
		var first types.Bitmap
		for k := range 6 {
			first = first.With((collector(w.com, statement, 0) + types.OperatorIndex(k)) % 16)
		}
		if cert, err := w.nodes[0].Certificate(testEpoch, statement.Payload); err != nil || !slices.Equal(cert.Signers,
			first) {
			t.Errorf("%v signed, %v; want %v", cert.Signers, err, first)
		}
	})
}

// A Byzantine third of the stake must not be able to certify an incorrectly encoded payload.
func TestCollectorRequiresMoreThanOneThird(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 5, 5, 5, 10, 10)
		defer w.close()
		w.run(upTo(5)...)
		w.own(statement, 0, 1) // these two have weight 10 of 35, and the threshold is 12
		advanceTime(time.Hour)
		for i := range 5 {
			if cert, err := w.nodes[i].Certificate(testEpoch, statement.Payload); cert != nil || err != nil {
				t.Errorf("operator %d: %+v, %v", i, cert, err)
			}
		}
		w.own(statement, 2) // a third signer raises the weight to 15
		advanceTime(10 * time.Minute)
		for i := range 3 {
			w.wantCertificate(i, statement)
		}
	})
}

// If all operators that collect a payload's signatures are offline, a node fetches the signatures from one operator
// after another.
func TestCertificateWithoutCollectors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(10)...)
		defer w.close()
		var alive []int
		for k := range 3 {
			w.acts[collector(w.com, statement, k)] = crashed
		}
		for i := range 10 {
			if w.acts[types.OperatorIndex(i)] == nil {
				alive = append(alive, i)
			}
		}
		w.run(alive...)
		w.own(statement, alive...)
		advanceTime(time.Minute)
		for _, i := range alive {
			w.wantCertificate(i, statement)
		}
	})
}

// An operator that does not sign immediately signs when no certificate appears. Here the threshold requires its
// signature.
func TestCollectorSignsLateIfNeeded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(4)...)
		defer w.close()
		first := int(collector(w.com, statement, 0))
		third, last := (first+2)%4, (first+3)%4
		w.acts[types.OperatorIndex(first)], w.acts[types.OperatorIndex((first+1)%4)] = crashed, crashed
		w.run(third, last)
		w.own(statement, third, last)
		advanceTime(time.Second)
		if w.nodes[last].ownSignature(statement) != nil {
			t.Error("the last one signed at once")
		}
		advanceTime(time.Minute)
		w.wantCertificate(third, statement)
		w.wantCertificate(last, statement)
	})
}

func TestCollectorReportsInvalidSignatures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(7)...)
		defer w.close()
		first := collector(w.com, statement, 0)
		var liars, honest []int
		for i := range 7 {
			if types.OperatorIndex(i) != first && len(liars) < 2 {
				liars = append(liars, i)
				continue
			}
			honest = append(honest, i)
		}
		for _, i := range liars { // one signs a different statement, and one sends an invalid point
			sig := w.keys[i].Sign(w.domain.Digest(types.Availability{Epoch: testEpoch + 1, Payload: statement.Payload}))
			if i == liars[1] {
				sig = types.Signature{1}
			}
			m := &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: statement,
				Signer: types.OperatorIndex(i), Sig: sig}}
			if err := w.nodes[first].Add(w.com.Member(types.OperatorIndex(i)).Operator, m); err != nil {
				t.Fatal(err)
			}
			w.acts[types.OperatorIndex(i)] = crashed
		}
		w.run(honest...)
		w.own(statement, int(first)) // its signature and the two invalid ones together reach the threshold
		advanceTime(200 * time.Millisecond)
		if cert, _ := w.nodes[first].Certificate(testEpoch, statement.Payload); cert != nil {
			t.Fatal("a certificate of one good signature")
		}
		for _, i := range liars {
			if !w.reports[report{types.OperatorIndex(i), availability.BadSignature}] {
				t.Errorf("operator %d was not named: %v", i, w.reports)
			}
		}
		w.own(statement, honest...)
		advanceTime(time.Minute)
		for _, i := range honest {
			w.wantCertificate(i, statement)
		}
		if len(w.reports) != 2 {
			t.Errorf("blamed: %v", w.reports)
		}
	})
}

func TestPullRejectsInvalidCertificates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(7)...)
		defer w.close()
		sum, err := bls.Aggregate([]types.Signature{w.keys[1].Sign(w.domain.Digest(statement)),
			w.keys[2].Sign(w.domain.Digest(statement))})
		if err != nil {
			t.Fatal(err)
		}
		light := &types.AvailabilityCert{Signers: types.NewBitmap(1, 2), Sig: sum} // valid, but below the threshold
		forged := &types.AvailabilityCert{Signers: types.NewBitmap(0, 1, 2, 3),
			Sig: w.keys[1].Sign(w.domain.Digest(statement))}
		outside := &types.AvailabilityCert{Signers: types.NewBitmap(0, 1, 2, 300)}
		lies := [][]byte{encodeResponse([]response{{cert: light}}), encodeResponse([]response{{cert: forged}}),
			encodeResponse([]response{{cert: outside}})}
		var alive []int
		for k, lie := range lies {
			w.acts[collector(w.com, statement, k)] = func(context.Context, []byte) ([]byte, error) { return lie, nil }
		}
		for i := range 7 {
			if w.acts[types.OperatorIndex(i)] == nil {
				alive = append(alive, i)
			}
		}
		w.run(alive...)
		w.own(statement, alive...)
		advanceTime(time.Minute)
		for _, i := range alive {
			w.wantCertificate(i, statement)
		}
		for k := range lies {
			if !w.reports[report{collector(w.com, statement, k), availability.BadSignature}] {
				t.Errorf("lie %d was not refused: %v", k, w.reports)
			}
		}
	})
}

// A node that was offline remembers which payloads still need a certificate, and fetches those from others. So does a
// node outside the stake table.
func TestPullCatchesUpMissedCertificates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(4)...)
		defer w.close()
		var many []types.Availability
		for i := range 150 {
			many = append(many, types.Availability{Epoch: testEpoch + types.Epoch(i%2), Payload: types.Hash{byte(i),
				1}})
		}
		for _, a := range many {
			w.own(a, 3) // operator 3 verifies the payload, but is not running and so does not sign
		}
		w.run(0, 1)
		for _, a := range many {
			w.own(a, 0, 1)
		}
		advanceTime(5 * time.Second)
		w.make(3, Config{Open: 8})
		w.run(3)
		watcher := newMemory()
		outsider, err := New(Config{Domain: w.domain, Committees: w.table, Crypto: w.nodes[0].cfg.Crypto,
			Store: watcher, Network: link{w, 99}})
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go outsider.Run(ctx)
		for _, a := range many {
			if err := outsider.MarkSound(a); err != nil {
				t.Fatal(err)
			}
		}
		advanceTime(time.Minute)
		for _, a := range many {
			for _, i := range []int{0, 1, 3} {
				w.wantCertificate(i, a)
			}
			if watcher.certs[a] == nil {
				t.Errorf("the outsider has no certificate of %s", a.Payload.Short())
			}
		}
		for i, node := range w.nodes {
			if len(node.open) != 0 && i != 2 || node.wanted != 0 {
				t.Errorf("operator %d keeps %d tallies open", i, len(node.open))
			}
		}
	})
}

// A syncing node passes through epochs faster than it gets their certificates. Payloads of past epochs must not fill
// the memory that is needed to collect signatures for new ones.
func TestPullEvictsTalliesOfClosedEpochs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(4)...)
		defer w.close()
		w.make(3, Config{Open: 8})
		for i := range 20 {
			w.own(types.Availability{Epoch: testEpoch - 5, Payload: types.Hash{byte(i), 1}}, 3)
		}
		w.run(upTo(4)...)
		fresh := types.Availability{Epoch: testEpoch, Payload: types.Hash{1}}
		w.own(fresh, upTo(4)...)
		advanceTime(time.Minute)
		w.wantCertificate(3, fresh) // operator 3 is not a collector of this payload, so it must fetch the certificate
	})
}

func TestAddRejectsSignatureFromOtherSender(t *testing.T) {
	w := newCluster(t, ones(4)...)
	m := &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: statement, Signer: 1}}
	for name, from := range map[string]types.Address{"another operator": w.com.Member(2).Operator,
		"a stranger": {0xFF}} {
		var refusal *availability.Refusal
		if err := w.nodes[0].Add(from, m); !errors.As(err, &refusal) || refusal.Reason != availability.WrongSigner {
			t.Errorf("from %s: %v", name, err)
		}
	}
	m.Body.Epoch = 99
	if err := w.nodes[0].Add(w.com.Member(1).Operator, m); err != nil || len(w.nodes[0].open) != 0 {
		t.Errorf("of an unknown epoch: %v", err)
	}
}

// An operator that signs arbitrary payloads only uses up its own quota.
func TestAddBoundsUnwantedSignatures(t *testing.T) {
	w := newCluster(t, ones(4)...)
	node, from := w.nodes[0], w.com.Member(1).Operator
	for i := range 1000 {
		m := &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: types.Availability{Epoch: testEpoch,
			Payload: types.Hash{byte(i), byte(i >> 8)}}, Signer: 1}}
		if err := node.Add(from, m); err != nil {
			t.Fatal(err)
		}
	}
	if len(node.open) != 32 || len(node.unwanted[from]) != 32 {
		t.Errorf("%d tallies and %d places for one operator's statements", len(node.open), len(node.unwanted[from]))
	}
	other := &types.AvailabilityMsg{Signed: types.Signed[types.Availability]{Body: types.Availability{Epoch: testEpoch,
		Payload: types.Hash{1, 0}}, Signer: 2}}
	if err := node.Add(w.com.Member(2).Operator, other); err != nil || len(node.open) != 33 {
		t.Errorf("another operator's statement: %v, %d", err, len(node.open))
	}
}

func TestCollectorStopsOnDiskFailure(t *testing.T) {
	w := newCluster(t, ones(4)...)
	broken := errors.New("no space left")
	w.stores[0].broken = broken
	if err := w.nodes[0].MarkSound(statement); !errors.Is(err, broken) {
		t.Errorf("own: %v", err)
	}
	if err := w.nodes[0].Run(t.Context()); !errors.Is(err, broken) {
		t.Errorf("run: %v", err)
	}
	if _, err := w.nodes[0].Serve(t.Context(), encodeRequest([]types.Availability{statement})); !errors.Is(err,
		broken) {
		t.Errorf("serve: %v", err)
	}
}

func FuzzSoundnessRequest(f *testing.F) {
	f.Add(encodeRequest([]types.Availability{statement, {Epoch: 1}}))
	f.Add(encodeRequest(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if list, err := decodeRequest(b); err == nil && !bytes.Equal(encodeRequest(list), b) {
			t.Fatal("encode(decode(b)) is not b")
		}
	})
}

func FuzzSoundnessAnswer(f *testing.F) {
	list := []types.Availability{statement, {Epoch: 1}, {Epoch: 2}}
	f.Add(encodeResponse([]response{{sig: &types.Signature{4}}, {},
		{cert: &types.AvailabilityCert{Signers: types.NewBitmap(3, 70), Sig: types.Signature{2}}}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if got, err := decodeResponse(b, list); err == nil && !bytes.Equal(encodeResponse(got), b) {
			t.Fatal("encode(decode(b)) is not b")
		}
	})
}

// countingCrypto counts calls to Verify, each of which is one multi-pairing.
type countingCrypto struct {
	verify.BLS
	mu sync.Mutex
	n  int
}

func (c *countingCrypto) Verify(claims ...verify.Claim) error {
	c.mu.Lock()
	c.n++
	c.mu.Unlock()
	return c.BLS.Verify(claims...)
}

// Many concurrent payloads need few multi-pairings, both for aggregated and for fetched certificates.
func TestCollectorVerifiesInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, ones(7)...)
		defer w.close()
		crypto := &countingCrypto{}
		w.nodes[0].cfg.Crypto = crypto
		w.nodes[0].certifier = availability.NewCertifier(w.domain, crypto)
		w.run(upTo(7)...)
		for i := range 40 {
			w.own(types.Availability{Epoch: testEpoch, Payload: types.Hash{byte(i), 1, 2, 3, 4, 5, 6, byte(i)}},
				upTo(7)...)
		}
		advanceTime(10 * time.Second)
		for i := range 40 {
			w.wantCertificate(0, types.Availability{Epoch: testEpoch, Payload: types.Hash{byte(i), 1, 2, 3, 4, 5, 6,
				byte(i)}})
		}
		if crypto.n > 10 {
			t.Errorf("%d products of pairings for 40 payloads", crypto.n)
		}
	})
}
