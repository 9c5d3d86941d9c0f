package cocoa_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"syscall"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

func TestRelayWithAFullDiskStillDeliversPayloads(t *testing.T) {
	real := fsync.Data
	t.Cleanup(func() { fsync.Data = real })
	fsync.Data = func(*os.File) error { return syscall.ENOSPC }
	ctx, stop := diskwatch.Start(t.Context(), zerolog.Nop(), t.TempDir())
	defer stop()
	w := newFixture(t, 1, 1, 1, 1)
	s, _ := w.relay(config(t.TempDir()))
	watched := httptest.NewServer(diskwatch.Handler(ctx, s.Handler()))
	defer watched.Close()
	until(t, "a report of the full disk", func() bool { return diskwatch.Check(ctx) != nil })
	p := w.payload(0, 10_000)
	response, body := do(t, http.MethodPut, watched.URL+p.path()+"?epoch=0",
		bytes.NewReader(wire.EncodeDocument(p.doc)), w.token(s, 0))
	if response.StatusCode != http.StatusCreated {
		t.Errorf("the upload got status %d: %s", response.StatusCode, body)
	}
}
