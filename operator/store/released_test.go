package store

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// This release must read the store of every earlier release. It must also encode every row exactly as that release did,
// so that a downgrade works.
func TestOpenReadsStoresOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		t.Run(r.Release, func(t *testing.T) {
			s, err := Open(filepath.Join(r.Unpack(t, "operator-3/data"), "store"), SmallOptions())
			if err != nil {
				t.Fatal(err)
			}
			defer closeStore(t, s)
			if tip := s.Tip(); tip == nil || uint64(tip.Height) < r.Height {
				t.Fatalf("the tip is %+v, want height %d", tip, r.Height)
			}
			epochs, payloads, linked := readEntireChain(t, s)
			if epochs < 3 || payloads == 0 || (linked > 0) != r.Linked {
				t.Errorf("%d epochs with %d payloads, of which %d refer to batch files", epochs, payloads, linked)
			}
			kinds := map[byte]int{}
			if err := s.scan(nil, nil, func(key, value []byte) (bool, error) {
				kinds[key[0]]++
				return true, sameBytes(s, key, value)
			}); err != nil {
				t.Error(err)
			}
			for _, k := range []byte{kindMeta, kindBlock, kindHeight, kindTable, kindHandOver, kindSoundness, kindShare,
				kindPayload, kindBulk, kindUse, kindUser, kindNode} {
				if kinds[k] == 0 {
					t.Errorf("no rows of kind %q", k)
				}
			}
		})
	}
}

// Transactions in an older index format must be found alongside new ones, until they are pruned.
func TestTransactionsOfEveryReleaseAreFound(t *testing.T) {
	for _, r := range released.All {
		t.Run(r.Release, func(t *testing.T) {
			s, err := Open(filepath.Join(r.Unpack(t, "operator-3/data"), "store"), SmallOptions())
			if err != nil {
				t.Fatal(err)
			}
			defer closeStore(t, s)
			tip := s.Tip().Height
			if err := s.PutTransactions(tip+1, []Tx{{types.Hash{1}, 2, 3}}); err != nil {
				t.Fatal(err)
			}
			hashes, want := []types.Hash{{1}}, []Location{{tip + 1, 2, 3}}
			stored, places := storedTransactions(t, s)
			if len(stored) != r.Transactions {
				t.Fatalf("%d transactions, want %d", len(stored), r.Transactions)
			}
			hashes, want = append(hashes, stored...), append(want, places...)
			for i, h := range hashes {
				if got, err := s.Transaction(h); err != nil || got != want[i] {
					t.Errorf("transaction %s is at %+v, want %+v: %v", h, got, want[i], err)
				}
			}
			if found, err := s.Indexed(append(hashes, types.Hash{2})); err != nil || !slices.Equal(found, hashes) {
				t.Errorf("%d of %d are found, %v", len(found), len(hashes), err)
			}
			if p, err := s.Prune(t.Context(), tip+2); err != nil || p.Transactions != len(hashes) {
				t.Errorf("pruned %+v, %v", p, err)
			}
			if found, err := s.Indexed(hashes); err != nil || found != nil {
				t.Errorf("%d are found after they were pruned, %v", len(found), err)
			}
		})
	}
}

// storedTransactions lists the transactions in the payloads of all decided blocks, without using the index.
func storedTransactions(t *testing.T, s *Store) (hashes []types.Hash, places []Location) {
	t.Helper()
	for h := range s.Tip().Height + 1 {
		b, err := s.BlockAt(h)
		if err != nil {
			t.Fatal(err)
		}
		if b.Header.PayloadSize == 0 {
			continue
		}
		record, err := s.Payload(b.Slot.Epoch, b.Header.Payload)
		if err != nil {
			t.Fatal(err)
		}
		raw, start := record[len(record)-int(b.Header.PayloadSize):], uint32(0) // the record ends with the payload
		for _, n := range b.Namespaces {
			for i, tx := range slices.Collect(payload.Transactions(raw[start:n.End], n.Count)) {
				hashes = append(hashes, payload.Transaction{Namespace: n.ID, Data: tx}.Hash())
				places = append(places, Location{h, n.ID, uint32(i)})
			}
			start = n.End
		}
	}
	return hashes, places
}

// refersToBatches reports whether a payload is stored in batch files. Such a payload has no stored share.
func refersToBatches(t *testing.T, s *Store, b *types.Block) (linked bool) {
	t.Helper()
	key := dataKey(kindPayload, b.Slot.Epoch, b.Header.Payload)
	if err := s.scan(key, after(key), func(_, value []byte) (bool, error) {
		linked = isLinked(value)
		return false, nil
	}); err != nil {
		t.Fatal(err)
	}
	return linked
}

// readEntireChain reads every decided block, with its proofs, shares and payload.
func readEntireChain(t *testing.T, s *Store) (epochs, payloads, linked int) {
	t.Helper()
	tip := s.Tip()
	for h := range tip.Height + 1 {
		b, err := s.BlockAt(h)
		if err != nil {
			t.Fatal(err)
		}
		if path, err := s.Path(h, tip.Height); h < tip.Height && (err != nil || len(path) == 0) {
			t.Errorf("height %d is not proven below the tip: %v", h, err)
		}
		if e := int(b.Slot.Epoch); e == epochs {
			epochs++
			if _, err := s.HandOver(b.Slot.Epoch); e > 0 && err != nil {
				t.Errorf("hand-over into epoch %d: %v", e, err)
			}
			if _, err := s.Table(b.Slot.Epoch); e > 1 && err != nil {
				t.Errorf("table of epoch %d: %v", e, err)
			}
		}
		if b.Header.PayloadSize == 0 {
			continue
		}
		payloads++
		share, err := s.Share(b.Slot.Epoch, b.Header.Payload)
		record, perr := s.Payload(b.Slot.Epoch, b.Header.Payload)
		refers := refersToBatches(t, s, b)
		if refers {
			linked++
		}
		if len(share) == 0 && !refers || len(record) == 0 {
			t.Errorf("height %d: %d bytes of shares, %d of payload, %v", h, len(share), len(record),
				errors.Join(err, perr))
		}
	}
	return epochs, payloads, linked
}

// sameBytes decodes a row, and checks that this release encodes it identically.
func sameBytes(s *Store, key, value []byte) error {
	var again []byte
	var err error
	switch key[0] {
	case kindBlock:
		var b *types.Block
		if b, err = types.DecodeBlock(value); err == nil {
			again = types.EncodeBlock(b)
		}
	case kindHandOver:
		var m *types.HandOverMsg
		if m, err = types.DecodeHandOver(value[1:]); err == nil {
			again = encodeData(types.EncodeHandOver(m))
		}
	case kindSoundness:
		var c *types.AvailabilityCert
		if c, err = decodeSoundness(value); err == nil {
			again = encodeSoundness(c)
		}
	case kindMeta:
		if !bytes.Equal(key, metaTip) {
			return nil
		}
		var tip *Tip
		if tip, err = decodeTip(value); err == nil {
			again = encodeTip(tip)
		}
	case kindShare, kindPayload:
		var p position
		if p, err = decodePosition(value); err == nil {
			again = p.encode()
		} else if row, notLinked := decodeLinked(value); notLinked == nil {
			again, err = row.encode(), nil
		} else if again, err = opaque(value, maxData); err == nil {
			again = encodeData(again)
		}
	default:
		return nil
	}
	if err != nil || !bytes.Equal(again, value) {
		return fmt.Errorf("row %q %x is written otherwise: %w", key[:1], key[1:], err)
	}
	return nil
}
