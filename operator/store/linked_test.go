package store

import (
	"bytes"
	"encoding/hex"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// otherFile creates a durable file outside the store.
func otherFile(t *testing.T, disk vfs.FS, path string, content []byte) {
	t.Helper()
	if err := disk.MkdirAll("other", 0o700); err != nil {
		t.Fatal(err)
	}
	f, err := disk.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		t.Fatal(err)
	}
}

// A linked payload must be written only once, and survive a power failure and the deletion of the original files.
// Pruning it must remove the links.
func TestLinkedPayloadOutlivesOriginalFiles(t *testing.T) {
	disk := vfs.NewCrashableMem()
	s := openOn(t, disk)
	c := chain(4)
	for i, d := range c[:3] {
		if err := s.Decide([]Decided{d}, c[i+1].Block, types.QC{}); err != nil {
			t.Fatal(err)
		}
	}
	otherFile(t, disk, "other/1", []byte("..first..third"))
	otherFile(t, disk, "other/2", []byte("second"))
	parts := []Part{{"other/1", 2, 5}, {"other/2", 0, 6}, {"other/1", 9, 5}}
	want := []byte("head firstsecondthird")
	u := Unsynced{s}
	if err := u.PutLinkedPayload(0, types.Hash{1}, want[:5], want[5:], parts); err != nil {
		t.Fatal(err)
	}
	if files, err := s.links.files(); err != nil || len(files) != 2 {
		t.Errorf("%d files, %v", len(files), err)
	}
	if err := errors.Join(s.Sync(), disk.Remove("other/1"), disk.Remove("other/2")); err != nil {
		t.Fatal(err)
	}
	after := openOn(t, disk.CrashClone(vfs.CrashCloneCfg{}))
	defer closeStore(t, after)
	for _, s := range []*Store{s, after} {
		if got, err := s.Payload(0, types.Hash{1}); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%q, %v", got, err)
		}
		if p, err := s.Prune(t.Context(), 3); err != nil || p.Payloads == 0 {
			t.Errorf("pruned %+v, %v", p, err)
		}
		if files, err := s.links.files(); err != nil || len(files) != 2 {
			t.Errorf("%d files are left of a payload that is used, %v", len(files), err)
		}
		if _, err := s.Prune(t.Context(), 4); err != nil {
			t.Error(err)
		}
		if files, err := s.links.files(); err != nil || len(files) != 0 {
			t.Errorf("%d files are left, %v", len(files), err)
		}
	}
	otherFile(t, disk, "other/1", []byte("..again"))
	if err := u.PutLinkedPayload(0, types.Hash{2}, nil, []byte("again"), []Part{{"other/1", 2, 5}}); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Payload(0, types.Hash{2}); err != nil || string(got) != "again" {
		t.Errorf("%q, %v", got, err)
	}
	closeStore(t, s)
}

// If a file is missing or on another disk, the payload is copied. A damaged payload counts as missing.
func TestLinkedPayloadIsIntactOrMissing(t *testing.T) {
	disk := vfs.NewMem()
	s := openOn(t, disk)
	defer closeStore(t, s)
	u := Unsynced{s}
	if err := u.PutLinkedPayload(0, types.Hash{1}, []byte("head"), []byte("data"), []Part{{"gone", 0, 4}}); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Payload(0, types.Hash{1}); err != nil || string(got) != "headdata" {
		t.Errorf("%q, %v", got, err)
	}
	otherFile(t, disk, "other/1", []byte("data"))
	// The first part has wrong bytes, and the second too few.
	for i, p := range []Part{{"other/1", 1, 3}, {"other/1", 1, 4}} {
		if err := u.PutLinkedPayload(0, types.Hash{2, byte(i)}, nil, []byte("data"), []Part{p}); err != nil {
			t.Fatal(err)
		}
		if got, err := s.Payload(0, types.Hash{2, byte(i)}); got != nil || err != nil || s.Problem() == "" {
			t.Errorf("%q, %v", got, err)
		}
	}
}

// Every later release must be able to read these rows, so their encoding must never change.
func TestLinkedRowEncodingIsStable(t *testing.T) {
	const written = "03000000020708" + "0102030400000002" +
		"8000000000000001000000000000000500000006" + "800000000000000200000000000000090000000a"
	row := linkedRow{head: []byte{7, 8}, sum: 0x01020304,
		parts: []linkedPart{{linkedFile + 1, 5, 6}, {linkedFile + 2, 9, 10}}}
	if got := hex.EncodeToString(row.encode()); got != written {
		t.Errorf("written as %s, want %s", got, written)
	}
	raw, err := hex.DecodeString(written)
	if err != nil {
		t.Fatal(err)
	}
	read, err := decodeLinked(raw)
	if err != nil || len(read.parts) != 2 || read.parts[1] != row.parts[1] || read.sum != row.sum {
		t.Errorf("read as %+v, %v", read, err)
	}
}
