package wire

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

func document(t testing.TB) *Document {
	t.Helper()
	data, table, err := payload.Build([]payload.Transaction{{Namespace: 1, Data: []byte("one")},
		{Namespace: 7, Data: []byte("seven")}}, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	return &Document{table, data}
}

func TestDocumentRoundTrip(t *testing.T) {
	d := document(t)
	b := EncodeDocument(d)
	if int64(len(b)) != d.Len() {
		t.Fatalf("%d bytes, Len says %d", len(b), d.Len())
	}
	got, err := DecodeDocument(b, uint64(len(d.Payload)))
	if err != nil || !bytes.Equal(EncodeDocument(got), b) {
		t.Fatalf("%+v, %v", got, err)
	}
	if _, err := DecodeDocument(b, uint64(len(d.Payload))-1); !errors.Is(err, types.ErrMalformed) {
		t.Errorf("a payload above the limit: %v", err)
	}
	if _, err := DecodeDocument(b[:len(b)-1], 1<<20); !errors.Is(err, payload.ErrTable) {
		t.Errorf("a table that does not end at the payload's end: %v", err)
	}
}

func TestReadFrameChecksLimitBeforeAllocating(t *testing.T) {
	frame := AppendFrame(nil, KindProposal, []byte("proposal"))
	if k, body, err := ReadFrame(bytes.NewReader(frame), 8); err != nil || k != KindProposal ||
		string(body) != "proposal" {
		t.Fatalf("%d %q %v", k, body, err)
	}
	huge := []byte{byte(KindShare), 0xFF, 0xFF, 0xFF, 0xFF}
	// The frame has no body, so it is only reported as malformed if the length is checked before the read.
	if _, _, err := ReadFrame(bytes.NewReader(huge), 1<<20); !errors.Is(err, types.ErrMalformed) {
		t.Errorf("4 GiB frame: %v", err)
	}
	for _, bad := range [][]byte{{9, 0, 0, 0, 0}, {0, 0, 0, 0, 1, 5}, {1, 0, 0, 0, 0}} {
		if _, _, err := ReadFrame(bytes.NewReader(bad), 8); !errors.Is(err, types.ErrMalformed) {
			t.Errorf("frame %x: %v", bad, err)
		}
	}
	if _, _, err := ReadFrame(bytes.NewReader(frame[:7]), 8); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("torn frame: %v", err)
	}
}

func TestCanonicalNormalizesURL(t *testing.T) {
	for raw, want := range map[string]string{
		"https://Cocoa.Example.org/":  "https://cocoa.example.org",
		"HTTP://127.0.0.1:8790":       "http://127.0.0.1:8790",
		"https://example.org/cocoa//": "https://example.org/cocoa",
	} {
		if got, err := Canonical(raw); err != nil || got != want {
			t.Errorf("%s: %s, %v", raw, got, err)
		}
	}
	for _, raw := range []string{"", "example.org", "ftp://example.org", "https://user:secret@example.org",
		"https://example.org?x=1"} {
		if got, err := Canonical(raw); err == nil {
			t.Errorf("%q gives %q", raw, got)
		}
	}
}

// A signature for one relay is not valid for another relay or for a libp2p peer.
func TestAuthBindsTheRelay(t *testing.T) {
	a, b := Auth("https://a", 3, 9, types.Hash{1}), Auth("https://b", 3, 9, types.Hash{1})
	if a.StructHash() == b.StructHash() || a.PeerIDHash == types.Keccak([]byte("https://a")) {
		t.Error("two relays share a statement, or a relay's name may be a peer's identity")
	}
}

func FuzzDocument(f *testing.F) {
	f.Add(EncodeDocument(document(f)))
	f.Add(EncodeDocument(&Document{}))
	f.Add([]byte{1, 0xFF, 0xFF, 0xFF, 0xFF})
	f.Fuzz(func(t *testing.T, b []byte) {
		d, err := DecodeDocument(b, 1<<20)
		if err == nil && !bytes.Equal(EncodeDocument(d), b) {
			t.Errorf("%x decodes and encodes to something else", b)
		}
	})
}

func FuzzNamespaceAnswer(f *testing.F) {
	d := document(f)
	f.Add(EncodeNamespace(d.Namespaces, &payload.Proof{Root: types.Hash{1}}))
	f.Add(EncodeNamespace(d.Namespaces, &payload.Proof{Present: true, Data: []byte{1},
		Range: savoiardi.RangeProof{Path: []types.Hash{{2}}}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		table, p, err := DecodeNamespace(b)
		if err == nil && !bytes.Equal(EncodeNamespace(table, p), b) {
			t.Errorf("%x decodes and encodes to something else", b)
		}
	})
}

func FuzzFrame(f *testing.F) {
	c := savoiardi.Claim{Commitment: types.Hash{1}, Size: 5, Table: types.Hash{2}}
	f.Add(append(ShareFrame(3, c, 4), 1, 2, 3, 4))
	f.Add(AppendFrame(AppendFrame(nil, KindHeartbeat, nil), KindProposal, []byte{7}))
	f.Fuzz(func(t *testing.T, b []byte) {
		r := bytes.NewReader(b)
		for {
			at := len(b) - r.Len()
			k, body, err := ReadFrame(r, 1<<16)
			if err != nil {
				return
			}
			if again := AppendFrame(nil, k, body); !bytes.Equal(again, b[at:at+len(again)]) {
				t.Fatalf("frame at %d is written otherwise", at)
			}
			if k != KindShare {
				continue
			}
			if s, err := DecodeShare(body); err == nil &&
				!bytes.Equal(append(ShareFrame(s.Epoch, s.Claim, len(s.Bytes)), s.Bytes...),
					AppendFrame(nil, k, body)) {
				t.Fatal("a share is written otherwise")
			}
		}
	})
}

func FuzzLogin(f *testing.F) {
	f.Add([]byte(`{"operator":"0x0000000000000000000000000000000000000001","epoch":3,"expiry":9}`))
	f.Add([]byte(`{"token":"x"} {}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		var l Login
		if err := ReadJSON(bytes.NewReader(b), &l); err != nil && !errors.Is(err, types.ErrMalformed) {
			t.Errorf("%v", err)
		}
	})
}
