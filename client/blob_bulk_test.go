package client_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

// The block has 40 tiny blobs, a large one between them, and a tiny one that is badly encoded.
func TestFollowBlobsFetchesSmallBlobsInBulk(t *testing.T) {
	o := blobchaintest.New(t, 1)
	var want []string
	references := [][]byte{o.Sign(o.Encode(blobtest.NewBad, 1, []byte("bad")))}
	for i := range 41 {
		if want = append(want, fmt.Sprint("tiny ", i)); i == 10 {
			want[i] = strings.Repeat("a", 128<<10)
		}
		references = append(references, o.Reference(1, want[i]))
	}
	h, honest := o.Order(references...), o.Handler(o)
	respond := func(body []byte) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			_, _ = w.Write(slices.Repeat(body, 1+strings.Count(r.URL.Path, ",")))
		}
	}
	wrong := types.Writer{}
	wrong.Var([]byte("\x00\x00\x00\x00\x06tiny 0"))
	for name, c := range map[string]struct {
		bulk    http.Handler
		singles int32
	}{
		"current node":    {honest, 1},
		"released node":   {http.NotFoundHandler(), 42},
		"withholds blobs": {respond(make([]byte, 4)), 42},
		"wrong blobs":     {respond(wrong.Bytes()), 42},
	} {
		var bulks, singles atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.URL.Path, "/blobs/") {
				bulks.Add(1)
				c.bulk.ServeHTTP(w, r)
				return
			} else if strings.Contains(r.URL.Path, "/blob/") {
				singles.Add(1)
			}
			honest.ServeHTTP(w, r)
		}))
		_, got := follow(t, dialBlobs(t, server.URL), trustOf(o), h, 1)
		if !slices.Equal(got, want) || bulks.Load() != 2 || singles.Load() != c.singles {
			t.Errorf("%s: got %.10q with %d bulk and %d single requests", name, got, bulks.Load(), singles.Load())
		}
		server.CloseClientConnections()
		server.Close()
	}
}
