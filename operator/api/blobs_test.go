package api_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// rejectingBlobs fails with the error whose index is the namespace.
type rejectingBlobs []error

func (rejectingBlobs) MaxBlob() int { return 100 }

func (r rejectingBlobs) SubmitBlob(_ context.Context, ns types.NamespaceID, _ []byte) (schema.OrderedBlob, error) {
	return schema.OrderedBlob{}, r[ns]
}

func (r rejectingBlobs) Blob(_ context.Context, _ types.Height, ns types.NamespaceID, _ int) ([]byte, error) {
	return nil, r[ns]
}

func TestBlobRoutesExplainRejections(t *testing.T) {
	const binary, one, submit = "application/octet-stream", "\x00\x00\x00\x01a", "/v0/submit/blob/"
	f := start(t, limits())
	f.refused(http.MethodPost, submit+"0", binary, one, 501, schema.ReasonBlobsOff)
	server, err := api.New(f.node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits())
	if err != nil {
		t.Fatal(err)
	}
	server.ServeBlobs(rejectingBlobs{api.ErrBlobQuota, api.ErrBlobBusy, api.ErrUnavailable})
	running := httptest.NewServer(server.Handler())
	defer running.Close()
	f.base = running.URL
	f.refused(http.MethodPost, submit+"0", binary, one, 429, schema.ReasonBlobQuota)
	f.refused(http.MethodPost, submit+"1", binary, one, 503, schema.ReasonUnavailable)
	f.refused(http.MethodPost, submit+"0", binary, letters(101), 413, schema.ReasonBodyLarge)
	f.refused(http.MethodPost, submit+"0", binary, one+"b", 400, schema.ReasonBadRequest)
	f.refused(http.MethodPost, submit+"0", "application/json", one, 415, schema.ReasonContentType)
	f.refused(http.MethodGet, "/v0/availability/blob/1/2/0", "", "", 503, schema.ReasonUnavailable)
	f.refused(http.MethodGet, "/v0/availability/blob/1/3/0", "", "", 500, schema.ReasonInternal) // This panics.
	f.refused(http.MethodGet, "/v0/availability/blob/99/2/0", "", "", 404, schema.ReasonNotFound)
	for _, list := range []string{"0,", "0,-1", strings.Repeat("0,", 32) + "0"} {
		f.refused(http.MethodGet, "/v0/availability/blobs/1/2/"+list, "", "", 400, schema.ReasonBadRequest)
	}
	f.refused(http.MethodGet, "/v0/availability/blob/1/2/-1", "", "", 400, schema.ReasonBadRequest)
}

// slowBlobs counts reads, which last until they are canceled.
type slowBlobs struct {
	rejectingBlobs
	reads atomic.Int32
}

func (s *slowBlobs) Blob(ctx context.Context, _ types.Height, _ types.NamespaceID, _ int) ([]byte, error) {
	s.reads.Add(1)
	<-ctx.Done()
	return nil, api.ErrUnavailable
}

func TestOneClientCannotOccupyAllBlobReads(t *testing.T) {
	f := start(t, limits())
	synctest.Test(t, func(t *testing.T) {
		server, err := api.New(f.node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits())
		if err != nil {
			t.Fatal(err)
		}
		blobs := &slowBlobs{}
		server.ServeBlobs(blobs)
		for i, client := range []string{"192.0.2.1:1", "192.0.2.2:1", "192.0.2.3:1"} {
			for k := range 16 {
				r := httptest.NewRequest(http.MethodGet, fmt.Sprint("/v0/availability/blob/1/2/", 16*i+k), nil)
				r.RemoteAddr = client
				go server.Handler().ServeHTTP(httptest.NewRecorder(), r)
			}
			time.Sleep(time.Minute) // The requests time out, and their reads continue.
			if got, want := int(blobs.reads.Load()), min(4*(i+1), 8); got != want {
				t.Errorf("%d clients have %d reads in progress, want %d", i+1, got, want)
			}
		}
		time.Sleep(time.Hour) // The test fails if a read never ends.
	})
}
