package api_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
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
	f.refused(http.MethodGet, "/v0/availability/blob/99/2/0", "", "", 404, schema.ReasonNotFound)
	f.refused(http.MethodGet, "/v0/availability/blob/1/2/-1", "", "", 400, schema.ReasonBadRequest)
}
