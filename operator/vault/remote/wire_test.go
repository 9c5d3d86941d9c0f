package remote

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

func requests() []*request {
	return []*request{
		{kind: requestHello, hello: hello{types.Hash{1}, true, types.Hash{2}, types.Hash{3}}},
		{kind: requestPersist, record: []byte("record"), statements: everyKind()},
		{kind: requestPersist},
		{kind: requestSign, statements: []types.Statement{vote(3, 1)}},
		{kind: requestReturn, returning: types.Rank{Epoch: 1, Era: 2, View: 3}},
	}
}

func replies(t testing.TB) []*reply {
	t.Helper()
	w := newFixture(t)
	v, err := vault.Open(w.dir, w.key, domain)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for _, s := range everyKind() {
		if _, err := v.Sign(s); err != nil {
			t.Fatal(err)
		}
	}
	return []*reply{{}, {sig: &types.Signature{1}}, {status: replyRefused, reason: "vault_conflict", detail: "taken"},
		{status: replyBusy, detail: "another node"},
		{welcome: &welcome{w.key.Public().G1(), w.key.Public().G2(), domain.Separator(), v.Protection(),
			[]byte("record")}}}
}

func FuzzRequest(f *testing.F) {
	for _, q := range requests() {
		b, err := encodeRequest(q)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		q, err := decodeRequest(b)
		if err != nil {
			return
		}
		if again, err := encodeRequest(q); err != nil || !bytes.Equal(again, b) {
			t.Fatalf("two encodings of one request: %x and %x, %v", b, again, err)
		}
	})
}

func FuzzReply(f *testing.F) {
	for _, p := range replies(f) {
		f.Add(encodeReply(p))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := decodeReply(b); err == nil && !bytes.Equal(encodeReply(p), b) {
			t.Fatalf("two encodings of one reply: %x and %x", b, encodeReply(p))
		}
	})
}

func FuzzFrame(f *testing.F) {
	var good bytes.Buffer
	if err := writeFrame(&good, []byte("body")); err != nil {
		f.Fatal(err)
	}
	f.Add(good.Bytes())
	f.Add([]byte{0, 0, 0, 0})
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 1})
	f.Add([]byte{1, 0, 0, 0, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		body, err := readFrame(bytes.NewReader(b))
		if err != nil {
			return
		}
		var again bytes.Buffer
		if err := writeFrame(&again, body); err != nil || !bytes.HasPrefix(b, again.Bytes()) {
			t.Fatalf("frame does not round-trip: %v", err)
		}
	})
}

func TestDecodeRequestRejectsWrongLength(t *testing.T) {
	for _, q := range requests() {
		b, err := encodeRequest(q)
		if err != nil {
			t.Fatal(err)
		}
		for n := range b {
			if _, err := decodeRequest(b[:n]); err == nil {
				t.Errorf("request %d cut at %d was taken", q.kind, n)
			}
		}
		if _, err := decodeRequest(append(b, 0)); err == nil {
			t.Errorf("request %d with a byte too many was taken", q.kind)
		}
	}
}
