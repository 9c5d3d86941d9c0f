package altda_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestServerStoresInputsInBlobs(t *testing.T) {
	o := blobchaintest.New(t, 3)
	f := &fixture{t: t, chain: o.Chain}
	denies := o.ServeFaulty(func(types.Height, []byte) ([]byte, error) { return nil, api.ErrNotFound })
	cfg := config(denies, o.Serve(o))
	plain := f.start(cfg)
	cfg.Blobs, cfg.MaxInputBytes = true, 4<<20
	server := f.start(cfg)
	path := fmt.Sprintf("/get/%x", f.expect(server+"/put", []byte("hello"), http.StatusOK, "\x01\x45\x01"))
	f.expect(server+path, nil, http.StatusOK, "hello")
	f.expect(plain+path, nil, http.StatusOK, "hello")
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
