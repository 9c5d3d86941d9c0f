package operator

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

func TestNodeStaysReadyUntilTheChainRunsAnUnsupportedProtocol(t *testing.T) {
	t.Parallel()
	runCluster(t, 1, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		node, next := w.nodes[0], operatortest.NewestProtocol+1
		get := func(path string) (int, string) {
			response, err := http.Get("http://" + node.API() + path)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			body, _ := io.ReadAll(response.Body)
			return response.StatusCode, string(body)
		}
		w.eventually("the node is ready", func() bool {
			status, _ := get("/readyz")
			return status == http.StatusOK
		})

		deadline := uint64(time.Now().AddDate(0, 0, 60).Unix())
		node.upgrade.NoteRelease(registry.Release{Protocol: next, Deadline: deadline})
		if status, body := get("/readyz"); status != http.StatusOK {
			t.Errorf("/readyz after the announcement: %d %s", status, body)
		}
		if _, body := get("/healthz"); !strings.Contains(body, `"protocol"`) {
			t.Errorf("/healthz does not report the announcement: %s", body)
		}

		node.upgrade.NoteOutdated(hotshot.UnsupportedProtocol{Epoch: 2, Protocol: next})
		if status, body := get("/readyz"); status == http.StatusOK || !strings.Contains(body, `"protocol"`) {
			t.Errorf("/readyz after the activation: %d %s", status, body)
		}
	})
}
