package blobs

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// The recording has one operator's share of a blob, first while it was pending and then in a sealed epoch.
func TestStoreLoadsTheSharesOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedShares(t, released.Blobs040, 4, 71, 96) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedShares(t, released.Blobs050, 7, 126, 144) })
}

func checkReleasedShares(t *testing.T, scenario released.Scenario, epoch types.Epoch, from, until types.Height) {
	dir := scenario.Unpack(t, ".")
	receipt := blob.Receipt{Epoch: epoch, From: from, Namespace: 42, Size: 10, Count: 1,
		Commitment: types.Hash(common.HexToHash("0xc587e2b0c6f53cfd658a0073d117b465950465e764a663a53f2287b5b6e85916"))}
	author := types.Address(common.HexToAddress("0x7a2b51c10831e8604fbe8df6d51cd22f757c0277"))
	for path, sealed := range map[string]bool{"pending": false, "operator-0/data/blobs": true} {
		s := NewStore(filepath.Join(dir, path), Limits{})
		if err := s.load(); err != nil || s.sealed[receipt.Epoch] != sealed || s.authors[author] != minCost {
			t.Errorf("%s has the sealed epochs %v and the usage %v: %v", path, s.sealed, s.authors, err)
		}
		if p := s.pending[receipt.ID()]; (p == nil) != sealed || p != nil && p.header != (header{author, from, until}) {
			t.Errorf("%s has the pending share %+v", path, p)
		}
		share, err := s.Share(receipt.ID())
		if err := errors.Join(err, verifyReleasedShare(filepath.Join(dir, "node-disk"), receipt, share)); err != nil {
			t.Errorf("%s has no valid share: %v", path, err)
		}
	}
}

func TestLeafOfAReleaseKeepsItsShareAndScan(t *testing.T) {
	dir := released.Hubs050.Unpack(t, "operator-5/data")
	receipt := blob.Receipt{Epoch: 7, Namespace: 42, Size: 10, Count: 1,
		Commitment: types.Hash(common.HexToHash("0xc76b8cf35abc5ef8b303aa2641cc6a8483550f6debe071a68f41b4a3c7404f48"))}
	s := NewStore(filepath.Join(dir, "blobs"), Limits{})
	loadErr := s.load()
	share, err := s.Share(receipt.ID())
	if err := errors.Join(err, loadErr, verifyReleasedShare(dir, receipt, share)); err != nil {
		t.Error(err)
	}
	scan := &Scan{store: s}
	if scan.load(); !scan.HasPassed(361) || scan.HasPassed(362) {
		t.Errorf("the scan continues at height %d with %d unchecked blocks", scan.next, scan.Unchecked())
	}
}

func TestScanReadsTheListsOfARelease(t *testing.T) {
	dir := released.Scan050.Unpack(t, ".")
	want := blob.Receipt{Epoch: 1, From: 20, Namespace: 42, Commitment: types.Hash{7}, Size: 10, Count: 1}
	missing := newMissingList(filepath.Join(dir, missingDir))
	got, err := missing.receipt(want.ID())
	if err := errors.Join(err, missing.load()); err != nil || got != want || missing.total != 1 {
		t.Errorf("%d shares are missing, including %+v: %v", missing.total, got, err)
	}
	blocks := newOrderedList(filepath.Join(dir, orderedDir)).read(1)
	if len(blocks) != 1024 || len(blocks[22]) != 1 || blocks[22][0] != want {
		t.Errorf("the list has %d blocks, and block 22 has %+v", len(blocks), blocks[22])
	}
	if h := NewStore(dir, Limits{}).scrubPosition(); h != 1025 {
		t.Errorf("the verification continues at height %d, want 1025", h)
	}
}

// verifyReleasedShare uses the genesis stake table, because the stake did not change in the recording.
func verifyReleasedShare(dir string, r blob.Receipt, raw []byte) error {
	text, err := os.ReadFile(filepath.Join(dir, "genesis.json"))
	var genesis schema.StakeTable
	if err := errors.Join(err, json.Unmarshal(text, &genesis)); err != nil {
		return err
	}
	table, err := genesis.Committee()
	if err != nil {
		return err
	}
	code, codeErr := savoiardi.NewParams(table.Weights())
	holder, err := savoiardi.ShareOperator(raw)
	if err := errors.Join(err, codeErr); err != nil {
		return err
	}
	share, err := code.DecodeShare(holder, uint64(r.Size), raw)
	if err == nil {
		_, err = code.Verify(r.Claim(), holder, share)
	}
	return err
}
