package operator

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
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
func TestNodeDoesNotSignForPayloadInALostFileOfAnEarlierRun(t *testing.T) {
	dir, a := t.TempDir(), types.Availability{Payload: types.Hash{1}}
	open := func() *store.Store {
		disk, err := store.Open(dir, store.SmallOptions())
		if err != nil {
			t.Fatal(err)
		}
		return disk
	}
	disk := open()
	if err := errors.Join(disk.PutPayload(a.Epoch, a.Payload, make([]byte, 100_000)), disk.Close()); err != nil {
		t.Fatal(err)
	}
	disk = open()
	defer disk.Close()
	files, err := filepath.Glob(filepath.Join(dir, "*.bulk"))
	if err != nil || len(files) != 1 || os.Remove(files[0]) != nil {
		t.Fatalf("cannot remove the payload's file from %v: %v", files, err)
	}
	if _, err := (durableSigner{&Node{disk: disk}}).Sign(a); err == nil {
		t.Error("the node has signed")
	}
}
