package typescript_test

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
)

// TestBlobVectors records the chain on which the Go client's TestFollowBlobsGivesTheSameResultFromEveryStart runs.
func TestBlobVectors(t *testing.T) {
	o, texts := blobchaintest.Mixed(t)
	c, answers, openings := o.Chain, map[string]json.RawMessage{}, map[string][]byte{}
	web := httptest.NewServer(recorder(answers, o.Handler(o)))
	defer web.Close()
	nodes, err := client.New([]string{web.URL})
	if err != nil {
		t.Fatal(err)
	}
	v, want := client.Trust(c.Domain, c.Epochs, c.Table(0)), map[types.Height][][]byte{}
	for h := blobchaintest.MixedFirst; h <= blobchaintest.MixedLast; h++ {
		b, err := nodes.Verified(t.Context(), v, h, 42)
		if err != nil {
			t.Fatal(err)
		}
		for i := range b.Transactions {
			if opening, err := o.Blob(t.Context(), h, 42, i); err == nil {
				openings[fmt.Sprintf("/v0/availability/blob/%d/42/%d", h, i)] = opening
			}
		}
		for _, text := range texts[h] {
			want[h] = append(want[h], []byte(text))
		}
	}
	raw, err := json.Marshal(map[string]any{
		"table":      schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0)),
		"answers":    answers,
		"openings":   openings,
		"want":       want,
		"window":     blob.Window,
		"submission": blob.SubmissionHash(42, []byte("\x00\x00\x00\x05spare")),
	})
	if err != nil {
		t.Fatal(err)
	}
	// References consist mostly of zeros, so the file has "<N>" for N times the letter A.
	raw = regexp.MustCompile("A{64,}").ReplaceAllFunc(raw, func(run []byte) []byte {
		return fmt.Appendf(nil, "<%d>", len(run))
	})
	compare(t, "testdata/blobs.json", append(raw, '\n'))
}
