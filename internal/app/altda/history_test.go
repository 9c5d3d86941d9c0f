package altda_test

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
)

func statusWith(archive *schema.Archive) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		httpx.WriteJSON(w, http.StatusOK, schema.Status{Archive: archive})
	}
}

func (f *fixture) expectShortfall(url, setting string) {
	f.t.Helper()
	f.awaitMetric(url, "espresso_altda_unarchived_namespaces 1")
	f.await("a warning that names "+setting, func() bool { return f.log.count(setting) > 0 })
}

func TestServerNamesTheSettingThatWouldKeepItsInputs(t *testing.T) {
	for setting, archive := range map[string]*schema.Archive{
		"42 in keep.namespaces and keep.blobs": nil,
		"has 42 in keep.namespaces":            {Namespaces: []types.NamespaceID{7}, Blobs: true},
		"has keep.blobs":                       {Namespaces: []types.NamespaceID{42}},
		"has keep.from":                        {From: 1000, Blobs: true},
	} {
		t.Run(setting, func(t *testing.T) {
			f := newFixture(t)
			cfg := config(f.operatorWith("/v0/status", statusWith(archive)))
			cfg.Blobs = true
			url := f.startHealthy(cfg)
			f.expectShortfall(url, setting)
			f.expect(url+"/healthz", nil, http.StatusOK, "")
		})
	}
}

func TestServerWarnsOnceItReturnsAnInputFromBeforeTheArchive(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	height := f.node.Tip() + 2
	commitment := f.put(f.start(config(f.operatorWith("/v0/status", statusWith(&schema.Archive{})))), "early")
	f.put(f.start(config(f.operatorWith("/v0/status", statusWith(&schema.Archive{})))), "late")
	var checked atomic.Bool
	url := f.start(config(f.operatorWith("/v0/status", func(w http.ResponseWriter, r *http.Request) {
		statusWith(&schema.Archive{From: height + 1})(w, r)
		checked.Store(true)
	})))
	f.await("the first check", checked.Load)
	f.expect(url+"/get/"+commitment, nil, http.StatusOK, "early")
	f.expectShortfall(url, fmt.Sprint("keep.from at most ", height))
	if got := f.log.count("permanently keeps"); got != 1 {
		t.Errorf("%d warnings, want none but the one about the early input", got)
	}
}

func TestReadOnlyServerLearnsItsNamespaceAndThatItNeedsBlobs(t *testing.T) {
	o := blobchaintest.New(t, 3)
	f := &fixture{t: t, chain: o.Chain}
	mux := http.NewServeMux()
	mux.Handle("/", o.Handler(o))
	mux.Handle("/v0/status", statusWith(&schema.Archive{}))
	data, _ := blob.Pack([][]byte{[]byte("input")})
	at, err := o.SubmitBlob(t.Context(), 42, data)
	if err != nil {
		t.Fatal(err)
	}
	cfg := config(f.serve(mux.ServeHTTP))
	cfg.Namespace, cfg.ReadOnly = 0, true
	url := f.start(cfg)
	f.expect(fmt.Sprintf("%s/get/014501%016x%016x%x", url, 42, at.Height, at.Hash[:]), nil, http.StatusOK, "input")
	f.expectShortfall(url, "has keep.blobs")
}
