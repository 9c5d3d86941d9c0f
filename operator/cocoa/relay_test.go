package cocoa_test

import (
	"bytes"
	"errors"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// After one upload, every subscribed operator has its share, in both epochs. Any client can read the payload and its
// namespaces.
func TestUploadReachesEveryOperator(t *testing.T) {
	w := newFixture(t, 10, 20, 30, 40)
	s, _ := w.relay(config(t.TempDir()))
	var sinks []*pushReceiver
	for i := 1; i < 4; i++ {
		sinks = append(sinks, w.subscribe(i, s.URL()))
	}
	until(t, "three subscribers", func() bool { return gauge(t, s, "espresso_cocoa_subscribers") == "3" })
	leader := w.client(0, s.URL())
	for _, e := range []types.Epoch{0, 1} {
		p := w.payload(e, 100_000)
		must(t, leader.Upload(t.Context(), e, p.claim.Commitment, p.doc))
		for i, sink := range sinks {
			if got := wait(t, sink.shares); got.Epoch != e || got.Claim != p.claim || len(got.Bytes) == 0 {
				t.Fatalf("operator %d got a share of %+v in epoch %d, want %+v", i+1, got.Claim, got.Epoch, p.claim)
			}
		}
		reader := w.client(3, s.URL())
		d, err := reader.Document(t.Context(), e, p.claim, nil)
		if err != nil || !bytes.Equal(d.Payload, p.doc.Payload) {
			t.Fatalf("document: %v", err)
		}
		for _, id := range []types.NamespaceID{1, 5, 9, 4} {
			start, end, present := payload.Find(p.doc.Namespaces, id)
			ns, err := reader.Namespace(t.Context(), e, p.claim, id)
			if err != nil || !bytes.Equal(ns.Data, p.doc.Payload[start:end]) || ns.Proof.Present != present {
				t.Errorf("namespace %d: %v", id, err)
			}
		}
		must(t, leader.Upload(t.Context(), e, p.claim.Commitment, p.doc)) // a repeated upload is not pushed again
	}
	for _, sink := range sinks {
		if len(sink.shares) != 0 {
			t.Error("a share was pushed twice")
		}
	}
}

func TestRangesAndCaching(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	for _, hot := range []int64{0, 1 << 20} { // from disk, and from memory
		cfg.Storage.HotBytes = hot
		cfg.DataDir = t.TempDir()
		s, _ := w.relay(cfg)
		p := w.payload(0, 50_000)
		must(t, w.client(0, s.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
		url, want, tag := s.URL()+p.path(), wire.EncodeDocument(p.doc), `"`+p.claim.Commitment.String()+`"`
		for name, c := range map[string]struct {
			method string
			header map[string]string
			status int
			body   []byte
		}{
			"whole": {http.MethodGet, nil, 200, want},
			"head":  {http.MethodHead, nil, 200, nil},
			"range": {http.MethodGet, map[string]string{"Range": "bytes=100-1099"}, 206, want[100:1100]},
			"end":   {http.MethodGet, map[string]string{"Range": "bytes=-5"}, 206, want[len(want)-5:]},
			"range if same": {http.MethodGet, map[string]string{"Range": "bytes=0-9", "If-Range": tag}, 206,
				want[:10]},
			"range if not same": {http.MethodGet, map[string]string{"Range": "bytes=0-9", "If-Range": `"other"`}, 200,
				want},
			"known":   {http.MethodGet, map[string]string{"If-None-Match": tag}, 304, nil},
			"unknown": {http.MethodGet, map[string]string{"If-None-Match": `"other"`}, 200, want},
		} {
			answer, body := do(t, c.method, url, nil, c.header)
			if answer.StatusCode != c.status || !bytes.Equal(body, c.body) {
				t.Errorf("%s: status %d, %d bytes, want %d, %d", name, answer.StatusCode, len(body), c.status,
					len(c.body))
			}
			if h := answer.Header; h.Get("ETag") != tag ||
				h.Get("Cache-Control") != "public, max-age=31536000, immutable" {
				t.Errorf("%s: %v", name, h)
			}
		}
		if answer, _ := do(t, http.MethodGet, url, nil,
			map[string]string{
				"Range": "bytes=99999999-"}); answer.StatusCode != http.StatusRequestedRangeNotSatisfiable {
			t.Errorf("a range behind the end: status %d", answer.StatusCode)
		}
		if answer, _ := do(t, http.MethodGet, url+"/namespaces/5", nil,
			map[string]string{"If-None-Match": `"` + p.claim.Commitment.String() + `/5"`}); answer.StatusCode != 304 {
			t.Errorf("a known namespace: status %d", answer.StatusCode)
		}
	}
}

// An invalid upload is rejected before it is stored or pushed.
func TestUploadRejectsInvalidPayloads(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	p, other := w.payload(0, 30_000), w.payload(0, 30_000)
	session := w.token(s, 0)
	raw := wire.EncodeDocument(p.doc)
	gap := wire.Document{Namespaces: p.doc.Namespaces, Payload: p.doc.Payload[:len(p.doc.Payload)-1]}
	flipped := bytes.Clone(raw)
	flipped[len(flipped)-1] ^= 1
	for name, c := range map[string]struct {
		path   string
		body   []byte
		status int
		reason cocoa.Reason
	}{
		"another payload":   {p.path() + "?epoch=0", wire.EncodeDocument(other.doc), 422, cocoa.WrongData},
		"a flipped bit":     {p.path() + "?epoch=0", flipped, 422, cocoa.WrongData},
		"a broken table":    {p.path() + "?epoch=0", wire.EncodeDocument(&gap), 422, cocoa.BadTable},
		"nothing":           {p.path() + "?epoch=0", nil, 400, cocoa.BadRequest},
		"another version":   {p.path() + "?epoch=0", append([]byte{9}, raw[1:]...), 400, cocoa.BadRequest},
		"the empty payload": {p.path() + "?epoch=0", wire.EncodeDocument(&wire.Document{}), 422, cocoa.WrongData},
		"above the limit":   {p.path() + "?epoch=0", make([]byte, wire.MaxDocument(1<<20)+1), 413, cocoa.Oversize},
		"an unknown epoch":  {p.path() + "?epoch=9", raw, 403, cocoa.UnknownEpoch},
		"no epoch":          {p.path(), raw, 400, cocoa.BadRequest},
		"no commitment":     {wire.PathPayloads + "0x12?epoch=0", raw, 400, cocoa.BadRequest},
		"a commitment in hex": {wire.PathPayloads + p.claim.Commitment.String()[2:] + "?epoch=0", raw, 400,
			cocoa.BadRequest},
	} {
		answer, body := do(t, http.MethodPut, s.URL()+c.path, bytes.NewReader(c.body), session)
		if got := reason(t, body); answer.StatusCode != c.status || got != c.reason {
			t.Errorf("%s: status %d, %s, want %d, %s", name, answer.StatusCode, got, c.status, c.reason)
		}
	}
	// A chunked upload has no Content-Length.
	answer, body := do(t, http.MethodPut, s.URL()+p.path()+"?epoch=0", struct{ *bytes.Reader }{bytes.NewReader(raw)},
		session)
	if answer.StatusCode != http.StatusLengthRequired || reason(t, body) != cocoa.NoLength {
		t.Errorf("an upload without a length: status %d", answer.StatusCode)
	}
	if answer, _ := do(t, http.MethodGet, s.URL()+p.path(), nil, nil); answer.StatusCode != http.StatusNotFound {
		t.Errorf("a refused upload is served: status %d", answer.StatusCode)
	}
	if n := gauge(t, s, "espresso_cocoa_stored_payloads"); n != "0" {
		t.Errorf("%s payloads were kept", n)
	}
	if answer, _ := do(t, http.MethodPut, s.URL()+p.path()+"?epoch=0", bytes.NewReader(raw),
		session); answer.StatusCode != http.StatusCreated {
		t.Errorf("the right one: status %d", answer.StatusCode)
	}
}

// The least recently used payloads are evicted first, and the rest survive a restart. A relay that lost its disk starts
// empty.
func TestDiskCacheIsBoundedAndSurvivesRestart(t *testing.T) {
	w := newFixture(t, 1, 1, 1, 1)
	cfg := config(t.TempDir())
	cfg.MaxPayload = 40_000
	cfg.Storage.DiskBytes = 2*wire.MaxDocument(cfg.MaxPayload) + 1 // just over 600,000 bytes, which fits 15 payloads
	cfg.Storage.HotBytes = 0
	s, stop := w.relay(cfg)
	leader := w.client(0, s.URL())
	var all []*testPayload
	for range 20 {
		p := w.payload(0, 35_000)
		all = append(all, p)
		must(t, leader.Upload(t.Context(), 0, p.claim.Commitment, p.doc))
		w.clock.add(1e9)
	}
	check := func(c *client.Client) (kept int) {
		t.Helper()
		for i, p := range all {
			_, err := c.Document(t.Context(), 0, p.claim, nil)
			switch {
			case err == nil:
				kept++
			case !errors.Is(err, client.ErrNotFound) || kept > 0:
				t.Errorf("payload %d: %v, with %d older ones kept", i, err, kept)
			}
		}
		return kept
	}
	before := check(leader)
	if before < 10 || before > 16 {
		t.Errorf("%d payloads are kept", before)
	}
	stop()
	s, _ = w.relay(cfg)
	if after := check(w.client(0, s.URL())); after != before {
		t.Errorf("%d payloads before the restart, %d after it", before, after)
	}
}
