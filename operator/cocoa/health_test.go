package cocoa_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

func TestRelayIsUnhealthyWhileItCannotWrite(t *testing.T) {
	dir := t.TempDir()
	s, _ := newFixture(t, 1, 1, 1, 1).relay(config(dir))
	expect := func(status int, text, healthy string) {
		t.Helper()
		response, body := do(t, http.MethodGet, s.URL()+wire.PathHealth, nil, nil)
		if metric := gauge(t, s, "espresso_healthy"); response.StatusCode != status || metric != healthy ||
			!strings.Contains(string(body), text) {
			t.Errorf("%d %s, espresso_healthy %s; want %d %q", response.StatusCode, body, metric, status, text)
		}
	}
	expect(http.StatusOK, `"status":"ok"`, "1")
	must(t, os.RemoveAll(filepath.Join(dir, "shelf")))
	expect(http.StatusServiceUnavailable, "cannot write to data_dir", "0")
	must(t, os.Mkdir(filepath.Join(dir, "shelf"), 0o700))
	expect(http.StatusOK, `"status":"ok"`, "1")
}
