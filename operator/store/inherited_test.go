package store

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// storeWithLostFile returns a store that has lost the file of one value while it was closed. Open verifies the newest
// bulk file, so the lost one is older.
func storeWithLostFile(t *testing.T, pattern string, put func(*Store, types.Hash) error) (*Store, types.Hash) {
	dir, lost := t.TempDir(), types.Hash{1}
	s := openDir(t, dir)
	must(t, put(s, lost))
	closeStore(t, s)
	s = openDir(t, dir)
	if found, err := s.HasIntactData(0, lost); !found {
		t.Fatalf("the intact value is not found: %v", err)
	}
	must(t, s.PutShare(0, types.Hash{2}, make([]byte, 2*inline)))
	closeStore(t, s)
	must(t, os.Remove(filesOf(t, dir, pattern)[0]))
	s = openDir(t, dir)
	t.Cleanup(func() { closeStore(t, s) })
	return s, lost
}

func TestStoreDoesNotRelyOnAFileThatWasLostWhileItWasClosed(t *testing.T) {
	data, batch := bytes.Repeat([]byte{7}, 2*inline), filepath.Join(t.TempDir(), "batch")
	must(t, os.WriteFile(batch, data, 0o600))
	for name, c := range map[string]struct {
		pattern string
		kind    byte
		put     func(*Store, types.Hash) error
	}{
		"share":   {"*.bulk", kindShare, func(s *Store, h types.Hash) error { return s.PutShare(0, h, data) }},
		"payload": {"*.bulk", kindPayload, func(s *Store, h types.Hash) error { return s.PutPayload(0, h, data) }},
		"linked": {"*.linked", kindPayload, func(s *Store, h types.Hash) error {
			return Unsynced{s}.PutLinkedPayload(0, h, nil, data, []Part{{File: batch, Size: len(data)}})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s, lost := storeWithLostFile(t, c.pattern, c.put)
			if found, err := s.HasIntactData(0, lost); found || err != nil {
				t.Errorf("the lost value counts as stored: %t, error: %v", found, err)
			}
			s, lost = storeWithLostFile(t, c.pattern, c.put)
			must(t, c.put(s, lost))
			if got, err := s.data(c.kind, 0, lost); !bytes.Equal(got, data) {
				t.Errorf("the value was not written again: %d bytes, error: %v", len(got), err)
			}
		})
	}
}
