package operator

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

func TestNodeReportsThatItDoesNotVoteWhileItRecovers(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, slowBlocks, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(3, 2)
		w.stop(3)
		if err := os.RemoveAll(w.config(3).Key.Vault); err != nil {
			t.Fatal(err)
		}
		w.run(3)
		var signing api.Service
		for range 100 {
			services := w.nodes[3].newAPIView().Status().Services
			signing = services[slices.IndexFunc(services, func(s api.Service) bool {
				return s.ID == string(progress.Signing)
			})]
			if signing.Status == api.Up {
				t.Fatal("the node reports that it votes")
			}
			time.Sleep(100 * time.Millisecond)
		}
		if !strings.Contains(signing.Reason, "at the latest in epoch 2") {
			t.Errorf("got %+v", signing)
		}
	})
}
