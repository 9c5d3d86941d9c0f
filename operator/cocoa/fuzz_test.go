package cocoa_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// noTables is a Tables without any stake table.
type noTables struct{}

func (noTables) Committee(types.Epoch) (*committee.Committee, bool) { return nil, false }

// FuzzRequest checks that no request causes an internal error, and that every rejection has a reason code.
func FuzzRequest(f *testing.F) {
	cfg := config(f.TempDir())
	now := time.Unix(1_700_000_000, 0)
	cfg.Readers.Requests = 1 << 30
	s, err := cocoa.New(cfg, cocoa.Deps{Domain: domain, Tables: noTables{}, Now: func() time.Time { return now },
		Log: zerolog.Nop()})
	must(f, err)
	f.Cleanup(func() { must(f, s.Close()) })
	commitment := types.Hash{1}.String()
	for _, seed := range []string{
		"GET " + wire.PathChallenge + " HTTP/1.1\r\nHost: x\r\n\r\n",
		"GET " + wire.PathPayloads + commitment +
			" HTTP/1.1\r\nHost: x\r\nRange: bytes=0-1,5-\r\nIf-None-Match: *\r\n\r\n",
		"HEAD " + wire.PathPayloads + commitment + "/namespaces/18446744073709551616 HTTP/1.1\r\nHost: x\r\n\r\n",
		"PUT " + wire.PathPayloads + commitment +
			"?epoch=-1 HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer 00\r\nContent-Length: 3\r\n\r\nabc",
		"POST " + wire.PathSessions + " HTTP/1.1\r\nHost: x\r\nContent-Length: 14\r\n\r\n{\"epoch\":1e99}",
		"POST " + wire.PathProposals + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
		"DELETE /v1/../v1//payloads/%00 HTTP/1.1\r\nHost: x\r\n\r\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(b)))
		if err != nil {
			return
		}
		r.RemoteAddr = "127.0.0.1:1"
		out := httptest.NewRecorder()
		s.Handler().ServeHTTP(out, r)
		if out.Code >= 500 {
			t.Errorf("status %d: %s", out.Code, out.Body)
		}
		if out.Code < 400 || r.Method == http.MethodHead || out.Code == http.StatusMethodNotAllowed {
			return
		}
		var ref wire.Refusal
		known := []cocoa.Reason{cocoa.BadRequest, cocoa.NotFound, cocoa.NoSession, cocoa.BadProof, cocoa.UnknownEpoch,
			cocoa.NotMember}
		if err := json.Unmarshal(out.Body.Bytes(), &ref); err != nil ||
			!slices.Contains(known, cocoa.Reason(ref.Reason)) {
			t.Errorf("status %d: %s", out.Code, out.Body)
		}
	})
}
