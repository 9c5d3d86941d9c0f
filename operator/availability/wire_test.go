package availability

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestDecodeProposalRejectsOversizeShare(t *testing.T) {
	b := EncodeProposal(ProposalWithShare{Message: []byte("proposal"), Share: make([]byte, 100)})
	if p, err := DecodeProposal(b, 100); err != nil || len(p.Share) != 100 || string(p.Message) != "proposal" {
		t.Errorf("%+v, %v", p, err)
	}
	_, err := DecodeProposal(b, 99)
	wantReason(t, "share above the limit", err, Malformed)
}

func TestServeRejectsMalformedRequests(t *testing.T) {
	w := newCluster(t, 1)
	good := encodeRequest(request{Kind: kindPayload, key: key{testEpoch, types.Hash{1}}})
	for name, bad := range map[string][]byte{"nothing": nil, "cut": good[:len(good)-1],
		"longer": append(bytes.Clone(good), 0), "kind": append([]byte{1, 4}, good[2:]...)} {
		_, err := w.layers[0].Serve(t.Context(), bad)
		wantReason(t, name, err, Malformed)
	}
	if response, err := w.layers[0].Serve(t.Context(), good); err != nil || !bytes.Equal(response, notFound()) {
		t.Errorf("unknown payload: %v, %v", response, err)
	}
}

func FuzzProposal(f *testing.F) {
	f.Add(EncodeProposal(ProposalWithShare{[]byte("message"), []byte("note"), true, []byte("share")}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := DecodeProposal(b, 1<<20); err == nil && !bytes.Equal(EncodeProposal(p), b) {
			t.Fatal("encode(decode(b)) is not b")
		}
	})
}

func FuzzRequest(f *testing.F) {
	f.Add(encodeRequest(request{kindShare, key{3, types.Hash{5}}, 9}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if q, err := decodeRequest(b); err == nil && !bytes.Equal(encodeRequest(q), b) {
			t.Fatal("encode(decode(b)) is not b")
		}
	})
}

func record(d *Data) []byte { return append(recordHead(d), d.Payload...) }

func FuzzRecord(f *testing.F) {
	table := []types.Namespace{{ID: 1, End: 5, Count: 1}}
	f.Add(record(&Data{Payload: []byte("hello"), Namespaces: table, Roots: []types.Hash{{1}, {2}}, Sound: true}))
	f.Add(record(&Data{Namespaces: table}))
	f.Add(encodePayload(&Data{Payload: []byte("hello"), Namespaces: table}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if d, err := decodeRecord(b); err == nil && !bytes.Equal(record(d), b) {
			t.Fatal("encode(decode(record)) is not the record")
		}
		if d, err := decodePayload(b); err == nil && !bytes.Equal(encodePayload(d), b) {
			t.Fatal("encode(decode(answer)) is not the answer")
		}
	})
}
