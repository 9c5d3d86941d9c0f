package pod_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/pod"
)

// startCheckpoint sends only the start of a checkpoint, as a multisig would.
func (w *world) startCheckpoint() {
	w.Helper()
	steps, err := w.open().Checkpoint(w.Context(), pod.Source{Node: w.node}, false)
	must(w, err)
	w.transact(owner, steps[0].To, nil, steps[0].Data)
}

func TestAwaitCheckpointSavesProofsBeforeTheStateIsPruned(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	var messages string
	w.cfg.Notify = func(message string) {
		if messages += message; strings.Contains(message, "execute that transaction now") {
			w.startCheckpoint()
		}
	}
	p, from := w.open(), pod.Source{Node: w.node, File: filepath.Join(t.TempDir(), "proofs.json")}
	w.restake(p, 1, 32e9, 1)
	must(t, p.AwaitCheckpoint(ctx, w.node))
	if _, err := p.FinishCheckpoint(ctx, from, false); err != nil || !strings.Contains(messages, "13 minutes") {
		t.Fatalf("messages %q: %v", messages, err)
	}
	w.mineEpochs(2)
	if _, err := p.Checkpoint(ctx, pod.Source{Node: w.node}, true); err == nil ||
		!strings.Contains(err.Error(), "archive beacon node") {
		t.Fatalf("without the file: %v", err)
	}
	steps, err := p.Checkpoint(ctx, from, true)
	w.did(steps, err, pod.ProveBalances)
}
