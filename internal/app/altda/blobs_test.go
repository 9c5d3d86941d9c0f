package altda_test

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// blobInput returns the smallest input that a server stores in a blob.
func blobInput() []byte { return apitest.Bytes("frame", 16<<10) }

func TestServerStoresInputsInBlobs(t *testing.T) {
	o := blobchaintest.New(t, 3)
	f := &fixture{t: t, chain: o.Chain}
	denies := o.ServeFaulty(func(types.Height, []byte) ([]byte, error) { return nil, api.ErrNotFound })
	cfg := config(denies, o.Serve(o))
	plain := f.start(cfg)
	cfg.Blobs, cfg.MaxInputBytes = true, 4<<20
	server := f.start(cfg)
	input := blobInput()
	path := fmt.Sprintf("/get/%x", f.expect(server+"/put", input, http.StatusOK, "\x01\x45\x01"))
	f.expect(server+path, nil, http.StatusOK, string(input))
	f.expect(plain+path, nil, http.StatusOK, string(input))
	f.expect(f.start(config(denies))+path, nil, http.StatusServiceUnavailable, "")
	f.expect(server+"/put", make([]byte, o.MaxBlob()), http.StatusRequestEntityTooLarge, "")

	order := func(version byte, tx []byte) string {
		hash := payload.Transaction{Namespace: 42, Data: tx}.Hash()
		return fmt.Sprintf("%s/get/0145%02x%016x%016x%x", server, version, 42, uint64(o.Order(tx)), hash[:])
	}
	reference := o.Reference(1, "inside")
	f.expect(order(0, reference), nil, http.StatusOK, string(reference)) // Version 0 never names a blob.
	f.expect(order(1, []byte("no reference")), nil, http.StatusNotFound, "")
	f.expect(order(1, o.Sign(o.Encode(blobtest.NewBad, 1, []byte("bad")))), nil, http.StatusNotFound, "")
}

func TestServerUsesATransactionIfABlobIsRejectedOrTheInputIsSmall(t *testing.T) {
	for reason, status := range map[string]int{
		schema.ReasonBlobQuota: http.StatusServiceUnavailable,
		schema.ReasonBlobsOff:  http.StatusNotImplemented,
		"too_large":            http.StatusRequestEntityTooLarge,
		"unknown":              http.StatusInternalServerError,
	} {
		t.Run(reason, func(t *testing.T) {
			f := newFixture(t)
			var uploads atomic.Int32
			cfg := config(f.operatorWith("/v0/submit/blob/", func(w http.ResponseWriter, _ *http.Request) {
				uploads.Add(1)
				httpx.WriteJSON(w, status, schema.Error{Error: "rejected", Reason: reason})
			}))
			cfg.Blobs = true
			url := f.start(cfg)
			for want, input := range [][]byte{blobInput()[1:], blobInput()} {
				commitment := f.expect(url+"/put", input, http.StatusOK, "\x01\x45\x00")
				f.expect(fmt.Sprintf("%s/get/%x", url, commitment), nil, http.StatusOK, string(input))
				if got := int(uploads.Load()); got != want || f.log.count("using an ordinary transaction") != want {
					t.Errorf("%d bytes: %d uploads of a blob, want %d and as many warnings", len(input), got, want)
				}
			}
		})
	}
}

func TestServerDoesNotBlameTheSizeIfOnlyABlobWouldHoldTheInput(t *testing.T) {
	f := newFixture(t)
	cfg := config(f.operator(f.node))
	cfg.Blobs = true
	f.expect(f.start(cfg)+"/put", make([]byte, 1<<19), http.StatusServiceUnavailable, "")
}
