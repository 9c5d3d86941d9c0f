package operator

import (
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/vault"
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

// strictSigner behaves like a remote signer, which rejects a recovery unless it runs with --comeback.
type strictSigner struct {
	Signer
	comeback, refused atomic.Bool
}

func (*strictSigner) Offline() bool { return false }

func (s *strictSigner) Return(highest types.Rank) error {
	if !s.comeback.Load() {
		s.refused.Store(true)
		return &vault.Refusal{Reason: vault.RefusedObserver}
	}
	return s.Signer.Return(highest)
}

func TestNodeRetriesItsRecoveryUntilTheSignerAllowsIt(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, slowBlocks, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(3, 2)
		w.stop(3)
		if err := os.RemoveAll(w.config(3).Key.Vault); err != nil {
			t.Fatal(err)
		}
		signer := new(strictSigner)
		w.wrap = func(s Signer) Signer { signer.Signer = s; return signer }
		w.run(3)
		w.eventually("the signer rejects the recovery", signer.refused.Load)
		if !slices.ContainsFunc(w.nodes[3].newAPIView().Status().Services, func(s api.Service) bool {
			return s.ID == string(progress.Signing) && strings.Contains(s.Reason, "--comeback")
		}) {
			t.Error("the health check does not name --comeback")
		}
		signer.comeback.Store(true)
		w.eventually("the recovery starts", func() bool { return !w.nodes[3].mustObserve() })
	})
}
