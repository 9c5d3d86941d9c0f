package aggregator

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func serve(t *testing.T, status int, body string) Node {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v0/checkpoint/latest" {
			t.Errorf("asked %s", r.URL.Path)
		}
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(s.Close)
	return Node{&operatorapi.Node{URL: s.URL + "/", Client: s.Client()}}
}

func answerOf(c *types.Checkpoint) string {
	return fmt.Sprintf(`{"height": 7, "path": [], "checkpoint": {"bytes": "0x%x", "child": {}}}`,
		types.EncodeCheckpoint(c))
}

func TestNodeReadsCanonicalBytesOnly(t *testing.T) {
	want := &types.Checkpoint{Parent: types.Words{Height: 7}, Child: types.Words{Height: 8}}
	got, err := serve(t, 200, answerOf(want)).Latest(t.Context())
	if err != nil || got.Parent != want.Parent || got.Child != want.Child {
		t.Fatalf("%+v, %v", got, err)
	}
	if _, err := serve(t, 404, `{}`).Latest(t.Context()); !errors.Is(err, ErrNotFound) {
		t.Fatalf("a young chain: %v", err)
	}
}

func TestNodeRejectsInvalidResponses(t *testing.T) {
	for name, n := range map[string]Node{
		"server fault": serve(t, 500, ""), "no JSON": serve(t, 200, "<html>"), "no bytes": serve(t, 200, `{}`),
		"not hex":      serve(t, 200, `{"checkpoint":{"bytes":"0xzz"}}`),
		"garbage":      serve(t, 200, `{"checkpoint":{"bytes":"0x0102"}}`),
		"endless":      serve(t, 200, strings.Repeat(" ", operatorapi.MaxCheckpoint+2)),
		"nobody there": {&operatorapi.Node{URL: "http://127.0.0.1:1", Client: http.DefaultClient}},
	} {
		if c, err := n.Latest(t.Context()); err == nil || errors.Is(err, ErrNotFound) {
			t.Errorf("%s: %v, %v", name, c, err)
		}
	}
}

func FuzzAnswer(f *testing.F) {
	f.Add([]byte(answerOf(&types.Checkpoint{Parent: types.Words{Height: 7}})))
	f.Add([]byte(`{"checkpoint":{"bytes":"0x"}}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		if c, err := decodeCheckpoint(b); err == nil && c == nil {
			t.Fatal("neither a checkpoint nor an error")
		}
	})
}

func FuzzState(f *testing.F) {
	f.Add([]byte(`{"in_flight":[{"height":3,"block":"0x` + strings.Repeat("00", 32) + `","job":"0x` +
		strings.Repeat("11", 32) +
		`","sent":"2026-01-02T03:04:05Z"}],"refused":1,"refused_at":"2026-01-02T03:04:05Z"}`))
	f.Add([]byte(`{}{}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, err := decodeState(b); err == nil && s == nil {
			t.Fatal("neither a state nor an error")
		}
	})
}

func FuzzProof(f *testing.F) {
	c := &types.Checkpoint{Parent: types.Words{Height: 7}, Child: types.Words{Height: 8}}
	header := schema.NewHeader(&c.Parent)
	b, err := json.Marshal(schema.Finality{Height: 7, Header: header, Path: []schema.Header{},
		Checkpoint: schema.NewCheckpoint(c)})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Add([]byte(`{"path":[{},{}],"checkpoint":{"bytes":"0x"}}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := decodeProof(b); err == nil && (p == nil || p.checkLinks() != nil) {
			t.Fatal("a proof that proves nothing")
		}
	})
}

func TestProofMustLinkToItsBlock(t *testing.T) {
	block := types.Words{Height: 7}
	one := types.Words{Height: 8, Parent: block.Hash()}
	top := types.Words{Height: 9, Parent: one.Hash()}
	c := &types.Checkpoint{Parent: top, Child: types.Words{Height: 10, Parent: top.Hash()}}
	if err := (&Proof{Block: block, Between: []types.Words{one}, Checkpoint: c}).checkLinks(); err != nil {
		t.Fatal(err)
	}
	if err := (&Proof{Block: top, Checkpoint: c}).checkLinks(); err != nil {
		t.Fatal(err)
	}
	closing := one
	closing.Header.Flags = types.FlagClosing
	for name, p := range map[string]*Proof{
		"another block": {Block: types.Words{Height: 7, Parent: types.Hash{1}}, Between: []types.Words{one},
			Checkpoint: c},
		"a gap":                   {Block: block, Checkpoint: c},
		"upside down":             {Block: block, Between: []types.Words{top, one}, Checkpoint: c},
		"blocks beside the way":   {Block: top, Between: []types.Words{one}, Checkpoint: c},
		"a closing block between": {Block: block, Between: []types.Words{closing}, Checkpoint: c},
	} {
		if p.checkLinks() == nil {
			t.Errorf("%s: taken", name)
		}
	}
}
