package operator

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// releasedSigner has the public key of a recorded operator, and cannot sign.
type releasedSigner struct {
	Signer
	key *bls.PublicKey
}

func (s releasedSigner) Public() *bls.PublicKey { return s.key }

// A node only accepts the file if it would write the same bytes.
func TestOwnerFileOfAReleaseNamesItsOperator(t *testing.T) {
	dir := released.Incident050.Unpack(t, "operator-3/data")
	saved, savedErr := os.ReadFile(filepath.Join(dir, ownerFile))
	raw, err := os.ReadFile(filepath.Join(dir, "genesis.json"))
	var genesis schema.StakeTable
	err = errors.Join(err, savedErr, json.Unmarshal(raw, &genesis))
	table, tableErr := genesis.Committee()
	if err := errors.Join(err, tableErr); err != nil {
		t.Fatal(err)
	}
	owner := types.Address(common.HexToAddress("0xdfd7eaa1b693aa7239d25e7bd52d2ccfc7baac2c"))
	i, _ := table.Index(owner)
	deps := Dependencies{Start: Start{Domain: genesis.Domain()}, Keeper: releasedSigner{key: table.Members()[i].Key}}
	if got := encodeOwner(&deps, owner); !bytes.Equal(got, saved) {
		t.Errorf("got %x, want %x", got, saved)
	}
}
