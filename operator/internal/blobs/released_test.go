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
	dir := released.Blobs040.Unpack(t, ".")
	receipt := blob.Receipt{Epoch: 4, From: 71, Namespace: 42, Size: 10, Count: 1,
		Commitment: types.Hash(common.HexToHash("0xc587e2b0c6f53cfd658a0073d117b465950465e764a663a53f2287b5b6e85916"))}
	author := types.Address(common.HexToAddress("0x7a2b51c10831e8604fbe8df6d51cd22f757c0277"))
	for path, sealed := range map[string]bool{"pending": false, "operator-0/data/blobs": true} {
		s := NewStore(filepath.Join(dir, path), Limits{})
		if err := s.load(); err != nil || s.sealed[receipt.Epoch] != sealed || s.authors[author] != minCost {
			t.Errorf("%s has the sealed epochs %v and the usage %v: %v", path, s.sealed, s.authors, err)
		}
		if p := s.pending[receipt.ID()]; (p == nil) != sealed || p != nil && p.header != (header{author, 71, 96}) {
			t.Errorf("%s has the pending share %+v", path, p)
		}
		share, err := s.Share(receipt.ID())
		if err := errors.Join(err, verifyReleasedShare(dir, receipt, share)); err != nil {
			t.Errorf("%s has no valid share: %v", path, err)
		}
	}
}

// verifyReleasedShare uses the genesis stake table, because the stake did not change in the recording.
func verifyReleasedShare(dir string, r blob.Receipt, raw []byte) error {
	text, err := os.ReadFile(filepath.Join(dir, "node-disk/genesis.json"))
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
