package builders

import (
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// releasedAccount is the builder's account in the recordings. It cannot sign.
type releasedAccount struct{ vouchers.Account }

func (releasedAccount) Address() types.Address {
	return types.Address(common.HexToAddress("0xc3ab08b931bdb48afef4f561649706a8b2e4c189"))
}

// The builder has paid a leader 14 gwei, and has redeemed a bid of 15 gwei.
func TestLossLimitOfAReleaseKeepsItsCollectedBids(t *testing.T) {
	dir := released.Storage050.Unpack(t, "vouchers")
	contract := types.Address(common.HexToAddress("0xedb30c57d66d3657f5d76d1b6f5c33bf09bf8b8d"))
	payer, err := vouchers.OpenPayer(dir, vouchers.Contract{ChainID: 31337, Address: contract}, releasedAccount{})
	if err != nil {
		t.Fatal(err)
	}
	defer payer.Close()
	l, err := OpenLossLimit(dir, 100, payer, nil)
	if err != nil {
		t.Fatal(err)
	}
	submitter := types.Address(common.HexToAddress("0x91a372effa3557871099b1acf1c3c62b8b6a0a0c"))
	if payer.SignedGwei() != 14 || l.UncollectedGwei() != 0 || l.collectedFrom(submitter) != 15 {
		t.Errorf("the builder has signed for %d gwei, and has the state %+v", payer.SignedGwei(), l.state)
	}
}
