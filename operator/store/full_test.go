package store

import (
	"errors"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/espresso-avs/espresso/core/types"
)

// If the log cannot be written, Fatal must be called with the cause. All durable data must be intact once there is
// space again.
func TestStoreCallsFatalOnFullDisk(t *testing.T) {
	disk := vfs.NewCrashableMem()
	var full atomic.Bool
	o := SmallOptions()
	o.fs = errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if full.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			return syscall.ENOSPC
		}
		return nil
	}))
	heard := make(chan error, 16)
	o.Fatal = func(err error) {
		heard <- err
		runtime.Goexit() // This imitates the exit of the process.
	}
	s, err := Open("store", o)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.PutShare(1, types.Hash{1}, []byte("before")); err != nil {
		t.Fatal(err)
	}
	full.Store(true)
	went := make(chan error, 1)
	go func() {
		defer close(went)
		went <- s.PutShare(1, types.Hash{2}, []byte("after"))
	}()
	if err, ok := <-went; ok {
		t.Errorf("the write came back: %v", err)
	}
	if err := <-heard; !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("the program heard %v", err)
	}
	again := openOn(t, disk.CrashClone(vfs.CrashCloneCfg{}))
	defer closeStore(t, again)
	if got, err := again.Share(1, types.Hash{1}); err != nil || string(got) != "before" {
		t.Errorf("share %q, %v", got, err)
	}
	if err := again.PutShare(1, types.Hash{2}, []byte("after")); err != nil {
		t.Error(err)
	}
}
