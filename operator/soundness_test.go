package operator

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/store"
)

// A payload can expire while it waits for its soundness certificate, for example if the chain's L1 block jumps ahead.
func TestNodeDoesNotSignForPayloadThatItLacks(t *testing.T) {
	runCluster(t, 2, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(0, 1)
		n, a := w.nodes[0], types.Availability{Payload: types.Hash{1}}
		if _, err := (durableSigner{n}).Sign(a); err == nil {
			t.Error("the node signs for a payload that it does not store")
		}
		if err := n.disk.PutShare(a.Epoch, a.Payload, []byte{1}); err != nil {
			t.Fatal(err)
		}
		if _, err := (durableSigner{n}).Sign(a); err != nil {
			t.Errorf("the node does not sign for a stored share: %v", err)
		}
	})
}

// The store only finds a lost file when it reads from it, which can be hours after a start.
func TestNodeDoesNotSignForPayloadWhoseFileWasLostBeforeItsStart(t *testing.T) {
	dir, a := t.TempDir(), types.Availability{Payload: types.Hash{1}}
	disk, err := store.Open(dir, store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	operatortest.DecideAcrossL1Jump(t, disk, 1)
	tip, err := disk.BlockAt(disk.Tip().Height)
	if err := errors.Join(err, disk.PutPayload(a.Epoch, a.Payload, make([]byte, 100_000))); err != nil {
		t.Fatal(err)
	}
	signer := durableSigner{&Node{disk: disk, tip: tip}}
	if stored, err := signer.stores(a); !stored {
		t.Fatalf("the intact payload is not found: %v", err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.bulk"))
	if err != nil || len(files) != 1 || os.Remove(files[0]) != nil {
		t.Fatalf("cannot remove the payload's file from %v: %v", files, err)
	}
	if stored, err := signer.stores(a); stored || err != nil {
		t.Errorf("the lost payload counts as stored: %t, error: %v", stored, err)
	}
}
